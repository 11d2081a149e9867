package scenarios

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"slices"
	"sync"
	"testing"
	"time"

	"schism/scenarios/harness"
	"schism/scenarios/internal/cases/runname"
	"schism/scenarios/internal/failure/corpus"
	"schism/scenarios/internal/failure/pool"
	"schism/scenarios/internal/hunt/huntreport"
	"schism/scenarios/internal/hunt/testconfig"
	"schism/scenarios/internal/hunt/triage"
	"schism/scenarios/internal/plans/usual"
	"schism/scenarios/internal/process/collector"
	"schism/scenarios/tool/inflight"
	"schism/sim"
)

// TB has the methods of a test that [Hunt] needs. *testing.T has them.
type TB interface {
	Helper()
	Name() string
	Errorf(format string, args ...any)
	Fatalf(format string, args ...any)
}

// Option changes a setting of [Hunt].
type Option func(*testconfig.Config)

// WithSeeds sets the seeds of a hunt. The default is 1 to 100, or fewer if the system has a Cost. It is
// only 1 if the faults have a range.
func WithSeeds(seeds Seeds) Option {
	return func(c *testconfig.Config) { c.Seeds, c.SeedsGiven = seeds, true }
}

// WithShrinking sets the greatest number of runs with which a failing run is shrunk. The default is that of
// [ShrinkBudget]; 0 leaves the run as it is.
func WithShrinking(runs int) Option { return func(c *testconfig.Config) { c.ShrinkRuns = &runs } }

// WithAllCores makes a hunt use all processors, as limited by GOMAXPROCS. Its results stay the same: the lowest failing
// seed is reported, and only the runs up to it are counted. Runs must not share variables. Hunts that draw their cases
// from a generator ignore this option.
func WithAllCores() Option { return func(c *testconfig.Config) { c.AllCores = true } }

// WithArtifacts sets the directory for the cases of failing runs. The default is t.ArtifactDir under
// go test -artifacts, and otherwise the directory for temporary files.
func WithArtifacts(dir string) Option { return func(c *testconfig.Config) { c.Artifacts = dir } }

// testHunt is one call of [Hunt].
type testHunt struct {
	testconfig.Config
	t TB
	s *Scenario

	// testName is the name of t, whose methods a fuzz target must not call.
	testName string
	// test has the fields that all runs of the hunt have in common, for the watcher.
	test inflight.Run
	// sum adds up the runs so far.
	sum HuntSummary
	// code is nil unless the hunt counts statements. table, if not nil, adds up the hunts of a [HuntEach].
	code  *huntreport.CodeCoverage
	table *tableHunt
	// complete is set once each of Seeds has been run, with the scenario's own faults and workload.
	complete bool
	// isOutOfTime is set if the time limit has left out some of Seeds.
	isOutOfTime bool
	// report returns the message about the run that has failed; it is nil while none has.
	report func() string
	// unrepeatable is set if the run that has failed differs from its repetition.
	unrepeatable *huntreport.Finding
	// hasUncounted is set if sum does not count the runs truly, so that the hunt cannot word its verdict: a run has
	// ended with an error, or a fuzzer makes runs in other processes.
	hasUncounted bool
	// hasFailedCase is set if a saved case has failed, or is not checked.
	hasFailedCase bool
	// setupErr is the error of the environment variables or of the trial run.
	setupErr error
}

// Defaults of a hunt in a test.
const (
	defaultTestSeeds = 100
	leastTestSeeds   = 5
)

