package huntreport

import (
	"testing"
	"time"
)

func TestElectionsWithin(t *testing.T) {
	var e Elections
	if e.Count() != 0 || e.Within(1) != 0 {
		t.Errorf("no election: %d within %s", e.Count(), e.Within(1))
	}
	for i := range 100 {
		e.add(time.Duration(i) * 10 * time.Millisecond)
	}
	e.add(time.Hour)
	for share, want := range map[float64]time.Duration{
		0.5: 500 * time.Millisecond, 0.99: 990 * time.Millisecond, 1: time.Minute,
	} {
		if got := e.Within(share); got != want {
			t.Errorf("%v of the elections within %s, want %s", share, got, want)
		}
	}
}
