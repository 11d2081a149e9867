//go:build expensive && linux

package programs_test

import (
	"strings"
	"testing"

	"schism/checker"
	"schism/scenarios"
	"schism/scenarios/internal/hunt/huntreport"
	"schism/scenarios/programs"
	"schism/scenarios/services"
)

func TestHuntOfACorrectServerCouldSeeALoss(t *testing.T) { testHuntCouldSeeALoss(t, "kv", kv("")) }

func testHuntCouldSeeALoss(t *testing.T, name string, c programs.Cluster) {
	clients := c.Clients.(programs.HTTP)
	clients.Workload = services.Workload{Level: "linearizable"}
	c.Clients = clients
	if c.Sizes == nil {
		c.Sizes = []int{3}
	}
	r := huntTable(t, scenarios.Usual(name, c.System(t)), 1)
	summary := r.Result(huntreport.ResultOptions{}).Summary()
	t.Log(summary)
	if r.Verdict() != checker.Valid || !strings.Contains(summary, "a lost update would have shown") ||
		strings.Contains(summary, "most runs") {
		t.Errorf("%s: want a pass without a notice about lost updates", name)
	}
}
