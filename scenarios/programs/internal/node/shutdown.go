package node

import (
	"fmt"
	"slices"
	"time"

	"schism/scenarios/internal/cases/recorded"
	"schism/scenarios/internal/faults/classify"
	"schism/scenarios/internal/observe/programio"
	"schism/scenarios/programs/internal/guest/wire"
	"schism/sim"
)

// This file follows a process from SIGTERM to its end.

const (
	sigkill, sigterm = 9, 15
	// drainTime is the time that open operations get to end before SIGTERM, under recorded.IdleAtStops.
	drainTime = 500 * time.Millisecond
	// reviewInterval is the longest time between two looks at a stop that Program.StopsWithin bounds.
	reviewInterval = time.Second
)

// Terminate is the message that makes a server restart gracefully: with the next release if Upgrade is set, and
// with the first one if Rollback is.
type Terminate struct{ Upgrade, Rollback bool }

// Kind implements [sim.Message].
func (Terminate) Kind() string { return "Signal" }

// Fold implements [sim.Message].
func (Terminate) Fold(d sim.Digest) sim.Digest { return d }

// String implements [sim.Message].
func (Terminate) String() string { return "SIGTERM" }

// Restart is the provocation that restarts a server gracefully.
func Restart(id sim.NodeID, m sim.Machine) (sim.NodeID, sim.Message) {
	return id, orderStop(m, Terminate{})
}

// orderStop begins the stop of the machine m, and returns the message for it. The stop must begin with the fault, and
// not with the arrival of the message, since the checks of progress look for excuses at each fault.
func orderStop(m sim.Machine, message Terminate) sim.Message {
	if p := processOf(m); p != nil && p.child != nil && !p.isOrdered {
		p.suspect(false)
		p.isOrdered = true
		p.run.stopChanges++
	}
	return message
}

// shutdown is the state of a stop. Its flags are set in the order of their fields, and never cleared.
type shutdown struct {
	// isOrdered is set by the fault, isDraining if SIGTERM waits for drainTime, and terminating once it was sent.
	isOrdered, isDraining, terminating bool
	// isForced is set once SIGKILL was sent, and isGraceful if the process has exited before that.
	isForced, isGraceful bool

	// signaledAt is the time of SIGTERM, and reviewedAt that of the last look at the stop.
	signaledAt, reviewedAt sim.Time
	// used is the time that counts towards Program.StopsWithin. excused is the time after the heal that faults have
	// kept from counting.
	used, excused time.Duration
	// seenChanges is Run.stopChanges as of reviewedAt.
	seenChanges int
	// hangAliases is set once the stop is overdue.
	hangAliases []string
}

// HangAliases returns the further texts by which a known finding may name an overdue stop. It is for the harness.
func (p *process) HangAliases() []string { return p.hangAliases }

// IsStopping is for [classify.IsStopping], and for package checker.
func (p *process) IsStopping() bool { return p.isOrdered && p.child != nil }

// StopEnd is for [classify.StopEndOf].
func (p *process) StopEnd() classify.StopEnd {
	switch {
	case !p.terminating || p.child != nil:
		return 0
	case p.isGraceful:
		return classify.Graceful
	}
	return classify.Abrupt
}

// idlesAtStops reports whether the run has recorded.IdleAtStops.
func (r *Run) idlesAtStops() bool { return r.Setting(recorded.IdleAtStops) == "true" }

// stopsWithin returns the bound on the stop of the process, or 0 if it has none.
func (p *process) stopsWithin() time.Duration {
	if !classify.IsServer(p.id) {
		return 0
	}
	return p.program.StopsWithin
}

// terminate handles a [Terminate].
func (p *process) terminate() {
	switch {
	case p.terminating || p.isDraining:
	case p.run.idlesAtStops():
		p.isDraining = true
		p.out.SetTimer(timerGrace, drainTime, drainTime)
	default:
		p.sendSIGTERM()
	}
}

