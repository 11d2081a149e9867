package scenarios

import (
	"cmp"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"schism/checker"
	"schism/scenarios/harness"
	"schism/scenarios/internal/cases/recorded"
	"schism/scenarios/internal/failure/corpus"
	"schism/scenarios/internal/hunt/drive"
	"schism/scenarios/internal/hunt/huntreport"
	"schism/scenarios/internal/hunt/result"
	"schism/scenarios/internal/hunt/testconfig"
	"schism/sim/printable"
)

// This file ends a [Hunt] and a [HuntEach]: it logs their results, and fails the test.

// conclude logs the result of the hunt. It fails the test if a run has failed, the runs prove nothing, a mark was not
// reached, or too many runs were slow.
func (h *testHunt) conclude() {
	h.t.Helper()
	r := reportOfTests(h)
	h.saveCoverage()
	reason := r.Tallies[0].NoVerdict
	if h.table != nil { // the result of the table covers what concerns the whole system
		reason = huntreport.NoVerdict(&r.Tallies[0], &h.sum)
		r.Tallies[0].NoVerdict = reason
		r.ChecksOff = nil
		r.Notices = nil
		r.Summaries[0].Losses = nil
		r.Summaries[0].Checked = nil
		h.table.add(h)
	} else {
		r.Code = h.code // the functions that one scenario of many has not reached are of no interest
	}
	res := r.Result(huntreport.ResultOptions{})
	text := res.Notes() + res.Gaps()
	if h.table != nil && h.report != nil && r.Runs > 0 {
		h.table.loggedGaps = append(h.table.loggedGaps, res.NotTested...)
	}
	if h.report == nil && reason == "" {
		text = res.Work() + text
	}
	isValid := huntreport.VerdictOf(res) == checker.Valid || r.Runs == 0 // a fuzzer makes its runs in other processes
	res.HasFailedTest = h.hasFailedCase
	slow := r.Slow()
	verdict := ""
	if h.table == nil && !h.hasUncounted { // a table has one verdict, after its last scenario
		verdict = res.Sentence()
	}
	if len(res.Claims) > 0 && h.report == nil && slow == nil { // otherwise the verdict follows the report
		text += verdict
	}
	if text != "" && r.Runs > 0 {
		logf(h.t, "%s", strings.TrimSuffix(text, "\n"))
	}
	switch {
	case h.report != nil:
		h.t.Fatalf("\n%s", printable.Log(h.report()+verdict))
	case isValid:
	case reason != "":
		h.t.Fatalf("%s has no verdict: %s", h.s.Name, reason)
	case slow != nil:
		h.t.Errorf("\n%s", printable.Log(h.slowFailure(slow)+verdict))
	case !h.hasUncounted:
		h.t.Errorf("%s", printable.Log(problemsOf(res)+res.Sentence()))
	}
}

// problemsOf returns a line for each failure of a result that no single run has, such as a mark that none has reached.
func problemsOf(res *Result) (text string) {
	for _, f := range res.Checks[0].Failures {
		if !f.HasSeed {
			text += f.Headline + "\n"
		}
	}
	return text
}

// failure shrinks and saves the failing run of a trial, and returns the message about it.
func (h *testHunt) failure(trial testconfig.Trial, r *Report) string {
	f := &corpus.Failure{Report: r, Package: h.Package, Test: h.t.Name(), Origin: corpus.Origin{First: trial.Case}}
	with := h.nameOf(h.s, trial).With()
	if !trial.Drawn {
		f.Origin.Seed = fmt.Sprint(trial.Seed)
	}
	if r.Verdict != checker.Invalid {
		return f.String()
	}
	next := "shrinking it"
	if h.ShrinkRuns != nil && *h.ShrinkRuns == 0 {
		next = "saving it"
	}
	if err := checkName(h.s.Name); err != nil {
		corpus.Note(f, "only go test can replay the case", err)
	}
	h.keep(f, trial, func() { fmt.Fprintf(os.Stderr, "schism: %s fails%s: %s; %s\n", f.Test, with, r.ID(), next) })
	if h.table != nil && h.report != nil { // the example of a slow hunt is a valid run, and so no finding
		return h.table.addFailure(h.s, f)
	}
	return f.String()
}

// tableHunt adds up the hunts of a [HuntEach].
type tableHunt struct {
	hunts []*testHunt
	runs  int
	// saved maps the names of scenarios to their failures that were saved.
	saved map[string]*ResultFailure
	// printed lists the scenarios whose subtests have printed the steps of their failures.
	printed []string
	// loggedGaps holds the lines on untested things that failed subtests have logged. The summary does not repeat them.
	loggedGaps []string
	// repeatedPrograms counts the scenarios of whole programs that have repeated their first run.
	repeatedPrograms int
}

// addFailure adds the saved failure of a scenario, and returns the message for its subtest. One bug often fails every
// scenario, so only the first failure of each finding has its steps.
func (t *tableHunt) addFailure(s *Scenario, f *corpus.Failure) string {
	saved := &ResultFailure{Status: result.Failed, Kind: corpus.KindOf(f.Report.Violations[0]), Runs: 1, HasSeed: true}
	f.Describe(saved)
	t.saved[s.Name] = saved

	for _, name := range t.printed {
		if saved.Case != "" && result.AreOneFinding(t.saved[name], saved) {
			short := saved.Account.WithoutSteps("see the similar failure of " + name)
			return printable.Log(short.String())
		}
	}
	if saved.Case != "" {
		t.printed = append(t.printed, s.Name)
	}
	return f.String()
}

