package drive

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"
	"time"

	"schism/checker"
	"schism/scenarios/harness"
	"schism/scenarios/internal/failure/corpus"
	"schism/scenarios/internal/faults/classify"
	"schism/scenarios/internal/faults/ranges"
	"schism/scenarios/internal/hunt"
	"schism/scenarios/internal/hunt/huntreport"
	"schism/scenarios/internal/hunt/result"
	"schism/scenarios/internal/hunt/triage"
	"schism/scenarios/internal/observe/cover"
	"schism/scenarios/internal/observe/expense"
	"schism/scenarios/internal/observe/proofs"
	"schism/scenarios/internal/plans/usual"
	"schism/scenarios/tool/ending"
	"schism/scenarios/tool/inflight"
)

// HuntOptions configures [HuntAll].
type HuntOptions struct {
	// Seeds are the seeds with which every scenario is run.
	Seeds harness.Seeds
	// SweepsOneSeed gives only the first of Seeds to a scenario whose faults have a range.
	SweepsOneSeed bool
	// Time bounds the hunt in real time; 0 is no bound. It begins no further seed, and cuts no run or sweep short.
	Time time.Duration
	// Workers is the number of runs at once; 0 is one for each processor.
	Workers int
	// KeepGoing continues the hunt after a failure.
	KeepGoing bool
	// ExpectMutants treats the violations that a mutant must cause as expected: they do not stop the hunt. A mutant
	// is run until one is found. If there is none in [huntreport.MutantRuns] runs, the mutant counts as missed,
	// which is a failure.
	ExpectMutants bool
	// Coverage counts which faults hit which states of the systems.
	Coverage bool
	// CodeCoverage counts the statements that the servers of whole programs run, in HuntReport.Code. The programs are
	// built again with counters before Time begins; HuntAll panics if that fails.
	CodeCoverage bool
	// Progress, if not nil, is called after every run. done is the number of runs that are finished or not needed any
	// more, all the number of all runs, and soFar the results so far. Calls do not overlap.
	Progress func(done, all int, soFar *huntreport.HuntReport)
	// ShareTime gives each scenario a share of the workers' time, by Scenario.Weight, instead of the same number of
	// seeds. It is for hunts that Time ends. Each scenario runs its seeds in order, but how far it gets depends on the
	// machine. So does the failure that ends the hunt, if several scenarios fail.
	ShareTime bool
	// Shard limits the hunt to one part of the work; the zero value is all of it. The shards divide the seeds of each
	// scenario. An expected mutant, whose runs end at its first finding, belongs to one shard with all its seeds
	// instead, and the reports of the other shards leave it out. So the shards add up to the unsharded hunt.
	Shard harness.Shard
	// NoRepeat treats the first run of each scenario like any other, of which one in 50 is repeated. It is for small
	// parts of a larger hunt.
	NoRepeat bool
	// Warnings, if not nil, gets the warnings of the trial runs; see [schism/scenarios.Table.Try].
	Warnings io.Writer

	// ofCommit is not zero if Seeds are that part of the seeds of a commit; see [HuntOptions.reseed].
	ofCommit harness.Shard
	// onFailure, if not nil, gets the first counted run of each kind of new violation, up to triage.MaxFindings. The
	// hunt pauses during the call.
	onFailure func(*harness.Scenario, huntreport.Sample)
	// test is Plan.Test.
	test *Test
	// steering is nil unless the hunt looks behind its frequent bugs.
	steering *steering
	// runTimes, if not nil, gets the real time of each failing run. The report cannot hold it, since equal hunts must
	// have equal samples.
	runTimes map[triage.RunKey]time.Duration
	// netTimes, if not nil, gets the real time of each scenario's runs, without repetitions and preparations.
	netTimes map[string]time.Duration
}

// HuntAll implements [schism/scenarios.HuntAll].
func HuntAll(ctx context.Context, all []*harness.Scenario, o HuntOptions) *huntreport.HuntReport {
	if o.CodeCoverage {
		if err := harness.PrepareCodeCoverage(all...); err != nil && err != harness.ErrNoPrograms {
			panic("HuntAll with CodeCoverage: " + err.Error())
		}
	}
	t := &huntTotals{all: all, o: &o, sums: huntreport.EmptySummaries(all), spent: make([]time.Duration, len(all)),
		covered: harness.NewCoverage(all), sampled: make(map[huntreport.Finding][]result.Faults)}
	outcome := t.run(ctx)
	isCancelled := errors.Is(ctx.Err(), context.Canceled)
	if isCancelled && t.hasAborted { // the interrupt has left out part of a run, even if that was the last one
		outcome.Interrupted = true
	}
	r := t.report(outcome)
	if r.Interrupted && isCancelled {
		r.End = ending.Interrupt
	}
	return r
}

