//go:build expensive

package saved

import (
	"testing"

	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/internal/failure/pool"
	"schism/scenarios/internal/failure/shrink"
)

// TestWrongGuessesAreNotConfirmed gives the shrinker a clean case that claims to fail.
func TestWrongGuessesAreNotConfirmed(t *testing.T) {
	c, err := harness.CaseOf(scenarios.Must("raft/kv/calm"), 1)
	if err != nil {
		t.Fatal(err)
	}
	for _, test := range []struct {
		expect              string
		confirmed, careful  bool
		spinBefore, spinNow int
		first               uint64 // the events of the first case
	}{
		{harness.Clean, true, false, shrink.SpinEvents, shrink.SpinEvents, 0},
		{"linearizability", false, true, shrink.SpinEvents, shrink.SpinEvents, 0},
		{harness.Livelock, false, false, shrink.SpinEvents, shrink.SpinMore * shrink.SpinEvents, 0},
		{harness.Livelock, false, true, harness.MaxEvents, harness.MaxEvents, harness.MaxEvents},
		{harness.Livelock, false, false, harness.MaxEvents, 3 * harness.MaxEvents, 3 * harness.MaxEvents},
	} {
		guess := *c
		guess.Expect = test.expect
		s := &shrink.Shrinking{Best: &guess, Crew: pool.New(1), Spin: test.spinBefore}
		s.Result.From.Events = test.first
		if ok := s.Confirmed(); ok != test.confirmed || s.Careful != test.careful || s.Spin != test.spinNow {
			t.Errorf("%s after %d events: confirmed %v, careful %v, %d events", test.expect, test.spinBefore, ok,
				s.Careful, s.Spin)
		}
	}
}
