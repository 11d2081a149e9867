package gotest

import (
	"context"
	"errors"
	"slices"
	"sync"

	"schism/scenarios/programs/internal/guest/wire"
	"schism/scenarios/programs/internal/solo"
	"schism/scenarios/programs/internal/stacks"
)

// leakRule is a value of -leaks. It selects the leaks that fail a test; the others are warnings.
type leakRule string

const (
	// Many correct tests leave an idle worker behind. A leak is likely to be a bug if it waits for a lock, or if it
	// depends on the schedule.
	likelyLeaks leakRule = "likely"
	allLeaks    leakRule = "all"
	noLeaks     leakRule = "none"
)

func (r *leakRule) set(text string) error {
	*r = leakRule(text)
	if *r != likelyLeaks && *r != allLeaks && *r != noLeaks {
		return errors.New("want likely, all or none")
	}
	return nil
}

// leaked is a goroutine that can never continue.
type leaked struct {
	*goroutine
	test    *subtest
	forLock bool
	heldBy  []wire.Holder
	// isLate is set if it has blocked only long after the tests, or if the holder of its lock has. A timer that the
	// test has left behind is then the cause.
	isLate bool
}

// findLeaks returns the goroutines that a run has left behind for ever, the most interesting first.
func findLeaks(o *outcome) (all []leaked) {
	if o.End != solo.Succeeded {
		return nil
	}
	stuck := stuckWaiters(o.Waiters, o.goroutines)
	isLate := lateWaiters(o.Waiters)
	for _, g := range o.goroutines {
		if w, ok := stuck[g.number]; ok {
			all = append(all, leaked{g, o.tests.all[w.Test], w.ForLock, w.Holders, isLate[g.number]})
		}
	}
	return all
}

// lockedOut returns the goroutines that wait for a lock after the tests when nothing can run any more, apart from the
// leaks. The holder of the lock waits for something that a global variable keeps reachable. That is usually a deadlock
// too, but a later test could end it, for example by sending a job to a global pool.
func (o *outcome) lockedOut() (all []leaked) {
	isLate := lateWaiters(o.Waiters)
	for _, w := range o.Waiters {
		if o.End != solo.Succeeded || !w.Settled || len(w.Holders) == 0 {
			continue
		}
		g := o.goroutines.of(w.Goroutine)
		if g != nil && !slices.ContainsFunc(o.leaks, func(l leaked) bool { return l.goroutine == g }) {
			all = append(all, leaked{g, o.tests.all[w.Test], w.ForLock, w.Holders, isLate[g.number]})
		}
	}
	return all
}

// isHeldBy reports whether l waits for a lock that g holds.
func (l leaked) isHeldBy(g *goroutine) bool {
	return slices.ContainsFunc(l.heldBy, func(h wire.Holder) bool { return h.Goroutine == g.number })
}

// leaksOf leaves out the leaks of other tests than t and those above and below it, unless they hold a lock that one of
// the rest waits for.
func leaksOf(t *subtest, all []leaked) []leaked {
	isOwn := func(l leaked) bool { return l.test.isWithin(t) || t.isWithin(l.test) }
	var holders []wire.Holder
	for _, l := range all {
		if isOwn(l) {
			holders = append(holders, l.heldBy...)
		}
	}
	return slices.DeleteFunc(slices.Clone(all), func(l leaked) bool {
		return !isOwn(l) && !slices.ContainsFunc(holders, func(h wire.Holder) bool { return h.Goroutine == l.number })
	})
}

