package systemtest

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"pgregory.net/rapid"

	"schism/scenarios/steps"
	"schism/sim"
)

// runbooks draws the inputs of TestCorrectProceduresAreValid.
var runbooks = rapid.Custom(func(t *rapid.T) *runbook {
	b := &runbook{t: t}
	b.drawSystem()
	b.drawSites()

	b.call(4*time.Second, "put x 0")
	for range 1 + b.below(4) {
		b.drawState()
		b.drawProcedure()
	}
	return b
})

// runbook is the input of an operator who makes no mistake, but meets faults at any moment. Between two procedures,
// each server is in exactly one of the three lists, there is a voter, and all voters and learners are running.
type runbook struct {
	t        *rapid.T
	name     string
	servers  int
	settings []string
	seed     uint64
	// isLossy is set if the network loses messages, so that any call may fail.
	isInSteps, isLossy bool
	lines              []runbookLine
	// mayLoseWrite is set if a list is forced on a server that may lack a write, which is unsafe in theory.
	mayLoseWrite bool
	// canExpire is set once a client holds a lease or an ephemeral znode.
	canExpire bool

	isZab, isEtcd, hasDefaults, hasQuorums bool
	// settle is enough for an election, and for the end of the calls that a fault has hit.
	settle time.Duration
	// minVoters is the number of voters that a change of the membership must leave, even one that adds a learner.
	minVoters int
	// gone holds the servers that are down and no members. The last of the voters is the newest.
	voters, learners, gone []string
}

// idleTime is enough for a call to a healthy cluster, even by a distant client.
const idleTime = 5 * time.Second

// runbookLine is a line of a script, with the time since the one before. If it has a step, the text only describes it.
type runbookLine struct {
	pause       time.Duration
	text        string
	mustSucceed bool
	step        func(*steps.Cluster)
}

// canHit reports whether a fault can have an effect now. A test in steps must ask, since one whose fault never has an
// effect has no verdict.
func canHit(c *steps.Cluster, fault string) bool {
	words := strings.Fields(fault)
	isUp := func(n sim.NodeID) bool { return c.State(n).Up }
	n, isNamed := sim.ParseNodeID(words[1])
	switch {
	case words[0] == "restart" || words[0] == "replace":
		return true
	case words[len(words)-1] == "timeout-now":
		followers := slices.DeleteFunc(c.Servers(), func(n sim.NodeID) bool { return !isUp(n) || c.Leads(n) })
		if isNamed {
			followers = slices.DeleteFunc(followers, func(other sim.NodeID) bool { return other != n })
		}
		lacksLeader := func(n sim.NodeID) bool { return c.Status(n).Leader == 0 }
		hasLeader := slices.ContainsFunc(c.Servers(), c.Leads)
		return hasLeader && len(followers) > 0 && !slices.ContainsFunc(followers, lacksLeader)
	case isNamed && n.IsClient():
		return true
	case isNamed:
		return isUp(n)
	}
	return slices.ContainsFunc(c.Servers(), isUp)
}

// script returns the lines as the argument of --faults.
func (b *runbook) script() string {
	var lines []string
	var at time.Duration
	for _, l := range b.lines {
		at += l.pause
		lines = append(lines, at.String()+" "+l.text)
	}
	return strings.Join(lines, "; ")
}

func (b *runbook) String() string {
	flags := fmt.Sprintf("%s --servers %d --seed %d", b.name, b.servers, b.seed)
	for _, setting := range b.settings {
		flags += " --set " + setting
	}
	return fmt.Sprintf("in steps: %t, lossy: %t: %s --faults '%s'", b.isInSteps, b.isLossy, flags, b.script())
}

// mustSucceedAt reports whether the last line up to the given time must succeed. After the script, the harness also
// asks the servers that are gone.
func (b *runbook) mustSucceedAt(t sim.Time) bool {
	var at time.Duration
	for i, l := range b.lines {
		at += l.pause
		if sim.Time(at) > t {
			return i > 0 && b.lines[i-1].mustSucceed
		}
	}
	return sim.Time(at) == t && b.lines[len(b.lines)-1].mustSucceed
}

// below draws a number from 0 to n-1. Unlike rapid's ranges, it does not prefer small ones.
func (b *runbook) below(n int) int {
	drawn := 0
	for range 12 {
		drawn = 2*drawn + int(sim.Bit(rapid.Bool().Draw(b.t, "bit")))
	}
	return drawn % n
}

