package node

import (
	"slices"
	"strings"
	"time"

	"schism/scenarios/internal/observe/programio"
	"schism/scenarios/programs/internal/guest/wire"
	"schism/sim"
)

// crashDelay is the time from a crash in a stall to the next start.
const crashDelay = 100 * time.Millisecond

// stalls holds the state of the fault "stall goroutine".
type stalls struct {
	// orders holds the orders for the next step. An order is no step itself, so that a stall which never happens
	// leaves the run as it is, and the shrinker can remove it.
	orders []stallOrder
	// endsStalls is set if the next step first ends the earlier stalls.
	endsStalls bool
	// ordered is set while the kernel may have stalls, and stalled lists the goroutines that are stalled.
	ordered bool
	stalled []programio.Stall
	// nextCall is the call that the previous record has announced, or "". A stall before that call is the next record.
	nextCall string
	// bornAt is the world's time at the start of the process.
	bornAt sim.Time
}

// stallOrder is a stall that the world has ordered at the given time.
type stallOrder struct {
	wire.GoroutineStall
	at sim.Time
}

// Stall is for [sim.Control.Stall].
func (p *process) Stall(fault int, s sim.Stall) {
	order := wire.GoroutineStall{ID: int64(fault), At: s.At, From: s.From, Draw: int64(s.Draw), Pass: int64(s.Pass),
		For: int64(s.For), Crash: s.Crash, IsNew: s.At == "" && s.NewAfter > 0, NewAfter: int64(s.NewAfter),
		NewFor: int64(s.NewAfter)}
	if s.Starting > 0 {
		order.Starting = int64(s.Starting)
		order.PPM = int64(s.Share) * 1_000_000 / int64(sim.Always)
		order.Draw += int64(p.host.View().Incarnation(p.id)) << 32 // each start tries other places
	}
	p.orders = append(p.orders, stallOrder{order, p.host.View().Now()})
	p.ordered = true
}

// EndStalls is for [sim.Control.EndStalls].
func (p *process) EndStalls() sim.Message {
	if p.ordered {
		p.orders = nil
		p.ordered = false
		p.endsStalls = true
	}
	if len(p.stalled) == 0 {
		return nil
	}
	return wakeUp{}
}

// sendOrders adds the orders to the frame of this step.
func (p *process) sendOrders() {
	if p.endsStalls {
		p.in.Add(wire.Record{Op: wire.EndStalls})
		p.endsStalls = false
	}
	for _, o := range p.orders {
		o.NewAfter -= int64(p.host.View().Now().Sub(o.at)) // the process has been idle since the order
		p.in.Add(o.Record(wire.Stall))
	}
	p.orders = nil
}

// stallChanged handles a Stalled or an Unstalled record.
func (p *process) stallChanged(r wire.Record) {
	if r.Op == wire.Unstalled {
		p.stallEnded(int(r.A), r.S)
		return
	}
	s := wire.StallOf(r)
	p.stalled = append(p.stalled, programio.Stall{Fault: int(s.ID), At: s.At})
	p.save("--- a goroutine stalls at " + s.At + " for " + time.Duration(s.For).String())
	p.host.Stalled(sim.Stalled{Node: p.id, Fault: int(s.ID), Files: s.Files, Call: p.nextCall, Started: p.bornAt,
		Stall: sim.Stall{At: s.At, From: s.From, Pass: int(s.Pass), For: time.Duration(s.For), Crash: s.Crash}})
}

// stallEnded records that a goroutine continues. place is "" unless the fault is a slow start.
func (p *process) stallEnded(fault int, place string) {
	at, from, isOfSlowStart := strings.Cut(place, " ")
	hasEnded := func(s programio.Stall) bool { return s.Fault == fault && (!isOfSlowStart || s.At == at) }
	if i := slices.IndexFunc(p.stalled, hasEnded); i >= 0 {
		p.stalled = slices.Delete(p.stalled, i, i+1)
	}

	if isOfSlowStart {
		p.host.UnstalledAt(fault, at, from)
	} else {
		p.host.Unstalled(fault)
	}
}

// crashInStall handles the crash with which a stall ends at the given place.
func (p *process) crashInStall(place string, s stack) {
	reason := "it crashes while a goroutine is stalled at " + place
	p.save("--- ends: " + reason + s.String())
	p.isKilled = true
	p.host.Respawn(reason, crashDelay)
	p.kill()
}

// wakeUp is the message that gives a process a step, in which its stalled goroutines continue.
type wakeUp struct{}

func (wakeUp) Kind() string                 { return "EndOfStalls" }
func (wakeUp) Fold(d sim.Digest) sim.Digest { return d }
func (wakeUp) String() string               { return "the end of its stalls" }
