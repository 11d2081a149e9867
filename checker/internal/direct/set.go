package direct

import (
	"slices"

	"schism/checker/internal/subkind"
	"schism/sim"
)

// Set checks that a set is linearizable. It decides every history without removals and refusals.
func Set(p *part) finding {
	if !slices.ContainsFunc(p.ops, func(o *op) bool { return o.in.Do == "remove" || o.refused() }) {
		return p.firstOf(elementRules, growingSet)
	}
	return p.firstOf(elementRules, walking(func() object { return newSet(p) }, shortPart))
}

// membership is the evidence about one element at a moment of the history.
type membership struct {
	value string
	// adds and removes count the operations in flight. lastAdd and lastRemove are the last returns of such operations.
	adds, removes       int
	lastAdd, lastRemove uint64
	// present and absent are the operations since whose return the element surely is in the set, or is not. Both may
	// be nil.
	present, absent *op
	// reader is the last read that showed the element, and listed is set if it is in memberships.present.
	reader *op
	listed bool
}

// memberships follows the elements of a set through a history.
type memberships struct {
	byValue map[string]*membership
	// present holds the elements that are surely present, and some that were.
	present []*membership
}

// elementRules refutes reads that show an element which is surely absent, or lack one which is surely present.
func elementRules(p *part) finding {
	all := &memberships{byValue: make(map[string]*membership)}
	return p.sweep(all.called, all.returned)
}

func (all *memberships) called(o *op) {
	if o.isRead() || o.refused() {
		return
	}
	m := all.byValue[o.in.Value]
	if m == nil {
		m = &membership{value: o.in.Value}
		all.byValue[m.value] = m
	}
	if o.in.Do == "add" {
		m.adds, m.absent = m.adds+1, nil
	} else {
		m.removes, m.present = m.removes+1, nil
	}
}

func (all *memberships) returned(o *op) finding {
	switch m := all.byValue[o.in.Value]; {
	case o.isRead():
		return all.read(o)
	case o.refused():
	case o.in.Do == "add":
		m.adds, m.lastAdd = m.adds-1, o.ret
		all.confirm(m, o)
	default:
		if m.removes, m.lastRemove = m.removes-1, o.ret; m.absent == nil && m.adds == 0 && m.lastAdd < o.call {
			m.absent = o
		}
	}
	return finding{}
}

// confirm records that an element was present at some time during o, which has just returned.
func (all *memberships) confirm(m *membership, o *op) {
	if m.present != nil || m.removes > 0 || m.lastRemove > o.call {
		return
	}
	if m.present = o; !m.listed {
		m.listed, all.present = true, append(all.present, m)
	}
}

// shownTwice returns the violation of a read of a set that has a copy of an element.
func shownTwice(read *op, value string) finding {
	return violation([]*op{read}, "it shows %.40s twice", value).of(subkind.Duplicate)
}

// read checks a read that has just returned.
func (all *memberships) read(o *op) finding {
	for _, value := range o.out.Values {
		switch m := all.byValue[value]; {
		case m == nil || m.adds == 0 && m.lastAdd == 0:
			return violation([]*op{o}, "it shows %.40s, which no operation had added", value).of(subkind.Unwritten)
		case m.reader == o:
			return shownTwice(o, value)
		case m.absent != nil && m.absent.ret < o.call:
			return violation([]*op{o, m.absent}, "it shows %.40s, which was removed before it was called", value)
		default:
			m.reader = o
			all.confirm(m, o)
		}
	}
	kept := all.present[:0]
	for _, m := range all.present {
		if m.listed = m.present != nil; !m.listed {
			continue
		}
		if m.reader != o && m.present.ret < o.call {
			return violation([]*op{o, m.present}, "it lacks %.40s, which was in the set before it was called", m.value)
		}
		kept = append(kept, m)
	}
	all.present = kept
	return finding{}
}

// growingSet decides a set that only grows and satisfies elementRules. Its reads take effect in the order of their
// sizes, and an element is added between the last read without it and the first one with it.
func growingSet(p *part) finding {
	adds := make(map[string][]*op)
	for _, o := range p.ops {
		if !o.isRead() {
			adds[o.in.Value] = append(adds[o.in.Value], o)
		}
	}
	var order []placed
	var previous *op
	latest := &op{} // the last call among the reads so far and the adds that they need
	for _, read := range sortedBy(filter(p.ops, (*op).isRead),
		func(o *op) uint64 { return uint64(len(o.out.Values)) }) {
		before := latest
		fresh := filter(read.out.Values, func(value string) bool { return adds[value] != nil })
		if previous != nil && len(read.out.Values)-len(fresh) != len(previous.out.Values) {
			return violation([]*op{read, previous}, "each of the two reads shows an element that the other lacks")
		}
		for _, value := range fresh {
			for _, add := range adds[value] {
				if add.ret < before.call {
					return skipped(previous, add, before)
				}
				order = append(order, placed{add, max(add.call, before.call)})
			}
			latest = calledLater(latest, adds[value][0])
			delete(adds, value)
		}
		latest, previous = calledLater(latest, read), read
		order = append(order, placed{read, latest.call})
	}
	for _, o := range filter(p.ops, func(o *op) bool { return !o.isRead() && adds[o.in.Value] != nil }) {
		if o.ret < latest.call {
			return skipped(previous, o, latest)
		}
		order = append(order, placed{o, max(o.call, latest.call)})
	}
	return replay(order, newSet(p).apply)
}

// calledLater returns the operation with the later call.
func calledLater(a, b *op) *op {
	if b.call > a.call {
		return b
	}
	return a
}

// skipped returns the violation of a read that shows the later of two adds without the earlier one.
func skipped(read, earlier, later *op) finding {
	return violation([]*op{read, earlier, later}, "it shows %.40s but lacks %.40s, which was added before that",
		later.in.Value, earlier.in.Value)
}

// set is the object of a set whose reads show no element twice.
type set struct {
	members map[string]bool
	sum     sim.Digest
	// changed records by id whether an operation changed the set.
	changed []bool
}

func newSet(p *part) *set {
	return &set{members: make(map[string]bool), changed: make([]bool, len(p.ops))}
}

func (s *set) apply(o *op) bool {
	if o.isRead() {
		return len(o.out.Values) == len(s.members) &&
			!slices.ContainsFunc(o.out.Values, func(value string) bool { return !s.members[value] })
	}
	if s.changed[o.id] = s.changes(o); s.changed[o.id] {
		if o.refused() {
			return false
		}
		s.flip(o.in.Value)
	}
	return true
}

// changes reports whether an add or a remove would change the set.
func (s *set) changes(o *op) bool { return s.members[o.in.Value] != (o.in.Do == "add") }

// flip adds an absent element, or removes a present one.
func (s *set) flip(value string) {
	if s.sum ^= sim.Digest(2).MixString(value); s.members[value] {
		delete(s.members, value)
	} else {
		s.members[value] = true
	}
}

func (s *set) undo(o *op) {
	if s.changed[o.id] {
		s.flip(o.in.Value)
	}
}

func (s *set) hash() sim.Digest { return s.sum }

func (s *set) missed(*op) bool { return false }

func (s *set) helps(lost, o *op) bool {
	if !o.isRead() {
		return s.changes(lost) && lost.in.Value == o.in.Value
	}
	return s.changes(lost) && slices.Contains(o.out.Values, lost.in.Value) == (lost.in.Do == "add")
}
