package steps

import (
	"fmt"
	"slices"

	"schism/checker"
	"schism/scenarios/internal/cases/experiment"
	"schism/sim"
	"schism/sim/printable"
)

// This file lets a test look at the servers and their messages. Looking takes no time, and changes no run.
//
// A condition calls these methods after each event, so they call t.Helper, which is slow, only when they fail.

// State returns a copy of a server's state: its role, its term, its log and its positions in the log.
//
// The server must implement [checker.Replica], or the system must set Replica, as the built-in Raft and ZAB do.
// Otherwise State ends the test.
func (c *Cluster) State(server sim.NodeID) State {
	r := c.run
	r.noteLook()
	replica, isShown := r.replicaOf(server)
	if !isShown {
		r.t.Helper()
		r.refuseState(server)
	}
	if replica == nil {
		return State{}
	}
	return r.logs[server.Number()-1].stateOf(replica, r.live.LogVersion(server))
}

// replicaOf returns the log of a server, or nil while it is down. If isShown is false, refuseState ends the test.
func (r *run) replicaOf(server sim.NodeID) (replica checker.Replica, isShown bool) {
	if !r.mayLookAt(server) {
		return nil, false
	}
	replica = r.live.Replica(server)
	return replica, replica != nil || r.showsLogs && !r.live.View().Up(server)
}

func (r *run) refuseState(server sim.NodeID) {
	r.t.Helper()
	if !r.mayLookAt(server) {
		r.refuseLook(server)
	}
	r.t.Fatalf("%v shows no log: a machine must implement checker.Replica, or its system must set Replica, "+
		"such as replicated.Log; for a whole program, use Leads", server)
}

// Status returns a server's vote, the leader that it knows, its durable position, its phase, and its view of each
// follower if it leads. All are zero while the server is down.
//
// The server's [checker.Replica] must implement [checker.Inspectable], as those of the built-in Raft and ZAB do.
// Otherwise Status ends the test.
func (c *Cluster) Status(server sim.NodeID) checker.Status {
	r := c.run
	r.noteLook()
	if !r.mayLookAt(server) {
		r.t.Helper()
		r.refuseLook(server)
	}

	if inspectable, ok := r.live.Replica(server).(checker.Inspectable); ok {
		return inspectable.Status()
	}
	if !r.showsLogs || r.live.View().Up(server) {
		r.t.Helper()
		r.t.Fatalf("%v shows no status: a machine, or the Replica of its system, must implement checker.Inspectable",
			server)
	}
	return checker.Status{}
}

// Leads reports whether a server is running and claims to lead. Unlike [Cluster.Leader], it neither waits nor asks for
// a quorum, so several servers may lead at once. It also works for whole programs, by their log lines.
//
// Without Log.Follows, no line ends a claim. Leads then assumes that a leader steps down for its successor, and the
// test gets a notice. If the server has not even been able to hear a successor, Leads ends the test.
func (c *Cluster) Leads(server sim.NodeID) bool {
	r := c.run
	r.noteLook()
	if !r.mayLookAt(server) {
		r.t.Helper()
		r.refuseLook(server)
	}
	if !r.showsLeaders {
		r.t.Helper()
		r.t.Fatal(noLeaders)
	}

	m, isUp := r.live.View().Machine(server).(sim.Leader)
	if !isUp {
		return false
	}
	reign, leads := m.Reign()
	if p, ok := m.(claimant); ok && p.HidesStepDown() {
		if !leads && !r.hearsLeader(server) && !slices.Contains(r.supersededClaims, claim{server, reign}) {
			r.t.Helper()
			r.t.Fatalf("%v has claimed to lead, and its log cannot show whether it has stepped down; set Log.Follows, "+
				"or use Leader", server)
		}
		r.hasGuessedClaim = true
	}
	return leads
}

// claimant is the server of a program, whose log may be unable to show the end of its claim to lead.
type claimant interface {
	sim.Leader
	HidesStepDown() bool
}

// claim is one reign of one server.
type claim struct {
	server sim.NodeID
	reign  sim.Reign
}

