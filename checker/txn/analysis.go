package txn

import (
	"fmt"

	"schism/sim"
)

// analysis derives the order of transactions from their reads and writes.
type analysis struct {
	txns  []Txn
	kind  Object
	level Level
	// stop reports whether the work must end.
	stop func() bool
	// retried is set if a value of an aborted transaction is written again.
	retried *RepeatedWriteError
	// happened has the transactions that were committed: those with the outcome OK, and those with an unknown outcome
	// whose writes were read.
	happened []bool
	// names has the index of each key in objects.
	names   map[string]int32
	objects []object
	// writes has all writes in the order of the history.
	writes []write
	// registers has the versions of each object, if the objects are registers.
	registers []register
	graph     graph
	found     []Anomaly
}

// object is a list or a register.
type object struct {
	key string
	// writes has the index of each write in analysis.writes, by its value.
	writes map[string]int32
	// lastWrite is the last write to the object in the analysis so far, or none.
	lastWrite int32
	// visitor is the last transaction that used the object, in the analysis so far, and visit is its use.
	visitor int32
	visit   visit
	// value is the value of a register that the visitor last read or wrote.
	value string
	// list is the longest list that was read, and reader the transaction that read it. No valid list was read if broken
	// is set.
	list   []string
	reader int32
	broken bool
	// versions has the writes of the elements in list that were committed. counts has their number for each length of
	// list; it is nil if all were committed.
	versions []int32
	counts   []int32
	// runStart and runEnd have the first of the versions before and the first behind each one that were written by
	// another transaction.
	runStart, runEnd []int32
	// unread has the committed writes that are in no list that was read, and beyond leads to them.
	unread []target
	beyond *fan
}

// visit is the part of a transaction that uses one object.
type visit struct {
	// length is the number of versions that it has read, or -1; appended counts its own writes since then.
	length, appended int32
	// longest is the highest length so far.
	longest int32
}

// write is a write of a transaction.
type write struct {
	txn, object int32
	value       string
	// previous is the preceding write of the transaction to the object, or none.
	previous int32
	// position is the number of versions of a list up to this one, or 0 if it is in no list that was read.
	position int32
	// final is set if the transaction does not write the object again.
	final bool
	// read is set if a transaction read the value.
	read bool
}

// objectOf returns the object with a key.
func (a *analysis) objectOf(key string) (*object, int32) {
	at, ok := a.names[key]
	if !ok {
		at = int32(len(a.objects))
		a.names[key] = at
		a.objects = append(a.objects, object{key: key, visitor: none, reader: none, lastWrite: none,
			writes: make(map[string]int32)})
	}
	return &a.objects[at], at
}

// findWrites fills writes and happened.
func (a *analysis) findWrites() error {
	for i := range a.txns {
		t := &a.txns[i]
		if t.CallSeq >= t.ReturnSeq || i > 0 && t.CallSeq < a.txns[i-1].CallSeq {
			return fmt.Errorf("transaction %d is not in the order of the calls", i)
		}
		if (t.Outcome == sim.Unknown) != (t.ReturnSeq == sim.StillOpen) {
			return fmt.Errorf("transaction %d is %s and returns at %d", i, t.Outcome, t.ReturnSeq)
		}
		a.happened[i] = t.Outcome == sim.OK
		for k := range t.Ops {
			if op := &t.Ops[k]; op.Write {
				if err := a.addWrite(int32(i), op); err != nil {
					return err
				}
			}
		}
	}
	return nil
}

// addWrite adds a write of a transaction. A value that an aborted transaction wrote, too, belongs to the other one.
func (a *analysis) addWrite(txn int32, op *Op) error {
	if a.kind == Registers && op.Value == "" {
		return ErrEmptyValue
	}
	o, at := a.objectOf(op.Key)
	if earlier, ok := o.writes[op.Value]; ok {
		other := a.writes[earlier].txn
		a.retried = &RepeatedWriteError{Key: op.Key, Value: op.Value, Txns: [2]int{int(other), int(txn)}}
		if a.txns[txn].Outcome == sim.Failed {
			return nil
		}
		if a.txns[other].Outcome != sim.Failed {
			return a.retried
		}
	}
	w := write{txn: txn, object: at, value: op.Value, previous: none, final: true}
	if o.lastWrite != none && a.writes[o.lastWrite].txn == txn {
		w.previous, a.writes[o.lastWrite].final = o.lastWrite, false
	}
	o.lastWrite = int32(len(a.writes))
	o.writes[op.Value] = o.lastWrite
	a.writes = append(a.writes, w)
	return nil
}

// reportFutureRead reports that a transaction read a value before it wrote it, unless the level allows that.
func (a *analysis) reportFutureRead(txn int32, o *object, value string) {
	if !a.level.dirty {
		a.report("future-read", []int32{txn}, "T1 read %s in %s before it wrote it", name(value), name(o.key))
	}
}

// RepeatedWriteError is the error of a history that cannot be judged, because two writes to one key have the same
// value.
type RepeatedWriteError struct {
	Key, Value string
	// Txns has the two transactions, by their index in the history. They may be the same.
	Txns [2]int
}

// Error implements error.
func (e *RepeatedWriteError) Error() string {
	return fmt.Sprintf("%.40q is written to the key %.40q twice; want writes with different values", e.Value, e.Key)
}

// report adds an anomaly that is no cycle.
func (a *analysis) report(name string, txns []int32, why string, args ...any) {
	if len(a.found) == maxAnomalies {
		return
	}
	anomaly := Anomaly{Name: name, Why: []string{fmt.Sprintf(why, args...)}}
	for _, t := range txns {
		anomaly.Txns = append(anomaly.Txns, int(t))
	}
	a.found = append(a.found, anomaly)
}
