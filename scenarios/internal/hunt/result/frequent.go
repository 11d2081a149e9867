package result

import "slices"

// This file is about the findings that end so many runs that they may hide others.

// leastFrequent is the number of runs below which a finding is not frequent, whatever its share.
const leastFrequent = 4

// markFrequent marks the findings of ci that have ended most runs, or for which it has left out faults.
func (r *Result) markFrequent(findings []*Finding) {
	fresh := r.freshRuns()
	for _, f := range findings {
		runs := runsOf(f.Members)
		endsMost := runs >= leastFrequent && 2*runs > fresh
		wasAvoided := f.Omitted == 0 && slices.Contains(r.Frequent, Kind{ID: f.ID, Place: f.Place})
		f.isFrequent = r.IsCI && f.isViolation() && (endsMost || wasAvoided)
	}
}

// firstWayPast returns the lines with the first way past a frequent finding, or "". A replay prints all ways.
func (f *Finding) firstWayPast() string {
	if !f.isFrequent {
		return ""
	}
	return f.WayPast
}

// isBehind reports whether the hunt has found the shrunk failure l by leaving out a fault that the shrunk failure other
// has kept, and their most likely triggers differ. That is a sign of two bugs even if the searches have ended early.
func (l Located) isBehind(other Located) bool {
	return l.Omitted&other.Shrunk.Needs&^other.Shrunk.Avoidable != 0 &&
		l.Shrunk.triggers()[0] != other.Shrunk.triggers()[0]
}