// noteSupersededClaims records the former leaders that hear a successor. A later fault, such as the crash of that
// successor, then casts no doubt on their step-down.
func (r *run) noteSupersededClaims() {
	v := r.live.View()
	for _, server := range v.Servers() {
		p, ok := v.Machine(server).(claimant)
		if !ok || !p.HidesStepDown() {
			continue
		}

		reign, leads := p.Reign()
		old := claim{server, reign}
		if !leads && r.hearsLeader(server) && !slices.Contains(r.supersededClaims, old) {
			r.supersededClaims = append(r.supersededClaims, old)
		}
	}
}

// hearsLeader reports whether the messages of a leader can reach a server without any fault in their way.
func (r *run) hearsLeader(server sim.NodeID) bool {
	v := r.live.View()
	leader, ok := v.Leader()
	return ok && !v.Paused(server) && v.LinkCondition(leader, server) == sim.Sound
}

const guessedClaim = "Leads has assumed that a server leads until another one does; to see its step-down, set " +
	"Log.Follows"

const noLeaders = "the servers do not show their leader: a machine must implement sim.Leader, and a program needs " +
	"Log.Leads and Log.Follows"

// Until lets time pass until a condition holds. It ends the test if that takes more than 30 s.
//
//	c.Until(func() bool { return !c.Leads(old) })
//
// Until asks the condition after each event, and the faults that follow strike within nanoseconds. Only the other
// events of that instant happen first, and the messages that are queued right behind one on its link.
//
// The condition may call State, Status, Leads, Now and Servers, and takes no step. It may also call Leader, and then
// does not hold while there is no leader.
//
// A saved case does not hold the condition, but only the time at which it became true. After a change to the servers,
// the faults of the case may come at the wrong moment, so keep the Go test as well.
func (c *Cluster) Until(holds func() bool) {
	c.run.t.Helper()
	c.until(holds, forCondition, "the condition has not held")
}

// CatchUp waits for a leader, and then until the given servers have applied as many entries as its log has. It needs
// [Cluster.State], and ends the test if either wait takes more than 30 s. Unlike [Cluster.Until], it is repeated by the
// variants of a saved case, as are [Cluster.Leader] and the wait for an answer.
func (c *Cluster) CatchUp(servers ...sim.NodeID) {
	c.run.t.Helper()
	if len(servers) == 0 {
		c.run.t.Fatal("CatchUp has got no server")
	}

	// State would copy a whole log after each event.
	position := func(n sim.NodeID, of func(checker.Replica) checker.Position) checker.Position {
		replica, isShown := c.run.replicaOf(n)
		if !isShown {
			c.run.t.Helper()
			c.run.refuseState(n)
		}
		if replica == nil {
			return 0
		}
		return of(replica)
	}
	last := position(c.awaitLeader(), checker.Replica.LastPosition)
	isBehind := func(n sim.NodeID) bool { return position(n, checker.Replica.AppliedPosition) < last }
	c.until(func() bool { return !slices.ContainsFunc(servers, isBehind) },
		experiment.Wait{For: experiment.CatchUp, Servers: slices.Clone(servers)},
		fmt.Sprintf("not all of %v have applied entry %d", servers, last))
}

// forCondition is the record of a wait that no case can repeat.
var forCondition = experiment.Wait{For: experiment.Condition}

// noteLook records a look at a server as a condition, since the test may choose its next steps by it. For example, it
// may force a member list on the server with the longest log, which is another one in a variant.
func (r *run) noteLook() {
	if r.looking == notLooking && !r.isClosed {
		r.live.NoteWait(forCondition)
	}
}

// until is Until with the record of the wait for the case, and the words for its failure.
func (c *Cluster) until(holds func() bool, record experiment.Wait, failure string) {
	r := c.run
	r.t.Helper()
	defer r.enter()()
	r.openUntils++
	defer func() { r.openUntils-- }()

	hasHeld := false
	hint := ""
	isMet := func() bool {
		if !hasHeld && r.ask(holds) {
			hasHeld = true
			r.live.Hurry()
		}
		if r.hasLackedLeader {
			hint = "; one that calls Leader never holds while there is no leader, so use Leads to wait for that"
		}
		return hasHeld
	}
	begin := r.live.Now()
	r.await(condition{deadline: r.after(r.patience()), isMet: isMet})
	if !isMet() {
		r.failedWait.from, r.failedWait.to = begin, r.live.Now()
		r.t.Fatalf("%s within %v%s%s%s", failure, r.patience(), hint, r.describeServers(), r.describeHeld())
	}
	r.live.NoteWait(record)
	r.sleep(1) // the rest of the instant
}

