package files

import (
	"cmp"
	"slices"
	"sort"

	"schism/checker"
	"schism/checker/record"
	"schism/sim"
)

// A client's operation touches the one before it if it is called at the very time of that one's return. The two are
// ordered, but each is concurrent with the operations of other clients at that time. No single order of events says
// that if two clients touch at once:
//
//	a  |--a1--|--a2--|      If a1 returns before b1 does, then a1 precedes b2.
//	b  |--b1--|--b2--|      Otherwise b1 precedes a2. The file shows neither.
//
// The search of package checker takes the order of each client as a constraint. But it handles all keys at once, and
// has no shortcuts. So decideInOrder first gives the fast judges orders of events that can prove one of the verdicts.

// localReads is the one level of package model that needs a search, and cannot search with the order of the clients.
const localReads = "local-reads"

// needsFinerClock is the reason of an unknown verdict if a judge cannot search with the order of the clients.
const needsFinerClock = "the verdict may depend on the order of events that have equal times; use a finer clock"

// touch is a return, with the calls that the same caller made next and at the same time. All but the last of these
// have unknown outcomes. The numbers are indexes of operations.
type touch struct {
	caller, returned int
	called           []int
}

// instant holds the events at a time with touches.
type instant struct {
	// events lists them in the order of the history, in which all calls precede all returns.
	events []event
	// touches keeps the order of each caller.
	touches []touch
}

// event is the call or the return of the operation with an index.
type event struct {
	op       int
	isReturn bool
}

// seqIn returns the number of e in ops.
func (e event) seqIn(ops []sim.Op) *uint64 {
	if e.isReturn {
		return &ops[e.op].ReturnSeq
	}
	return &ops[e.op].CallSeq
}

// decideInOrder judges a history in which the order of each client binds.
func (o object) decideInOrder(j *job, h *record.History) (decision, error) {
	if h.Callers == nil {
		return o.decide(j, h)
	}
	instants := instantsOf(h)
	contested := contestedCallers(instants)

	// A possible order of all events proves a history valid. Programs mostly write a line at each return, or sort their
	// lines by the calls, so the lines suggest two such orders. If callers never touch at once, there is only one.
	byReturns := func(t touch) int { return h.Lines[t.returned] }
	byCalls := func(t touch) int { return h.Lines[t.called[0]] }
	for _, line := range []func(touch) int{byReturns, byCalls} {
		a := arrange(h, instants, func(in *instant) []touch { return in.sortedBy(line) })
		a.joinSessions()
		d, err := a.decide(j, o.decide)
		if err != nil || d.Verdict == checker.Valid || len(contested) == 0 {
			return d, err
		}
	}

	// The touches of one caller order nothing that the file does not show, so a violation with them alone is certain.
	// The levels without a search compare each operation with those before and after it, and need no more than this.
	for _, caller := range contested {
		a := arrange(h, instants, func(in *instant) []touch { return in.ofOneCaller(caller) })
		d, err := a.decide(j, o.decide)
		if err != nil || d.Verdict != checker.Valid {
			return d, err
		}
		if j.stopped() {
			return decision{Report: checker.NotTold(d.Check, needsFinerClock)}, nil
		}
	}
	if d, ok := o.repair(j, h, instants); ok {
		return d, nil
	}
	return o.decide(j, h)
}

// withCertainOrder returns h with the touches of one caller at each time in the order of its events.
func withCertainOrder(h *record.History) *record.History {
	if h.Callers == nil {
		return h
	}
	return &arrange(h, instantsOf(h), func(in *instant) []touch { return in.ofOneCaller(0) }).History
}

// instantsOf returns the times of h that have touches.
func instantsOf(h *record.History) (instants []instant) {
	called := make([][]int, len(h.Ops))
	answered := make(map[int]int) // the last operation of each caller that has a return
	events := make([]event, 0, 2*len(h.Ops))
	for i := range h.Ops {
		if last, ok := answered[h.Callers[i]]; ok && h.Ops[last].ReturnSeq > h.Ops[i].CallSeq {
			called[last] = append(called[last], i)
		}
		events = append(events, event{op: i})
		if h.Ops[i].Outcome != sim.Unknown {
			answered[h.Callers[i]] = i
			events = append(events, event{op: i, isReturn: true})
		}
	}
	slices.SortFunc(events, func(a, b event) int { return cmp.Compare(*a.seqIn(h.Ops), *b.seqIn(h.Ops)) })

	// A run of calls with the run of returns after it has at most one time with both. The other calls come earlier and
	// the other returns later, which is also where arrange leaves them.
	var in instant
	for i, e := range events {
		in.events = append(in.events, e)
		if e.isReturn && called[e.op] != nil {
			in.touches = append(in.touches, touch{h.Callers[e.op], e.op, called[e.op]})
		}
		if isLast := i+1 == len(events) || e.isReturn && !events[i+1].isReturn; !isLast {
			continue
		}
		if in.touches != nil {
			instants = append(instants, in)
		}
		in = instant{}
	}
	return instants
}