func (b *runbook) oneIn(n int) bool { return b.below(n) == n-1 }

func oneOf[T any](b *runbook, list ...T) T { return list[b.below(len(list))] }

func (b *runbook) drawSystem() {
	b.name = oneOf(b, "raft/kv/calm", "etcd/defaults", "zab/zk/calm", "zookeeper/defaults")
	b.servers = 3 + b.below(3)
	b.seed = uint64(1 + b.below(4000))
	b.isInSteps = b.oneIn(4)
	b.isZab = strings.HasPrefix(b.name, "z")
	b.isEtcd = b.name == "etcd/defaults"
	b.hasDefaults = strings.HasSuffix(b.name, "defaults")
	b.isLossy = !b.hasDefaults && b.oneIn(3)
	for i := range b.servers {
		b.voters = append(b.voters, sim.Server(i+1).String())
	}

	b.minVoters = 1
	b.settle = 10 * time.Second
	switch b.name {
	case "zab/zk/calm": // it has ZooKeeper's default standaloneEnabled=true
		b.minVoters = 2
	case "zookeeper/defaults": // only syncLimit reveals a power loss
		b.settle = 30 * time.Second
		if b.isInSteps { // only a script shows beforehand that it has a reconfig
			b.settings = append(b.settings, "no-standalone=true")
		}
	}

	safe := []string{"snapshot-every=3", "no-trailing-log=true", "small-apply-batch=true", "small-segments=true"}
	if b.isZab {
		safe = append(safe, "quorum-sync=true", "fuzzy-snapshots=true")
	} else {
		safe = append(safe, "forwarding=true", "config-at-apply=true", "small-inflight=true", "small-messages=true")
	}
	for _, setting := range safe {
		if b.oneIn(5) {
			b.settings = append(b.settings, setting)
		}
	}

	b.hasQuorums = !b.isZab && !b.isEtcd && b.oneIn(4)
	if b.hasQuorums { // each election quorum overlaps all others, and all commit quorums
		election := b.servers - b.below((b.servers+1)/2)
		commit := b.servers - b.below(election)
		b.settings = append(b.settings, fmt.Sprint("election-quorum=", election), fmt.Sprint("commit-quorum=", commit))
	}
}

// drawSites may place some servers, or the clients, far away. The servers stay within their timeouts.
func (b *runbook) drawSites() {
	if b.isInSteps {
		return
	}
	if b.oneIn(5) {
		most := 30
		if b.hasDefaults {
			most = 100
		}
		b.then(0, "sites {%s} <-> rest latency %dms", oneOf(b, "n1", "n2", "n1 n2", "n2 n3"), 1+b.below(most))
	}
	if b.oneIn(8) {
		most := 400
		if b.name == "zab/zk/calm" { // a round trip must fit into a third of its longest session timeout, 2 s
			most = 300
		}
		b.then(0, "sites clients <-> all latency %dms", 1+b.below(most))
	}
}

// then adds a line that begins after a pause.
func (b *runbook) then(pause time.Duration, format string, args ...any) {
	b.lines = append(b.lines, runbookLine{pause: pause, text: fmt.Sprintf(format, args...)})
}

// call adds a call to a healthy cluster.
func (b *runbook) call(pause time.Duration, format string, args ...any) {
	b.then(pause, "call "+format, args...)
	b.lines[len(b.lines)-1].mustSucceed = !b.isLossy
}

// insist adds a call that takes effect. If a fault is near it, the operator calls again once the cluster has recovered.
// That second call fails if the first has succeeded. On ZooKeeper, any first call may meet an expired session.
// meanwhile, if not nil, adds lines that the recovery needs.
func (b *runbook) insist(pause time.Duration, operation string, meanwhile func()) {
	isDisturbed := b.oneIn(2)
	if isDisturbed {
		b.disturb(pause, "call "+operation)
	} else {
		b.call(pause, "%s", operation)
	}

	if meanwhile != nil {
		meanwhile()
	}
	if isDisturbed || b.isLossy || b.name == "zookeeper/defaults" {
		b.then(b.settle, "call %s", operation)
	}
}

// disturb adds a line, with one or two faults shortly before or after it. They end by themselves within 6 s.
func (b *runbook) disturb(pause time.Duration, text string) {
	faults := 1 + b.below(2)
	before := b.below(faults + 1)
	for i := range faults + 1 {
		if i == before {
			b.then(pause, "%s", text)
		} else {
			b.drawFault(pause)
		}
		pause = oneOf[time.Duration](b, 0, 1, 1, 2, 3, 5, 8, 13, 30, 500) * time.Millisecond
	}
}

