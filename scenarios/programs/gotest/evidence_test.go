package gotest

import (
	"cmp"
	"strings"
	"testing"
	"time"

	"schism/scenarios/internal/faults/interruptions"
	"schism/scenarios/programs/internal/solo"
)

// after gives f a pause that has preceded it.
func (f *finding) after(pause time.Duration) *finding {
	f.before = []interruptions.Interruption{{Delay: pause}}
	return f
}

// variantsOf returns the test that runs the variants of c.
func variantsOf(t *testing.T, s *suite, c *savedCase) *test {
	t.Helper()
	variants := s.prepareCase(t.Context(), c, []string{"TestA"})
	if variants == nil {
		t.Fatalf("the case cannot run: %+v", c)
	}
	variants.host = &test{name: "TestA"}
	return variants
}

func TestFailureIsGoneOnlyWithoutDoubt(t *testing.T) {
	for name, c := range map[string]struct {
		evidence
		want bool
	}{
		"all have cleared it": {evidence{tried: 10, cleared: 10}, true},
		"one has cleared it":  {evidence{tried: 10, cleared: 1, skipped: 9}, true},
		"one has not run":     {evidence{tried: 9, cleared: 9}, false},
		"the last shows it":   {evidence{tried: 10, cleared: 9, shownBy: 10}, false},
		"none has cleared it": {evidence{tried: 10, skipped: 10}, false},
		"one is doubtful":     {evidence{tried: 10, cleared: 9, doubtful: 1}, false},
		"a seed has it":       {evidence{tried: 10, cleared: 10, found: foundAs(failureAt("load"))}, false},
	} {
		if got := loadCase().with(c.evidence).isGone(); got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}

func TestKnownFailureCountsOnceForASeedAndNotForAVariant(t *testing.T) {
	c := loadCase()
	setKnownAside(&attempt{findings: []*finding{failureAt("load").knownAs(c), failureAt("load").knownAs(c)}})
	ofVariant := failureAt("load").knownAs(c)
	ofVariant.run.test.saved = c
	setKnownAside(&attempt{findings: []*finding{ofVariant}})
	if c.seeds != 1 {
		t.Errorf("got %d seeds, want 1", c.seeds)
	}
}

func TestVariantShowsOnlyTheFailureOfItsCase(t *testing.T) {
	own := loadCase()
	for name, c := range map[string]struct {
		saved   *savedCase
		finding *finding
		want    uint64
	}{
		"the known failure":       {own, failureAt("load").knownAs(own), 7},
		"another known failure":   {loadCase(), failureAt("load").knownAs(own), 0},
		"a new failure":           {loadCase(), failureAt("open"), 0},
		"a regression":            {loadCase().asFixed(), failureAt("open"), 7},
		"a pass":                  {loadCase().asFixed(), resultOf(passed), 0},
		"a failure of a subtest":  {loadCase().asFixed(), failureAt("load").inTest("TestA/x"), 0},
		"after an earlier result": {loadCase().asFixed().with(evidence{shownBy: 3}), failureAt("load"), 3},
	} {
		s, _ := tableSuite(t, "")
		s.addVariant(variantsOf(t, s, c.saved), &attempt{seed: 7, findings: []*finding{c.finding}})
		if c.saved.shownBy != c.want {
			t.Errorf("%s: shown by variant %d, want %d", name, c.saved.shownBy, c.want)
		}
	}
}

func TestFailureThatOnlyTheFlagsOfACaseCauseIsIgnored(t *testing.T) {
	const other = "-leaks=all"
	for name, c := range map[string]struct {
		ofCase, ofCall string
		finding        *finding
		want           bool
	}{
		"equal flags":              {other, other, failureAt("open"), false},
		"another check":            {other, "", failureAt("open"), true},
		"a leak":                   {other, "", failureAt("open").of(leak), true},
		"a hang":                   {other, "", failureAt("open").of(hang), true},
		"a panic":                  {other, "", failureAt("open").of(crash), false},
		"a known failure":          {other, "", failureAt("open").withStatus(known), false},
		"its own failure":          {other, "", failureAt("load"), false},
		"another message":          {other, "", failureAt("load").saying("data lost"), false},
		"its line in a subtest":    {other, "", failureAt("load").inTest("TestA/x"), true},
		"another test":             {"-together", "", failureAt("leader").of(crash).inTest("TestB"), true},
		"its own test":             {"-together", "", failureAt("open").of(crash), false},
		"the call has -together":   {"-together", "-together", failureAt("leader").of(crash).inTest("TestB"), false},
		"the case has no such one": {other, "", failureAt("leader").of(crash).inTest("TestB"), false},
	} {
		s, _ := tableSuite(t, c.ofCall)
		if got := s.isBesideThePoint(variantsOf(t, s, loadCase().savedWith(c.ofCase)), c.finding); got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
	s, _ := tableSuite(t, "")
	if s.isBesideThePoint(variantsOf(t, s, loadCase().savedWith(other).savedAt("TestA", "f()")), failureAt("open")) {
		t.Error("the line of the case is gone, so this may be its failure")
	}
}

func TestVariantIsClearedSkippedOrDoubtful(t *testing.T) {
	own := func(f *finding) *finding { return f.inTest("TestA/x") }
	pass := own(resultOf(passed))
	otherPass := resultOf(passed).inTest("TestA/y")
	otherFailure := failureAt("open").inTest("TestA/y")
	otherSkip := resultOf(skipped).inTest("TestA/y")
	for name, c := range map[string]struct {
		findings, excused []*finding
		want              string
	}{
		"it passes":               {findings: []*finding{pass}, want: "cleared"},
		"only another fails":      {findings: []*finding{pass, otherFailure}, want: "cleared"},
		"it does not run":         {findings: []*finding{otherPass}},
		"another test is skipped": {findings: []*finding{otherSkip}},
		"its parent is skipped":   {findings: []*finding{resultOf(skipped), otherSkip}, want: "skipped"},
		"skipped; another fails":  {findings: []*finding{own(resultOf(skipped)), otherFailure}, want: "skipped"},
		"another ends the run":    {findings: []*finding{otherFailure, otherPass}, want: "doubtful"},
		"a new one of its kind":   {findings: []*finding{own(failureAt("lost"))}, want: "cleared doubtful"},
		"a known one of its kind": {findings: []*finding{own(failureAt("lost")).withStatus(known)}, want: "cleared"},
		"one of another kind":     {findings: []*finding{own(failureAt("lost")).of(dataRace)}, want: "cleared"},
		"it needs a short pause": {findings: []*finding{pass},
			excused: []*finding{own(failureAt("load")).after(countedPause)}, want: "cleared doubtful"},
		"it needs a long pause": {findings: []*finding{pass},
			excused: []*finding{own(failureAt("load")).after(time.Second)}, want: "cleared"},
		"another check needs one": {findings: []*finding{pass},
			excused: []*finding{own(failureAt("open"))}, want: "cleared"},
		"another test needs one": {findings: []*finding{pass}, excused: []*finding{failureAt("load")}, want: "cleared"},
	} {
		s, _ := tableSuite(t, "")
		saved := knownCase(own(failureAt("load")))
		s.weigh(saved, &attempt{findings: c.findings, excused: c.excused})
		got := strings.Repeat("cleared ", saved.cleared) + strings.Repeat("skipped ", saved.skipped) +
			strings.Repeat("doubtful ", saved.doubtful)
		if strings.TrimSpace(got) != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestTestRunsPastTheLineOfACase(t *testing.T) {
	leakCase := knownCase(failureAt("load").of(leak))
	inFailedRun := resultOf(passed)
	inFailedRun.run.End = solo.Failed
	for name, c := range map[string]struct {
		saved   *savedCase
		finding *finding
		want    bool
	}{
		"a pass":                      {loadCase(), resultOf(passed), true},
		"no verdict":                  {loadCase(), resultOf(inconclusive), false},
		"an earlier Error":            {loadCase(), failureAt("open"), true},
		"a known Error":               {loadCase(), failureAt("open").withStatus(known), true},
		"an earlier Fatal":            {loadCase(), failureAt("open").stopping(), false},
		"a Fatal at its line":         {loadCase(), failureAt("load").stopping(), false},
		"a later Fatal":               {loadCase(), failureAt("lost").stopping(), true},
		"a Fatal in another function": {loadCase(), failureAt("leader").stopping(), false},
		"an earlier panic":            {loadCase(), failureAt("open").of(crash).ending(), false},
		"a later panic":               {loadCase(), failureAt("lost").of(crash).ending(), true},
		"a later exit":                {loadCase(), failureAt("lost").exiting(), true},
		"an earlier leak":             {loadCase(), failureAt("open").of(leak), true},
		"a later Error, then a hang":  {loadCase(), failureAt("lost").ending(), false},
		"a later race, then a hang":   {loadCase(), failureAt("lost").of(dataRace).ending(), false},
		"its line is gone":            {loadCase().savedAt("TestA", "f()"), failureAt("lost").stopping(), false},
		"a case of a panic":           {knownCase(failureAt("load").of(crash)), failureAt("lost").stopping(), false},
		"a leak, and a pass":          {leakCase, resultOf(passed), true},
		"a leak, and a skip":          {leakCase, resultOf(skipped), false},
		"a leak, and a failed run":    {leakCase, inFailedRun, false},
	} {
		s, _ := tableSuite(t, "")
		if got := s.hasRunPast(c.saved, c.finding); got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}

func TestVariantsThatShowNothingGiveAReason(t *testing.T) {
	for _, c := range []struct {
		evidence
		unchecked, want string
	}{
		{evidence: evidence{}},
		{evidence: evidence{tried: 2, shownBy: 2}},
		{evidence: evidence{tried: 2}, unchecked: "a wrong flag", want: "a wrong flag"},
		{evidence: evidence{tried: 2}, want: "other results have ended its variants after 2 runs"},
		{evidence: evidence{tried: 10, cleared: 1, doubtful: 9}},
		{evidence: evidence{tried: 10, doubtful: 10, found: foundAs(failureAt("load"))}},
		{evidence: evidence{tried: 10, doubtful: 1, skipped: 9}, want: "TestA has passed in none of its variants"},
		{evidence: evidence{tried: 10, skipped: 1}, want: "TestA skips itself"},
		{evidence: evidence{tried: 10}, want: "the subtest TestA"},
	} {
		saved := loadCase().with(c.evidence)
		saved.unchecked = c.unchecked
		s, _ := tableSuite(t, "")
		s.interpret(saved)
		if got, _, _ := strings.Cut(cmp.Or(saved.unchecked, saved.leftOut, saved.gone), ";"); got != c.want {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}

func TestCaseGetsItsLastLine(t *testing.T) {
	shown := evidence{tried: 1, shownBy: 1}
	cleared := evidence{tried: 10, cleared: 10}
	doubted := evidence{tried: 10, cleared: 9, doubtful: 1}
	inSeed := evidence{tried: 10, cleared: 10, found: foundAs(failureAt("load")), seeds: 1}
	const isKnown = `\Aknown: TestA has a failure at a_test.go:8 in 1 seed; see a.txtar`
	const nothing = `\A\z`
	for _, c := range []struct {
		saved                           *savedCase
		flags, leftOut, gone, unchecked string
		want                            string
	}{
		{saved: loadCase().with(shown), flags: "-v", want: nothing},
		{saved: loadCase().with(cleared), leftOut: "a reason", want: nothing},
		{saved: loadCase(), leftOut: "a reason", flags: "-v", want: `\Aleft out: a.txtar, since a reason`},
		{saved: loadCase(), leftOut: "a reason", flags: "-json", want: `\Aleft out: `},
		{saved: loadCase().asFixed(), gone: "f", want: `\Astale: a.txtar needs f, which is gone; write`},
		{saved: loadCase(), gone: "f", want: `\Awarning: a.txtar needs f, which is gone; write`},
		{saved: loadCase().with(inSeed), gone: "f", want: isKnown + `\nwarning: .* is gone; -save renews it`},
		{saved: loadCase().asFixed(), unchecked: "a reason", want: `\Ano verdict: a.txtar was not checked`},
		{saved: loadCase(), unchecked: "a reason", want: `\Awarning: a.txtar was not checked`},
		{saved: loadCase().asFixed().with(shown), want: `\Aregression: TestA fails in variant 1 of a.txtar`},
		{saved: loadCase().asFixed().with(cleared), want: nothing},
		{saved: loadCase().with(inSeed), want: isKnown + `\nwarning: the variants of a.txtar no longer show`},
		{saved: loadCase().with(inSeed), flags: "-save", want: isKnown + `\z`},
		{saved: loadCase().with(cleared), want: `\Awarning: .* -save makes it a regression case`},
		{saved: loadCase().with(cleared), flags: "-save", want: nothing},
		{saved: loadCase().with(doubted), flags: "-save", want: `\Awarning: .* may hide it in 1 of its variants`},
	} {
		s, _ := tableSuite(t, c.flags)
		c.saved.leftOut = c.leftOut
		c.saved.gone = c.gone
		c.saved.unchecked = c.unchecked
		mustMatch(t, strings.Join(s.concludeCase(c.saved), "\n"), c.want)
	}
}

func TestKnownFailureWorsensOnlyInEverySeedWithItsFlags(t *testing.T) {
	for name, c := range map[string]struct {
		flags          string
		passed, failed int
		want           bool
	}{
		"in every seed":    {"", 18, 20, true},
		"one seed passes":  {"", 18, 19, false},
		"it rarely passed": {"", 2, 20, false},
		"with other flags": {"-timeout 1s", 18, 20, false},
	} {
		saved := loadCase().with(evidence{found: foundAs(failureAt("load")), seeds: c.failed})
		saved.rate = passRate{c.passed, 20}
		s, _ := tableSuite(t, c.flags, saved)
		sum := &tally{name: "TestA", seeds: 20}
		s.reopenWorsened(sum)
		if saved.hasWorsened != c.want || (sum.failures != nil) != c.want {
			t.Errorf("%s: got %v with %d failures, want %v", name, saved.hasWorsened, len(sum.failures), c.want)
		}
	}
}
