package steps

import (
	"errors"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"pgregory.net/rapid"

	"schism/checker"
	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/internal/cases/remark"
	"schism/scenarios/internal/cases/runname"
	"schism/scenarios/internal/faults/ranges"
	"schism/scenarios/internal/hunt"
	"schism/scenarios/internal/hunt/huntreport"
	"schism/scenarios/internal/hunt/testconfig"
	"schism/scenarios/internal/hunt/triage"
	"schism/scenarios/tool/inflight"
	"schism/sim/printable"
)

// session is one call of Start, Run or Check. It judges the runs, and adds up their results.
type session struct {
	testconfig.Config
	t        testing.TB
	scenario *scenarios.Scenario
	began    time.Time
	// startLive starts a run of scenario.
	startLive func(seed uint64, isBrief bool, of *ranges.Run) (live, error)
	// ownSeeds are the seeds without the environment variables.
	ownSeeds scenarios.Seeds
	// drawsSeeds is set under Check if no option or variable names the seeds.
	drawsSeeds bool
	// flight describes the test to the watcher, and has the command that runs it.
	flight inflight.Run
	// keep has a violation shrunk, saved and printed after the test.
	keep func(*scenarios.Case, *scenarios.Report)

	// mutex guards the fields below while the seeds of Run may end in parallel.
	mutex sync.Mutex
	// valid, known and skipped count the runs that have passed the final checks, by their results.
	valid, known, skipped int
	// unjudged counts the runs that have started, and have not had the final checks.
	unjudged int
	// sum adds up the valid and the known runs, as in a hunt. timed has the seeds whose deadlines it has counted.
	sum   huntreport.HuntSummary
	timed map[uint64]bool
	idle  idleFaults
	plan  planUse
	swept sweptSeeds
	// caveats show that the test may not do what it says. They precede the notices, which cannot crowd them out.
	caveats, notices []string
	// violation is the case of the violation that has ended the session, or nil. report is its report.
	violation *scenarios.Case
	report    *scenarios.Report
	// failed is the run that has failed an assertion or has no verdict, or nil.
	failed *run
	// draft stands for that run until its case is written.
	draft triage.DraftFile
	// passed is the case of the first valid run, or nil.
	passed *scenarios.Case
}

func newSession(t testing.TB, s *scenarios.Scenario, pkg string, options []scenarios.Option) *session {
	t.Helper()
	ofSteps := func(c *testconfig.Config) {
		c.Package = pkg
		c.NamesCases = true
		c.HasOneScenario = true
	}
	options = append(slices.Clip(options), ofSteps, scenarios.WithScenarios(s))
	e := &session{t: t, scenario: s, keep: scenarios.TellLast(t, options...), timed: map[uint64]bool{}}
	e.flight = inflight.Run{Scenario: s.Name, Test: inflight.TestPattern(t.Name()),
		Command: inflight.GoTest(pkg, t.Name())}

	e.Seeds = scenarios.Seeds{First: 1, Last: 1}
	for _, apply := range options {
		apply(&e.Config)
	}
	e.ownSeeds = e.Seeds
	if err := e.ReadEnvironment(); err != nil {
		t.Fatal(err)
	}
	if e.Seeds.Count() == 0 {
		t.Fatal("the options name no seed")
	}

	if harness.IsSwept(s) {
		t.Fatal("the faults of the scenario have a range; in steps, use During")
	}

	if e.CoverProfile != "" {
		e.caveat("SCHISM_COVERPROFILE covers only hunts, and lacks the runs of this test")
	}

	if e.StartsCold {
		cold := *s
		cold.DuringStartup = true
		e.scenario = &cold
	}

	var findings strings.Builder
	if err := (scenarios.Table{s}).Try(&findings); err != nil {
		t.Fatal(err)
	}
	if findings.Len() > 0 {
		t.Log(printable.Log(strings.TrimSpace(findings.String())))
	}

	start := new(harness.Runner).Host.LiveStarter(e.scenario)
	e.startLive = func(seed uint64, isBrief bool, of *ranges.Run) (live, error) { return start(seed, isBrief, of) }
	e.began = time.Now()
	return e
}

// isOver reports whether the session makes no further run, and gives a notice if the time limit is the reason. That
// limit does not end rapid's shrinking.
func (e *session) isOver() bool {
	e.mutex.Lock()
	defer e.mutex.Unlock()
	isLate := e.Time > 0 && time.Since(e.began) > e.Time && e.valid > 0 && e.failed == nil
	if isLate {
		e.caveat("the time limit has ended the search after " + printable.Count(e.valid, "valid run"))
	}
	return e.violation != nil || isLate
}

// fullWaitEvery is the number of seeds of which one has the full wait.
const fullWaitEvery = 8

// waitsFully reports whether a new run must keep the full wait after its recovery, although the system may show earlier
// that it has recovered. Some bugs need a long quiet time, such as a leader that resigns when idle. So the first run
// waits, which may be the only one, and so does one seed in eight.
//
// After a missed deadline all runs wait, since short ones would dilute the share of misses: a bug that shows in half of
// the full waits would show in 6 of 100 runs, which the baseline still allows. A run that overlaps an earlier one
// cannot know of its miss, so it waits too.
func (e *session) waitsFully(seed uint64) bool {
	isMissed := func(o huntreport.ObligationTally) bool { return o.SlowRuns > 0 }
	return e.valid == 0 || e.unjudged > 0 || slices.ContainsFunc(e.sum.Obligations, isMissed) ||
		hunt.IsOneIn(fullWaitEvery, e.scenario.Name, seed)
}

