//go:build expensive && linux

package programs_test

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"schism/checker"
	"schism/scenarios"
	"schism/scenarios/internal/observe/expense"
	"schism/scenarios/programs"
	"schism/sim"
)

// ownEvents returns the number of events by which a run exceeds one whose servers only answer the client.
func ownEvents(t *testing.T, c programs.Cluster, r *scenarios.Report) int {
	c.Server = probe("none")
	return int(r.Events) - int(play(t, c, "").Events)
}

func TestIdleLoopsCostNothingAndMissNothing(t *testing.T) {
	for _, tt := range []struct{ policy, timers string }{
		{"uniform", "0"}, {"newest", "0"}, {"pct", "0"}, {"pct", "1"},
	} {
		c := pair(probe("idle-loops"))
		c.Server.Env = []string{"GODEBUG=asynctimerchan=" + tt.timers}
		c.Settings["go.scheduler"] = []string{tt.policy}
		c.Settings["lag"] = []string{"0s"}
		r := play(t, c, "")
		contains(t, r.Attachments["n1.log"], `\n20\.00\d+s +late: false`)
		contains(t, r.Notices, `polls without a pause at expensive.go`)
		if n := ownEvents(t, c, r); n > 1000 {
			t.Errorf("%v: %d events for 400 ticks", tt, n)
		}
	}
}

func TestComputationThatChecksForCancellationIsNotSuspended(t *testing.T) {
	c := pair(probe("cancellable"))
	contains(t, play(t, c, "").Attachments["n1.log"], `\n0\.0\d+s +done`)
}

func TestShortTimersFireOnceAMillisecond(t *testing.T) {
	c := pair(probe("napping"))
	if n := ownEvents(t, c, play(t, c, "")); n >= 3000 {
		t.Errorf("%d events in a second of two servers", n)
	}
}

// stderrOf returns the text that f prints to standard error.
func stderrOf(t *testing.T, f func()) string {
	t.Helper()
	file, err := os.Create(filepath.Join(t.TempDir(), "stderr"))
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	original := os.Stderr
	os.Stderr = file
	defer func() { os.Stderr = original }()
	f()
	text, _ := os.ReadFile(file.Name())
	return string(text)
}

func TestProfileDoesNotChangeTheRun(t *testing.T) {
	for _, name := range []string{"ticking", "poll-lock", "goroutines", "maps"} {
		run := func(threshold string) map[string]string {
			t.Setenv("SCHISM_EXPENSIVE", threshold)
			r := play(t, pair(probe(name)), "5s crash n2;6s restart n2")
			parts := map[string]string{"result": fmt.Sprint(r.Digest, r.Verdict, r.Notices)}
			for file, content := range r.Attachments {
				if !strings.HasSuffix(file, ".stacks") { // they have addresses of the heap, which no run depends on
					parts[file] = fmt.Sprint(content)
				}
			}
			return parts
		}
		var profiled map[string]string
		notices := stderrOf(t, func() { profiled = run("2ms") })
		if name == "ticking" {
			contains(t, notices, `^schism: cost: probe seed 1 has used \S+ of CPU time`)
		}
		for part, want := range run("0") {
			if profiled[part] != want {
				t.Errorf("%s: the profile has changed %s:\n%.2000s\nwant\n%.2000s", name, part, profiled[part], want)
			}
		}
	}
}

func TestExpensiveRunExplainsItselfAndEnds(t *testing.T) {
	t.Setenv("SCHISM_EXPENSIVE", "800ms")
	t.Setenv("SCHISM_CPUTIME", "1s")
	var r *scenarios.Report
	notices := stderrOf(t, func() { r = play(t, pair(probe("hashing")), "") })
	contains(t, notices, `nodes +n[12] \S+, n[12] `, `\d+% of the programs' samples in expensive.go:\d+ \(main\.`,
		`make the work at expensive.go:\d+`)
	if r.Verdict != checker.Unknown || r.Violation != nil {
		t.Errorf("got %v with %v, want no verdict", r.Verdict, r.Violation)
	}
	contains(t, r.Reasons(), `^aborted: the run has used 1s of CPU time, a limit that SCHISM_CPUTIME sets`)
}

