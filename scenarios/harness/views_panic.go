package harness

import (
	"fmt"
	"time"

	"schism/checker"
	"schism/nemesis"
	"schism/sim"
)

// recoverView turns the panic of a view into the report of the run, so that it has a seed and can be shrunk. It must
// be deferred. Views are called too often to guard each call; since they change nothing, recoverView repeats the calls
// instead. If none of them panics, the original panic continues.
func (r *Runner) recoverView(report **Report, schedule nemesis.Schedule) {
	if *report != nil {
		return
	}
	v := r.world.View()
	for _, n := range v.Servers() {
		if !v.Up(n) {
			continue
		}
		call, cause := r.Host.callViews(v.Machine(n))
		if cause == nil {
			continue
		}
		_ = recover()
		result := r.world.Result()
		result.Stop, result.Violation = sim.StopViolation, &sim.Violation{ID: checker.InvalidView,
			Detail: fmt.Sprintf("%s panics for %s: %v", call, n, cause), Node: n, At: result.End, Seq: result.Events}
		*report = &Report{Scenario: r.Scenario, Schedule: schedule, Result: result,
			Virtual: time.Duration(result.End), Moments: r.Host.tale.story(result), Settings: r.Host.Run.drawn()}
		(*report).conclude(nil)
		(*report).matchKnown(r.Host.Run.settings)
		return
	}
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
