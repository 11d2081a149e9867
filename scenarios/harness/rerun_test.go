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

func TestAViolationThatOnlyARerunHasLeavesNoVerdict(t *testing.T) {
	panicked := &sim.Violation{ID: "panic:load", Place: "store.go:31"}
	for _, tt := range []struct {
		name     string
		inReruns []metViolation
		want     checker.Verdict
	}{
		{"a panic", []metViolation{{Violation: panicked}}, checker.Unknown},
		{"a known panic", []metViolation{{Violation: panicked, known: new(KnownFinding)}}, checker.Valid},
		{"no violation", nil, checker.Valid},
	} {
		t.Run(tt.name, func(t *testing.T) {
			s := rigScenario()
			s.System.SafetyOnly = true
			var r *Runner
			s.System.Judge = func([]sim.Op, checker.Budget) []checker.Report {
				r.origin.inReruns = tt.inReruns
				return nil
			}
			r = NewRunner(s)

			report := r.Run(1, Options{})
			text := report.Reasons() + strings.Join(report.Notices, "")
			rigWant(t, "the verdict", report.Verdict, tt.want)
			rigWant(t, "the panic is named", strings.Contains(text, "panic:load at store.go:31"), tt.inReruns != nil)
		})
	}
}
