package harness

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"schism/checker"
	"schism/nemesis"
	"schism/sim"
	"schism/sim/printable"
)

// A run whose schedule waits for nemesis.MarkTurn ends with turns. They begin when the run would otherwise end, so they
// hide no violation. In each turn, the faults that wait for it take some servers down. The first client then reads
// everything from the others, which shows the state of another leader, and writes if the system has promised that. A
// recovery ends the turn.

// livenessWrite is the ID of the violation of a system that accepts no write in a turn.
const livenessWrite = "liveness-write"

// markTurnOver is the mark with which the client ends a turn.
const markTurnOver = "closing-turn-over"

const (
	// turnPoll is the time between two looks at a condition, and the first pause after a failed operation.
	turnPoll = 100 * time.Millisecond
	// longestTurnPause bounds the pauses between failed operations, and separates the writes while servers catch up.
	longestTurnPause = time.Second
	// turnOnset is the time within which the faults of a turn must happen.
	turnOnset = 2 * time.Millisecond
)

// turnRules holds the facts about the turns of a run.
type turnRules struct {
	// count is the number of turns, 0 if the run has none.
	count int
	// mayBeDown is the promise of the system for the size of this run, or 0.
	mayBeDown int
	// catchUp bounds the wait for servers that are behind, reading the reads of a turn, and writing its writes.
	catchUp, reading, writing time.Duration
	// begin reports whether the first turn can begin, and if so prepares the checks for it.
	begin func(sim.View) bool
	// isTaken is set by a client that takes the turns.
	isTaken bool
	// areSkipped is set if operations after the heal show that the system has not recovered in time for them.
	areSkipped bool
	// areWaiting is set while the first client has nothing left to do but to wait for the first turn.
	areWaiting bool
	// before is the length of the history at the start of the turns.
	before int
	// failure is the report on a turn in which no write has succeeded. It ends the run.
	failure *checker.Report
}

// turnRules returns the rules for the turns of a run.
func (h *host) turnRules() turnRules {
	if !h.revives || h.scenario.Whole {
		return turnRules{}
	}
	b := h.bounds
	r := turnRules{count: h.aims.turns, mayBeDown: h.mayBeDown(), catchUp: cmp.Or(b.Converge, b.Leader),
		reading: b.Leader, writing: b.Leader + b.Answer, begin: h.beginTurns}
	if b.Baseline > 0 { // the bounds are estimates, which an election misses now and then
		r.writing = stuckAfter * max(b.Leader, b.Answer)
	}
	return r
}

// length returns the longest time that the turns take.
func (r *turnRules) length() time.Duration {
	if r.count == 0 {
		return 0
	}
	return time.Duration(r.count+1)*(r.catchUp+r.reading+r.writing) + finalWindow
}

// recoveries returns the faults that end the turns. They are no part of the schedule, so that no edit can lose one.
func (r *turnRules) recoveries() (faults []sim.Planned) {
	for i := range r.count {
		faults = append(faults, sim.Planned{When: sim.Trigger{Mark: markTurnOver, Nth: i + 1}, Do: nemesis.Recover{}})
	}
	return faults
}

// beginTurns implements turnRules.begin.
func (h *host) beginTurns(v sim.View) bool {
	if v.Now() < h.stage.recovered || !h.stage.othersDone() || !h.live.Settled(v) || h.pending(v) != "" {
		return false
	}
	h.live.NeedsWrite(nil) // the system has shown one, and the turns judge their own
	h.stage.late.needsWrite = false
	h.stage.turns.before = len(v.History())
	return true
}

// turnTaker chooses the operations of the first client in the turns.
type turnTaker struct {
	*stage
	// write returns a write with the given unique value. final is nil if the service has no final reads.
	write func(unique string) (op any, ok bool)
	final *finalReader
	// phase returns the next operation, or the time until it is called again. It returns neither once it has set the
	// next phase. It is nil after the last turn.
	phase func(out *sim.Effects) (*Call[any], time.Duration)
	// begun counts the turns. since is the start of the current phase.
	begun int
	since sim.Time
	// working lists the servers that the turn has left, and incarnations their sum at its start.
	working      []sim.NodeID
	incarnations int
	// history is that at the start of the turn, and answered counts the reads of the turn that have succeeded.
	history  []sim.Op
	answered int
	// tries counts the failed operations of the phase, and so selects the server. pause precedes the next one.
	tries int
	pause time.Duration
	// wroteAt is the time at which the last write of a turn was called.
	wroteAt sim.Time
	// succeeded is set once an operation of the phase has.
	succeeded bool
}