// stuckWaiters returns the waiters that can never continue, by their numbers. The garbage collector finds those whose
// channel or lock is out of reach. It misses a global lock, so the holders decide about that once nothing can run any
// more: a waiter is stuck unless its holders wait, directly or not, for something that a later test could supply.
func stuckWaiters(waiters []wire.Waiter, alive goroutines) map[int64]wire.Waiter {
	graph := stacks.Graph{}
	mayContinue := map[int64]bool{}
	for _, g := range alive {
		mayContinue[g.number] = true
	}
	for _, w := range waiters {
		mayContinue[w.Goroutine] = !w.Leaked
		if w.Settled {
			graph[w.Goroutine] = w.Holders
		}
	}

	stuck := map[int64]wire.Waiter{}
	isLost := func(number int64, closesCycle bool) bool { return closesCycle || !mayContinue[number] }
	for _, w := range waiters {
		if _, found := graph.Find(w.Goroutine, isLost); found {
			stuck[w.Goroutine] = w
		}
	}
	return stuck
}

// lateWaiters returns the numbers of the waiters whose wait is late, or that wait for the lock of such a waiter.
func lateWaiters(waiters []wire.Waiter) map[int64]bool {
	graph := stacks.Graph{}
	late := map[int64]bool{}
	for _, w := range waiters {
		graph[w.Goroutine] = w.Holders
		late[w.Goroutine] = w.IsLate
	}
	for _, w := range waiters {
		_, late[w.Goroutine] = graph.Find(w.Goroutine, func(number int64, _ bool) bool { return late[number] })
	}
	return late
}

// judgeLeaks adds a finding for each test with a leak that fails it, and keeps the other leaks for warnings.
func (s *suite) judgeLeaks(ctx context.Context, o *outcome) error {
	var tests []*subtest
	failures := map[*subtest][]*finding{}
	for _, l := range o.leaks {
		f := &finding{run: o, test: l.test, status: failed, kind: leak, location: l.location(), before: o.Interruptions}
		fails, err := s.failsTest(ctx, l, f)
		if err != nil {
			return err
		}
		if !fails {
			o.tolerated = append(o.tolerated, l)
			continue
		}
		if failures[l.test] == nil {
			tests = append(tests, l.test)
		}
		if !slices.ContainsFunc(failures[l.test], f.isLike) {
			f.metTimeout = o.tests.wasLate(l.test)
			failures[l.test] = append(failures[l.test], f)
		}
	}
	for _, t := range tests {
		o.findings = append(o.findings, s.leading(failures[t])...)
	}
	return nil
}

// failsTest reports whether a leak, which has the finding f, fails its test.
func (s *suite) failsTest(ctx context.Context, l leaked, f *finding) (bool, error) {
	t := f.run.test
	rule := s.optionsOf(t).leakRule
	switch {
	case rule != likelyLeaks || l.isLate:
		return rule == allLeaks, nil
	case l.forLock:
		return true, nil
	case t.saved != nil && t.saved.test == l.test.name && s.sources.matches(t.saved.symptom, f):
		return true, nil // the leak of a case is not gone if the control run now has it too
	}
	control, err := s.control(ctx, f.run.plan)
	if err != nil {
		return false, err
	}
	isSame := func(other leaked) bool { return other.location() == l.location() }
	return control.End == solo.Succeeded && !slices.ContainsFunc(control.leaks, isSame), nil
}

// wasLate reports whether a timer of t, or of a test above or below it, has expired during a delay.
func (s *subtests) wasLate(t *subtest) bool {
	return slices.ContainsFunc(s.all, func(other *subtest) bool {
		return other.end != nil && other.end.Late && (t.isWithin(other) || other.isWithin(t))
	})
}

// controlSeed is the seed of each control run, so that a verdict does not depend on the other seeds of a call.
const controlSeed = 0

// control returns the run of the same subtests as p without switches and delays. It is made only once.
func (s *suite) control(ctx context.Context, p plan) (*outcome, error) {
	skip := skipping(p.leftOut, p.firstSkip)
	run, _ := p.test.controls.LoadOrStore(skip, sync.OnceValues(func() (*outcome, error) {
		p.config = s.configure(&test{run: p.test.run, options: p.test.options}, controlSeed, skip)
		p.config.Settings = solo.Settings{Policy: wire.Newest}
		p.config.Tests.Youth = int64(longYouth)
		return s.observe(ctx, p)
	}))
	return run.(func() (*outcome, error))()
}
