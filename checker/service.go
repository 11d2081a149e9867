package checker

import (
	"fmt"
	"slices"
	"time"

	"schism/sim"
	"schism/sim/printable"
)

// ServiceCheck is the name of the reports of [Service].
const ServiceCheck = "service"

// Service is an observer that judges availability while faults go on. It looks for a quorum of servers that work and
// reach each other, the core. From then on these servers must elect a leader and answer their clients, whatever happens
// to the other servers. The violations, with their IDs:
//
//	service-leader  the core has no leader for longer than Availability.Leader allows
//	service-answer  the core has a leader, and does not answer a request for longer than Availability.Answer allows
//	service-steady  a leader in the core steps down, although nothing has happened for longer than an election takes
//	service-lag     a follower in the core applies an entry later after the leader than Availability.Lag allows
//
// A leader that is impaired, for example by a slow disk or a lossy link, may still hold a quorum. Then the core cannot
// replace it, and is not asked to. An operation counts if the leader and the core are the same from the call to the
// answer, and if the client can reach the whole core, sends its requests only there, and loses no message. If the
// membership changes, the core must be a quorum of each membership by which a server goes.
type Service struct {
	adapt Adapter
	split *SplitBrain
	Availability

	// replicas has the log of each server that runs.
	replicas []Replica
	core     core
	// leader is the server that leads the core, 0 if there is none, and reign is its reign. since is the time since
	// which leader has been the same.
	leader sim.NodeID
	reign  sim.Reign
	since  sim.Time
	// disturbed is the time of the last fault, or of the end of one.
	disturbed sim.Time
	calls     []request
	lag       lag

	elections account
	// gaps are the times without a leader that have ended.
	gaps []time.Duration
	// tardy is the most that any client has spent of the reserve for answers.
	tardy time.Duration
	// slowest is the longest time for an answer that counted.
	slowest time.Duration
	// next is the time of the next check.
	next sim.Time
}

// request is the last operation of a client.
type request struct {
	input any
	since sim.Time
	// open is set until the operation returns. counts is cleared once the client may wait for another reason than the
	// core.
	open, counts bool
	// linked is set if the client was seen to reach the core since the last fault.
	linked bool
	// losses is the number of messages that the client had lost before the call.
	losses uint64
	// answers is the account of the client.
	answers account
}

// NewService returns an observer, which asks split for the membership.
func NewService(adapt Adapter, split *SplitBrain) *Service {
	return &Service{adapt: adapt, split: split}
}

// Reset makes s ready for a run of a system that achieves a.
func (s *Service) Reset(a Availability) {
	*s = Service{adapt: s.adapt, split: s.split, Availability: a, core: s.core.emptied(), calls: s.calls[:0],
		replicas: s.replicas[:0], gaps: s.gaps[:0], elections: account{Allowance: a.Leader}}
}

// pollEvery is the time between two looks at the network while there is no core or no leader: clogs and rules end
// without an event.
const pollEvery = 200 * time.Millisecond

// Observe implements [sim.Observer].
func (s *Service) Observe(v sim.View, st *sim.StepInfo) error {
	if st.Event.Kind >= sim.Crashed || st.Event.Kind == sim.Start {
		if st.Node.IsClient() && st.Node.Number() <= len(s.calls) {
			s.calls[st.Node.Number()-1].open = false
		}
		s.replicas = s.replicas[:0]
		for _, n := range v.Servers() {
			s.replicas = append(s.replicas, replicaOf(v, s.adapt, n))
		}
		s.disturbed = st.At
		s.lag.restart()
		s.update(v)
	}
	var found *sim.Violation
	switch {
	case len(st.Effects) == 0: // a server that begins or ceases to lead does something
	case st.Node.IsClient():
		s.client(v, st)
	case st.Machine != nil && s.core.servers != 0:
		found = s.server(v, st)
	}
	if found == nil && st.At >= s.next {
		found = s.due(v)
	}
	if found != nil { // a nil *Violation must not become a non-nil error
		return found
	}
	return nil
}

// update takes note of a fault, or of the end of one.
func (s *Service) update(v sim.View) {
	s.next = 0
	waited := v.Now().Sub(s.since)
	switch waiting := s.core.servers != 0 && s.leader == 0; {
	case !s.core.update(v, s.split.Suffices):
		if waiting && waited > s.Leader.Usual { // the core has broken before there was a leader
			s.elections.settle(waited)
		}
		s.leader, s.since = 0, v.Now()
		s.look(v)
	case s.leader != 0 && !s.split.Suffices(s.core.reaches[s.leader.Number()-1]):
		s.lead(v, 0, 0)
		s.look(v)
	}
	if s.Misled && s.leader == 0 && s.core.divided() {
		s.since = v.Now()
	}
	for i := range s.calls {
		r := &s.calls[i]
		if r.linked = false; r.open && r.counts {
			r.counts = s.leadsSoundly() && s.reaches(v, v.Clients()[i])
		}
	}
}