// Hunt is a property test: it runs s with one seed after the other. The first run that is not valid fails the test.
// Hunt then shrinks the run, saves it as a case in a file, and prints the steps that led to the failure, with a
// command that repeats it. After 30 runs or more, Hunt also fails if none has reached one of the marks in s.Want; those
// of a built-in scenario need 200. The first seed, and one in 50 of the others, is run twice, as in [HuntAll]; if the
// two runs differ, Hunt fails with the first event that does.
//
// A run that exits, overflows its stack or is stuck ends the test process. A second process of the test binary, the
// watcher, then prints the seed of that run, and the command that repeats it.
//
// Runs that prove nothing fail the test. Runs that match s.Known do not. Hunt logs
// them, the figures of the hunt, and what was not tested.
//
// Hunt first replays the cases of s in and below testdata/cases, both in the package's directory and in the current
// one, each in a subtest with the name of its file. That subtest fails unless the case is checked and fine, so also for
// one that is weakened, stale, unreadable or still open. The hunt follows either way. A system that is broken on
// purpose, or that claims less, needs its own name. The cases of other properties run without these, and their original
// runs must satisfy the property of s too.
//
// Environment variables override the options:
//
//	SCHISM_SEED       one seed, such as 7
//	SCHISM_SEEDS      a range of seeds, such as 1-500
//	SCHISM_RUNS       the number of seeds
//	SCHISM_SHARD      a share of the seeds, or of the runs of a sweep, such as 2/4
//	SCHISM_TIME       the longest real time, such as 10m
//	SCHISM_ARTIFACTS  the directory for cases
//	SCHISM_CASE       the file of a case, which is replayed instead
//	SCHISM_STRICT     1 insists on the digest of the regression case in SCHISM_CASE
//	SCHISM_SAVE       1 saves a replayed case again, with the result that it has now
//	SCHISM_GUARDS     with SCHISM_SAVE, the violation against which the case in SCHISM_CASE guards from now on
//	SCHISM_HANG       the real time after which a run that is stuck in one event is aborted; 30s by default
//	SCHISM_WATCH      0 starts no watcher
//
// SCHISM_COVERPROFILE names a file for the statement coverage of whole programs, summed over all hunts of the package.
// SCHISM_SEED has precedence over SCHISM_SEEDS, and SCHISM_SEEDS over SCHISM_RUNS.
//
// The case in SCHISM_CASE is checked as by [Replay], and its failure is printed with the timeline and the events. If it
// belongs to another scenario, the test is skipped.
func Hunt(t TB, s *Scenario, options ...Option) {
	t.Helper()
	h := &testHunt{t: t, s: s}
	h.Package = testconfig.CallingPackage()
	h.hunt(options)
}

// hunt is the body of [Hunt].
func (h *testHunt) hunt(options []Option) {
	h.t.Helper()
	s := h.s
	defer collector.Relax()()
	h.Seeds = Seeds{First: 1, Last: uint64(pool.ScaledRuns(s, defaultTestSeeds, leastTestSeeds))}
	h.IsSwept = harness.IsSwept(s)
	if h.IsSwept {
		h.Seeds.Last = 1
	}
	h.configure(options)
	if h.CaseFile != "" {
		h.cases().replayRequested(h.CaseFile, Table{s})
		return
	}
	h.guardCases(s)
	h.prepareCoverage()
	defer func() {
		h.t.Helper()
		if h.setupErr == nil {
			h.conclude()
		}
	}()
	if h.Search == nil || !h.search() {
		h.runSeeds()
	}
	if h.setupErr != nil {
		h.t.Fatalf("%v", h.setupErr)
	}
}

// HuntEach calls [Hunt] for each scenario of a table, in a subtest with the name of the scenario. It then logs the
// result of all of them together, with one entry for each finding, and writes it as a page if there is a failure. In a
// table of whole programs, it begins with the greatest Weight. Each failing subtest saves its case, but only the first
// of a finding prints the steps.
//
// Like the subcommand ci, HuntEach expects the planted bug of a scenario with Finds. That subtest passes once a run has
// found the bug, and fails if 200 runs have not.
func HuntEach(t *testing.T, table []*Scenario, options ...Option) {
	t.Helper()
	defer collector.Relax()() // otherwise a collection would follow each scenario
	config := testconfig.Config{Package: testconfig.CallingPackage()}
	total := &tableHunt{saved: make(map[string]*ResultFailure)}
	var hunted []*Scenario
	progress := tableProgress{w: os.Stderr, test: t.Name(), scenarios: len(table), start: time.Now()}
	for i, s := range usual.HeaviestProgramsFirst(table) {
		h := &testHunt{Config: config, s: s, table: total}
		passed := t.Run(s.Name, func(t *testing.T) {
			t.Helper()
			h.t = t
			if other := usual.Duplicated(s, hunted); other != nil {
				h.configure(options)
				h.guardCases(s)
				t.Skipf("with so few servers, it has the faults of %s", other.Name)
			}
			h.hunt(options)
			if h.Seeds.Count() > 1 && h.CaseFile == "" { // a replay may be meant for the duplicate
				hunted = append(hunted, s)
			}
		})
		if h.setupErr != nil || !passed && h.CaseFile != "" { // the other scenarios would repeat the message
			return
		}
		if !testing.Verbose() {
			progress.report(time.Now(), i+1, total.runs)
		}
	}
	total.conclude(t)
}

