//go:build expensive

package systemtest

import (
	"testing"

	"schism/checker"
	"schism/scenarios"
	"schism/sim"
)

func TestEachTypedReadsTheHistoryOfTheDefaultClient(t *testing.T) {
	seen := map[string]int{}
	judge := func(history []sim.Op, _ checker.Budget) []checker.Report {
		history = append([]sim.Op(nil), history...)
		history[0].Output = nil // an acknowledgement without a value
		if err := checker.EachTyped(history, func(_ *sim.Op, in, out *string) { seen[*in+" "+*out]++ }); err != nil {
			t.Error(err)
		}
		if checker.EachTyped(history, func(*sim.Op, *string, *int) {}) == nil {
			t.Error("replies of another type are accepted")
		}
		return nil
	}
	table := scenarios.Usual("echo", scenarios.System{
		Server: func(sim.NodeID, []sim.NodeID) sim.Machine { return echo{} },
		Service: scenarios.ServiceOf[string, string]{
			Op: func(func(int) int, string) string { return "ping" }, Judge: judge,
		},
	})
	r := scenarios.Table(table).Must("echo/calm").Run(1, scenarios.Options{})
	judge(r.History, 0)
	if len(seen) != 2 || seen["ping "] != 2 || seen["ping pong"] == 0 {
		t.Errorf("got %v", seen)
	}
}