func TestInterruptEndsARunThatWouldTakeLong(t *testing.T) {
	t.Setenv("SCHISM_EXPENSIVE", "0")
	y := pair(probe("hashing")).System(t)
	y.TimeScale = 1 // its measurement would precede the interrupt
	s := scenarios.Table(scenarios.Usual("example", y)).Must("example/calm")
	s.System.Trial = nil
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	s.System.Observers = func() []sim.Observer {
		cancel()
		return nil
	}
	r := scenarios.HuntAll(ctx, scenarios.Table{s}, scenarios.HuntOptions{Seeds: scenarios.Seeds{First: 1, Last: 1}})
	if !r.Interrupted || len(r.Findings) != 1 || r.Findings[0].Reason != "aborted: the run was interrupted" {
		t.Errorf("got Interrupted %v with the findings %v", r.Interrupted, r.Findings)
	}
}

// The two runs of the first seed are aborted at different events, which must not count as nondeterminism.
func TestHuntEndsIfItsFirstRunIsAborted(t *testing.T) {
	t.Setenv("SCHISM_CPUTIME", "100ms")
	y := pair(probe("hashing")).System(t)
	y.TimeScale = 1 // its measurement would precede the interrupt
	s := scenarios.Table(scenarios.Usual("example", y)).Must("example/calm")
	s.System.Trial = nil
	r := scenarios.HuntAll(context.Background(), scenarios.Table{s},
		scenarios.HuntOptions{Seeds: scenarios.Seeds{First: 1, Last: 5}, Workers: 1})
	if r.Runs != 1 || len(r.Findings) != 1 || !r.Findings[0].Unknown() {
		t.Errorf("got %d runs with the findings %v, want one without a verdict", r.Runs, r.Findings)
	}
}

func TestViolationStandsIfAnInterruptAbortsItsRepetition(t *testing.T) {
	s := usual(t, pair(probe("none")), "calm")
	s.System.Trial = nil
	runs := 0
	s.System.Observers = func() []sim.Observer {
		runs++
		if runs == 1 {
			return []sim.Observer{ending{sim.Violatef("bug", "planted")}}
		}
		return []sim.Observer{ending{expense.Abort("the run was interrupted")}}
	}
	r := scenarios.HuntAll(t.Context(), scenarios.Table{s},
		scenarios.HuntOptions{Seeds: scenarios.Seeds{First: 1, Last: 1}})
	if runs != 2 || len(r.Findings) != 1 || r.Findings[0].ID != "bug" {
		t.Errorf("got the findings %v in %d runs", r.Findings, runs)
	}
}

// ending is an observer that ends a run at its first event.
type ending struct{ with *sim.Violation }

func (e ending) Observe(sim.View, *sim.StepInfo) error { return e.with }

// The end of an aborted run depends on the real time, so no other run may depend on it.
func TestNothingIsLearnedFromAnAbortedRun(t *testing.T) {
	t.Setenv("SCHISM_CPUTIME", "100ms")
	c := pair(probe("hashing"))
	delete(c.Settings, "client.replies")
	s := usual(t, c, "calm")
	warnings, err := s.System.Trial(s)
	contains(t, fmt.Sprint(warnings, err), `^\[There was no trial run: a preparatory run was aborted: .*<nil>$`)
	r := s.Run(1, scenarios.Options{})
	contains(t, r.Reasons(), `^aborted: .*the clients could not learn .* was aborted: the run has used 100ms of CPU`)
	if r.Verdict != checker.Unknown || r.Events > 1 {
		t.Errorf("got %v after %d events, want no verdict at the first one", r.Verdict, r.Events)
	}
}

func TestLimitOnGoroutinesChangesNoRunBelowIt(t *testing.T) {
	c := pair(probe("goroutines"))
	free := play(t, c, "")
	c.Server.Limits.Goroutines = 10_000
	if limited := play(t, c, ""); limited.Digest != free.Digest || limited.Verdict != free.Verdict {
		t.Errorf("got %s with the digest %v, want %s with %v",
			limited.Verdict, limited.Digest, free.Verdict, free.Digest)
	}
}
