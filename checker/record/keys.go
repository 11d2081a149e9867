package record

import "cmp"

// shape is the form of the values in the events of a file.
type shape uint8

const (
	// undecided means that all values so far are pairs, which may be values as a whole.
	undecided shape = iota
	// plain values have no key.
	plain
	// keyed values are [KEY VALUE], as jepsen.independent writes them.
	keyed
)

// shapeOf returns the shape that the event e proves.
func shapeOf(e *event) shape {
	do := operationOf(e.do)
	switch {
	case e.kind != "invoke" || e.mayBeFault() && (isNemesis(e.process) || !isOperation(do)):
		return undecided
	case e.key != nil || e.isTransaction:
		return undecided
	case !e.value.isPair(), do == "cas" && !e.value.items[1].isPair():
		return plain
	case returnsValue(do) && e.value.items[1].empty():
		return keyed
	}
	return undecided
}

// shapeEvent adds an event as soon as the shape of its value is known.
func (b *requestBuilder) shapeEvent(e *event) error {
	switch s := shapeOf(e); {
	case s != undecided && b.shape == undecided:
		b.setShape(s, e.line)
	case s == plain && b.shape == keyed:
		return mixedKeys(e.line, b.shapeLine, e.line)
	case s == keyed && b.shape == plain:
		return mixedKeys(e.line, e.line, b.shapeLine)
	case b.shape == undecided && (len(b.pending) > 0 || e.key == nil && !e.isTransaction && e.value.isPair()):
		e.key = e.key.clone()
		e.value = e.value.clone()
		e.entry = e.entry.clone()
		b.pending = append(b.pending, *e)
		return nil
	}
	return b.event(e)
}

// setShape decides the shape, which a line showed, and adds the events that waited for that.
func (b *requestBuilder) setShape(s shape, line int) {
	b.shape = s
	b.shapeLine = line
	for i := range b.pending {
		b.report(b.event(&b.pending[i]))
	}
	b.pending = nil
}

// keyAndValue returns the key of an event, which may be nil, and its value without the key.
func (b *requestBuilder) keyAndValue(e *event) (key, v *value) {
	if e.key == nil && b.shape == keyed && !e.isTransaction && e.value.isPair() {
		return &e.value.items[0], &e.value.items[1]
	}
	return e.key, e.value
}

// isGrouped reports whether v is a transaction within the pair of jepsen.independent, such as [4 [[:w x 1]]].
func isGrouped(v *value) bool { return v.isPair() && !isTransaction(v) && isTransaction(&v.items[1]) }

// isTransaction reports whether an operation with a name and an argument is a transaction. Under multi-register the
// argument decides, since Jepsen's tests also name a list of accesses :read or :write.
func (b *requestBuilder) isTransaction(do string, v *value) bool {
	return do == "txn" || b.is("multi-register") && (isTransaction(v) || isGrouped(v))
}

// checkGroups refuses a history in which only some operations name a group of registers. The others would reach none
// of the groups.
func (b *requestBuilder) checkGroups() error {
	var with, without int
	for i := range b.h.Ops {
		if in := requestOf(&b.h.Ops[i]); in.Do == "txn" && in.Key != "" {
			with = cmp.Or(with, b.h.Lines[i])
		} else {
			without = cmp.Or(without, b.h.Lines[i])
		}
	}
	if with == 0 || without == 0 {
		return nil
	}
	return wrong(max(with, without), "the transaction in line %d has a key, which names an independent group of "+
		"registers, but the operation in line %d is in no group; give a group to all or to none", with, without)
}

// checkKeys refuses a history that has operations with and without keys, unless both groups have reads and writes.
// Otherwise "write x=1" or "write hello world" would reach another object than the reads, and a lost write would pass.
func (b *requestBuilder) checkKeys() error {
	var with, without struct {
		line          int
		reads, writes bool
	}
	for i := range b.h.Ops {
		in := requestOf(&b.h.Ops[i])
		group := &with
		if in.Do == "txn" {
			continue
		}
		if in.Key == "" {
			group = &without
		}
		group.line = cmp.Or(group.line, b.h.Lines[i])
		group.reads = group.reads || returnsValue(in.Do) || in.Do == "cas" || in.Do == "release"
		group.writes = group.writes || !returnsValue(in.Do) && in.Do != "release"
	}
	if with.line == 0 || without.line == 0 || with.reads && with.writes && without.reads && without.writes {
		return nil
	}
	return mixedKeys(max(with.line, without.line), with.line, without.line)
}

// mixedKeys returns the error at a line about two operations, one with a key and one without.
func mixedKeys(line, with, without int) error {
	return wrong(line,
		"the operation in line %d has a key, and that in line %d has none; give a key to all or to none, "+
			"and put a value with spaces in quotes", with, without)
}
