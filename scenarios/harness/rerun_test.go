package harness

import (
	"strings"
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

func TestAViolationThatOnlyARerunHasIsANotice(t *testing.T) {
	r := rigRunner(rigScenario())
	panicked := &sim.Violation{ID: "panic:load", Place: "store.go:31"}
	r.origin.inReruns = []*sim.Violation{panicked}
	isNamed := func() bool {
		return strings.Contains(strings.Join(r.Host.Run.notices, ""), "panic:load at store.go:31")
	}

	r.noticeReruns(&sim.Result{Violation: panicked})
	rigWant(t, "a notice in a run that panics too", isNamed(), false)
	r.noticeReruns(&sim.Result{})
	rigWant(t, "a notice in a run that does not", isNamed(), true)
}
