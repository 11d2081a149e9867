package txn

import (
	"errors"
	"slices"

	"schism/sim"
)

// version is a value that a register had.
type version struct {
	// write is the index of the write, or none for the first value.
	write int32
	// readers has the transactions that read it from another transaction, and updaters those that then wrote the
	// register themselves.
	readers, updaters []int32
}

// register has the versions of a register and the committed transactions that wrote it.
type register struct {
	// versions begins with the first value. The others are in the order in which they were first read.
	versions []version
	// places has the index in versions of each write that was read.
	places map[int32]int32
	// writes has the last writes of transactions in the order of their calls.
	writes []target
}

// ErrEmptyValue is the error of a history that writes no value to a register: that is the first value, too.
var ErrEmptyValue = errors.New("want writes of values that are not empty")

// readRegisters adds the dependencies of transactions on registers. The order of the versions of a register is known in
// parts only.
func (a *analysis) readRegisters() {
	for i := range a.txns {
		if a.txns[i].Outcome == sim.OK {
			a.findVersions(int32(i))
		}
	}
	a.registers = append(a.registers, make([]register, len(a.objects)-len(a.registers))...)
	for i := range a.writes {
		if w := &a.writes[i]; w.final && a.happened[w.txn] {
			r := &a.registers[w.object]
			r.writes = append(r.writes, target{w.txn, int32(i)})
		}
	}
	for i := range a.registers {
		if r := &a.registers[i]; len(r.writes) > 0 && len(r.versions) > 0 {
			a.dependVersions(&a.objects[i], r)
		}
	}
}

// findVersions finds the versions that the transaction i read.
func (a *analysis) findVersions(i int32) {
	ops := a.txns[i].Ops
	for k := range ops {
		op := &ops[k]
		o, at := a.objectOf(op.Key)
		if int(at) >= len(a.registers) {
			a.registers = append(a.registers, make([]register, len(a.objects)-len(a.registers))...)
		}
		r, seen := &a.registers[at], o.visitor == i
		if !seen {
			o.visitor, o.visit = i, visit{length: none}
		}
		if op.Write {
			if o.visit.length != none && o.visit.appended == 0 {
				v := &r.versions[o.visit.length]
				v.updaters = append(v.updaters, i)
			}
			o.visit.appended++
			o.value = op.Value
			continue
		}
		if seen && op.Value == o.value {
			continue
		}
		at, written := o.writes[op.Value]
		own := written && a.writes[at].txn == i // it reads its own value before it writes it, or after another one
		if (seen || own) && !a.level.unrepeatable {
			a.report("internal", []int32{i}, "T1 read %s in contradiction to its own operations", name(o.key))
		}
		o.value = op.Value
		if own {
			if slices.ContainsFunc(ops[k:], func(w Op) bool {
				return w.Write && w.Key == op.Key &&
					w.Value == op.Value
			}) {
				a.reportFutureRead(i, o, op.Value)
			}
			continue
		}
		if place := a.versionRead(i, o, r, op.Value); place != none {
			o.visit = visit{length: place}
			r.versions[place].readers = append(r.versions[place].readers, i)
		}
	}
}

// versionRead returns the place of a version of o that the transaction i read, or none if it was not committed.
func (a *analysis) versionRead(i int32, o *object, r *register, value string) int32 {
	if len(r.versions) == 0 {
		r.versions, r.places = append(r.versions, version{write: none}), make(map[int32]int32)
	}
	if value == "" {
		return 0
	}
	at, written := o.writes[value]
	if !written {
		a.report("unwritten-value", []int32{i}, "T1 read %s in %s, which nothing wrote", name(value), name(o.key))
		return none
	}
	w := &a.writes[at]
	switch {
	case a.txns[w.txn].Outcome == sim.Failed:
		if !a.level.dirty {
			a.report("G1a", []int32{i, w.txn}, "T1 read %s in %s, but T2, which wrote it, was aborted", name(value),
				name(o.key))
		}
		return none
	case !w.final && !a.level.dirty:
		a.report("G1b", []int32{i, w.txn}, "T1 read %s in %s, after which T2 wrote to it again", name(value),
			name(o.key))
	}
	a.happened[w.txn] = true
	place, known := r.places[at]
	if !known {
		place = int32(len(r.versions))
		r.places[at], r.versions = place, append(r.versions, version{write: at})
	}
	return place
}

// dependVersions adds the dependencies on the versions of a register.
func (a *analysis) dependVersions(o *object, r *register) {
	all := a.graph.newFan(r.writes)
	for place := range r.versions {
		v := &r.versions[place]
		for _, reader := range v.readers {
			if v.write == none {
				all.connectOthers(reader, readWrite)
			} else {
				a.graph.add(a.writes[v.write].txn, reader, writeRead, v.write)
			}
		}
		a.dependUpdates(o, v)
	}
	if a.level.unrepeatable {
		return // a read may show any committed version
	}
	switch a.level.orders {
	case 2:
		a.dependSessions(r)
	case 3:
		a.dependTimes(r)
	}
}

// dependUpdates adds the dependencies of the transactions that read a version and wrote the next one.
func (a *analysis) dependUpdates(o *object, v *version) {
	if len(v.updaters) == 0 {
		return
	}
	if len(v.updaters) > 1 && a.level.shapes > 2 {
		a.report("lost-update", v.updaters[:2], "T1 and T2 read the same value of %s, and both wrote to it",
			name(o.key))
	}
	next := v.updaters[0]
	for _, reader := range v.readers {
		a.graph.add(reader, next, readWrite, a.finalWrite(next, o))
	}
}

// finalWrite returns the last write of a transaction to o.
func (a *analysis) finalWrite(txn int32, o *object) int32 {
	for _, op := range slices.Backward(a.txns[txn].Ops) {
		if op.Write && op.Key == o.key {
			return o.writes[op.Value]
		}
	}
	return none
}