// contestedCallers returns the callers that touch at the same time as another one does.
func contestedCallers(instants []instant) (callers []int) {
	for _, in := range instants {
		if slices.ContainsFunc(in.touches, func(t touch) bool { return t.caller != in.touches[0].caller }) {
			for _, t := range in.touches {
				callers = append(callers, t.caller)
			}
		}
	}
	slices.Sort(callers)
	return slices.Compact(callers)
}

// sortedBy returns all touches. The callers take turns in the order of the lines, but each keeps its own order.
func (in *instant) sortedBy(line func(touch) int) []touch {
	waiting := make(map[int][]touch)
	for _, t := range in.touches {
		waiting[t.caller] = append(waiting[t.caller], t)
	}
	turns := slices.Clone(in.touches)
	slices.SortStableFunc(turns, func(a, b touch) int { return line(a) - line(b) })
	for i, t := range turns {
		turns[i] = waiting[t.caller][0]
		waiting[t.caller] = waiting[t.caller][1:]
	}
	return turns
}

// ofOneCaller returns the touches of a caller, or those of the first caller if it has none.
func (in *instant) ofOneCaller(caller int) []touch {
	if !slices.ContainsFunc(in.touches, func(t touch) bool { return t.caller == caller }) {
		caller = in.touches[0].caller
	}
	return slices.DeleteFunc(slices.Clone(in.touches), func(t touch) bool { return t.caller != caller })
}

// orderWith returns the events of in with the given touches in their order. The other calls come before them, and the
// other returns after them, so that these operations stay concurrent with all at this time.
func (in *instant) orderWith(touches []touch) []event {
	var middle []event
	isMoved := make(map[event]bool)
	for _, t := range touches {
		middle = append(middle, event{op: t.returned, isReturn: true})
		for _, op := range t.called {
			middle = append(middle, event{op: op})
		}
	}
	for _, e := range middle {
		isMoved[e] = true
	}

	others := slices.DeleteFunc(slices.Clone(in.events), func(e event) bool { return isMoved[e] })
	calls := sort.Search(len(others), func(i int) bool { return others[i].isReturn })
	return slices.Insert(others, calls, middle...)
}

// arrangement is a history with another order of the events that have equal times. It has only Ops and Sessions.
type arrangement struct {
	record.History
	original *record.History
	// indexes holds the index that each operation has in original.
	indexes []int
}

// arrange returns h with the chosen touches of each instant in the order of its events.
func arrange(h *record.History, instants []instant, choose func(*instant) []touch) *arrangement {
	ops := slices.Clone(h.Ops)
	for i := range instants {
		in := &instants[i]
		for k, e := range in.orderWith(choose(in)) {
			*e.seqIn(ops) = *in.events[k].seqIn(h.Ops)
		}
	}

	a := &arrangement{original: h, indexes: make([]int, len(ops))}
	for i := range a.indexes {
		a.indexes[i] = i
	}
	slices.SortFunc(a.indexes, func(i, k int) int { return cmp.Compare(ops[i].CallSeq, ops[k].CallSeq) })
	a.Ops = make([]sim.Op, len(ops))
	a.Sessions = make([]int, len(ops))
	for at, i := range a.indexes {
		a.Ops[at] = ops[i]
		a.Sessions[at] = h.Sessions[i]
	}
	return a
}

// joinSessions makes each session one process. All touches must have been chosen, so that no session overlaps itself.
func (a *arrangement) joinSessions() {
	for i := range a.Ops {
		a.Ops[i].Process = a.Sessions[i]
	}
	a.Sessions = nil
}

// decide judges a, and gives the operations of the core the calls and returns that they have in the original.
func (a *arrangement) decide(j *job, decide decider) (decision, error) {
	d, err := decide(j, &a.History)
	for i := range d.Core {
		op := &d.Core[i]
		original := &a.original.Ops[a.indexes[indexOf(op, a.Ops)]]
		op.CallSeq = original.CallSeq
		if op.ReturnSeq != sim.StillOpen {
			op.ReturnSeq = original.ReturnSeq
		}
	}
	return d, err
}
