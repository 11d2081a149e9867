package checker

import (
	"cmp"
	"fmt"
	"time"

	"schism/sim"
	"schism/sim/printable"
)

// LivenessCheck is the name of the reports of [Liveness].
const LivenessCheck = "liveness"

// Liveness is an observer that ends a run which was healed and does not come back in time. The system is
// whole from the event on at which all nodes run, none is paused, no link between a server and another node is
// cut, and nothing is impaired ([sim.View.Impaired]), until the next fault that changes this; the checks begin anew
// each time. What ends by itself, such as a clog, is noticed to be over at the next fault, crash or start only. The
// obligations, by the IDs of their violations:
//
//	liveness-leader    there is no leader within Bounds.Leader
//	liveness-answer    an operation is not answered within Bounds.Answer
//	liveness-converge  logs and states are not equal within Bounds.Converge, a membership is left half changed, or a
//	                   log keeps more than Bounds.Log or Bounds.Growth;
//	                   a server that gets the state of another one in parts has that time for the next part;
//	                   if the system writes by itself, entries that were committed that long ago are missing somewhere
//	liveness-reigns    more than Bounds.Reigns reigns begin
//
// If the system is never whole, or not for long enough, [Liveness.Report] returns Unknown with the reason.
type Liveness struct {
	adapt  Adapter
	bounds Bounds
	mode   deadlineMode
	after  sim.Time

	ledger   *Ledger
	promises struct{ leader, answer, converge, reigns promise }
	// election, convergence and stability are the obligations to have a leader, equal members and few reigns.
	election, convergence, stability obligation

	// writes says which inputs are writes; nil if none is asked for. wrote says that one was answered that was called
	// since the heal.
	writes func(input any) bool
	wrote  bool
	// lastWrite is the last write that has failed since the heal, unless one has succeeded after it.
	lastWrite failedWrite
	// postponed is set if the heal counts from a later time than clients know of: they may have made all their writes.
	postponed bool

	// disrupts reports whether an operation is a fault of its own; nil if none is.
	disrupts func(input any) bool

	// membership returns the membership in force; nil if all servers are members.
	membership func() Membership
	// blocking is the argument of BoundBy, or nil. blocked is its result while that excuses the system.
	blocking func(survivors ServerSet) string
	blocked  string
	// core holds the servers of which anything is asked. dead are those that never come back.
	core, dead ServerSet

	// whole says that the system is whole, since the time healed.
	whole  bool
	healed sim.Time
	// delayed is the end of the work that faults have delayed. awaitsWork is set from the heal until then.
	delayed    sim.Time
	awaitsWork bool
	// awaitsStop is set if a server was shutting down when whole was last computed.
	awaitsStop bool
	// begun says that healed has come. led says that a leader of the highest reign has been seen since, first at
	// ledAt; reign is the highest reign at healed, highest the highest now.
	begun, led     bool
	ledAt          sim.Time
	reign, highest sim.Reign
	// actions counts the actions of an operator that have been open since healed. Each may begin a reign.
	actions sim.Reign
	// leads is set if the highest reign has a leader. changed is the time at which either was last seen to change.
	leads   bool
	changed sim.Time
	// waiting is the call of each client's open operation.
	waiting []waiting
	// returned is the time at which an operation last returned. settled is set if all servers have been equal since.
	returned sim.Time
	settled  bool
	// goal is the highest committed position at the time aimedAt, when no operation was open: every server must reach
	// it. Both are set only if aimed is.
	goal    Position
	aimedAt sim.Time
	aimed   bool
	// received is the most that each server had got of the state of another one.
	received []received
	// compactions holds the last compaction of each server, for Bounds.Growth.
	compactions []compaction
	// next is the time of the next check.
	next sim.Time
}

// NewLiveness returns an observer with the given bounds. It takes the system for whole only from the time
// after on: when that is over which ends by itself and cannot be seen, such as a wall clock that is slewed, or
// messages that a clog has delayed.
func NewLiveness(adapt Adapter, bounds Bounds, after sim.Time) *Liveness {
	l := &Liveness{adapt: adapt, bounds: bounds}
	l.Reset(after)
	return l
}

// NeedsWrite makes l ask for a write since the heal that was answered, where writes says which inputs are writes: a
// system to which nobody writes any more does not show that it could. Whoever does not write is not to be told.
func (l *Liveness) NeedsWrite(writes func(input any) bool) { l.writes = writes }

