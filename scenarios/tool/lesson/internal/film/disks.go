package film

import (
	"slices"
	"strings"

	"schism/nemesis"
	"schism/scenarios/internal/faults/classify"
	"schism/sim"
)

// This file draws a stopped server with the entries that its disk has kept. Only its next start shows these, so the
// film then goes back to the fault that has destroyed the others.

// disk is the state of a server's disk since its last start.
type disk struct {
	harm harm
	// since is the time of its crash, or of the latest damage after that.
	since sim.Time
}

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
			r.disks[i].since = r.now
		}
	}
	if kinds&classify.Damage == 0 || classify.ForcedMembers(fault) != "" {
		return
	}

	for _, i := range r.stoppedTargets(t) {
		r.setHarm(i, damaged)
		r.disks[i].since = r.now
		switch fault.(type) {
		case nemesis.Wipe, nemesis.Replace:
			r.wipe(i)
		}
	}
}

// setHarm records harm to the disk of server i, and corrects the sentence on its crash if that has happened already.
func (r *recorder) setHarm(i int, h harm) {
	former := r.disks[i].harm
	r.disks[i].harm = max(former, h)
	for k, b := range slices.Backward(r.Beats) {
		if b.Kind != KindFault || b.Who != i {
			continue
		}
		if rest, isOnCrash := strings.CutSuffix(b.Text, afterCrash[former]); isOnCrash && former < damaged {
			r.Beats[k].Text = rest + afterCrash[r.disks[i].harm]
		}
		return
	}
}

// wipe empties the log and the store of server i, which is down.
func (r *recorder) wipe(i int) {
	r.disks[i].harm = wiped
	r.applied[i] = 0
	r.Stores[i].set(r.now, r.emptyStore())

	old := r.Servers[i].At(r.now)
	r.Servers[i].set(r.now, Server{Role: old.Role, Seat: old.Seat, Vote: None, Follows: None, Log: []int{}})
	r.narrateLoss(i, r.now, old.Log)
}

// keepOnly removes the entries that server i, which is starting with the given log, has lost while it was down.
func (r *recorder) keepOnly(i int, log []int) {
	track, since := &r.Servers[i], r.disks[i].since
	before := track.At(r.now).Log
	kept := 0
	for kept < min(len(before), len(log)) && before[kept] == log[kept] {
		kept++
	}
	if kept == len(before) {
		return
	}

	next := slices.IndexFunc(*track, func(c Change[Server]) bool { return c.At >= since })
	if next < 0 {
		next = len(*track)
	}
	if next == len(*track) || (*track)[next].At > since {
		*track = slices.Insert(*track, next, Change[Server]{since, track.At(since)})
	}
	for k := next; k < len(*track); k++ {
		s := &(*track)[k].Is
		s.Log = s.Log[:min(kept, len(s.Log))]
		s.Commit = min(kept, s.Commit)
	}
	r.narrateLoss(i, since, before[kept:])
}

// narrateLoss describes the writes that the disk of server i has lost at a time. A committed one matters only if no
// copy is left.
func (r *recorder) narrateLoss(i int, at sim.Time, lost []int) {
	for _, id := range lost {
		e := r.Entries[id]
		status := "That entry was not committed."
		switch {
		case e.Op == nil || e.Committed <= at && r.Holders(e, at) != nil:
			continue
		case e.Committed <= at:
			status = "That entry was committed, and no log has it any more."
		}
		b := r.say(KindDrop, i, "%s loses %s. %s", Names(i), e, status)
		b.At = at
		b.Entry = e
	}
}
