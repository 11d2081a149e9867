package direct

import (
	"cmp"
	"slices"
	"strconv"

	"schism/checker/internal/subkind"
	"schism/sim/printable"
)

// Log returns the check that a log is linearizable. It decides every history whose appended values are unique. The
// reply to an append may have a position: the index of the element, counted from first, or, if gaps is set, any
// integer above those of the elements before it.
//
// The longest read fixes the order of the elements that it shows, and each other read is a beginning of it. The
// remaining appends follow: those with positions in that order, and the others as late as their returns allow.
func Log(first int64, gaps bool) Check {
	return func(p *part) finding {
		l := &log{first: first, gaps: gaps, appends: make(map[string]*op), positions: make(map[*op]int64),
			taken: make([]bool, len(p.ops))}
		for _, o := range filter(p.ops, func(o *op) bool { return !o.isRead() }) {
			if l.appends[o.in.Value] != nil {
				return finding{}
			}
			l.appends[o.in.Value] = o
		}
		l.reads = sortedBy(filter(p.ops, (*op).isRead), func(o *op) uint64 { return uint64(len(o.out.Values)) })
		l.waiting = byReturn(filter(p.ops, func(o *op) bool { return o.out != nil }))
		return p.firstOf(l.replies, l.prefixes, l.takeRead, l.takeUnread)
	}
}

// log builds the linearization of a log, one operation after the other.
//
//  1. An operation is taken only if no operation that is not taken had returned before its call.
//  2. The positions of the taken appends are right for the order in which they were taken.
type log struct {
	first int64
	gaps  bool
	// appends maps each value to its append, and positions each append to the position in its reply, if it has one.
	appends   map[string]*op
	positions map[*op]int64
	// reads holds the reads by their length, then by their calls.
	reads []*op
	// taken is indexed by id. waiting holds the operations with replies by their returns, without a taken beginning.
	taken   []bool
	waiting []*op
	// length counts the taken appends, and last is the last of them that has a position.
	length int64
	last   *op
}

// replies reads the positions, and refutes replies that no append can have.
func (l *log) replies(p *part) finding {
	for _, o := range p.ops {
		if o.isRead() || o.out == nil {
			continue
		}
		position, err := strconv.ParseInt(o.out.Value, 10, 64)
		switch {
		case o.refused():
			return violation([]*op{o}, "a log refuses no append").of(subkind.Malformed)
		case o.out.Value == "":
		case err != nil || !l.gaps && strconv.FormatInt(position, 10) != o.out.Value:
			return violation([]*op{o}, "%.40s is no position", o.out.Value).of(subkind.Malformed)
		default:
			l.positions[o] = position
		}
	}
	return finding{}
}

// prefixes refutes reads that contradict each other, or show an element twice or without an append.
func (l *log) prefixes(*part) finding {
	seen := make(map[string]bool)
	shorter := &op{out: &Reply{}}
	for _, o := range l.reads {
		for i, value := range o.out.Values {
			switch known := shorter.out.Values; {
			case i < len(known) && known[i] != value:
				return violation([]*op{calledLater(o, shorter), o, shorter},
					"the two reads show %.40s and %.40s at the index %d", known[i], value, i)
			case i < len(known):
			case l.appends[value] == nil:
				return violation([]*op{o}, "it shows %.40s, which no operation appended", value).of(subkind.Unwritten)
			case seen[value]:
				return violation([]*op{o, l.appends[value]}, "it shows %.40s twice", value).of(subkind.Duplicate)
			default:
				seen[value] = true
			}
		}
		shorter = o
	}
	return finding{}
}

// urgent returns the operation that returns first among those that are not taken, or nil.
func (l *log) urgent() *op {
	for len(l.waiting) > 0 && l.taken[l.waiting[0].id] {
		l.waiting = l.waiting[1:]
	}
	if len(l.waiting) == 0 {
		return nil
	}
	return l.waiting[0]
}