// newTurnTaker returns the turns of the first client, or nil if it takes none.
func newTurnTaker(y *untypedService, s *stage, final *finalReader) *turnTaker {
	if s.turns.count == 0 {
		return nil
	}
	if _, writes := y.writeOf("0.0"); !writes {
		s.turns.mayBeDown = 0
	} else {
		s.turns.isTaken = true
	}
	if s.turns.mayBeDown == 0 && final == nil {
		return nil // there is nothing to ask for
	}
	t := &turnTaker{stage: s, write: y.writeOf, final: final}
	t.phase = t.awaitRecovery
	return t
}

// next returns the next operation, or else the time to wait before the next call. If that is 0 too, the turns are over.
func (t *turnTaker) next(out *sim.Effects) (call *Call[any], wait time.Duration) {
	wait = t.pause
	t.pause = 0
	for call == nil && wait == 0 && t.phase != nil {
		call, wait = t.phase(out)
	}
	return call, wait
}

// enter begins a phase.
func (t *turnTaker) enter(phase func(*sim.Effects) (*Call[any], time.Duration)) {
	t.phase = phase
	t.since = t.view.Now()
	t.succeeded = false
}

func (t *turnTaker) elapsed() time.Duration { return t.view.Now().Sub(t.since) }

// record ends the current operation. After a failure the next server is asked, and after all of them a pause follows.
func (t *turnTaker) record(ok bool) {
	if ok {
		t.succeeded = true
		t.answered++
		return
	}
	t.tries++
	if t.tries%len(t.working) == 0 {
		t.pause = min(turnPoll+t.elapsed()/8, longestTurnPause)
	}
}

func (t *turnTaker) server() sim.NodeID { return t.working[t.tries%len(t.working)] }

// awaitRecovery waits until the run could end. A cluster that has lost a server for good takes no turns.
func (t *turnTaker) awaitRecovery(*sim.Effects) (*Call[any], time.Duration) {
	t.turns.areWaiting = false
	switch {
	case t.insists && t.refusesEverything():
		t.insist()
	case t.final != nil && t.final.gaveUp:
		t.phase = nil
	case !t.turns.begin(t.view):
		if !t.refusesWrites() {
			t.turns.areWaiting = true
			return nil, turnPoll
		}
		t.insist()
	case len(t.readable(t.view)) < len(t.view.Servers()):
		t.phase = nil
	default:
		t.working = t.view.Servers()
		t.enter(t.catchUp)
	}
	return nil, 0
}

// insist skips the turns of a system that has refused the probes. These have ended too early to prove anything, so the
// run would have no verdict. The write that follows the last turn decides instead.
func (t *turnTaker) insist() {
	t.turns.before = len(t.view.History())
	// A shrunk case may have no probes, and then nothing was refused.
	t.turns.areSkipped = slices.ContainsFunc(t.view.History(), func(op sim.Op) bool { return op.Call >= t.healed })
	t.late.needsWrite = false
	t.begun = t.turns.count + 1
	t.enter(t.survey)
}

// refusesEverything reports whether all servers work and owe a write, but no operation has succeeded since the heal.
func (t *turnTaker) refusesEverything() bool {
	return t.owesWriteBy(t.recovered) && !slices.ContainsFunc(t.view.History(), func(op sim.Op) bool {
		return op.Outcome == sim.OK && op.Call >= t.healed
	})
}

