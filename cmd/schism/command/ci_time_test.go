package command

import (
	"context"
	"testing"
	"time"

	"schism/scenarios"
	"schism/scenarios/tool"
)

// These tests cover the lines with which a slow system's failures are reported.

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
	p := newProgram(mine(), "mine")
	p.logEvery = time.Millisecond
	stderr := &signalling{"mine: found: bug; replay: mine run a --seed 3\n", make(chan struct{})}
	var o scenarios.HuntOptions
	end := (&watcher{program: p, stderr: stderr}).Hunting("hunt", &o)
	defer end()
	soFar := &scenarios.HuntReport{Findings: []tool.Finding{{Scenario: "a", Seed: 1, ID: "bug", Known: true},
		{Scenario: "a", Seed: 2, ID: "bug", Expected: true}, {Scenario: "a", Seed: 3, ID: "bug"}}}
	o.Progress(3, 9, soFar)
	soFar.Findings = append(soFar.Findings, soFar.Findings[2])
	o.Progress(4, 9, soFar)
	select {
	case <-stderr.seen:
	case <-time.After(time.Minute): // the announcement is due after a millisecond
		t.Errorf("the hunt has not printed %q", stderr.want)
	}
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
