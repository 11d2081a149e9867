package film

import (
	"fmt"
	"slices"

	"schism/nemesis"
	"schism/scenarios/internal/faults/classify"
	"schism/scenarios/internal/observe/fates"
	"schism/sim"
)

// This file describes the harm to the disks, and the entries that a stopped server has lost.

// harm is the worst thing that has happened to a disk.
type harm int

const (
	intact harm = iota
	unpowered
	damaged
	wiped
)

// afterCrash ends the sentence on a crash, unless the disk is damaged before the restart.
var afterCrash = [...]string{
	intact:    " Its disk survives.",
	unpowered: " It loses power, so its disk may lose the writes that it has not synced.",
	damaged:   "",
	wiped:     "",
}

// harmDisks records a fault that may harm stored data.
func (r *recorder) harmDisks(t *sim.Record, fault nemesis.Fault) {
	const powerLoss = classify.PowerLoss | classify.Crash
	kinds := classify.KindsOf(fault.Takes())
	if kinds&powerLoss == powerLoss {
		for _, i := range r.targets(t) {
			if r.Servers[i].At(r.now - 1).Up() { // the crash of a server that is down has no sentence
				r.setHarm(i, unpowered)
			}
		}
	}
	if kinds&classify.Damage == 0 || classify.ForcedMembers(fault) != "" {
		return
	}

	for _, i := range r.stoppedTargets(t) {
		r.setHarm(i, damaged)
		switch fault.(type) {
		case nemesis.Wipe, nemesis.Replace:
			r.wipe(i)
		}
	}
}

// setHarm records harm to the disk of server i, and corrects the sentence on its crash if that has happened already.
func (r *recorder) setHarm(i int, h harm) {
	r.harms[i] = max(r.harms[i], h)
	for k, b := range slices.Backward(r.Beats) {
		if b.Kind != KindFault || b.Who != i {
			continue
		}
		if b.isCrash {
			r.Beats[k].Text = Names(i) + " crashes." + afterCrash[r.harms[i]]
		}
		return
	}
}

// wipe resets the state and the store of server i, which is down. The tracker empties its log.
func (r *recorder) wipe(i int) {
	r.harms[i] = wiped
	r.applied[i] = 0
	r.Stores[i].set(r.now, r.emptyStore())

	old := r.Servers[i].At(r.now)
	r.Servers[i].set(r.now, Server{Role: old.Role, Seat: old.Seat, Vote: None, Follows: None, Log: old.Log})
}

// lose records that the disk of server i has kept only the first entries of a log. The loss of a committed write has a
// sentence only if no copy is left.
func (r *recorder) lose(i int, log []int, kept int) {
	if r.Stores[i].At(r.now).Applied > kept {
		r.applied[i] = kept
		r.Stores[i].set(r.now, r.storeAfter(i, log[:kept]))
	}

	isHeld := func(e *Entry) bool { return r.Holders(e, r.now) != nil }
	isCommitted := func(e *Entry) bool { return e.Committed != Never }
	told := map[*Op]bool{} // a write that was sent again has several entries
	for _, id := range log[kept:] {
		e := r.Entries[id]
		if e.Op == nil || told[e.Op] {
			continue
		}
		told[e.Op] = true

		status := "That entry was not committed."
		if k := slices.IndexFunc(e.Op.entries, isCommitted); k >= 0 {
			if slices.ContainsFunc(e.Op.entries, isHeld) {
				continue
			}
			e = e.Op.entries[k]
			status = "That entry was committed, and no log has it any more."
		}
		b := r.lossOf(e, i)
		b.losers = append(b.losers, i)
		slices.Sort(b.losers)
		b.Text = fmt.Sprintf("%s %s. %s", subject(b.losers, "loses", "lose"), e, status)
	}
}

// lossOf returns the one sentence for all disks that lose an entry in the current instant. If there is none yet, it
// adds an empty one about server i.
func (r *recorder) lossOf(e *Entry, i int) *Beat {
	for k := len(r.Beats) - 1; k >= 0 && r.Beats[k].At == r.now; k-- {
		if b := &r.Beats[k]; b.losers != nil && b.Entry.Op == e.Op {
			return b
		}
	}
	b := r.say(KindDrop, i, "")
	b.Entry = e
	return b
}

// storeAfter returns the store that server i had when it had applied exactly the given log. If it has applied the last
// entry together with later ones, there was no such store, and the result has no data.
func (r *recorder) storeAfter(i int, log []int) Store {
	empty := r.emptyStore()
	if len(log) == 0 {
		return empty
	}
	for _, c := range slices.Backward(r.Stores[i]) {
		if c.Is.Applied == len(log) && fates.Common(r.Servers[i].At(c.At).Log, log) == len(log) {
			return c.Is
		}
	}
	empty.Copy = NotApplied
	return empty
}
