//go:build expensive

package systemtest

import (
	"testing"
	"time"

	"schism/checker"
	"schism/scenarios"
)

// TestLivelockIsARunWithoutProgress: a run with many events is a livelock only if no client is answered and hardly any
// time passes.
func TestLivelockIsARunWithoutProgress(t *testing.T) {
	busy, calm := worker{pause: 20 * time.Microsecond}, worker{pause: 2 * time.Millisecond}
	spins := worker{pause: calm.pause, spin: time.Microsecond}
	for _, test := range []struct {
		name   string
		s      *scenarios.Scenario
		most   int
		want   string
		events uint64
	}{
		{"busy, and the client is answered", working(busy, 30*time.Second, 400, ""), 0, scenarios.Clean, 1_500_000},
		{"busy, and the client asks nothing", working(busy, 30*time.Second, 5, ""), 0, scenarios.Livelock, 1_000_000},
		{"merely long", working(calm, time.Hour, 5, ""), 0, scenarios.Clean, 1_800_000},
		{"long, and spins in the end", working(spins, time.Hour, 5, "3000s crash n1\n3001s restart n1"),
			0, scenarios.Livelock, 3_000_000},
		{"answered until the given bound", working(busy, 30*time.Second, 400, ""), 600_000, "unknown", 600_000},
		{"silent until the given bound", working(busy, 30*time.Second, 5, ""), 600_000, scenarios.Livelock, 600_000},
	} {
		r := test.s.Run(1, scenarios.Options{MaxEvents: test.most})
		if r.ID() != test.want || r.Events/100_000 != test.events/100_000 {
			t.Errorf("%s: %s after %d events %v, want %s after %d", test.name, r.ID(), r.Events, r.Violations,
				test.want, test.events)
		}
		if r.Verdict == checker.Unknown && r.Reasons() != "end: ran out of events while clients were still answered" {
			t.Errorf("%s: there is no verdict because of %q", test.name, r.Reasons())
		}
	}
}

// TestRunWithoutEndHasNoVerdict: even a run whose client is answered again and again ends after ten million events.
func TestRunWithoutEndHasNoVerdict(t *testing.T) {
	r := working(worker{pause: 2 * time.Microsecond}, 30*time.Second, 400, "").Run(1, scenarios.Options{})
	if r.ID() != "unknown" || r.Events != 10_000_000 {
		t.Errorf("%s after %d events, want no verdict after ten million", r.ID(), r.Events)
	}
}
