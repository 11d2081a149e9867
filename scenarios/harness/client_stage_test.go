package harness

import (
	"testing"
	"time"

	"schism/checker"
	"schism/sim"
)

func TestWindowOfTheFinalReads(t *testing.T) {
	for _, tt := range []struct {
		name      string
		change    func(*host)
		want      time.Duration
		mayExtend bool
	}{
		{"an estimate for convergence", func(*host) {}, time.Minute, true},
		{"a hard limit", func(h *host) { h.bounds.Baseline = 0 }, 5 * time.Second, false},
		{"hard limits, but none for convergence", func(h *host) { h.bounds = checker.Bounds{} }, time.Minute, true},
		{"clients that do not persist", func(h *host) { h.habits.isPersistent = false }, time.Minute, false},
		{"a level with ordinary reads", func(h *host) { h.Run.hasOrdinaryReads = true }, time.Minute, false},
		{"a service without final reads", func(h *host) { h.Run.hasFinalReads = false }, 0, false},
		{"a case that lists its reads", func(h *host) { h.habits.readsFinally = false }, 0, false},
		{"safety only", func(h *host) { h.revives = false }, 0, false},
		{"a run that lasts until its limit", func(h *host) { h.scenario.Whole = true }, 0, false},
	} {
		h := rigRunner(rigScenario()).Host
		h.revives = true
		h.bounds = checker.Bounds{Converge: 5 * time.Second, Baseline: checker.DefaultBaseline}
		h.habits = clientHabits{readsFinally: true, isPersistent: true}
		h.Run.hasFinalReads = true
		tt.change(h)
		h.prepareStage()
		rigWant(t, tt.name, h.stage.window, tt.want)
		rigWant(t, tt.name+": it may grow", h.stage.mayExtend, tt.mayExtend)
	}
}

func TestOnlyARunWhoseWindowMayGrowBecomesOverdue(t *testing.T) {
	s := rigScenario()
	limit := sim.Time(s.Length())
	rigWant(t, "at the limit", (&stage{mayExtend: true}).isOverdue(s, limit), false)
	rigWant(t, "after the limit", (&stage{mayExtend: true}).isOverdue(s, limit+1), true)
	rigWant(t, "a fixed window", (&stage{}).isOverdue(s, limit+1), false)
}

func TestFirstClientWaitsOnlyForRunningClientsWithWork(t *testing.T) {
	for _, tt := range []struct {
		name  string
		world rigWorld
		want  bool
	}{
		{"c2 is done", rigWorld{}, true},
		{"c2 is busy", rigWorld{isBusy: true}, false},
		{"c2 is down", rigWorld{isBusy: true, faults: "1s crash c2"}, true},
	} {
		rigWant(t, tt.name, (&stage{view: tt.world.view(t)}).othersDone(), tt.want)
	}
}
