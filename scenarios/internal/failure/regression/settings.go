package regression

import (
	"context"
	"slices"

	"schism/checker"
	"schism/scenarios/harness"
	"schism/scenarios/internal/cases/constants"
	"schism/scenarios/internal/failure/caseedit"
)

// This file runs a case with the other values of the settings that it does not fix; see package constants.

// otherValues returns the combinations of values for the further runs of c, whose own run has the report own. It
// records a constant that these runs cannot have as lost.
func (r *Result) otherValues(c *harness.Case, own *harness.Report) [][]constants.Constant {
	log := harness.ConstantsOf(own)
	all, isComplete := log.Combinations()
	r.lacksCombinations = !isComplete
	if !c.Regression() { // the new value may be the fix of this failure
		return all
	}

	var former []constants.Constant
	for _, lost := range log.Lost() {
		if log.CanRestore(lost) {
			former = append(former, lost)
		} else {
			r.unread = append(slices.Clip(r.unread), harness.Setting{Name: lost.Name, Value: lost.Value})
		}
	}
	if former != nil {
		all = append(all, former)
	}
	return all
}

// runOtherValues runs c and some of its variants with each element of r.values. These share one further set of
// variants, so that a few settings do not multiply the time.
func (r *Result) runOtherValues(ctx context.Context, c *harness.Case, stalls targets) {
	o := harness.Options{Coverage: !r.isAtOriginal, NoDigest: true}
	for _, values := range r.values {
		runs := 1 + max(leastVariants, variants(c)/len(r.values))
		s := &series{Result: r, of: caseedit.WithValues(c, values), runs: newLookahead(o, r.options.Workers),
			targets: stalls, spare: runs / 2}
		next := func(n uint64, ts targets) *harness.Case {
			if n == 0 {
				return s.of
			}
			return s.variant(n-1, ts)
		}
		for n := 0; n < runs && !r.violated && ctx.Err() == nil; n++ {
			s.run(next, uint64(n), runs-n)
			if r.violated {
				r.Values = values
			}
		}
	}
}

// ValuesOfFailure returns values for the settings that the saved failure c lacks, or nil. With these, c has its saved
// run, or else its violation. own is a run of c that differs from the saved one.
func ValuesOfFailure(c *harness.Case, own *harness.Report) (best []constants.Constant) {
	all, _ := harness.ConstantsOf(own).Combinations()
	for _, values := range all {
		r, err := caseedit.WithValues(c, values).Run(harness.Options{})
		switch {
		case err != nil || r.Verdict != checker.Invalid || r.ID() != c.Expect:
		case r.Digest == c.Digest:
			return values
		case best == nil && r.Known == nil:
			best = values
		}
	}
	return best
}