// refusesWrites is like refusesEverything for a cluster that may still answer reads. Such a cluster first gets the time
// to converge, since the turns begin as usual if another client has written, or if no write is needed.
func (t *turnTaker) refusesWrites() bool {
	lacksWrite := t.late.needsWrite && t.late.wroteAt < max(t.healed, t.late.startedAt)
	return t.reprobes && lacksWrite && t.owesWriteBy(t.recovered.Add(t.turns.catchUp))
}

// owesWriteBy reports whether the time due has come, the other clients are done, and all servers work and owe a write.
func (t *turnTaker) owesWriteBy(due sim.Time) bool {
	return t.turns.mayBeDown > 0 && t.view.Now() >= due && len(workingServers(t.view)) == len(t.view.Servers()) &&
		t.othersDone()
}

// catchUp writes until all servers have a new value, or until they have had the time to converge. A server that is
// still behind then is suspected, and nemesis.Minority makes the quorum depend on it.
//
// A system that needs less than a majority gets all that time, since a backup can store values before it may take over.
func (t *turnTaker) catchUp(*sim.Effects) (*Call[any], time.Duration) {
	switch {
	case t.turns.mayBeDown == 0, t.elapsed() >= t.turns.catchUp:
		t.enter(t.beginTurn)
	case t.succeeded && t.copies.Behind() == 0 && t.needsMajority():
		t.enter(t.beginTurn)
		return nil, turnPoll // the servers confirm their copies
	case !t.succeeded || t.view.Now() >= t.wroteAt.Add(longestTurnPause):
		return t.nextWrite(), 0
	default:
		return nil, turnPoll
	}
	return nil, 0
}

// needsMajority reports whether the system promises to serve with a majority only.
func (t *turnTaker) needsMajority() bool { return 2*t.turns.mayBeDown < len(t.view.Servers()) }

// nextWrite returns a write of a new value.
func (t *turnTaker) nextWrite() *Call[any] {
	t.wroteAt = t.view.Now()
	op, _ := t.write(t.nextProbeValue())
	return &Call[any]{First: t.server(), Op: op}
}

func (t *turnTaker) beginTurn(out *sim.Effects) (*Call[any], time.Duration) {
	t.begun++
	out.Mark(nemesis.MarkTurn)
	t.enter(t.survey)
	return nil, turnOnset
}

// survey finds the servers that the faults of the turn have left. After the last turn, these are all of them.
func (t *turnTaker) survey(*sim.Effects) (*Call[any], time.Duration) {
	t.working = workingServers(t.view)
	t.incarnations = incarnationsOf(t.view, t.working)
	switch {
	case len(t.working) == 0:
		t.enter(t.endTurn)
	case t.final == nil || t.begun > t.turns.count:
		t.enter(t.writeOnce)
	default:
		t.history = slices.Clone(outputs(t.view.History()))
		t.answered = 0
		t.enter(t.readAll)
	}
	return nil, 0
}

// readAll reads everything once, from any server. Reads are not promised, so the phase may end without all answers.
func (t *turnTaker) readAll(*sim.Effects) (*Call[any], time.Duration) {
	var reads []any
	if t.final.Ordinary != nil {
		reads = t.final.Ordinary(t.history)
	} else {
		reads = t.final.Reads(t.history, t.server())
	}
	if t.answered >= len(reads) || t.elapsed() >= t.turns.reading {
		t.enter(t.writeOnce)
		return nil, 0
	}
	t.finalReads++
	return &Call[any]{First: t.server(), Op: reads[t.answered]}, 0
}

// writeOnce writes until one write succeeds, for as long as the system owes that.
func (t *turnTaker) writeOnce(*sim.Effects) (*Call[any], time.Duration) {
	switch {
	case t.succeeded || !t.owesWrite():
		t.enter(t.endTurn)
	case t.elapsed() < t.turns.writing:
		return t.nextWrite(), 0
	default:
		t.turns.failure = t.failure()
		t.phase = nil
	}
	return nil, 0
}

// owesWrite reports whether the promise covers the turn: enough servers work, and none of them has failed since.
func (t *turnTaker) owesWrite() bool {
	down := len(t.view.Servers()) - len(t.working)
	return t.turns.mayBeDown > 0 && down <= t.turns.mayBeDown && slices.Equal(t.working, workingServers(t.view)) &&
		t.incarnations == incarnationsOf(t.view, t.working)
}

