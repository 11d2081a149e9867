package steps

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"schism/checker"
	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/inflight"
	"schism/scenarios/internal/testconfig"
	"schism/sim/printable"
)

// session is one call of Start, Run or Check. It judges the runs, and reports on them.
type session struct {
	testconfig.Config
	t        testing.TB
	scenario *scenarios.Scenario
	began    time.Time
	// flight describes the test to the watcher, and has the command that runs it.
	flight inflight.Run
	// keep has a violation shrunk, saved and printed after the test.
	keep func(*scenarios.Case, *scenarios.Report)

	// valid and known count the judged runs by their results.
	valid, known int
	audits       harness.Audits
	notices      []string
	// violation names the one that has ended the session, or is "".
	violation string
	// failed is the latest run that has failed an assertion or has no verdict, or nil. lacksVerdict is set in the
	// second case.
	failed       *run
	lacksVerdict bool
}

func newSession(t testing.TB, s *scenarios.Scenario, pkg string, options []scenarios.Option) *session {
	t.Helper()
	inPackage := func(c *testconfig.Config) { c.Package = pkg }
	options = append(slices.Clip(options), inPackage, scenarios.WithScenarios(s))
	e := &session{t: t, scenario: s, keep: scenarios.TellLast(t, options...)}
	e.flight = inflight.Run{Scenario: s.Name, Test: inflight.TestPattern(t.Name()),
		Command: inflight.GoTest(pkg, t.Name())}

	e.Seeds = scenarios.Seeds{First: 1, Last: 1}
	for _, apply := range options {
		apply(&e.Config)
	}
	if err := e.ReadEnvironment(); err != nil {
		t.Fatal(err)
	}
	if e.Seeds.Count() == 0 {
		t.Fatal("the options name no seed")
	}
	if err := (scenarios.Table{s}).Try(os.Stderr); err != nil {
		t.Fatal(err)
	}
	e.began = time.Now()
	return e
}

// isOver reports whether the session makes no further run. The time limit does not end rapid's shrinking.
func (e *session) isOver() bool {
	isLate := e.Time > 0 && time.Since(e.began) > e.Time && e.valid > 0 && e.failed == nil
	return e.violation != "" || isLate
}

func (e *session) newRun(t rapid.TB, seed uint64) *run {
	t.Helper()
	live, err := harness.NewRunner(e.scenario).Host.StartLive(e.scenario, seed)
	if err != nil {
		t.Fatal(err)
	}
	r := &run{t: t, flight: e.flight, live: live}
	r.flight.Seed = seed
	return r
}

// abandoned is the value of the panic that ends the steps of Run or Check after a violation.
type abandoned struct{}

// try makes and judges one run of Run or Check.
func (e *session) try(t rapid.TB, seed uint64, test func(*Cluster)) {
	t.Helper()
	r := e.newRun(t, seed)
	isAbandoned := false
	r.abandon = func() {
		isAbandoned = true
		panic(abandoned{})
	}

	isComplete := false
	defer func() {
		t.Helper()
		if isAbandoned { // rapid tells its own panics apart by their stacks, so they must pass untouched
			_ = recover()
		}
		r.close()
		switch {
		case e.failed != nil && t.Failed(): // rapid is shrinking, and needs only the assertions
			e.failed = r
		case (e.failed == nil || e.lacksVerdict) && (isComplete || isAbandoned || t.Failed() || e.t.Skipped()):
			e.judge(r)
		case t == e.t: // the test of Run has panicked; under Check, rapid reports that
			t.Fail()
			e.failed = r
		}
	}()

	r.startUp(e.scenario)
	test(&Cluster{run: r})
	r.awaitTasks()
	isComplete = true
}

// judge makes the final checks of a closed run.
func (e *session) judge(r *run) {
	r.t.Helper()
	hasFailed := r.t.Failed()
	if hasFailed {
		e.failed = r
	}

	c, report, err := r.judge(harness.Options{Audit: true})
	if err == nil && report.Verdict == checker.Unknown && !hasFailed {
		err = c.Unknown(report)
	}
	switch {
	case err != nil:
		e.failed = r
		e.lacksVerdict = true
		r.t.Error(printable.Log(err.Error()))
	case report.Known != nil:
		e.known++
		e.notice("a run has had the known finding " + report.ID() + ": " + report.Known.Reason)
	case report.Verdict == checker.Invalid:
		e.violation = c.Name() + " has the violation " + report.ID()
		e.failed = nil
		e.keep(c, report)
	case !hasFailed:
		e.valid++
		e.audits.Add(report.Audits)
		if report.NotJudged {
			e.notice("the system has no judge, so only the test has checked the answers")
		}
		for _, text := range report.Notices {
			e.notice(text)
		}
	}
}

// maxNotices bounds the notices in the log, since those of drawn steps differ from run to run.
const maxNotices = 5

func (e *session) notice(text string) {
	if len(e.notices) < maxNotices && !slices.Contains(e.notices, text) {
		e.notices = append(e.notices, text)
	}
}

// commandFor returns the command that repeats a run of Start or Run. r may be nil.
func (e *session) commandFor(r *run) string {
	if r == nil {
		return ""
	}
	return fmt.Sprintf("SCHISM_SEED=%d %s", r.flight.Seed, e.flight.Command)
}

// conclude logs the result, and fails the test if a run has not passed. The command repeats e.failed.
func (e *session) conclude(command string) {
	e.t.Helper()
	if e.violation != "" {
		e.t.Error(printable.Log(e.violation))
	}
	if e.failed != nil {
		e.t.Logf("%s\nrepeat   %s", printable.Log(e.timeline(e.failed)), command)
	}
	if e.t.Failed() {
		return
	}

	for _, text := range e.notices {
		e.t.Log("notice:", printable.Log(text))
	}
	if e.valid == 0 && e.known > 0 {
		e.t.Skip("every run has had a known finding")
	}
	e.t.Log(e.summary())
}

// summary returns the line about a session that has passed.
func (e *session) summary() string {
	text := printable.Count(e.valid, "valid run") + " of " + e.scenario.Name
	if e.known > 0 {
		text += fmt.Sprintf(", and %d with a known finding", e.known)
	}
	if e.audits.Histories > 0 {
		text += "; " + e.audits.String()
	}
	if e.audits.Confirmed < e.audits.Histories {
		text += "; it could not finish the rest, or was not asked, so only schism's own judges have passed those"
	}
	return text
}

// maxMoments is the number of lines of a timeline. The last ones matter most.
const maxMoments = 200

// timeline returns the events of a closed run, up to its last step.
func (e *session) timeline(r *run) string {
	c, report, err := r.judge(harness.Options{Story: true})
	if err != nil {
		return "there is no timeline, since the run could not be repeated"
	}
	moments := slices.DeleteFunc(report.Moments, func(m harness.TimelineEvent) bool { return m.At > r.live.Now() })

	lines := []string{"the timeline of " + c.Name() + ":"}
	if omitted := len(moments) - maxMoments; omitted > 0 {
		lines = append(lines, "  … "+printable.Count(omitted, "earlier moment")+" left out …")
		moments = moments[omitted:]
	}
	answers := ""
	for _, m := range moments {
		lines = append(lines, fmt.Sprintf("  t=%-11s %s", m.At, m.Text))
		if m.Kind == harness.MomentAnswer {
			answers += m.Text + "\n"
		}
	}
	notation := report.Scenario.System.Protocol.Guide(answers, "")
	return strings.TrimSuffix(strings.Join(lines, "\n")+"\n"+notation, "\n")
}
