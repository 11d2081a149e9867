package checker

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"schism/sim"
	"schism/sim/printable"
)

// ServiceCheck is the name of the reports of [Service].
const ServiceCheck = "service"

// Service is an observer that judges availability during faults. It looks for a quorum of healthy servers that reach
// each other, the core. Whatever happens to the other servers, the core has these obligations:
//
//	service-leader  to have a leader within Availability.Leader
//	service-answer  to answer an operation within Availability.Answer, while it has the same leader
//	service-steady  to keep its leader
//	service-lag     to apply a committed entry on each follower within Availability.Lag
//
// The deadlines hold only once the messages that earlier faults have delayed no longer arrive; see [sim.Timeliness]. A
// lost message between a follower and its leader waives service-lag. A lost message between the client and the core
// waives service-answer. With a Baseline, so does a lost message within the core.
//
// A leader that is impaired, for example by a slow disk or a lossy link, may still hold a quorum. Then the core cannot
// replace it, and owes nothing. If the membership changes, the core must be a quorum of each membership that a server
// uses. The actions of an operator suspend all obligations; see Availability.Disrupts.
type Service struct {
	adapt Adapter
	split *SplitBrain
	Availability
	mode deadlineMode

	ledger   *Ledger
	promises struct{ leader, answer, steady, lag promise }

	// replicas holds the log of each server that runs.
	replicas []Replica
	core     core
	// leader is the server that leads the core, 0 if there is none, and reign is its reign. since is the time since
	// which the core and its leader have been the same.
	leader sim.NodeID
	reign  sim.Reign
	since  sim.Time
	// disturbed is the time of the last fault or action of an operator, or of the end of one.
	disturbed sim.Time
	actions   actions
	// growAt is the time at which servers that have come back join the core.
	growAt sim.Time

	// election is open while the core has no leader, tenure while the leader is one of its servers.
	election, tenure obligation
	calls            []request
	followers        []follower
	// committed is the leader's committed position.
	committed Position

	elections account
	// timelyElection is set if the environment of the election was timely when it was last looked at.
	timelyElection bool
	// gaps lists the times without a leader that have ended.
	gaps []time.Duration
	// tardy is the most that any client has spent of the reserve for answers. slowest is the longest time for an answer
	// that was not waived, and longestLag that for applying an entry.
	tardy, slowest, longestLag time.Duration
	// next is the time of the next review.
	next sim.Time
}

// NewService returns an observer, which takes the membership from split.
func NewService(adapt Adapter, split *SplitBrain) *Service {
	s := &Service{adapt: adapt, split: split}
	s.Reset(Availability{})
	return s
}

// Reset makes s ready for a run of a system that promises a.
func (s *Service) Reset(a Availability) {
	*s = Service{adapt: s.adapt, split: s.split, Availability: a, core: s.core.emptied(), calls: s.calls[:0],
		followers: s.followers[:0], replicas: s.replicas[:0], gaps: s.gaps[:0], elections: account{Allowance: a.Leader}}
	s.mode = modeOf(a.Baseline)
	terms := func(id string, assumes assumption, margin time.Duration) promise {
		return promise{id: id, assumes: assumes, margin: margin, mode: s.mode, baseline: a.Baseline,
			patience: a.grace(), horizon: 10 * a.longest()}
	}
	p := &s.promises
	p.leader = terms("service-leader", timely, 0)
	p.steady = terms("service-steady", timely, 0)
	p.steady.lasting = true
	p.answer = terms("service-answer", lossless, 0)
	p.answer.patience = max(a.grace(), a.Answer.total())
	// A leader notices a loss with its next message, and repairs it with the one after that.
	p.lag = terms("service-lag", lossless, 2*a.Lag)
	s.join(new(Ledger))
}

// join makes l the ledger of s.
func (s *Service) join(l *Ledger) {
	p := &s.promises
	s.ledger, l.adapt = l, s.adapt
	l.misled, l.lingers, l.moves = s.Misled, s.Lingers, s.Moves
	l.disrupts = s.Disrupts
	l.promises = append(l.promises, &p.leader, &p.steady, &p.answer, &p.lag)
	if s.Promises() {
		l.polls = append(l.polls, func(v sim.View) { s.update(v) })
	}
}

// pollEvery is the time between two looks at the network while there is no core or no leader: clogs and rules end
// without an event.
const pollEvery = 200 * time.Millisecond