// DisruptedBy makes l treat the operations that disrupts selects as faults, which last from their call to their return.
// An example is an operator's request to remove the leader. disrupts may be nil.
func (l *Liveness) DisruptedBy(disrupts func(input any) bool) { l.disrupts = disrupts }

// Among limits the checks to the servers of the current membership, such as [SplitBrain.Membership]. A removed server
// need not learn of later changes, and its reign does not count. The system must also leave a joint membership in time.
func (l *Liveness) Among(membership func() Membership) { l.membership = membership }

// BoundBy makes l ask for no progress while the surviving servers are bound by a membership of which they are no
// quorum. blocking names that membership, as [SplitBrain.Blocking] does. BoundBy is exported for schism's own packages
// only.
func (l *Liveness) BoundBy(blocking func(survivors ServerSet) string) { l.blocking = blocking }

// reviewMemberships updates l.blocked. The next leader may still remove an uncommitted membership, so it counts only
// once that leader is due.
func (l *Liveness) reviewMemberships(v liveView) {
	isDue := l.whole && v.Now() >= l.healed.Add(l.promises.leader.patience)
	if l.blocking == nil || !isDue && l.blocked == "" {
		return
	}
	if blocked := l.blocking(l.core); blocked != l.blocked {
		l.blocked = blocked
		l.heal(v)
	}
}

// Reset makes l ready for another run, with another time from which the system may be whole.
func (l *Liveness) Reset(after sim.Time) {
	clear(l.waiting)
	clear(l.received)
	*l = Liveness{adapt: l.adapt, bounds: l.bounds, after: after, writes: l.writes, membership: l.membership,
		blocking: l.blocking,
		waiting:  l.waiting[:0], received: l.received, compactions: l.compactions, core: AllServers}
	b, p := &l.bounds, &l.promises
	l.mode = modeOf(b.Baseline)
	terms := func(id string, assumes assumption, bound time.Duration) promise {
		return promise{id: id, assumes: assumes, mode: l.mode, baseline: b.Baseline, patience: bound,
			horizon: 5 * max(b.Leader, b.Answer, b.Converge)}
	}
	p.leader = terms("liveness-leader", timely, max(0, b.Leader-1))
	p.answer = terms("liveness-answer", timely, b.Answer)
	p.converge = terms("liveness-converge", healthy, b.Converge)
	p.reigns = terms("liveness-reigns", healthy, 0)
	p.reigns.lasting = true
	l.join(new(Ledger))
}

// MoveHeal replaces the argument of Reset by an earlier time, which has not yet come. A fault must happen at that time,
// so that l observes it. MoveHeal is exported for schism's own packages only.
func (l *Liveness) MoveHeal(after sim.Time) {
	l.after = after
	if l.whole {
		l.healed = after
		l.next = after
	}
}

// join makes ledger the ledger of l.
func (l *Liveness) join(ledger *Ledger) {
	p := &l.promises
	l.ledger, ledger.adapt = ledger, l.adapt
	ledger.promises = append(ledger.promises, &p.leader, &p.answer, &p.converge, &p.reigns)
	ledger.polls = append(ledger.polls, func(v sim.View) { l.pollConvergence(v) })
}

// Core makes l, until it is reset, require something of some servers only, and call the system whole when these and the
// clients are: the others have failed for good. Who asks them first waits in vain, so that an answer may take so much
// longer.
func (l *Liveness) Core(core ServerSet, longer time.Duration) {
	l.core = core &^ l.dead
	l.promises.answer.patience = l.bounds.Answer + longer
}

// liveView is the part of [sim.View] that the checks of progress use.
type liveView interface {
	Now() sim.Time
	Servers() []sim.NodeID
	Clients() []sim.NodeID
	Machine(n sim.NodeID) sim.Machine
	Dead(n sim.NodeID) bool
	Paused(n sim.NodeID) bool
	IsCut(from, to sim.NodeID) bool
	Impaired() string
	Seq() uint64
	Revisit(n sim.NodeID)
	OtherEnd(n sim.NodeID, c sim.ChanID) sim.NodeID
	Condition(n sim.NodeID) sim.Condition
	LinkCondition(from, to sim.NodeID) sim.Condition
	Timeliness(nodes ...sim.NodeID) sim.Timeliness
}

