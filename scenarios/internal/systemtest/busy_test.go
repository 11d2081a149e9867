//go:build expensive

package systemtest

import (
	"testing"
	"time"

	"schism/checker"
	"schism/scenarios"
	"schism/sim"
)

// hesitant is a server that ignores all requests before a time.
type hesitant struct{ until sim.Time }

// Step implements sim.Machine.
func (h hesitant) Step(now sim.Time, ev sim.Event, out *sim.Effects) {
	if now >= h.until {
		echo{}.Step(now, ev, out)
	}
}

// The faults of busyRun end at busyHeal, and the system has busyRecovery to recover.
const busyHeal, busyRecovery, busyGiveUp = 12 * time.Second, 10 * time.Second, 3 * time.Second

// busyRun makes a run in which only writes are called, and the servers answer from the given time on.
func busyRun(t *testing.T, busy bool, answersFrom time.Duration) *scenarios.Report {
	t.Helper()
	s := scenarios.Table(scenarios.Usual("busy", scenarios.System{
		Server: func(sim.NodeID, []sim.NodeID) sim.Machine { return hesitant{sim.Time(answersFrom)} },
		Service: scenarios.ServiceOf[string, string]{GiveUp: busyGiveUp,
			Op: func(_ func(int) int, unique string) string { return "put " + unique }},
		Bounds: checker.Bounds{Leader: busyRecovery, Answer: busyRecovery, Converge: busyRecovery},
	})).Must("busy/new-leaders")
	s.Busy, s.Plan = busy, scenarios.Scripted("12s recover")
	r := s.Run(1, scenarios.Options{})
	if r.Verdict != checker.Valid {
		t.Fatalf("got %s %v %v", r.Verdict, r.Violations, r.Judgements)
	}
	return r
}

func TestBusyClientsDoNotWaitForLostWrites(t *testing.T) {
	calls := func(busy bool) map[sim.NodeID]int {
		n := map[sim.NodeID]int{}
		for _, op := range busyRun(t, busy, busyHeal).History {
			if op.Call < sim.Time(2*busyGiveUp) {
				n[op.Client]++
			}
		}
		return n
	}
	// A patient client has time for two calls, and another for one more than the six that it may abandon.
	if n := calls(true); n[sim.Client(1)] != 2 || n[sim.Client(2)] != 2 || n[sim.Client(5)] != 7 {
		t.Errorf("busy clients make %v calls", n)
	}
	if n := calls(false); n[sim.Client(5)] != 2 {
		t.Errorf("other clients make %v calls", n)
	}
}

func TestBusyRunEndsOnceTheSystemHasRecovered(t *testing.T) {
	for _, tt := range []struct {
		busy                     bool
		answersFrom, least, most time.Duration
	}{
		{true, 0, busyHeal, busyHeal + busyRecovery/2},
		{true, busyHeal + 5*time.Second, busyHeal + 5*time.Second, busyHeal + busyRecovery},
		{false, 0, busyHeal + busyRecovery, time.Minute},
	} {
		r := busyRun(t, tt.busy, tt.answersFrom)
		if r.Virtual < tt.least || r.Virtual >= tt.most {
			t.Errorf("%+v: the run lasts %v", tt, r.Virtual)
		}
		for _, op := range r.History {
			if tt.busy && op.Call > sim.Time(busyHeal) && op.Client != sim.Client(1) {
				t.Errorf("%+v: %s calls %v at %v", tt, op.Client, op.Input, op.Call)
			}
		}
	}
}
