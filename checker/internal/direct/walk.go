package direct

import (
	"math"
	"slices"
	"sort"

	"schism/sim"
)

// object is a data type whose state changes in place, so that a step costs no copy.
type object interface {
	// apply performs o if the state allows its reply, and reports whether it does. undo reverts the last apply.
	apply(o *op) bool
	undo(o *op)
	hash() sim.Digest
	// missed reports whether no later state can allow the reply of o.
	missed(o *op) bool
	// helps reports whether the operation lost, whose outcome is unknown, may lead to a state that allows o.
	helps(lost, o *op) bool
}

// narrower is an object that can tell which operations with unknown outcomes are worth trying.
type narrower interface {
	// narrow returns those of spare that may let one of blocked take effect, together with others of spare and open.
	// steps is the cost of the answer.
	narrow(spare, open, blocked []*op) (useful []*op, steps int)
}

// walk is a depth-first search for a witness. It takes reads as early as possible, changes in the order of their
// returns, and operations with unknown outcomes only where a reply needs them.
type walk struct {
	*part
	object object
	// next and previous link the operations with replies that have not taken effect, by id. The id len(ops) is the
	// head.
	next, previous []int
	reads, lost    []*op
	taken          []bool
	// horizon is the number of reads within which an operation with an unknown outcome must take effect, if ever.
	horizon int
	// done is a hash of the operations with replies that have taken effect. failed holds hashes of dead ends.
	done   sim.Digest
	failed map[sim.Digest]bool
	steps  int
	// furthest holds the latest operation whose reply a state did not allow, and the operations that were open then.
	furthest []*op
}

const (
	// walkSteps is the number of steps for each operation that a walk has beside a tenth of the budget.
	walkSteps = 100
	// shortPart is the size up to which a violation is left to the general search, which explains it better.
	shortPart = 200
)

// walking returns the check that searches for a witness on a new object. It refutes parts that are longer than short
// and have no unknown outcomes, because for them the walk is exhaustive.
func walking(newObject func() object, short int) Check {
	return func(p *part) finding {
		for _, horizon := range []int{8, 64, math.MaxInt} {
			w := newWalk(p, newObject(), horizon)
			switch found, exhausted := w.run(); {
			case found:
				return valid
			case len(w.lost) == 0 && exhausted && len(p.ops) > short:
				return violation(w.furthest,
					"no order of the operations before it and beside it allows all their replies")
			case len(w.lost) == 0 || horizon > len(w.reads):
				return finding{}
			}
		}
		return finding{}
	}
}

func newWalk(p *part, state object, horizon int) *walk {
	head := len(p.ops)
	w := &walk{part: p, object: state, horizon: horizon, next: make([]int, head+1), previous: make([]int, head+1),
		taken: make([]bool, head), failed: make(map[sim.Digest]bool)}
	last := head
	for id, o := range p.ops {
		if o.out == nil {
			w.lost = append(w.lost, o)
			continue
		}
		if o.isRead() || o.out.Value != "" {
			w.reads = append(w.reads, o)
		}
		w.next[last], w.previous[id], last = id, last, id
	}
	w.next[last], w.previous[head] = head, last
	return w
}

// fork is a point of the walk.
type fork struct {
	// last is the operation that led here, and choices holds those that have yet to be tried next.
	last    *op
	choices []*op
	hash    sim.Digest
}

// run reports whether there is a witness, and if not, whether all choices were tried.
func (w *walk) run() (found, exhausted bool) {
	head, limit := len(w.ops), w.budget/10+walkSteps*len(w.ops)
	for stack := []fork{w.fork(nil)}; w.next[head] != head; {
		switch top := &stack[len(stack)-1]; {
		case w.steps > limit || w.stop != nil && w.stop():
			return false, false
		case len(top.choices) > 0:
			o := top.choices[0]
			if top.choices = top.choices[1:]; w.object.apply(o) {
				w.toggle(o)
				stack = append(stack, w.fork(o))
			}
		case top.last == nil:
			return false, true
		default:
			w.failed[top.hash] = true
			w.object.undo(top.last)
			w.toggle(top.last)
			stack = stack[:len(stack)-1]
		}
	}
	return true, false
}

// mark returns the hash of an operation.
func mark(o *op) sim.Digest { return sim.Digest(1).Mix(uint64(o.id)).Mix(o.call) }

// toggle marks o as taken, or reverts that for the last such operation.
func (w *walk) toggle(o *op) {
	if w.taken[o.id] = !w.taken[o.id]; o.out == nil {
		return
	}
	w.done ^= mark(o)
	if before, after := w.previous[o.id], w.next[o.id]; w.taken[o.id] {
		w.next[before], w.previous[after] = after, before
	} else {
		w.next[before], w.previous[after] = o.id, o.id
	}
}

// fork returns the current point of the walk.
func (w *walk) fork(last *op) fork {
	var open []*op
	deadline := uint64(never)
	for id := w.next[len(w.ops)]; id < len(w.ops) && w.ops[id].call < deadline; id = w.next[id] {
		open, deadline = append(open, w.ops[id]), min(deadline, w.ops[id].ret)
	}
	if len(open) == 0 {
		return fork{}
	}
	f := fork{last: last, hash: w.done ^ w.object.hash()}
	spare := w.spare(open[0].call, deadline)
	for _, o := range spare {
		f.hash ^= mark(o)
	}
	if w.steps += len(open) + len(spare)/16; !w.failed[f.hash] {
		f.choices = w.choices(byReturn(open), spare)
	}
	return f
}

// spare returns the operations with unknown outcomes that may take effect between the times now and deadline.
func (w *walk) spare(now, deadline uint64) []*op {
	calledBefore := func(ops []*op, at uint64) int {
		return sort.Search(len(ops), func(i int) bool { return ops[i].call >= at })
	}
	lost := w.lost[:calledBefore(w.lost, deadline)]
	if len(lost) == 0 {
		return nil
	}
	if read := calledBefore(w.reads, now) - w.horizon; read >= 0 {
		lost = lost[calledBefore(lost, w.reads[read].call):]
	}
	return filter(lost, func(o *op) bool { return !w.taken[o.id] })
}

// choices returns the operations that are worth taking next. Of equal changes, the most urgent one stands for all.
func (w *walk) choices(open, spare []*op) (choices []*op) {
	var blocked []*op
	for _, o := range open {
		if !w.object.apply(o) {
			blocked = append(blocked, o)
			continue
		}
		if w.object.undo(o); o.isRead() || o.refused() {
			return []*op{o}
		}
		choices = appendDistinct(choices, o)
	}
	if len(blocked) > 0 && (w.furthest == nil || blocked[0].ret > w.furthest[0].ret) {
		w.furthest = append(blocked[:1:1], open...)
	}
	if slices.ContainsFunc(blocked, w.object.missed) {
		return nil
	}
	if n, ok := w.object.(narrower); ok {
		var steps int
		spare, steps = n.narrow(spare, open, blocked)
		w.steps += steps
	}
	for _, lost := range spare {
		if slices.ContainsFunc(blocked, func(o *op) bool { return w.object.helps(lost, o) }) {
			choices = appendDistinct(choices, lost)
		}
	}
	return choices
}

// appendDistinct appends o to choices, unless one of them is the same change.
func appendDistinct(choices []*op, o *op) []*op {
	for _, c := range choices {
		if c.in.Value == o.in.Value && c.in.Do == o.in.Do && c.in.From == o.in.From && c.in.To == o.in.To &&
			(o.out == nil) == (c.out == nil) && (o.out == nil || c.out.Value == o.out.Value) {
			return choices
		}
	}
	return append(choices, o)
}
