package checker

import (
	"cmp"
	"fmt"
	"slices"

	"schism/checker/internal/subkind"
)

// chains judges the operations of a register in which every write has another value, without a search.
//
// All operations that met one value happened between the write of that value and the next write. A compare-and-set that
// replaced a by b ended the time of a and began that of b, so that b directly follows a. Such values make a chain; most
// chains have one value. The order of the operations in a chain is known, except among reads of one value. So the
// history is linearizable unless
//
//  1. a value was met that was never written, or two compare-and-sets replaced the same one; or
//  2. of two operations in one chain, the later one had returned before the earlier one was called; or
//  3. of two chains, an operation of each had returned before an operation of the other one was called.
//
// Longer circles, of chains of which each must precede the next, need no rule: take the chain in the circle whose last
// call is the latest. The one after it has an operation that had returned before some call, which is not later than
// this latest one. So these two chains contradict each other by rule 3.
type chains struct {
	// places has the index in met of each value.
	places map[string]int32
	met    []metValue
}

// none is the index of no operation and of no value.
const none = -1

// moment is the call or the return of an operation that met a value, both by index.
type moment struct {
	at        uint64
	op, value int32
}

// metValue is the time in which the register held a value.
type metValue struct {
	value string
	// writer is the operation that wrote it, from call to ret; ret is open if the outcome is unknown.
	writer    int32
	call, ret uint64
	// from is the value that the writer replaced, if it was a compare-and-set. next is the value for which another
	// compare-and-set replaced this one.
	from, next int32
	// firstEnd is the first return of a read, lastCall the last call of one.
	firstEnd, lastCall moment
	// shown is set if replies show that the register held the value: its own, or one for a later value in the chain, of
	// which the next one is shownBy. reached is set once the value is in a chain.
	shown, reached bool
	shownBy        int32
}

// chain has the first return and the last call among the operations of a chain.
type chain struct{ firstEnd, lastCall moment }

func newChains(operations int) *chains {
	return &chains{places: make(map[string]int32, operations/2), met: make([]metValue, 0, operations/2+1)}
}

// place returns the index of a value.
func (c *chains) place(value string) int32 {
	if i, known := c.places[value]; known {
		return i
	}
	i := int32(len(c.met))
	c.places[value] = i
	c.met = append(c.met, metValue{value: value, writer: none, from: none, next: none, shownBy: none, ret: open,
		firstEnd: moment{open, none, i}, lastCall: moment{0, none, i}})
	return i
}

// add adds the operation op. ret is open if its outcome is unknown. It returns false if the value was written before.
func (c *chains) add(op int32, a *RegisterAccess, call, ret uint64) bool {
	i := c.place(a.Value)
	if !a.Write {
		v := &c.met[i]
		v.shown = true
		if ret < v.firstEnd.at {
			v.firstEnd = moment{ret, op, i}
		}
		if call > v.lastCall.at {
			v.lastCall = moment{call, op, i}
		}
		return true
	}
	if a.Value == "" || c.met[i].writer != none {
		return false
	}
	from := int32(none)
	if a.Swap {
		from = c.place(a.Old)
	}
	v := &c.met[i]
	v.writer, v.call, v.ret, v.from, v.shown = op, call, ret, from, v.shown || ret != open
	return true
}

// judge returns a contradiction, nil if the operations are linearizable.
func (c *chains) judge() *contradiction {
	if found := c.link(); found != nil {
		return found
	}
	all := make([]chain, 0, len(c.met))
	for i := range c.met {
		if v := &c.met[i]; v.shown && v.from == none {
			one, found := c.follow(int32(i))
			if found != nil {
				return found
			}
			all = append(all, one)
		}
	}
	for i := range c.met {
		if v := &c.met[i]; v.shown && !v.reached {
			return c.circle(int32(i))
		}
	}
	return c.compare(all)
}

// link finds the values that the register must have held, and connects those of each chain.
func (c *chains) link() *contradiction {
	for i := range c.met {
		for later := int32(i); c.met[later].shown && c.met[later].from != none; {
			v := &c.met[c.met[later].from]
			if v.shown {
				break
			}
			v.shown, v.shownBy, later = true, later, c.met[later].from
		}
	}
	for i := range c.met {
		v := &c.met[i]
		if !v.shown {
			continue
		}
		if v.writer == none && v.value != "" && v.firstEnd.op != none {
			return c.unwritten(v.firstEnd, fmt.Sprintf("%q was read, and nothing has written it", v.value))
		}
		if v.from == none {
			continue
		}
		from, writer := &c.met[v.from], v.written(i)
		switch {
		case from.writer == none && from.value != "":
			return c.unwritten(writer, fmt.Sprintf("%q was replaced, and nothing has written it", from.value))
		case from.next != none:
			return c.contradict(c.met[from.next].written(int(from.next)), writer,
				fmt.Sprintf("%q was replaced twice", from.value))
		}
		from.next = int32(i)
	}
	return nil
}

