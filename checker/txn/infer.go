package txn

import (
	"cmp"
	"slices"

	"schism/sim"
)

// near bounds the edges that are added one by one, where hubs do not fit. To leave out some of them is right: each edge
// can only speak against a history.
const near = 64

// period has the times between which a version of a register was the current one for certain.
type period struct {
	target
	// seen is the first return of a transaction that wrote or read the version, and last the last call of one.
	seen, last uint64
	version    *version
}

// dependTimes adds the dependencies that follow from the times of calls and returns. If a transaction that knew one
// version had returned before another one that knew a second version was called, then the first version is the older
// one.
func (a *analysis) dependTimes(r *register) {
	periods := make([]period, len(r.writes))
	for i, t := range r.writes {
		p := period{target: t, seen: a.txns[t.txn].ReturnSeq, last: a.txns[t.txn].CallSeq}
		if place, read := r.places[t.write]; read {
			p.version = &r.versions[place]
			for _, reader := range p.version.readers {
				p.seen, p.last = min(p.seen, a.txns[reader].ReturnSeq), max(p.last, a.txns[reader].CallSeq)
			}
		}
		periods[i] = p
	}
	slices.SortStableFunc(periods, func(p, q period) int { return cmp.Compare(p.last, q.last) })
	targets, places := make([]target, len(periods)), make(map[int32]int, len(periods))
	for i := range periods {
		targets[i], places[periods[i].txn] = periods[i].target, i
	}
	fan := a.graph.newFan(targets)
	for i := range periods {
		p := &periods[i]
		if p.version == nil {
			continue // the writer has no knowledge that its own times do not have
		}
		first, _ := slices.BinarySearchFunc(periods, p.seen+1, func(q period, seq uint64) int {
			return cmp.Compare(q.last, seq)
		})
		fan.connectLater(p.txn, timedWrite, later{first, i, i})
		for _, reader := range p.version.readers {
			own, writes := places[reader]
			if !writes {
				own = i
			}
			fan.connectLater(reader, timedRead, later{first, min(i, own), max(i, own)})
		}
	}
}

// later is the targets of a fan from the index first, without those at the indexes hole and gap, where hole <= gap.
type later struct{ first, hole, gap int }

// connectLater adds edges from a transaction to some of the targets.
func (f *fan) connectLater(txn int32, kind kinds, to later) {
	if to.gap >= to.first {
		for i := to.first; i < min(to.gap, to.first+near); i++ {
			if i != to.hole {
				f.graph.add(txn, f.targets[i].txn, kind, f.targets[i].write)
			}
		}
		to.first = to.gap + 1
	}
	f.connect(txn, kind, 0, to.first)
}

// dependSessions adds the dependencies that follow from the order within processes. If a process knew one version, and
// then another one, the first is the older one.
func (a *analysis) dependSessions(r *register) {
	var touches []target // each transaction with the version that it read or wrote
	for i := range r.versions {
		for _, reader := range r.versions[i].readers {
			touches = append(touches, target{reader, r.versions[i].write})
		}
	}
	touches = append(touches, r.writes...) // behind the reads of the same transaction
	slices.SortStableFunc(touches, func(s, t target) int {
		return cmp.Or(cmp.Compare(a.txns[s.txn].Process, a.txns[t.txn].Process), cmp.Compare(s.txn, t.txn))
	})
	for i := 1; i < len(touches); i++ {
		before, now := touches[i-1], touches[i]
		if a.txns[before.txn].Process != a.txns[now.txn].Process || before.txn == now.txn ||
			before.write == now.write || before.write == none || now.write == none ||
			a.txns[before.txn].Outcome == sim.Unknown {
			continue
		}
		writer := a.writes[now.write].txn
		a.graph.add(a.writes[before.write].txn, writer, sessionWrite, now.write)
		if place, read := r.places[before.write]; read {
			readers := r.versions[place].readers
			for _, reader := range readers[:min(len(readers), near)] {
				a.graph.add(reader, writer, sessionRead, now.write)
			}
		}
	}
}