func (p *process) sendSIGTERM() {
	p.terminating = true
	p.signaledAt = p.host.View().Now()
	p.reviewedAt = p.signaledAt
	p.seenChanges = p.run.stopChanges
	p.in.Add(wire.Record{Op: wire.Signal, A: sigterm})

	wait := classify.GracePeriod
	if bound := p.stopsWithin(); bound > 0 {
		wait = min(bound, reviewInterval)
	}
	p.out.SetTimer(timerGrace, wait, wait)
}

func (p *process) sendSIGKILL() {
	p.isForced = true
	p.in.Add(wire.Record{Op: wire.Signal, A: sigkill})
}

// continueStop handles timerGrace.
func (p *process) continueStop() {
	switch {
	case p.child == nil: // the operator has removed the server meanwhile
	case !p.terminating:
		p.narrate("gets SIGTERM", fmt.Sprint("the clients have begun no operation for ", drainTime))
		p.sendSIGTERM()
	case p.stopsWithin() > 0:
		p.reviewStop()
	default:
		p.sendSIGKILL()
	}
}

// faultlessSince returns the time since which all nodes have been up, and no fault has been active. The clients count
// too, since a server may wait for the rest of a request.
func (p *process) faultlessSince() sim.Time {
	v := p.host.View()
	return min(v.Now(), v.Timeliness(slices.Concat(v.Servers(), v.Clients())...).Timely)
}

// reviewStop counts the time since the last review, and ends the stop if it is overdue.
//
// A server may wait for another one that is stopping too, for example to hand its data over. So the count begins anew
// whenever another stop begins or ends, and the longest bound among the stopping servers applies. If all of them hang,
// nothing changes any more, and the first to use up that time is reported.
func (p *process) reviewStop() {
	now := p.host.View().Now()
	faultless := max(p.reviewedAt, p.faultlessSince())
	p.used += now.Sub(faultless)
	p.excused += max(0, faultless.Sub(max(p.reviewedAt, p.run.Healed)))
	p.reviewedAt = now
	if p.seenChanges != p.run.stopChanges {
		p.seenChanges = p.run.stopChanges
		p.used = 0
	}

	bound := p.longestBound()
	switch {
	case p.used >= bound:
		p.failAsHung()
	case p.excused >= max(bound, classify.GracePeriod): // for example, a peer is lost for good
		p.run.Notice(p.program.Binary.Name + " was killed long after SIGTERM; Program.StopsWithin did not apply, " +
			"since a fault did not end")
		p.sendSIGKILL()
	default:
		wait := min(bound-p.used, reviewInterval)
		p.out.SetTimer(timerGrace, wait, wait)
	}
}

// longestBound returns the greatest stopsWithin among this server and the others that are stopping.
func (p *process) longestBound() time.Duration {
	v := p.host.View()
	bound := p.stopsWithin()
	for _, n := range v.Servers() {
		if other := processOf(v.Machine(n)); other != nil && other.IsStopping() {
			bound = max(bound, other.stopsWithin())
		}
	}
	return bound
}

// failAsHung ends the run with the violation of a stop that is overdue.
func (p *process) failAsHung() {
	all := p.saveStacks()
	goroutines := groupGoroutines(all.Stacks)
	hangs := p.hangsIn(p.stateOf(all), p.healthy())
	waits, first := programio.DescribeHangs(hangs)
	reason := fmt.Sprintf("it is still running %v after SIGTERM, and has had the %v of Program.StopsWithin without "+
		"any fault", p.host.View().Now().Sub(p.signaledAt).Round(time.Millisecond), p.stopsWithin())
	reason += waits + goroutines.describe(p.program.Binary.SourceLines)
	reason += p.advice("\n    if it needs more time, raise Program.StopsWithin; " +
		"if it keeps running on purpose, set only Program.MayIgnoreSIGTERM")

	violation := p.violation("hang:shutdown", reason, nil)
	violation.Place = first.Place
	violation.Source = first.Source
	if main := goroutines.waitingMain(); main != nil { // other goroutines may block without harm during a shutdown
		linesOf := p.program.Binary.SourceLines
		line := main[max(0, main.ownFrame(linesOf))]
		violation.Place = line.Place()
		violation.Source = sourceOfHang(line, linesOf)
	} else {
		p.hangAliases = programio.AliasesOf(hangs, first)
	}
	p.failWith(violation, reason)
}
