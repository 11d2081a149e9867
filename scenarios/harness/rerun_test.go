package harness

import (
	"testing"

	"schism/checker"
	"schism/sim"
)

func TestRerunNeedsACaseThatTheSystemAcceptsAgain(t *testing.T) {
	for _, tt := range []struct {
		name string
		of   *Case
		want bool
	}{
		{"accepted", &Case{Workload: Workload{{"1s get x"}}}, true},
		{"its setup is refused", &Case{Interruptions: []string{"one"}}, false},
		{"its workload is refused", &Case{Workload: Workload{{"get x"}}}, false},
	} {
		r := rigRunner(rigScenario())
		r.origin.of = tt.of
		isResumed := false
		r.rerun(0, func(*sim.World, *checker.Ledger) { isResumed = true })
		rigWant(t, tt.name, isResumed, tt.want)
	}
}
