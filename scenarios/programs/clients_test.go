//go:build expensive && linux

package programs_test

import (
	"testing"
	"time"

	"schism/checker"
	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/programs"
	"schism/sim"
)

type kvService = harness.ServiceOf[harness.KVOp, string]

// setUpBy returns a server whose clients have a service with the given Setup.
func setUpBy(setUp func(y *kvService)) programs.Cluster {
	kv := scenarios.KV(3)
	kv.PerClient = 4
	kv.Setup = func(_ *scenarios.Run, y *kvService) { setUp(y) }
	return programs.Cluster{Server: programs.Program{Package: "./testdata/flusher"}, Sizes: []int{1},
		Clients: programs.HTTP{Port: 8080, Get: "GET /{key}", Put: "PUT /{key}?v={value}", Service: &kv}}
}

func TestClientsFollowTheSetupOfTheirService(t *testing.T) {
	hasty := usual(t, setUpBy(func(y *kvService) { y.GiveUp = time.Microsecond }), "calm")
	if r := hasty.Run(1, scenarios.Options{}); r.Updates == 0 || r.UpdatesSucceeded > 0 {
		t.Errorf("%d of %d updates succeed within a microsecond", r.UpdatesSucceeded, r.Updates)
	}

	reading := usual(t, setUpBy(func(y *kvService) {
		y.Final.Reads = func([]sim.Op, sim.NodeID) []harness.KVOp { return []harness.KVOp{{Key: "a"}} }
	}), "calm")
	c := scenarios.DrawCase(reading, 1, sim.NewSeeded(1))
	if mustRun(t, c).FinalReads == 0 {
		t.Error("the run lacks the final reads that Setup has added")
	}
}

func TestServersAreComparedAlthoughSetupReplacesTheJudge(t *testing.T) {
	c := setUpBy(func(y *kvService) {
		y.Judge = nil
		y.PerClient = 30
	})
	c.Sizes = []int{2} // they do not replicate
	c.LocalRead = "GET /x"
	s := usual(t, c, "calm")
	s.Settle = 3 * time.Minute
	if r := s.Run(1, scenarios.Options{}); r.ID() != checker.ConvergenceCheck {
		t.Errorf("want the violation %s:\n%s", checker.ConvergenceCheck, r.Story())
	}
}
