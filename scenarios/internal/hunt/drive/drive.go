// Package drive runs the seeds of scenarios, and orders the work of a hunt:
//
//	saved cases ─► earlier failures ─► trial runs and seeds ─► triage ─► result
//
// The subcommands ci, hunt, merge and maelstrom, the farm and Go tests only state their policy in a plan.
package drive

import (
	"context"
	"sync/atomic"
	"time"

	"schism/scenarios/harness"
	"schism/scenarios/internal/failure/corpus"
	"schism/scenarios/internal/hunt/huntreport"
	"schism/scenarios/internal/hunt/result"
	"schism/scenarios/internal/hunt/triage"
	"schism/scenarios/internal/observe/expense"
	"schism/scenarios/tool/inflight"
)

// Plan is the policy of one hunt, and holds its results so far. A field that is not set leaves its work out.
type Plan struct {
	// Result receives the results. Each check in it that has a File and is unfinished is a saved case to replay.
	Result *result.Result
	// Strict is the argument of [schism/scenarios.CorpusCase.Check] for those cases.
	Strict bool

	// Earlier, if its Time is set, makes the hunt conclude on the failures that earlier hunts have reported in
	// Triage.Dir.
	Earlier earlierPlan

	// Hunt, if not nil, describes the runs with new seeds.
	Hunt *HuntOptions
	// OwesSeeds leaves a scenario without a verdict if the time ends before it has had all its seeds.
	OwesSeeds bool
	// ChoosesSeeds is set if the seeds come from a commit, and not from the user. Hunt.Seeds are then the part Shard of
	// these, and every-line begins with its first round instead.
	ChoosesSeeds bool
	Shard        harness.Shard

	// Test, if not nil, makes the hunt that of a Go test, which has one scenario.
	Test *Test

	// Triage bounds the work on the failures.
	Triage triage.Budget
	// Command returns the command line for a subcommand, and Replay the one that replays a case which was just saved.
	Command func(subcommand string, args ...string) string
	Replay  func(file string) string

	// Watcher follows the work.
	Watcher huntWatcher
	// OnFirst, if not nil, gets the report of the first unexpected failure. The hunt pauses at that failure, until it
	// is shrunk and saved.
	OnFirst func(report string)
	// OnReport, if not nil, is called when Result has the runs of Report, and before their triage.
	OnReport func()

	// Report is the report of the new seeds, once they have run.
	Report *huntreport.HuntReport
	// First is the failure of a new seed for OnFirst, or zero. It is no part of Result until Report is set.
	First result.Located
	// Drafted lists the first run of each other kind of violation, whose case was saved as a draft during the hunt.
	// These failures are no part of Result; see [result.Result.AdoptDraft].
	Drafted []result.Located
	// Searches is the number of the failures that were chosen for shrinking, and TriageTime the time of all triage.
	Searches   int
	TriageTime time.Duration

	// table has the scenarios of all saved cases and failures.
	table corpus.Finder
}

// Test is the policy of a Go test. Its hunt ends at the first run that is neither valid nor known. The test itself
// checks its cases and keeps its failure, since both belong in subtests and messages of package testing.
type Test struct {
	// Flight describes the run of a seed to the watcher of the process.
	Flight func(seed uint64) inflight.Run
	// Failed receives the run that has ended the hunt, if it has repeated.
	Failed *harness.Report
	// Differing receives the run that has ended the hunt by differing from its repetition. No summary counts it.
	Differing *huntreport.Finding
}

// huntWatcher follows the work of [Run].
type huntWatcher interface {
	triage.Watcher
	// Hunting begins runs with new seeds. It may set o.Progress.
	Hunting(title string, o *HuntOptions) (end func())
	// Pausing suspends those runs. Other phases begin and end meanwhile.
	Pausing() (resume func())
}

