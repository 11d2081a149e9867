//go:build expensive

package command

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// onChain runs a command line on the chain with some bugs. It returns the exit code and the output.
func onChain(bugs string, args ...string) (int, string) {
	var out strings.Builder
	code := Run(chainTable(bugs), args, &out, &out)
	return code, out.String()
}

// TestEachBugOfTheChainIsOneFinding uses scenarios whose shrunk runs need different faults for one bug.
func TestEachBugOfTheChainIsOneFinding(t *testing.T) {
	testFindingsOfTheChain(t, chainHunt{"retry,counter", "small dense crash-storm", "2 findings"})
}

// chainHunt holds the bugs of the chain, the scenarios of a hunt, and the number of its findings.
type chainHunt struct{ bugs, scenarios, want string }

func testFindingsOfTheChain(t *testing.T, hunts ...chainHunt) {
	for _, test := range hunts {
		args := []string{"ci", "--corpus=", "--commit", "00000000000100", "--seeds-per-scenario", "4", "--workers", "1",
			"--shrink-time", "1h", "--artifacts", t.TempDir()}
		for _, name := range strings.Fields(test.scenarios) {
			args = append(args, "chain/"+name)
		}
		code, out := onChain(test.bugs, args...)
		if code != 1 || !regexp.MustCompile(`(?m)^`+test.want+` in `).MatchString(out) {
			t.Errorf("%s: exit code %d, want %s:\n%s", test.bugs, code, test.want, out)
		}
	}
}

func TestOnlyTheBugOfACaseIsBack(t *testing.T) {
	t.Setenv("TMPDIR", t.TempDir()) // replay saves a failing variant there
	for _, test := range []struct{ fixed, other, scenario, seed string }{
		{"retry", "counter", "chain/blackout", "1"},
		{"dirty", "retry", "chain/dense", "44"},
	} {
		corpus := t.TempDir()
		file := filepath.Join(corpus, "fixed.txtar")
		onChain(test.fixed, "shrink", test.scenario, "--seed", test.seed, "--runs", "1000", "--time", "0", "-o", file)
		failure, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		check := func(bugs string, wantCode int, want string, args ...string) {
			t.Helper()
			code, out := onChain(bugs, args...)
			isWronglyBack := want != "is back" && strings.Contains(out, "is back")
			if code != wantCode || !strings.Contains(out, want) || isWronglyBack {
				t.Errorf("%s with %s on the case of %s: exit code %d, want %d and %q:\n%s\n%s", args[0], bugs,
					test.fixed, code, wantCode, want, out, failure)
			}
		}
		check(test.other, 1, "may be another bug", "save", file, "-o", file)
		check("none", 0, "passed", "replay", file)
		check(test.fixed, 1, "is back", "replay", file)
		check(test.other, 1, "may be another bug", "replay", file)
		check(test.other, 1, "1 saved case fails only in a variant", "ci", test.scenario, "--corpus", corpus,
			"--seeds-per-scenario", "1", "--shrink-time", "0", "--artifacts", t.TempDir())
	}
}
