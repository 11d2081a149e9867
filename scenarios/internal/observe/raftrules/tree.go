package raftrules

// tree holds all logs of a run. An append gives each of its entries a parent, so the logs form one tree. The entries of
// a term follow each other in the log of that term's leader. It is therefore enough to know where each term branches
// off:
//
//	index    1  2  3  4  5
//	term 1   a──b──c
//	term 2      └──d──e       the parent of term 2 is entry 2 of term 1
//	term 3         └──f──g    the parent of term 3 is entry 3 of term 2
//
// The tree may be incomplete, since a snapshot can replace entries that were never sent.
type tree map[Term]branch

// branch describes the entries of one term. If hasParent is set, first is the index after the parent, whose term is
// lower. Otherwise first is the lowest index that a message has named.
type branch struct {
	first     Index
	parent    Position
	hasParent bool
}

// add records the positions that a request names. If messages contradict each other, the first one counts.
func (t tree) add(m *Message) {
	for i := range len(m.Entries) + 1 {
		p := m.position(i)
		if !p.isEntry() || i > 0 && m.position(i-1).Term == p.Term {
			continue
		}
		b, isKnown := t[p.Term]
		if b.hasParent || isKnown && b.first < p.Index {
			continue
		}

		b.first = p.Index
		if i > 0 && m.position(i-1).isEntry() && m.position(i-1).Term < p.Term {
			b.parent = m.position(i - 1)
			b.hasParent = true
		}
		t[p.Term] = b
	}
}

// at returns the entry with the given index in the log that ends with last. It returns zero if that is unknown.
func (t tree) at(last Position, index Index) Position {
	for last.isEntry() && index <= last.Index {
		b, isKnown := t[last.Term]
		if index == last.Index || isKnown && index >= b.first {
			return Position{last.Term, index}
		}
		last = b.parent
	}
	return Position{}
}

// common returns the last entry that the logs a and b are known to share, or zero.
func (t tree) common(a, b Position) Position {
	for a.isEntry() && b.isEntry() {
		switch {
		case a.Term > b.Term:
			a = t[a.Term].parent
		case b.Term > a.Term:
			b = t[b.Term].parent
		default:
			return Position{a.Term, min(a.Index, b.Index)}
		}
	}
	return Position{}
}