// Observe implements [sim.Observer].
func (l *Liveness) Observe(v sim.View, st *sim.StepInfo) error {
	if found := l.observe(v, st); found != nil { // a nil *Violation must not become a non-nil error
		return found
	}
	topics := sim.TopicClient
	if l.bounds.Growth > 0 {
		topics |= sim.TopicDisk
	}
	if l.election.open || l.blocked != "" {
		topics |= sim.TopicServer
	}
	if v.Subscribe(l, topics); l.whole {
		v.RevisitAt(l.next)
	}
	return nil
}

func (l *Liveness) observe(v liveView, st *sim.StepInfo) *sim.Violation {
	if l.bounds.Growth > 0 && (st.Event.Kind == sim.Synced || st.Event.Kind == sim.Start) && !st.Node.IsClient() {
		l.recordCompaction(v, st)
	}
	if l.awaitsStop && !hasStoppingServer(v) { // the program of a removed server ends without any event
		l.heal(v)
	}
	if l.core != AllServers {
		l.reviewMemberships(v)
	}
	switch {
	case st.Event.Kind >= sim.Crashed || st.Event.Kind == sim.Start:
		l.heal(v)
		if st.Node.IsClient() {
			w := &l.waiting[st.Node.Number()-1]
			w.pending = false
			l.ledger.waive(&w.obligation, waivedFault)
			if found := l.client(v, st); found != nil {
				return found
			}
		}
	case st.Node.IsClient() && len(st.Effects) > 0:
		if found := l.client(v, st); found != nil {
			return found
		}
	case l.election.open && !st.Node.IsClient():
		l.lookForLeader(v)
	}
	if !l.whole || st.At < l.next {
		return nil
	}
	return l.due(v, st.At)
}

// heal finds out whether the system is whole now.
func (l *Liveness) heal(v liveView) {
	for len(l.waiting) < len(v.Clients()) {
		l.waiting = append(l.waiting, waiting{})
	}
	l.excludeDead(v)
	was := l.whole
	l.whole = l.unhealthy(v) == ""
	l.awaitsStop = !l.whole && hasStoppingServer(v)
	if was && !l.whole {
		for i := range l.waiting {
			l.ledger.waive(&l.waiting[i].obligation, waivedFault)
		}
		for _, o := range [...]*obligation{&l.election, &l.convergence, &l.stability} {
			l.ledger.waive(o, waivedFault)
		}
	}
	if !l.whole {
		return
	}

	// This can change while the system stays whole: a server that crashes forever takes its delayed work with it.
	l.delayed = max(delayedUntil(v, l.core.of(v.Servers())...), delayedUntil(v, v.Clients()...))
	l.awaitsWork = l.delayed > max(v.Now(), l.after)
	if was {
		return
	}
	l.healed, l.begun, l.led, l.settled = max(v.Now(), l.after), false, false, false
	l.wrote, l.aimed, l.postponed = false, false, false
	l.lastWrite = failedWrite{}
	l.next = l.healed
}

// excludeDead takes the servers out of the core that have crashed and never start again. Those that have been
// replaced since come back: a replacement may lead or be part of a quorum, so the checks must see it like any other.
func (l *Liveness) excludeDead(v liveView) {
	var dead ServerSet
	for i, n := range v.Servers() {
		if i < MaxServers && v.Dead(n) {
			dead |= 1 << i
		}
	}

	l.core = (l.core | l.dead) &^ dead
	l.dead = dead
	l.election.servers, l.convergence.servers, l.stability.servers = l.core, l.core, l.core
}

// membershipInForce returns the present membership. By default, all servers are voters.
func (l *Liveness) membershipInForce(v liveView) Membership {
	if l.membership != nil {
		if m := l.membership(); m != nil {
			return m
		}
	}
	return MajorityOf(upTo(len(v.Servers())))
}

func (l *Liveness) survivorsAreQuorum(v liveView) bool {
	m := l.membershipInForce(v)
	return CanProgress(m, m.Members()&^l.dead)
}

