//go:build expensive

package systemtest

import (
	"context"
	"testing"
	"time"

	"schism/checker"
	"schism/nemesis"
	"schism/scenarios"
	"schism/sim"
)

// ticker is a busy server. Once it was restarted, it sets its timer every nanosecond, without an end.
type ticker struct{ pause time.Duration }

// Step implements sim.Machine.
func (m *ticker) Step(_ sim.Time, ev sim.Event, out *sim.Effects) {
	if ev.Kind == sim.Start {
		m.pause = 100 * time.Microsecond
		if len(ev.Disk.Files()) > 0 {
			m.pause = 1
		}
		out.Replace("started", nil)
	}
	out.SetTimer(0, m.pause, m.pause)
}

// TestLivelocksAreDistinguishedFromBusySystems shrinks a livelock of a busy system. A valid run of it has more events
// than the number after which the shrinker guesses that a run is a livelock. So the guess is wrong, and the shrinker
// must keep the crash that causes the real livelock.
func TestLivelocksAreDistinguishedFromBusySystems(t *testing.T) {
	schedule, err := nemesis.ParseSchedule("1s crash n1\n2s restart n1\n3s pause n1\n4s resume n1\n8s recover")
	if err != nil {
		t.Fatal(err)
	}
	busy := scenarios.Hosting(scenarios.Scenario{
		Name: "mine/busy", Doc: "A busy server", Servers: 1, Plan: nemesis.Script(schedule), HealAt: 8 * time.Second,
		Whole: true, Settle: time.Second,
	}, scenarios.System{
		Server:   func(sim.NodeID, []sim.NodeID) sim.Machine { return &ticker{} },
		Workload: func(sim.Chooser, sim.NodeID) []string { return nil },
		Judge: func([]sim.Op, checker.Budget) []checker.Report {
			return []checker.Report{checker.Passed("nothing", 1)}
		},
	})
	c, err := scenarios.CaseOf(busy, 1)
	if err != nil {
		t.Fatal(err)
	}
	s, err := scenarios.Shrink(context.Background(), c, scenarios.ShrinkOptions{Runs: 100})
	if err != nil {
		t.Fatal(err)
	}
	if s.Case.Expect != scenarios.Livelock || s.To.Faults != 1 || s.To.Events != c.Events {
		t.Errorf("the result of the smaller case is %s: %v\n%s", s.Case.Expect, s, s.Case.Schedule)
	}
}
