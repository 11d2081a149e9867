package node

import (
	"fmt"
	"slices"
	"testing"
)

func TestRareLineOutlastsRepeatedOnes(t *testing.T) {
	const clue = "no known peers, aborting election"
	p := &process{}
	for _, text := range []string{"enters the follower state", clue, "serves on port 80"} {
		p.keepLine(loggedLine{text: text, count: 1})
	}
	for i := range 10 * recentLines {
		p.keepLine(loggedLine{text: fmt.Sprintf("put %d: not leader", i), count: 1})
		p.keepLine(loggedLine{text: fmt.Sprintf("get %d: not leader", i), count: 1})
	}

	known := []loggedLine{{text: "serves on port 81"}, {text: "get 1: not leader"}}
	if got := rarestLine(slices.Concat(p.older, p.recent), known); got.text != clue || got.count != 1 {
		t.Errorf("got %+v, want %q", got, clue)
	}
}

// A run cannot know whether a pattern matches in other runs, and a cluster without a leader rightly logs none.
func TestUnmatchedPatternIsNotBlamed(t *testing.T) {
	r := &Run{unmatched: logFields[:1]}
	const want = "no line of this run has matched Log.Leads; " +
		"the pattern is wrong only if the logs have a line that it should match"
	if got := r.unmatchedCauses("liveness-leader"); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
