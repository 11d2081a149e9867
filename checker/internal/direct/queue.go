package direct

import (
	"cmp"
	"slices"
	"sort"

	"schism/checker/internal/subkind"
)

// Queue checks that a queue is linearizable. With unique values there are only four violations (Henzinger, Sezgin and
// Vafeiadis, 2013): an element is invented, delivered twice or overtaken, or the queue is found empty while it is not.
//
// A drain counts as a series of dequeues, of which the last finds the queue empty.
func Queue(p *part) finding {
	q := &queue{byValue: make(map[string]*element)}
	for _, o := range p.ops {
		if o.in.Do != "enqueue" {
			continue
		}
		if o.in.Value == "" || q.byValue[o.in.Value] != nil {
			return deliveries(p)
		}
		e := &element{enqueue: o, earliest: never - 1, latest: never}
		q.byValue[o.in.Value], q.elements = e, append(q.elements, e)
	}
	q.match(p)
	return p.firstOf(deliveries, q.sortElements, q.placeEmpties, q.witness)
}

// delivered returns the elements that o took from a queue.
func delivered(o *op) []string {
	switch {
	case o.out == nil:
	case o.in.Do == "drain":
		return o.out.Values
	case o.in.Do == "dequeue" && o.out.Value != "":
		return []string{o.out.Value}
	}
	return nil
}

// deliveries refutes a queue that delivers a value more often than it has been enqueued.
func deliveries(p *part) finding {
	type stock struct {
		count            int
		enqueue, dequeue *op
	}
	stocks := make(map[string]stock)
	return p.sweep(func(o *op) {
		if o.in.Do == "enqueue" {
			stocks[o.in.Value] = stock{count: stocks[o.in.Value].count + 1, enqueue: o}
		}
	}, func(o *op) finding {
		for _, value := range delivered(o) {
			s := stocks[value]
			if s.enqueue == nil {
				return violation([]*op{o}, "no operation had enqueued %.40s", value).of(subkind.Unwritten)
			}
			if s.count == 0 {
				return violation([]*op{o, s.enqueue, s.dequeue}, "%.40s is delivered more often than it was enqueued",
					value).of(subkind.Duplicate)
			}
			stocks[value] = stock{s.count - 1, s.enqueue, o}
		}
		return finding{}
	})
}

// queue is the history of a queue with unique values.
type queue struct {
	elements []*element
	byValue  map[string]*element
	// empties holds the operations that found the queue empty, sorted by the times at which they did.
	empties []placed
}

// element is a value that passes through a queue.
type element struct {
	// dequeue is nil if the element stays. It leaves between the times earliest and latest.
	enqueue, dequeue *op
	earliest, latest uint64
	// before and after are its neighbours in the result of a drain.
	before, after *element
	// needs counts the conditions that sortElements has yet to meet.
	needs int
}

// arrived returns the time by which e is surely enqueued.
func (e *element) arrived() uint64 { return min(e.enqueue.ret, e.latest) }

// match finds the dequeue of each element. Dequeues with unknown outcomes take the undelivered elements, the most
// urgent one first. Undelivered enqueues with unknown outcomes did not happen.
func (q *queue) match(p *part) {
	for _, o := range p.ops {
		var before *element
		for _, value := range delivered(o) {
			if e := q.byValue[value]; e != nil {
				if e.dequeue, e.earliest, e.latest, e.before = o, o.call, o.ret, before; before != nil {
					before.after = e
				}
				before = e
			}
		}
	}
	q.elements = filter(q.elements, func(e *element) bool { return e.arrived() != never })
	lost := filter(p.ops, func(o *op) bool { return o.out == nil && o.in.Do != "enqueue" })
	for _, e := range sortedBy(q.elements, (*element).arrived) {
		if e.dequeue == nil && len(lost) > 0 {
			if e.dequeue, e.earliest = lost[0], lost[0].call; lost[0].in.Do != "drain" {
				lost = lost[1:]
			}
		}
	}
}

// sortElements sorts the elements in an order in which they can both arrive and leave. An element can be next if no
// remaining one surely arrived before it, surely left before it, or precedes it in a drain.
func (q *queue) sortElements(*part) finding {
	byCall, byArrival := q.elements, sortedBy(q.elements, (*element).arrived)
	byEarliest := sortedBy(q.elements, func(e *element) uint64 { return e.earliest })
	byLatest := sortedBy(q.elements, func(e *element) uint64 { return e.latest })
	for _, e := range q.elements {
		if e.needs = 2; e.before != nil {
			e.needs++
		}
	}
	var order []*element
	meet := func(e *element) {
		for ; e != nil; e = e.after {
			if e.needs--; e.needs > 0 {
				return
			}
			order = append(order, e)
		}
	}
	remains := func(e *element) bool { return e.needs > 0 }
	for len(order) < len(q.elements) {
		byArrival = byArrival[slices.IndexFunc(byArrival, remains):]
		byLatest = byLatest[slices.IndexFunc(byLatest, remains):]
		switch {
		case len(byCall) > 0 && byCall[0].enqueue.call < byArrival[0].arrived():
			meet(byCall[0])
			byCall = byCall[1:]
		case len(byEarliest) > 0 && byEarliest[0].earliest < byLatest[0].latest:
			meet(byEarliest[0])
			byEarliest = byEarliest[1:]
		default:
			return overtaken(byArrival[0], byLatest[0])
		}
	}
	q.elements = order
	return finding{}
}

