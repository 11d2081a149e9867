package script

import "fmt"

// Each episode on ZooKeeper begins and ends with all members running, and with the same list on each.

func (d *drawing) zooKeeperEpisodes() {
	episodes := 2
	if d.oneIn(3) {
		d.reconfigure()
		episodes = 1
	}
	for range episodes {
		if d.oneIn(3) {
			d.wipeZooKeepers()
		} else {
			d.editLists()
		}
	}
}

// reconfigure removes followers, which then crash for ever, or return with or without their data.
func (d *drawing) reconfigure() {
	leaving := d.some(d.members[:len(d.members)-1], (len(d.members)-1)/2)
	d.line(2, "call reconfig leaving %s", leaving.join(","))
	d.write("")
	if d.oneIn(2) {
		d.line(1, "crash %v forever", leaving)
		d.members = d.members.without(leaving)
		return
	}
	d.line(4, "call reconfig joining %s", leaving.join(","))
}

// wipeZooKeepers empties some members, either one at a time or while all are down.
func (d *drawing) wipeZooKeepers() {
	wiped := d.some(d.members, len(d.members)/2+1)
	if d.oneIn(3) {
		for _, n := range wiped {
			d.line(0.5, "crash %v", n)
			d.line(2, "wipe %v", n)
			d.line(3, "restart %v", n)
		}
		return
	}

	var behind servers
	if len(d.members) > 2 && d.oneIn(2) {
		behind = d.lag(d.members)
	}
	d.crashOthers(behind)
	d.line(0.5, "wipe %v", wiped)
	d.restartInTurns("")
}

// restartInTurns restarts all members, of which a minority may come late. suffix is "", or forces a list.
func (d *drawing) restartInTurns(suffix string) {
	if len(d.members) == 2 || d.oneIn(2) {
		d.line(4, "restart %v%s", d.members, suffix)
		return
	}

	late := d.some(d.members, (len(d.members)-1)/2)
	d.line(4, "restart %v%s", d.members.without(late), suffix)
	d.line(3, "restart %v%s", late, suffix)
}

// editLists runs one or two members on a list of their own, while the others are down or cut off. Then they get their
// old list back.
func (d *drawing) editLists() {
	var behind servers
	survivors := d.some(d.members, max(1, (len(d.members)-1)/2))
	if len(d.members) > 2 && d.oneIn(2) {
		behind = d.lag(d.members)
		survivors = behind
	}
	others := d.members.without(survivors)

	othersRun := len(others) > 1 && d.oneIn(2)
	if othersRun {
		d.split(0.5, survivors)
		behind = append(behind, others...)
	}
	d.crashOthers(behind)
	d.line(4, "restart %v with members=%s", survivors, survivors.join(","))
	if !d.oneIn(3) {
		d.write(fmt.Sprintf(" at %v by c2", survivors[0]))
	}
	if othersRun && d.oneIn(2) {
		d.write(fmt.Sprintf(" at %v by c1", others[len(others)-1]))
	}

	oldList := " with members=" + d.members.join(",")
	d.line(0.5, "crash %v", survivors)
	if othersRun {
		d.line(0.5, "heal")
		d.line(4, "restart %v%s", survivors, oldList)
		return
	}
	if d.oneIn(3) {
		d.line(0.5, "wipe %v", others)
	}
	d.restartInTurns(oldList)
}