// unhealthy returns the reason why the system is not whole, "" if it is. Without a quorum it never is again.
func (l *Liveness) unhealthy(v liveView) string {
	for i := range l.waiting {
		if w := &l.waiting[i]; w.pending && w.disrupts {
			return fmt.Sprintf("%s waits for %s, which disrupts the system", sim.Client(i+1), printable.Line(w.input))
		}
	}
	if l.dead != 0 && !l.survivorsAreQuorum(v) {
		verb := printable.Plural(l.dead.Len(), "starts", "start")
		m := l.membershipInForce(v)
		return fmt.Sprintf("%s never %s again, and the others are no %s of the membership {%s}", l.dead, verb,
			MissingQuorum(m, m.Members()&^l.dead), DescribeMembers(m))
	}
	if l.blocked != "" {
		return fmt.Sprintf("the survivors {%s} are no quorum of %s", l.core&upTo(len(v.Servers())), l.blocked)
	}
	if l.core != AllServers && l.membership != nil {
		if m := l.membership(); m != nil && !CanProgress(m, m.Members()&l.core) {
			return fmt.Sprintf("the servers that recover (%s) are no %s", l.core&upTo(len(v.Servers())),
				MissingQuorum(m, m.Members()&l.core))
		}
	}
	return unhealthy(v, l.core)
}

// begin records the reign of the system at the time of the heal.
func (l *Liveness) begin(v liveView) {
	l.begun = true
	l.reign, _ = highestReign(v, l.adapt, l.members())
	l.highest, l.changed = l.reign, l.healed
	l.actions = 0
	for i := range l.waiting {
		if w := &l.waiting[i]; w.pending && l.ledger.isAction(w.input) {
			l.actions++
		}
	}
	l.owe(v, &l.election, &l.promises.leader, l.healed)
	l.owe(v, &l.convergence, &l.promises.converge, l.healed)
	if l.bounds.Reigns > 0 {
		l.owe(v, &l.stability, &l.promises.reigns, l.healed)
	}
}

// lookForLeader records whether the highest reign has a leader. With estimates, the loss of the leader opens another
// election.
func (l *Liveness) lookForLeader(v liveView) {
	highest, leads := highestReign(v, l.adapt, l.members())
	if !l.led && l.highest == l.reign && highest > l.reign {
		l.reign = highest - 1 // the first reign may skip numbers that failed attempts have used up before the heal
	}
	if highest != l.highest || leads != l.leads {
		l.highest, l.leads, l.changed = highest, leads, v.Now()
	}
	switch {
	case leads && !l.led:
		l.led, l.ledAt = true, max(v.Now(), l.healed)
		l.next = min(l.next, l.healed.Add(l.bounds.Leader))
		if l.mode == estimatedDeadlines && highest > l.reign {
			l.reign = highest - 1 // attempts before the heal may have used up numbers unseen
		}
		fallthrough
	case leads:
		l.ledger.meet(&l.election)
	case !l.election.open:
		l.owe(v, &l.election, &l.promises.leader, v.Now())
	}
}

// due checks the obligations that are due at the time now, and computes the time of the next check.
func (l *Liveness) due(v liveView, now sim.Time) *sim.Violation {
	l.next = sim.Never
	if !l.begun {
		l.begin(v)
	} else if !l.led || l.mode == estimatedDeadlines {
		l.lookForLeader(v)
	}
	l.excuseReigns(v)
	if found := l.reviewElection(v, now); found != nil || !l.led {
		return found
	}
	if lead := l.healed.Add(l.bounds.Leader); now < lead {
		l.next = min(l.next, lead)
		return nil
	}
	if found := l.reigns(v); found != nil {
		return found
	}
	switch idle, found := l.reviewCalls(v, now); {
	case found != nil || !idle:
		return found
	case l.settled:
		l.next = min(l.next, v.Now().Add(reignsEvery)) // servers may still disrupt each other
		return nil
	}
	return l.converge(v, now)
}

// owe opens o, an obligation of the core from the time start on.
func (l *Liveness) owe(v liveView, o *obligation, p *promise, start sim.Time) {
	*o = obligation{promise: p, servers: l.core, start: start, deadline: start.Add(p.patience)}
	l.ledger.begin(v, o)
}

// reviewElection checks the wait for a leader. If the network was not timely, the heal counts from when it became so.
func (l *Liveness) reviewElection(v liveView, now sim.Time) *sim.Violation {
	o := &l.election
	if !o.open {
		return nil
	}
	found := l.ledger.review(v, now, o, func() string { return l.describe(v, "no leader") })
	if !l.led && o.counted {
		_, until := l.ledger.untimely(v, o)
		l.healed, l.postponed = max(l.healed, until), true
	}
	if !o.open {
		l.owe(v, o, o.promise, l.healed)
		if now > o.deadline && l.healed < v.Now() {
			return l.reviewElection(v, now)
		}
	}
	l.next = min(l.next, o.due())
	return found
}

