package scenarios

import "math"

// jobOrder hands out the jobs of a hunt. Job number j runs scenario j % scenarios with seed number j / scenarios. In
// this order, seed by seed, findings are reported and the first violation counts. Jobs are handed out in another order,
// because a worker that changes its scenario needs another runner. In a round, each scenario in turn runs its next
// seeds. With 3 scenarios:
//
//	round 1    0 1 2
//	round 2    3 4 5
//	round 3    6 9    7 10    8 11
//	round 4    12 15 18 21    13 16 19 22    14 17 20 23
//
// Callers may assume:
//
//  1. The seeds of one scenario are handed out in order.
//  2. A round has as many seeds as all rounds before it together, and at most widest. So if a violation is found
//     early, few earlier jobs are left to be done.
type jobOrder struct {
	scenarios, seeds, widest int
	// taken counts the seeds of each scenario that were handed out or are not needed.
	taken []int
	// at is the index of the next scenario, end the number of the first seed after the current round.
	at, end int
	// stopAt is the number of the first job that is not needed.
	stopAt int
	// needed counts the scenarios that were not finished early.
	needed int
}

func newJobOrder(scenarios, seeds, widest int) jobOrder {
	return jobOrder{scenarios: scenarios, seeds: seeds, widest: widest, taken: make([]int, scenarios),
		end: min(1, seeds), stopAt: scenarios * seeds, needed: scenarios}
}

// next returns the next job, or false if there is none.
func (r *jobOrder) next() (job int, ok bool) {
	for r.needed > 0 {
		i := r.at
		if r.taken[i] < r.end && r.first(i) < r.stopAt {
			return r.take(i), true
		}
		if r.at++; r.at < r.scenarios {
			continue
		}
		r.at = 0
		if r.end == r.seeds || r.end*r.scenarios >= r.stopAt {
			return 0, false
		}
		r.end = min(r.seeds, r.end+min(r.end, r.widest))
	}
	return 0, false
}

// hasSeeds reports whether scenario i has seeds that were not handed out.
func (r *jobOrder) hasSeeds(i int) bool { return r.taken[i] < r.seeds }

// take hands out the next job of scenario i, which must have seeds.
func (r *jobOrder) take(i int) int {
	job := r.first(i)
	r.taken[i]++
	return job
}

// first returns the first job of scenario i that was not handed out.
func (r *jobOrder) first(i int) int { return r.taken[i]*r.scenarios + i }

// lowest returns the lowest job that was not handed out and may be needed, or math.MaxInt if there is none.
func (r *jobOrder) lowest() int {
	lowest := math.MaxInt
	for i, taken := range r.taken {
		if taken < r.seeds {
			lowest = min(lowest, r.first(i))
		}
	}
	return lowest
}

// finish ends the runs of scenario i, which must not be finished yet, and returns the number of its jobs that are left
// out.
func (r *jobOrder) finish(i int) int {
	left := r.seeds - r.taken[i]
	r.taken[i] = r.seeds
	r.needed--
	return left
}
