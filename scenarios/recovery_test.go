package scenarios

import (
	"strings"
	"testing"
	"time"

	"schism/checker"
	"schism/sim"
)

// drowsy is a server without state that ignores all requests for a while after a restart.
type drowsy struct {
	// deaf is that time. If relapses is set, it begins only after the first write.
	deaf     time.Duration
	relapses bool
	until    sim.Time
}

func (d *drowsy) Step(now sim.Time, ev sim.Event, out *sim.Effects) {
	if ev.Kind == sim.Start && !d.relapses {
		d.until = now.Add(d.deaf)
	}
	r, ok := ev.Msg.(*Request[string])
	if !ok || now < d.until {
		return
	}
	out.Send(r.Client, r.Answer(""))
	if d.relapses && d.until == 0 {
		d.until = now.Add(d.deaf)
	}
}

func TestSlowRecoveryIsNotStuck(t *testing.T) {
	for _, tt := range []struct {
		server  drowsy
		isStuck bool
	}{
		{drowsy{deaf: 13 * time.Second}, false},
		{drowsy{deaf: 45 * time.Second}, false},
		{drowsy{deaf: time.Hour}, true},
		{drowsy{deaf: 20 * time.Second, relapses: true}, true},
	} {
		s := Hosting(Scenario{Name: "drowsy", Servers: 1, Clients: 2, Plan: Scripted("1s crash n1\n2s recover"),
			HealAt: 2 * time.Second}, System{
			Setup: func(*Run) System {
				starts := 0
				return System{Server: func(sim.NodeID, []sim.NodeID) sim.Machine {
					starts++
					if starts == 1 {
						return new(drowsy)
					}
					restarted := tt.server
					return &restarted
				}}
			},
			Service: ServiceOf[string, string]{Op: func(func(int) int, string) string { return "write" }},
		})
		r := s.Run(1, Options{})
		if isStuck := r.Violation != nil && r.Violation.Subkind == checker.Stuck; isStuck != tt.isStuck {
			t.Errorf("%+v: the verdict is %v: %v", tt.server, r.Verdict, r.Violations)
		}
		isLate := false
		for _, o := range r.Obligations {
			isLate = isLate || o.Missed > 0 && strings.Contains(o.FirstMiss, "the recovery is slow")
		}
		if isLate == tt.isStuck {
			t.Errorf("%+v: the obligations are %+v", tt.server, r.Obligations)
		}
	}
}

func TestPanicsThatTheSystemCausesInTheDefaultClientAreViolations(t *testing.T) {
	run := func(server sim.Machine, readOnly func(string) bool) (r *Report, cause any) {
		defer func() { cause = recover() }()
		y := System{Server: func(sim.NodeID, []sim.NodeID) sim.Machine { return server },
			Service: ServiceOf[string, string]{ReadOnly: readOnly, Probes: []string{},
				Op: func(func(int) int, string) string { return "write" }}}
		return Hosting(Scenario{Name: "panics", Servers: 1, Clients: 1}, y).Run(1, Options{}), nil
	}
	if r, cause := run(new(drowsy), func(string) bool { panic("of the test") }); cause != nil ||
		!strings.HasPrefix(r.ID(), "panic:") {
		t.Errorf("a panic of the test's code: %v", cause)
	}
	if r, cause := run(confused{}, nil); cause != nil || !strings.HasPrefix(r.ID(), "panic:") {
		t.Errorf("an answer of another type: %v", cause)
	}
}

// confused is a server whose answers have the wrong type.
type confused struct{}

func (confused) Step(_ sim.Time, ev sim.Event, out *sim.Effects) {
	if r, ok := ev.Msg.(*Request[string]); ok {
		out.Send(r.Client, r.Answer(7))
	}
}
