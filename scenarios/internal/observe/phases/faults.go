package phases

import (
	"cmp"
	"slices"
	"strings"

	"schism/nemesis"
	"schism/scenarios/internal/faults/classify"
	"schism/sim"
)

// faults follows which lines of a schedule still act. It asks the world, since many lines can undo a fault: "restart
// n1", "restart all", "recover", or the end of a duration.
type faults struct {
	// lines lists the faults that act, or may act again when a later one ends.
	lines  []*fault
	active []*fault
	// holdings is the latest result of sim.View.Holdings.
	holdings []sim.Holding
	// lastLine is the time of the latest line.
	lastLine sim.Time
	// holds has the holds of single messages, by their indexes. Such a line acts whenever it has a message, so it can
	// return to lines without a further fault.
	holds map[int]*fault
}

// fault is a line of the schedule that has happened. It acts until the time end at most, and only while:
//
//  1. it holds a property of a node or a link;
//  2. for a repair, a fault acts that it has undone in part, as "restart n1" undoes a part of "crash {n1 n2}"; or
//  3. for a fault of one instant, such as "wipe n1", no later line has happened.
//
// A forced member list acts until the end, since no repair undoes it.
type fault struct {
	// index is that of sim.Result.Applied, and text the result of textOf.
	index   int
	text    string
	at, end sim.Time
	// held is the number of the properties that it holds.
	held int
	// freed lists the properties that a repair has taken from earlier faults.
	freed []sim.Holding

	isRepair, isMomentary, isForced bool
}

// update takes a fault, or the end of one, into account. It returns false if the event cannot have changed anything.
func (f *faults) update(v sim.View, s *sim.StepInfo, needsText bool) bool {
	do, expiry := classify.Fault(s.Action)
	if do == nil || s.At >= expiry || classify.CallOf(do) != nil || classify.DescribesCluster(do) {
		return false
	}
	if classify.Ended(do) != nil {
		f.count(v)
		f.prune(s.At)
		return true
	}

	line := &fault{index: len(v.Applied()) - 1, at: s.At, end: sim.Never, isRepair: do.Takes() == 0,
		isForced: classify.ForcedMembers(do) != ""}
	line.isMomentary = !line.isRepair && v.IsMomentary()
	whole, _ := classify.WithoutExpiry(s.Action)
	if length := classify.LengthOf(whole); length > 0 && endsAfterItsLength(whole) {
		line.end = s.At.Add(length)
	}
	if needsText {
		line.text = textOf(v, do)
	}

	if _, isHold := do.(nemesis.HoldMessages); isHold {
		if f.holds == nil {
			f.holds = map[int]*fault{}
		}
		f.holds[line.index] = line
	}

	f.lastLine = s.At
	f.lines = append(f.lines, line)
	freed := f.count(v)
	if isRecovery(do) {
		f.lines = slices.DeleteFunc(f.lines, func(a *fault) bool { return a.isMomentary && !a.isForced })
	} else if line.isRepair {
		line.freed = freed
	}
	f.prune(s.At)
	return true
}

// endsAfterItsLength is false for a disk that stays full after the time in which it fills.
func endsAfterItsLength(whole nemesis.Fault) bool {
	_, fills := whole.(nemesis.FillDisk)
	return !fills
}

func isRecovery(do nemesis.Fault) bool {
	switch do.(type) {
	case nemesis.Recover, nemesis.Core:
		return true
	}
	return false
}

// textOf returns a fault with the servers that its roles have meant.
func textOf(v sim.View, do nemesis.Fault) string {
	switch do.(type) {
	case nemesis.Split, nemesis.SplitRest, nemesis.SplitLeader: // the table lists the sides
		return do.String()
	}
	return strings.TrimSuffix(do.String()+" ("+v.Aimed()+")", " ()")
}

// count updates f.holdings and fault.held, and returns the holdings that have ended.
func (f *faults) count(v sim.View) (freed []sim.Holding) {
	before := f.holdings
	f.holdings = v.Holdings()
	held := map[int]int{}
	for _, h := range f.holdings {
		held[h.Fault]++
		if hold := f.holds[h.Fault]; hold != nil {
			f.list(hold)
		}
	}
	for _, a := range f.lines {
		a.held = held[a.index]
	}
	return slices.DeleteFunc(before, func(h sim.Holding) bool { return f.isHeld(h.Property) })
}

// list puts a line into its place in f.lines, unless it is there.
func (f *faults) list(line *fault) {
	byIndex := func(a *fault, index int) int { return cmp.Compare(a.index, index) }
	if i, isThere := slices.BinarySearchFunc(f.lines, line.index, byIndex); !isThere {
		f.lines = slices.Insert(f.lines, i, line)
	}
}

func (f *faults) isHeld(p sim.Property) bool {
	return slices.ContainsFunc(f.holdings, func(h sim.Holding) bool { return h.Property == p })
}

// prune sets f.active for the time now.
func (f *faults) prune(now sim.Time) {
	f.lines = slices.DeleteFunc(f.lines, func(a *fault) bool { return now >= a.end })
	f.active = nil
	for _, a := range f.lines {
		if f.acts(a) {
			f.active = append(f.active, a)
		}
	}

	// A line can return only if a fault with a duration has taken over its properties.
	if f.nextEnd() == sim.Never {
		f.lines = slices.Clone(f.active)
	}
}

// acts reports whether a acts. f.active must be up to date for the earlier lines.
func (f *faults) acts(a *fault) bool {
	switch {
	case a.isForced:
		return true
	case a.isRepair:
		return slices.ContainsFunc(a.freed, func(h sim.Holding) bool {
			isItsFault := func(other *fault) bool { return other.index == h.Fault }
			return !f.isHeld(h.Property) && slices.ContainsFunc(f.active, isItsFault)
		})
	case a.isMomentary:
		return a.at == f.lastLine || a.end != sim.Never
	}
	return a.held > 0
}

// nextEnd returns the earliest time at which a fault runs out, or sim.Never.
func (f *faults) nextEnd() sim.Time {
	next := sim.Never
	for _, a := range f.lines {
		next = min(next, a.end)
	}
	return next
}
