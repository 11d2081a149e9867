//go:build expensive

package scenarios_test

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"schism/checker"
	"schism/scenarios"
	"schism/scenarios/harness"
)

// markSeeds is the number of seeds within which a scenario must reach all its marks.
const markSeeds = 30

// TestEveryScenarioReachesItsMarks runs the correct systems with a few seeds, and with more while marks are missing.
func TestEveryScenarioReachesItsMarks(t *testing.T) {
	const fewSeeds = 2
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

func TestCasesOfManyScenariosReplay(t *testing.T) { testRoundTrips(t, 5) }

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

// TestReleasedCasesAreRefreshedWhole saves the cases of earlier releases again. Only their runs may change.
func TestReleasedCasesAreRefreshedWhole(t *testing.T) {
	files := must(filepath.Glob("testdata/_schema[12]/*.txtar"))
	if len(files) == 0 {
		t.Fatal("there are no cases")
	}
	// lasting returns the text of a case without the lines that describe its run.
	runLines := regexp.MustCompile(`(?m)^(simulator|events|digest|checkpoint|draws|elections|constant|fields) .*\n`)
	lasting := func(text []byte) string {
		c := must(scenarios.ParseCase(text))
		c.Story = ""
		return runLines.ReplaceAllString(string(c.Text()), "")
	}

	for _, file := range files {
		t.Run(file, func(t *testing.T) {
			old := bytes.ReplaceAll(must(os.ReadFile(file)), []byte("\nseed "), []byte("\n# why\nseed "))
			k := scenarios.CorpusCase{Case: must(scenarios.ParseCase(old))}
			must(k.Accept(t.Context()))
			text := k.Case.Rewrite(old)
			if diff := cmp.Diff(lasting(old), lasting(text)); diff != "" {
				t.Errorf("the case has changed (-old +refreshed):\n%s", diff)
			}
			if remark := []byte("# why\nseed "); bytes.Count(text, remark) != bytes.Count(old, remark) {
				t.Errorf("a remark is lost:\n%s", text)
			}

			back := must(scenarios.ParseCase(text))
			drift := back.Drift(must(back.Run(scenarios.Options{})))
			if drift != nil || back.Simulator != harness.Simulator {
				t.Errorf("the refreshed case has the simulator %d, and differs by %q", back.Simulator, drift)
			}
		})
	}
}

func must[V any](v V, err error) V {
	if err != nil {
		panic(fmt.Sprint("unexpected error: ", err))
	}
	return v
}
