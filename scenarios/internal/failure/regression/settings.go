package regression

import (
	"context"
	"slices"
	"strings"

	"schism/checker"
	"schism/scenarios/harness"
	"schism/scenarios/internal/cases/constants"
	"schism/scenarios/internal/failure/caseedit"
	"schism/sim"
)

// This file runs a case with the other values of the settings that it does not fix; see package constants.

// otherValues returns the combinations of values for the further runs of c, whose own run has the report own. It
// also sets r.former and r.lost.
func (r *Result) otherValues(c *harness.Case, own *harness.Report) [][]constants.Constant {
	log := harness.ConstantsOf(own)
	all, isComplete := log.Combinations()
	r.lacksCombinations = !isComplete
	if !c.Regression() { // the new value may be the fix of this failure
		return all
	}

	for _, lost := range log.Lost() {
		if log.CanRestore(lost) {
			r.former = append(r.former, lost)
		} else {
			r.lost = append(r.lost, lost)
		}
	}
	return all
}

// runOtherValues runs c and some of its variants with each element of r.values, and with r.former. These share one
// further set of variants, so that a few settings do not multiply the time.
//
// A new value may have fixed another bug, as "fsync true" does for a power loss. The original run has many faults, and
// would meet that bug, often with the guarded violation. So it does not get the former values.
func (r *Result) runOtherValues(ctx context.Context, c *harness.Case, stalls targets) {
	all := r.values
	if r.former != nil && !r.isAtOriginal {
		all = append(slices.Clip(all), r.former)
	}

	o := harness.Options{Coverage: !r.isAtOriginal, NoDigest: true}
	for i, values := range all {
		runs := 1 + max(leastVariants, variants(c)/len(all))
		s := &series{Result: r, of: caseedit.WithValues(c, values), runs: newLookahead(o, r.options.Workers),
			targets: stalls, spare: runs / 2, isFormer: i == len(r.values)}
		next := func(n uint64, ts targets) *harness.Case {
			if n == 0 {
				return s.of
			}
			return s.variant(n-1, ts)
		}
		for n := 0; n < runs && !r.isOver(ctx); n++ {
			s.run(next, uint64(n), runs-n)
			if r.Violating != nil {
				r.Values = values
				r.HasFormerValues = s.isFormer
			}
		}
	}
}

// isUnclaimed reports whether the variant v lies outside the claim of its test, and is not valid, but lacks the guarded
// violation. Such a run neither fails the case nor vouches for it.
//
// A test claims nothing for its former values. Nor does it for a fault such as a forced member list, unless the case
// has the waits that make this fault safe. A known finding in such a variant may still hide the bug.
//
// The part of an ID after its colon does not count, since "panic:store.load" changes with the name of that function.
func (s *series) isUnclaimed(v *harness.Case, report *harness.Report) bool {
	guarded, _, _ := strings.Cut(s.guarded, ":")
	isGuarded := func(found *sim.Violation) bool {
		kind, _, _ := strings.Cut(found.ID, ":")
		return kind == guarded
	}
	mayBeUnsafe := harness.HasUnclaimedFault(v) && !s.of.Waits.AreRepeatable() && report.Known == nil
	failsOtherwise := report.Verdict != checker.Valid && !slices.ContainsFunc(report.Violations, isGuarded)
	return (s.isFormer || mayBeUnsafe) && failsOtherwise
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
