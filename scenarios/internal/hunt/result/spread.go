package result

import (
	"cmp"
	"slices"
)

// maxRanges is the greatest number of ranges in a [Spread].
const maxRanges = 32

// Spread counts the runs of a scenario by their outcomes and by ranges of seeds. The zero value has no runs.
//
// No part of a distributed hunt knows how far the seeds will get. So the ranges have the least width that is a power of
// two and with which maxRanges of them cover the seeds, and each begins at a multiple of that width. When the width
// grows, whole ranges are joined. The sum of spreads is therefore exact, and does not depend on their order.
type Spread struct {
	// Low and High are the least and the greatest seed.
	Low  uint64 `json:"low,string"`
	High uint64 `json:"high,string"`
	// Rows is sorted by outcome.
	Rows []SpreadRow `json:"rows"`
}

// Outcome is the outcome of a run. The zero value is a valid run.
type Outcome struct {
	Kind
	// IsAccepted is set for a violation that is known, or that a mutant must cause.
	IsAccepted bool `json:"accepted,omitempty"`
}

// SpreadRow holds the number of runs with one outcome for each range.
type SpreadRow struct {
	Outcome
	Runs []int `json:"runs"`
}

// SpreadOf returns the spread of one run.
func SpreadOf(seed uint64, o Outcome) Spread {
	return Spread{Low: seed, High: seed, Rows: []SpreadRow{{o, []int{1}}}}
}

// shift returns the binary logarithm of the width of the ranges.
func (s *Spread) shift() (shift uint) {
	for s.High>>shift-s.Low>>shift >= maxRanges {
		shift++
	}
	return shift
}

// ranges returns the number of the ranges.
func (s *Spread) ranges() int {
	shift := s.shift()
	return int(s.High>>shift-s.Low>>shift) + 1
}

// seedsOf returns the first and the last seed of a range.
func (s *Spread) seedsOf(index int) (first, last uint64) {
	shift := s.shift()
	first = (s.Low>>shift + uint64(index)) << shift
	return max(first, s.Low), min(first+(1<<shift-1), s.High)
}

// isUsable reports whether s has runs, and has not been damaged in a file.
func (s *Spread) isUsable() bool {
	if len(s.Rows) == 0 || s.Low > s.High {
		return false
	}
	ranges := s.ranges()
	return !slices.ContainsFunc(s.Rows, func(row SpreadRow) bool { return len(row.Runs) != ranges })
}

// runs returns the number of all runs.
func (s *Spread) runs() (runs int) {
	for _, row := range s.Rows {
		for _, n := range row.Runs {
			runs += n
		}
	}
	return runs
}

// Add adds the runs of other. It keeps no reference to other, and does not change earlier copies of s.
func (s *Spread) Add(other Spread) {
	if !other.isUsable() {
		return
	}
	sum := Spread{Low: other.Low, High: other.High}
	if s.isUsable() {
		sum.Low = min(sum.Low, s.Low)
		sum.High = max(sum.High, s.High)
		sum.count(s)
	}
	sum.count(&other)
	*s = sum
}

// count adds the runs of a usable spread whose seeds lie within those of s.
func (s *Spread) count(part *Spread) {
	shift, partShift := s.shift(), part.shift()
	for _, row := range part.Rows {
		at, found := slices.BinarySearchFunc(s.Rows, row, compareRows)
		if !found {
			s.Rows = slices.Insert(s.Rows, at, SpreadRow{row.Outcome, make([]int, s.ranges())})
		}
		for i, runs := range row.Runs {
			seed := (part.Low>>partShift + uint64(i)) << partShift
			s.Rows[at].Runs[seed>>shift-s.Low>>shift] += runs
		}
	}
}

func compareRows(a, b SpreadRow) int {
	return cmp.Or(compareKinds(a.Kind, b.Kind), trueFirst(a.IsAccepted, b.IsAccepted))
}
