package gotest

import (
	"math/rand"
	"strings"
	"testing"
	"time"

	"schism/checker"
)

// failingAt returns a package with a test that fails if the starting time of its run satisfies fails.
func failingAt(t *testing.T, fails func(start time.Time) bool) *fakePackage {
	step := &fakeStep{method: "Load", check: fatal, errors: [slots]string{"bad", "bad", "bad"},
		only: func(p plan) bool { return fails(p.config.Start) }}
	return newFakePackage(t, t.TempDir(), &fakeTest{name: "TestA", steps: []*fakeStep{step}})
}

func endsDay(start time.Time) bool { return start.Add(time.Second).Day() != start.Day() }

func TestFailureAtMidnightNeedsItsTimeOfDay(t *testing.T) {
	failingAt(t, endsDay).mustCall(t, checker.Invalid, "", `needs +the clock to start at 23:59:59\.`)
}

func TestFailureByChanceNeedsNoTimeOfDay(t *testing.T) {
	for _, tt := range []struct {
		name, want string
		seed       func(time.Time) int64
	}{
		{"UnixNano", "seems to seed random numbers", time.Time.UnixNano},
		{"Unix", "may depend on the date, or seed random numbers", time.Time.Unix},
	} {
		t.Run(tt.name, func(t *testing.T) {
			var all string
			for salt := range int64(30) {
				isUnlucky := func(start time.Time) bool {
					return rand.New(rand.NewSource(tt.seed(start)+salt)).Intn(3) == 0
				}
				_, out := failingAt(t, isUnlucky).call(t, "-seed 1")
				all += out
			}
			if strings.Contains(all, "the clock to start") || !strings.Contains(all, tt.want) {
				t.Errorf("want %q, and no time of day:\n%s", tt.want, all)
			}
		})
	}
}

func TestFailureOfASeedWithAnOrdinaryStartNeedsNoMidnight(t *testing.T) {
	isOfASeed := func(start time.Time) bool { return start.Nanosecond()%int(time.Millisecond) != 0 }
	verdict, out := failingAt(t, isOfASeed).call(t, "")
	if verdict != checker.Invalid || strings.Contains(out, "the clock to start") {
		t.Errorf("got %v:\n%s", verdict, out)
	}
}
