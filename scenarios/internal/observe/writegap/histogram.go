package writegap

import (
	"maps"
	"math/bits"
	"slices"
	"time"
)

// Histogram counts durations. It maps each duration, cut to its first [precision] bits, to its count. So histograms add
// up exactly in any order, and have at most 64 entries for each doubling, however many durations they count.
type Histogram map[time.Duration]int

// precision keeps a percentile within 1 % of the exact one, since it is the middle of a range of 1/64.
const precision = 7

// widthAt returns the width of the range that holds d. [Never] has a range of its own.
func widthAt(d time.Duration) time.Duration {
	if d == Never {
		return 1
	}
	return 1 << max(bits.Len64(uint64(d))-precision, 0)
}

// HistogramOf returns the histogram of durations that are not negative, or nil if there are none.
func HistogramOf(durations ...time.Duration) (h Histogram) {
	for _, d := range durations {
		h.Add(Histogram{d - d%widthAt(d): 1})
	}
	return h
}

// Add adds the counts of other.
func (h *Histogram) Add(other Histogram) {
	for _, d := range slices.Sorted(maps.Keys(other)) {
		if *h == nil {
			*h = Histogram{}
		}
		(*h)[d] += other[d]
	}
}

// Count returns the number of the durations.
func (h Histogram) Count() (n int) {
	for _, d := range slices.Sorted(maps.Keys(h)) {
		n += h[d]
	}
	return n
}

// Percentile returns the least duration that the given percentage of all do not exceed. So of two middle values, the
// median is the lower. It returns 0 if h is empty.
func (h Histogram) Percentile(percent int) time.Duration {
	left := (h.Count()*percent + 99) / 100
	for _, d := range slices.Sorted(maps.Keys(h)) {
		if left -= h[d]; left <= 0 {
			return d + widthAt(d)/2
		}
	}
	return 0
}

// Bars returns the counts in n equal ranges from 0 to end. The last one also has all longer durations, except
// [Never].
func (h Histogram) Bars(n int, end time.Duration) []int {
	bars := make([]int, n)
	for _, d := range slices.Sorted(maps.Keys(h)) {
		if d != Never {
			bars[min(max(int(d*time.Duration(n)/max(end, 1)), 0), n-1)] += h[d]
		}
	}
	return bars
}

// Longest returns the beginning of the last range with a count, except for [Never].
func (h Histogram) Longest() (longest time.Duration) {
	for _, d := range slices.Sorted(maps.Keys(h)) {
		if d != Never {
			longest = d
		}
	}
	return longest
}
