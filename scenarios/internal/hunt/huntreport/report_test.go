package huntreport

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"schism/checker"
	"schism/scenarios/harness"
	"schism/scenarios/internal/clients/promise"
	"schism/scenarios/internal/faults/ranges"
	"schism/scenarios/internal/hunt/result"
	"schism/scenarios/internal/systemtest/toys"
	"schism/scenarios/tool/ending"
)

// These tests draw conclusions from summaries that are written by hand, and make no runs.

// The findings of the scenario store/a, one of each kind.
var (
	newBug      = Finding{Scenario: "store/a", ID: checker.Linearizability}
	knownBug    = Finding{Scenario: "store/a", ID: checker.Linearizability, Known: true, Reason: "open"}
	plantedBug  = Finding{Scenario: "store/a", ID: "planted", Expected: true}
	noJudgement = Finding{Scenario: "store/a", ID: harness.UnknownID}
)

// summaryWith returns the summary of some runs of store/a, of which one has each of the findings.
func summaryWith(runs int, findings ...Finding) HuntSummary {
	sum := HuntSummary{Scenario: "store/a", Runs: runs}
	for _, f := range findings {
		sum.Groups = append(sum.Groups, FindingGroup{Best: f, Runs: 1})
	}
	return sum
}

// reportOn returns the report on a summary of s, which gets the name store/a.
func reportOn(s harness.Scenario, sum HuntSummary, o MergeOptions) *HuntReport {
	s.Name = "store/a"
	sum.Scenario = s.Name
	return MergeHunts([]*harness.Scenario{&s}, []HuntSummary{sum}, o)
}

// tooSlow holds obligations that all of 100 runs have missed.
var tooSlow = []ObligationTally{{Runs: 100, SlowRuns: 100, Obligations: checker.Obligations{ID: "answer", Baseline: 1}}}

func TestReportAndResultHaveTheSameVerdict(t *testing.T) {
	mutant := harness.Scenario{Finds: []string{"planted"}}
	failing := Operations{Called: 9}
	for name, test := range map[string]struct {
		s        harness.Scenario
		sum      HuntSummary
		want     checker.Verdict
		hasFirst bool
	}{
		"no runs":           {want: checker.Unknown},
		"valid runs":        {sum: summaryWith(5), want: checker.Valid},
		"a known bug":       {sum: summaryWith(5, knownBug), want: checker.Valid},
		"a planted bug":     {s: mutant, sum: summaryWith(MutantRuns, plantedBug), want: checker.Valid},
		"a pending mutant":  {s: mutant, sum: summaryWith(MutantRuns - 1), want: checker.Valid},
		"a missed mutant":   {s: mutant, sum: summaryWith(MutantRuns), want: checker.Invalid},
		"an unknown run":    {sum: summaryWith(5, noJudgement), want: checker.Unknown},
		"a new bug":         {sum: summaryWith(5, noJudgement, newBug), want: checker.Invalid, hasFirst: true},
		"slow runs":         {sum: HuntSummary{Runs: 100, Obligations: tooSlow}, want: checker.Invalid},
		"a slow mutant":     {s: mutant, sum: HuntSummary{Runs: 100, Obligations: tooSlow}, want: checker.Valid},
		"timely runs":       {sum: HuntSummary{Runs: 9, Obligations: []ObligationTally{{}}}, want: checker.Valid},
		"failed operations": {sum: HuntSummary{Runs: 5, Operations: failing}, want: checker.Unknown},
		"a mutant's failed operations": {s: mutant, want: checker.Valid,
			sum: HuntSummary{Runs: 1, Operations: failing, Groups: summaryWith(1, plantedBug).Groups}},
	} {
		r := reportOn(test.s, test.sum, MergeOptions{ExpectMutants: true})
		word := r.Result(ResultOptions{}).VerdictWord()
		if r.Verdict() != test.want || word != test.want.String() || (r.First() != nil) != test.hasFirst {
			t.Errorf("%s: the report is %v and the result %s, want %v; first: %v", name, r.Verdict(), word, test.want,
				r.First())
		}
	}
	if tally := (Tally{Runs: 1, Operations: failing}); !tally.Vacuous() {
		t.Error("a tally without NoVerdict, in which no operation has succeeded, is not vacuous")
	}
}

