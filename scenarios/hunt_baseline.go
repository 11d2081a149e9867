package scenarios

import (
	"fmt"
	"math"
	"slices"

	"schism/checker"
	"schism/sim"
	"schism/sim/printable"
)

// ObligationTally adds up the obligations of one kind over the valid runs of a scenario.
type ObligationTally struct {
	Scenario string `json:"scenario"`
	checker.Obligations
	// Runs is the number of runs that had such obligations, SlowRuns the number of those that missed one.
	Runs     int `json:"runs"`
	SlowRuns int `json:"slow_runs"`
	// Seed is the seed of the first slow run, which FirstMiss describes.
	Seed uint64 `json:"seed_text,string"`
}

// significance bounds the probability that a system which just keeps its baseline is found to exceed it.
const significance = 1e-6

// Exceeds reports whether the share of slow runs is significantly above the baseline. It counts runs because they are
// independent, which the obligations of one run are not. The test is the Chernoff bound of the binomial distribution.
func (t ObligationTally) Exceeds() bool {
	n, k, p := float64(t.Runs), float64(t.SlowRuns), float64(t.Baseline)/float64(sim.Always)
	if k <= n*p {
		return false
	}
	surprise := k * math.Log(k/(n*p))
	if k < n {
		surprise += (n - k) * math.Log((n-k)/(n*(1-p)))
	}
	return surprise > -math.Log(significance)
}

// String compares the slow runs with the baseline, and describes the first of them.
func (t ObligationTally) String() string {
	if t.SlowRuns == 0 {
		return fmt.Sprintf("%s: %s: %v", t.Scenario, t.ID, t.Obligations)
	}
	return fmt.Sprintf("%s: %s is missed in %d of %d runs, and the baseline is %v; first with seed %d: %s",
		t.Scenario, t.ID, t.SlowRuns, t.Runs, t.Baseline, t.Seed, printable.Text(t.FirstMiss))
}

// obligationsOf returns the tallies of the valid run r, which has the given seed.
func obligationsOf(r *Report, seed uint64) []ObligationTally {
	tallies := make([]ObligationTally, len(r.Obligations))
	for i, o := range r.Obligations {
		tallies[i] = ObligationTally{Scenario: r.Scenario.Name, Obligations: o, Runs: 1}
		if o.Missed > 0 {
			tallies[i].SlowRuns, tallies[i].Seed = 1, seed
		}
	}
	return tallies
}

// addObligations adds more to sums, and returns the result. The slow run with the lowest seed counts as the first.
func addObligations(sums, more []ObligationTally) []ObligationTally {
	for _, o := range more {
		i := slices.IndexFunc(sums, func(sum ObligationTally) bool { return sum.ID == o.ID })
		if i < 0 {
			i = len(sums)
			sums = append(sums, ObligationTally{Scenario: o.Scenario, Obligations: checker.Obligations{ID: o.ID}})
		}
		sum := &sums[i]
		sum.Add(o.Obligations)
		if o.SlowRuns > 0 && (sum.SlowRuns == 0 || o.Seed < sum.Seed) {
			sum.Seed, sum.FirstMiss = o.Seed, o.FirstMiss
		}
		sum.Runs += o.Runs
		sum.SlowRuns += o.SlowRuns
	}
	return sums
}

// Slow returns the kinds of obligations that exceed their baseline. A mutant has none, since its bug is known.
func (t *Tally) Slow() (slow []ObligationTally) {
	for _, o := range t.Obligations {
		if o.Exceeds() && !t.Scenario.Mutant() {
			slow = append(slow, o)
		}
	}
	return slow
}

// Slow returns the kinds of obligations that exceed their baseline, for all scenarios. They fail the hunt, although
// each of their runs is valid.
func (r *HuntReport) Slow() (slow []ObligationTally) {
	for i := range r.Tallies {
		slow = append(slow, r.Tallies[i].Slow()...)
	}
	return slow
}
