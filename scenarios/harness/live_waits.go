package harness

import (
	"cmp"
	"slices"
	"time"

	"schism/checker"
	"schism/nemesis"
	"schism/scenarios/internal/cases/experiment"
	"schism/scenarios/internal/faults/classify"
	"schism/sim"
)

// This file records the waits of a test in steps, and repeats them for the variants of its case.

// NoteWait records a wait that has just ended. It replaces an equal one since the last line, so that a loop which polls
// the leader leaves a single wait.
func (l *liveRun) NoteWait(w experiment.Wait) {
	if l.linesAtWait != len(l.script) {
		l.linesAtWait = len(l.script)
		l.olderWaits = len(l.waits)
	}
	isEqual := func(other experiment.Wait) bool {
		return other.For == w.For && other.Call == w.Call && slices.Equal(other.Servers, w.Servers)
	}
	recent := slices.DeleteFunc(l.waits[l.olderWaits:], isEqual)

	w.At = l.Now().Sub(0)
	l.waits = append(l.waits[:l.olderWaits+len(recent)], w)
}

// Awaited returns the variant c with times at which its waits hold: if a wait has not ended at its time, all later
// lines are postponed until it has. The result is an ordinary case, so its run can be saved and shrunk like any other.
//
// A wait may also end differently than it did in the test: a call fails, another server leads, or the time runs out.
// The test would then have taken other steps. Those of the case are still a fair input, unless one is a fault that the
// system does not tolerate: it is safe to replace a server only if its removal has succeeded. So such a script ends at
// that wait, and the result has no waits. If a violation ends the run before a wait, the result has the earlier ones.
//
// Awaited is exported for schism's own packages only.
func Awaited(c *Case) *Case {
	if len(c.Waits) == 0 {
		return c
	}
	p := &pacer{of: c, lines: slices.Clone(c.Schedule)}
	for i := range c.Schedule {
		p.pending = append(p.pending, i)
	}
	byTime := func(a, b int) int { return cmp.Compare(startOf(p.lines[a]), startOf(p.lines[b])) }
	slices.SortStableFunc(p.pending, byTime)

	endsEarly := !p.follow() && p.awaitsUnclaimed()
	for _, i := range p.pending {
		e := movedEntry(p.lines[i], p.move)
		if _, recovers := e.Do.(nemesis.Recover); endsEarly && !recovers {
			e = endAt(startOf(e)) // the needs of a case refer to its lines by their positions
		}
		p.lines[i] = e
	}

	v := *c
	v.Schedule = p.lines
	v.Scenario = p.scenario()
	v.Waits = nil
	if !endsEarly {
		v.Waits = p.waits
	}
	return &v
}

// pacer gives the lines and the waits of a case their times in a live run.
type pacer struct {
	of   *Case
	live *liveRun
	// lines are those of the case, and get their new times as they happen. pending lists the positions of those that
	// have not, in the order of their times. waits lists those that have ended, with their new times.
	lines   nemesis.Schedule
	waits   experiment.Waits
	pending []int
	// delays lists the waits that have ended late, in order.
	delays []delay
}

// delay is the total time by which the lines after an instant of the case are postponed.
type delay struct{ since, total time.Duration }

// move returns the new time for an instant of the case.
func (p *pacer) move(at time.Duration) time.Duration {
	for _, d := range slices.Backward(p.delays) {
		if d.since <= at {
			return at + d.total
		}
	}
	return at
}

// follow runs the case up to its last wait. It returns false if the run or the script has ended before.
func (p *pacer) follow() (isKept bool) {
	p.live = &liveRun{base: p.of.Scenario, model: p.of}
	defer func() {
		if p.live.runner != nil {
			p.live.Close()
		}
	}()
	if p.live.boot() != nil {
		return false
	}

	for _, w := range p.of.Waits {
		if !p.addLinesBefore(w.At) {
			return false
		}
		due := p.move(w.At)
		isAlike, err := p.live.repeatWait(w, sim.Time(due))
		now := p.live.now.Sub(0)
		if now > due {
			p.delays = append(p.delays, delay{since: w.At, total: now - w.At})
		}
		if err != nil || !isAlike && p.awaitsUnclaimed() {
			return false
		}
		w.At = now
		p.waits = append(p.waits, w)
	}
	return true
}