// NewPlan returns an empty plan, in which names refer to the scenarios of t.
func NewPlan(t corpus.Finder) *Plan {
	noReplay := func(string) string { return "" }
	return &Plan{
		Result:  new(result.Result),
		Command: huntreport.NoCommand,
		Replay:  noReplay,
		Watcher: unwatched{},
		table:   t,
	}
}

// Run carries out a plan, with new seeds for the scenarios of t, and returns plan.Result. If ctx ends, the result has
// all work up to then.
func Run(ctx context.Context, t []*harness.Scenario, plan *Plan) *result.Result {
	if plan.Result.IsCI {
		defer expense.FitNotices(result.LogWidth)()
	}

	if plan.Test != nil {
		plan.Hunt.test = plan.Test
		plan.Report = HuntAll(ctx, t, *plan.Hunt)
		if plan.Test.Failed == nil && plan.Test.Differing == nil {
			plan.Report = newDriver(plan).huntMutants(ctx, plan.Report)
		}
		return plan.Result
	}

	d := newDriver(plan)
	d.tryBeforeCases(ctx, t)
	d.replayCases(ctx)
	d.concludeEarlier(ctx)
	if plan.Hunt != nil {
		d.runSeeds(ctx, t)
	}
	d.triage.Run(ctx)
	d.resolveDrafts()
	d.recordFindings()
	d.shortenEarlier()
	d.adviseOnTime(ctx)
	d.countUnchecked()
	plan.Searches, plan.TriageTime = d.triage.Work()
	return plan.Result
}

// driver is one call of [Run].
type driver struct {
	*Plan
	triage *triage.Triage
	// awaitsFirst is set while OnFirst has yet to be called.
	awaitsFirst bool
	// test is the user's test, whose records the hunt reads and writes.
	test testFolder
	// earlier lists the records of the earlier failures that this hunt has chosen.
	earlier []*reported
	// unchecked has the reason for each case among the artifacts that this hunt leaves out.
	unchecked []string
	// provisional maps the cases that this hunt has written to their records, which stand until the findings are known.
	provisional map[string]*reported
	// changedRuns counts the saved cases of another simulator whose runs have changed.
	changedRuns atomic.Uint64
	// netTimes is HuntOptions.netTimes of the new seeds.
	netTimes map[string]time.Duration
}

func newDriver(plan *Plan) *driver {
	t := &triage.Triage{Budget: plan.Triage, Result: plan.Result, Keeper: corpus.NewKeeper(plan.Replay),
		Watcher: plan.Watcher, Scenario: plan.table.Must, Regressed: make(map[*result.Check]*harness.Case)}
	d := &driver{Plan: plan, triage: t, awaitsFirst: plan.OnFirst != nil, test: newTestFolder(plan.Earlier.Test),
		provisional: make(map[string]*reported)}
	t.OnSaved = d.recordAtOnce
	t.OnRemoved = d.forgetProvisional
	return d
}

// reportFirst shrinks, saves and prints the first unexpected failure.
func (d *driver) reportFirst(ctx context.Context, l result.Located) {
	d.awaitsFirst = false
	d.triage.First(ctx, l)
	d.OnFirst(l.FirstReport())
	l.IsPrinted = true
	d.Watcher.Changed()
}

// draft saves the case of a failure during the hunt, which may be killed hours before its triage.
func (d *driver) draft(ctx context.Context, l result.Located) {
	d.triage.Draft(ctx, l)
	if l.Case != "" {
		d.Drafted = append(d.Drafted, l)
		d.Watcher.Changed()
	}
}

// resolveDrafts removes the drafts of Drafted, except those that the triage has not replaced.
func (d *driver) resolveDrafts() {
	drafted := d.Drafted
	d.Drafted = nil
	for _, l := range drafted {
		d.triage.ResolveDraft(l)
	}
}

// unwatched is the [huntWatcher] that does nothing.
type unwatched struct{ triage.Unwatched }

func (unwatched) Hunting(string, *HuntOptions) func() { return func() {} }
func (unwatched) Pausing() func()                     { return func() {} }
