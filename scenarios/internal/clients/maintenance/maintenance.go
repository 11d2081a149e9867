// Package maintenance describes the requests of an operator, such as a snapshot or a membership change, for the plans
// and checks that do not depend on how a request is sent.
//
// A request is an entry of the schedule: "2s provoke n2 snapshot". So cases, the shrinker and reports treat it as they
// treat any fault, and it never enters the history. The world hands it to a [Sender], one of a few extra clients that
// call no operations.
package maintenance

import (
	"cmp"
	"slices"
	"time"

	"schism/nemesis"
	"schism/scenarios/internal/faults/classify"
	"schism/sim"
)

// Request describes one kind of request. See programs.OperatorRequest for the fields.
type Request struct {
	Name string
	// Disrupts is also set if any of the next four fields is.
	Disrupts, Removes, Adds bool
	Undoes                  string
	// IsUndone is set if another request has this one in its field Undoes.
	IsUndone bool
	// Within is 0 for the default until [Requests.AtScale] has filled that in.
	Within time.Duration
}

// InFlight returns the name of the state of a server that has received the request, until the request ends.
func (r Request) InFlight() string { return r.Name + "-in-flight" }

// Succeeded returns the name of the mark that records the success of the request.
func (r Request) Succeeded() string { return r.Name + "-succeeded" }

// IsReversal reports whether the request makes sense only after another one.
func (r Request) IsReversal() bool { return r.Adds || r.Undoes != "" }

// NeedsReversal reports whether the cluster lacks a server or some redundancy after the request.
func (r Request) NeedsReversal() bool { return r.Removes || r.IsUndone }

// StandsAlone reports whether the request needs no other one before or after it.
func (r Request) StandsAlone() bool { return !r.IsReversal() && !r.NeedsReversal() }

// Requests lists the requests of a system, sorted by name.
type Requests []Request

// defaultWithin is the default of Request.Within at the time scale 1.
const defaultWithin = 5 * time.Second

// AtScale returns the requests for a run with the given time scale.
func (all Requests) AtScale(factor int) Requests {
	all = slices.Clone(all)
	for i := range all {
		all[i].Within = cmp.Or(all[i].Within, defaultWithin*time.Duration(factor))
	}
	return all
}

// Named returns the request with the given name.
func (all Requests) Named(name string) (r Request, ok bool) {
	i := slices.IndexFunc(all, func(r Request) bool { return r.Name == name })
	if i < 0 {
		return Request{}, false
	}
	return all[i], true
}

// Of returns the request that a fault provokes, if it provokes one.
func (all Requests) Of(a sim.Action) (r Request, ok bool) {
	fault, _ := classify.Fault(a)
	p, provokes := fault.(nemesis.Provoke)
	if !provokes {
		return Request{}, false
	}
	return all.Named(p.What)
}

// Faults returns a schedule without its requests. They belong to no class of faults, so every promise of a workload
// covers them.
func (all Requests) Faults(schedule nemesis.Schedule) nemesis.Schedule {
	if len(all) == 0 {
		return schedule
	}
	return slices.DeleteFunc(slices.Clone(schedule), func(e nemesis.Entry) bool {
		_, isRequest := all.Of(e.Do)
		return isRequest
	})
}

// Where returns the requests for which keep returns true.
func (all Requests) Where(keep func(Request) bool) Requests {
	return slices.DeleteFunc(slices.Clone(all), func(r Request) bool { return !keep(r) })
}

// Reversals returns the requests that reverse r.
func (all Requests) Reversals(r Request) Requests {
	return all.Where(func(other Request) bool { return r.Removes && other.Adds || other.Undoes == r.Name })
}

// Senders returns the number of senders in a run with the given number of servers. There are enough for a request to
// each server, and for one more.
func (all Requests) Senders(servers int) int {
	if len(all) == 0 {
		return 0
	}
	return servers + 1
}

// DisruptedUntil returns the time by which all disrupting requests of a schedule have ended, or 0 if it has none.
// healAt is the time by which the faults that wait for a mark or a state have happened.
func (all Requests) DisruptedUntil(schedule nemesis.Schedule, healAt sim.Time) (until sim.Time) {
	for _, e := range schedule {
		r, ok := all.Of(e.Do)
		if !ok || !r.Disrupts {
			continue
		}
		begin := sim.Time(e.When.After)
		if e.When.Waits() {
			begin = healAt
		}
		until = max(until, begin.Add(r.Within))
	}
	return until
}

// MayBeRemoved returns the number of servers that may be outside the cluster at once. The others remain a majority of
// every membership, whichever of the removals have taken effect.
func MayBeRemoved(servers int) int { return (servers - 1) / 2 }

// Order is the message that makes a [Sender] send a request for a server.
type Order struct {
	Request
	Server sim.NodeID
}

// Kind implements [sim.Message].
func (Order) Kind() string { return "Order" }

// Fold implements [sim.Message].
func (o Order) Fold(d sim.Digest) sim.Digest { return d.MixString(o.String()) }

// String implements [sim.Message].
func (o Order) String() string { return "the request " + o.Name + " for " + o.Server.String() }

// Sender is the machine of a client that sends requests, one at a time.
type Sender interface {
	// IsIdle reports whether the sender can take an order.
	IsIdle() bool
	// Take reserves an idle sender for an order, which the world then delivers to it. If the order must not be carried
	// out, Take returns the state of its server that forbids that: "was no member".
	Take(o Order) (obstacle string)
}

// Assign implements [sim.Config].Operate.
func (all Requests) Assign(v sim.View, server sim.NodeID, name string) (o sim.Order, ok bool) {
	r, ok := all.Named(name)
	switch {
	case !ok:
		return sim.Order{}, false
	case !classify.IsServer(server):
		return sim.Order{Missed: "was no server"}, true
	}
	order := Order{r, server}
	for _, id := range v.Clients() {
		if s, ok := v.Machine(id).(Sender); ok && s.IsIdle() && !v.Paused(id) {
			return sim.Order{Client: id, Message: order, Missed: s.Take(order)}, true
		}
	}
	return sim.Order{Missed: "got no request from the busy operator"}, true
}