// drawFault adds a fault that all four systems tolerate.
func (b *runbook) drawFault(pause time.Duration) {
	members := slices.Concat(b.voters, b.learners)
	target := oneOf(b, "leader", "leader", oneOf(b, members...), b.voters[len(b.voters)-1])
	crash := "crash " + target
	kinds := []string{crash, crash + " losing 100%", crash + " losing 50% tearing 50%",
		"crash {" + strings.Join(members, " ") + "} losing 100%", "pause " + target, "isolate " + target,
		"deafen " + target, "mute " + target, "split leader+1 | rest", "hold " + target + " -> all"}
	length := oneOf[time.Duration](b, 20, 300, 1000, 3000, 5000) * time.Millisecond

	switch {
	case b.isInSteps && b.oneIn(3):
		b.drawHold(pause, length)
	case !b.isZab && len(b.voters) > 1 && b.oneIn(8):
		b.then(pause, "provoke %s timeout-now", oneOf(b, "follower", oneOf(b, b.voters...)))
	case b.oneIn(12):
		b.then(pause, "provoke %s snapshot", target)
	default:
		b.then(pause, "%s for %v", oneOf(b, kinds...), length)
	}
}

// drawHold adds a step that holds a few messages, or none, and settles them later. The hold may stay open.
func (b *runbook) drawHold(pause, length time.Duration) {
	receiver := oneOf(b, 0, sim.Server(1+b.below(b.servers)), sim.Client(1))
	skipped := b.below(4)
	count := b.below(5)
	dropped := b.below(8)
	staysOpen := b.oneIn(2)
	b.then(pause, "Hold of %d messages to %v after %d for %v, dropping #%d, open: %t", count, receiver, skipped, length,
		dropped, staysOpen)

	b.lines[len(b.lines)-1].step = func(c *steps.Cluster) {
		seen := 0
		end := c.Now() + length
		h := c.Hold(func(_, to sim.NodeID, _ sim.Message) bool {
			if receiver != 0 && to != receiver || c.Now() >= end {
				return false
			}
			seen++
			return skipped < seen && seen <= skipped+count
		})
		c.Go(func() {
			c.Sleep(length)
			for i := 0; len(h.Messages()) > 0; i++ {
				if m := h.Next(); i == dropped {
					m.Drop()
				} else {
					m.Deliver()
				}
			}
			if !staysOpen {
				h.Release()
			}
		})
	}
}

// take removes a drawn server from a list.
func (b *runbook) take(list *[]string) string {
	n := oneOf(b, *list...)
	*list = slices.DeleteFunc(*list, func(other string) bool { return other == n })
	return n
}

// drawProcedure adds a procedure that is possible now, a change of the leader, and a write.
func (b *runbook) drawProcedure() {
	possible := []func(){b.write, b.suspendHolder, b.restore}
	if !b.hasQuorums { // fixed sizes rule out any other membership
		possible = append(possible, b.possibleChanges()...)
	}
	oneOf(b, possible...)()

	b.changeLeader()
	b.call(2*b.settle, "put x %d", len(b.lines))
}

func (b *runbook) possibleChanges() (possible []func()) {
	if len(b.voters) >= 3 { // the others are a quorum
		possible = append(possible, b.replace)
	}
	if len(b.voters) > b.minVoters {
		possible = append(possible, b.remove)
	}
	if len(b.voters) >= 2 {
		possible = append(possible, b.force)
	}
	if len(b.gone) > 0 {
		possible = append(possible, b.addVoter, b.grow)
	}
	hasRoom := !b.isEtcd || len(b.learners) == 0 // etcd refuses a second learner
	if len(b.gone) > 0 && hasRoom && len(b.voters) >= b.minVoters {
		possible = append(possible, b.addLearner)
	}
	if len(b.voters) > b.minVoters && hasRoom {
		possible = append(possible, b.demote)
	}
	if len(b.learners) > 0 {
		possible = append(possible, b.promote)
	}
	return possible
}

