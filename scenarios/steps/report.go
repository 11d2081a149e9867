package steps

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/internal/cases/experiment"
	"schism/scenarios/internal/cases/recorded"
	"schism/scenarios/internal/failure/corpus"
	"schism/scenarios/internal/hunt/huntreport"
	"schism/scenarios/internal/hunt/testconfig"
	"schism/scenarios/internal/hunt/triage"
	"schism/sim/printable"
)

// This file prints the result of a session.

// conclude logs the result after the last run, and fails the test if a run has not passed. The command repeats
// e.failed. A session without a valid run skips its test, since it has shown nothing.
func (e *session) conclude(command string) {
	e.t.Helper()
	if e.violation != nil {
		e.t.Error(printable.Log(e.violation.Name() + " fails"))
		if slices.ContainsFunc(e.violation.Settings, isShortWait) {
			e.t.Log("notice: this run has ended its wait after the recovery early; its seed alone gets the full " +
				"wait, which lacks the violation, so replay the case")
		}
		e.keep(e.violation, e.report)
	}
	if e.failed != nil {
		e.t.Logf("%s\nrepeat   %s", printable.Log(e.account(e.failed, command)), command)
	}
	if testconfig.HasFailed(e.t) {
		return
	}

	e.judgeTogether()
	if testconfig.HasFailed(e.t) {
		return
	}

	for _, text := range slices.Concat(e.idle.sentences(), e.plan.caveats(e.scenario), e.caveats, e.notices) {
		e.t.Log("notice:", printable.Log(text))
	}
	e.logChecksOff()

	switch {
	case e.valid > 0:
		e.t.Log(e.summary())
		e.keepPassed()
	case e.t.Failed(): // by a case, whose report package testing would lose if a cleanup skipped the test
	case e.unjudged > 0: // a panic has ended a run, and a skip would replace that panic
		e.t.Error("a run has ended before its final checks")
	case e.skipped > 0 && e.known > 0:
		e.t.Skip("every run was skipped, or has had a known finding")
	case e.skipped > 0:
		e.t.Skip("every run was skipped, and none has had a violation")
	case e.known > 0:
		e.t.Skip("every run has had a known finding")
	default:
		e.t.Skip("the flags of the test have left no run; see -run, -short and -rapid.checks")
	}
}

func isShortWait(s scenarios.Setting) bool { return s.Name == recorded.ShortWait && s.Value == "true" }

// judgeTogether fails the test for the reasons that no run shows alone.
func (e *session) judgeTogether() {
	e.t.Helper()
	reasons := e.idle.failures()
	if reason := huntreport.NoVerdictInSteps(e.scenario, &e.sum); reason != "" {
		reasons = append(reasons, reason)
	}
	for _, reason := range reasons {
		e.t.Error(printable.Log(e.scenario.Name + " has no verdict: " + reason))
	}

	// Each slow run is valid, so its seed alone would pass.
	hunt := huntreport.ReportOf(scenarios.Table{e.scenario}, []huntreport.HuntSummary{e.sum}, huntreport.MergeOptions{})
	if slow := hunt.Slow(); slow != nil {
		e.t.Error(printable.Log("\n" + huntreport.SlowLines(e.scenario, slow) + "again    " + e.commandOfAll()))
	}
}

// commandOfAll returns the command that repeats all runs of the session.
func (e *session) commandOfAll() string {
	if e.Seeds == e.ownSeeds || e.drawsSeeds { // the command has the range of drawn seeds already
		return e.flight.Command
	}
	return fmt.Sprintf("SCHISM_SEEDS=%v %s", e.Seeds, e.flight.Command)
}

// firstWithChecksOff maps a scenario with its list of checks that were off to the first test that has logged that list.
var firstWithChecksOff sync.Map

// logChecksOff logs the checks that were off. The tests of a system mostly share them, so only the first has the list.
func (e *session) logChecksOff() {
	e.t.Helper()
	first, _ := firstWithChecksOff.LoadOrStore(fmt.Sprint(e.scenario.Name, e.sum.ChecksOff), e.t.Name())
	if first != e.t.Name() && len(e.sum.ChecksOff) > 1 {
		e.t.Log("not checked: the same as in", first)
		return
	}
	for _, text := range e.sum.ChecksOff {
		e.t.Log("not checked:", printable.Log(text))
	}
}

// summary returns the line about a session that has passed.
func (e *session) summary() string {
	text := printable.Count(e.valid, "valid run") + " of " + e.scenario.Name
	if e.plan.injected > 0 {
		text += fmt.Sprintf(" with %d of its faults during the steps", e.plan.injected)
	} else if e.plan.exists {
		text += " without its faults during the steps"
	}
	if e.known > 0 {
		text += fmt.Sprintf(", and %d with a known finding", e.known)
	}
	if e.skipped > 0 {
		text += fmt.Sprintf(", and %d that the test has skipped", e.skipped)
	}
	if e.sum.Audits.Histories > 0 {
		text += "; " + e.sum.Audits.String()
	}
	if e.sum.Audits.Confirmed < e.sum.Audits.Histories {
		text += "; it could not finish the rest, or was not asked, so only schism's own judges have passed those"
	}
	return text
}

// account describes a closed run that has failed: its timeline, its faults without an effect, and its files.
func (e *session) account(r *run, command string) string {
	messages := &lastMessages{from: r.failedWait.from, to: r.failedWait.to}
	c, report, err := r.judge(harness.Options{Story: true, Watch: messages})
	if err != nil {
		return "there is no timeline, since the run could not be repeated"
	}
	lines := append([]string{"the timeline of " + c.Name() + ":"}, timeline(r, report)...)
	lines = append(lines, messages.lines()...)

	for _, text := range report.Notices {
		if text == experiment.NoLivingClient {
			lines = append(lines, "notice   "+text)
		}
	}
	if r.hasGuessedClaim {
		lines = append(lines, "notice   "+guessedClaim)
	}
	if report.Violation == nil { // otherwise the run has ended early, and later faults had no chance
		var idle idleFaults
		idle.add(r, report, true, false)
		for _, text := range idle.sentences() {
			lines = append(lines, "notice   "+text)
		}
	}

	folder := e.ArtifactsOf(e.t)
	c.Events = report.Events // a long run gets no picture
	if r.hasFailed {
		c.FailedIn = e.t.Name()
	}
	lines = append(lines, keepFiles(c, folder, command)...)
	return strings.Join(append(lines, e.keepFailedCase(c, folder)...), "\n")
}

// keepFiles writes the page of a run and the logs of its programs into a folder, and returns a line for each.
func keepFiles(c *scenarios.Case, folder, command string) (lines []string) {
	dir, err := filepath.Abs(folder)
	if err != nil {
		return []string{"no picture was kept: " + err.Error()}
	}
	triage.MakeDir(dir)
	stem := filepath.Join(dir, c.RunName()+"-steps")

	switch file, err := corpus.KeepReport(c, stem, command); {
	case err != nil:
		lines = append(lines, "no picture was kept: "+err.Error())
	case file != "":
		lines = append(lines, "picture  "+file)
	}

	switch logs, err := corpus.KeepAttachments(c, stem); {
	case err != nil:
		lines = append(lines, "no logs were kept: "+err.Error())
	case logs != "":
		lines = append(lines, "logs     "+logs)
	}
	return lines
}
