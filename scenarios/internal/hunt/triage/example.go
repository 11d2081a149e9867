package triage

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"schism/scenarios/harness"
	"schism/scenarios/internal/failure/shrink"
	"schism/scenarios/internal/faults/classify"
	"schism/scenarios/internal/hunt/result"
	"schism/scenarios/internal/observe/raftrules"
	"schism/scenarios/tool/inflight"
	"schism/sim"
)

// example is the run of a failure after it was repeated. If err is set, only runTime is valid beside it.
type example struct {
	run    *harness.Case
	report *harness.Report
	err    error
	// cut is the result of [shrink.Cut]. If it is not nil, all further work is done on its case.
	cut *shrink.Shrunk
	// runTime is the real time of one run, which is the cut one if there is one.
	runTime time.Duration
	// isTooSlow is set if that time has kept the run from being shrunk.
	isTooSlow bool
}

// Repeat runs the case of a failure again. It returns an [*harness.Unrepeatable] error if the run has another result
// than the one with the given ID, or another digest. The digest 0 is not compared, since hunts compute few digests.
func Repeat(c *harness.Case, id string, digest sim.Digest) (*harness.Report, error) {
	r, err := c.Run(harness.Options{Budget: harness.QuickBudget})
	if err == nil && r.ID() != id { // the judge may need a longer search
		r, err = c.Run(harness.Options{})
	}
	switch {
	case err != nil:
		return nil, err
	case digest != 0 && r.Digest != digest:
		return nil, &harness.Unrepeatable{Run: c.Name(), Text: c.Divergence()}
	}
	return r, compare(c, id, r.ID())
}

// Settle settles the case of a failure with the given ID. It returns an error as [Repeat] does.
func Settle(c *harness.Case, id string) error {
	if err := c.Settle(); err != nil {
		return err
	}
	return compare(c, id, c.Expect)
}

// compare returns an error unless two runs of c have had the same result.
func compare(c *harness.Case, first, again string) error {
	if first == again {
		return nil
	}
	text := c.Divergence()
	if first != harness.NotDeterministic {
		text = fmt.Sprintf("the run ended with %s, and its repetition with %s: %s", first, again, text)
	}
	return &harness.Unrepeatable{Run: c.Name(), Text: text}
}

// scenarioOf returns the scenario in which the seed of a failure gives its run.
func (t *Triage) scenarioOf(l result.Located) *harness.Scenario {
	return harness.Without(harness.WithLine(t.Scenario(l.Check.Scenario), l.Line), classify.Kinds(l.Omitted))
}

// caseOf returns the case of the example of a failure.
func (t *Triage) caseOf(l result.Located) *harness.Case {
	if regressed := t.Regressed[l.Check]; regressed != nil {
		return regressed
	}

	c := harness.DrawCase(t.scenarioOf(l), l.Seed, sim.NewSeeded(l.Seed))
	if faults := l.Without.Faults; faults != 0 {
		c.Schedule = faults.RemoveFrom(c.Schedule)
	}
	for i, setting := range c.Settings {
		if slices.Contains(l.Without.Settings, setting.Name) {
			c.Settings[i] = setting.Usual()
		}
	}
	return c
}

// flightOf returns the run that is in flight during the work on a failure.
func flightOf(l result.Located) inflight.Run {
	return inflight.Run{Scenario: l.Check.Scenario, File: l.Check.File, Seed: l.Seed, Violation: l.ID,
		Without: classify.Kinds(l.Omitted).Words(), Line: l.Line, Name: l.RunName}
}

// repeat returns the example of a failure. Unless that is known, it makes the whole run once. That is all that a search
// needs, which will explain a much smaller run.
func (t *Triage) repeat(l result.Located) *example {
	if t.Regressed[l.Check] != nil { // such a case still expects its former result
		return t.settle(l)
	}
	return t.examine(l, func(e *example) {
		e.repeat(l.ID)
		if e.err == nil {
			e.cutAtRule()
		}
	})
}

// settle is like repeat, but also explains the run, and sets the report of the failure.
func (t *Triage) settle(l result.Located) *example {
	return t.examine(l, func(e *example) {
		e.settle(l.ID)
		if e.err != nil {
			return
		}
		if l.Headline == "" { // a task of the farm has only the ID
			l.Subkind = e.report.Violations[0].Subkind
			l.Place = e.report.Violations[0].Place
		}
		t.Keeper.Describe(l.Failure, e.report, e.cut)
		l.Case = t.drafts[l.Failure].Name
	})
}

// settlingRuns is about the number of runs that settle a case.
const settlingRuns = 3

