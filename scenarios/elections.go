package scenarios

import (
	"slices"
	"time"
)

// Elections counts the times that a hunt has waited for a new leader while a quorum of servers worked. The element i is
// the number of waits from i to i+1 times ElectionStep; the last of 6,000 elements also has all longer ones. A hunt of
// millions of runs keeps no more than these counts.
type Elections []int

// ElectionStep is the precision of [Elections].
const ElectionStep = 10 * time.Millisecond

// maxElectionSteps bounds the number of counts, and so the longest time that Elections can tell from longer ones.
const maxElectionSteps = 6000

// add counts a wait.
func (e *Elections) add(wait time.Duration) {
	i := min(int(wait/ElectionStep), maxElectionSteps-1)
	if i >= len(*e) {
		*e = append(*e, make([]int, i+1-len(*e))...)
	}
	(*e)[i]++
}

// merge adds the counts of other.
func (e *Elections) merge(other Elections) {
	*e = append(*e, make([]int, max(0, len(other)-len(*e)))...)
	for i, n := range other {
		(*e)[i] += n
	}
}

// Count returns the number of waits.
func (e Elections) Count() int {
	n := 0
	for _, c := range e {
		n += c
	}
	return n
}

// Within returns the time within which the given share of the waits ended, rounded up to whole steps. A share is from 0
// to 1. Within returns 0 if there was no wait.
func (e Elections) Within(share float64) time.Duration {
	left := int(share * float64(e.Count()))
	i := slices.IndexFunc(e, func(c int) bool { left -= c; return left <= 0 })
	return time.Duration(i+1) * ElectionStep
}
