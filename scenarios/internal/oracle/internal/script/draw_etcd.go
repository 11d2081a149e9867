package script

import (
	"fmt"

	"schism/sim"
)

// etcd's elections are random, so a crash by name could hit the leader in one run, and a follower in the next. Each
// episode therefore begins while the member with the highest number still leads, and only the last one has an election.

// settling is the number of seconds after which etcd counts a member as healthy, and changes the membership again.
const settling = 6

func (d *drawing) followers() servers { return d.members[:len(d.members)-1] }

func (d *drawing) etcdEpisodes() {
	if d.oneIn(3) {
		d.renewMember()
	}
	if d.oneIn(4) {
		d.emptyEtcdMembers()
	} else {
		d.forceNewCluster()
	}
}

// renewMember removes a follower, and adds it again as a voter or through a learner. The operator may forget to empty
// its disk, and then the cluster continues without it.
func (d *drawing) renewMember() {
	n := d.some(d.followers(), 1)[0]
	d.line(1, "crash %v", n)
	d.line(1, "call member-remove node %v", n)
	d.write("")
	if len(d.members) > 3 && d.oneIn(2) {
		d.line(1, "call member-add node %v", n)
		d.line(4, "restart %v", n)
		d.line(1, "crash %v forever", n)
		d.members = d.members.without(servers{n})
		return
	}
	d.addMember(n, d.oneIn(2))
}

// addMember adds a server that is down, with a new disk.
func (d *drawing) addMember(n sim.NodeID, throughLearner bool) {
	d.line(0.5, "replace %v", n)
	if !throughLearner {
		d.line(0.5, "call member-add node %v", n)
		d.line(settling+1, "restart %v", n)
		return
	}

	d.line(0.5, "call member-add node %v learner", n)
	d.line(3, "restart %v", n)
	d.line(settling, "call member-promote node %v", n)
}

// emptyEtcdMembers stops the cluster, and restarts it after one member has lost its disk without being removed.
func (d *drawing) emptyEtcdMembers() {
	behind := d.lag(d.followers())
	d.crashOthers(behind)

	emptied := d.some(d.members.without(behind), 1)
	if d.oneIn(2) {
		d.line(0.5, "wipe %v", emptied)
		d.line(1, "restart %v", emptied)
		d.line(5, "restart %v", behind)
	} else {
		d.line(0.5, "replace %v", emptied)
		d.line(1, "restart %v", behind)
		d.line(5, "restart %v", emptied)
	}
	d.line(5, "restart %v", d.members.without(behind).without(emptied))
}

// forceNewCluster continues with one member, while the others are down or cut off. The cluster may grow again.
func (d *drawing) forceNewCluster() {
	var behind servers
	survivor := d.some(d.members, 1)
	if d.oneIn(2) {
		behind = d.lag(d.followers())
		survivor = behind[:1]
	}
	others := d.members.without(survivor)

	othersRun := behind != nil && d.oneIn(2)
	if othersRun {
		d.split(0.5, survivor)
	} else {
		d.crashOthers(behind)
	}
	d.line(4, "restart %v with members=%[1]v", survivor)
	d.write(fmt.Sprintf(" at %v by c2", survivor))
	if othersRun {
		d.write(fmt.Sprintf(" at %v by c1", others[len(others)-1]))
		d.line(0.5, "crash %v", others.without(behind))
		d.line(0.5, "heal")
	}

	d.members = survivor
	if d.oneIn(2) {
		d.wait(2)
		d.addMember(others[0], true)
		others = others[1:]
	}
	d.line(0.5, "crash %v forever", others)
}
