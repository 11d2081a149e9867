package calibrate_test

import (
	"errors"
	"strings"
	"testing"

	"schism/checker"
	"schism/scenarios"
	"schism/scenarios/internal/observe/expense"
	"schism/scenarios/internal/plans/calibrate"
	"schism/sim"
)

// costly is a server that aborts the first run of its system, as the limit of CPU time would.
type costly struct {
	host       sim.Host
	hasAborted *bool
}

func (c *costly) Attach(h sim.Host) { c.host = h }

func (c *costly) Detach() {}

func (c *costly) Listens(uint16) bool { return false }

func (c *costly) Step(sim.Time, sim.Event, *sim.Effects) {
	if !*c.hasAborted {
		*c.hasAborted = true
		c.host.Fail(expense.Abort("too expensive"))
	}
}

func costlyScenario(name string, scale int) *scenarios.Scenario {
	hasAborted := false
	y := scenarios.System{TimeScale: scale, Service: scenarios.KV(1), SafetyOnly: true,
		Server: func(sim.NodeID, []sim.NodeID) sim.Machine { return &costly{hasAborted: &hasAborted} }}
	y.Protocol.Goroutines = true
	return scenarios.Table(scenarios.Usual("s", y)).Must("s/" + name)
}

func TestSeedHasNoVerdictAfterAnAbortedMeasurement(t *testing.T) {
	for _, tt := range []struct {
		scenario string
		scale    int
		want     string
	}{
		{"calm", 0, "the time scale is unknown"},
		{"every-line", 1, "the lines that change files are unknown"},
		{"small", 1, "the smallest size of the cluster is unknown"},
	} {
		t.Run(tt.scenario, func(t *testing.T) {
			s := costlyScenario(tt.scenario, tt.scale)
			r := s.Run(1, scenarios.Options{Story: true})
			if r.Verdict != checker.Unknown || !strings.Contains(r.Reasons(), tt.want) {
				t.Errorf("the run is %v: %s", r.Verdict, r.Reasons())
			}
			if _, err := scenarios.CaseOf(s, 1); err == nil || !strings.Contains(err.Error(), tt.want) {
				t.Errorf("its case has the error %v", err)
			}
		})
	}
}

func TestAbortIsNoticedWithoutChecks(t *testing.T) {
	c := calibrate.CalmCase(costlyScenario("calm", 1))
	if _, err := calibrate.Run(c, scenarios.Options{NoChecks: true}); !errors.Is(err, calibrate.ErrAborted) {
		t.Errorf("got the error %v", err)
	}
}
