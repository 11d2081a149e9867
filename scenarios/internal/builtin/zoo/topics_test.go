package zoo

import (
	"encoding/json"
	"flag"
	"slices"
	"testing"

	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/sim"
)

var flagTopics = flag.Uint64("schism.topics", 1, "the seeds of each scenario in TestSkippedStepsChangeNoReport")

// showingEveryStep returns s with all topics for each step of a server.
func showingEveryStep(s harness.Scenario) *harness.Scenario {
	setup := s.System.Setup
	s.System.Setup = func(r *harness.Run) harness.System {
		y := setup(r)
		y.Topics = func(*sim.StepInfo) sim.Topics { return sim.AllTopics }
		return y
	}
	return &s
}

// Checks must find the same violation at the same step, and count the same obligations, whether or not the world passes
// over them.
func TestSkippedStepsChangeNoReport(t *testing.T) { testSkippedSteps(t, true) }

// testSkippedSteps tests either a sample of the scenarios and mutants, or all the rest.
func testSkippedSteps(t *testing.T, sample bool) {
	t.Parallel()
	all := slices.Clone(scenarios.All)
	for _, m := range failingMutants() {
		all = append(all, m.scenario)
	}
	for n, s := range all {
		if s.System.Setup == nil || (n%12 == 0) != sample {
			continue
		}
		for seed := uint64(1); seed <= *flagTopics; seed++ {
			var reports [2]string
			for i, s := range []*harness.Scenario{s, showingEveryStep(*s)} {
				r := s.Run(seed, harness.Options{})
				text, err := json.Marshal([]any{r.Digest, r.Verdict, r.Obligations, r.Reached})
				if err != nil {
					t.Fatal(err)
				}
				reports[i] = r.Story() + string(text)
			}
			if reports[0] != reports[1] {
				t.Errorf("%s seed %d:\n%s\nwith every step:\n%s", s.Name, seed, reports[0], reports[1])
			}
		}
	}
}
