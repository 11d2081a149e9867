//go:build expensive

package classics

import (
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// TestEachClassicFailsWithItsBug runs the classics in child processes. There, schism's invariants are off, so that a
// test must find the bug by its own assertion, in each protocol on which it runs.
func TestEachClassicFailsWithItsBug(t *testing.T) {
	unbroken := strings.Fields(child(t, "", "-test.list=."))
	for _, b := range bugs {
		t.Run(b.name, func(t *testing.T) {
			for name, want := range b.breaks {
				unbroken = slices.DeleteFunc(unbroken, func(other string) bool { return other == name })
				out := child(t, b.name, "-test.v", "-test.run=^"+name+"$")

				protocols := regexp.MustCompile(`(?m)^=== RUN +\w+/\w+/\w+/calm$`).FindAllString(out, -1)
				assertion := regexp.MustCompile(`(?m)^ +\w+_test.go:\d+: .*` + regexp.QuoteMeta(want))
				assertions := assertion.FindAllString(out, -1)
				if len(protocols) == 0 || len(assertions) != len(protocols) {
					t.Errorf("%s does not fail with %q in each protocol:\n%s", name, want, out)
				}
			}
		})
	}
	t.Run("in every seed", func(t *testing.T) { // a declared state leaves nothing to chance
		for _, b := range bugs {
			for name, want := range b.breaks {
				for seed := 1; want == hasWon && seed <= 20; seed++ {
					out := childWithSeeds(t, b.name, fmt.Sprintf("%d-%[1]d", seed), "-test.run=^"+name+"$")
					if !strings.Contains(out, want) {
						t.Errorf("%s passes in the seed %d:\n%s", name, seed, out)
					}
				}
			}
		}
	})
	t.Run(wrongRecipe, func(t *testing.T) {
		for _, name := range []string{"TestCounterByRevision", "TestCounterByVersion"} {
			unbroken = slices.DeleteFunc(unbroken, func(other string) bool { return other == name })

			// Shrinking would take many seconds. Package steps tests it with a smaller system.
			out := child(t, wrongRecipe, "-test.run="+name, "-rapid.seed=1", "-rapid.checks=1000",
				"-rapid.nofailfile", "-rapid.shrinktime=0s")
			if !strings.Contains(out, "done and 0 in doubt") {
				t.Errorf("%s does not fail at its assertion:\n%s", name, out)
			}
		}
	})
	if !slices.Equal(unbroken, []string{t.Name()}) && !t.Failed() && isWholeRun() {
		t.Errorf("these tests have no bug: %q", unbroken)
	}
}

// isWholeRun reports whether no flag has chosen among the subtests.
func isWholeRun() bool {
	return !slices.ContainsFunc(os.Args, func(arg string) bool {
		return strings.HasPrefix(arg, "-test.run") && strings.Contains(arg, "/")
	})
}

// child runs this test binary with a bug, and returns its output. A bug may need more seeds than the usual ones.
func child(t *testing.T, bug string, flags ...string) string {
	return childWithSeeds(t, bug, "1-20", flags...)
}

func childWithSeeds(t *testing.T, bug, seeds string, flags ...string) string {
	command := exec.Command(os.Args[0], flags...)
	command.Env = append(os.Environ(), "CLASSICS_BUG="+bug, "SCHISM_SEEDS="+seeds, "SCHISM_SEED=", "SCHISM_RUNS=",
		"SCHISM_ARTIFACTS="+t.TempDir(), "GITHUB_STEP_SUMMARY=")
	out, _ := command.CombinedOutput() // the caller expects a failure
	return string(out)
}
