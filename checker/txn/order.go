package txn

import (
	"cmp"
	"slices"

	"schism/checker"
	"schism/sim"
)

// schedule is a search for a serial order of transactions on registers. It runs one transaction after the other, and
// goes back when none can follow. Each value is written once, so that a transaction may overwrite a value only if all
// others that read it have run. Then all reads are right.
type schedule struct {
	a *analysis
	// needs counts the edges to each node from nodes that have not run.
	needs []int32
	// ready has the transactions that have not run and whose needs are 0, and places the index of each in ready.
	ready, places []int32
	// left is the number of transactions that have not run.
	left int
	// uses has the reads and writes of each transaction.
	uses [][]use
	// current has the version of each register, and waiting the number of transactions that have yet to read each
	// version.
	current []int32
	waiting [][]int32
	// state is a hash of the transactions that have run and of current. No order leads from the states in failed to the
	// end.
	state  [2]sim.Digest
	failed map[[2]sim.Digest]bool
	steps  int
}

// use is a read of a register, a write, or both. A use without a read or without a write has the place none.
type use struct {
	object int32
	// read and written are places in register.versions.
	read, written int32
}

// unread is the place of all versions that nothing read.
const unread int32 = -2

// newSchedule returns the schedule in which no transaction has run.
func newSchedule(a *analysis) *schedule {
	s := &schedule{a: a, needs: make([]int32, a.graph.size), places: make([]int32, len(a.txns)),
		uses: make([][]use, len(a.txns)), current: make([]int32, len(a.registers)),
		waiting: make([][]int32, len(a.registers)), failed: make(map[[2]sim.Digest]bool)}
	for at := range a.registers {
		r, object := &a.registers[at], int32(at)
		s.waiting[at] = make([]int32, max(1, len(r.versions)))
		for place := range r.versions {
			for _, reader := range r.versions[place].readers {
				s.uses[reader] = append(s.uses[reader], use{object, int32(place), none})
				s.waiting[at][place]++
			}
		}
		for _, t := range r.writes {
			place, read := r.places[t.write]
			if !read {
				place = unread
			}
			uses := s.uses[t.txn]
			if last := len(uses) - 1; last >= 0 && uses[last].object == object {
				uses[last].written = place
			} else {
				s.uses[t.txn] = append(uses, use{object, none, place})
			}
		}
	}
	for i := range a.graph.edges {
		s.needs[a.graph.edges[i].to]++
	}
	var free []int32
	for node := range a.graph.size {
		if node < a.graph.txns && a.happened[node] {
			s.left++
		}
		if s.needs[node] == 0 {
			free = append(free, node)
		}
	}
	for _, node := range free {
		s.release(node)
	}
	return s
}

// release lets a node run that needs no others: a transaction when it is chosen, and a hub at once.
func (s *schedule) release(node int32) {
	if node >= s.a.graph.txns {
		s.releaseAfter(node)
	} else if s.a.happened[node] {
		s.places[node] = int32(len(s.ready))
		s.ready = append(s.ready, node)
	}
}

// releaseAfter removes the needs of a node that has run.
func (s *schedule) releaseAfter(node int32) {
	edges, _ := s.a.graph.edgesAt(node)
	for i := range edges {
		to := edges[i].to
		if s.needs[to]--; s.needs[to] == 0 {
			s.release(to)
		}
	}
}

// holdAfter is the opposite of releaseAfter.
func (s *schedule) holdAfter(node int32) {
	edges, _ := s.a.graph.edgesAt(node)
	for i := range edges {
		to := edges[i].to
		if s.needs[to]++; s.needs[to] > 1 {
			continue
		}
		if to >= s.a.graph.txns {
			s.holdAfter(to)
		} else {
			s.unready(to)
		}
	}
}

// unready removes a transaction from ready.
func (s *schedule) unready(txn int32) {
	last := s.ready[len(s.ready)-1]
	s.ready = s.ready[:len(s.ready)-1]
	if last != txn {
		s.ready[s.places[txn]], s.places[last] = last, s.places[txn]
	}
}

// toggle adds something to the hash of the state, or removes it.
func (s *schedule) toggle(kind, a, b int32, sign sim.Digest) {
	d := sim.Digest(kind).Mix(uint64(a)).Mix(uint64(uint32(b)))
	s.state[0] += sign * d
	s.state[1] += sign * d.Mix(1)
}

// run runs a transaction. It returns the versions that the transaction overwrote.
func (s *schedule) run(txn int32) (before []int32) {
	s.unready(txn)
	s.left--
	s.toggle(1, txn, 0, 1)
	for _, u := range s.uses[txn] {
		if u.read != none {
			s.waiting[u.object][u.read]--
		}
		if u.written != none {
			before = append(before, s.current[u.object])
			s.change(u.object, u.written)
		}
	}
	s.releaseAfter(txn)
	return before
}

// change sets the version of a register.
func (s *schedule) change(object, version int32) {
	s.toggle(2, object, s.current[object], ^sim.Digest(0))
	s.current[object] = version
	s.toggle(2, object, version, 1)
}

// undo is the opposite of run.
func (s *schedule) undo(txn int32, before []int32) {
	s.holdAfter(txn)
	for _, u := range s.uses[txn] {
		if u.read != none {
			s.waiting[u.object][u.read]++
		}
		if u.written != none {
			s.change(u.object, before[0])
			before = before[1:]
		}
	}
	s.toggle(1, txn, 0, ^sim.Digest(0))
	s.left++
	s.release(txn)
}

// choices returns the transactions that may run next. One that only reads can as well run at once. Of the others, those
// that returned first are tried first.
func (s *schedule) choices() []int32 {
	var all []int32
	for _, txn := range s.ready {
		s.steps++
		writes, allowed := false, true
		for _, u := range s.uses[txn] {
			if u.written == none {
				continue
			}
			writes = true
			if now := s.current[u.object]; now != unread {
				waiting := s.waiting[u.object][now]
				if u.read == now {
					waiting--
				}
				allowed = allowed && waiting == 0
			}
		}
		if !writes {
			return []int32{txn}
		}
		if allowed {
			all = append(all, txn)
		}
	}
	slices.SortFunc(all, func(i, j int32) int {
		return cmp.Or(cmp.Compare(s.a.txns[i].ReturnSeq, s.a.txns[j].ReturnSeq), cmp.Compare(i, j))
	})
	return all
}

// search reports whether there is a serial order. It is Unknown after limit steps.
func (s *schedule) search(limit int) checker.Verdict {
	type frame struct {
		txn     int32
		before  []int32
		choices []int32
	}
	stack := []frame{{txn: none, choices: s.choices()}}
	for s.left > 0 {
		top := &stack[len(stack)-1]
		if s.steps > limit || s.a.stop() {
			return checker.Unknown
		}
		if len(top.choices) > 0 {
			txn := top.choices[0]
			top.choices = top.choices[1:]
			before := s.run(txn)
			if s.failed[s.state] {
				s.undo(txn, before)
			} else {
				stack = append(stack, frame{txn, before, s.choices()})
			}
			continue
		}
		if top.txn == none {
			return checker.Invalid
		}
		s.failed[s.state] = true
		s.undo(top.txn, top.before)
		stack = stack[:len(stack)-1]
	}
	return checker.Valid
}
