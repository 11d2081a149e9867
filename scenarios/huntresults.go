package scenarios

import (
	"cmp"
	"slices"
	"time"

	"schism/checker"
	"schism/scenarios/harness"
)

// doneJob is the part of a run's report that a hunt keeps until the run is counted.
type doneJob struct {
	job     int
	events  uint64
	virtual time.Duration
	spent   time.Duration
	finding *Finding
	gaps    []time.Duration
	used    checker.Used
	// obligations are those of the run with the given seed.
	seed        uint64
	obligations []checker.Obligations
	ops         Operations
	// marks are those that the scenario wants and the run reached.
	marks []string
	hits  []harness.PackedHit
	fired firingTally
}

// results adds up the runs of a hunt in the order of their jobs, so that the sums do not depend on the workers. A run
// is counted and forgotten once all earlier jobs are done: a hunt of millions of runs keeps 8 bytes of each valid run,
// in EventsPerRun.
type results struct {
	scenarios     []*harness.Scenario
	expectMutants bool
	// waiting has the runs that are not counted yet, in any order. The next count is due when there are enough.
	waiting []doneJob
	enough  int

	report HuntReport
	// found records for each scenario whether a counted run has found its planted bug.
	found []bool
	// reached has the marks that counted runs reached, as "scenario: mark".
	reached map[string]bool
	kinds   harness.FaultKinds
	covered harness.Coverage
	// firings holds a tally for each scenario.
	firings []firingTally
}

// fewWaiting is the number of runs for which counting is not worth the sorting.
const fewWaiting = 256

func newResults(all []*harness.Scenario, expectMutants bool) results {
	r := results{scenarios: all, expectMutants: expectMutants, enough: fewWaiting, found: make([]bool, len(all)),
		reached: make(map[string]bool), covered: harness.NewCoverage(all), firings: make([]firingTally, len(all))}
	for _, s := range all {
		r.report.Tallies = append(r.report.Tallies, Tally{Scenario: s})
	}
	return r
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
	if r.found[i] && r.expectMutants {
		return
	}
	r.report.count(d)
	r.report.Tallies[i].count(d)
	r.report.EventsPerRun = append(r.report.EventsPerRun, float64(d.events))
	r.covered.Count(&r.kinds, r.scenarios[i], d.hits)
	r.firings[i].add(d.fired)
	for _, m := range d.marks {
		r.reached[r.scenarios[i].Name+": "+m] = true
	}
	if d.finding != nil && d.finding.Expected {
		r.found[i] = true
	}
}

// enoughRuns is the number of runs of a scenario after which a mark that none of them reached is reported, even if the
// hunt ended early.
const enoughRuns = 200

// MutantRuns is the number of runs after which a mutant that none of them found counts as missed. Of the built-in
// scenarios, zab/zk/rotten-disk finds its violation least often: in 115 of 2,900 runs, never more than 98 seeds apart.
// So one in 3,000 hunts of 200 seeds misses it.
const MutantRuns = 200

// close completes the report of a hunt over the given seeds. Whole means that every run was made.
func (r *results) close(seeds harness.Seeds, whole bool) {
	place := make(map[string]int)
	for i, s := range r.scenarios {
		place[s.Name] = i
		for _, faults := range r.firings[i].neverFired() {
			r.report.NeverFired = append(r.report.NeverFired, s.Name+": "+faults)
		}
		t := &r.report.Tallies[i]
		if t.Runs > 0 {
			t.Seeds = seeds.Begin(t.Runs)
		}
		switch {
		case !r.expectMutants || !s.Mutant() || r.found[i]:
		case t.Runs >= MutantRuns && !r.report.Interrupted:
			r.report.Missed = append(r.report.Missed, s.Name)
		default:
			r.report.Pending = append(r.report.Pending, s.Name)
		}
		for _, m := range s.Want {
			if name := s.Name + ": " + m; !r.reached[name] && (whole || t.Runs >= enoughRuns) {
				r.report.Unreached = append(r.report.Unreached, name)
			}
		}
	}
	slices.SortStableFunc(r.report.Findings, func(a, b Finding) int { // a hunt that shares its time needs this
		return cmp.Or(cmp.Compare(a.Seed, b.Seed), cmp.Compare(place[a.Scenario], place[b.Scenario]))
	})
}