// overtaken returns the violation if no element can be next. Of the remaining ones, oldest arrives first and urgent
// leaves first.
func overtaken(oldest, urgent *element) finding {
	if oldest.earliest < urgent.latest {
		urgent = oldest // it waits for an element of its own drain
	}
	for urgent.before != nil && urgent.before.needs > 0 {
		urgent = urgent.before
	}
	return violation([]*op{urgent.dequeue, urgent.enqueue, oldest.enqueue, oldest.dequeue},
		"%.40s overtakes %.40s, which was enqueued before it", urgent.enqueue.in.Value, oldest.enqueue.in.Value)
}

// busySpell is a time in which the queue is surely not empty, because of the given elements.
type busySpell struct {
	from, until uint64
	elements    []*element
}

// busySpells returns all such times, in order.
func (q *queue) busySpells() (spells []busySpell) {
	for _, e := range sortedBy(q.elements, (*element).arrived) {
		switch last := len(spells) - 1; {
		case e.earliest < e.arrived():
		case last < 0 || spells[last].until < e.arrived():
			spells = append(spells, busySpell{e.arrived(), e.earliest, []*element{e}})
		case e.earliest > spells[last].until:
			spells[last].until, spells[last].elements = e.earliest, append(spells[last].elements, e)
		}
	}
	return spells
}

// placeEmpties finds the first time at which each operation that found the queue empty can have done so.
func (q *queue) placeEmpties(p *part) finding {
	spells := q.busySpells()
	for _, o := range p.ops {
		if o.out == nil || o.in.Do == "enqueue" || o.in.Do == "dequeue" && o.out.Value != "" {
			continue
		}
		at := o.call
		for _, value := range delivered(o) {
			at = max(at, q.byValue[value].enqueue.call)
		}
		i := sort.Search(len(spells), func(i int) bool { return spells[i].until > at })
		if i < len(spells) && spells[i].from < at {
			if spells[i].until > o.ret {
				return notEmpty(o, filter(spells[i].elements, func(e *element) bool {
					return e.earliest > at && e.arrived() < o.ret
				}))
			}
			at = spells[i].until
		}
		q.empties = append(q.empties, placed{step(o, ""), at})
	}
	q.empties = sortedBy(q.empties, func(o placed) uint64 { return o.at })
	return finding{}
}

// notEmpty returns the violation of an operation that found the queue empty while it always held one of the elements.
func notEmpty(o *op, held []*element) finding {
	for len(held) > 1 && held[1].arrived() < o.call && held[0].earliest < o.ret {
		held = held[1:]
	}
	core := []*op{o, held[0].enqueue, held[0].dequeue}
	if held[0].earliest > o.ret {
		return violation(core, "it finds the queue empty, but %.40s was in it", held[0].enqueue.in.Value)
	}
	for _, e := range held[1:] {
		core = append(core, e.enqueue, e.dequeue)
	}
	return violation(core, "it finds the queue empty, but one of these elements was in it at each moment")
}

// step returns the single dequeue with the given result that is a part of o.
func step(o *op, value string) *op {
	if o.out != nil && o.in.Do == "dequeue" {
		return o
	}
	return &op{in: o.in, out: &Reply{Value: value}, call: o.call, ret: o.ret}
}

// witness replays the elements in their order. Each passes through the queue before the first empty moment that the
// calls allow.
func (q *queue) witness(*part) finding {
	rounds := make([][]*element, len(q.empties)+1)
	for _, e := range q.elements {
		e.earliest = max(e.earliest, e.enqueue.call, cmp.Or(e.before, e).earliest)
		i := sort.Search(len(q.empties), func(i int) bool { return q.empties[i].at >= e.earliest })
		rounds[i] = append(rounds[i], e)
	}
	var order []placed
	var in, out uint64
	for i, round := range rounds {
		for _, e := range round {
			in = max(in, e.enqueue.call)
			if order = append(order, placed{e.enqueue, in}); e.dequeue != nil {
				out = max(out, in, e.earliest)
				order = append(order, placed{step(e.dequeue, e.enqueue.in.Value), out})
			}
		}
		if i < len(q.empties) {
			order, in = append(order, q.empties[i]), q.empties[i].at
		}
	}
	var held []string
	return replay(order, func(o *op) bool {
		head := ""
		if o.in.Do == "enqueue" {
			held = append(held, o.in.Value)
			return !o.refused()
		} else if len(held) > 0 {
			head, held = held[0], held[1:]
		}
		return o.out.Value == head
	})
}
