package txn

import (
	"slices"

	"schism/sim"
)

// readLists adds the dependencies of transactions on lists. All lists that were read of one key must be beginnings of
// the longest one, which has the order of the writes.
func (a *analysis) readLists() {
	a.eachRead(func(i int32, o *object, op *Op) {
		if len(op.List) > len(o.list) {
			o.list, o.reader = op.List, i
		}
	})
	a.eachRead(func(i int32, o *object, op *Op) {
		if !o.broken && !begins(o.list, op.List) {
			o.broken = true
			a.report("incompatible-order", []int32{i, o.reader},
				"T1 and T2 read %s as lists of which none is the beginning of the other", name(o.key))
		}
	})
	for i := range a.objects {
		a.orderVersions(&a.objects[i])
	}
	for i := range a.writes {
		w := &a.writes[i]
		if o := &a.objects[w.object]; !w.read && a.happened[w.txn] && !o.broken {
			o.unread = append(o.unread, target{w.txn, int32(i)})
		}
	}
	for i := range a.objects {
		a.dependWrites(&a.objects[i])
	}
	for i := range a.txns {
		if a.txns[i].Outcome == sim.OK {
			a.dependReads(int32(i))
		}
	}
}

// eachRead calls do for each read of a committed transaction.
func (a *analysis) eachRead(do func(txn int32, o *object, op *Op)) {
	for i := range a.txns {
		if a.txns[i].Outcome != sim.OK {
			continue
		}
		for k := range a.txns[i].Ops {
			if op := &a.txns[i].Ops[k]; !op.Write {
				o, _ := a.objectOf(op.Key)
				do(int32(i), o, op)
			}
		}
	}
}

// begins reports whether list begins with part. Lists that share memory are not compared.
func begins(list, part []string) bool {
	return len(part) == 0 || &list[0] == &part[0] || slices.Equal(list[:len(part)], part)
}

// orderVersions finds the writes of the elements of the longest list.
func (a *analysis) orderVersions(o *object) {
	key := name(o.key)
	for at, value := range o.list {
		if o.broken {
			return
		}
		w, written := o.writes[value]
		switch {
		case !written:
			a.report("unwritten-value", []int32{o.reader}, "T1 read %s in %s, which nothing wrote", name(value), key)
		case a.writes[w].read:
			a.report("duplicate-element", []int32{o.reader}, "T1 read %s in %s twice", name(value), key)
		case a.txns[a.writes[w].txn].Outcome == sim.Failed:
			a.writes[w].read = true
			if !a.level.dirty {
				a.report("G1a", []int32{o.reader, a.writes[w].txn},
					"T1 read %s in %s, but T2, which wrote it, was aborted", name(value), key)
			}
		default:
			a.writes[w].read, a.happened[a.writes[w].txn] = true, true
			o.versions = append(o.versions, w)
			a.writes[w].position = int32(len(o.versions))
			a.checkAppendOrder(o, &a.writes[w])
			if o.counts != nil {
				o.counts = append(o.counts, int32(len(o.versions)))
			}
			continue
		}
		if o.counts == nil {
			for i := range at + 1 {
				o.counts = append(o.counts, int32(i))
			}
		}
		o.counts = append(o.counts, int32(len(o.versions)))
	}
}

// checkAppendOrder reports a version that does not follow the preceding append of its own transaction.
func (a *analysis) checkAppendOrder(o *object, w *write) {
	if w.previous == none || a.writes[w.previous].read {
		return
	}
	txns := slices.Compact([]int32{o.reader, w.txn})
	a.report("reordered-appends", txns, "T1 read %s in %s without %s before it, which T%d had appended first",
		name(w.value), name(o.key), name(a.writes[w.previous].value), len(txns))
}

// dependWrites adds the dependencies between the writes of an object.
func (a *analysis) dependWrites(o *object) {
	if o.broken {
		return
	}
	count := len(o.versions)
	o.runStart, o.runEnd = make([]int32, count), make([]int32, count)
	for i := range count {
		if i > 0 && a.writes[o.versions[i]].txn == a.writes[o.versions[i-1]].txn {
			o.runStart[i] = o.runStart[i-1]
			continue
		}
		o.runStart[i] = int32(i)
		if i > 0 {
			a.graph.add(a.writes[o.versions[i-1]].txn, a.writes[o.versions[i]].txn, writeWrite, o.versions[i])
		}
	}
	for i := count - 1; i >= 0; i-- {
		if o.runEnd[i] = int32(i + 1); i+1 < count && o.runStart[i+1] == o.runStart[i] {
			o.runEnd[i] = o.runEnd[i+1]
		}
	}
	if len(o.unread) == 0 {
		return
	}
	o.beyond = a.graph.newFan(o.unread)
	if count > 0 {
		o.beyond.connectOthers(a.writes[o.versions[count-1]].txn, writeWrite)
	}
}

// dependReads adds the dependencies of the reads of the transaction i.
func (a *analysis) dependReads(i int32) {
	ops := a.txns[i].Ops
	for k := range ops {
		o, _ := a.objectOf(ops[k].Key)
		if o.broken {
			continue
		}
		v := &o.visit
		if o.visitor != i {
			o.visitor, *v = i, visit{length: -1}
		}
		if ops[k].Write {
			if v.longest > 0 {
				if w := &a.writes[o.writes[ops[k].Value]]; w.position > 0 && w.position <= v.longest {
					a.reportFutureRead(i, o, w.value)
				}
			}
			v.appended++
			continue
		}
		length := int32(len(ops[k].List))
		if o.counts != nil {
			length = o.counts[length]
		}
		a.dependRead(i, o, length)
		if !a.level.unrepeatable && !a.repeats(i, o, v, length) {
			a.report("internal", []int32{i}, "T1 read %s in contradiction to its own operations before", name(o.key))
		}
		v.length, v.appended, v.longest = length, 0, max(v.longest, length)
	}
}

// repeats reports whether a read of length versions agrees with v, which is what the transaction i did before.
func (a *analysis) repeats(i int32, o *object, v *visit, length int32) bool {
	own := int32(0) // the versions at the end that i wrote
	if length > 0 && a.writes[o.versions[length-1]].txn == i {
		own = length - o.runStart[length-1]
	}
	if v.length < 0 {
		return own == v.appended
	}
	return length == v.length+v.appended && own >= v.appended
}

// dependRead adds the dependencies of a read of the first versions of o by the transaction i.
func (a *analysis) dependRead(i int32, o *object, length int32) {
	if length > 0 && a.writes[o.versions[length-1]].txn == i {
		length = o.runStart[length-1]
	}
	if length > 0 {
		last := o.versions[length-1]
		w := &a.writes[last]
		a.graph.add(w.txn, i, writeRead, last)
		if !w.final && !a.level.dirty {
			a.report("G1b", []int32{i, w.txn}, "T1 read %s in %s, after which T2 wrote to it again", name(w.value),
				name(o.key))
		}
	}
	switch {
	case int(length) == len(o.versions):
		if len(o.unread) > 0 {
			o.beyond.connectOthers(i, readWrite)
		}
	case a.writes[o.versions[length]].txn != i:
		a.graph.add(i, a.writes[o.versions[length]].txn, readWrite, o.versions[length])
	}
}