func TestMutantsMarksAndTheEndDependOnWhyRunsAreMissing(t *testing.T) {
	plain := harness.Scenario{Want: []string{"mark"}}
	mutant := harness.Scenario{Want: plain.Want, Finds: []string{"planted"}}
	for i, test := range []struct {
		s    harness.Scenario
		sum  HuntSummary
		o    MergeOptions
		want string
	}{
		{plain, summaryWith(5), MergeOptions{}, "complete unreached"},
		{plain, HuntSummary{Runs: 5, Reached: plain.Want}, MergeOptions{}, "complete"},
		{plain, summaryWith(5), MergeOptions{ExpectMutants: true}, "complete unreached"},
		{plain, summaryWith(5), MergeOptions{Interrupted: true}, "time-limit"},
		{plain, summaryWith(runsForMarks - 1), MergeOptions{Interrupted: true}, "time-limit"},
		{plain, summaryWith(runsForMarks), MergeOptions{Interrupted: true}, "time-limit unreached"},
		{plain, summaryWith(5), MergeOptions{Stopped: true}, "complete"},
		{plain, summaryWith(5, newBug), MergeOptions{Stopped: true}, "failure"},
		{plain, summaryWith(5, newBug), MergeOptions{}, "complete unreached"},
		{mutant, summaryWith(5), MergeOptions{}, "complete unreached"},
		{mutant, summaryWith(5, plantedBug), MergeOptions{ExpectMutants: true}, "complete"},
		{mutant, summaryWith(5), MergeOptions{ExpectMutants: true}, "complete unreached pending"},
		{mutant, summaryWith(MutantRuns), MergeOptions{ExpectMutants: true}, "complete unreached missed"},
		{mutant, summaryWith(MutantRuns), MergeOptions{ExpectMutants: true, Interrupted: true},
			"time-limit unreached missed"},
	} {
		r := reportOn(test.s, test.sum, test.o)
		got := r.End.String() + strings.Repeat(" unreached", len(r.Unreached)) +
			strings.Repeat(" pending", len(r.Pending)) + strings.Repeat(" missed", len(r.Missed))
		if got != test.want {
			t.Errorf("row %d: got %q, want %q", i, got, test.want)
		}
	}
}

func TestFurtherRunsDecideOnAPendingMutant(t *testing.T) {
	mutant := harness.Scenario{Finds: []string{"planted"}}
	first := reportOn(mutant, summaryWith(3), MergeOptions{ExpectMutants: true, Interrupted: true})
	for want, more := range map[checker.Verdict]HuntSummary{
		checker.Valid:   summaryWith(7, plantedBug),
		checker.Invalid: summaryWith(MutantRuns - 3),
	} {
		r := first.With([]*HuntReport{reportOn(mutant, more, MergeOptions{})})
		if r.Verdict() != want || r.Runs != 3+more.Runs || len(r.Pending) > 0 || r.End != ending.TimeLimit {
			t.Errorf("want %v, got %+v", want, r)
		}
	}
	if first.Runs != 3 || len(first.Pending) != 1 {
		t.Errorf("the first report has changed: %+v", first)
	}
}

func TestMergedSeedsKeepTheirStep(t *testing.T) {
	for want, seeds := range map[string][]uint64{
		"1-37/4": {13, 1, 37, 5, 21},
		"7-9":    {9, 7, 8},
		"3-9/2":  {3, 9, 5},
		"7":      {7},
	} {
		var shards [2]HuntSummary
		for i, seed := range seeds {
			shards[i%2].Add(&HuntSummary{Runs: 1, FirstSeed: seed})
			shards[i%2].Scenario = "store/a"
		}
		if got := mergedReport(t, shards[:]...).Result(ResultOptions{}).Checks[0].Seeds; got != want {
			t.Errorf("%v: got %s, want %s", seeds, got, want)
		}
	}
	// The shards of earlier releases do not record the step, and their first seeds do not show it.
	r := mergedReport(t, HuntSummary{Scenario: "store/a", Runs: 2, FirstSeed: 1},
		HuntSummary{Scenario: "store/a", Runs: 1, FirstSeed: 9})
	if got := r.Tallies[0].Seeds; got.Step > 1 {
		t.Errorf("got %v, want a range without a step", got)
	}
}