// server notices a new leader, and the end of the old one. It returns a violation if the old one had no reason to go.
func (s *Service) server(v sim.View, st *sim.StepInfo) *sim.Violation {
	r := s.replicas[st.Node.Number()-1]
	reign, leads := r.Reign()
	switch {
	case st.Node == s.leader:
		if !leads || reign != s.reign {
			quiet, inCore := st.At.Sub(s.disturbed), s.core.servers.has(st.Node.Number()-1)
			unlucky := stalled(v, st.At.Add(-s.Leader.Usual)) // followers may have seemed silent
			if !s.Moves && inCore && !unlucky && quiet > s.Leader.Usual+s.Leader.Reserve {
				found := fmt.Sprintf("%s stops leading after %s without a fault", st.Node, quiet)
				return s.violation(v, "steady", found)
			}
			s.lead(v, 0, 0)
			s.look(v)
		}
	case leads && (s.leader == 0 || reign > s.reign) && s.split.Suffices(s.core.reaches[st.Node.Number()-1]):
		s.lead(v, st.Node, reign)
	}
	if s.Lag > 0 && s.leader != 0 && s.core.servers.has(st.Node.Number()-1) {
		s.follow(v, st.Node, r)
	}
	return nil
}

// look finds the leader of the highest reign that can exchange messages with a quorum.
func (s *Service) look(v sim.View) {
	if s.core.servers == 0 {
		return
	}
	for i, n := range v.Servers() {
		if r := replicaOf(v, s.adapt, n); r != nil && s.split.Suffices(s.core.reaches[i]) {
			if reign, leads := r.Reign(); leads && (s.leader == 0 || reign > s.reign) {
				s.lead(v, n, reign)
			}
		}
	}
}

// lead records that n leads the core from now on, or no server if n is 0.
func (s *Service) lead(v sim.View, n sim.NodeID, reign sim.Reign) {
	if s.leader == 0 && n != 0 {
		gap := v.Now().Sub(s.since)
		s.elections.settle(gap)
		if gap > 0 {
			s.gaps = append(s.gaps, gap)
		}
	}
	for i := range s.calls { // a request that the old leader has taken may have gone with it
		s.calls[i].counts = false
	}
	s.lag.restart()
	s.leader, s.reign, s.since, s.next = n, reign, v.Now(), 0
}

// leadsSoundly reports whether there is a leader that works and has sound links with the whole core. Servers of the
// core pass requests on to their leader, and cannot be faster than it.
func (s *Service) leadsSoundly() bool {
	return s.leader != 0 && s.core.sound[s.leader.Number()-1]&s.core.servers == s.core.servers
}

// reaches reports whether the client c has sound links with the whole core.
func (s *Service) reaches(v sim.View, c sim.NodeID) bool {
	for i, n := range v.Servers() {
		if s.core.servers.has(i) && max(v.LinkCondition(c, n), v.LinkCondition(n, c)) != sim.Sound {
			return false
		}
	}
	return s.core.servers != 0 && v.Condition(c) == sim.Sound
}

// client records which operations the client calls in the step st, to which servers it sends requests, and which
// operations return.
func (s *Service) client(v sim.View, st *sim.StepInfo) {
	for len(s.calls) < len(v.Clients()) {
		s.calls = append(s.calls, request{answers: account{Allowance: s.Answer}})
	}
	r := &s.calls[st.Node.Number()-1]
	for i := range st.Effects {
		f := &st.Effects[i]
		switch f.Kind {
		case sim.EffectInvoke:
			r.input, r.since, r.losses, r.open = f.Value, st.At, v.Losses(st.Node), true
			r.linked = r.linked || s.reaches(v, st.Node)
			r.counts = s.Answer.Reserve > 0 && s.leadsSoundly() && (s.Except == nil || !s.Except(f.Value)) && r.linked
			s.next = 0
		case sim.EffectSend, sim.EffectSendSafe, sim.EffectDial:
			r.counts = r.counts && s.serves(f.To)
		case sim.EffectSendOn:
			r.counts = r.counts && s.serves(v.OtherEnd(st.Node, f.Chan))
		case sim.EffectReturn:
			if took, counts := s.waited(v, st.Node); counts {
				r.answers.settle(took)
				s.tardy = max(s.tardy, r.answers.most)
				s.slowest = max(s.slowest, took)
			}
			r.open = false
		}
	}
}

