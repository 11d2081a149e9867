package node

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"schism/sim"
)

// NotReady is the ID of the violation of a cluster that has not formed in time.
const NotReady = "not-ready"

// Formation is the procedure by which the first client, as an operator, forms a cluster. Clients and faults begin at a
// fixed time, so that cases have fixed times. If the cluster is ready earlier, the clocks of all programs stand still
// until then, and the wait costs nothing.
type Formation struct {
	Steps []Step
	// End is the time at which clients begin.
	End sim.Time
	// ReadyLog maps a server to the line that it logs once it is ready.
	ReadyLog map[sim.NodeID]*regexp.Regexp
	// Accept, if not nil, matches the errors that count as a successful request.
	Accept *regexp.Regexp
	// HTTP, if not nil, carries the requests in HTTP, which the clients do not speak.
	HTTP Protocol

	started, logged, ready []sim.NodeID
	// formed is the time at which the last step has ended, or 0.
	formed sim.Time
}

// Step is one step of a [Formation]. One of its parts is set.
type Step struct {
	// Start starts a server. Logged waits for its line in ReadyLog, and Ready records that it is ready.
	Start, Logged, Ready sim.NodeID
	// Request is sent to the servers in To, one after the other, until it succeeds. IsHTTP is set if it is in HTTP.
	Request Command
	IsHTTP  bool
	To      []sim.NodeID
	// Pause waits, and Leader waits until a server leads.
	Pause  time.Duration
	Leader bool
}

const (
	// pollInterval is the time between two looks at a condition, and retryInterval that between two requests.
	pollInterval, retryInterval = 50 * time.Millisecond, 200 * time.Millisecond
	// requestPatience bounds the wait for the answer to a request.
	requestPatience = 5 * time.Second
	// firstCommand is the number of the first attempt of the operator. Those of operations stay far below it.
	firstCommand sim.Token = 1 << 30
	// operatorName differs from the names of all clients, so that no server takes an operation for a repeated request.
	operatorName = "c0"
)

// IsNew reports whether a server starts for the first time, or has not become ready since.
func (r *Run) IsNew(id sim.NodeID) bool {
	if f := r.Formation; f != nil && !id.IsDependency() {
		return !slices.Contains(f.ready, id)
	}
	return r.installations[id] == nil
}

// programTime returns the time that programs see at a time of their node.
func (f *Formation) programTime(now sim.Time) sim.Time {
	if f == nil || f.formed == 0 || now < f.formed {
		return now
	}
	return max(f.formed, now-(f.End-f.formed))
}

// nodeTime returns the earliest time at which programs see the time t.
func (f *Formation) nodeTime(t sim.Time) sim.Time {
	if f == nil || f.formed == 0 || t <= f.formed {
		return t
	}
	return t + (f.End - f.formed)
}

// awaitsTurn reports whether the server must not start yet. Otherwise, if it has waited, ev becomes its Start event.
func (p *process) awaitsTurn(ev *sim.Event, out *sim.Effects) bool {
	f := p.run.Formation
	if p.id.IsDependency() || ev.Kind != sim.Start && !p.waiting {
		return false
	}
	p.waiting = p.run.awaitsDependencies() || f != nil && !slices.Contains(f.started, p.id)
	if p.waiting {
		out.SetTimer(timerOperator, pollInterval, pollInterval)
	} else if ev.Kind != sim.Start {
		*ev = sim.Event{Kind: sim.Start, Wall: ev.Wall}
	}
	return p.waiting
}

// watchReadiness handles a line of the log.
func (p *process) watchReadiness(line string) {
	if d := p.dependency(); d != nil && !d.isReady {
		d.isReady = match(d.Ready, line) != nil
	}
	if f := p.run.Formation; f != nil && f.formed == 0 && match(f.ReadyLog[p.id], line) != nil {
		f.logged = append(f.logged, p.id)
	}
}

// announceLeader repeats the mark of the first election when the faults begin, since they do not count earlier marks.
func (p *process) announceLeader(now sim.Time) {
	if f := p.run.Formation; f != nil && !p.announced && now >= f.End {
		p.announced = true
		if p.isLeading() {
			p.out.Mark(sim.MarkLeaderElected)
		}
	}
}

// operator carries out a [Formation].
type operator struct {
	*Formation
	commander
	// next is the index of the current step. until is the end of its pause, or of the wait for its request, or 0.
	next  int
	until sim.Time
	// current is the open request. tries counts all of them, and turn those of the current step. problems maps a
	// server to its last problem.
	current     attempt
	tries, turn int
	problems    map[sim.NodeID]string
}

