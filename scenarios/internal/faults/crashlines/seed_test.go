package crashlines

import (
	"fmt"
	"testing"

	"pgregory.net/rapid"

	"schism/scenarios/internal/observe/programio"
	"schism/sim"
)

func TestEveryCommitBeginsWithTheFirstRound(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var calls []programio.ChangingCall
		for i := range rapid.IntRange(1, 60).Draw(t, "sites") {
			line := fmt.Sprint("a.go:", i/2)
			calls = append(calls, programio.ChangingCall{Call: fmt.Sprint(i), Lines: []string{line}})
		}
		l := New(originsOf(calls), []sim.Time{0}, true)
		first := rapid.Uint64Range(0, 1<<48).Draw(t, "first")

		seeds := map[uint64]bool{}
		sites := map[string]bool{}
		for n := range uint64(3 * l.FirstRuns()) {
			seed := l.Seed(first, n)
			if seeds[seed] || l.Seed(1, n) != 1+n {
				t.Fatalf("seed %d comes twice, or the seeds from 1 on have changed", seed)
			}
			seeds[seed] = true
			for _, e := range l.Of(seed) {
				if n < uint64(l.FirstRound()) && !e.LosesPower && l.Origin(seed) == e.Origin {
					sites[fmt.Sprint(e)] = true
				}
			}
		}
		if len(sites) != l.Sites || (first > 0 && !seeds[first]) {
			t.Fatalf("the first round has %d of %d sites, and the seeds are %v", len(sites), l.Sites, seeds)
		}
	})
}