// OnMessage calls f for each further message that a server or a client receives, just after the receiver has handled
// it. Kind names a message, such as "AppendEntries". Its type has the details, such as the events of a watch:
//
//	c.OnMessage(func(from, to sim.NodeID, m sim.Message) {
//		if w, ok := m.(*kvapi.WatchResponse); ok {
//			events = append(events, w.Events...)
//		}
//	})
//
// f may look at the cluster as the condition of [Cluster.Until] may, but must not call Leader. It must not change m, or
// keep it: the simulation uses its memory again. The messages of whole programs are pieces of their byte streams.
func (c *Cluster) OnMessage(f func(from, to sim.NodeID, m sim.Message)) {
	r := c.run
	r.t.Helper()
	defer r.enter()()
	r.checkOpen()

	r.live.OnMessage(func(from, to sim.NodeID, m sim.Message) { r.callBack(inCallback, func() { f(from, to, m) }) })
}

// callBack calls a function of the test within an event. If it does not return, as after t.Fatal, the world is left in
// the middle of that event.
func (r *run) callBack(name lookout, f func()) {
	r.looking = name
	r.isTorn = true
	defer func() { r.looking = notLooking }()
	f()
	r.isTorn = false
}

// lookout names the function of the test that is running within a step.
type lookout string

const (
	notLooking  lookout = ""
	inCondition lookout = "the condition of Until"
	inCallback  lookout = "the function of OnMessage"
	inSelection lookout = "the function of Hold"
)

// noLeaderYet is the value of the panic with which Leader ends a condition.
type noLeaderYet struct{}

// ask returns the value of a condition.
func (r *run) ask(holds func() bool) bool {
	r.looking = inCondition
	r.isAsking = true
	defer func() {
		r.looking = notLooking
		r.hasLackedLeader = r.lacksLeader
		if r.lacksLeader { // any other panic must pass untouched, since rapid tells failures apart by their stacks
			r.lacksLeader = false
			r.isAsking = false
			_ = recover()
		}
	}()
	isMet := holds()
	r.isAsking = false
	return isMet
}

// leaderInCondition is Leader in a condition, which cannot wait.
func (r *run) leaderInCondition() sim.NodeID {
	leader := r.live.Leader()
	if leader == 0 {
		r.lacksLeader = true
		panic(noLeaderYet{})
	}
	return leader
}

// mayLookAt reports whether the test can look at a server now. If not, refuseLook ends the test with the reason.
func (r *run) mayLookAt(server sim.NodeID) bool {
	return !r.isClosed && slices.Contains(r.live.View().Servers(), server) && !r.isInEndlessLoop()
}

func (r *run) refuseLook(server sim.NodeID) {
	r.t.Helper()
	switch servers := r.live.View().Servers(); {
	case r.isClosed:
		r.checkOpen()
	case server == 0:
		r.t.Fatal("there is no server to look at; Leader returns 0 if no server leads a quorum")
	case !slices.Contains(servers, server):
		r.t.Fatalf("%v is none of the servers %v", server, servers)
	}
	r.t.Fatal(endlessLoop)
}

// describeServers returns a line for the state of each server, each after a newline, or "" if they show no logs.
func (r *run) describeServers() (text string) {
	for _, n := range r.live.View().Servers() {
		switch replica := r.live.Replica(n); {
		case replica != nil:
			text += "\n" + n.String() + ": " + r.logs[n.Number()-1].stateOf(replica, r.live.LogVersion(n)).String()
			if inspectable, ok := replica.(checker.Inspectable); ok && inspectable.Status().Phase != "" {
				text += ", in the phase " + printable.Line(inspectable.Status().Phase)
			}
		case r.showsLogs && !r.live.View().Up(n):
			text += "\n" + n.String() + ": " + State{}.String()
		}
	}
	return text
}