// repeat makes the run of e, which has had the violation id.
func (e *example) repeat(id string) {
	start := time.Now()
	e.report, e.err = Repeat(e.run, id, 0)
	e.runTime = time.Since(start)
}

// cutAtRule cuts the repeated run of e, if its violation is a broken rule that allows this.
func (e *example) cutAtRule() {
	start := time.Now()
	if e.cut = shrink.Cut(e.run, e.report); e.cut != nil {
		e.runTime = time.Since(start) / settlingRuns
	}
}

// settle settles the run of e, which has had the violation id, or else its cut run.
func (e *example) settle(id string) {
	if raftrules.IsRule(id) && e.run.Guard == nil { // only a run shows the time of the alarm
		e.repeat(id)
		if e.err != nil {
			return
		}
		e.cutAtRule()
		if e.cut != nil {
			return
		}
	}

	start := time.Now()
	e.err = Settle(e.run, id)
	e.report = e.run.Settled
	e.runTime = time.Since(start) / settlingRuns
}

// examine returns the example of a failure. The first time, it calls fill, which gets the example with only its case.
func (t *Triage) examine(l result.Located, fill func(*example)) *example {
	if e := t.examples[l.Failure]; e != nil {
		return e
	}

	e := new(example)
	inflight.Do(flightOf(l), func() {
		e.run = t.caseOf(l) // its first call may make runs of its own, such as those that list lines
		fill(e)
	})
	noteLostCase(l, e.err)
	if e.err != nil {
		t.removeDraft(l.Failure)
	}
	if e.err == nil && !l.Without.IsZero() {
		l.Text += fmt.Sprintf("shrinking began with this run, changed so that it lacks %v\n", l.Without)
	}

	if t.examples == nil {
		t.examples = make(map[*result.Failure]*example)
	}
	t.examples[l.Failure] = e
	t.Watcher.Changed()
	return e
}

// noteLostCase adds to a failure the error that has left it without a case. It does nothing if err is nil.
func noteLostCase(l result.Located, err error) {
	if err != nil {
		l.Text += "no case was kept: " + strings.TrimSuffix(err.Error(), "\n") + "\n"
	}
}

// keep describes a failure without shrinking it, and saves it if there is a directory.
func (t *Triage) keep(ctx context.Context, l result.Located) {
	if t.Dir == "" {
		t.finish(l)
		return
	}
	t.save(ctx, l, t.settle(l), nil)
}

// save writes the case of an example, after a search with the given options unless they are nil.
func (t *Triage) save(ctx context.Context, l result.Located, e *example, search *shrink.ShrinkOptions) {
	if e.err != nil {
		t.finish(l)
		return
	}

	o := SaveOptions{Shrink: search, Dir: t.Dir, File: t.File, Name: e.run.RunName(), OptionalTime: t.OptionalTime,
		Written: func() { t.saved(l) }, Cut: e.cut}
	if l.Check.File != "" {
		o.Name = l.Check.Name()
	}
	if o.OptionalTime > 0 && e.runTime > o.OptionalTime {
		o.OptionalTime = time.Nanosecond
	}

	MakeDir(t.Dir)
	inflight.Do(flightOf(l), func() {
		err := t.Keeper.Save(ctx, l.Failure, e.run, e.report, o)
		switch _, hasDraft := t.drafts[l.Failure]; {
		case err == nil:
			t.saved(l) // the optional runs have added the facts by which failures are grouped
			t.removeDraft(l.Failure)
		case hasDraft:
			l.Text += fmt.Sprintf("only a draft of the case was kept: %v\n", err)
		default:
			noteLostCase(l, err)
		}
	})
	if e.isTooSlow && l.Case != "" {
		l.Text += fmt.Sprintf("not shrunk: one run takes about %v, which is longer than --shrink-time\n",
			e.runTime.Round(100*time.Millisecond))
		l.Text += shrink.AdviceFor(e.run.Scenario, e.runTime) + "\n"
	}
	t.finish(l)
}

// finish ends the work on a failure. If it still has no report, finish repeats its seed for one. If the run has another
// result now, as with another build, the failure keeps its headline and gets no steps.
func (t *Triage) finish(l result.Located) {
	isRepeatable := l.ID != inflight.CrashID && l.ID != harness.NotDeterministic
	if l.Report == "" && l.Check.File == "" && isRepeatable && t.Scenario(l.Check.Scenario).Equipped() {
		inflight.Do(flightOf(l), func() {
			if r := t.scenarioOf(l).Run(l.Seed, harness.Options{}); r.ID() == l.ID {
				t.Keeper.Describe(l.Failure, r, nil)
			}
		})
	}
	l.IsTriaged = true
	t.Watcher.Changed()
}