func TestRunsThatProveNothing(t *testing.T) {
	planted := promise.Tally{{Class: promise.Crashes, Runs: 2, Shown: 2}}
	everyRun := func(f Finding) []FindingGroup { return []FindingGroup{{Best: f, Runs: 2}} }
	knownPanic := Finding{ID: "panic:main", Known: true}
	s := harness.Scenario{Known: []harness.KnownFinding{{ID: checker.Linearizability}, {ID: knownPanic.ID}}}
	for name, test := range map[string]struct {
		sum  HuntSummary
		want string
	}{
		"no runs":             {HuntSummary{}, ""},
		"one early end":       {HuntSummary{Runs: 2, EndedEarly: 1}, ""},
		"only early ends":     {HuntSummary{Runs: 2, EndedEarly: 2}, "ended every run"},
		"also with losses":    {HuntSummary{Runs: 2, EndedEarly: 2, Losses: planted}, "ended every run"},
		"no success":          {HuntSummary{Runs: 2, Losses: planted, Operations: Operations{Called: 1}}, "0 of 1"},
		"one known answer":    {summaryWith(2, knownBug), ""},
		"only known answers":  {HuntSummary{Runs: 2, Groups: everyRun(knownBug)}, "hides any other wrong answer"},
		"but losses show":     {HuntSummary{Runs: 2, Groups: everyRun(knownBug), Losses: planted}, ""},
		"only new violations": {HuntSummary{Runs: 2, Groups: everyRun(newBug)}, ""},
		"only known panics":   {HuntSummary{Runs: 2, Groups: everyRun(knownPanic)}, ""},
	} {
		got := reportOn(s, test.sum, MergeOptions{}).Tallies[0].NoVerdict
		if !strings.Contains(got, test.want) || (got == "") != (test.want == "") {
			t.Errorf("%s: got %q, want %q", name, got, test.want)
		}
	}
}

// TestEarlyEndsOfOneScenarioCountUnlessLossesArePlanted: with planted losses, the classes of the whole system decide.
func TestEarlyEndsOfOneScenarioCountUnlessLossesArePlanted(t *testing.T) {
	for _, losses := range []promise.Tally{nil, {{Class: promise.Crashes, Runs: 2, Unjudged: 2}}} {
		r := mergedReport(t, HuntSummary{Scenario: "store/a", Runs: 2, EndedEarly: 2, Losses: losses},
			HuntSummary{Scenario: "store/b", Runs: 2})
		if r.Tallies[0].Vacuous() != (losses == nil) || r.Tallies[1].Vacuous() {
			t.Errorf("with the losses %v: %+v", losses, r.Tallies)
		}
	}
}

func TestEarlyEndsAreReportedOnce(t *testing.T) {
	r := reportOn(harness.Scenario{}, HuntSummary{Runs: 2, EndedEarly: 2}, MergeOptions{})
	if sentences := ConcludeSystems(r); !r.Tallies[0].Vacuous() || len(sentences) > 0 {
		t.Errorf("the scenario has the reason %q, and its system %q", r.Tallies[0].NoVerdict, sentences)
	}
}

func TestScenarioWithoutRunsSharesNoVerdictOfItsSystem(t *testing.T) {
	empty := Operations{Called: 50, Succeeded: 50, Reads: 50, ReadyReads: 50}
	r := mergedReport(t, HuntSummary{Scenario: "store/a", Runs: 1, Operations: empty})
	if !r.Tallies[0].Vacuous() || r.Tallies[1].Vacuous() {
		t.Errorf("%+v", r.Tallies)
	}
	r.Summaries = nil // as in a report that a caller has made
	if systems := r.systems(); len(systems) > 0 {
		t.Errorf("%d systems without a summary", len(systems))
	}
}

func TestResultHasAFailureForEachProblem(t *testing.T) {
	idle := harness.Scenario{Want: []string{"reached", "unreached"}}
	sum := summaryWith(runsForOwnMarks, knownBug, newBug, plantedBug, noJudgement)
	sum.Reached = idle.Want[:1]
	r := reportOn(idle, sum, MergeOptions{})
	ids := func(o ResultOptions) (ids []string) {
		for _, f := range r.Result(o).Checks[0].Failures {
			ids = append(ids, f.ID)
		}
		return ids
	}
	want := []string{newBug.ID, noJudgement.ID}
	if diff := cmp.Diff(append(want, "mark not reached"), ids(ResultOptions{})); diff != "" {
		t.Error(diff)
	}
	r.HasOtherFaults = true
	if diff := cmp.Diff(want, ids(ResultOptions{})); diff != "" {
		t.Error(diff)
	}
	r.TrialError = errors.New("the trial of another scenario")
	if diff := cmp.Diff(want, ids(ResultOptions{})); diff != "" {
		t.Error(diff)
	}
	r.Tallies[0].NoVerdict = r.TrialError.Error()
	if diff := cmp.Diff(append(want, "trial"), ids(ResultOptions{})); diff != "" {
		t.Error(diff)
	}
}

