//go:build expensive

package saved

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/internal/failure/corpus"
)

const (
	ms         = time.Millisecond
	firstWrite = "330500us call put k0 1; 400ms call get k0"
)

var electionLines = regexp.MustCompile(`(?m)^(original-)?elections .*\n`)

func TestCaseSurvivesANewTimeout(t *testing.T) {
	for _, tt := range []struct {
		name, script string
		reign        int
		startup      time.Duration
	}{
		{"first election", firstWrite, 1, 0},
		{"after a startup", "230500us call put k0 1; 300ms call get k0", 1, 100 * ms},
		{"a fault that waits", firstWrite + "; 500ms after leader-elected pause n1 for 10ms", 1, 0},
		{"second election", "330500us crash n1; 340ms restart n1; 670500us call put k0 1; 680ms call get k0", 2, 0},
	} {
		broken := release{timeout: 330 * ms, losesIn: tt.reign, startup: tt.startup}
		open := broken.failure(t, tt.script).Text()
		regression := release{timeout: 330 * ms, startup: tt.startup}.save(t, open)

		for _, isOld := range []bool{false, true} {
			if isOld {
				open = electionLines.ReplaceAll(open, nil)
				regression = electionLines.ReplaceAll(regression, nil)
			}
			for _, timeout := range []time.Duration{170 * ms, 1270 * ms} {
				t.Run(fmt.Sprintf("%s/old=%v/%v", tt.name, isOld, timeout), func(t *testing.T) {
					broken.timeout = timeout
					broken.replay(t, open, "still fails")
					r := broken.replay(t, regression, "violation: linearizability")
					saved := must(broken.table().ParseCase(r.Run.Text()))
					if again := must(saved.Run(scenarios.Options{})); again.Digest != r.Report.Digest {
						t.Errorf("the variant has another run once it is saved:\n%s", r.Run.Text())
					}

					fixed := release{timeout: timeout, startup: tt.startup}
					fixed.replay(t, open, "no longer fails")
					fixed.replay(t, regression, "passed")
				})
			}
		}
	}
}

func TestOnlyMovedElectionsAddRuns(t *testing.T) {
	fixed := release{timeout: 330 * ms}
	text := fixed.save(t, release{timeout: 330 * ms, losesIn: 1}.failure(t, firstWrite).Text())
	fixed.replay(t, text, "passed: 31 runs")
	fixed.replay(t, electionLines.ReplaceAll(text, nil), "passed: 31 runs")
}

func TestSlowerElectionDoesNotWeakenACase(t *testing.T) {
	const script = "101ms call put k0 1; 110ms crash leader; 120ms restart all; 300ms call get k0"
	text := release{timeout: 100 * ms}.save(t, release{timeout: 100 * ms, forgets: true}.failure(t, script).Text())
	release{timeout: time.Second}.replay(t, text, "passed")
	release{timeout: time.Second}.replay(t, electionLines.ReplaceAll(text, nil), "passed")
}

func TestShrunkCaseKeepsTheElectionsOfItsFailure(t *testing.T) {
	c := release{timeout: 330 * ms, losesIn: 1}.failure(t, firstWrite+"; 1s pause n1 for 1s")
	c = must(scenarios.Shrink(t.Context(), c, scenarios.ShrinkOptions{})).Case

	fixed := release{timeout: 170 * ms}
	g := must(fixed.table().ParseCase(fixed.save(t, c.Text()))).Guard
	want := []time.Duration{330 * ms}
	if !slices.Equal(g.Elections, want) || !slices.Equal(g.OriginalElections, want) {
		t.Errorf("the elections are %v, and those of the original run %v", g.Elections, g.OriginalElections)
	}
}

func TestImpossibleElectionsAreRefused(t *testing.T) {
	broken := release{timeout: 330 * ms, losesIn: 1}
	text := broken.failure(t, firstWrite).Text()
	for _, times := range []string{"soon", "-1s", "2s 1s", "1s 1s", "1000h", "1s 2s 3s 4s 5s 6s 7s 8s 9s"} {
		_, err := broken.table().ParseCase(electionLines.ReplaceAll(text, []byte("elections "+times+"\n")))
		if err == nil || !strings.Contains(err.Error(), "rising times") {
			t.Errorf("%s: the error is %v", times, err)
		}
	}
}

// A refresh gives an older case the digest of a run whose elections may have moved already.
func TestRefreshedCaseStillGuessesItsElections(t *testing.T) {
	open := release{timeout: 330 * ms, losesIn: 1}.failure(t, firstWrite).Text()
	older := regexp.MustCompile(`(?m)^(elections|assumes|simulator) .*\n`).ReplaceAll(
		release{timeout: 330 * ms}.save(t, open), nil)
	refreshed := release{timeout: 170 * ms}.save(t, older)

	// The bug sends the same messages as the fix, so this run has the refreshed digest.
	release{timeout: 170 * ms, losesIn: 1}.replay(t, refreshed, "violation: linearizability")
}

func TestRefreshDoubtsAFaultAtAFollower(t *testing.T) {
	for script, hasDoubt := range map[string]bool{"2s pause follower for 1s": true, "2s pause n1 for 1s": false} {
		c := must(scenarios.CaseOf(scenarios.Must("raft/kv/calm").WithFaults(script), 1))
		c.Guard = &harness.Guard{Violation: "linearizability"}
		c.Simulator--
		c.Digest++
		review := (&scenarios.CorpusCase{Case: c}).Review()
		warnings := corpus.Style{}.Warnings(must(review.Accept(t.Context())))
		if strings.Contains(strings.Join(warnings, " "), "may now meet another server") != hasDoubt {
			t.Errorf("%s: got the warnings %q", script, warnings)
		}
	}
}
