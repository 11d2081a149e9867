package command

import (
	"io"
	"slices"
	"testing"
	"time"
)

func TestProgressLine(t *testing.T) {
	building := &progress{title: "building the page", unit: "package", left: -1}
	building.set(80, -1, "")
	if got := building.line(12 * time.Second); got != "building the page: 80 packages, 12s" {
		t.Errorf("got %q", got)
	}
	for _, test := range []struct {
		bound, spent time.Duration
		runs, left   int
		found, want  string
	}{
		{0, 4 * time.Second, 800, 1200, "1 violation", "hunt: 800 of 2000 runs, 200 runs/s, 6s left, 1 violation"},
		{10 * time.Second, 4 * time.Second, 800, 1 << 40, "", "hunt: 800 runs, 200 runs/s, 6s left"},
		{time.Minute, 4 * time.Second, 800, 1200, "", "hunt: 800 of 2000 runs, 200 runs/s, 6s left"},
		{0, 4 * time.Second, 1, -1, "", "hunt: 1 run, 0.25 runs/s"},
		{0, 4 * time.Second, 0, 1 << 60, "", "hunt: 0 of 1152921504606846976 runs, 0 runs/s"},
	} {
		s := &progress{title: "hunt", bound: test.bound, unit: "run"}
		s.set(test.runs, test.left, test.found)
		if got := s.line(test.spent); got != test.want {
			t.Errorf("got %q, want %q", got, test.want)
		}
	}
}

func TestLinesOfProgressBecomeRarer(t *testing.T) {
	stderr := newOutput(io.Discard)
	start := paceOf(stderr).start
	var due []int
	for second := range 130 {
		// Each second is a new phase here.
		if paceOf(stderr).isDue(start.Add(time.Duration(second)*time.Second), logEvery) {
			due = append(due, second)
		}
	}
	if want := []int{4, 8, 16, 32, 60, 88, 116}; !slices.Equal(due, want) {
		t.Errorf("the lines come after %v seconds, want %v", due, want)
	}
}