// reignsEvery is how often reigns are counted while nothing else is due.
const reignsEvery = time.Second

// reigns checks the number of reigns that have begun since the heal.
func (l *Liveness) reigns(v liveView) *sim.Violation {
	highest, _ := highestReign(v, l.adapt, l.members())
	if highest <= l.reign+l.bounds.Reigns+l.actions || l.awaitsWork {
		return nil
	}
	return l.ledger.miss(v, &l.stability, func() string {
		return l.describe(v, "the %dth reign since then", highest-l.reign)
	})
}

// describe formats a finding, and adds the time of the heal.
func (l *Liveness) describe(v liveView, format string, args ...any) string {
	return fmt.Sprintf(format, args...) + fmt.Sprintf(", %s after %s", v.Now().Sub(l.healed), l.beginning())
}

// beginning names the time from which progress is owed. A run without faults has no heal.
func (l *Liveness) beginning() string {
	if l.healed == 0 {
		return "the start"
	}
	return fmt.Sprint("the recovery at ", l.healed)
}

// Settled reports whether the system is whole, has had a leader since the heal, owes no client an answer, and
// all logs and states are equal: nothing is left to be checked unless somebody asks for more.
func (l *Liveness) Settled(v sim.View) bool { return l.isSettled(v) }

func (l *Liveness) isSettled(v liveView) bool {
	return l.whole && v.Now() >= l.healed && l.unsettled(v) == ""
}

// unsettled says what a whole system still lacks, "" if nothing.
func (l *Liveness) unsettled(v liveView) string {
	if _, led := highestReign(v, l.adapt, l.members()); !led || !l.led {
		return "there is no leader"
	}
	for i := range l.waiting {
		if w := &l.waiting[i]; w.pending {
			return fmt.Sprintf("%s waits for %s since %s", sim.Client(i+1), printable.Line(w.input), w.since)
		}
	}
	if l.writes != nil && !l.wrote && !l.postponed {
		return "no write was answered since"
	}
	return l.lag(v)
}

// members returns the servers of which something is required.
func (l *Liveness) members() ServerSet {
	if l.membership != nil && !l.bounds.All {
		if m := l.membership(); m != nil {
			return m.Members() & l.core
		}
	}
	return l.core
}

// Report returns what is to be said at the end of a run, which ended for the reason stop.
func (l *Liveness) Report(v sim.View, stop sim.Stop) Report { return l.report(v, stop) }

func (l *Liveness) report(v liveView, stop sim.Stop) Report {
	r := Report{Check: LivenessCheck, Blocked: -1}
	now := v.Now()
	if stop == sim.StopQuiet {
		now = sim.Never // nothing will ever happen any more
	}
	switch {
	case !l.whole:
		r.Reason = "inconclusive: " + cmp.Or(l.unhealthy(v), "nothing happened after what ended by itself")
		return r
	case v.Now() < l.healed:
		r.Reason = fmt.Sprintf("inconclusive: the run ended before the recovery at %s", l.healed)
		return r
	case v.Now() < l.delayed && stop == sim.StopLimit:
		r.Reason = fmt.Sprintf("inconclusive: the run ended during work that a fault has delayed until %s", l.delayed)
		return r
	case !l.begun:
		l.begin(v)
	}
	if !l.led {
		l.lookForLeader(v)
	}
	l.pollConvergence(v)
	lacks, found := l.unsettled(v), l.reigns(v)
	if lacks == "" && found == nil {
		r.Verdict, r.Effort.Operations = Valid, len(v.Servers())
		r.Reason = l.describeRecovery(v)
		return r
	}
	if found == nil {
		found = l.due(v, now)
	}
	if found != nil {
		r.Verdict, r.Check, r.Reason = Invalid, found.ID, found.Detail
		return r
	}
	r.Reason = fmt.Sprintf("inconclusive: the run ended %s after %s, and %s", v.Now().Sub(l.healed), l.beginning(),
		lacks)
	if l.delayed > l.healed {
		r.Reason += fmt.Sprintf("; a fault has delayed a sync, read, step or task until %s", l.delayed)
	}
	return r
}
