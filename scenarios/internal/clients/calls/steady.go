package calls

import (
	"fmt"
	"time"

	"schism/sim"
)

// This file lets a client keep its workload, and fill the pauses with writes to a key of its own.
//
// A workload for finding bugs has long pauses and many reads, so the time between two of its successful writes says
// little about the servers. Writes alone would say more, but find no stale read.

// Steady describes those writes.
type Steady struct {
	// A client writes from From on, Pause after the end of its last steady write. The first that begins after Until is
	// its last.
	From, Until sim.Time
	Pause       time.Duration
	// Count is the number of the steady writes so far.
	Count int
}

// beside is the state of a desk whose client follows its own script between the orders.
type beside struct {
	// ownDue and steadyDue are on the client's clock. ownDue is sim.Never while the script has no next operation.
	ownDue, steadyDue sim.Time
	// isOwnOpen is set while an operation of the script is open, and wasOwn if the latest operation was one.
	isOwnOpen, wasOwn bool
	// ownServer is the server that the script has asked last, or 0.
	ownServer sim.NodeID
	// hasStopped is set once the last steady write has begun.
	hasStopped bool
	// wasCalling is the result of isCalling before the current step.
	wasCalling bool
	// yieldsAt is the time at which the open operation makes way for a call, or 0 if no call waits for it.
	yieldsAt sim.Time
}

// callPatience is the longest time for which a call waits for an operation of the workload.
const callPatience = 100 * time.Millisecond

// yielder is a [Client] that can give up an operation before its timeout.
type yielder interface {
	GiveUpIn(time.Duration, *sim.Effects)
}

// preferrer is a [Client] that can be sent back to a server without a new session.
type preferrer interface{ Prefer(sim.NodeID) }

// finisher is a [Client] whose script ends with reads that expect all writes to be over.
type finisher interface{ ChoosesServers() bool }

// FirstOperatorsCall returns the time of the first operator's call, or sim.Never.
func (b *Board) FirstOperatorsCall() sim.Time {
	if !b.hasOperated {
		return sim.Never
	}
	return b.operatedAt
}

// HasWorkedOnCall reports whether the latest step of a client has begun, continued or ended a call.
func (b *Board) HasWorkedOnCall() bool { return b.stepping != nil && b.stepping.wasCalling }

// stepBeside is Step under a [Steady].
func (d *Desk) stepBeside(now sim.Time, ev sim.Event, out *sim.Effects) {
	_, isOrder := ev.Msg.(*Order)
	isPause := ev.Kind == sim.Timeout && ev.Timer == timerPause
	switch {
	case ev.Kind == sim.Start:
		d.ownDue = sim.Never
		d.follow(now, ev, out)
		out.SetTimer(timerPause, 0, 0)
	case !isOrder && !isPause:
		if d.follow(now, ev, out) {
			out.SetTimer(timerPause, 0, 0)
		}
	case d.isOwnOpen || d.isAsking:
	case len(d.orders) > 0:
		d.begin(out)
	default:
		d.beginNext(now, out)
	}
	d.makeWay(now, out)
}

// makeWay ends an operation that keeps a call waiting. Without a quorum, all clients wait for seconds. The member-add
// in "9s call member-add node n2; 10s restart n2" would then follow the restart, and that is another procedure.
func (d *Desk) makeWay(now sim.Time, out *sim.Effects) {
	c, canYield := d.Client.(yielder)
	if !canYield || d.openCalls() == 0 || d.isCalling() || !d.isOwnOpen && !d.isAsking {
		d.yieldsAt = 0
		return
	}
	if d.yieldsAt == 0 {
		d.yieldsAt = now.Add(callPatience)
	}
	c.GiveUpIn(max(0, d.yieldsAt.Sub(now)), out)
}

// openCalls counts the orders that are no steady writes. Only the first order can be one.
func (d *Desk) openCalls() int {
	return len(d.orders) - int(sim.Bit(len(d.orders) > 0 && d.orders[0].IsSteady))
}

