package result

import (
	"html"
	"regexp"
	"strings"
	"testing"

	"schism/scenarios/tool/ending"
)

// checkWith returns a scenario of one run that has the given status.
func checkWith(status Status) *Check {
	c := &Check{Scenario: status.String(), Runs: 1, IsUnfinished: status == Unfinished}
	if status != Passed && status != Unfinished {
		c.Fail(Failure{Status: status, Kind: Kind{ID: "problem"}})
	}
	return c
}

// verdict is the word and the exit code of a result.
type verdict struct {
	word string
	code int
}

// verdicts lists the verdicts of hunt and of ci for the statuses of their checks and the reason of their end.
var verdicts = []struct {
	statuses []Status
	end      ending.Reason
	hunt, ci verdict
}{
	{nil, ending.Complete, verdict{"unknown", 3}, verdict{"unknown", 3}},
	{[]Status{Passed}, ending.Complete, verdict{"valid", 0}, verdict{"valid", 0}},
	{[]Status{Passed, Weakened}, ending.Complete, verdict{"unknown", 3}, verdict{"unknown", 3}},
	{[]Status{Passed, Unknown}, ending.Complete, verdict{"unknown", 3}, verdict{"unknown", 3}},
	{[]Status{Stale, Unknown}, ending.Complete, verdict{"stale", 4}, verdict{"stale", 4}},
	{[]Status{Stale, Open}, ending.Complete, verdict{"invalid", 1}, verdict{"failed", 1}},
	{[]Status{Failed, Stale, Unknown}, ending.Complete, verdict{"invalid", 1}, verdict{"failed", 1}},
	{[]Status{Failed, Unfinished}, ending.Failure, verdict{"invalid", 1}, verdict{"failed", 1}},
	{[]Status{Passed}, ending.TimeLimit, verdict{"valid", 0}, verdict{"valid", 0}},
	{[]Status{Passed, Unfinished}, ending.TimeLimit, verdict{"valid", 0}, verdict{"unknown", 3}},
	{[]Status{Passed}, ending.Pending, verdict{"valid", 0}, verdict{"valid", 0}},
	{[]Status{Passed}, ending.Interrupt, verdict{"unknown", 130}, verdict{"interrupted", 130}},
	{[]Status{Failed}, ending.Interrupt, verdict{"invalid", 130}, verdict{"interrupted", 130}},
	{[]Status{Passed}, ending.Memory, verdict{"unknown", 3}, verdict{"unknown", 3}},
	{[]Status{Unfinished}, ending.Crash, verdict{"unknown", 3}, verdict{"unknown", 3}},
	{[]Status{Failed}, ending.Crash, verdict{"invalid", 1}, verdict{"failed", 1}},
	{[]Status{Passed}, ending.MissingShard, verdict{"unknown", 3}, verdict{"unknown", 3}},
	{[]Status{Failed}, ending.MissingShard, verdict{"invalid", 1}, verdict{"failed", 1}},
	{[]Status{Passed}, ending.InterruptedShard, verdict{"unknown", 3}, verdict{"unknown", 3}},
}

// eachVerdict calls check with each result of the table verdicts, and the verdict that it must have.
func eachVerdict(check func(r *Result, want verdict)) {
	for _, test := range verdicts {
		var checks []*Check
		for _, status := range test.statuses {
			checks = append(checks, checkWith(status))
		}
		check(&Result{Title: "hunt", Checks: checks, End: test.end}, test.hunt)
		check(&Result{Title: "ci", Checks: checks, End: test.end, IsCI: true}, test.ci)
	}
}

func TestVerdictFollowsFromTheChecksAndTheEnd(t *testing.T) {
	eachVerdict(func(r *Result, want verdict) {
		if got := (verdict{r.VerdictWord(), r.ExitCode()}); got != want {
			t.Errorf("%s with %s, ended by %s: got %v, want %v", r.Title, r.Counts(false), r.End, got, want)
		}
	})
}