// changeLeader uses one of the manual's ways to get another leader.
func (b *runbook) changeLeader() {
	newest := b.voters[len(b.voters)-1]
	ways := []string{"crash leader for 5s"}
	if !b.isZab && len(b.voters) > 1 {
		ways = append(ways, "call move-leader node "+newest, "provoke follower timeout-now")
	}

	way := oneOf(b, ways...)
	operation, isCall := strings.CutPrefix(way, "call ")
	switch {
	case b.oneIn(2):
		b.disturb(b.settle, way)
	case isCall && b.oneIn(3): // this transfer must fail
		b.then(b.settle, "%s %s for 8s", oneOf(b, "crash", "isolate"), newest)
		b.then(4*time.Second, "%s", way)
	case isCall:
		b.call(b.settle, "%s", operation)
	default:
		b.then(b.settle, "%s", way)
	}
}

func (b *runbook) write() {
	refused := "put z 1 lease 7777"
	if b.isZab {
		refused = "set /x 1 version 7777"
	}
	b.disturb(idleTime, "call "+oneOf(b, fmt.Sprint("put y ", len(b.lines)), "get x", refused))
}

// stop takes a server down, which stays so until it is replaced.
func (b *runbook) stop(pause time.Duration, n string) {
	b.then(pause, "crash %s%s", n, oneOf(b, " forever", ""))
}

func (b *runbook) remove() {
	n := b.take(&b.voters)
	if b.isEtcd && len(b.voters) == 1 {
		// A fault is unsafe here, as in the real etcd: the removed leader exits, and its peer may miss the commit.
		b.call(idleTime, "member-remove node %s", n)
	} else {
		b.insist(idleTime, "member-remove node "+n, nil)
	}
	b.then(b.settle, "crash %s forever", n)
	b.gone = append(b.gone, n)
}

func (b *runbook) replace() {
	n := b.take(&b.voters)
	b.stop(idleTime, n)
	b.insist(b.settle, "member-remove node "+n, nil)
	b.join(n, false)
}

func (b *runbook) addVoter() { b.join(b.take(&b.gone), false) }

func (b *runbook) addLearner() { b.join(b.take(&b.gone), true) }

// grow returns to the full size.
func (b *runbook) grow() {
	for len(b.gone) > 0 {
		b.addVoter()
	}
}

// join lets an empty server take the name n.
func (b *runbook) join(n string, isLearner bool) {
	addition := "member-add node " + n
	switch {
	case !isLearner:
	case b.isZab:
		addition = "reconfig joining " + n + ":observer"
	default:
		addition += " learner"
	}

	// ZooKeeper adds only a server that is connected, and etcd starts only one that has been added.
	b.then(b.settle, "replace %s", n)
	if b.isZab || !b.isEtcd && b.oneIn(2) {
		b.then(time.Second, "restart %s", n)
		b.insist(b.settle, addition, nil)
	} else {
		b.insist(time.Second, addition, func() {
			if !isLearner && len(b.voters) == 1 { // the commit may need the new voter, which has not started
				b.lines[len(b.lines)-1].mustSucceed = false
			}
			b.then(oneOf[time.Duration](b, 1, 2, 7)*time.Second, "restart %s", n)
		})
	}

	if isLearner {
		b.learners = append(b.learners, n)
	} else {
		b.voters = append(b.voters, n)
	}
}

func (b *runbook) promote() {
	n := b.take(&b.learners)
	switch {
	case b.isZab && len(b.voters) == 1:
		// In ZooKeeper, an observer does not count for the quorum of the new ensemble, and a lone voter is none. The
		// observer must then leave, and join as a voter.
		b.insist(idleTime, "member-remove node "+n, nil)
		b.stop(b.settle, n)
		b.join(n, false)
		return
	case b.isZab:
		b.insist(idleTime, "reconfig joining "+n, nil)
	default:
		b.insist(idleTime, "member-promote node "+n, nil)
	}
	b.voters = append(b.voters, n)
}

// force loses all members but one voter, and restarts that one alone. It has all writes, unless one is in flight.
func (b *runbook) force() {
	survivor := b.take(&b.voters)
	lost := slices.Concat(b.voters, b.learners)
	pause := idleTime
	if !b.isInSteps && b.oneIn(2) {
		b.mayLoseWrite = true
		b.then(pause, "call put y %d", len(b.lines))
		pause = time.Duration(b.below(10)) * time.Millisecond
	}

	b.then(pause, "crash {%s} forever", strings.Join(lost, " "))
	b.then(oneOf(b, 0, time.Second), "crash %s", survivor)
	b.then(time.Second, "restart %[1]s with members=%[1]s", survivor)
	b.voters = []string{survivor}
	b.learners = nil
	b.gone = append(b.gone, lost...)
}
