package gotest

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"schism/scenarios/internal/faults/interruptions"
	"schism/scenarios/programs/internal/guest/wire"
	"schism/scenarios/programs/internal/solo"
)

// savingSuite returns the suite of a call with -save, whose cases are files in a new folder. Each of its runs passes.
func savingSuite(t *testing.T, flags string, cases ...*savedCase) (*suite, *strings.Builder) {
	t.Helper()
	s, out := tableSuite(t, "-save "+flags, cases...)
	s.pkg.Dir = t.TempDir()
	for i, c := range cases {
		c.file = filepath.Join(s.caseDir(), fmt.Sprint(i, ".txtar"))
		writeFile(t, c.file, c.text())
	}
	s.answerRuns(func(plan) solo.Result { return runFailingAt() })
	return s, out
}

// answerRuns makes answer the result of each run, and returns the number of runs so far.
func (s *suite) answerRuns(answer func(plan) solo.Result) *int {
	runs := new(int)
	s.start = func(_ context.Context, p plan) (solo.Result, error) {
		*runs++
		return answer(p), nil
	}
	return runs
}

// runFailingAt returns a run of TestA with a failed check at each of the lines with the given labels.
func runFailingAt(labels ...string) solo.Result {
	s := &script{solo.Result{End: solo.Succeeded}}
	s.start(1, 0, "TestA")
	result := wire.TestPassed
	for _, label := range labels {
		e := s.add(wire.TestFailing, 1, lineAt(label).place)
		e.File = lineAt(label).file
		e.Logged = "opened twice"
		s.End = solo.Failed
		result = wire.TestFailed
	}
	s.add(result, 1, "")
	return s.Result
}

// runEndedBy returns a run that has ended during TestA.
func runEndedBy(end solo.End) solo.Result {
	s := &script{solo.Result{End: end}}
	s.start(1, 0, "TestA")
	return s.Result
}

// absent is the evidence of a case whose variants have all passed.
var absent = evidence{tried: 10, cleared: 10}

func renewedCase(e evidence) *savedCase {
	c := loadCase().with(e)
	c.isRenewed = true
	return c
}

func TestNewFailureIsSavedRenewsACaseOrIsRefused(t *testing.T) {
	const created, renewed, refused = `is a known failure$`, `is renewed`, `^not saved: `
	twin := loadCase().with(absent)
	twin.twin = loadCase()
	for name, c := range map[string]struct {
		saved *savedCase
		want  string
	}{
		"a regression case":      {loadCase().asFixed(), refused},
		"one for another line":   {knownCase(failureAt("open")).asFixed(), created},
		"an absent known one":    {loadCase().with(absent), renewed},
		"one for an equal line":  {knownCase(failureAt("open")).with(absent), created},
		"one that has not run":   {loadCase(), created},
		"one whose line is gone": {loadCase().savedAt("TestA", "f()"), renewed},
		"one that a seed has":    {loadCase().with(evidence{tried: 10, found: foundAs(failureAt("load"))}), created},
		"one that is renewed":    {renewedCase(absent), created},
		"one with a twin":        {twin, created},
	} {
		t.Run(name, func(t *testing.T) {
			s, out := savingSuite(t, "", c.saved)
			f := failureAt("load").saying("closed twice")
			must(t, s.saveNew(newCase{knownCase(f).caseFile, f}))
			mustMatch(t, out.String(), c.want)
		})
	}
}

func TestFileOfAnotherShardIsKeptOnlyForTheSameFailure(t *testing.T) {
	for name, c := range map[string]struct {
		there     []byte
		wantFiles int
	}{
		"the same":          {loadCase().text(), 1},
		"no case":           {[]byte("notes"), 2},
		"another test":      {knownCase(failureAt("load").inTest("TestB")).text(), 2},
		"another symptom":   {knownCase(failureAt("open")).text(), 2},
		"a regression case": {loadCase().asFixed().text(), 2},
	} {
		s, _ := savingSuite(t, "")
		must(t, s.create(loadCase().caseFile, ""))
		writeFile(t, s.written[0], c.there)
		must(t, s.create(loadCase().caseFile, ""))
		if files, err := os.ReadDir(s.caseDir()); err != nil || len(files) != c.wantFiles {
			t.Errorf("%s: got %d files, %v, want %d", name, len(files), err, c.wantFiles)
		}
	}
}

func TestKnownFailureIsRenewedOnlyIfItIsOutdated(t *testing.T) {
	found := func(e evidence) evidence {
		e.found = foundAs(failureAt("load"))
		return e
	}
	shown := evidence{tried: 1, shownBy: 1}
	for name, c := range map[string]struct {
		saved *savedCase
		want  bool
	}{
		"as it was":            {loadCase().with(found(shown)), false},
		"not found":            {loadCase().with(absent), false},
		"only in seeds":        {loadCase().with(found(absent)), true},
		"worse":                {loadCase().with(found(evidence{hasWorsened: true})), true},
		"its line was edited":  {loadCase().savedAt("TestA", "t.Error(err)").with(found(shown)), true},
		"its test was renamed": {knownCase(failureAt("load").inTest("TestC")).with(found(shown)), true},
	} {
		s, _ := savingSuite(t, "-shrink 0", c.saved)
		must(t, s.renewIfOutdated(t.Context(), c.saved))
		if c.saved.isRenewed != c.want {
			t.Errorf("%s: got %v, want %v", name, c.saved.isRenewed, c.want)
		}
	}
}