// beginNext begins the operation that is due, or sets the timer for it. If both kinds are due, they take turns.
func (d *Desk) beginNext(now sim.Time, out *sim.Effects) {
	trueNow := d.board.View().Now()
	ownDue := d.ownDue
	steadyDue := max(d.steadyDue, now.Add(d.board.Steady.From.Sub(trueNow)))
	// The run waits for the last write, so a long pause must not put that off.
	steadyDue = min(steadyDue, now.Add(d.board.Steady.Until.Add(time.Second).Sub(trueNow)))
	if d.hasStopped {
		steadyDue = sim.Never
	} else if c, ok := d.Client.(finisher); ok && c.ChoosesServers() {
		ownDue = sim.Never
	}

	switch next := min(ownDue, steadyDue); {
	case ownDue <= now && (!d.wasOwn || steadyDue > now):
		d.beginOwn(now, out)
	case steadyDue <= now:
		d.beginSteady(trueNow, out)
	case next != sim.Never:
		out.SetTimer(timerPause, next.Sub(now), next.Sub(now))
	}
}

// beginOwn lets the script continue at its own last server. A steady write leaves a leader that was cut off, since that
// cannot commit. If the reads of the script followed, none of them would see the stale values of that leader.
func (d *Desk) beginOwn(now sim.Time, out *sim.Effects) {
	if c, ok := d.Client.(preferrer); ok && d.ownServer != 0 {
		c.Prefer(d.ownServer)
	}
	d.ownDue = sim.Never
	d.follow(now, sim.Event{Kind: sim.Timeout, Timer: timerPause}, out)
	if !d.isOwnOpen { // the client holds the operation back
		out.SetTimer(timerPause, 0, 0)
	}
}

func (d *Desk) beginSteady(trueNow sim.Time, out *sim.Effects) {
	s := d.board.Steady
	o, err := d.newOrder(Spell(Put, "steady-"+d.id.String(), fmt.Sprint("s", s.Count+1)))
	d.hasStopped = trueNow > s.Until || err != nil
	if err != nil {
		d.board.Notice("the clients cannot make steady writes: " + err.Error())
		out.SetTimer(timerPause, 0, 0)
		return
	}

	s.Count++
	o.IsSteady = true
	d.orders = append(d.orders, o)
	d.wasOwn = false
	d.begin(out)
}

// follow steps the client, takes over its pause, and reports whether its operation has ended.
func (d *Desk) follow(now sim.Time, ev sim.Event, out *sim.Effects) (hasEnded bool) {
	from := len(out.List())
	d.Client.Step(now, ev, out)

	var end sim.Effect
	out.Rewrite(from, func(f sim.Effect) (_ sim.Effect, keep bool) {
		isPause := f.Kind == sim.EffectSetTimer && f.Timer == timerPause
		switch {
		case f.Kind == sim.EffectInvoke: // after a return, the client tries the same request at another server
			hasEnded = false
			d.isOwnOpen = !d.isAsking
			d.wasOwn = !d.isAsking
		case f.Kind == sim.EffectReturn:
			end = f
			hasEnded = true
			d.isOwnOpen = false
		case (f.Kind == sim.EffectSend || f.Kind == sim.EffectDial) && d.isOwnOpen:
			d.ownServer = f.To
		case isPause && !d.isAsking: // after an order, the pause would begin again
			d.ownDue = now.Add(time.Duration(f.Min))
		}
		return f, !isPause
	})

	if hasEnded && d.isAsking {
		if d.orders[0].IsSteady {
			d.steadyDue = now.Add(d.board.Steady.Pause)
		} else if end.Outcome != sim.OK {
			d.orders[0].Refusal = d.RefusalIn(ev.Msg)
		}
		d.conclude(end.Outcome, end.Value)
	}
	return hasEnded
}
