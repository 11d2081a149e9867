package command

import (
	"context"
	"io"
	"strings"
	"testing"
	"time"

	"schism/checker"
	"schism/scenarios"
	"schism/sim"
)

// These tests cover the runs and the lines with which a slow system's failures are reported.

// counted returns a scenario whose runs all fail, and the number of its runs so far.
func counted() (*scenarios.Scenario, *int) {
	s := dictated("a", new("bug"))
	judge := s.System.Judge
	runs := new(int)
	s.System.Judge = func(history []sim.Op, budget checker.Budget) []checker.Report {
		*runs++
		return judge(history, budget)
	}
	return scenarios.Hosting(*s, s.System), runs
}

func TestSavingAFailureRepeatsNoWork(t *testing.T) {
	s, runs := counted()
	g := guardFor(t, s)
	g.stderr = io.Discard
	g.runFresh(t.Context())
	*runs = 0
	g.saveFailures(t.Context())
	// One run is for the story, one for the causes and the check of determinism, and one for the page.
	if f := g.Checks[0].Failures[0]; *runs != 3 || f.Case == "" || f.Page == "" {
		t.Errorf("%d runs for\n%s", *runs, g.Text())
	}
}

func TestFailureWithSlowRunsIsSavedWithoutShrinking(t *testing.T) {
	for took, isShrunk := range map[time.Duration]bool{2 * time.Minute: true, 4 * time.Minute: false} {
		s, _ := counted()
		g := guardFor(t, s)
		g.shrink = time.Minute
		g.stderr = io.Discard
		g.runFresh(t.Context())
		g.examined = make(map[*failure]example)
		g.examineFirsts(t.Context())
		c := g.Checks[0]
		f := c.Failures[0]
		e := g.examined[f]
		e.took = took
		g.examined[f] = e
		done := make(map[*failure]bool)
		g.shrinkFailures(t.Context(), done)
		if !done[f] {
			g.keep(t.Context(), c, f, false)
		}
		hasNote := strings.Contains(f.Text, "not shrunk: it took 4m0s to repeat and explain the run, over 3 times")
		if (f.Shrunk != nil) != isShrunk || hasNote == isShrunk || f.Case == "" {
			t.Errorf("%v:\n%s", took, g.Text())
		}
	}
}

func TestEveryFailureOfAHuntHasItsViolationWithoutAnotherRun(t *testing.T) {
	s, _ := counted()
	g := guardFor(t, s)
	g.stderr = io.Discard
	g.runFresh(t.Context())
	if text := g.Text(); !strings.Contains(text, "\n    VIOLATION bug: ") {
		t.Errorf("got\n%s", text)
	}
}

// signalling closes seen once a write has the text want.
type signalling struct {
	want string
	seen chan struct{}
}

func (s *signalling) Write(p []byte) (int, error) {
	if string(p) == s.want {
		close(s.seen) // it panics if the text comes twice
	}
	return len(p), nil
}

func TestLongHuntAnnouncesEachViolationOnce(t *testing.T) {
	p := newProgram(mine, "mine")
	p.logEvery = time.Millisecond
	stderr := &signalling{"mine: found: bug; replay: mine run a --seed 3\n", make(chan struct{})}
	var o scenarios.HuntOptions
	end := p.reportHunt(stderr, "hunt", &o)
	defer end()
	soFar := &scenarios.HuntReport{Findings: []scenarios.Finding{{Scenario: "a", Seed: 1, ID: "bug", Known: true},
		{Scenario: "a", Seed: 2, ID: "bug", Expected: true}, {Scenario: "a", Seed: 3, ID: "bug"}}}
	o.Progress(3, 9, soFar)
	soFar.Findings = append(soFar.Findings, soFar.Findings[2])
	o.Progress(4, 9, soFar)
	<-stderr.seen
}

func TestProgressNamesTheWorkAfterASearch(t *testing.T) {
	for _, test := range []struct {
		ctx   context.Context
		spent time.Duration
		want  string
	}{
		{t.Context(), 4 * time.Second, "shrink: 2 runs, 0.5 runs/s, 1s left, 3 faults"},
		{t.Context(), 8 * time.Second, "shrink: 2 runs, 0.25 runs/s, saving"},
		{cancelled(), 4 * time.Second, "shrink: 2 runs, 0.5 runs/s, saving"},
	} {
		s := &progress{title: "shrink", bound: 5 * time.Second, unit: "run"}
		s.afterwards(test.ctx, "saving")
		s.set(2, -1, "3 faults")
		if got := s.line(test.spent); got != test.want {
			t.Errorf("got %q, want %q", got, test.want)
		}
	}
}