// awaitsUnclaimed reports whether a fault that the system does not tolerate is still to come.
func (p *pacer) awaitsUnclaimed() bool {
	return slices.ContainsFunc(p.pending, func(i int) bool { return !p.of.Scenario.toleratesLine(p.lines[i]) })
}

// addLinesBefore lets the lines before an instant of the case happen. It returns false if the run has ended.
func (p *pacer) addLinesBefore(end time.Duration) bool {
	l := p.live
	begin := l.base.faultsBegin()
	for len(p.pending) > 0 && startOf(p.lines[p.pending[0]]) < end {
		e := movedEntry(p.lines[p.pending[0]], p.move)
		if l.Advance(sim.Time(startOf(e))-1, nil) != nil {
			return false
		}

		l.Hurry()
		added := len(l.script)
		err := l.Add(movedEntry(e, func(at time.Duration) time.Duration { return at - begin }))
		if len(l.script) > added { // the line itself may have caused the violation
			p.lines[p.pending[0]] = l.base.Postpone(nemesis.Schedule(l.script[added:]))[0]
			p.pending = p.pending[1:]
		}
		if err != nil {
			return false
		}
	}
	return true
}

// scenario returns that of the case, with its heal and its time limit postponed like the last line.
func (p *pacer) scenario() *Scenario {
	s := p.of.Scenario
	if len(p.delays) == 0 || s.changes.Script == nil {
		return s
	}
	total := p.delays[len(p.delays)-1].total
	return s.withScript(experiment.Script{endAt(s.changes.Script.End() + total)}).atScale(s.factor())
}

// repeatWait runs until the time due, and then until w has ended. It reports whether w has ended as it did in the test.
func (l *liveRun) repeatWait(w experiment.Wait, due sim.Time) (isAlike bool, err error) {
	await := func(isMet func() bool) bool {
		if err == nil {
			err = l.Advance(l.now.Add(l.Stretched(experiment.Patience)), isMet)
		}
		return err == nil && isMet()
	}
	hasLeader := func() bool { return l.Leader() != 0 }
	err = l.Advance(due, nil)

	switch w.For {
	case experiment.Answer:
		if board := l.Board(); board != nil && w.Call <= len(board.Orders) { // a user may have deleted a call
			o := board.Orders[w.Call-1]
			isAlike = await(func() bool { return o.HasEnded || !l.View().Up(o.Client) }) && (!w.IsOK || o.IsOK())
		}
	case experiment.Leader:
		isAlike = await(hasLeader) && (w.Servers == nil || w.Servers[0] == l.Leader())
	case experiment.CatchUp:
		if await(hasLeader) {
			last := l.position(l.Leader(), checker.Replica.LastPosition)
			isBehind := func(n sim.NodeID) bool { return l.position(n, checker.Replica.AppliedPosition) < last }
			isAlike = await(func() bool { return !slices.ContainsFunc(w.Servers, isBehind) })
		}
	default:
		isAlike = true
	}
	return isAlike, err
}

// position returns a position in the log of a server, or 0 if it is down.
func (l *liveRun) position(n sim.NodeID, of func(checker.Replica) checker.Position) checker.Position {
	if replica := l.Replica(n); replica != nil {
		return of(replica)
	}
	return 0
}

// startOf returns the time at which a line happens, or begins to wait for its mark or state.
func startOf(e nemesis.Entry) time.Duration {
	if e.When.Waits() {
		return e.When.Since
	}
	return e.When.After
}

// endAt returns the line "end" at the given time.
func endAt(at time.Duration) nemesis.Entry {
	end, _ := nemesis.ParseFault("end")
	return nemesis.Entry{When: sim.Trigger{After: at}, Do: end}
}

// HasUnclaimedFault reports whether the schedule of c has a fault that its system does not claim to tolerate at every
// moment. It is exported for schism's own packages only.
func HasUnclaimedFault(c *Case) bool {
	return slices.ContainsFunc(c.Schedule, func(e nemesis.Entry) bool { return !c.Scenario.toleratesLine(e) })
}

func (s *Scenario) toleratesLine(e nemesis.Entry) bool {
	fault, _ := classify.Fault(e.Do)
	return s.tolerates(fault)
}
