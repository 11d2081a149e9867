// Package triage turns the failing seeds of a hunt into findings. It chooses the failures that are worth the work, and
// repeats, shrinks, explains and saves them. It makes no runs with new seeds, and prints nothing itself.
//
// Triage never changes the status of a failure. A violation that does not repeat has still happened: it keeps its first
// report, and gets no case.
//
// If the chains of blocked goroutines in two hangs end at different source lines, the hangs are two findings.
package triage

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"schism/scenarios/harness"
	"schism/scenarios/internal/failure/shrink"
	"schism/scenarios/internal/hunt/result"
	"schism/sim/printable"
)

// Budget bounds the work on the failures of one hunt. The zero value describes each finding, and writes no file.
type Budget struct {
	// Dir is the directory for cases and pages.
	Dir string
	// File, if not "", is the name of the case in Dir. It is for a result with one failure.
	File string
	// Shrinks is the greatest number of failing runs that are shrunk.
	Shrinks int
	// ShrinkTime bounds each of those searches. With 0, no run is shrunk.
	ShrinkTime time.Duration
	// PoolsTime lets the first failure of each kind use the time of later searches if its runs are slow.
	PoolsTime bool
	// OptionalTime bounds the optional runs for the page and the grouping of each case; 0 is no bound.
	OptionalTime time.Duration
	// Workers is the number of runs that a search makes at once; 0 is one for each processor.
	Workers int
	// SavesAfterInterrupt gives each finding its report and its case even after an interrupt, without shrinking.
	SavesAfterInterrupt bool
}

// Keeper makes the reports and the files of failing runs. The package scenarios implements it with its type Failure.
type Keeper interface {
	// Describe sets the report of f, whose example is the run r. If cut is not nil, the report shows that part of r.
	Describe(f *result.Failure, r *harness.Report, cut *shrink.Shrunk)
	// Replay returns the command that replays the case in a file.
	Replay(file string) string
	// Save shrinks and saves the case c, and then sets the report of f. The run r of c is known to repeat. Save returns
	// an error only if no case was written.
	Save(ctx context.Context, f *result.Failure, c *harness.Case, r *harness.Report, o SaveOptions) error
}

// SaveOptions configures the saving of a failure.
type SaveOptions struct {
	// Shrink is the budget for shrinking the run; nil leaves the run as it is.
	Shrink *shrink.ShrinkOptions
	// Dir is the directory for the files. Name begins their names, and the violation follows; the default is the
	// scenario and the seed. File, if not "", is the whole name of the case instead, and replaces such a file.
	Dir, Name, File string
	// OptionalTime bounds the real time in which optional runs begin after the case was written; 0 is no bound. These
	// runs look for a similar run that passes, and for the facts by which failures are grouped. Written is called
	// before them, once the failure has its case and its report.
	OptionalTime time.Duration
	Written      func()
	// Cut is the result of [shrink.Cut] for the run, or nil. Its case takes the place of the whole one.
	Cut *shrink.Shrunk
}

// Watcher follows the work of a triage.
type Watcher interface {
	// Counting begins a phase that counts things in the given unit.
	Counting(title, unit string) (set func(done, left int), end func())
	// Shrinking begins a search. It may set the functions in o.
	Shrinking(ctx context.Context, o *shrink.ShrinkOptions) (end func())
	// Described gets the report of a failure that has yet to be shrunk, and the time that it took.
	// The function report returns its text for a number of columns.
	Described(report func(columns int) string, took time.Duration)
	// Changed is called after each change of the result.
	Changed()
}

// Unwatched is the [Watcher] that does nothing.
type Unwatched struct{}

// Counting implements [Watcher].
func (Unwatched) Counting(string, string) (func(int, int), func()) {
	return func(int, int) {}, func() {}
}

// Shrinking implements [Watcher].
func (Unwatched) Shrinking(context.Context, *shrink.ShrinkOptions) func() { return func() {} }

// Described implements [Watcher].
func (Unwatched) Described(func(int) string, time.Duration) {}

// Changed implements [Watcher].
func (Unwatched) Changed() {}

// Triage is the work on the failures of one result. The caller sets the exported fields up to Scenario.
type Triage struct {
	Budget
	Result  *result.Result
	Keeper  Keeper
	Watcher Watcher
	// Scenario returns the scenario with a name that a check has.
	Scenario func(name string) *harness.Scenario
	// Regressed maps the checks of saved cases to their runs with an unexpected violation.
	Regressed map[*result.Check]*harness.Case
	// RunTimes holds the real times that the failing runs took in their hunt, as far as they are known.
	RunTimes map[RunKey]time.Duration
	// OnSaved, if not nil, gets a failure whenever a draft or its final case has been written. A draft precedes the
	// search, and is removed only after the call for the final case. OnRemoved, if not nil, then gets its name.
	OnSaved   func(result.Located)
	OnRemoved func(file string)

	// examples holds the failures that were repeated.
	examples map[*result.Failure]*example
	// drafts holds the cases that are not final.
	drafts map[*result.Failure]draft
	// searches counts the failures that were chosen for shrinking, and searchTime is the real time spent on them.
	searches   int
	searchTime time.Duration
	// spent is the real time of all work.
	spent time.Duration
}

// RunKey identifies a run of a hunt.
type RunKey struct {
	Scenario string
	Seed     uint64
}

