package gotest

import (
	"context"
	"slices"
	"sync"

	"schism/scenarios/programs/internal/guest/wire"
	"schism/scenarios/programs/internal/solo"
)

// The kernel slows goroutines that never wait, so that a test which polls for a minute stays cheap. But a time limit
// can then end a computation that would have found a bug, and many tests pass in that case. This file doubts such
// passes.

// reservePoints is the number of scheduling points that the run which confirms a pass has at full speed. That is half a
// second of virtual time.
const reservePoints = 10_000_000

// doubtPasses repeats o, the last run of a, at full speed if it was slowed and has passed a test. It adds the worse
// results of that run to a. If the reserve is too small, a gets the slowed run; see [disarming].
func (s *suite) doubtPasses(ctx context.Context, a *attempt, o *outcome) error {
	hasPass := slices.ContainsFunc(o.findings, func(f *finding) bool { return f.status <= passed })
	if !o.tests.slowed || !hasPass {
		return nil
	}

	isInVain, err := s.outlastsReserve(ctx, o.plan)
	if err != nil {
		return err
	}
	if isInVain {
		a.outrun = append(a.outrun, o)
		return nil
	}

	confirming := new(attempt)
	last, err := s.settle(ctx, confirming, s.withReserve(o.plan))
	if err != nil {
		return err
	}
	a.runs = slices.Concat(a.runs, slices.DeleteFunc(confirming.runs, (*outcome).isOverworked))
	a.excused = append(a.excused, confirming.excused...)
	for _, f := range confirming.findings {
		isLimit := f.run.isOverworked() && (f.status == inconclusive || f.kind == hang)
		if f.status > passed && !isLimit {
			a.findings = append(a.findings, f)
		}
	}

	switch {
	case last.tests.slowed:
		a.outrun = append(a.outrun, last)
	case last.isOverworked():
		a.outrun = append(a.outrun, o)
	}
	return nil
}

// withReserve returns the run that confirms the passes of p. It does more work than the user has allowed for, so a
// small -cputime does not apply to it.
func (s *suite) withReserve(p plan) plan {
	tests := *p.config.Tests
	tests.Reserve = reservePoints
	p.config.Tests = &tests
	p.config.CPUTime = max(s.cpuTime, defaultCPUTime)
	return p
}

// isOverworked reports whether the run has met a limit that a correct test can meet by doing more work.
func (o *outcome) isOverworked() bool { return o.End == solo.Exhausted || o.HasFlooded }

// outlastsReserve reports whether it is in vain to confirm the passes of p. That is so if p has had the long youth, or
// if its subtests spend the reserve without a failure in a control run. A test that works until a timer fires would
// otherwise spend the reserve in each seed. The control run is made once, and does not depend on the seeds of the call.
func (s *suite) outlastsReserve(ctx context.Context, p plan) (bool, error) {
	if p.config.Tests.Youth == int64(longYouth) {
		return true, nil
	}

	skip := skipping(p.leftOut, p.firstSkip)
	run, _ := p.test.reserves.LoadOrStore(controlKey{s.binary, skip}, sync.OnceValues(func() (bool, error) {
		p.config = s.configure(&test{run: p.test.run, options: p.test.options}, controlSeed, skip)
		p.config.Settings = solo.Settings{Policy: wire.Newest}
		o, err := s.observe(ctx, s.withReserve(p))
		if err != nil {
			return false, err
		}
		hasFailed := o.tests.main().failedBelow
		return !hasFailed && (o.isOverworked() || o.tests.slowed && o.End == solo.Succeeded), nil
	}))
	return run.(func() (bool, error))()
}
