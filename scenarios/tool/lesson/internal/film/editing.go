package film

import (
	"cmp"
	"slices"
	"strings"

	"schism/scenarios/internal/observe/fates"
	"schism/sim"
)

// This file edits the film of a camera. A run of the harness has far more events than a viewer wants to see.

// dropIdleClients removes the last clients if none of their operations is drawn. One client remains.
func (f *Film) dropIdleClients() {
	count := 1
	for _, op := range f.Ops {
		count = max(count, op.Client+1)
	}

	f.Clients = f.Clients[:count]
	f.Connections = f.Connections[:count]
	f.Choices = f.Choices[:count]
	f.Crashes = f.Crashes[:count]
	f.Exchanges = slices.DeleteFunc(f.Exchanges, func(e Exchange) bool { return e.Client >= count })
	for i := range f.Network {
		f.Network[i].Is.Homes = f.Network[i].Is.Homes[:count]
	}
}

// shortWorkload is the greatest number of operations that a viewer can follow one by one.
const shortWorkload = 16

// adoptShortWorkload treats the few operations of a fixed story, or of a shrunk case, as written calls.
func (f *Film) adoptShortWorkload() {
	if len(f.Ops) > shortWorkload || f.hasScript() {
		return
	}
	for _, op := range f.Ops {
		op.Written = true
	}
}

func (f *Film) hasScript() bool {
	return slices.ContainsFunc(f.Ops, func(op *Op) bool { return op.Written })
}

// chooseStops sets Beat.Stop for faults, leaders, violations, and the events that written calls have caused. These
// calls have theirs already, and the answer to a write stands for its commit.
func (f *Film) chooseStops() {
	hasScript := f.hasScript()
	for i := range f.Beats {
		switch b := &f.Beats[i]; {
		case b.Kind == KindFault, b.Kind == KindLead, b.Kind == KindStepDown, b.Kind == KindBroken:
			b.Stop = true
		case !hasScript: // the expiries of a drawn workload would crowd the timeline
			b.Mark = ""
		case b.Kind == KindWatch, b.Kind == KindExpired, b.Kind == KindCommit && b.Entry == nil: // an expiry
			b.Stop = true
		case b.Entry != nil && b.Entry.Op.Written:
			isEarlier := func(e *Entry) bool { return e.Committed <= b.At && e.Index < b.Entry.Index }
			isRepeated := slices.ContainsFunc(b.Entry.Op.entries, isEarlier)
			b.Stop = b.Kind == KindDrop || b.Entry.Op.Outcome != sim.OK && !isRepeated
		}
	}
}

// narrateUndecided ends the film with the written writes that are neither committed nor removed.
func (r *recorder) narrateUndecided() {
	r.now = r.End
	for _, op := range r.Ops {
		isCommitted := func(e *Entry) bool { return e.Committed <= r.End }
		held := slices.IndexFunc(op.entries, func(e *Entry) bool { return r.Holders(e, r.End) != nil })
		if op.Written && held >= 0 && !slices.ContainsFunc(op.entries, isCommitted) {
			r.say(KindNote, None, "%s is still uncommitted.", op.entries[held]).Entry = op.entries[held]
		}
	}
}

// joinBeats sorts the sentences, with the faults of an instant before its calls. Equal sentences on several servers
// become one.
func (f *Film) joinBeats() {
	isNoFault := func(b Beat) uint64 { return sim.Bit(b.Kind != KindFault) }
	slices.SortStableFunc(f.Beats, func(a, b Beat) int {
		return cmp.Or(cmp.Compare(a.At, b.At), cmp.Compare(isNoFault(a), isNoFault(b)))
	})

	var joined []Beat
	for rest := f.Beats; len(rest) > 0; {
		b := rest[0]
		servers := []int{b.Who}
		for rest = rest[1:]; len(rest) > 0 && isSameFault(b, rest[0]); rest = rest[1:] {
			servers = append(servers, rest[0].Who)
			if rest[0].Who < b.Who { // the order within an instant is a matter of chance
				b = rest[0]
			}
		}
		if len(servers) > 1 {
			slices.Sort(servers)
			b.Text += " The same goes for " + Names(servers[1:]...) + "."
			b.Mark = pluralMark(b, servers)
		}
		joined = append(joined, b)
	}
	f.Beats = joined
}