// Observe implements [sim.Observer].
func (s *Service) Observe(v sim.View, st *sim.StepInfo) error {
	v.Subscribe(s, sim.TopicClient|sim.TopicRole|sim.TopicCommit)
	if found := s.observe(v, st); found != nil { // a nil *Violation must not become a non-nil error
		return found
	}
	v.RevisitAt(s.next)
	return nil
}

// observe is Observe for any view.
func (s *Service) observe(v liveView, st *sim.StepInfo) (found *sim.Violation) {
	if st.Event.Kind >= sim.Crashed || st.Event.Kind == sim.Start {
		s.fault(v, st)
	}
	switch {
	case st.Machine == nil:
	case st.Node.IsClient():
		found = s.client(v, st)
	case s.core.servers != 0:
		found = s.server(v, st)
	}
	if found == nil && st.At >= s.next {
		found = s.review(v)
	}
	return found
}

// fault handles a fault, the end of one, or the start of a node.
func (s *Service) fault(v liveView, st *sim.StepInfo) {
	for len(s.calls) < len(v.Clients()) {
		s.calls = append(s.calls, request{answers: account{Allowance: s.Answer}})
		s.actions.callsUntil = append(s.actions.callsUntil, 0)
	}
	for len(s.followers) < len(v.Servers()) {
		s.followers = append(s.followers, follower{})
	}
	s.replicas = s.replicas[:0]
	for i, n := range v.Servers() {
		s.replicas = append(s.replicas, replicaOf(v, s.adapt, n))
		s.followers[i].caughtUp = false
	}
	s.update(v)
	s.disturb(st.At)
	if st.At == 0 && s.core.servers != 0 { // the servers start one by one
		s.core.grow(AllServers)
	}
}

// disturb records a disturbance, after which the servers need time to find their leader.
func (s *Service) disturb(at sim.Time) {
	s.disturbed = at
	s.growAt = sim.Never
	if s.mode == estimatedDeadlines { // explicit bounds do not allow for the time that a server needs to rejoin
		s.growAt = at.Add(s.grace())
		s.next = min(s.next, s.growAt)
	}
}

// update finds the core and its leader, and waives the obligations that they no longer have.
func (s *Service) update(v liveView) {
	revisitAll(v)
	// A server that wins elections and cannot commit may take the leadership from the core again and again.
	isQuorum := func(have ServerSet) bool {
		return s.split.Suffices(have) && !slices.ContainsFunc(s.core.reaches, s.split.electsInVain)
	}
	lapse := waivedFault
	if s.reviewActions(v) {
		lapse = waivedAction
	}
	if lapse == waivedAction || hasStoppingServer(v) { // without a core, nothing is owed
		isQuorum = func(ServerSet) bool { return false }
		s.disturbed = v.Now()
	}
	switch {
	case !s.core.update(v, isQuorum):
		if waited := v.Now().Sub(s.election.start); s.election.open && !s.election.counted && s.timelyElection &&
			waited > s.Leader.Usual {
			s.elections.settle(waited)
		}
		s.ledger.waive(&s.election, lapse)
		s.vacate(v, lapse)
	case s.leader != 0 && !s.keepsQuorum(s.leader.Number()-1):
		s.vacate(v, waivedFault)
	case s.leader == 0:
		s.findLeader(v)
	case !s.healthyLeader():
		s.release(waivedFault)
	}
	if s.election.open && !s.election.counted {
		reason, _ := s.ledger.untimely(v, &s.election)
		if s.timelyElection = reason == ""; reason == waivedPartial { // it leaves no trace once it has ended
			s.election.excuse(reason)
		}
	}
	for i := range s.calls {
		r := &s.calls[i]
		if r.linked = false; r.open && !s.reaches(v, r.node) {
			s.ledger.waive(&r.obligation, waivedFault)
		}
	}
	for i := range s.followers {
		if f := &s.followers[i]; f.open && !s.serves(f.node) {
			s.ledger.waive(&f.obligation, waivedOutside)
		}
	}
}

// revisitAll asks for the next step of each server: after a change of the core or of its leader, the same state of a
// server may have another meaning.
func revisitAll(v liveView) {
	for _, n := range v.Servers() {
		v.Revisit(n)
	}
}

// server handles a step of a server. It returns a violation if the leader has stepped down without a reason.
func (s *Service) server(v liveView, st *sim.StepInfo) (found *sim.Violation) {
	i := st.Node.Number() - 1
	if len(st.Effects) == 0 && s.leader != 0 && !s.followers[i].open {
		v.Revisit(st.Node)
		return nil // a server that begins or ceases to lead has effects
	}
	reign, leads := s.replicas[i].Reign()
	switch {
	case st.Node == s.leader && (!leads || reign != s.reign):
		found = s.deposed(v)
		s.vacate(v, waivedNoLeader)
	case leads && (s.leader == 0 || reign > s.reign) && s.keepsQuorum(i):
		s.lead(v, st.Node, reign)
	}
	if s.Lag > 0 && s.leader != 0 {
		s.replicate(v, st.Node)
	}
	if leads && st.Node != s.leader || s.followers[i].open {
		v.Revisit(st.Node)
	}
	return found
}

