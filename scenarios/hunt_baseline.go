package scenarios

import (
	"fmt"
	"math"
	"slices"

	"schism/checker"
	"schism/scenarios/internal/testconfig"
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

// addObligations counts the obligations of the valid run with the given seed.
func (t *Tally) addObligations(seed uint64, run []checker.Obligations) {
	for _, o := range run {
		i := slices.IndexFunc(t.Obligations, func(sum ObligationTally) bool { return sum.ID == o.ID })
		if i < 0 {
			i = len(t.Obligations)
			t.Obligations = append(t.Obligations,
				ObligationTally{Scenario: t.Scenario.Name, Obligations: checker.Obligations{ID: o.ID}})
		}
		sum := &t.Obligations[i]
		sum.Add(o)
		sum.Runs++
		if o.Missed > 0 {
			if sum.SlowRuns++; sum.SlowRuns == 1 {
				sum.Seed = seed
			}
		}
	}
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

// countObligations adds the valid run r to the statistics of the test. They need independent runs, so it skips cases
// that a search has drawn, and repetitions of a slow seed.
func (h *testHunt) countObligations(trial testconfig.Trial, r *Report) {
	if trial.Drawn || trial.Unreported || slices.Contains(h.slow, trial.Seed) {
		return
	}
	if slices.ContainsFunc(r.Obligations, func(o checker.Obligations) bool { return o.Missed > 0 }) {
		h.slow = append(h.slow, trial.Seed)
	}
	h.tally.Scenario = h.s
	h.tally.addObligations(trial.Seed, r.Obligations)
}
