//go:build expensive

package command_test

import (
	"encoding/json"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"schism/scenarios"
	"schism/scenarios/rapidtest"
	"schism/scenarios/steps"
)

// guardingEntrances lists the Go tests that guard the cases of their scenario without being asked to.
var guardingEntrances = map[string]func(*testing.T, *scenarios.Scenario){
	"Hunt":            func(t *testing.T, s *scenarios.Scenario) { scenarios.Hunt(t, s) },
	"HuntEach":        func(t *testing.T, s *scenarios.Scenario) { scenarios.HuntEach(t, scenarios.Table{s}) },
	"TellLast":        func(t *testing.T, s *scenarios.Scenario) { scenarios.TellLast(t, scenarios.WithScenarios(s)) },
	"rapidtest.Check": func(t *testing.T, s *scenarios.Scenario) { rapidtest.Check(t, s) },
	"steps.Start":     func(t *testing.T, s *scenarios.Scenario) { steps.Start(t, s) },
	"steps.Run": func(t *testing.T, s *scenarios.Scenario) {
		steps.Run(t, s, func(*testing.T, *steps.Cluster) {})
	},
	"steps.Check": func(t *testing.T, s *scenarios.Scenario) {
		steps.Check(t, s, func(*rapid.T, *steps.Cluster) {})
	},
}

// runEntrance is the work of the process that outcomeInGuard starts. Its own runs have no fault, and so meet no bug.
func runEntrance(t *testing.T, entrance string) {
	var r revision
	if err := json.Unmarshal([]byte(os.Getenv("LIFE_REVISION")), &r); err != nil {
		t.Fatal(err)
	}
	for _, s := range machineStore.table(r) {
		guardingEntrances[entrance](t, s.WithFaults("1s heal"))
	}
}

// outcomeInGuard copies a case alone into a package, and runs a drawn Go test there. A process guards each case only
// once, so the test needs a new one.
func (l *life) outcomeInGuard(c *savedCase) caseOutcome {
	dir, err := os.MkdirTemp(l.dir, "package")
	l.must(err)
	l.copyFile(c.file, filepath.Join(dir, scenarios.CasesDir, "alone.txtar"))
	words, err := json.Marshal(l.now)
	l.must(err)
	binary, err := os.Executable()
	l.must(err)

	entrance := oneOf(l.chance, "entrance", slices.Sorted(maps.Keys(guardingEntrances))...)
	test := exec.Command(binary, "-test.run=^TestLivesOfCasesOfMachines$", "-rapid.checks=1")
	test.Dir = dir
	test.Env = append(os.Environ(), "LIFE_ENTRANCE="+entrance, "LIFE_REVISION="+string(words), "SCHISM_RUNS=1")
	output, err := test.CombinedOutput()
	l.Logf("%v: %s: %s", l.now, entrance, output)
	l.seen[entrance]++

	switch text := string(output); {
	case strings.Contains(text, "\npanic: "):
		l.Fatalf("the test binary has panicked")
	case err == nil && strings.Contains(text, "alone.txtar"):
		l.Fatalf("a passing test warns of its case")
	case strings.Contains(text, "alone.txtar: no verdict"):
		return caseHasNoVerdict
	case strings.Contains(text, ": weakened") && !strings.Contains(text, "VIOLATION"):
		return caseIsUntested
	case err != nil:
		return caseFails
	}
	return casePasses
}

// outcomeOfSave saves a case again, outside the corpus.
func (l *life) outcomeOfSave(c *savedCase) caseOutcome {
	again := filepath.Join(l.dir, "again.txtar")
	code, text := l.schism("save", c.file, "-o", again)
	if code == 0 && strings.Contains(text, "as a regression case") {
		if replayed, _ := l.schism("replay", again); replayed != 0 {
			l.Fatalf("save succeeds with a regression case that replay rejects")
		}
	}

	switch {
	case strings.Contains(text, "no verdict"):
		return caseHasNoVerdict
	case strings.Contains(text, weakenedSave):
		return caseIsUntested
	case !savedFile.MatchString(text), code == 1:
		return caseFails
	case strings.Contains(text, "weakened: "), strings.Contains(text, "drops a need: the test no longer"):
		return caseIsUntested
	}
	return casePasses
}