func TestHuntOfAFailedTestIsNeverValid(t *testing.T) {
	for status, want := range map[Status]string{Passed: "failed", Unknown: "unknown", Failed: "invalid"} {
		r := &Result{Checks: []*Check{checkWith(status)}, HasFailedTest: true}
		if got := r.VerdictWord(); got != want {
			t.Errorf("%s: got %s, want %s", status, got, want)
		}
	}
}

// humanFormats returns the formats of r that show its sentence, without the escapes of HTML and XML.
func humanFormats(r *Result) map[string]string {
	all := renderings(r)
	delete(all, ".log")
	for extension, text := range all {
		all[extension] = strings.ToLower(html.UnescapeString(text))
	}
	return all
}

func TestEveryFormatShowsTheVerdictAndTheEnd(t *testing.T) {
	isRed := regexp.MustCompile(`<(failure|error) `).MatchString
	eachVerdict(func(r *Result, want verdict) {
		for extension, text := range humanFormats(r) {
			if !strings.Contains(text, ": "+want.word) || !strings.Contains(text, r.End.Text()) {
				t.Errorf("%s lacks %q or %q:\n%s", extension, want.word, r.End.Text(), text)
			}
		}
		if text := r.Summary(); r.End.Text() != "" && strings.Count(text, r.End.Text()) != 1 ||
			strings.HasPrefix(text, "\n") {
			t.Errorf("want the end %s once:\n%s", r.End, text)
		}
		junit := r.JUnit()
		checkJUnit(t, strings.NewReader(junit))
		if isRed(junit) != (want.code != 0) || !strings.Contains(junit, `name="end" value="`+r.End.String()) {
			t.Errorf("the exit code %d has the report\n%s", want.code, junit)
		}
	})
}

func TestJUnitHasATestForAVerdictThatNoCheckExplains(t *testing.T) {
	for _, test := range []struct {
		status Status
		end    ending.Reason
		want   bool
	}{
		{Passed, ending.TimeLimit, false},
		{Unfinished, ending.TimeLimit, true},
		{Unknown, ending.Complete, false},
		{Failed, ending.Complete, false},
		{Failed, ending.Interrupt, true},
	} {
		r := &Result{IsCI: true, Checks: []*Check{checkWith(test.status)}, End: test.end}
		if junit := r.JUnit(); strings.Contains(junit, `classname="hunt" name="verdict"`) != test.want {
			t.Errorf("%+v: got\n%s", test, junit)
		}
	}
}

func TestJUnitNamesOnlyRealShards(t *testing.T) {
	for shard, want := range map[string]string{"": `"schism"`, "1/1": `"schism"`, "2/4": `"schism (shard 2/4)"`} {
		if junit := (&Result{Shard: shard}).JUnit(); !strings.Contains(junit, "<testsuite name="+want) {
			t.Errorf("shard %q: got\n%s", shard, junit)
		}
	}
}

func TestJUnitShowsTheFirstOfTheMostSevereFailures(t *testing.T) {
	c := checkWith(Unknown)
	c.Fail(Failure{Status: Failed, Kind: Kind{ID: "first"}})
	c.Fail(Failure{Status: Failed, Kind: Kind{ID: "second"}})
	if got := junitCaseOf(c).Failure; got.Type != "first" {
		t.Errorf("got %+v", got)
	}
}

func TestRemovalIsZeroOnlyWithoutFaultsAndSettings(t *testing.T) {
	if !(Removal{}).IsZero() || (Removal{Faults: Crash}).IsZero() || (Removal{Settings: []string{"lag"}}).IsZero() {
		t.Error("IsZero is wrong")
	}
}

func TestSentenceOfAFailedTrialDeniesNoViolation(t *testing.T) {
	c := &Check{Scenario: "a", Runs: 1}
	c.Fail(Failure{Status: Failed, Kind: Kind{ID: TrialID}})
	r := &Result{Checks: []*Check{c}, End: ending.Failure, IsCI: true}
	if got, want := r.Sentence(), "the trial run has failed: failed"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