// isOfCI reports whether the subcommand ci has chosen the seeds.
func (o *HuntOptions) isOfCI() bool { return o.ofCommit != harness.Shard{} }

// SeriesOf returns a range of seeds in the form of package hunt.
func SeriesOf(s harness.Seeds) hunt.Seeds {
	return hunt.Seeds{First: s.First, Step: max(s.Step, 1), Count: s.Count()}
}

// entries returns the scenarios as the entries of a hunt.
func (o *HuntOptions) entries(ctx context.Context, all []*harness.Scenario) []hunt.Entry[*scenarioRun] {
	entries := make([]hunt.Entry[*scenarioRun], len(all))
	repeatsFirst := o.repeatsFirst(all)
	groups := trialGroups(all)
	for i, s := range all {
		subject := scenarioSubject{s: s, o: o, ctx: ctx}
		if o.isOfCI() && s.System.Protocol.Goroutines { // hunt lists each failing seed, so it must prove each
			subject.precedents = newPrecedents()
		}
		entries[i] = hunt.Entry[*scenarioRun]{Subject: subject, Weight: s.Weight,
			WeightAfter: usual.WeightOfLines(s), IsIndivisible: o.ExpectMutants && s.Mutant(),
			RepeatsFirst: repeatsFirst[i],
			Reseed:       o.reseed(s), StartsSlowly: harness.ToolsOf(s).Lines != nil, Group: groups[i]}
		if harness.ChangesOf(s).Row != "" {
			entries[i].RowOf = s.Name
		}
		// ci has left out the duplicates already, except those that the user has named.
		if o.ShareTime && !o.isOfCI() && usual.Duplicated(s, all) != nil {
			entries[i].MaxRuns = 1 // its time is better spent on other plans
		}
	}
	return entries
}

// trialGroups returns the hunt.Entry.Group of each scenario, which numbers the clusters of whole programs from 0. The
// scenarios of a cluster share one trial. It must use the first of them, whichever has the first run, so that its
// message does not depend on the weights.
func trialGroups(all []*harness.Scenario) []int {
	groups := make([]int, len(all))
	var clusters []*harness.Provocation
	for i, s := range all {
		p := &s.System.Protocol
		if !p.Goroutines || len(p.Provocations) == 0 {
			continue
		}
		// The functions System.Trial cannot be compared, but the copies of a cluster's system also share this slice.
		cluster := &p.Provocations[0]
		if !slices.Contains(clusters, cluster) {
			clusters = append(clusters, cluster)
		}
		groups[i] = slices.Index(clusters, cluster)
	}
	return groups
}

// reseed returns the hunt.Entry.Reseed of a scenario. It is nil unless s is every-line and a commit has chosen the
// seeds. The shards take the commit's seeds in turn, so they also divide the first round of its crashes.
func (o *HuntOptions) reseed(s *harness.Scenario) func(seed uint64) uint64 {
	lines := harness.ToolsOf(s).Lines
	if lines == nil || !o.isOfCI() || s.Mutant() {
		return nil
	}
	first := o.Seeds.First - uint64(o.ofCommit.Index-1)
	return func(seed uint64) (own uint64) {
		// The first call makes the runs that list the lines.
		inflight.Do(inflight.Run{Scenario: s.Name, Seed: seed}, func() { own = lines().Seed(first, seed-first) })
		return own
	}
}

// RepeatedPrograms is the number of the scenarios of whole programs that repeat their first run.
const RepeatedPrograms = 2

// repeatsFirst reports for each scenario whether the hunt repeats its first run. A whole program has about one run in a
// second, so a hunt of a minute would spend a third of its time on these repetitions. Its scenarios share the program,
// which is the likely source of a difference, so a hunt repeats only two of them. It takes the last ones, which have
// the most faults in [schism/scenarios.Usual]. But it spares the heavy ones if it can, since a repetition uses up their
// share of time.
func (o *HuntOptions) repeatsFirst(all []*harness.Scenario) []bool {
	first := make([]bool, len(all))
	if o.NoRepeat {
		return first
	}

	heaviest := 0
	for _, s := range all {
		heaviest = max(heaviest, s.Weight)
	}
	var light, heavy []int
	for i, s := range slices.Backward(all) {
		switch {
		case !s.System.Protocol.Goroutines:
			first[i] = true
		case 2*s.Weight > heaviest:
			heavy = append(heavy, i)
		default:
			light = append(light, i)
		}
	}
	for place, i := range slices.Concat(light, heavy) {
		first[i] = place < RepeatedPrograms
	}
	return first
}