// MaxFindings is the number of findings that get a report and a case. A user's own check may have very many IDs.
const MaxFindings = 20

// afterInterrupt bounds the real time for Budget.SavesAfterInterrupt.
const afterInterrupt = time.Minute

// Work returns the number of the failures that were chosen for shrinking, and the real time of the whole triage.
func (t *Triage) Work() (searches int, spent time.Duration) { return t.searches, t.spent }

// First shrinks and saves one failure before the hunt is over. It need not be a part of the result yet.
func (t *Triage) First(ctx context.Context, l result.Located) {
	start := time.Now()
	// A try of the search may hang or end the process, so the result gets the steps of the run before that.
	set, end := t.Watcher.Counting("describe", "finding")
	set(0, 1)
	if t.costOf(l) > longRun {
		t.draftLongRuns(ctx, []result.Located{l})
	}
	if e := t.settle(l); t.shrinks() {
		t.draftExample(l, e)
	}
	end()

	// The other kinds of failure are not known yet, so half of the time stays for them.
	const kinds = 2
	if !t.shrinks() || !t.search(ctx, l, kinds) {
		set, end := t.Watcher.Counting("save", "finding")
		set(0, 1)
		t.keep(ctx, l)
		end()
	}
	t.spent += time.Since(start)
}

// Run shrinks the failures that are most likely to be different bugs, and then saves an example of each other finding.
// It does the most useful work first, since the user of a slow system may not wait for the rest.
func (t *Triage) Run(ctx context.Context) {
	start := time.Now()
	if t.shrinks() {
		t.describeFirsts(ctx)
		t.shrinkFailures(ctx)
	}
	t.keepFindings(ctx)
	t.removeNeedlessDrafts()
	t.spent += time.Since(start)
}

func (t *Triage) shrinks() bool { return t.Dir != "" && t.Shrinks > 0 && t.ShrinkTime > 0 }

// unsaved returns the examples of the first findings that are violations of single runs, and still wait for a case.
func (t *Triage) unsaved() (all []result.Located) {
	findings, _ := t.Result.Findings()
	for _, f := range findings[:min(len(findings), MaxFindings)] {
		if f.Status == result.Failed && f.HasSeed && !f.IsTriaged {
			all = append(all, f.Located)
		}
	}
	return all
}

// describeFirsts describes the first failure of each kind that will be shrunk, so that every finding has a report and a
// draft before the first search begins.
func (t *Triage) describeFirsts(ctx context.Context) {
	if ctx.Err() != nil {
		return
	}

	var firsts []result.Located
	order := t.Result.NewOrder(func(*result.Check, *result.Failure) bool { return false })
	for range t.unsaved() {
		if next, found := order.Next(); found { // it serves each kind once before any is served twice
			firsts = append(firsts, next)
		}
	}

	t.cheapestFirst(ctx, firsts, func(i int, l result.Located) bool {
		if ctx.Err() != nil {
			return false
		}

		start := time.Now()
		set, end := t.Watcher.Counting("describe", "finding")
		set(i, len(firsts)-i)
		e := t.settle(l)
		t.draftExample(l, e)
		end()
		if e.err == nil {
			t.Watcher.Described(func(columns int) string {
				report := l.Account
				report.Command = cmp.Or(t.drafts[l.Failure].command, l.Command) // the log outlasts the draft
				report.Width = columns
				return report.String()
			}, time.Since(start))
		}
		return true
	})
}

// shrinkFailures shrinks and saves failures while the budget lasts.
func (t *Triage) shrinkFailures(ctx context.Context) {
	order := t.Result.NewOrder(t.newStillFails(ctx))
	isSlow := false
	for t.searches < t.Shrinks && ctx.Err() == nil {
		if t.searches > 0 && t.searchTime/allSearches > t.ShrinkTime {
			t.Result.Figures = append(t.Result.Figures, fmt.Sprintf("shrinking ended after %s, having used over %d "+
				"times --shrink-time", printable.Count(t.searches, "failure"), allSearches))
			return
		}
		next, found := order.Next()
		if !found {
			return
		}

		waiting := t.unsaved()
		isFirst := slices.ContainsFunc(waiting, func(l result.Located) bool { return l.Kind == next.Kind }) &&
			t.examples[next.Failure] != nil
		switch {
		case isFirst:
			isSlow = !t.search(ctx, next, len(waiting)) || isSlow
		case isSlow || !t.search(ctx, next, 0): // further failures would only repeat a finding that was not shrunk
			return
		}
	}
}

// keepFindings gives each finding that was not shrunk its report, and its case if there is a directory.
func (t *Triage) keepFindings(ctx context.Context) {
	title := "save"
	if t.Dir == "" {
		title = "describe"
	}
	set, end := t.Watcher.Counting(title, "finding")
	defer end()

	start := time.Now()
	all := t.unsaved()
	t.cheapestFirst(ctx, all, func(i int, l result.Located) bool {
		if !t.maySave(ctx, start) {
			return false
		}
		set(i, len(all)-i)
		t.keep(ctx, l)
		return true
	})
}

// maySave reports whether saving, which began at the given time, may continue.
func (t *Triage) maySave(ctx context.Context, start time.Time) bool {
	return ctx.Err() == nil || t.SavesAfterInterrupt && time.Since(start) < afterInterrupt
}
