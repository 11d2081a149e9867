//go:build expensive && nightly

package command

import (
	"regexp"
	"strings"
	"testing"
)

func TestSingleBugsOfTheChainAreOneFinding(t *testing.T) {
	testFindingsOfTheChain(t,
		chainHunt{"retry", "small dense few-copies", "1 finding"},
		chainHunt{"counter", "swarm blackout", "1 finding"},
		chainHunt{"local", "calm swarm split-2-3", "1 finding"})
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