// written returns the return of the writer of v, which has the index i.
func (v *metValue) written(i int) moment { return moment{v.ret, v.writer, int32(i)} }

// follow returns the chain that begins with the value i.
func (c *chains) follow(i int32) (all chain, found *contradiction) {
	all.firstEnd = moment{open, none, none}
	for ; i != none; i = c.met[i].next {
		v := &c.met[i]
		v.reached = true
		writer := v.written(int(i))
		if v.writer == none {
			writer.at = 0 // the first value was there before all operations
		}
		for _, stage := range [...]chain{{writer, moment{v.call, v.writer, i}}, {v.firstEnd, v.lastCall}} {
			if stage.firstEnd.at < all.lastCall.at {
				return all, c.late(stage.firstEnd, all.lastCall)
			}
			if stage.firstEnd.at < all.firstEnd.at {
				all.firstEnd = stage.firstEnd
			}
			if stage.lastCall.at > all.lastCall.at {
				all.lastCall = stage.lastCall
			}
		}
	}
	return all, nil
}

// late returns the contradiction that an operation was called after another one had returned that must follow it.
func (c *chains) late(ended, called moment) *contradiction {
	if ended.value == called.value {
		return c.contradict(ended, called, fmt.Sprintf("%q was read before it was written", c.met[ended.value].value))
	}
	found := c.contradict(ended, called, fmt.Sprintf("read %q after %q had replaced it", c.met[called.value].value,
		c.met[ended.value].value))
	found.byClient = true
	return found
}

// circle returns the contradiction that each of several values, i among them, replaced the one before it.
func (c *chains) circle(i int32) *contradiction {
	v := &c.met[i]
	return c.contradict(v.written(int(i)), c.met[v.from].written(int(v.from)),
		fmt.Sprintf("%q and %q were each written after the other", v.value, c.met[v.from].value))
}

// compare returns the contradiction of two chains, nil if there is none. With the chains in the order of their first
// returns it is enough to compare each with the one before it that has the last call.
func (c *chains) compare(all []chain) *contradiction {
	slices.SortStableFunc(all, func(a, b chain) int { return cmp.Compare(a.firstEnd.at, b.firstEnd.at) })
	var last chain
	for i, one := range all {
		if i > 0 && one.firstEnd.at < last.lastCall.at && last.firstEnd.at < one.lastCall.at {
			found := c.late(one.firstEnd, last.lastCall)
			found.include(c, last.firstEnd, one.lastCall)
			return found
		}
		if i == 0 || one.lastCall.at > last.lastCall.at {
			last = one
		}
	}
	return nil
}

// contradiction is the reason why a register has no explanation.
type contradiction struct {
	// ended and called are the operations that contradict each other.
	ended, called int32
	// reason says why. If byClient is set, it lacks its first word: the client of called.
	reason   string
	byClient bool
	// core has the operations that show the contradiction, by index.
	core    []int32
	subkind string
}

func (c *chains) contradict(ended, called moment, reason string) *contradiction {
	found := &contradiction{ended: ended.op, called: called.op, reason: reason, subkind: subkind.Order}
	found.include(c, ended, called)
	return found
}

// unwritten returns the contradiction that an operation has met a value which nothing has written.
func (c *chains) unwritten(met moment, reason string) *contradiction {
	found := c.contradict(met, met, reason)
	found.subkind = subkind.Unwritten
	return found
}

// include adds operations to the core, with the writes that led to the values that they met, and for lost writes with
// those that show that they took effect.
func (found *contradiction) include(c *chains, moments ...moment) {
	for _, m := range moments {
		found.core = append(found.core, m.op)
		for i, steps := m.value, 0; i != none && steps <= len(c.met); i, steps = c.met[i].from, steps+1 {
			found.core = append(found.core, c.met[i].writer)
		}
		for i := m.value; i != none; i = c.met[i].shownBy {
			if found.core = append(found.core, c.met[i].writer); c.met[i].ret != open {
				break
			}
			found.core = append(found.core, c.met[i].firstEnd.op)
		}
	}
	slices.Sort(found.core)
	found.core = slices.Compact(found.core)
	if found.core[0] == none {
		found.core = found.core[1:]
	}
}
