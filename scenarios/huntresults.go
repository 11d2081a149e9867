package scenarios

import (
	"cmp"
	"slices"
	"time"

	"schism/scenarios/harness"
	"schism/scenarios/internal/cover"
)

// doneJob is the part of a run's report that a hunt keeps until the run is counted.
type doneJob struct {
	job   int
	sum   *HuntSummary
	spent time.Duration
	hits  []harness.PackedHit
	code  *cover.Profile
}

// results adds up the runs of a hunt in the order of their jobs, so that the sums do not depend on the workers. A run
// is counted and forgotten once all earlier jobs are done: a hunt of millions of runs keeps 8 bytes of each valid run,
// in EventsPerRun.
type results struct {
	scenarios []*harness.Scenario
	// waiting has the runs that are not counted yet, in any order. The next count is due when there are enough.
	waiting []doneJob
	enough  int

	// sums and spent have an element for each scenario, and so does found, which is set once a counted run has found
	// the planted bug.
	sums  []HuntSummary
	spent []time.Duration
	found []bool

	findings     []Finding
	eventsPerRun []float64
	kinds        harness.FaultKinds
	covered      harness.Coverage
	code         CodeCoverage
}

// fewWaiting is the number of runs for which counting is not worth the sorting.
const fewWaiting = 256

func newResults(all []*harness.Scenario) results {
	return results{scenarios: all, enough: fewWaiting, sums: emptySummaries(all), found: make([]bool, len(all)),
		spent: make([]time.Duration, len(all)), covered: harness.NewCoverage(all)}
}

// count counts the waiting runs whose jobs are ready, in the order of the jobs.
func (r *results) count(ready func(job int) bool) {
	slices.SortFunc(r.waiting, func(a, b doneJob) int { return cmp.Compare(a.job, b.job) })
	for i := range r.waiting {
		if d := &r.waiting[i]; ready(d.job) {
			r.countRun(d)
		}
	}
	r.waiting = slices.DeleteFunc(r.waiting, func(d doneJob) bool { return ready(d.job) })
	r.enough = 2*len(r.waiting) + fewWaiting
}

// countRun counts a run, unless an earlier one has found the planted bug of its scenario. Later runs of the scenario
// are not counted because their number depends on the timing of the workers.
func (r *results) countRun(d *doneJob) {
	i := d.job % len(r.scenarios)
	if r.found[i] {
		return
	}
	r.sums[i].Add(d.sum)
	r.spent[i] += d.spent
	r.eventsPerRun = append(r.eventsPerRun, float64(d.sum.Events))
	r.covered.Count(&r.kinds, r.scenarios[i], d.hits)
	r.code.profile.Add(d.code)
	for _, g := range d.sum.Groups {
		r.findings, r.found[i] = append(r.findings, g.Best), g.Best.Expected
	}
}
