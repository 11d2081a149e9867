package hunt

import (
	"math"
	"slices"
)

// jobOrder hands out the jobs of a hunt. Job number j runs entry j % entries with seed number j / entries. In this
// order, seed by seed, results are counted and the first failure ends the hunt. Jobs are handed out in another order,
// because a worker that changes its entry needs another runner. In a round, each entry in turn runs its next seeds.
// With 3 entries:
//
//	round 1    0 1 2
//	round 2    3 4 5
//	round 3    6 9    7 10    8 11
//	round 4    12 15 18 21    13 16 19 22    14 17 20 23
//
// Callers may assume:
//
//  1. The seeds of one entry are handed out in order.
//  2. A round has as many seeds as all rounds before it together, and at most widest. So if a failure is found
//     early, few earlier jobs are left to be done.
//
// With byEntry, job number j runs entry j / seeds with seed number j % seeds, and there is only one round.
type jobOrder struct {
	entries, seeds, widest int
	byEntry                bool
	// taken counts the seeds of each entry that were handed out, and limits those that are needed in all.
	taken, limits []int
	// at is the index of the next entry, end the number of the first seed after the current round.
	at, end int
	// stopAt is the number of the first job that is not needed.
	stopAt int
	// needed counts the entries that have seeds left.
	needed int
}

func newJobOrder(entries, seeds, widest int) jobOrder {
	return jobOrder{entries: entries, seeds: seeds, widest: widest, taken: make([]int, entries),
		limits: slices.Repeat([]int{seeds}, entries), end: min(1, seeds), stopAt: entries * seeds,
		needed: entries}
}

// newEntryOrder returns an order in which each entry has all its seeds before the next one.
func newEntryOrder(entries, seeds int) jobOrder {
	order := newJobOrder(entries, seeds, seeds)
	order.byEntry = true
	order.end = seeds
	return order
}

// split returns the index of a job's entry, and the number of its seed.
func (r *jobOrder) split(job int) (entry, seed int) {
	if r.byEntry {
		return job / r.seeds, job % r.seeds
	}
	return job % r.entries, job / r.entries
}

// next returns the next job, or false if there is none.
func (r *jobOrder) next() (job int, ok bool) {
	for r.needed > 0 {
		i := r.at
		if r.hasSeeds(i) && r.taken[i] < r.end && r.first(i) < r.stopAt {
			return r.take(i), true
		}
		r.at++
		if r.at < r.entries {
			continue
		}
		r.at = 0
		if r.end*r.entries >= r.stopAt { // that holds after the last round at the latest
			return 0, false
		}
		r.end = min(r.seeds, r.end+min(r.end, r.widest))
	}
	return 0, false
}

// hasSeeds reports whether entry i has seeds that were not handed out.
func (r *jobOrder) hasSeeds(i int) bool { return r.taken[i] < r.limits[i] }

// take hands out the next job of entry i, which must have seeds.
func (r *jobOrder) take(i int) int {
	job := r.first(i)
	r.taken[i]++
	if !r.hasSeeds(i) {
		r.needed--
	}
	return job
}

// first returns the first job of entry i that was not handed out.
func (r *jobOrder) first(i int) int {
	if r.byEntry {
		return i*r.seeds + r.taken[i]
	}
	return r.taken[i]*r.entries + i
}

// lowest returns the lowest job that was not handed out and may be needed, or math.MaxInt if there is none.
func (r *jobOrder) lowest() int {
	lowest := math.MaxInt
	for i := range r.taken {
		if r.hasSeeds(i) {
			lowest = min(lowest, r.first(i))
		}
	}
	return lowest
}

// finish ends the runs of entry i, and returns the number of its jobs that are left out.
func (r *jobOrder) finish(i int) int { return r.limit(i, r.taken[i]) }

// limit reduces entry i to its first n seeds, which must include those that were handed out. It returns the number
// of jobs that are left out.
func (r *jobOrder) limit(i, n int) int {
	left := r.limits[i] - n
	r.limits[i] = n
	if left > 0 && !r.hasSeeds(i) {
		r.needed--
	}
	return left
}
