package stacks

import (
	"cmp"
	"slices"

	"schism/scenarios/internal/observe/programio"
	"schism/scenarios/programs/internal/guest/wire"
)

// This file follows long waits to their roots: from a lock to its holder, and from a channel to its receiver.

// Server describes a process at the end of a run. Its times are those of the program's clock.
type Server struct {
	wire.Goroutines
	// BornAt is the time of its start.
	BornAt, Now int64
	// HasFaults is set if a fault may be the reason for a wait on the network.
	HasFaults bool
	// IsStandard reports whether a file belongs to the standard library.
	IsStandard func(file string) bool
}

// Root is a goroutine that holds others up, or a cycle of such goroutines.
type Root struct {
	// At is the line that identifies the root. It does not depend on the goroutines that wait behind it.
	At Frame
	// Goroutines lists the numbers of the goroutines that are such a root, or lie on such a cycle.
	Goroutines []int64
	// The other fields are as in [programio.Hang].
	Aliases          []Frame
	Since, FeltSince int64
	Evidence, Weight programio.Evidence
	IsEndless        bool
	Remark           string
	Lines            []string
}

// search holds the waits of a server.
type search struct {
	*Server
	// healthy may be nil.
	healthy *Healthy
	waiters map[int64]*waiter
	// own lists the goroutines that are in the program's code, the oldest first.
	own   []*waiter
	graph Graph
}

// Roots returns the roots of the long waits in s, one for each line. healthy is nil if there is no healthy run.
func (s *Server) Roots(healthy *Healthy) (roots []Root) {
	q := newSearch(s, healthy)
	var all []Root
	for _, w := range q.own {
		if !q.waitsForAnother(w) {
			continue
		}
		if r := q.rootOf(w); r.Lines != nil {
			all = append(all, r)
		}
	}

	// Of two descriptions of one root, the longer one also has the lock that a blocked sender holds.
	slices.SortStableFunc(all, func(a, b Root) int {
		return cmp.Or(cmp.Compare(b.Evidence, a.Evidence), cmp.Compare(a.Since, b.Since),
			cmp.Compare(len(b.Lines), len(a.Lines)))
	})
	for _, r := range all {
		i := slices.IndexFunc(roots, func(other Root) bool { return Compare(r.At, other.At) == 0 })
		if i < 0 {
			roots = append(roots, r)
		} else {
			roots[i].absorb(r)
		}
	}
	return roots
}

// absorb merges a weaker root at the same line into r.
func (r *Root) absorb(other Root) {
	if other.Evidence.GivesPlace() {
		r.FeltSince = max(r.FeltSince, other.FeltSince)
	}
	r.Weight = max(r.Weight, other.Weight)
	for _, number := range other.Goroutines {
		if !slices.Contains(r.Goroutines, number) {
			r.Goroutines = append(r.Goroutines, number)
		}
	}
	for _, f := range other.Aliases {
		if !slices.Contains(r.Aliases, f) {
			r.Aliases = append(r.Aliases, f)
		}
	}
}

func newSearch(s *Server, healthy *Healthy) *search {
	q := &search{Server: s, healthy: healthy, waiters: map[int64]*waiter{}, graph: Graph{}}
	for _, g := range Parse(s.Stacks) {
		w := newWaiter(g, s.IsStandard)
		q.waiters[g.Number] = w
		if w.calls != nil {
			q.own = append(q.own, w)
		}
	}
	slices.SortFunc(q.own, func(a, b *waiter) int { return cmp.Compare(a.Number, b.Number) })

	for _, wait := range s.Waiters {
		if w := q.waiters[wait.Goroutine]; w != nil {
			w.wait = wait
			w.parent = q.waiters[w.Parent]
		}
	}

	for _, wait := range s.Waiters {
		if !wait.IsLong {
			continue
		}
		// The holder of a lock that was handed over is unknown.
		edges := slices.DeleteFunc(slices.Clone(wait.Holders), func(h wire.Holder) bool { return h.HandsOver })
		for _, h := range wait.Receivers {
			// A receiver that still works has only lost interest in the channel, as a leader does when it steps down.
			if r := q.waiters[h.Goroutine]; r == nil || r.isBlocked() {
				edges = append(edges, h)
			}
		}
		q.graph[wait.Goroutine] = edges
	}
	return q
}

