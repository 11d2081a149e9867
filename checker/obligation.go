package checker

import (
	"slices"
	"time"

	"schism/sim"
)

// promise is a kind of obligation, with the terms that all obligations of the kind share.
type promise struct {
	// id is the ID of the violation.
	id string
	// assumes is the level of [sim.Timeliness] that the deadline needs, from the time margin before the start on.
	assumes assumption
	margin  time.Duration
	mode    deadlineMode
	// baseline is the share of runs that may miss a deadline. It is only reported.
	baseline sim.Ratio
	// patience is the age at which an open obligation is suspected to be stuck, and horizon the time that a rerun waits
	// for it. Both matter only with estimatedDeadlines.
	patience, horizon time.Duration

	// lasting is set if the obligations are to keep a state, not to reach one: the end of the run meets them.
	lasting bool

	// opened counts all obligations of this run, count those that are decided.
	opened int
	count  Obligations
	// reruns counts the reruns of this run. triedAfter is the last disturbance after which an inconclusive failure has
	// had one, plus 1.
	reruns     int
	triedAfter sim.Time
	// isExplained is set once count.FirstMiss names a slow recovery.
	isExplained bool
}

// assumption is a level of [sim.Timeliness].
type assumption uint8

const (
	healthy assumption = iota
	timely
	lossless
)

// The reasons for which obligations are waived.
const (
	waivedFault      = "fault"
	waivedAction     = "operator's action"
	waivedLate       = "late message"
	waivedLoss       = "lost message"
	waivedPartial    = "partial partition"
	waivedNoLeader   = "no steady leader"
	waivedOutside    = "server outside the quorum"
	waivedCatchingUp = "catching up"
	waivedExcepted   = "excepted"
	waivedUnknown    = "unknown outcome"
	waivedEnd        = "end of the run"
)

// obligation is progress that some servers owe by a deadline, provided that their environment is timely.
//
//  1. It is counted exactly once: as met, as waived with a reason, or as missed.
//  2. With estimatedDeadlines it stays open after its deadline, until the progress is made or no longer owed.
//
// Its states follow from open and counted:
//
//	state    open   counted  entered by                                 left by
//	owed     true   false    begin                                      meet, waive, excuse, miss
//	watched  true   true     excuse or miss, with estimatedDeadlines    meet, waive, abandon, or a stuck rerun
//	ended    false  any      meet, waive, abandon; excuse if hard       nothing
//
// With hardDeadlines a miss is a violation, which ends the run. A stuck rerun is one, too, and turns a waiver into a
// miss. An obligation that is still owed at the end of the run is waived, or met if its promise is lasting.
//
// For example, an election with an estimated deadline of 3 s and a patience of 1.5 s:
//
//	10.0 s  the leader crashes, and four servers reach each other: owed
//	11.5 s  no leader yet; a stabilized rerun elects one, so the election is not stuck: still owed
//	13.0 s  the deadline passes; it counts as missed, or as waived if a message was late since 10.0 s: watched
//	13.4 s  n2 leads: ended, and the count stays as it is
type obligation struct {
	*promise
	// servers and node are the nodes that it depends on. node is the client or follower that waits, or 0.
	servers ServerSet
	node    sim.NodeID
	// peers, if not empty, narrows the losses that count to those between node and these servers.
	peers ServerSet
	// seq is the event at which it was opened. With id and node it identifies the obligation in a rerun.
	seq             uint64
	start, deadline sim.Time
	// suspectAt is the time of the next rerun.
	suspectAt     sim.Time
	open, counted bool
	// waiver is the reason for which it was counted as waived, or "".
	waiver string
}

// due returns the time from which [Ledger.review] must look at o.
func (o *obligation) due() sim.Time {
	switch {
	case !o.open:
		return sim.Never
	case o.counted:
		return o.suspectAt
	}
	return min(o.deadline+1, o.suspectAt)
}