// scenarioSubject is a scenario in a call of [HuntAll].
type scenarioSubject struct {
	s *harness.Scenario
	o *HuntOptions
	// ctx is that of the call. The context of a run ends with o.Time, and then would not show a later interrupt.
	ctx        context.Context
	precedents *precedents
}

// Name implements [hunt.Subject].
func (s scenarioSubject) Name() string { return harness.KeyOf(s.s) }

// Preflight implements [hunt.Subject].
func (s scenarioSubject) Preflight(context.Context) error {
	if err := harness.CheckBuiltInPlan(s.s); err != nil {
		return err
	}
	return Try(cmp.Or(s.o.Warnings, io.Discard), s.s)
}

// NewRunner implements [hunt.Subject].
func (s scenarioSubject) NewRunner() hunt.Runner[*scenarioRun] {
	runners := map[classify.Kinds]*harness.Runner{0: harness.NewRunner(s.s)}
	var omitted classify.Kinds
	var last *scenarioRun
	return func(_ context.Context, job hunt.Job) (*scenarioRun, uint64) {
		isRepetition := last != nil && last.sum.FirstSeed == job.Seed
		if !isRepetition {
			omitted = s.o.steering.begin(harness.KeyOf(s.s), job.Seed)
		}
		if runners[omitted] == nil {
			runners[omitted] = harness.NewRunner(harness.Without(s.s, omitted))
		}

		var r *harness.Report
		o := s.options(job)
		flight := inflight.Run{Scenario: harness.KeyOf(s.s), Seed: job.Seed, Without: omitted.Words()}
		flight.Name = huntreport.NameIn(s.s, &huntreport.Finding{Seed: job.Seed, Without: flight.Without})
		if s.o.test != nil {
			flight = s.o.test.Flight(job.Seed)
			o.NoDigest = o.NoDigest && !s.s.System.Protocol.Goroutines // their runs cost too much to repeat
		}
		run := s.precedents.run(job.Number, func(wait *proofs.Wait) *scenarioRun {
			o.Wait = wait
			start := time.Now()
			inflight.Do(flight, func() { r = runners[omitted].Run(job.Seed, o) })
			if s.o.test != nil && o.NoDigest && failsTest(r) {
				inflight.Do(flight, func() { r = s.withDigest(r, o) })
			}
			made := newScenarioRun(r, FindingOf(r, s.o.ExpectMutants))
			made.name = flight.Name
			made.spent = time.Since(start)
			return made
		})
		if !isRepetition || !isAborted(r) || last.violations == nil { // a violation stands without its repetition
			last = run
			if last.finding == nil && s.o.steering != nil {
				last.faults = corpus.FaultsOf(r)
			}
		}
		return last, DigestOf(r)
	}
}

// options returns those of the run of a job.
func (s scenarioSubject) options(job hunt.Job) harness.Options {
	o := harness.Options{Coverage: s.o.Coverage, CodeCoverage: s.o.CodeCoverage, Audit: true, NoDigest: !job.IsRepeated}
	if s.s.System.Protocol.Goroutines { // a run of machines is short
		o.Watch = expense.AbortOnInterrupt(s.ctx)
	}
	return o
}

// failsTest reports whether a run ends the hunt of a Go test.
func failsTest(r *harness.Report) bool {
	f := FindingOf(r, false)
	return f != nil && !f.Known
}

// withDigest repeats a failing run for its digest, which the test prints. Other runs do without one, since it formats
// each message of most users' machines. If the failure does not repeat, the first report stands.
func (s scenarioSubject) withDigest(r *harness.Report, o harness.Options) *harness.Report {
	o.NoDigest = false
	if again := s.s.Run(r.Seed, o); again.ID() == r.ID() {
		return again
	}
	return r
}

// DigestOf returns the digest with which a hunt compares the repetition of a run.
func DigestOf(r *harness.Report) uint64 {
	if isAborted(r) {
		return hunt.Aborted
	}
	return uint64(r.Digest)
}

// isAborted reports whether a run was interrupted, or was too expensive to complete.
func isAborted(r *harness.Report) bool {
	return slices.ContainsFunc(r.Judgements, func(j harness.Judgement) bool { return j.Name == expense.AbortID })
}

