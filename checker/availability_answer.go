package checker

import (
	"cmp"

	"schism/sim"
	"schism/sim/printable"
)

// request is the last operation of a client, and the obligation to answer it.
type request struct {
	obligation
	input any
	// committed is the leader's committed position at the call.
	committed Position
	// linked is set if the client was seen to reach the core since the last fault.
	linked bool
	// answers is the account of the client.
	answers account
}

// client handles a step of a client. An answer is owed only while the client sends its requests to the core.
func (s *Service) client(v liveView, st *sim.StepInfo) *sim.Violation {
	r := &s.calls[st.Node.Number()-1]
	for i := range st.Effects {
		switch f := &st.Effects[i]; {
		case isBetweenAttempts(st.Effects, i):
		case f.Kind == sim.EffectInvoke:
			s.setActing(v, st.Node, s.ledger.isAction(f.Value))
			if s.Answer.total() > 0 {
				s.call(v, st.Node, f.Value)
			}
		case f.Kind == sim.EffectReturn && !r.open:
			s.setActing(v, st.Node, false)
		case !r.open:
		case f.Kind == sim.EffectMark && f.Name == MarkNoncommittal:
			s.ledger.waive(&r.obligation, waivedUnknown)
		case f.Kind == sim.EffectReturn:
			if found := s.returned(v, r, f.Outcome); found != nil {
				return found
			}
		default:
			if to := addressee(v, st.Node, f); to != 0 && !(s.serves(to) && r.servers.has(to.Number()-1)) {
				s.ledger.waive(&r.obligation, waivedOutside)
			}
		}
	}
	return nil
}

// addressee returns the node that the effect f of the node n contacts, 0 if there is none. For a channel that is closed
// it returns n.
func addressee(v liveView, n sim.NodeID, f *sim.Effect) sim.NodeID {
	switch f.Kind {
	case sim.EffectSend, sim.EffectSendSafe, sim.EffectDial:
		return f.To
	case sim.EffectSendOn:
		return cmp.Or(v.OtherEnd(n, f.Chan), n)
	}
	return 0
}

// call opens the obligation to answer the client c.
func (s *Service) call(v liveView, c sim.NodeID, input any) {
	r := &s.calls[c.Number()-1]
	r.input, r.linked = input, r.linked || s.reaches(v, c)
	r.obligation = obligation{promise: &s.promises.answer, node: c, start: v.Now(),
		deadline: v.Now().Add(r.answers.left())}
	s.ledger.begin(v, &r.obligation)
	switch {
	case s.actions.suspends:
		s.ledger.waive(&r.obligation, waivedAction)
	case !r.linked:
		s.ledger.waive(&r.obligation, waivedFault)
	case !s.healthyLeader():
		s.ledger.waive(&r.obligation, waivedNoLeader)
	case s.Except != nil && s.Except(input):
		s.ledger.waive(&r.obligation, waivedExcepted)
	default:
		r.servers, s.next = s.serving(), min(s.next, r.due())
		r.committed = s.replicas[s.leader.Number()-1].CommittedPosition()
		if s.mode == hardDeadlines { // an explicit bound includes the time for losses between servers
			r.peers = r.servers
		}
	}
}

// returned ends the obligation of r. With estimates, an operation that fails after more than half of its allowance
// counts as given up: clients time out, so a stuck operation never stays open for long.
func (s *Service) returned(v liveView, r *request, outcome sim.Outcome) (found *sim.Violation) {
	o := &r.obligation
	took := v.Now().Sub(r.start)
	switch {
	case s.mode == estimatedDeadlines && outcome != sim.OK && took > s.Answer.total()/givenUpDivisor:
		s.update(v)
		f := failure{disturbed: max(s.disturbed, s.since), grace: s.grace()}
		f.conclusive = r.open && r.start >= f.disturbed.Add(f.grace) && !s.busy(r)
		return s.ledger.abandon(v, o, f, func() string {
			return s.describe("%s gave up %s, called at %s", r.node, printable.Line(r.input), r.start) +
				lastError(v, r.node)
		})
	case v.Now() > r.deadline:
		found = s.ledger.miss(v, o, func() string { return s.waits(r) })
	}
	s.charge(v, o, &r.answers)
	s.tardy = max(s.tardy, r.answers.most)
	if outcome == sim.Unknown {
		s.ledger.waive(o, waivedUnknown)
	} else if !o.counted {
		s.slowest = max(s.slowest, took)
	}
	s.ledger.meet(o)
	return found
}

// busy reports whether the open operation r may have waited behind a backlog: the leader has committed entries since
// the call. In the second half of a rerun no backlog is left.
func (s *Service) busy(r *request) bool {
	if t := s.ledger.trial; t != nil && r.start >= t.at.Add(r.horizon/settlingDivisor) {
		return false
	}
	return s.replicas[s.leader.Number()-1].CommittedPosition() > r.committed
}

// reviewCalls checks the open operations.
func (s *Service) reviewCalls(v liveView) *sim.Violation {
	for i := range s.calls {
		r := &s.calls[i]
		if found := s.ledger.review(v, v.Now(), &r.obligation, func() string { return s.waits(r) }); found != nil {
			return found
		}
	}
	return nil
}

// waits describes an operation that is overdue.
func (s *Service) waits(r *request) string {
	return s.describe("%s waits for %s since %s", r.node, printable.Line(r.input), r.start)
}

// reaches reports whether the client c is healthy and has healthy links with the whole core.
func (s *Service) reaches(v liveView, c sim.NodeID) bool {
	links := linksTo(v, c, s.core.servers)
	return s.core.servers != 0 && v.Condition(c) == sim.Sound && !links[sim.Impaired] && !links[sim.Broken]
}
