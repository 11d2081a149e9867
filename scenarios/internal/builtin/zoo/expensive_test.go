//go:build expensive

package zoo

import (
	"context"
	"regexp"
	"slices"
	"strings"
	"testing"

	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/internal/failure/explain"
)

func TestManyBugsFailPastViolations(t *testing.T) { testBugsPastViolations(t, 30) }

func TestBugsAreFoundBeyondTheSample(t *testing.T) { testBugs(t, false) }

func TestShrinkingKeepsAnOldValue(t *testing.T) {
	r := shrunken(t, scenarios.Must("zab/zk/pipe-sync"), 1, 150).Settled
	if detail := r.Violations[0].Detail; r.Judged().Indirect || !strings.Contains(detail, "and misses") {
		t.Errorf("no client sees an old value: %s", detail)
	}
}

func TestWhatIsNotMendedInTheCaseIsNotMendedInItsNeighbours(t *testing.T) {
	c := quittingCase(t, "2s crash n1\n3s crash n2\n4s crash n3\n")
	n, err := explain.NearestPassing(context.Background(), c, explain.ExplainOptions{})
	if err != nil {
		t.Fatal(err)
	}
	if text := n.String(); !strings.Contains(text, "the run violates "+harness.LivenessDown+":\n") {
		t.Errorf("want that the servers stay down:\n%s", text)
	}
}

func TestSliceOfAWatchSaysWhatItWasTold(t *testing.T) {
	const toldValue = `c\d +<- n\d WatchResponse watch \d+ `
	for bug, last := range map[string]string{
		"events are sorted by key instead of by revision": toldValue + `created (?s:.*)` + toldValue + `(PUT|DELETE) `,
		"watches never begin":                             `n\d +<- c\d Request #0 watch (?s:.*)Ping`,
	} {
		i := slices.IndexFunc(watchMutants, func(m raftMutant) bool { return m.bug == bug })
		m := &watchMutants[i]
		s := told(shrunken(t, m.mutated(), m.seed, 1000), t)
		if text := s.String(); !regexp.MustCompile(last + `.*\n  \(`).MatchString(text) {
			t.Errorf("the slice of %q does not end with the event that shows the bug:\n%s", bug, text)
		}
	}
}

func TestNoReturnIsLookedForUntilTheViolationIsSeen(t *testing.T) {
	m := &raftMutants[11] // a range is read in two pieces, which only the judgement after the run finds
	c := shrunken(t, m.mutated(), m.seed, 200)
	f, err := explain.NoReturn(context.Background(), c, explain.ExplainOptions{Prefixes: 3, Continuations: 4})
	if err != nil {
		t.Fatal(err)
	}
	if seen := c.Settled.Violations[0].Seq; f.Last != seen || len(f.Prefixes) != 3 {
		t.Errorf("it is looked for up to event %d, not %d, at %d prefixes:\n%s", f.Last, seen, len(f.Prefixes), f)
	}
}