// FindingOf returns the finding for a run with a violation or without a verdict, nil for a valid run.
func FindingOf(r *harness.Report, expectMutants bool) *huntreport.Finding {
	f := &huntreport.Finding{Scenario: harness.KeyOf(r.Scenario), Seed: r.Seed}
	switch r.Verdict {
	case checker.Valid:
		return nil
	case checker.Unknown:
		f.ID = harness.UnknownID
		f.Reason = r.Reasons()
	default:
		f.ID = r.Violations[0].ID
		f.Expected = expectMutants && r.Scenario.Found(r)
		if r.Known != nil && !f.Expected {
			return huntreport.KnownFinding(r)
		}
		if !f.Expected {
			f.Subkind = r.Violations[0].Subkind
			f.Place = r.Violations[0].Place
		}
	}
	return f
}

// warned holds the warnings that this process has printed.
var warned sync.Map

// Try implements [schism/scenarios.Table.Try].
func Try(w io.Writer, all ...*harness.Scenario) error {
	for _, s := range all {
		if s.System.Trial == nil || s.Mutant() {
			continue
		}
		warnings, err := s.System.Trial(s)
		if err != nil {
			return err
		}
		for _, text := range warnings {
			warnOnce(w, text)
		}
	}
	return nil
}

// warnOnce writes a warning to w, unless it is "" or this process has already printed it.
func warnOnce(w io.Writer, text string) {
	if w == nil || w == io.Discard || text == "" { // a later hunt may still print it
		return
	}
	if _, seen := warned.LoadOrStore(text, true); !seen {
		fmt.Fprintf(w, "\nWARNING: %s\n\n", strings.ReplaceAll(text, "\n", "\n  "))
	}
}

// scenarioRun is the result of a run in a call of [HuntAll].
type scenarioRun struct {
	// name is the inflight.Run.Name of the run.
	name string
	// report is kept only until the hunt has decided on the run, unless it fails a Go test. Its hits are packed then.
	report  *harness.Report
	hits    []harness.PackedHit
	finding *huntreport.Finding
	sum     *huntreport.HuntSummary
	code    *cover.Profile
	// faults is set only for a run with a finding, and for the steering.
	faults result.Faults
	// violations holds the lines of the report on the violations, if the finding is a new one of them.
	violations []string
	// further holds the kinds of those violations, except that of the finding.
	further []result.Kind
	// isPresumed is set if the finding is that of an earlier run; see [precedents].
	isPresumed bool
	// spent is the real time of the run, without that of its repetition.
	spent time.Duration
	// cell is set for a run of a sweep.
	cell ranges.Result
}

// newScenarioRun returns the result of the run r, whose finding is f or nil.
func newScenarioRun(r *harness.Report, f *huntreport.Finding) *scenarioRun {
	run := &scenarioRun{report: r, finding: f, code: harness.ProfileOf(r)}
	if f != nil {
		changes := harness.ChangesOf(r.Scenario)
		f.Without = changes.Without.Words()
		f.Line = changes.Line
		if changes.Row != "" || f.Line != "" {
			f.Flags = strings.TrimSpace(changes.CommandSuffix())
		}
		run.faults = corpus.FaultsOf(r)
		if f.ID == r.ID() && !f.Known && !f.Expected {
			run.violations = harness.BriefOf(r, nil).Violations
			run.further = corpus.FurtherViolations(r, nil)
		}
	}
	run.sum = huntreport.SummaryOf(r, r.Seed, f) // it copies the finding, which must be complete
	return run
}

// finishRun implements hunt.Hunt.Finish. It records the run at once, since the process may be killed during a pause.
func finishRun(result *hunt.Result[*scenarioRun]) {
	if result.Differs {
		r := result.Value.report
		differs := &huntreport.Finding{Scenario: harness.KeyOf(r.Scenario), Seed: r.Seed, ID: harness.NotDeterministic}
		result.Value = newScenarioRun(r, differs)
		result.Value.cell.Outcome = ranges.NoVerdict
	}
	result.Value.record()
}

// record passes the run to the supervisor of this process, if there is one.
func (run *scenarioRun) record() {
	switch f := run.finding; {
	case f == nil || f.Expected:
		inflight.Passed(inflight.Run{Scenario: run.sum.Scenario})
	case f.Known:
		inflight.Passed(inflight.Run{Scenario: f.Scenario, Seed: f.Seed, Violation: f.ID})
	default:
		inflight.Found(inflight.Run{Scenario: f.Scenario, Seed: f.Seed, Violation: f.ID, Subkind: f.Subkind,
			Name: run.name, Without: f.Without, Line: f.Line, Place: f.Place,
			Detail: f.Reason + strings.Join(run.violations, "\nVIOLATION ")})
	}
}
