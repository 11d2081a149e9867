package harness

import (
	"cmp"
	"fmt"

	"schism/checker"
	"schism/nemesis"
	"schism/scenarios/internal/process/ownpanic"
	"schism/sim"
)

// panicsCheck makes the panic of a server a violation. Without it, that server stops as if it had crashed.
type panicsCheck struct{ checkBase }

func startPanics(h *host, o *Options) check {
	if !o.Outside {
		return &panicsCheck{checkBase{h}}
	}
	// A program reports its own panics, and a run past a violation follows one that had this check.
	if !h.y.isWholeProgram() && o.kept == nil {
		h.Run.checklist.Waive("Outside", "panic:")
	}
	return nil
}

// panicJudge decides whether the system under test has caused a panic within a check. Such a panic is a violation, so
// that it has a seed and can be shrunk. Any other panic continues.
type panicJudge struct{ host *host }

// BlamePanic returns a function that makes the violation for the value of the current panic, or nil if the system has
// not caused it. Package sim calls it for a panic during the run.
func (j panicJudge) BlamePanic(v sim.View) func(cause any) *sim.Violation {
	if j.host == nil {
		return nil
	}

	// Views are called too often to guard each call. Since they change nothing, the calls are repeated instead.
	for _, n := range v.Servers() {
		if !v.Up(n) {
			continue
		}
		if call, cause := j.host.callViews(v.Machine(n)); cause != nil {
			detail := fmt.Sprintf("%s panics for %s: %v", call, n, cause)
			return func(any) *sim.Violation { return &sim.Violation{ID: checker.InvalidView, Detail: detail, Node: n} }
		}
	}
	return ownpanic.InCheck()
}

// recoverCheck turns a panic that the system causes outside the world, as in a final check, into the report of the run.
// It must be deferred.
func (r *Runner) recoverCheck(report **Report, schedule nemesis.Schedule) {
	if *report != nil {
		return
	}
	violation := panicJudge{r.Host}.BlamePanic(r.world.View())
	if violation == nil {
		return
	}

	result := r.world.Result()
	found := violation(recover())
	found.At = result.End
	found.Seq = result.Events
	if found.ID != checker.InvalidView { // a broken view casts doubt on an earlier violation, but a panic does not
		found = cmp.Or(result.Violation, found)
	}
	result.Stop = sim.StopViolation
	result.Violation = found

	// The other parts of a report would call the system again.
	ended := r.newReport(result, schedule)
	ended.Checklist = r.Host.Run.checklist.OnlyAdded()
	ended.conclude(nil)
	r.Host.addContinued(ended)
	*report = ended
}

// callViews calls all views of the server m. If one panics, it returns that call and the value of the panic.
func (h *host) callViews(m sim.Machine) (call string, cause any) {
	defer func() { cause = recover() }()
	if call = "Decisions.Of"; h.y.Decisions.Of != nil {
		h.y.Decisions.Of(m)
	}
	if call = "Eventual.State"; h.y.Eventual.State != nil {
		h.y.Eventual.State(m)
	}
	call = "System.Replica"
	r := h.server(m)
	for _, method := range []struct {
		name string
		call func()
	}{
		{"Reign", func() { r.Reign() }},
		{"FirstPosition", func() { r.FirstPosition() }},
		{"LastPosition", func() { r.LastPosition() }},
		{"CommittedPosition", func() { r.CommittedPosition() }},
		{"AppliedPosition", func() { r.AppliedPosition() }},
		{"TouchedFrom", func() { r.TouchedFrom() }},
		{"Vote", func() { r.Vote() }},
		{"StateHash", func() { r.StateHash() }},
	} {
		call = method.name
		method.call()
	}
	entryAt := func(p checker.Position) bool {
		call = fmt.Sprintf("EntryAt(%d) of the log %d…%d", p, r.FirstPosition(), r.LastPosition())
		_, _, ok := r.EntryAt(p)
		return ok
	}
	p := max(r.FirstPosition(), 1)
	for p <= r.LastPosition() && entryAt(p) {
		p++
	}
	entryAt(r.LastPosition())
	entryAt(r.LastPosition() + 1)
	return "", nil
}
