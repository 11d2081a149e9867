//go:build expensive

package systemtest

import (
	"testing"

	"schism/checker"
	"schism/scenarios"
	"schism/sim"
)

// echo is a server that answers at once and remembers nothing.
type echo struct{}

// Step implements sim.Machine.
func (echo) Step(_ sim.Time, ev sim.Event, out *sim.Effects) {
	if r, ok := ev.Msg.(*scenarios.Request[string]); ok {
		out.Send(r.Client, r.Answer("pong"))
	}
}

// TestServersThatAlwaysAnswerAreLive hunts in the usual scenarios. A crash can leave a connection open at the
// client's end only; the ready client must not wait for it.
func TestServersThatAlwaysAnswerAreLive(t *testing.T) { huntEcho(t, 10) }

// acceptAll is the judge of a test that only looks at deadlines.
func acceptAll([]sim.Op, checker.Budget) []checker.Report { return nil }

func huntEcho(t *testing.T, seeds uint64) {
	scenarios.HuntEach(t, scenarios.Usual("echo", scenarios.System{
		Server: func(sim.NodeID, []sim.NodeID) sim.Machine { return echo{} },
		Service: scenarios.ServiceOf[string, string]{
			Op:    func(func(int) int, string) string { return "ping" },
			Judge: acceptAll,
		},
	}), scenarios.WithSeeds(scenarios.Seeds{First: 1, Last: seeds}))
}