// serves reports whether the server n is a member that belongs to the core.
func (s *Service) serves(n sim.NodeID) bool {
	return n != 0 && (s.core.servers & s.split.Membership().Members()).has(n.Number()-1)
}

// waited returns how long the core has left the request of the client c without an answer. It returns false if the
// time does not count.
func (s *Service) waited(v sim.View, c sim.NodeID) (took time.Duration, counts bool) {
	r := &s.calls[c.Number()-1]
	return v.Now().Sub(r.since), r.open && r.counts && s.leader != 0 && r.losses == v.Losses(c)
}

// due checks what is due by now, and computes the time of the next check.
func (s *Service) due(v sim.View) *sim.Violation {
	now := v.Now()
	switch {
	case s.core.servers == 0:
		s.update(v)
		s.next = now.Add(pollEvery)
		return nil
	case s.leader == 0:
		s.update(v) // a clog that has ended may give the core its leader back
		s.next = now.Add(pollEvery)
		if s.leader == 0 {
			s.since = max(s.since, s.heldUp(v))
		}
		late := s.leader == 0 && s.core.servers != 0 && now > s.since.Add(s.elections.left())
		if late && stalled(v, s.since) { // bad luck of the network: the time begins anew
			s.since, late = now, false
		}
		if late {
			found := "no leader for " + now.Sub(s.since).String()
			if s.elections.spent > 0 {
				found += ", after other elections that took too long"
			}
			return s.violation(v, "leader", found)
		}
		return nil
	}
	if found := s.late(v); found != nil {
		return found
	}
	s.next = s.lagsAt()
	for i := range s.calls {
		r := &s.calls[i]
		took, counts := s.waited(v, v.Clients()[i])
		if !counts {
			continue
		}
		if took > r.answers.left() {
			return s.violation(v, "answer", fmt.Sprintf("%s waits for %s since %s",
				v.Clients()[i], fmt.Sprint(r.input), r.since))
		}
		s.next = min(s.next, now.Add(r.answers.left()-took+1))
	}
	return nil
}

// heldUp returns until when the core could not elect a leader although its servers work and reach each other, because
// an old leader seemed to be alive: since late messages or copies of it arrived, or because its clocks stand still, so
// that it does not notice that it has lost its quorum. With Misled, they may also have elected a server that stands
// still.
func (s *Service) heldUp(v sim.View) (until sim.Time) {
	var last sim.Reign
	for i, n := range v.Servers() {
		if r := replicaOf(v, s.adapt, n); r != nil && s.core.servers.has(i) {
			reign, _ := r.Reign()
			last, until = max(last, reign), max(until, v.Late(n))
		}
	}
	for _, n := range v.Servers() {
		r := replicaOf(v, s.adapt, n)
		if r == nil || !v.Frozen(n) {
			continue
		}
		if reign, leads := r.Reign(); !s.Misled && (!leads || reign < last) {
			continue
		}
		for i, member := range v.Servers() {
			if s.core.servers.has(i) && v.LinkCondition(n, member) != sim.Broken {
				return v.Now()
			}
		}
	}
	return until
}

// violation returns a finding with the state of each server.
func (s *Service) violation(v sim.View, what, found string) *sim.Violation {
	return sim.Violatef("service-"+what, "%s, while %s work and reach each other: %s",
		found, s.core.servers, roll(v, s.adapt))
}

// Gaps returns the times without a leader that the core has had, in order. The slice is valid until the next run.
func (s *Service) Gaps() []time.Duration { return s.gaps }

// Used returns how much of the reserves the run has used so far.
func (s *Service) Used() Used {
	lag := Allowance{Reserve: s.Lag}
	return Used{s.Leader.used(s.elections.most), s.Answer.used(s.tardy), lag.used(s.lag.most)}
}

// Report returns the result for a run that has ended without a violation.
func (s *Service) Report() Report {
	r := Report{Check: ServiceCheck, Verdict: Valid, Blocked: -1, Reason: "no election"}
	r.Effort.Operations = len(s.gaps)
	switch n := len(s.gaps); n {
	case 0:
	case 1:
		r.Reason = fmt.Sprintf("an election of %s", s.gaps[0].Round(time.Millisecond))
	default:
		r.Reason = fmt.Sprintf("%s, the longest %s", printable.Count(n, "election"),
			slices.Max(s.gaps).Round(time.Millisecond))
	}
	r.Reason += fmt.Sprintf("; an answer within %s", s.slowest.Round(time.Millisecond))
	return r
}