// waitsForAnother reports whether w has long waited for a lock or for a receiver.
func (q *search) waitsForAnother(w *waiter) bool {
	return w.wait.IsLong && (w.wait.ForLock || len(q.graph[w.Number]) > 0 || w.sendsOnChannel() || w.sendsOnSocket())
}

// isNeeded reports whether w is a loop that healthy servers have, or the handler of a request. Other goroutines may
// have leaked without harm: many programs leave a sender behind after each timeout.
func (q *search) isNeeded(w *waiter) bool { return q.healthy.hasLoop(w) || w.isHandler() }

// link is a step along the graph.
type link struct {
	wire.Holder
	// from waits for to, which is nil if it has ended.
	from, to *waiter
}

// rootOf follows the graph from w. The result has no lines if the simulation itself holds the root up.
func (q *search) rootOf(w *waiter) Root {
	path, hasCycle := q.graph.Find(w.Number, func(_ int64, closesCycle bool) bool { return closesCycle })
	if !hasCycle {
		path, _ = q.graph.Find(w.Number, func(number int64, _ bool) bool { return len(q.graph[number]) == 0 })
	}

	var links []link
	end := w
	for _, h := range path {
		if end == nil { // the report was too large, and lacks this stack
			return Root{}
		}
		links = append(links, link{Holder: h, from: end, to: q.waiters[h.Goroutine]})
		end = q.waiters[h.Goroutine]
	}

	r := Root{At: w.calls[0], Since: w.wait.Since, Evidence: programio.BlockedAlone, Lines: []string{w.String()},
		Goroutines: []int64{w.Number}}
	switch {
	case hasCycle:
		first := slices.IndexFunc(links, func(l link) bool { return l.from == end })
		r = rootOfCycle(links[first:], w.calls[0])
	case links != nil:
		r = q.rootOfChain(links)
	case w.isInKernel() && q.HasFaults: // a send to an isolated server may block by design
		r.Evidence = programio.MayBeHarmless
	}
	q.weigh(&r, w, links)
	return r
}

// weigh completes the evidence for the root r, to which the links lead from w.
func (q *search) weigh(r *Root, w *waiter, links []link) {
	r.FeltSince = r.Since
	if q.isNeeded(w) {
		r.FeltSince = max(r.Since, w.wait.Since)
	}
	if w.isHandler() && r.Evidence == programio.HoldsOthersUp {
		r.Evidence = programio.HoldsUpRequests
	}
	r.Weight = r.Evidence
	r.Aliases = append(r.Aliases, r.At)

	if !q.isSignOfHang(r, w, links) {
		r.Evidence = programio.NoEvidence
		// A finding for a real hang at the line of another lone sender must not match a leak.
		if links == nil && w.Number != mainGoroutine && w.Parent != mainGoroutine && !w.isHandler() {
			r.Aliases = nil
		}
	}
	if r.Evidence == programio.MayBeHarmless {
		r.Remark = programio.Harmless
	}
}

// isSignOfHang reports whether a report may show the root r because of w.
func (q *search) isSignOfHang(r *Root, w *waiter, links []link) bool {
	switch {
	case links == nil && w.isHandler():
		return !q.healthy.hasWait(w)
	case links == nil:
		return q.healthy.hasLoop(w) && !q.healthy.hasWait(w) && !q.mayBeIdleSender(w)
	case w.wait.ForLock:
		return r.IsEndless || !q.healthy.provesIdle(w)
	case q.healthy.hasWait(w): // a loop that offers a value to anybody outlives its receivers
		return false
	}
	receiver := links[0].to
	return q.isNeeded(w) || receiver != nil && q.healthy.hasLoop(receiver) && !q.healthy.hasWait(receiver)
}

// mayBeIdleSender reports whether the healthy run leaves open that the loop w normally waits in a send. A generator of
// IDs may have moved to another line, and a bucket of tokens may take longer to fill than that run has lasted.
func (q *search) mayBeIdleSender(w *waiter) bool {
	job, _ := q.healthy.jobOf(w)
	isBeyondHealthyRun := w.wait.Since-q.BornAt+wire.LongWait > q.healthy.age
	return w.sendsOnChannel() && (q.healthy.senders[job] || isBeyondHealthyRun)
}

