//go:build expensive && linux

package programs_test

import (
	"strings"
	"testing"
	"time"

	"schism/checker"
	"schism/scenarios"
)

func TestSteadyWritesSharpenTheOutageOfAProgram(t *testing.T) {
	s := usual(t, kv(""), "calm").WithFaults("2s pause n1 for 3s")
	story := s.Run(1, scenarios.Options{Story: true}).Story()
	if !strings.Contains(story, "outage: at most") || !strings.Contains(story, "--set write-every=100ms") {
		t.Errorf("want a bound, and the setting that sharpens it:\n%s", story)
	}

	for seed := range uint64(3) {
		r := s.WithSetting("write-every", "100ms").Run(seed, scenarios.Options{Story: true})
		gap := r.WriteGap
		if r.Verdict != checker.Valid || gap.IsBound || (gap.Length-3*time.Second).Abs() > 300*time.Millisecond {
			t.Errorf("want a valid run with an outage of about 3 s:\n%s", r.Story())
		}
	}
}
