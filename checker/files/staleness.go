package files

import (
	"cmp"
	"slices"
	"sort"

	"schism/checker"
	"schism/checker/model"
	"schism/checker/record"
	"schism/sim"
)

// keyHistory has the reads and writes of a key.
type keyHistory struct {
	reads, writes, deletes []int
	// byValue has the write of each value. mixed is set if the values do not show their writes.
	byValue map[string]int
	mixed   bool
}

// versionsOf returns the reads and writes of each key, if each value shows by which write it was written. A write
// counts as later than another one if it was called after the other had returned.
func versionsOf(h *record.History, details model.Details) (groups [][]checker.VersionedOp) {
	keys, order := make(map[string]*keyHistory), []string{}
	for i := range h.Ops {
		op := &h.Ops[i]
		in := op.Input.(*model.Request)
		k := keys[in.Key]
		if k == nil {
			k = &keyHistory{byValue: make(map[string]int)}
			keys[in.Key], order = k, append(order, in.Key)
		}
		out, _ := op.Output.(*model.Reply)
		switch {
		case op.Outcome == sim.Failed || out != nil && out.No:
		case details.Of[in].Maybe: // no read can be said to have missed it
			k.mixed = true
		case in.Do == "read" && out != nil:
			k.reads = append(k.reads, i)
		case in.Do == "write" || in.Do == "cas":
			_, repeated := k.byValue[in.Value]
			k.byValue[in.Value], k.mixed = i, k.mixed || repeated || in.Value == ""
			k.writes = append(k.writes, i)
		case in.Do == "delete":
			k.writes = append(k.writes, i)
			k.deletes = append(k.deletes, i)
		case in.Do != "read":
			k.mixed = true
		}
	}
	for _, key := range order {
		if k := keys[key]; !k.mixed {
			groups = append(groups, k.versions(h.Ops))
		}
	}
	return groups
}

// versions returns the reads and writes with their versions. That of a write is its call, and that of a read the return
// of the write whose value it read.
func (k *keyHistory) versions(ops []sim.Op) (all []checker.VersionedOp) {
	for _, i := range k.writes {
		all = append(all, versioned(&ops[i], ops[i].CallSeq, true))
	}
	absence := k.versionOfAbsence(ops)
	for _, i := range k.reads {
		value := ops[i].Output.(*model.Reply).Value
		at, written := k.byValue[value]
		switch {
		case written:
			all = append(all, versioned(&ops[i], ops[at].ReturnSeq, false))
		case value == "":
			all = append(all, versioned(&ops[i], absence(&ops[i]), false))
		}
	}
	return all
}

// versionOfAbsence returns a function for the version of a read that has found no value. Such a read does not show its
// delete, so it gets the latest one that it can have seen, and counts as stale only if it is so for all.
func (k *keyHistory) versionOfAbsence(ops []sim.Op) func(read *sim.Op) uint64 {
	slices.SortFunc(k.deletes, func(a, b int) int { return cmp.Compare(ops[a].CallSeq, ops[b].CallSeq) })
	latest := []uint64{0} // by the number of deletes that have been called
	for called, i := range k.deletes {
		latest = append(latest, max(latest[called], ops[i].ReturnSeq))
	}

	return func(read *sim.Op) uint64 {
		isLater := func(i int) bool { return ops[k.deletes[i]].CallSeq > read.ReturnSeq }
		return latest[sort.Search(len(k.deletes), isLater)]
	}
}

// versioned returns an operation with a version.
func versioned(op *sim.Op, version uint64, write bool) checker.VersionedOp {
	return checker.VersionedOp{Write: write, Version: version, CallSeq: op.CallSeq, ReturnSeq: op.ReturnSeq,
		Call: op.Call, Return: op.Return}
}