func TestExampleForShrinkingIsASampleOfItsScenarioAndKind(t *testing.T) {
	r := reportOn(harness.Scenario{}, summaryWith(9, newBug), MergeOptions{})
	r.Samples = []Sample{
		{Finding: Finding{Scenario: "store/b", Seed: 1, ID: newBug.ID}},
		{Finding: Finding{Scenario: "store/a", Seed: 2, ID: "other"}},
		{Finding: Finding{Scenario: "store/a", Seed: 3, ID: newBug.ID}},
	}
	if f := r.Result(ResultOptions{ForShrinking: true}).Checks[0].Failures[0]; f.Seed != 3 || len(f.Others) > 0 {
		t.Errorf("got %+v", f)
	}
}

func TestResultListsOnlyGapsThatAreWorthALine(t *testing.T) {
	marks := func(n int) (s harness.Scenario) {
		for i := range n {
			s.Want = append(s.Want, fmt.Sprint(i))
		}
		return s
	}
	mutant := harness.Scenario{Finds: []string{"planted"}}
	for name, test := range map[string]struct {
		s                        harness.Scenario
		runs                     int
		o                        ResultOptions
		hasCoverage, isOutOfTime bool
		want                     int
	}{
		"few runs":                   {s: marks(1), runs: runsForMarks - 1},
		"enough runs":                {s: marks(1), runs: runsForMarks, want: 1},
		"listed marks":               {s: marks(1), runs: 1, o: ResultOptions{ListMarks: true}, want: 1},
		"many marks":                 {s: marks(9), runs: runsForMarks, want: maxMarks + 1},
		"many marks with coverage":   {s: marks(9), runs: 1, hasCoverage: true, want: 9},
		"a pending mutant":           {s: mutant, runs: 1, want: 1},
		"the same, without the time": {s: mutant, runs: 1, isOutOfTime: true},
	} {
		r := reportOn(test.s, summaryWith(test.runs), MergeOptions{ExpectMutants: true, Interrupted: test.isOutOfTime})
		if test.hasCoverage {
			r.Coverage = new(harness.Coverage)
		}
		if got := r.Result(test.o).NotTested; len(got) != test.want {
			t.Errorf("%s: got %q, want %d lines", name, got, test.want)
		}
	}
	gaps := reportOn(marks(maxMarks+1), summaryWith(runsForMarks), MergeOptions{}).Result(ResultOptions{}).Gaps()
	if strings.Contains(gaps, "and 1 more") {
		t.Errorf("a count takes the line of the last mark:\n%s", gaps)
	}
}

func TestFiguresClaimOnlyWhatWasCounted(t *testing.T) {
	var manyMutants []Finding
	for i := range 30 {
		manyMutants = append(manyMutants, Finding{ID: fmt.Sprint(i), Expected: true})
	}
	for name, test := range map[string]struct {
		sum  HuntSummary
		want int
	}{
		"no runs":          {HuntSummary{}, 0},
		"no activity":      {summaryWith(2, newBug), 0},
		"activity":         {HuntSummary{Runs: 2, Activity: Activity{Runs: 2}}, 1},
		"too many mutants": {summaryWith(30, manyMutants...), 21},
	} {
		if got := reportOn(harness.Scenario{}, test.sum, MergeOptions{}).figures().all; len(got) != test.want {
			t.Errorf("%s: got %q, want %d lines", name, got, test.want)
		}
	}
	for _, o := range []Operations{{Called: 2, Updates: 2}, {Called: 2, Reads: 2}, {Called: 3, Updates: 1, Reads: 1}} {
		if text := o.String(); strings.Contains(text, "update") {
			t.Errorf("%+v is divided: %s", o, text)
		}
	}
}

func TestFirstSlowRunHasTheLowestSeed(t *testing.T) {
	var sums []ObligationTally
	for _, o := range []ObligationTally{{SlowRuns: 1, Seed: 7}, {SlowRuns: 1, Seed: 5}, {SlowRuns: 1, Seed: 9}, {}} {
		sums = addObligations(sums, []ObligationTally{o})
	}
	if sums[0].Seed != 5 {
		t.Errorf("got %+v", sums)
	}
}