func TestRenewedCaseKeepsABetterPassRate(t *testing.T) {
	old := passRate{9, 20}
	for _, c := range []struct {
		rate, want passRate
		flags      []string
	}{
		{rate: passRate{1, 2}, want: old},
		{rate: passRate{1, 5}, want: passRate{1, 5}},
		{rate: passRate{1, 2}, want: passRate{1, 2}, flags: []string{"-race"}},
	} {
		s, _ := savingSuite(t, "", loadCase())
		s.cases[0].rate = old
		renewed := loadCase().savedWith(c.flags...)
		renewed.rate = c.rate
		must(t, s.renew(s.cases[0], renewed.caseFile))
		if renewed.rate != c.want {
			t.Errorf("%+v: got %v", c, renewed.rate)
		}
	}
}

func TestOnlyACompleteCallPromotesAFailureThatIsGone(t *testing.T) {
	for name, c := range map[string]struct {
		saved            *savedCase
		isComplete, want bool
	}{
		"gone":          {loadCase().with(absent), true, true},
		"interrupted":   {loadCase().with(absent), false, false},
		"doubtful":      {loadCase().with(evidence{tried: 10, cleared: 9, doubtful: 1}), true, false},
		"renewed":       {renewedCase(absent), true, false},
		"already fixed": {loadCase().asFixed().with(absent), true, false},
	} {
		s, out := savingSuite(t, "", c.saved)
		must(t, s.saveCases(t.Context(), c.isComplete))
		if got := strings.Contains(out.String(), "is now a regression case"); got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}

func TestRecordThatCannotBeWrittenIsAnError(t *testing.T) {
	s, _ := savingSuite(t, "")
	writeFile(t, s.caseDir(), nil)
	s.unrecorded = []*caseFile{newRecord("TestA", "a reason")}
	if s.saveCases(t.Context(), true) == nil {
		t.Error("got no error")
	}
}

func TestSampleOfANewCaseIsBounded(t *testing.T) {
	paused := runFailingAt("load")
	paused.Interruptions = []interruptions.Interruption{{Delay: time.Second}}
	paused.Events[1].Interruptions = 1
	for name, c := range map[string]struct {
		kind                kind
		run                 solo.Result
		err                 error
		wantRuns, wantFound int
	}{
		"each passes":         {assertion, runFailingAt(), nil, sampledVariants, 0},
		"each fails":          {assertion, runFailingAt("open", "load"), nil, sampledFailures, sampledFailures},
		"after a long pause":  {assertion, paused, nil, sampledFailures, 0},
		"a panic":             {crash, runFailingAt(), nil, sampledVariants, 0},
		"without any message": {deadlock, runFailingAt(), nil, 0, 0},
		"a hang":              {assertion, runEndedBy(solo.TimedOut), nil, 1, 0},
		"an exhausted run":    {assertion, runEndedBy(solo.Exhausted), nil, 1, 0},
		"an error":            {assertion, solo.Result{}, errors.New("no process"), 1, 0},
	} {
		s, _ := tableSuite(t, "-save")
		runs := 0
		s.start = func(context.Context, plan) (solo.Result, error) {
			runs++
			return c.run, c.err
		}
		found := s.sample(t.Context(), loadCase().caseFile, failureAt("load").of(c.kind))
		if runs != c.wantRuns || len(found) != c.wantFound {
			t.Errorf("%s: got %d runs with %d failures, want %d with %d",
				name, runs, len(found), c.wantRuns, c.wantFound)
		}
	}
}

func TestFailureIsShrunkForItsCaseUnlessTheReportHasDoneThat(t *testing.T) {
	interrupted, cancel := context.WithCancel(t.Context())
	cancel()
	for name, c := range map[string]struct {
		shrunk          *shrinker
		mayShrink, want bool
	}{
		"not shrunk":           {nil, true, true},
		"one of too many":      {nil, false, false},
		"interrupted":          {&shrinker{ctx: interrupted, cutShort: true}, true, true},
		"ended before that":    {&shrinker{ctx: interrupted}, true, false},
		"its budget was spent": {&shrinker{ctx: t.Context(), cutShort: true}, true, false},
	} {
		s, _ := tableSuite(t, "-save")
		runs := s.answerRuns(func(plan) solo.Result { return runFailingAt() })
		f := &failure{example: failureAt("load"), shrunk: c.shrunk, mayShrink: c.mayShrink}
		if f.shrunk != nil {
			f.shrunk.best = f.example
		}
		s.caseOf(t.Context(), f)
		if got := *runs > 0; got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}

func TestCaseHasAPassRateOnlyFromSeedsWithItsFlags(t *testing.T) {
	for flags, want := range map[string]int{"": 20, "-case a.txtar": 0, "-timeout 1s": 0} {
		s, _ := tableSuite(t, flags)
		if s.caseName != "" {
			s.shownCase = loadCase()
		}
		f := &failure{example: failureAt("load"), rate: passRate{9, 20}}
		f.example.run.test.options = new(options)
		if got := s.caseOf(t.Context(), f).rate.seeds; got != want {
			t.Errorf("%q: got a rate of %d seeds, want %d", flags, got, want)
		}
	}
}

func TestNeedsAreTheFewInterruptionsOfAShrunkRun(t *testing.T) {
	// The run has a switch at each of these lines. That at the last has been prepared, but has not happened.
	located := new(script)
	located.add(wire.TestFailing, 0, lineAt("leader").place).File = lineAt("leader").file
	for i, label := range []string{"load", "pipe", "load", "open", "lost"} {
		located.add(wire.TestIsInterrupted, 0, lineAt(label).place).File = lineAt(label).file
		located.Events[len(located.Events)-1].Interruptions = i
	}
	located.Interruptions = make([]interruptions.Interruption, 4)
	const needs = "[switch pass 1 in TestA #2 at t.Fatal(err) switch pass 1 in TestA at t.Fatal(err)]"
	for _, c := range []struct {
		mode          wire.Mode
		interruptions int
		want          string
	}{
		{wire.Listed, maxSavedNeeds, needs},
		{wire.Listed, maxSavedNeeds + 1, "[]"},
		{wire.Drawn, 1, "[]"},
	} {
		s, _ := tableSuite(t, "")
		s.answerRuns(func(plan) solo.Result { return located.Result })
		f := failureAt("load")
		f.run.config.Mode = c.mode
		f.run.Interruptions = make([]interruptions.Interruption, c.interruptions)
		if got := fmt.Sprint(s.caseOf(t.Context(), &failure{example: f}).needs); got != c.want {
			t.Errorf("%+v: got %s", c, got)
		}
	}
}

func TestRehearsalEndsAtASecondVariantWithTheFailure(t *testing.T) {
	const variants = sampledVariants + 5
	for name, c := range map[string]struct {
		// showing lists the variants with the failure of the case.
		showing []uint64
		// isLate is set if the time of -cputime has passed.
		isLate, hangs bool
		want          uint64
	}{
		"none has it":           {want: variants},
		"none has it, and late": {isLate: true, want: variants},
		"the first and third":   {showing: []uint64{1, 3}, want: 3},
		"only the first":        {showing: []uint64{1}, want: sampledVariants},
		"the first, and late":   {showing: []uint64{1}, isLate: true, want: 1},
		"each hangs":            {hangs: true, want: maxHangs},
	} {
		saved := loadCase()
		saved.variants = variants
		s, _ := tableSuite(t, "-save", saved)
		if c.isLate {
			s.cpuTime = -time.Hour
		}
		var last uint64
		s.answerRuns(func(p plan) solo.Result {
			last = p.seed
			switch {
			case c.hangs:
				return runEndedBy(solo.TimedOut)
			case slices.Contains(c.showing, p.seed):
				return runFailingAt("load")
			}
			return runFailingAt()
		})
		failures, err := s.newFailuresOfVariants(t.Context(), saved)
		if err != nil || last != c.want || (failures != nil) != c.hangs {
			t.Errorf("%s: got %d variants, %d failures and %v, want %d", name, last, len(failures), err, c.want)
		}
	}
}

func TestRehearsalIgnoresAFailureThatNeedsTheFlagsOfItsCase(t *testing.T) {
	s, _ := tableSuite(t, "-save", loadCase().savedWith("-parallel=4"))
	s.answerRuns(func(plan) solo.Result { return runFailingAt("open") })
	if failures, err := s.newFailuresOfVariants(t.Context(), s.cases[0]); err != nil || failures != nil {
		t.Errorf("got %d failures and %v", len(failures), err)
	}
}

func TestRehearsalCastsDoubtOnlyOnTheFailuresThatItShows(t *testing.T) {
	shown := knownCase(failureAt("open"))
	other := knownCase(failureAt("lost"))
	s, _ := savingSuite(t, "", shown, other)
	s.answerRuns(func(plan) solo.Result { return runFailingAt("open", "load") })
	must(t, s.create(loadCase().caseFile, ""))
	must(t, s.rehearse(t.Context()))
	if shown.doubtful != 1 || other.doubtful != 0 {
		t.Errorf("got %d and %d doubtful variants, want 1 and 0", shown.doubtful, other.doubtful)
	}
}