// configure applies the options, and then the environment.
func (h *testHunt) configure(options []Option) {
	h.t.Helper()
	for _, o := range options {
		o(&h.Config)
	}
	h.setupErr = h.ReadEnvironment()
	if h.setupErr != nil {
		h.t.Fatalf("%v", h.setupErr)
	}
	if h.table == nil || len(h.table.hunts) == 0 { // once is enough for a table
		for _, line := range testconfig.Warnings(os.Environ()) {
			logf(h.t, "%s", line)
		}
	}
	h.testName = h.t.Name()
	h.test = watchTest(h.t, h.Package)
}

// cases returns the test of h for its saved cases. A test in steps has no scenario in h.
func (h *testHunt) cases() *caseTest {
	return &caseTest{t: h.t, flight: h.test, drawsFaults: h.s != nil}
}

// guardCases checks the cases in [CasesDir] that belong to the given scenarios.
func (h *testHunt) guardCases(table ...*Scenario) {
	h.t.Helper()
	if !h.SkipsCases {
		h.hasFailedCase = h.cases().guard(table)
	}
}

// caseOf returns the run of a trial as a case.
func (h *testHunt) caseOf(trial testconfig.Trial) *Case {
	c := trial.Case
	if c == nil {
		c = DrawCase(h.s, trial.Seed, sim.NewSeeded(trial.Seed))
	}
	isOfSeed := !isNamesake(cmp.Or(h.s, c.Scenario)) && c.Name() == harness.NameOfSeed(c.Scenario, c.Seed)
	if h.NamesCases || isOfSeed {
		return c
	}
	return harness.NameAfterTest(c, h.nameOf(c.Scenario, trial))
}

// needsTest reports whether the runs of the hunt may differ from those that the name of its scenario stands for.
func (h *testHunt) needsTest() bool { return h.CaseOf != nil || isNamesake(h.s) }

// isNamesake reports whether s has the name of another scenario: of its original, or of a built-in one.
func isNamesake(s *Scenario) bool {
	isShadowed := func(builtIn *Scenario) bool { return builtIn.Name == s.Name && builtIn != s }
	return harness.IsNamesake(s) || slices.ContainsFunc(All, isShadowed)
}

// nameOf identifies the run of a trial of s by the test.
func (h *testHunt) nameOf(s *Scenario, trial testconfig.Trial) runname.InTest {
	return runname.InTest{Test: h.testName, Scenario: s.Name, Seed: trial.Seed, IsDrawn: trial.Drawn,
		RapidSeed: trial.RapidSeed}
}

// nameRunsIn makes a report name the runs of the hunt after its test, if they need it.
func (h *testHunt) nameRunsIn(r *HuntReport) {
	if h.needsTest() {
		areDrawn := h.CaseOf != nil && !h.SeedsGiven
		r.InTests = append(r.InTests, h.nameOf(h.s, testconfig.Trial{Drawn: areDrawn}))
	}
}

// keep shrinks and saves the case of a failure. So that the message is not lost, shrinking is aborted after a third of
// the time until the deadline of the test, and by an interrupt. The replay of a seed does not shrink an expensive run
// again. keep calls announce once the failure is on the disk, or before it saves a run that it does not shrink.
func (h *testHunt) keep(f *corpus.Failure, trial testconfig.Trial, announce func()) {
	c := h.caseOf(trial)
	runs := ShrinkBudget(c.Scenario).Runs
	if h.ShrinkRuns != nil {
		runs = *h.ShrinkRuns
	}
	isReplay := h.SeedsGiven && h.Seeds.First == h.Seeds.Last
	mayReuse := isReplay && h.ShrinkRuns == nil && pool.IsCostly(c.Scenario)
	triage.MakeDir(h.artifacts())
	run := h.flight(trial)
	run.Violation = f.Report.ID()
	interrupt := inflight.Interruptible(func(ctx context.Context) {
		if end, bounded := testconfig.Deadline(h.t); bounded {
			var cancel context.CancelFunc
			ctx, cancel = context.WithTimeout(ctx, max(time.Millisecond, time.Until(end)/3))
			defer cancel()
		}
		inflight.Do(run, func() {
			if mayReuse && corpus.ReuseSaved(f, c, h.artifacts(), Table{c.Scenario}.Find) {
				announce()
				return
			}
			corpus.KeepUntil(ctx, f, c, corpus.KeepOptions{Runs: runs, Dir: h.artifacts(), OnStart: announce})
		})
	})
	if interrupt != nil {
		fmt.Fprintf(os.Stderr, "schism: %s is interrupted\n%s", h.t.Name(), f)
		inflight.Raise(interrupt)
	}
}