// excuse counts o as waived, unless it is counted already. With estimates it stays open, since it may still be stuck.
func (o *obligation) excuse(reason string) {
	if o.open && !o.counted {
		o.counted, o.waiver = true, reason
		o.count.waive(reason, 1)
		o.open = o.mode == estimatedDeadlines
	}
}

// Ledger keeps the obligations of one run for [Service] and [Liveness], and decides how each of them ends. The zero
// value is ready for use.
type Ledger struct {
	// Rerun repeats the current run in a new world with KeepBeyondLimit, up to the event seq. It then calls resume with
	// that world and its ledger. If Rerun is nil, no obligation is ever found to be stuck.
	Rerun func(seq uint64, resume func(*sim.World, *Ledger))
	// Once, if not nil, returns the result of decide, which makes reruns. If an equal run has asked the same question,
	// it may return the earlier result instead. It is for schism's own packages only.
	Once func(question string, decide func() any) any
	// Agreement, if not nil, shows the progress of servers without a [Replica]. Keep resets it. It is for schism's own
	// packages only.
	Agreement *Agreement
	// Slow is the server that was still catching up in the rerun behind the run's violation, or 0.
	Slow sim.NodeID

	promises []*promise
	adapt    Adapter
	// misled, lingers, moves and disrupts are the fields of the system's [Availability].
	misled, lingers, moves bool
	disrupts               func(input any) bool
	// polls look for progress that is not noticed at the event that makes it.
	polls []func(v sim.View)
	// trial is nil unless this run is a rerun that has been stabilized.
	trial *trial
	// held lists the variables that have held an obligation. A rerun looks for its suspect there.
	held  []*obligation
	nodes []sim.NodeID
}

// Keep makes l the ledger of the given observers, and empties it. Call it before each run, after their Reset.
func (l *Ledger) Keep(s *Service, live *Liveness) {
	*l = Ledger{Rerun: l.Rerun, Once: l.Once, promises: l.promises[:0], nodes: l.nodes}
	s.join(l)
	live.join(l)
}

// isAction reports whether an operation is an action of an operator.
func (l *Ledger) isAction(input any) bool { return l.disrupts != nil && l.disrupts(input) }

// Obligations returns the counts for each promise that has had an obligation.
func (l *Ledger) Obligations() []Obligations {
	var all []Obligations
	for _, p := range l.promises {
		c := p.count
		if p.opened == 0 {
			continue
		}
		c.ID, c.Baseline, c.Waivers = p.id, p.baseline, slices.Clone(c.Waivers)
		if open := p.opened - c.Met - c.Waived - c.Missed; p.lasting {
			c.Met += open
		} else {
			c.waive(waivedEnd, open)
		}
		all = append(all, c)
	}
	return all
}

// begin opens o, which has its promise, its nodes, its start and its deadline.
func (l *Ledger) begin(v liveView, o *obligation) {
	o.seq, o.open, o.suspectAt = v.Seq(), true, sim.Never
	if o.mode == estimatedDeadlines {
		o.suspectAt = o.start.Add(o.patience + 1)
	}
	o.opened++
	if l.Rerun == nil && !slices.Contains(l.held, o) {
		l.held = append(l.held, o)
	}
}

// meet ends o, if it is open, because the progress was made.
func (l *Ledger) meet(o *obligation) {
	if o.open && !o.counted {
		o.count.Met++
	}
	l.end(o)
}

// waive ends o, if it is open, because the progress is no longer owed.
func (l *Ledger) waive(o *obligation, reason string) {
	o.excuse(reason)
	l.end(o)
}

// end closes o.
func (l *Ledger) end(o *obligation) {
	if o.open && l.trial.concerns(o) {
		l.trial.over = true
	}
	o.open = false
}

