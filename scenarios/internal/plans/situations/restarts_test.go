package situations

import (
	"slices"
	"strings"
	"testing"
	"time"

	"schism/nemesis"
	"schism/scenarios/harness"
	"schism/scenarios/internal/clients/maintenance"
	"schism/sim"
)

func withOperator(assumes nemesis.Takes) *harness.System {
	y := &harness.System{Assumes: assumes, Protocol: harness.Protocol{Goroutines: true}}
	y.Protocol.Deployment.Operator = maintenance.Requests{{Name: "compact"},
		{Name: "remove", Removes: true, Disrupts: true}}
	return y
}

func TestRollingRestartDrawsTheStatesThatTheSystemAllows(t *testing.T) {
	for _, assumes := range []nemesis.Takes{nemesis.TakesProcesses, nemesis.TakesSpeed} {
		template := rollingRestart.template(withOperator(assumes))
		var all string
		for seed := range uint64(20) {
			s := schedule(template, 1+2*int(seed%2), seed)
			_, err := nemesis.ParseSchedule(s.String())
			if err != nil || template.Budget.Exceeded(s) != nil || strings.Count(s.String(), sigterm) != 3 {
				t.Fatalf("assuming %v: %v\n%s", assumes, err, s)
			}
			all += s.String()
		}

		mayStall := assumes != nemesis.TakesSpeed
		if strings.Contains(all, "stall") != mayStall || !strings.Contains(all, "compact") ||
			strings.Contains(all, "remove") {
			t.Errorf("assuming %v:\n%s", assumes, all)
		}
	}
}

func TestRequestsOftenFollowARemovalForTheSameServer(t *testing.T) {
	var servers []sim.NodeID
	for i := range 50 { // so many that independent draws seldom meet
		servers = append(servers, sim.Server(i+1))
	}

	var removals, followed int
	for seed := range uint64(200) {
		p := newPlanBuilder(sim.NewSeeded(seed), withOperator(0), servers, time.Minute)
		p.scatterRequests(false)
		for _, e := range p.Schedule {
			server, isRemoval := strings.CutSuffix(e.Do.String(), "remove")
			follows := func(later nemesis.Entry) bool {
				return later.Do.String() == server+"compact" && later.When.After > e.When.After
			}
			if isRemoval {
				removals++
			}
			if slices.ContainsFunc(p.Schedule, follows) {
				followed++
			}
		}
	}
	if 4*followed <= removals || followed == removals {
		t.Errorf("a request has followed %d of %d removals", followed, removals)
	}
}
