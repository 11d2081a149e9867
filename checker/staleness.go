package checker

import (
	"cmp"
	"fmt"
	"math/bits"
	"slices"
	"time"

	"schism/sim"
	"schism/sim/printable"
)

// VersionedOp is a read or a write of a store with versions, such as revisions or zxids.
type VersionedOp struct {
	Write bool
	// Version is the version that a write made, or up to which a read saw all writes. Later versions are higher.
	Version uint64
	// CallSeq and ReturnSeq order calls and returns, and Call and Return are their times. A write whose return is
	// sim.StillOpen makes no read stale.
	CallSeq, ReturnSeq uint64
	Call, Return       sim.Time
}

// Staleness is how far reads were behind the writes that had returned before they were called.
type Staleness struct {
	// Reads counts all reads, and Stale those that missed a write.
	Reads int `json:"reads"`
	Stale int `json:"stale"`
	// Versions has the number of writes that reads missed, and Time the time since the first of them had returned. They
	// are over all reads; those that missed nothing count as 0.
	Versions Percentiles[int]           `json:"versions"`
	Time     Percentiles[time.Duration] `json:"time"`
}

// Percentiles has values that 50, 90 and 99 percent of all values do not exceed, and the greatest one.
type Percentiles[T cmp.Ordered] struct {
	P50 T `json:"p50"`
	P90 T `json:"p90"`
	P99 T `json:"p99"`
	Max T `json:"max"`
}

// percentilesOf returns the percentiles of values, which it sorts.
func percentilesOf[T cmp.Ordered](values []T) (p Percentiles[T]) {
	if len(values) == 0 {
		return p
	}
	slices.Sort(values)
	at := func(percent int) T { return values[(len(values)*percent+99)/100-1] }
	return Percentiles[T]{at(50), at(90), at(99), values[len(values)-1]}
}

// StalenessOf measures the reads among the operations of each group. Versions are compared within a group.
func StalenessOf(groups ...[]VersionedOp) (s Staleness) {
	var missed []int
	var late []time.Duration
	for _, all := range groups {
		m, l := staleReads(all)
		missed, late = append(missed, m...), append(late, l...)
	}
	for _, count := range missed {
		if count > 0 {
			s.Stale++
		}
	}
	s.Reads, s.Versions, s.Time = len(missed), percentilesOf(missed), percentilesOf(late)
	return s
}

// staleReads returns for each read the number of writes that it missed, and the time since the first of them returned.
func staleReads(all []VersionedOp) (missed []int, late []time.Duration) {
	var writes, reads []*VersionedOp
	for i := range all {
		switch a := &all[i]; {
		case !a.Write:
			reads = append(reads, a)
		case a.ReturnSeq != sim.StillOpen:
			writes = append(writes, a)
		}
	}
	// Ranks count from the latest version, so that the versions after another one are the first ranks.
	slices.SortFunc(writes, func(a, b *VersionedOp) int { return cmp.Compare(b.Version, a.Version) })
	ranks := make(map[*VersionedOp]int, len(writes))
	versions := make([]uint64, len(writes))
	for i, w := range writes {
		ranks[w], versions[i] = i+1, w.Version
	}
	slices.SortFunc(writes, func(a, b *VersionedOp) int { return cmp.Compare(a.ReturnSeq, b.ReturnSeq) })
	slices.SortFunc(reads, func(a, b *VersionedOp) int { return cmp.Compare(a.CallSeq, b.CallSeq) })
	returned := newFirsts(len(writes))
	missed, late = make([]int, len(reads)), make([]time.Duration, len(reads))
	for i, r := range reads {
		for len(writes) > 0 && writes[0].ReturnSeq < r.CallSeq {
			returned.add(ranks[writes[0]], writes[0].Return)
			writes = writes[1:]
		}
		newer, _ := slices.BinarySearchFunc(versions, r.Version, func(v, read uint64) int {
			return cmp.Compare(read, v)
		})
		count, first := returned.upTo(newer)
		if count > 0 {
			missed[i], late[i] = count, time.Duration(r.Call-first).Round(time.Microsecond)
		}
	}
	return missed, late
}

// VersionedRequest is an input that says whether it can change the store. One that cannot counts as a read, unless it
// has a method ReadsData that returns false, as a request for a hash or for a list of members does.
type VersionedRequest interface{ Writes() bool }

// VersionedReply is an output with the version of the store that the operation made or saw.
type VersionedReply interface{ StoreVersion() uint64 }

// VersionedOps returns the reads in a history whose inputs and outputs have versions, and for each version the first
// operation that returned with it. The versions count as writes, for somebody had made them by then.
func VersionedOps(history []sim.Op) (ops []VersionedOp) {
	first := make(map[uint64]int)
	for i := range history {
		op := &history[i]
		in, ok := op.Input.(VersionedRequest)
		out, known := op.Output.(VersionedReply)
		if !ok || !known || op.Outcome != sim.OK {
			continue
		}
		v := VersionedOp{Write: true, Version: out.StoreVersion(), CallSeq: op.CallSeq, ReturnSeq: op.ReturnSeq,
			Call: op.Call, Return: op.Return}
		if at, seen := first[v.Version]; !seen {
			first[v.Version] = len(ops)
			ops = append(ops, v)
		} else if v.ReturnSeq < ops[at].ReturnSeq {
			ops[at] = v
		}
		if data, tells := in.(interface{ ReadsData() bool }); !in.Writes() && (!tells || data.ReadsData()) {
			v.Write = false
			ops = append(ops, v)
		}
	}
	return ops
}

// String returns the staleness in one line.
func (s Staleness) String() string {
	if s.Stale == 0 {
		return fmt.Sprintf("none of %s was stale", printable.Count(s.Reads, "read"))
	}
	text := fmt.Sprintf("%d of %s %s stale; writes missed: %s", s.Stale, printable.Count(s.Reads, "read"),
		printable.Plural(s.Stale, "was", "were"), s.Versions)
	if s.Time.Max > 0 {
		text += "; time behind: " + s.Time.String()
	}
	return text
}

// String returns the percentiles in one line.
func (p Percentiles[T]) String() string {
	return fmt.Sprintf("p50 %v, p90 %v, p99 %v, max %v", p.P50, p.P90, p.P99, p.Max)
}

// firsts counts things by rank, from 1, and has the time of the first one that was added among those up to a rank. It
// is a Fenwick tree. Things are added in the order of their times.
type firsts struct {
	counts []int
	times  []sim.Time
}

func newFirsts(count int) *firsts { return &firsts{make([]int, count+1), make([]sim.Time, count+1)} }

// add adds a thing.
func (f *firsts) add(rank int, at sim.Time) {
	for ; rank < len(f.counts); rank += rank & -rank {
		if f.counts[rank] == 0 {
			f.times[rank] = at
		}
		f.counts[rank]++
	}
}

// upTo returns the number of things up to a rank, and the time of the first one.
func (f *firsts) upTo(rank int) (count int, first sim.Time) {
	for ; rank > 0; rank -= 1 << bits.TrailingZeros(uint(rank)) {
		if f.counts[rank] == 0 {
			continue
		}
		if count == 0 || f.times[rank] < first {
			first = f.times[rank]
		}
		count += f.counts[rank]
	}
	return count, first
}