// newOperator returns the operator of a client, or nil if it has none.
func newOperator(t Transport) *operator {
	b := t.node()
	f := b.run.Formation
	if f == nil || f.formed != 0 || b.id != sim.Client(1) {
		return nil
	}
	return &operator{Formation: f, commander: newCommander(t, f.HTTP), problems: map[sim.NodeID]string{}}
}

// Begin starts the servers that need not wait for the operator.
func (f *Formation) Begin() {
	for len(f.Steps) > 0 && f.Steps[0].Start != 0 {
		f.started = append(f.started, f.Steps[0].Start)
		f.Steps = f.Steps[1:]
	}
}

// takes reports whether an event is for the operator. The default client has none but timers before the cluster forms.
func (o *operator) takes(ev *sim.Event) bool {
	if ev.Kind == sim.Timeout && ev.Timer < timerOperator {
		return false
	}
	return o.formed == 0 || o.ownsChannel(ev)
}

func (o *operator) step(now sim.Time, ev *sim.Event, out *sim.Effects) {
	if ev.Kind != sim.Timeout || ev.Timer != timerOperator {
		o.conclude(o.receiver(ev).step(now, ev, out, nil), out)
		if ev.Kind == sim.Start {
			out.SetTimer(timerOperator, 0, 0)
		}
		return
	}
	b := o.clients.node()
	b.out = out
	if now >= o.End-sim.Time(pollInterval) {
		b.host.Fail(sim.Violatef(NotReady, "the cluster has not formed within %v: %s", time.Duration(o.End), o.lack()))
		return
	}
	for o.next < len(o.Steps) && o.perform(now, ev, out) {
		o.next++
		o.until = 0
	}
	if o.next == len(o.Steps) {
		o.formed = now
		b.narrate("the cluster is ready", "all clocks stand still until "+o.End.String())
	}
}

// perform works on the current step, and reports whether it has ended. If not, the timer is set.
func (o *operator) perform(now sim.Time, ev *sim.Event, out *sim.Effects) (done bool) {
	out.SetTimer(timerOperator, pollInterval, pollInterval)
	switch s, b := &o.Steps[o.next], o.clients.node(); {
	case b.run.awaitsDependencies():
		return false
	case s.Start != 0:
		o.started = append(o.started, s.Start)
	case s.Ready != 0:
		o.ready = append(o.ready, s.Ready)
	case s.Logged != 0:
		return slices.Contains(o.logged, s.Logged)
	case s.Leader:
		_, ok := b.host.View().Leader()
		return ok
	case s.Request == "":
		if o.until == 0 {
			o.until = now.Add(s.Pause)
		}
		return now >= o.until
	case now < o.until:
		return false
	default:
		if o.current.number != 0 {
			o.problems[o.current.server] = fmt.Sprint("no answer within ", requestPatience)
		}
		o.current = attempt{number: firstCommand + sim.Token(o.tries), server: s.To[o.turn%len(s.To)], op: s.Request,
			caller: Caller{Client: operatorName, Seq: uint64(o.next + 1)}}
		o.tries++
		o.turn++
		o.until = now.Add(requestPatience)
		o.conclude(o.sender(s.IsHTTP).step(now, ev, out, &o.current), out)
		return false
	}
	return true
}

// conclude handles the result of the open request, if there is one.
func (o *operator) conclude(r *result, out *sim.Effects) {
	if r == nil || o.current.number == 0 {
		return
	}
	b := o.clients.node()
	b.out = out
	a := o.current
	o.current = attempt{}
	problem := readable(cmp.Or(r.reply, r.problem))
	if r.outcome == sim.OK || match(o.Accept, r.reply+r.problem) != nil {
		o.next++
		o.turn = 0
		o.until = 0
		clear(o.problems)
		b.narrate(readable(fmt.Sprint(a.op))+" at "+a.server.String(), "done")
		return
	}
	o.problems[a.server] = problem
	o.until = b.host.View().Now().Add(retryInterval)
	out.Decide(readable(fmt.Sprint(a.op))+" at "+a.server.String(), problem)
}

// lack describes the step that has not ended.
func (o *operator) lack() string {
	switch s := o.Steps[min(o.next, len(o.Steps)-1)]; {
	case s.Logged != 0:
		return fmt.Sprintf("%s has logged no line that matches `%s`", s.Logged, o.ReadyLog[s.Logged])
	case s.Leader:
		return "no server has logged that it leads"
	case s.Request != "":
		var problems []string
		for _, id := range s.To {
			if problem, ok := o.problems[id]; ok {
				problems = append(problems, id.String()+": "+problem)
			}
		}
		return fmt.Sprintf("%s has not succeeded (%s)", s.Request, strings.Join(problems, "; "))
	}
	return "its steps need more time"
}
