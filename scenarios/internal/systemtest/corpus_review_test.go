//go:build expensive

package systemtest

import (
	"slices"
	"strings"
	"testing"
	"time"

	"schism/scenarios"
	"schism/scenarios/internal/failure/corpus"
)

func TestReviewSaysWhetherAFixHasWorked(t *testing.T) {
	failure, _ := failureAndRegression(t)
	for _, tt := range []struct {
		name           string
		code           release
		old, new, want string
	}{
		{name: "no edit", code: broken, want: "still fails: panic"},
		{name: "a harmless edit", code: release{true, time.Second, "renamed"}, want: "still fails: panic"},
		{name: "a fix that only moves the window", code: release{true, 1120 * time.Millisecond, "opened"},
			want: "still fails: panic"},
		{name: "another bug", code: broken, old: "expect panic", new: "expect other", want: "fails differently: panic"},
		{name: "a fault without an effect", code: broken, old: " crash n1", new: " after gone crash n1",
			want: "missed its fault: "},
		{name: "other arguments", code: fixed, old: "\nevents", new: "\narguments -sync\nevents",
			want: "no verdict: 302 runs are valid, but"},
		{name: "other arguments and a moved window", code: release{true, 1120 * time.Millisecond, "opened"},
			old: "\nevents", new: "\narguments -sync\nevents", want: "still fails: panic"},
		{name: "the fix", code: fixed, want: "no longer fails: 302 runs are valid"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			c := must(tt.code.table().ParseCase([]byte(strings.ReplaceAll(string(failure), tt.old, tt.new))))
			before := c.Text()
			review := (&scenarios.CorpusCase{Case: c}).Review()
			review.Concludes = true
			review.Triage.Dir = t.TempDir()
			r := must(review.Check(t.Context()))
			if !strings.HasPrefix(r.Summary(), tt.want) || (r.Outcome == corpus.Gone) != (tt.name == "the fix") {
				t.Errorf("got %q with the outcome %v, want %q", r.Summary(), r.Outcome, tt.want)
			}
			if !slices.Equal(c.Text(), before) {
				t.Errorf("the case has changed:\n%s", c.Text())
			}
		})
	}
}

func TestAcceptNamesTheNeedsThatItDrops(t *testing.T) {
	failure, _ := failureAndRegression(t)
	for _, tt := range []struct {
		name, fault string
		status      scenarios.CaseStatus
		dropped     int
	}{
		{"an ordinary fault", "0s after gone pause n1", scenarios.CasePassed, 3},
		{"a stall at a line", "0s after gone stall goroutine n1 at a.go:1 for 1ms", scenarios.CaseWeakened, 1},
	} {
		t.Run(tt.name, func(t *testing.T) {
			text := strings.NewReplacer("needs faults 1", "needs faults 2",
				"-- schedule --\n", "-- schedule --\n"+tt.fault+"\n").Replace(string(failure))
			c := must(release{false, time.Second, "renamed"}.table().ParseCase([]byte(text)))
			review := (&scenarios.CorpusCase{Case: c}).Review()
			r := must(review.Accept(t.Context()))
			if r.Status != tt.status || len(r.Dropped) != tt.dropped {
				t.Errorf("%s; dropped: %q", r.Summary(), r.Dropped)
			}
		})
	}
}

func TestEqualOriginalIsNotRunAgain(t *testing.T) {
	_, text := failureAndRegression(t)
	c := must(fixed.table().ParseCase(text))
	c.Guard.Original = must(fixed.table().ParseCase(text))
	if r := must((&scenarios.CorpusCase{Case: c}).Check(t.Context(), false)); r.Runs != 151 {
		t.Errorf("%d runs, want the case and its 150 variants", r.Runs)
	}
}