// endTurn lets all nodes recover. If the turn has only cut servers off, the next one follows at once. These servers
// then lack the last write, so in Raft a third server must lead, and each of three servers leads in two turns.
func (t *turnTaker) endTurn(out *sim.Effects) (*Call[any], time.Duration) {
	if t.begun > t.turns.count {
		t.phase = nil
		if t.final != nil && t.final.Ordinary == nil {
			t.final.restart()
		}
		return nil, 0
	}
	out.Mark(markTurnOver)
	allRun := len(t.readable(t.view)) == len(t.view.Servers())
	switch {
	case t.begun == t.turns.count:
		t.begun++
		t.enter(t.survey)
	case allRun && t.needsMajority():
		t.enter(t.beginTurn)
	default:
		t.working = t.view.Servers()
		t.enter(t.catchUp)
	}
	return nil, turnOnset
}

// failure returns the report on a turn in which no write has succeeded.
func (t *turnTaker) failure() *checker.Report {
	var down, working, behind []string
	for _, n := range t.view.Servers() {
		if !slices.Contains(t.working, n) {
			down = append(down, n.String())
			continue
		}
		working = append(working, n.String())
		if _, stopped := t.copies.StoppedStoring(n); stopped {
			behind = append(behind, n.String())
		}
	}
	situation := "after " + strings.Join(working, " ") + " were all back"
	if len(down) > 0 {
		situation = fmt.Sprintf("at %s while %s %s down or cut off, although %d may be down",
			strings.Join(working, " "), strings.Join(down, " and "), printable.Plural(len(down), "was", "were"),
			t.turns.mayBeDown)
	}
	reason := fmt.Sprintf("no write has succeeded for %v %s", t.turns.writing, situation)
	if len(behind) > 0 { // a server may also store a value in a form that cannot be recognized
		reason += fmt.Sprintf("; %s %s the last acknowledged value, as far as the files show",
			strings.Join(behind, " and "), printable.Plural(len(behind), "lacks", "lack"))
	}
	return &checker.Report{Check: livenessWrite, Title: "failover", Verdict: checker.Invalid, Reason: reason,
		Blocked: -1, Seen: t.view.Seq(), SeenAt: t.view.Now()}
}

// workingServers returns the servers that are healthy, and not cut off from all others. It returns none if the links
// between these, or to the first client, are not healthy, since no promise holds then.
func workingServers(v sim.View) []sim.NodeID {
	linked := func(a, b sim.NodeID) bool {
		return v.LinkCondition(a, b) == sim.Sound && v.LinkCondition(b, a) == sim.Sound
	}
	working := slices.DeleteFunc(slices.Clone(v.Servers()), func(n sim.NodeID) bool {
		hasPeer := slices.ContainsFunc(v.Servers(), func(peer sim.NodeID) bool { return peer != n && linked(n, peer) })
		return v.Condition(n) != sim.Sound || !hasPeer
	})
	for i, n := range working {
		isApart := func(other sim.NodeID) bool { return !linked(n, other) }
		if isApart(sim.Client(1)) || slices.ContainsFunc(working[:i], isApart) {
			return nil
		}
	}
	return working
}

// incarnationsOf returns a number that changes whenever one of the servers crashes or exits.
func incarnationsOf(v sim.View, servers []sim.NodeID) (sum int) {
	for _, n := range servers {
		sum += v.Incarnation(n)
	}
	return sum
}

// awaitsStop reports whether the client must put off its next operation until no server is stopping.
func (c *readyClient) awaitsStop() bool {
	s := c.script.stage
	if s == nil || !s.stops.isPending(s.view) {
		return false
	}
	isProbe := !c.player.Plays() && c.next >= len(c.script.Ops)-len(c.script.NotBefore)
	// The faults of a turn are meant to meet its operations.
	isInTurn := c.takesTurns() && c.turns.begun > 0
	return !isInTurn && (s.stops.areIdle || isProbe || c.scriptDone())
}
