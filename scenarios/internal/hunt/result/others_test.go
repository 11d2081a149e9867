package result

import (
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// failingScenarios returns a result in which each of the scenarios s1 to sN has a run with the violation "stuck".
func failingScenarios(n int) *Result {
	r := new(Result)
	for i := range n {
		c := &Check{Scenario: fmt.Sprint("s", i+1), Runs: 1}
		c.Fail(Failure{Status: Failed, Kind: Kind{ID: "stuck"}, Runs: 1, HasSeed: true, Run: Run{Seed: 7,
			Headline: "Stuck", Command: "run " + c.Scenario, Violations: []string{"stuck: n1   step 3  t=1s"}}})
		r.Checks = append(r.Checks, c)
	}
	return r
}

func TestEachScenarioWithAFailingRunHasACommand(t *testing.T) {
	shrink := func(r *Result, i int, needs Faults) {
		f := r.Checks[i].Failures[0]
		f.Case = r.Checks[i].Scenario + ".txtar"
		f.Command = "replay " + f.Case
		f.Shrunk = &Shrunk{Needs: needs, Faults: 1, HasRestart: needs != 0}
	}
	addRun := func(r *Result, isTooSlow bool) {
		r.Checks[0].Fail(Failure{Status: Failed, Kind: Kind{ID: "stuck"}, Runs: 1, HasSeed: true, IsTooSlow: isTooSlow,
			Run: Run{Seed: 8, Headline: "Stuck", Command: "run s1 --seed 8"}})
	}
	for _, tt := range []struct {
		name      string
		scenarios int
		change    func(*Result)
		want      []string
	}{
		{"nothing was shrunk", 3, func(*Result) {}, []string{"stuck: n1: run s2", "stuck: n1: run s3"}},
		{"one run was shrunk", 2, func(r *Result) { shrink(r, 1, 0) }, []string{"stuck: n1: run s1"}},
		{"the same scenario", 1, func(r *Result) { addRun(r, false) }, nil},
		{"a run was too slow", 2, func(r *Result) { addRun(r, true) },
			[]string{"Stuck (too slow to shrink): run s1 --seed 8", "stuck: n1: run s2"}},
		{"many scenarios", 8, func(*Result) {}, []string{"stuck: n1: run s2", "stuck: n1: run s3", "stuck: n1: run s4",
			"stuck: n1: run s5", "stuck: n1: run s6", "in 2 more scenarios"}},
		{"a run that belongs to no finding", 3, func(r *Result) {
			shrink(r, 0, 0)
			shrink(r, 1, PowerLoss)
		}, []string{"stuck: n1: run s3"}},
		{"a hunt without commands", 2, func(r *Result) { r.Checks[1].Failures[0].Command = "" },
			[]string{"stuck: n1: s2 seed 7"}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			r := failingScenarios(tt.scenarios)
			tt.change(r)
			var got []string
			for line := range strings.SplitSeq(r.Text(), "\n") {
				if run, isOther := strings.CutPrefix(line, "    also     "); isOther {
					got = append(got, run)
				}
			}
			if diff := cmp.Diff(tt.want, got); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}

			for _, run := range tt.want {
				if !strings.Contains(r.Markdown(1<<20), run) || !strings.Contains(r.Page(""), run) {
					t.Errorf("the summary or the page lacks %q", run)
				}
			}
		})
	}
}
