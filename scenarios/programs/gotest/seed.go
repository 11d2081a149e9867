package gotest

import (
	"cmp"
	"context"
	"slices"
	"time"

	"schism/scenarios/internal/faults/interruptions"
	"schism/scenarios/internal/observe/cover"
	"schism/scenarios/programs/internal/guest/wire"
	"schism/scenarios/programs/internal/solo"
)

const (
	// Goroutines that never wait run at full speed for shortYouth, and for longYouth in a run that confirms a failure.
	shortYouth, longYouth = 10 * time.Millisecond, 5 * time.Second
	// A seed is continued at most maxContinuations times, and not once maxHangs of its runs were exhausted.
	maxContinuations = 200
)

// attempt holds the results of one seed of a test. They follow from the seed and from skip, but can take several runs:
// a doubtful failure is tried under milder conditions, and after a subtest that ends its process, the others run
// without it.
type attempt struct {
	seed uint64
	// skip is the value of -test.skip in the first run.
	skip     string
	runs     []*outcome
	findings []*finding
	// excused holds the failures that have needed a pause which does not count.
	excused []*finding
	// outrun holds the slowed runs whose passes no run at full speed has confirmed.
	outrun  []*outcome
	covered cover.Profile
	// earlier is the first attempt of the seed if this one has repeated it, or nil.
	earlier *attempt
}

// attempt runs t with a seed, and skips the subtests that match skip.
func (s *suite) attempt(ctx context.Context, t *test, seed uint64, skip string) (*attempt, error) {
	return s.complete(ctx, t, &attempt{seed: seed, skip: skip})
}

// complete makes the runs of a new attempt.
func (s *suite) complete(ctx context.Context, t *test, a *attempt) (*attempt, error) {
	defer s.progress.begin(t.name + " with " + plan{test: t, seed: a.seed}.origin())()
	var hold wire.Hold
	if t.saved == nil { // a case has its own
		var err error
		if hold, err = s.holdOf(ctx, t, a.seed, a.skip); err != nil {
			return nil, err
		}
	}

	var leftOut []string
	exhausted := 0
	for {
		p := plan{test: t, seed: a.seed, firstSkip: a.skip, leftOut: leftOut, isFresh: a.earlier != nil}
		p.config = s.configure(t, a.seed, skipping(leftOut, a.skip))
		p.config.Hold = cmp.Or(hold, p.config.Hold)
		if s.optionsOf(t).cover {
			p.config.Cover = &a.covered
		}
		o, err := s.settle(ctx, a, p)
		if err != nil {
			return nil, err
		}
		if err := s.doubtPasses(ctx, a, o); err != nil {
			return nil, err
		}
		if o.End == solo.Exhausted {
			exhausted++
		}
		obstacles := o.obstacles()
		isLeftOut := func(name string) bool { return slices.Contains(leftOut, name) }
		switch {
		case len(obstacles) == 0:
			return a, nil
		case len(leftOut) >= maxContinuations || exhausted == maxHangs || slices.ContainsFunc(obstacles, isLeftOut):
			a.findings = append(a.findings, &finding{run: o, test: o.tests.main(), status: inconclusive})
			return a, nil
		}
		leftOut = slices.Concat(leftOut, obstacles)
	}
}

// obstacles returns the names of the subtests without which more tests of the run could end.
func (o *outcome) obstacles() (names []string) {
	for _, f := range o.findings {
		if f.blamed && f.test.name == o.test.name {
			return nil
		}
		if f.blamed && len(o.tests.open) > 0 && !slices.Contains(names, f.test.name) {
			names = append(names, f.test.name)
		}
	}
	return names
}

// settle makes a run, and repeats it under milder conditions until none of its failures is doubtful. It adds their
// results to a, and returns the last run.
func (s *suite) settle(ctx context.Context, a *attempt, p plan) (*outcome, error) {
	var paused, slowed, charged []*finding
	for {
		o, err := s.execute(ctx, p)
		if err != nil {
			return nil, err
		}
		a.runs = append(a.runs, o)
		tests := *p.config.Tests
		var others, findings []*finding
		for _, f := range o.findings {
			if f.mayNeedCharge() {
				charged = append(charged, f)
			} else {
				findings = append(findings, f)
			}
		}
		if len(findings) < len(o.findings) && !slices.ContainsFunc(findings, (*finding).isFailure) {
			tests.PointTime = 0
			p.config.Tests = &tests
			continue
		}
		hasPaused, hasSlowed := false, false
		for _, f := range findings {
			f, err := s.narrow(ctx, f)
			if err != nil {
				return nil, err
			}
			switch {
			case s.excuse(f) != nil:
				paused = append(paused, f)
				hasPaused = true
			case f.mayBeSlow():
				slowed = append(slowed, f)
				hasSlowed = true
			case f.status.isFailure():
				if i := slices.IndexFunc(slowed, f.isLike); i >= 0 { // it is confirmed, and cheaper to shrink
					f = slowed[i]
				}
				a.findings = append(a.findings, f)
			default:
				others = append(others, f)
			}
		}
		switch {
		case hasPaused && longest(o.Interruptions).Delay > countedPause:
			tests.MaxDelay = int64(countedPause)
		case hasPaused:
			tests.MaxDelay = int64(interruptions.Overtake)
		case hasSlowed:
			tests.Youth = int64(longYouth)
		default:
			isConfirmed := func(f *finding) bool { return slices.ContainsFunc(a.findings, f.isLike) }
			a.excused = append(a.excused, slices.DeleteFunc(paused, isConfirmed)...)
			a.findings = slices.Concat(a.findings, others, unconfirmed(slices.DeleteFunc(charged, isConfirmed)))
			return o, nil
		}
		p.config.Tests = &tests
	}
}

// mayNeedCharge reports whether f is a failure under -pointtime that may only be a missed deadline. The charge is a
// guess at the speed of a real machine, so such a failure counts only if its seed also has it without the flag.
//
// A data race is a bug at any speed, and so is a panic or a deadlock, unless it follows a failed check. So is the panic
// of a child process, which the test sees only as a missing answer; but a test may start its own binary to see it
// panic. Another run could not refute these failures, since it has another order of events.
func (f *finding) mayNeedCharge() bool {
	isFailedCheck := func(e solo.Event) bool { return e.Kind == wire.TestFailing && e.Text != "" }
	hasCrashed := func(c solo.Child) bool {
		return c.Crash != "" && c.Binary != f.run.config.Binary && f.concerns(c)
	}
	switch {
	case !f.isFailure() || f.run.config.Tests.PointTime == 0, f.kind == dataRace:
		return false
	case f.kind == crash || f.kind == deadlock:
		return slices.ContainsFunc(f.run.Events, isFailedCheck)
	}
	return !slices.ContainsFunc(f.run.Children, hasCrashed)
}

// unconfirmed returns the findings for failures under -pointtime that their seed has not had without it. The other run
// may have missed a real bug, so their tests have no verdict, unless the failure is known anyway.
func unconfirmed(failures []*finding) (all []*finding) {
	for _, f := range failures {
		if f.known == nil {
			doubt := *f
			doubt.status = inconclusive
			doubt.blamed = false
			doubt.isUnconfirmed = true
			all = append(all, &doubt)
		}
	}
	return all
}

// mayBeSlow reports whether f may have failed only because the clock has outrun a long computation.
func (f *finding) mayBeSlow() bool {
	return f.run.tests.slowed && f.run.config.Tests.Youth < int64(longYouth) &&
		(f.kind == assertion || f.kind == hang || f.kind == leak)
}
