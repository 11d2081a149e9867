package node

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"schism/scenarios/internal/clients/maintenance"
	"schism/sim"
)

// Maintenance holds the operator's requests of one run, and the state that its senders share. A run without requests
// has a nil *Maintenance.
type Maintenance struct {
	// Prepare returns an order in the terms of a protocol.
	Prepare func(o maintenance.Order) Prepared
	// HTTP, if not nil, carries the requests in HTTP, which the clients do not speak.
	HTTP Protocol
	// FollowsReplies is set if the learned replies show which server to ask first, and which errors probably refuse.
	FollowsReplies bool

	// open maps each sender that is busy to its request.
	open map[sim.NodeID]*flight
	// seats holds the standing of each server that a request has tried to remove.
	seats map[sim.NodeID]*seat
	// reductions maps the name of each request that another undoes to its state.
	reductions map[string]reduction
	// problems maps the name of each request that has failed to its last problems.
	problems map[string][]string
	// question asks about the last error that has probably refused a removal, or a request that another undoes.
	question string
}

// Prepared is a request with its placeholders filled in. Command is "" if the template is empty for the server.
type Prepared struct {
	Command Command
	IsHTTP  bool
	// Accept, if not nil, matches the errors that count as success.
	Accept *regexp.Regexp
	// Replaces is set if a server that is added again starts with an empty disk.
	Replaces bool
}

// flight is a request from the fault that provokes it to its end.
type flight struct {
	maintenance.Order
	Prepared
	// untried lists the servers that have not been asked yet. reached lists those that have received data of the
	// current attempt.
	untried, reached []sim.NodeID
	// problems describes the attempts that have failed. isInDoubt is set if one of them may still take effect.
	problems  []string
	isInDoubt bool
	// isOpen is isInDoubt without the errors that are probably refusals.
	isOpen bool
	// isOvertaken is set if this request undoes another one, which was in flight at the same time.
	isOvertaken bool
}

// noteArrival records that a server has received data from a node, which may be a sender.
func (m *Maintenance) noteArrival(from, server sim.NodeID) {
	if m == nil {
		return
	}
	if f := m.open[from]; f != nil && !slices.Contains(f.reached, server) {
		f.reached = append(f.reached, server)
	}
}

// IsInFlight reports whether the server with the given machine has received the named request, which has not ended.
func IsInFlight(server sim.Machine, name string) bool {
	p := processOf(server)
	if p == nil {
		return false
	}
	for _, f := range p.run.Maintenance.open { // order: any match will do
		if f.Name == name && slices.Contains(f.reached, p.id) {
			return true
		}
	}
	return false
}

// sender is the machine of a client that sends the operator's requests. It implements [maintenance.Sender].
//
// A request goes to one server after the other, until one carries it out, all have failed, or its time is over.
type sender struct {
	Transport
	commander
	*Maintenance
	// isStarted is set once the transport has got its Start event. That is put off until the first request, since most
	// senders stay idle, and the process of a client program is expensive.
	isStarted bool
	// current is the open attempt, and tries counts all attempts.
	current attempt
	tries   sim.Token
}

// NewSender returns the machine of a client that sends the operator's requests through the transport t.
func NewSender(t Transport) sim.Machine {
	m := t.node().run.Maintenance
	if m.open == nil {
		m.open = map[sim.NodeID]*flight{}
		m.seats = map[sim.NodeID]*seat{}
		m.reductions = map[string]reduction{}
		m.problems = map[string][]string{}
	}
	return &sender{Transport: t, commander: newCommander(t, m.HTTP), Maintenance: m}
}

// flight returns the request of s, or nil if s is idle.
func (s *sender) flight() *flight { return s.open[s.node().id] }

// IsIdle implements [maintenance.Sender].
func (s *sender) IsIdle() bool { return s.flight() == nil }

// Done reports whether s is idle, so that a run does not end during a request.
func (s *sender) Done() bool { return s.IsIdle() }

// DisruptsService reports whether a disrupting request is open, so that the servers owe no availability.
func (s *sender) DisruptsService() bool {
	f := s.flight()
	return f != nil && f.Disrupts
}

// Take implements [maintenance.Sender].
func (s *sender) Take(o maintenance.Order) (obstacle string) {
	run := s.node().run
	f := &flight{Order: o, Prepared: s.Prepare(o)}
	if f.Command == "" {
		return "had no such request"
	}
	if obstacle := s.beginChange(run, f); obstacle != "" {
		return obstacle
	}
	s.beginReduction(f)
	f.untried = s.addressees(run.Servers, o)
	if s.FollowsReplies && (o.NeedsReversal() || o.Adds) {
		run.sortLeaderFirst(f.untried)
	}
	s.open[s.node().id] = f
	return ""
}

// sortLeaderFirst moves the likely leader to the front, by its log or else by its replies to the clients. The error of
// a follower is not known to be a refusal, so it would leave a change of the cluster in doubt for the rest of the run.
func (r *Run) sortLeaderFirst(servers []sim.NodeID) {
	slices.SortStableFunc(servers, func(a, b sim.NodeID) int {
		return cmp.Or(
			cmp.Compare(flag(r.ledUntil[b] == sim.Never), flag(r.ledUntil[a] == sim.Never)),
			cmp.Compare(flag(r.Replies.Serves(b)), flag(r.Replies.Serves(a))))
	})
}