func TestSummaryOfARunDependsOnItsFinding(t *testing.T) {
	judged := toys.Dice("a", 1<<30).Run(1, harness.Options{})
	ended := *judged
	ended.Judgements = nil
	for _, test := range []struct {
		r                   *harness.Report
		finding             *Finding
		isEarly, isAccepted bool
	}{
		{&ended, nil, false, false},
		{&ended, &newBug, false, false},
		{&ended, &knownBug, true, true},
		{judged, &knownBug, false, true},
		{judged, &plantedBug, false, true},
	} {
		sum := SummaryOf(test.r, 1, test.finding)
		if (sum.EndedEarly == 1) != test.isEarly || sum.spread().Rows[0].IsAccepted != test.isAccepted {
			t.Errorf("with the finding %v and %d judgements: %+v", test.finding, len(test.r.Judgements), sum)
		}
	}
}

func TestAuditsAreAddedUpAcrossShards(t *testing.T) {
	r := mergedReport(t, HuntSummary{Scenario: "store/a", Runs: 3, Audits: harness.Audits{Histories: 3, Confirmed: 2}},
		HuntSummary{Scenario: "store/a", Runs: 1, Audits: harness.Audits{Histories: 1, Confirmed: 1}},
		HuntSummary{Scenario: "store/b", Runs: 2, Audits: harness.Audits{Histories: 1}})
	const want = "porcupine confirmed 3 of 5 linearizable histories"
	if figures := r.Result(ResultOptions{}).Figures; !slices.Contains(figures, want) {
		t.Errorf("got %q, want %q", figures, want)
	}
}

func TestOnlyTheMarksOfTheBuiltInScenarioNeedMoreRuns(t *testing.T) {
	builtIn := &harness.Scenario{Want: []string{"rare"}}
	builtIn.Equip(harness.Tools{}, true)
	copied := *builtIn
	copied.Want = []string{"rare", "mine"}
	for runs, want := range map[int]int{runsForMarks - 1: 0, runsForMarks: 1, runsForOwnMarks: 2} {
		r := reportOn(copied, summaryWith(runs), MergeOptions{Interrupted: true})
		if failures := r.Result(ResultOptions{}).Checks[0].Failures; len(failures) != want {
			t.Errorf("%d runs owe %d marks, want %d", runs, len(failures), want)
		}
	}
}

func TestSeedsThatWereNotRunNeedAReason(t *testing.T) {
	for name, test := range map[string]struct {
		sum       HuntSummary
		o         MergeOptions
		owesSeeds bool
		want      string
	}{
		"no reason":           {summaryWith(5), MergeOptions{Stopped: true}, false, "seeds not run"},
		"a time limit":        {summaryWith(5), MergeOptions{Interrupted: true}, false, ""},
		"seeds that are owed": {summaryWith(5), MergeOptions{Interrupted: true}, true, "out of time"},
		"a violation":         {summaryWith(5, newBug), MergeOptions{Stopped: true}, false, newBug.ID},
	} {
		test.sum.Unrun = 2
		var ids []string
		res := reportOn(harness.Scenario{}, test.sum, test.o).Result(ResultOptions{OwesSeeds: test.owesSeeds})
		for _, f := range res.Checks[0].Failures {
			ids = append(ids, f.ID)
		}
		if got := strings.Join(ids, ", "); got != test.want {
			t.Errorf("%s: got the failures %q, want %q", name, got, test.want)
		}
	}
}

func TestTimeLimitExcusesOnlyTheMissingRunsOfALaterSweep(t *testing.T) {
	tableWith := func(last ranges.Outcome) ranges.Table {
		cells := []ranges.Cell{{Result: ranges.Result{Outcome: ranges.Valid}}, {Result: ranges.Result{Outcome: last}}}
		return ranges.Table{Rows: []ranges.Row{{Cells: cells}}}
	}
	var notRun ranges.Outcome
	differing := tableWith(notRun)
	differing.Differs = true
	for name, test := range map[string]struct {
		second ranges.Table
		want   result.Status
	}{
		"a missing run":      {tableWith(notRun), result.Passed},
		"a known finding":    {tableWith(ranges.NoVerdict), result.Unknown},
		"shards that differ": {differing, result.Unknown},
	} {
		r := &HuntReport{End: ending.TimeLimit, Tallies: []Tally{{Scenario: &harness.Scenario{}}},
			Summaries: []HuntSummary{{Sweeps: []ranges.Table{tableWith(ranges.Valid), test.second}}}}
		c := &result.Check{Runs: 1}
		r.addSweeps(new(result.Result), c, 0, &ResultOptions{Command: NoCommand})
		if c.Status() != test.want {
			t.Errorf("%s: got %v, want %v", name, c.Status(), test.want)
		}
	}
}