// artifacts returns the directory for the cases of failures.
func (h *testHunt) artifacts() string { return h.ArtifactsOf(h.t) }

// CleanupTB has the methods of a test that [TellLast] needs. *testing.T has them.
type CleanupTB interface {
	TB
	Failed() bool
	Cleanup(func())
	Logf(format string, args ...any)
}

// WithScenarios names the scenarios whose cases [TellLast] replays for SCHISM_CASE, besides those in [All].
func WithScenarios(table ...*Scenario) Option { return func(c *testconfig.Config) { c.Table = table } }

// TellLast is for property tests that draw and run cases themselves; with rapid, package schism/scenarios/rapidtest
// does all of this. TellLast returns a function that the test must call with each failing case and its report. Once the
// test has failed, the last of these cases is shrunk, saved and printed as [Hunt] does it.
//
// TellLast obeys SCHISM_ARTIFACTS. With SCHISM_CASE it replays that case, and skips the rest of the test; a case of
// your own scenario needs [WithScenarios]. It guards the regression cases of those scenarios, as [Hunt] does.
func TellLast(t CleanupTB, options ...Option) func(*Case, *Report) {
	t.Helper()
	h := &testHunt{t: t}
	h.Package = testconfig.CallingPackage()
	h.configure(options)
	table := Table(h.Table)
	if h.CaseFile == "" {
		h.guardCases(table...)
	} else if !h.HasOneScenario {
		table = slices.Concat(table, All)
	}
	if test, canSkip := t.(skipper); h.CaseFile != "" && h.cases().replayRequested(h.CaseFile, table) && canSkip {
		test.Skipf("%s has passed; with SCHISM_CASE no other cases are drawn", h.CaseFile)
	}

	var last *corpus.Failure
	t.Cleanup(func() {
		t.Helper()
		if t.Failed() && last != nil {
			h.keep(last, testconfig.Trial{Case: last.Origin.First, Drawn: true}, func() {})
			t.Logf("\n%s", last)
		}
	})
	return func(c *Case, r *Report) {
		_, missing := Table(h.Table).Find(c.Scenario.Name) // an experiment has a copy of its scenario
		origin := corpus.Origin{First: c, NoReplay: missing != nil}
		last = &corpus.Failure{Report: r, Package: h.Package, Test: t.Name(), Origin: origin}
	}
}

// testProfile adds up the code coverage of all hunts of a test binary.
var testProfile struct {
	sync.Mutex
	huntreport.CodeCoverage
}

// prepareCoverage builds the programs with counters, if SCHISM_COVERPROFILE asks for them and there are any.
func (h *testHunt) prepareCoverage() {
	h.t.Helper()
	if h.CoverProfile == "" {
		return
	}
	switch err := harness.PrepareCodeCoverage(h.s); err {
	case harness.ErrNoPrograms:
	case nil:
		h.code = new(huntreport.CodeCoverage)
	default:
		h.t.Fatalf("SCHISM_COVERPROFILE: %v", err)
	}
}

// saveCoverage adds the code coverage of the hunt to the profile. It writes the file after each hunt, since no hunt can
// detect that it is the last one.
func (h *testHunt) saveCoverage() {
	h.t.Helper()
	if h.code == nil {
		return
	}
	testProfile.Lock()
	defer testProfile.Unlock()
	testProfile.Add(h.code)
	if err := testProfile.Save(h.CoverProfile); err != nil {
		h.t.Errorf("SCHISM_COVERPROFILE: %v", err)
	}
}
