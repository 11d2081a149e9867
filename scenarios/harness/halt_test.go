package harness

import (
	"testing"

	"schism/checker"
	"schism/sim"
)

func TestHaltIsTheLastProgressBeforeAViolationOfLiveness(t *testing.T) {
	const liveness = "liveness-answer"
	wrote := rigOp(4, "put x", sim.OK)
	stopped := []sim.Op{wrote, rigOp(6, "get x", sim.OK), rigOp(8, "put x", sim.Unknown)}
	// n3 stores the value of the first second, and not that of the second.
	behind := [][]int{{1, 2, 3}, {1, 2}}
	for _, tt := range []struct {
		name, id string
		history  []sim.Op
		holders  [][]int
		healed   sim.Time
		want     *Halt
	}{
		{name: "writes have stopped", id: liveness, history: stopped, want: &Halt{At: wrote.Return}},
		{name: "no convergence", id: checker.ConvergenceCheck, history: stopped, want: &Halt{At: wrote.Return}},
		{name: "a violation of safety", id: "linearizability", history: stopped},
		{name: "no later write was tried", id: liveness, history: stopped[:2]},
		{name: "a server has stopped storing", id: liveness, history: stopped, holders: behind,
			want: &Halt{Server: sim.Server(3), At: rigSecond}},
		{name: "a fault explains that", id: liveness, history: stopped, holders: behind, healed: 6 * rigSecond,
			want: &Halt{At: wrote.Return}},
		{name: "it has stored after the last success", id: liveness, history: []sim.Op{rigOp(0, "put x", sim.OK)},
			holders: behind},
	} {
		h := rigRunner(rigScenario()).Host
		h.healed = tt.healed
		h.stage.view = rigWorld{}.view(t)
		if tt.holders != nil {
			h.stage.copies = rigCopies(h.stage.view, tt.holders...)
		}
		got := h.findHalt(&Report{Result: &sim.Result{History: tt.history}, Verdict: checker.Invalid,
			Violations: []*sim.Violation{{ID: tt.id}}})
		if (got == nil) != (tt.want == nil) || got != nil && *got != *tt.want {
			t.Errorf("%s: the halt is %v, want %v", tt.name, got, tt.want)
		}
	}
}
