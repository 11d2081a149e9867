package scenarios

import (
	"slices"

	"schism/sim/digest"
)

// repeatEvery is the number of seeds of which a hunt runs one twice.
const repeatEvery = 50

// repeats reports whether a hunt runs s twice with the seed, to check that the system is deterministic. Every kind of
// hunt uses it, and also repeats its first run of each scenario, so that a short hunt has a check, too.
//
// The result depends only on the scenario and the seed, so the shards of a hunt repeat the same runs as the whole. It
// is true for one seed in each block of 50: 0-49, 50-99 and so on. The place in the block is a hash, because with a
// fixed place a range such as 1-1000/2 could miss all of them.
func repeats(s *Scenario, seed uint64) bool {
	place := digest.Digest(0).Mix(seed / repeatEvery).Text(s.Name)
	return seed%repeatEvery == uint64(place)%repeatEvery
}

// repeatsFirst reports for each scenario whether the hunt repeats its first run. A whole program has about one run in a
// second, so a hunt of a minute would spend a third of its time on these repetitions. Its scenarios share the program,
// which is the likely source of a difference, so a hunt that shares its time repeats only the last two of them. In
// [Usual] these have the most faults.
func (o *HuntOptions) repeatsFirst(all []*Scenario) []bool {
	const programs = 2
	first, later := make([]bool, len(all)), 0
	for i, s := range slices.Backward(all) {
		isProgram := o.ShareTime && s.System.Protocol.Goroutines
		if first[i] = !o.NoRepeat && (!isProgram || later < programs); isProgram {
			later++
		}
	}
	return first
}