// rootOfCycle returns the root for goroutines that wait for each other. If the cycle lies wholly in the standard
// library, the root is at the line outside.
func rootOfCycle(links []link, outside Frame) Root {
	r := Root{At: outside, Evidence: programio.HoldsOthersUp}
	first := -1
	hasOnlyLocks := true
	for i, l := range links {
		r.Since = max(r.Since, l.to.wait.Since)
		hasOnlyLocks = hasOnlyLocks && l.from.wait.ForLock
		if l.to.calls != nil && (first < 0 || Compare(l.to.calls[0], r.At) < 0) {
			first = i
			r.At = l.to.calls[0]
		}
	}

	// A goroutine that wants its own lock waits in a getter that many functions call, or has forgotten to unlock, and
	// waits at whichever line came next. The mistake is in the function that took the lock.
	if len(links) == 1 && hasOnlyLocks {
		l := links[0]
		call, _ := l.to.callIn(l.Call.Function)
		r.At = cmp.Or(call, Frame(l.Call), r.At)
	}
	r.IsEndless = hasOnlyLocks

	for i := range links {
		l := links[(max(first, 0)+i)%len(links)]
		r.Lines = append(r.Lines, l.lines()...)
		r.Goroutines = append(r.Goroutines, l.Goroutine)
	}
	if hasOnlyLocks {
		r.Lines = append(r.Lines, "this is a deadlock")
	} else { // another receiver, or another case of a select, could still end them
		r.Lines = append(r.Lines, "these waits form a cycle")
	}
	return r
}

// rootOfChain returns the root for links that end in a goroutine which waits for no other.
func (q *search) rootOfChain(links []link) Root {
	last := links[len(links)-1]
	end := last.to
	if end != nil && end.IsDelayed() && end.wait.IsLong {
		return Root{}
	}

	r := Root{At: cmp.Or(Frame(last.Call), links[0].from.calls[0]), Since: cmp.Or(last.Since, last.from.wait.Since),
		Evidence: programio.HoldsOthersUp, IsEndless: last.from.wait.ForLock && last.hasReturned(),
		Goroutines: []int64{last.Goroutine}}
	if q.mayBeHarmless(links) {
		r.Evidence = programio.MayBeHarmless
	}

	// The line of a holder that still runs, such as a loop of retries, would differ from run to run. That of a loop
	// whose function has returned with the lock is the one at which it is idle.
	if end != nil && end.isBlocked() && (!last.from.wait.ForLock || end.IsIn(last.Call.Function)) {
		r.Aliases = []Frame{end.calls[0]}
		if !q.healthy.provesIdle(end) { // otherwise the loop has forgotten to unlock, or to receive
			r.At = end.calls[0]
			r.Since = end.wait.Since
		}
	}

	const maxLinks = 3
	for _, l := range slices.Backward(links[max(0, len(links)-maxLinks):]) {
		r.Lines = append(r.Lines, l.lines()...)
	}
	return r
}

// mayBeHarmless reports whether a correct server could have a chain of waits.
func (q *search) mayBeHarmless(links []link) bool {
	last := links[len(links)-1]
	first := links[0].from
	switch {
	case last.hasReturned():
		return false
	case !last.to.isBlocked(): // background jobs may take turns, and a queue may be long but moving
		return !first.isHandler() || q.Now-last.Since <= wire.LongWait
	}
	// Many servers dial a peer under a lock, behind which their calls queue for as long as that peer is down.
	return last.to.isInKernel() && q.HasFaults && !q.isNeeded(first)
}

// hasReturned reports whether the goroutine has left the program's code, as the handler of a request does at its end.
func (l link) hasReturned() bool { return l.to == nil || l.to.calls == nil && l.Call.File != "" }

// lines describes the goroutine to which l leads, and the reason for which the other one waits for it.
func (l link) lines() []string {
	const inLibrary = "a line of the standard library"
	own := cmp.Or(Frame(l.Call).Place(), inLibrary)
	wanted := inLibrary
	if l.from.calls != nil {
		wanted = l.from.calls[0].Place()
	}

	subject := "a goroutine waits in the standard library"
	if l.hasReturned() {
		subject = "a goroutine has returned"
	} else if l.to.calls != nil {
		subject = l.to.String()
	}

	reason := "  and holds the lock that it took at " + own + ", which is wanted at " + wanted
	if !l.from.wait.ForLock {
		reason = "  and no longer receives at " + own + ", while a sender waits at " + wanted
	} else if l.Reads {
		reason = "  and holds the read lock that it took at " + own + ", which holds up " + wanted
	}
	return []string{subject, reason}
}