// deposed ends the tenure of the leader, which has stepped down. With hard deadlines any recent fault excuses that.
// With estimates only a fault of the core does: a server that merely rejoins should not cause an election, unless an
// operator has asked for one.
func (s *Service) deposed(v liveView) *sim.Violation {
	o, quiet := &s.tenure, v.Now().Sub(s.disturbed)
	anyFaultExcuses := s.mode == hardDeadlines || s.actions.isUnfinished
	isNewCore := s.mode == estimatedDeadlines && v.Now().Sub(s.since) <= s.Leader.Usual
	if anyFaultExcuses && quiet <= s.Leader.total() || isNewCore {
		s.ledger.waive(o, waivedFault)
	}
	o.start = v.Now().Add(-s.grace())
	return s.ledger.miss(v, o, func() string {
		return s.describe("%s stops leading after %s without a fault", s.leader, quiet)
	})
}

// vacate records that the core has lost its leader or has changed, and looks for another leader.
func (s *Service) vacate(v liveView, reason string) {
	revisitAll(v)
	s.release(reason)
	s.leader, s.since, s.next = 0, v.Now(), 0
	s.findLeader(v)
	s.awaitLeader(v, v.Now())
}

// awaitLeader opens an election with the given start, if the core needs one.
func (s *Service) awaitLeader(v liveView, start sim.Time) {
	if s.leader == 0 && s.core.servers != 0 && s.Leader.total() > 0 {
		s.election = obligation{promise: &s.promises.leader, servers: s.core.servers, start: start,
			deadline: start.Add(s.elections.left())}
		s.ledger.begin(v, &s.election)
	}
}

// release ends the obligations that depend on the leader.
func (s *Service) release(reason string) {
	s.ledger.meet(&s.tenure)
	for i := range s.calls {
		s.ledger.waive(&s.calls[i].obligation, reason)
	}
	for i := range s.followers {
		s.ledger.waive(&s.followers[i].obligation, reason)
		s.followers[i].caughtUp = false
	}
	s.committed = 0
}

// keepsQuorum reports whether the i-th server reaches enough others to remain the leader.
func (s *Service) keepsQuorum(i int) bool { return s.split.sustains(i, s.core.reaches[i]) }

// findLeader finds the leader of the highest reign that can exchange messages with a quorum.
func (s *Service) findLeader(v liveView) {
	for i, r := range s.replicas {
		if r == nil || s.core.servers == 0 {
			continue
		}
		reign, leads := r.Reign()
		if leads && (s.leader == 0 || reign > s.reign) && s.keepsQuorum(i) {
			s.lead(v, sim.Server(i+1), reign)
		}
	}
}

// lead records that n leads the core from now on.
func (s *Service) lead(v liveView, n sim.NodeID, reign sim.Reign) {
	if gap := v.Now().Sub(s.since); s.leader == 0 && gap > 0 {
		s.gaps = append(s.gaps, gap)
	} else if s.leader == 0 {
		s.elections.settle(0)
	}
	s.charge(v, &s.election, &s.elections)
	s.ledger.meet(&s.election)
	s.release(waivedNoLeader)
	s.leader, s.reign, s.since = n, reign, v.Now()
	revisitAll(v)
	s.beginTenure(v)
}

// grow adds the servers that have come back to the core, once they have had time to find its leader.
func (s *Service) grow(v liveView) {
	if s.leader != 0 && v.Now() >= s.growAt {
		s.growAt = sim.Never
		s.core.grow(s.core.sound[s.leader.Number()-1])
		s.tenure.servers = s.core.servers
		s.beginTenure(v)
		s.finishActions(v)
		s.update(v) // a client may not reach the new servers
	}
}

// beginTenure opens the obligation to keep the leader, if the core has it and it is not open yet.
func (s *Service) beginTenure(v liveView) {
	if !s.tenure.open && !s.Moves && s.Leader.total() > 0 && s.core.servers.has(s.leader.Number()-1) {
		s.tenure = obligation{promise: &s.promises.steady, servers: s.core.servers}
		s.ledger.begin(v, &s.tenure)
	}
}

