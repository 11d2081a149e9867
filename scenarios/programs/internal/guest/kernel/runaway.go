//go:build linux && (amd64 || arm64)

package kernel

import (
	"cmp"
	"runtime"
	"slices"

	"schism/scenarios/programs/internal/guest/wire"
)

// limitGoroutines ends a process that has too many goroutines at the end of a step.
func (k *Kernel) limitGoroutines() {
	// The runtime's count is cheap, but includes goroutines that are not the program's.
	if k.maxGoroutines == 0 || k.exited || int64(runtime.NumGoroutine()) <= k.maxGoroutines {
		return
	}
	if common, all := k.commonStack(); all > k.maxGoroutines {
		var sample wire.Frame
		sample.Add(common.Record())
		k.stop(wire.Record{A: wire.Runaway, B: all, Data: sample})
	}
}

// programWeight is the factor by which a stack with a line of the program is preferred to one without. A handler that
// waits for its own HTTP request keeps three goroutines of net/http alive, whose stacks would not show the cause.
const programWeight = 8

// commonStack returns the most common stack of the program's goroutines, and the number of all goroutines.
func (k *Kernel) commonStack() (common wire.Sample, all int64) {
	counts := map[goroutineStack]int64{}
	k.runtime.VisitStacks(func(creator uintptr, stack []uintptr) {
		s := goroutineStack{creator: creator}
		s.depth = copy(s.at[:], stack)
		counts[s]++
		all++
	})

	type group struct {
		calls         []wire.Caller
		count, weight int64
	}
	var groups []group
	for s, count := range counts { // order: the comparison below is total
		calls, weight := s.calls()
		if i := slices.IndexFunc(groups, func(g group) bool { return slices.Equal(g.calls, calls) }); i >= 0 {
			groups[i].count += count
		} else {
			groups = append(groups, group{calls, count, weight})
		}
	}
	if groups == nil {
		return wire.Sample{Kind: wire.OfGoroutines}, 0
	}

	largest := slices.MaxFunc(groups, func(a, b group) int {
		return cmp.Or(cmp.Compare(a.count*a.weight, b.count*b.weight), slices.CompareFunc(a.calls, b.calls, byPlace))
	})
	return wire.Sample{Kind: wire.OfGoroutines, Count: largest.count, Stack: largest.calls}, all
}

func byPlace(a, b wire.Caller) int {
	return cmp.Or(cmp.Compare(a.Function, b.Function), cmp.Compare(a.File, b.File), cmp.Compare(a.Line, b.Line))
}

// goroutineStack is the stack of a goroutine, with the address of its go statement.
type goroutineStack struct {
	creator uintptr
	at      [64]uintptr
	depth   int
}

// calls returns the program's calls in s, or else its go statement, or else the calls in the standard library.
func (s *goroutineStack) calls() (calls []wire.Caller, weight int64) {
	for _, stack := range [][]uintptr{s.at[:s.depth], {s.creator}} {
		if own := callsOf(stack); own != nil {
			return own, programWeight
		}
	}
	isPublic := func(f runtime.Frame) bool { return topOf(f) != "runtime" && topOf(f) != "internal" }
	return selectCalls(s.at[:s.depth], isPublic), 1
}