// isSameFault reports whether two sentences of one instant differ only in the server with which they begin.
func isSameFault(a, b Beat) bool {
	predicate := func(b Beat) string { return strings.TrimPrefix(b.Text, Names(b.Who)) }
	isOnServer := func(b Beat) bool { return b.Kind == KindFault && b.Who != None && b.Mark != "" }
	return a.At == b.At && isOnServer(a) && isOnServer(b) && predicate(a) == predicate(b)
}

// pluralMark turns a mark such as "n1 crashes" into "n1 and n2 crash".
func pluralMark(b Beat, servers []int) string {
	verb := strings.TrimPrefix(b.Mark, Names(b.Who))
	verb = strings.TrimSuffix(strings.Replace(verb, "crashes", "crash", 1), "s")
	return Names(servers...) + verb
}

// hideProbes ends the film before a log has the first probe, since that overwrites the record of the experiment. If
// there is more to see, the film ends after that instead, and a sentence explains the probes' values.
func (r *recorder) hideProbes() {
	first := Never
	for _, e := range r.Entries {
		if e.isProbe {
			first = min(first, e.moves[0])
		}
	}

	end := first - 1
	if last := r.lastNews(); first <= last || first == Never {
		end = min(r.End, last.Add(recent))
	}
	if first <= end {
		r.now = first
		r.say(KindNote, None, "To check the recovery, schism now overwrites x with values such as “probe.1”. "+
			"These requests are not drawn.")
	}
	if end < r.End && r.watched.hasProbes {
		r.now = end
		r.say(KindNote, None, "The rest of the run only checks whether the cluster has recovered, and is not drawn.")
		r.endAt(end)
	}
}

// lastNews returns the time of the last stop, operation, or change of a role. Only the first violation counts, since
// the probes often run into the same harm again.
func (f *Film) lastNews() (last sim.Time) {
	for _, b := range f.Beats {
		if b.Stop && !(b.Kind == KindBroken && f.Verdict.At(b.At-1).Broken) {
			last = max(last, b.At)
		}
	}
	for _, op := range f.Ops {
		last = max(last, min(op.Return, f.End))
	}
	for _, track := range f.Servers {
		for k := 1; k < len(track); k++ {
			if track[k].Is.Role != track[k-1].Is.Role {
				last = max(last, track[k].At)
			}
		}
	}
	return last
}

// endAt shortens the film, and drops the bulk of its later events.
func (f *Film) endAt(end sim.Time) {
	f.End = end
	f.Beats = slices.DeleteFunc(f.Beats, func(b Beat) bool { return b.At > end })
	f.Messages = slices.DeleteFunc(f.Messages, func(m Message) bool { return m.Sent > end })
	for i := range f.Servers {
		f.Servers[i] = slices.DeleteFunc(f.Servers[i], func(c Change[Server]) bool { return c.At > end })
		f.Stores[i] = slices.DeleteFunc(f.Stores[i], func(c Change[Store]) bool { return c.At > end })
	}
}

// Packed returns a copy for encoding/json, in which Server.Kept replaces the part of each log that has not changed. The
// size of a film would otherwise grow with the square of its writes.
//
// Most messages are heartbeats that differ only in their times. So Messages holds each distinct one once, without
// times. Flights holds for each message its index there, the time since the previous one was sent, and its duration.
func (f *Film) Packed() *Film {
	packed := *f
	packed.Servers = nil
	for _, track := range f.Servers {
		track = slices.Clone(track)
		packed.Servers = append(packed.Servers, track)

		var previous []int
		for k := range track {
			s := &track[k].Is
			s.Kept = fates.Common(previous, s.Log)
			previous = s.Log
			s.Log = s.Log[s.Kept:]
		}
	}

	packed.Messages = []Message{}
	indexes := map[Message]int64{}
	var sent sim.Time
	for _, m := range f.Messages {
		timeless := m
		timeless.Sent = 0
		timeless.End = 0
		if _, isKnown := indexes[timeless]; !isKnown {
			indexes[timeless] = int64(len(packed.Messages))
			packed.Messages = append(packed.Messages, timeless)
		}
		flight := [3]int64{indexes[timeless], int64(m.Sent - sent), int64(m.End - m.Sent)}
		packed.Flights = append(packed.Flights, flight)
		sent = m.Sent
	}
	return &packed
}