// newRun starts a run, of whose name the caller sets only the seeds. s is nil except under Run.
func (e *session) newRun(t rapid.TB, name runname.InTest, s *sweep) *run {
	t.Helper()
	e.mutex.Lock()
	isBrief := !e.waitsFully(name.Seed)
	e.unjudged++
	e.mutex.Unlock()

	var of *ranges.Run
	if s != nil && s.plan != nil {
		of = &s.plan.Runs[s.index]
	}
	live, err := e.startLive(name.Seed, isBrief, of)
	if err != nil {
		t.Fatal(err)
	}

	name.Test = e.t.Name()
	name.Scenario = e.scenario.Name
	r := &run{t: t, name: name, flight: e.flight, live: live, sweep: s, sites: map[int]site{}}
	r.flight.Seed = name.Seed
	r.flight.RapidSeed = name.RapidSeed
	r.flight.NeedsSeed = name.NeedsSeed
	r.flight.Name = name.String()
	return r
}

// judge makes the final checks of a closed run, and adds its result. It returns an error if the run has no verdict.
//
// A run that the test has skipped proves nothing, so it needs no verdict. But a violation in it is the system's,
// whether or not the test wants the run. Of runs that fail in parallel, the one with the lowest seed is reported.
func (e *session) judge(r *run) (hasViolation bool, err error) {
	c, report, err := r.judge(harness.Options{Audit: true, Coverage: true})
	if err == nil && report.Verdict == checker.Unknown && !r.hasFailed && !r.isSkipped {
		// Rapid compares the texts of failures, and only its first run has a seed, so the text must not name the run.
		err = errors.New("the run has no verdict: " + report.Reasons())
	}

	e.mutex.Lock()
	defer e.mutex.Unlock()
	e.unjudged--
	if err == nil && harness.AnswerOf(report) == harness.NewViolation {
		if e.violation == nil || c.Seed < e.violation.Seed {
			e.violation = c
			e.report = report
		}
		// The first commit in a scenario split-brain is a violation already, and its shrunk case has none of the steps.
		if r.hasFailed && e.scenario.System.Protocol.Deployment.PastViolations {
			e.keepFailed(r)
		}
		return true, nil
	}

	switch {
	case err != nil || r.hasFailed:
		if r.hasFailed && c != nil {
			e.draftFailed(c)
		}
		e.keepFailed(r)
	case report.Known != nil:
		e.known++
		e.sum.Add(huntreport.SummaryOf(report, r.flight.Seed, huntreport.KnownFinding(report)))
		e.idle.add(r, report, false, false)
		e.notice("a run has had the known finding " + report.ID() + ": " + report.Known.Reason)
	case r.isSkipped:
		e.skipped++
		e.idle.add(r, report, false, false)
	default:
		e.addValid(r, c, report)
	}
	return false, err
}

// keepFailed records a run whose timeline the test should print.
func (e *session) keepFailed(r *run) {
	if e.failed == nil || r.flight.Seed < e.failed.flight.Seed {
		e.failed = r
	}
}

// addValid adds a run that has passed.
func (e *session) addValid(r *run, c *scenarios.Case, report *scenarios.Report) {
	if e.valid == 0 {
		e.passed = c
	}
	e.valid++

	// The rules for deadlines and for idle faults need independent runs. Check repeats its seeds if it has few. One
	// slow seed would then count as many slow runs, and one in which n2 leads as many ignored provocations of n2.
	isRepeated := e.timed[r.flight.Seed]
	sum := huntreport.SummaryOf(report, r.flight.Seed, nil)
	if isRepeated {
		sum.Obligations = nil
	}
	e.timed[r.flight.Seed] = true
	e.sum.Add(sum)

	e.idle.add(r, report, true, isRepeated)
	e.plan.add(r)
	if r.hasGuessedClaim {
		e.caveat(guessedClaim)
	}
	if report.NotJudged {
		e.notice("the system has no judge, so only the test has checked the answers")
	}
	for _, notice := range harness.NoticesIn(report) {
		switch text := notice.Subject; {
		case notice.Kind == remark.MayHideLoss:
			e.caveat(text)
		case notice.Kind == remark.UnknownLeader: // e.idle names the fault
		case notice.Kind != remark.GuessedLeader:
			e.notice(text)
		case len(e.idle.guesses()) == 0: // only a trigger has had the role, so no other notice names the guess
			e.caveat(text)
		}
	}
}

// maxNotices bounds the notices of one kind, since those of drawn steps differ from run to run.
const maxNotices = 5

func (e *session) notice(text string) {
	if len(e.notices) < maxNotices && !slices.Contains(e.notices, text) {
		e.notices = append(e.notices, text)
	}
}

func (e *session) caveat(text string) {
	if len(e.caveats) < maxNotices && !slices.Contains(e.caveats, text) {
		e.caveats = append(e.caveats, text)
	}
}
