//go:build expensive && linux

package programs_test

import (
	"fmt"
	"strings"
	"testing"

	"schism/checker"
	"schism/scenarios"
	"schism/scenarios/programs"
	"schism/sim"
)

// checkpoints returns a cluster of testdata/planted in one of the modes of checkpoints.go.
func checkpoints(mode string) programs.Cluster {
	return programs.Cluster{Server: programs.Program{Package: "./testdata/planted", Args: []string{mode}},
		Clients: raft("").Clients, Sizes: []int{1}, Settings: map[string][]string{"lag": {"0s"}}}
}

// window returns the place of the bug in checkpoints.go.
func window(t *testing.T) string {
	before, _, _ := strings.Cut(readFile(t, "testdata/planted/checkpoints.go"), "// the window")
	return fmt.Sprint("checkpoints.go:", 1+strings.Count(before, "\n"))
}

func TestStallsStopAGoroutineAtANamedPlace(t *testing.T) {
	at := "stall goroutine n1 at " + window(t)
	for _, tt := range []struct {
		name, faults string
		verdict      checker.Verdict
		story        string
	}{
		{"without a crash", "2s " + at + " for 1.5s\n9s recover", checker.Valid,
			`(?s)n1 stalls at checkpoints.go:\d+ from main.go:\d+ for 1.5s.*the goroutine of n1 continues`},
		{"with a crash", "2s " + at + " for 1.5s then crash\n9s recover", checker.Invalid,
			`a goroutine of n1 stalls at checkpoints.go`},
		{"upon the state", "2s " + at + " for 2s\n1.5s when stalled crash n1\n1.6s when stalled restart n1",
			checker.Invalid, `when stalled: crash n1`},
		{"ended by a recovery", "2s " + at + " for 20s then crash\n5s recover", checker.Valid,
			`t=5.000000s +the goroutine of n1 continues`},
		{"another caller", "2s " + at + " from main.go:1 for 1s\n9s recover", checker.Valid,
			`had no effect .* no goroutine reached the place`},
		{"a late pass", "2s " + at + " pass 1000 for 1s\n9s recover", checker.Valid, `no goroutine reached the place`},
	} {
		t.Run(tt.name, func(t *testing.T) {
			s := usual(t, checkpoints("early-position"), "crash-storm")
			s.Plan = scenarios.Scripted(tt.faults)
			// The lost record shows only if a client reads its key before the next write.
			var r *scenarios.Report
			for seed := range uint64(8) {
				r, _ = scenarios.DrawCase(s, seed, sim.NewSeeded(seed)).Run(scenarios.Options{Story: true})
				if r.Verdict != checker.Valid || tt.verdict == checker.Valid {
					break
				}
			}
			if contains(t, r.Story(), tt.story); r.Verdict != tt.verdict {
				t.Errorf("want %v:\n%s", tt.verdict, r.Story())
			}
		})
	}
}

func TestDrawnStallsFindABugAndShrinkToItsPlace(t *testing.T) {
	s := usual(t, checkpoints("early-position"), "stalls")
	r := failureOf(t, s, 0)
	c := scenarios.DrawCase(s, r.Seed, sim.NewSeeded(r.Seed))
	c.Expect = r.ID()
	small, err := scenarios.Shrink(t.Context(), c, scenarios.ShrinkOptions{Runs: 150})
	if err != nil {
		t.Fatal(err)
	}
	_, explanation, err := small.Case.Explain()
	if err != nil {
		t.Fatal(err)
	}
	t.Logf("seed %d: %v\n%s%s", r.Seed, small, small.Case.Schedule, explanation)
	contains(t, small.Case.Schedule, `stall goroutine n1 at checkpoints.go:\d+`)
	contains(t, explanation, `n1 stalls at checkpoints.go:\d+`)
	if healthy := usual(t, checkpoints("checkpoints"), "stalls").Run(r.Seed, scenarios.Options{}); healthy.ID() !=
		scenarios.Clean {
		t.Errorf("without the bug: %v", healthy.Violations)
	}
}
