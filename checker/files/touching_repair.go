package files

import (
	"slices"

	"schism/checker"
	"schism/checker/record"
)

// repairSteps is the number of steps that a judgement counts for each operation, in the bound of repair.
const repairSteps = 2

// precedence says that the operation with the index first returns before the one with the index second is called.
type precedence struct{ first, second int }

// repair looks for an order of the touches in which h is valid. It begins with that of instants, which it changes.
// Whenever a violation involves two operations that only this order separates, it lets them overlap, and tries again.
//
// That is a guess, and proves nothing if it fails. But it keeps the direct checks of queues, logs and sets in use,
// whose long histories are too much for the search.
func (o object) repair(j *job, h *record.History, instants []instant) (valid decision, ok bool) {
	instantOfReturn := make(map[int]*instant)
	for i := range instants {
		for _, t := range instants[i].touches {
			instantOfReturn[t.returned] = &instants[i]
		}
	}

	removed := make(map[precedence]bool) // each only once, since removing one may bring another back
	for range j.Steps / (repairSteps * len(h.Ops)) {
		a := arrange(h, instants, func(in *instant) []touch { return in.touches })
		a.joinSessions()
		d, err := a.decide(j, o.decide)
		if err == nil && d.Verdict == checker.Valid {
			return d, true
		}
		if j.stopped() {
			break
		}

		suspects := suspectsOf(&d, h, instantOfReturn)
		at := slices.IndexFunc(suspects, func(p precedence) bool {
			return !removed[p] && instantOfReturn[p.first].remove(p)
		})
		if at < 0 {
			break
		}
		removed[suspects[at]] = true
	}
	return decision{}, false
}

// suspectsOf returns the precedences on which a violation may rest, the likeliest first. Each begins with an operation
// of the core that returns in a touch.
func suspectsOf(d *decision, h *record.History, instantOfReturn map[int]*instant) []precedence {
	var core []int
	for i := range d.Core {
		core = append(core, indexOf(&d.Core[i], h.Ops))
	}

	var within, beyond []precedence
	for i, first := range core {
		in := instantOfReturn[first]
		if in == nil {
			continue
		}
		for _, t := range in.touches {
			for _, second := range t.called {
				if slices.Contains(core, second) {
					within = append(within, precedence{first, second})
				} else if i == d.Blocked { // it may show a write that was called too late to be in the core
					beyond = append(beyond, precedence{first, second})
				}
			}
		}
	}
	return append(within, beyond...)
}

// remove reorders the touches so that p does not hold. It returns false if p does not follow from their order, or if
// both operations have one caller. The first operation must return in a touch of in.
func (in *instant) remove(p precedence) bool {
	from := slices.IndexFunc(in.touches, func(t touch) bool { return t.returned == p.first })
	to := slices.IndexFunc(in.touches, func(t touch) bool { return slices.Contains(t.called, p.second) })
	if to <= from || in.touches[from].caller == in.touches[to].caller {
		return false
	}

	var moved, others []touch
	for _, t := range in.touches[from : to+1] {
		if t.caller == in.touches[to].caller {
			moved = append(moved, t)
		} else {
			others = append(others, t)
		}
	}
	copy(in.touches[from:], append(moved, others...))
	return true
}
