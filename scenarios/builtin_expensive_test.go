//go:build expensive

package scenarios_test

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"schism/checker"
	"schism/scenarios"
)

// markSeeds is the number of seeds within which a scenario must reach all its marks.
const markSeeds = 30

// TestEveryScenarioReachesItsMarks runs the correct systems with a few seeds, and with more while marks are missing.
func TestEveryScenarioReachesItsMarks(t *testing.T) {
	const fewSeeds = 6
	forCorrectScenarios(t, func(t *testing.T, s *scenarios.Scenario) {
		runner := scenarios.NewRunner(s)
		missing := slices.Clone(s.Want)
		for seed := uint64(1); seed <= fewSeeds || len(missing) > 0; seed++ {
			if seed > markSeeds {
				t.Fatalf("%d seeds do not reach %v", markSeeds, missing)
			}

			r := runner.Run(seed, scenarios.Options{NoDigest: true})
			if r.Verdict != checker.Valid {
				t.Fatalf("seed %d: %s %v", seed, r.Verdict, r.Violations)
			}
			for _, reached := range r.Reached {
				missing = slices.DeleteFunc(missing, func(mark string) bool { return mark == reached.Mark })
			}
		}
	})
}

// forCorrectScenarios runs a subtest for each scenario without a planted bug.
func forCorrectScenarios(t *testing.T, test func(*testing.T, *scenarios.Scenario)) {
	for _, s := range scenarios.All {
		if s.Mutant() {
			continue
		}
		t.Run(s.Name, func(t *testing.T) {
			t.Parallel()
			test(t, s)
		})
	}
}

func TestCasesOfEveryScenarioReplay(t *testing.T) { testRoundTrips(t, 1) }

func TestCorpusWithAllVariants(t *testing.T) { testCorpus(t, false) }

// TestManyClientsAreNoFault: the servers can store the sessions of 200 clients, and the time that they may take to
// answer is long enough for so many.
func TestManyClientsAreNoFault(t *testing.T) {
	for _, name := range []string{"raft/kv/calm", "raft/kv/split-2-3", "zab/zk/calm", "zab/zk/split-2-3"} {
		s := *scenarios.Must(name)
		s.Clients = 200
		if r := s.Run(1, scenarios.Options{}); r.Verdict != checker.Valid {
			t.Errorf("%s with 200 clients: %s %v", name, r.Verdict, r.Violations)
		}
	}
}

// TestReleasedCasesAreConvertedWhole saves the cases of earlier releases again. Only their results may change.
func TestReleasedCasesAreConvertedWhole(t *testing.T) {
	files := must(scenarios.CaseFiles("testdata/_schema1"))
	if len(files) == 0 {
		t.Fatal("there are no cases")
	}
	inputs := func(c scenarios.Case) string {
		c.Expect, c.Story, c.Guard = "", "", nil
		return string(c.Text())
	}
	for _, file := range files {
		old := must(os.ReadFile(file))
		before := must(scenarios.ParseCase(old))
		k := scenarios.CorpusCase{Case: must(scenarios.ParseCase(old))}
		must(k.Accept(t.Context()))
		text := k.Case.Rewrite(old)
		after := must(scenarios.ParseCase(text))
		if diff := cmp.Diff(inputs(*before), inputs(*after)); diff != "" || after.Expect != before.Expect ||
			(after.Guard == nil) != (before.Expect == scenarios.Clean) ||
			!strings.Contains(string(text), "\nschema 2\n") {
			t.Errorf("%s: %s\n%s", file, diff, text)
		}
	}
}

func must[V any](v V, err error) V {
	if err != nil {
		panic(fmt.Sprint("unexpected error: ", err))
	}
	return v
}