// untimely returns why the environment of o has not been as its promise assumes, and until when. The reason is "" if it
// has been.
func (l *Ledger) untimely(v liveView, o *obligation) (reason string, until sim.Time) {
	t, from := l.timeliness(v, o), max(0, o.start.Add(-o.margin))
	until = min(v.Now(), [...]sim.Time{t.Healthy, t.Timely, t.Lossless}[o.assumes])
	switch {
	case l.intolerable(v, o.servers) != 0:
		return waivedPartial, v.Now()
	case until <= from:
		return "", until
	case t.Healthy > from, max(delayedUntil(v, o.node), delayedUntil(v, o.servers.of(v.Servers())...)) > from:
		return waivedFault, until
	case t.Timely > from:
		return waivedLate, until
	}
	return waivedLoss, until
}

// timeliness returns the timeliness of the nodes of o.
func (l *Ledger) timeliness(v liveView, o *obligation) sim.Timeliness {
	l.nodes = append(l.nodes[:0], o.node)
	for i, n := range v.Servers() {
		if o.servers.has(i) {
			l.nodes = append(l.nodes, n)
		}
	}
	t := v.Timeliness(l.nodes...)
	if o.peers == 0 {
		return t
	}
	t.Lossless = t.Timely
	for i, n := range v.Servers() {
		if o.peers.has(i) {
			t.Lossless = max(t.Lossless, v.Timeliness(append(l.nodes[:1], n)...).Lossless)
		}
	}
	return t
}

// miss counts o, whose progress has not come in time, as missed, or as waived if its environment was not timely. It
// returns a violation if the deadline is hard. describe returns the text of the violation.
func (l *Ledger) miss(v liveView, o *obligation, describe func() string) *sim.Violation {
	if !o.open || o.counted {
		return nil
	}
	if reason, _ := l.untimely(v, o); reason != "" {
		o.excuse(reason)
		return nil
	}
	o.counted = true
	if o.count.Missed++; o.count.Missed == 1 {
		o.count.FirstMiss = "t=" + v.Now().String() + " " + describe()
	}
	if o.mode == estimatedDeadlines || l.trial != nil {
		return nil
	}
	return l.violation(v, o, describe())
}

// review checks o, whose progress has not been made by the time now. It returns a violation if o has missed a hard
// deadline, or is stuck.
func (l *Ledger) review(v liveView, now sim.Time, o *obligation, describe func() string) *sim.Violation {
	if now > o.deadline {
		if found := l.miss(v, o, describe); found != nil {
			return found
		}
	}
	if !o.open || o.mode == hardDeadlines || now < o.suspectAt {
		return nil
	}
	o.suspectAt = v.Now().Add(max(o.patience, v.Now().Sub(o.start)))
	return l.confirm(v, o, v.Seq(), describe)
}

// abandon ends o, an operation that its client has given up. Its rerun is stabilized at the call.
func (l *Ledger) abandon(v liveView, o *obligation, f failure, describe func() string) *sim.Violation {
	found := l.miss(v, o, describe)
	switch {
	case !o.open || o.mode == hardDeadlines:
	case l.trial != nil && l.trial.over:
	case l.trial != nil:
		l.trial.abandoned(o, f.conclusive && l.timeliness(v, o).Timely <= max(0, o.start.Add(-f.grace)))
		if l.trial.over {
			l.trial.recovering = l.mayBeRecovering(v, o)
		}
	case f.conclusive || o.triedAfter != f.disturbed+1:
		o.triedAfter = f.disturbed + 1
		found = l.confirm(v, o, o.seq, describe)
	}
	o.open = false
	return found
}

// failure holds the circumstances in which a client has given up an operation.
type failure struct {
	// disturbed is the time of the last fault or change of the leader, and grace the time that the system may need to
	// recover from one.
	disturbed sim.Time
	grace     time.Duration
	// conclusive is set if no disturbance explains the failure.
	conclusive bool
}

// violation returns the violation of o, with the state of each server.
func (l *Ledger) violation(v liveView, o *obligation, text string) *sim.Violation {
	return sim.Violatef(o.id, "%s: %s", text, describeServers(v, l.adapt)).Involve(o.node)
}