// addressees returns the servers that get an order, in turn. A server that is outside the cluster could answer for a
// cluster of its own, so it gets only the requests for itself, and never the one that adds it.
func (m *Maintenance) addressees(servers []sim.NodeID, o maintenance.Order) []sim.NodeID {
	at := slices.Index(servers, o.Server)
	others := slices.DeleteFunc(slices.Concat(servers[at+1:], servers[:at]), m.isRemoved)
	switch {
	case o.Adds:
		return others
	case o.Removes:
		return append(others, o.Server) // in many systems only the leader can remove a server, itself included
	}
	return append([]sim.NodeID{o.Server}, others...)
}

// Step implements [sim.Machine].
func (s *sender) Step(now sim.Time, ev sim.Event, out *sim.Effects) {
	s.node().out = out
	f := s.flight()
	_, isOrder := ev.Msg.(maintenance.Order)
	switch {
	case ev.Kind == sim.Start && f != nil:
		s.giveUp(f, "the operator has crashed")
	case ev.Kind == sim.Start:
	case isOrder && f != nil:
		out.SetTimer(timerOperator, f.Within, f.Within)
		s.ask(now, ev.Wall, out)
	case ev.Kind == sim.Timeout && ev.Timer == timerOperator:
		s.sender(f.IsHTTP).step(now, &ev, out, &attempt{})
		s.giveUp(f, fmt.Sprintf("%s: no answer within %v", s.current.server, f.Within))
	case s.isStarted || s.ownsChannel(&ev):
		s.conclude(now, ev.Wall, s.receiver(&ev).step(now, &ev, out, nil), out)
	}
}

// ask sends the open request to the next server.
func (s *sender) ask(now sim.Time, wall sim.Time, out *sim.Effects) {
	f := s.flight()
	t := s.sender(f.IsHTTP)
	if t == s.Transport && !s.isStarted {
		s.isStarted = true
		t.step(now, &sim.Event{Kind: sim.Start, Wall: wall}, out, nil)
	}
	s.tries++
	s.current = attempt{number: s.tries, server: f.untried[0], op: f.Command,
		caller: Caller{Client: s.node().id.String(), Seq: uint64(now)}}
	f.untried = f.untried[1:]
	f.reached = nil
	idle := sim.Event{Kind: sim.Timeout, Timer: timerAnswer, Wall: wall} // an event that no transport acts on
	s.conclude(now, wall, t.step(now, &idle, out, &s.current), out)
}

// conclude handles the result of the current attempt, if there is one.
func (s *sender) conclude(now sim.Time, wall sim.Time, r *result, out *sim.Effects) {
	if r == nil || s.current.number == 0 {
		return
	}
	f := s.flight()
	server := cmp.Or(r.server, s.current.server)
	problem := oneLine(cmp.Or(r.reply, r.problem))
	replies := s.node().run.Replies
	if replies != nil && r.outcome == sim.OK && r.reply != "" && replies.IsError(r.reply) {
		r.outcome = sim.Unknown
	}
	if r.outcome == sim.OK || match(f.Accept, r.reply+r.problem) != nil {
		out.Mark(f.Succeeded())
		s.end(f, true, "succeeds at "+server.String())
		return
	}
	f.problems = append(f.problems, server.String()+": "+problem)
	if r.outcome == sim.Unknown || r.unlessLeader {
		s.noteDoubt(f, server, cmp.Or(r.reply, r.problem))
	}
	if len(f.untried) > 0 {
		s.ask(now, wall, out)
		return
	}
	s.end(f, false, "fails ("+joinProblems(f.problems)+")")
}

// noteDoubt records an error after which the request f may still take effect.
func (s *sender) noteDoubt(f *flight, server sim.NodeID, reply string) {
	f.isInDoubt = true
	replies := s.node().run.Replies
	switch {
	case !s.FollowsReplies || !replies.IsRefusal(server, reply):
		f.isOpen = true
	case f.NeedsReversal():
		s.question = replies.AskAboutRefusal("the operator's request "+f.Name, reply)
	}
}

// giveUp ends a request whose last attempt has no result.
func (s *sender) giveUp(f *flight, problem string) {
	f.problems = append(f.problems, problem)
	f.isInDoubt = true
	f.isOpen = true
	s.end(f, false, "is given up ("+joinProblems(f.problems)+")")
}

// end ends a request. text is its result for the story.
func (s *sender) end(f *flight, succeeded bool, text string) {
	b := s.node()
	s.endChange(f, succeeded)
	s.endReduction(f, succeeded)
	if !succeeded {
		s.problems[f.Name] = f.problems
	}
	s.current = attempt{}
	delete(s.open, b.id)
	b.out.StopTimer(timerOperator)
	b.narrate(f.String(), text)
}

// joinProblems returns the problems of a request on one line.
func joinProblems(problems []string) string { return shorten(strings.Join(problems, "; "), maxLine) }

// RequestProblem describes the last failure of the named request of the operator, or returns "".
func (s *Survey) RequestProblem(name string) string {
	if s.run == nil {
		return ""
	}
	return joinProblems(s.run.Maintenance.problems[name])
}