// repeatsFirst reports whether the subtest of s repeats its first run, as in [HuntAll]. t may be nil.
func (t *tableHunt) repeatsFirst(s *Scenario) bool {
	if t == nil || !s.System.Protocol.Goroutines {
		return true
	}
	t.repeatedPrograms++
	return t.repeatedPrograms <= drive.RepeatedPrograms
}

// add adds a hunt whose runs are over.
func (t *tableHunt) add(h *testHunt) {
	t.runs += h.sum.Runs
	t.hunts = append(t.hunts, h)
}

// reportOfTests returns the report of hunts with the same options, whose runs are over.
func reportOfTests(hunts ...*testHunt) *HuntReport {
	var table Table
	var sums []HuntSummary
	o := huntreport.MergeOptions{ExpectMutants: hunts[0].expectsMutant(), HasOtherFaults: hunts[0].hasOtherFaults()}
	for _, h := range hunts {
		table = append(table, h.s)
		sums = append(sums, h.sum)
		o.Stopped = o.Stopped || !h.complete
		o.Interrupted = o.Interrupted || h.isOutOfTime
	}
	r := huntreport.ReportOf(table, sums, o)
	for _, h := range hunts {
		r.IsShard = r.IsShard || h.IsSwept && h.Shard.Of > 1
		h.nameRunsIn(r)
	}
	return r
}

// code returns the code coverage of the hunts so far, or nil if they count none.
func (t *tableHunt) code() (sum *huntreport.CodeCoverage) {
	for _, h := range t.hunts {
		if h.code != nil {
			sum = cmp.Or(sum, new(huntreport.CodeCoverage))
			sum.Add(h.code)
		}
	}
	return sum
}

// result returns the result of the report of the hunts, with the stories of the saved failures.
func (t *tableHunt) result(r *HuntReport) *Result {
	res := r.Result(huntreport.ResultOptions{})
	for i, c := range res.Checks {
		if h := t.hunts[i]; h.unrepeatable != nil { // the summary does not count that run
			c.Runs++
			c.Fail(huntreport.FailureOfFinding(h.unrepeatable, h.s, huntreport.NoCommand))
		}
		for _, f := range c.Failures {
			if saved := t.saved[c.Scenario]; saved != nil && f.Status == result.Failed && f.HasSeed {
				f.Headline = saved.Headline
				f.Command = saved.Command
				f.Story = saved.Story
			} else if f.HasSeed {
				f.Command = fmt.Sprintf("SCHISM_SEED=%d %s", f.Seed, t.hunts[i].test.Command)
			}
		}
	}
	return res
}

// conclude judges the runs of each system together, and logs the result of all hunts.
func (t *tableHunt) conclude(test *testing.T) {
	test.Helper()
	if t.runs == 0 {
		return
	}
	r := reportOfTests(t.hunts...)
	r.Code = t.code()
	for _, reason := range huntreport.ConcludeSystems(r) {
		test.Errorf("%s", reason)
	}
	res := t.result(r)
	res.Title = test.Name()
	res.HasFailedTest = test.Failed() // as with a saved case
	if len(t.saved) > 0 {
		if err := corpus.SaveIndex(res, corpus.Absolute(t.hunts[0].ArtifactsOf(test))); err != nil {
			test.Logf("no page was kept: %v", err)
		}
		res.Figures = nil // they would separate the reports from the verdict, and the page has them
		isLogged := func(gap string) bool { return slices.Contains(t.loggedGaps, gap) }
		res.NotTested = slices.DeleteFunc(res.NotTested, isLogged)
	}
	test.Log("\n" + printable.Log(strings.TrimSuffix(res.Summary(), "\n")))
}

// slowFailure returns the message about a hunt in which too many runs have missed a deadline. Each of these runs is
// valid, so its seed alone would pass. The message therefore repeats the whole hunt, and has one run as an example.
func (h *testHunt) slowFailure(slow []huntreport.ObligationTally) string {
	var b strings.Builder
	b.WriteString(huntreport.SlowLines(h.s, slow))
	if h.Search == nil {
		fmt.Fprintf(&b, "again    SCHISM_SEEDS=%v %s\n", h.Seeds.Begin(h.sum.Runs), h.test.Command)
	}
	return b.String() + h.slowExample(slow[0])
}

// slowExample repeats the first slow run without baselines, so that its miss is a violation, and returns the message
// about that. It returns "" if the run then has another result.
func (h *testHunt) slowExample(slow huntreport.ObligationTally) string {
	trial := testconfig.Trial{Seed: slow.Seed, Drawn: true}
	if h.CaseOf != nil {
		trial.Case = h.CaseOf(slow.Seed)
	}
	c := *h.caseOf(trial)
	c.Settings = append(slices.Clip(c.Settings), harness.Setting{Name: recorded.HardDeadlines, Value: "true"})
	trial.Case = &c
	r, err := h.run(trial)
	if err != nil || r.ID() != slow.ID {
		return ""
	}
	return fmt.Sprintf("example  seed %d, with each missed deadline as a violation\n%s", slow.Seed, h.failure(trial, r))
}