// blocker returns an operation that is not taken and had returned before the call of o, or nil.
func (l *log) blocker(o *op) *op {
	if u := l.urgent(); u != nil && u.ret < o.call {
		return u
	}
	return nil
}

// takeRead takes the reads, and before each the appends that it shows.
func (l *log) takeRead(*part) finding {
	for _, read := range l.reads {
		for _, value := range read.out.Values[l.length:] {
			o := l.appends[value]
			if b := l.blocker(o); b != nil && b.isRead() {
				return violation([]*op{b, o}, "it shows %.40s, which was appended only after it had returned", value)
			} else if b != nil {
				return violation([]*op{read, b, o},
					"it shows %.40s without %.40s before it, which was appended earlier", value, b.in.Value)
			}
			if f := l.takeAppend(o, read); f.core != nil {
				return f
			}
		}
		if b := l.blocker(read); b != nil && b.isRead() {
			return violation([]*op{read, b}, "it lacks %.40s, which an earlier read showed", b.out.Values[l.length])
		} else if b != nil {
			return violation([]*op{read, b}, "it lacks %.40s, which was appended before it was called", b.in.Value)
		}
		l.taken[read.id] = true
	}
	return finding{}
}

// takeAppend takes the append o, unless its position is wrong. read is a read that shows why o is next, or nil.
func (l *log) takeAppend(o, read *op) finding {
	if position, ok := l.positions[o]; ok {
		switch {
		case l.last != nil && position <= l.positions[l.last]:
			return violation([]*op{o, l.last, read}, "its position is not above that of %.40s, which comes before it",
				l.last.in.Value)
		case !l.gaps && position != l.next():
			return violation([]*op{o, read}, "its position is %d, but its index in the log is %d", position, l.next())
		}
		l.last = o
	}
	l.taken[o.id] = true
	l.length++
	return finding{}
}

// next returns the position of the next append in a log without gaps.
func (l *log) next() int64 { return l.first + l.length }

// takeUnread takes the appends that have a position and are in no read. Appends without a position come between them
// where their returns require it, or where an index must be filled. The rest can follow in the order of their returns.
func (l *log) takeUnread(p *part) finding {
	var numbered, spare, open []*op
	for _, o := range filter(p.ops, func(o *op) bool { return !l.taken[o.id] }) {
		if _, ok := l.positions[o]; ok {
			numbered = append(numbered, o)
		} else {
			spare = append(spare, o)
		}
	}
	slices.SortStableFunc(numbered, func(a, b *op) int { return cmp.Compare(l.positions[a], l.positions[b]) })
	for _, o := range numbered {
		for l.gaps && l.blocker(o) != nil || !l.gaps && l.next() < l.positions[o] {
			for ; len(spare) > 0 && l.blocker(spare[0]) == nil; spare = spare[1:] {
				open = append(open, spare[0])
			}
			if len(open) == 0 {
				break
			}
			// Of the appends that can be next, the one that returns first leaves the most room for the others.
			next := slices.MinFunc(open, func(a, b *op) int { return cmp.Compare(a.ret, b.ret) })
			open = slices.DeleteFunc(open, func(a *op) bool { return a == next })
			l.takeAppend(next, nil)
		}
		if b := l.blocker(o); b != nil {
			return violation([]*op{o, b}, "its position leaves no room for %.40s, which was appended before its call",
				b.in.Value)
		}
		if !l.gaps && l.next() < l.positions[o] {
			return violation([]*op{o, l.last}, "its position is %d, but at most %s can precede it",
				l.positions[o], printable.Count(int(l.length), "append"))
		}
		if f := l.takeAppend(o, l.longest()); f.core != nil {
			return f
		}
	}
	return valid
}

// longest returns the longest read, or nil.
func (l *log) longest() *op {
	if len(l.reads) == 0 {
		return nil
	}
	return l.reads[len(l.reads)-1]
}
