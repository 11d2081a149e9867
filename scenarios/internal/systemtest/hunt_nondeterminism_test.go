//go:build expensive

package systemtest

import (
	"fmt"
	"strings"
	"testing"

	"schism/scenarios"
	"schism/scenarios/internal/systemtest/toys"
)

// failures is a test that records its failures.
type failures struct {
	*testing.T
	text string
}

func (f *failures) Fatalf(format string, args ...any) { f.text += fmt.Sprintf(format, args...) }

// TestHuntAllDetectsNondeterminism also checks that Hunt fails at the same seed.
func TestHuntAllDetectsNondeterminism(t *testing.T) {
	for first := uint64(1); first < 10_000; first += 1000 {
		seeds := scenarios.Seeds{First: first, Last: first + 699}
		r := scenarios.HuntAll(t.Context(), scenarios.Table{toys.HalfRepeating()},
			scenarios.HuntOptions{Seeds: seeds, Workers: 1})
		if f := r.First(); f == nil || f.ID != scenarios.NotDeterministic {
			t.Errorf("seeds %v: HuntAll is %v", seeds, r.Verdict())
			continue
		}
		test := &failures{T: t}
		scenarios.Hunt(test, toys.HalfRepeating(), scenarios.WithSeeds(seeds))
		if want := fmt.Sprintf("seed %d: NOT DETERMINISTIC", r.First().Seed); !strings.Contains(test.text, want) {
			t.Errorf("seeds %v: Hunt fails with %q, want %q", seeds, test.text, want)
		}
	}
}