// charge charges the time of o, if it is open, to the account a, unless the environment was untimely.
func (s *Service) charge(v liveView, o *obligation, a *account) {
	if o.open && o.waiver == "" {
		took, reason := v.Now().Sub(o.start), ""
		if took > a.Usual {
			reason, _ = s.ledger.untimely(v, o)
		}
		if reason == "" {
			a.settle(took)
		}
	}
}

// healthyLeader reports whether there is a healthy leader with healthy links to the whole core.
func (s *Service) healthyLeader() bool {
	return s.leader != 0 && s.core.sound[s.leader.Number()-1]&s.core.servers == s.core.servers
}

// serving returns the core and its leader, which must exist.
func (s *Service) serving() ServerSet { return s.core.servers | 1<<(s.leader.Number()-1) }

// serves reports whether the server n is a member that belongs to the core.
func (s *Service) serves(n sim.NodeID) bool {
	return n != 0 && !n.IsClient() && (s.core.servers & s.split.Membership().Members()).has(n.Number()-1)
}

// due returns the time at which the first obligation needs a review.
func (s *Service) due() sim.Time {
	due := s.election.due()
	if s.leader != 0 {
		due = s.growAt
	}
	for i := range s.calls {
		due = min(due, s.calls[i].due())
	}
	for i := range s.followers {
		due = min(due, s.followers[i].due())
	}
	return due
}

// review checks the obligations that are due, and computes the time of the next review.
func (s *Service) review(v liveView) (found *sim.Violation) {
	if s.leader == 0 || v.Now() >= s.due() {
		s.update(v) // the membership may have changed, or a clog may have ended
		s.grow(v)
		if found = s.reviewElection(v); found == nil {
			found = cmp.Or(s.reviewCalls(v), s.reviewFollowers(v))
		}
	}
	if s.next = s.due(); s.leader == 0 {
		s.next = min(s.next, v.Now().Add(pollEvery))
	}
	return found
}

// reviewElection checks the election. If it was waived, another one begins when the environment became timely.
func (s *Service) reviewElection(v liveView) *sim.Violation {
	o := &s.election
	found := s.ledger.review(v, v.Now(), o, func() string {
		if s.elections.spent > 0 {
			return s.describe("no leader for %s, after other elections that took too long", v.Now().Sub(o.start))
		}
		return s.describe("no leader for %s", v.Now().Sub(o.start))
	})
	if !o.open && o.promise != nil && s.leader == 0 && s.core.servers != 0 {
		if reason, until := s.ledger.untimely(v, o); reason == "" || o.waiver == waivedPartial && reason != o.waiver {
			s.awaitLeader(v, v.Now())
		} else if until < v.Now() {
			s.awaitLeader(v, until)
		}
	}
	return found
}

// describe formats a finding, and adds the core.
func (s *Service) describe(format string, args ...any) string {
	return fmt.Sprintf(format, args...) + fmt.Sprintf(", while %s work and reach each other", s.core.servers)
}

// Gaps returns the times without a leader that the core has had, in order. The slice is valid until the next run.
func (s *Service) Gaps() []time.Duration { return s.gaps }

// Used returns how much of the reserves the run has used so far.
func (s *Service) Used() Used {
	lag := Allowance{Reserve: s.Lag}
	return Used{s.Leader.used(s.elections.most), s.Answer.used(s.tardy), lag.used(s.longestLag)}
}

// Report returns the result for a run that has ended without a violation.
func (s *Service) Report() Report {
	if s.Lag > 0 && slices.ContainsFunc(s.replicas, func(r Replica) bool { _, ok := r.(logless); return ok }) {
		return NotTold(ServiceCheck, "Availability.Lag cannot be checked, since the servers show no log")
	}
	r := Report{Check: ServiceCheck, Verdict: Valid, Blocked: -1, Reason: "no election"}
	r.Effort.Operations = len(s.gaps)
	switch n := len(s.gaps); n {
	case 0:
	case 1:
		r.Reason = fmt.Sprintf("an election of %s", s.gaps[0].Round(time.Millisecond))
	default:
		r.Reason = fmt.Sprintf("%d elections, the longest %s", n, slices.Max(s.gaps).Round(time.Millisecond))
	}
	if len(s.gaps) > 0 {
		r.Reason += " (counting only time with a working quorum)"
	}
	if p := &s.promises.answer; p.count.Met > 0 {
		r.Reason += fmt.Sprintf("; %d of %s met the deadline, all within %s", p.count.Met,
			printable.Count(p.opened, "operation"),
			s.slowest.Round(time.Millisecond))
	}
	return r
}
