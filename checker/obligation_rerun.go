package checker

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"schism/sim"
)

// maxReruns bounds the reruns for one promise in one run. Further misses are only counted.
const maxReruns = 12

// trial is the state of a rerun after its stabilization. It decides whether one obligation is stuck.
type trial struct {
	// suspect is the obligation in the original run. seq and at are the event and the time of the stabilization.
	suspect *obligation
	seq     uint64
	at      sim.Time
	// failed is set once the suspect, an operation, was given up inconclusively. Later operations decide then,
	// or else [Liveness.RetryLastWrite].
	failed bool
	// over is set once the trial is decided. evidence is "" unless the suspect is stuck.
	over     bool
	evidence string
	// recovering is not nil if the evidence is an operation that a slow recovery can explain.
	recovering *givenUp
	end        waitEnd
}

// concerns reports whether o is the suspect. t may be nil.
func (t *trial) concerns(o *obligation) bool {
	return t != nil && o.seq == t.suspect.seq && o.node == t.suspect.node && o.id == t.suspect.id
}

// abandoned records that a client has given up the operation o.
func (t *trial) abandoned(o *obligation, conclusive bool) {
	conclusive = conclusive && o.seq >= t.seq && o.id == t.suspect.id
	switch {
	case t.concerns(o) && conclusive:
		t.over = true
		t.evidence = "the client gives up again"
	case t.concerns(o):
		t.failed = true
	case t.failed && conclusive:
		t.over = true
		t.evidence = fmt.Sprintf("the client gives up again, and %s gives up its call at %s", o.node, o.start)
	}
}

// Stuck is the subkind of a violation of progress that a rerun with frozen faults and a timely network has confirmed.
// The progress has not come by the end of that rerun. If a server was still catching up then, or another violation has
// ended the rerun, the subkind is the same, and the detail describes that end.
const Stuck = "stuck"

// confirm repeats the run and stabilizes it after the event seq. It returns a violation if o still makes no progress.
func (l *Ledger) confirm(v liveView, o *obligation, seq uint64, describe func() string) *sim.Violation {
	if l.Rerun == nil || o.reruns == maxReruns {
		return nil
	}
	o.reruns++
	t := l.try(o, seq)
	if t.evidence == "" {
		return nil
	}
	if t.recovers {
		o.explainMiss(t.end.at)
		return nil
	}
	if o.waiver != "" {
		o.count.waive(o.waiver, -1)
	}
	if o.waiver != "" || !o.counted {
		o.count.Missed++
	}
	o.counted = true
	o.waiver = ""

	bounds := "System.Bounds"
	if strings.HasPrefix(o.id, "service-") {
		bounds = "the bounds in System.Availability"
	}
	clause, lines := t.conclusion(bounds)
	found := l.violation(v, o, describe()+"; "+clause)
	found.Detail += lines
	found.Subkind = Stuck
	if t.end.slow != nil {
		l.Slow = t.end.slow.server
	}
	return found
}

// trialResult is the result of all reruns for one obligation. at and evidence are those of the [trial].
type trialResult struct {
	at       sim.Time
	evidence string
	// end is that of the last rerun. hasPersisted is set if the client has not given up in it, and recovers if it was
	// answered after all.
	end                    waitEnd
	hasPersisted, recovers bool
}

// try returns the result of the reruns for o, which are stabilized after the event seq.
func (l *Ledger) try(o *obligation, seq uint64) trialResult {
	return l.decideOnce(o, seq, func() trialResult {
		t := &trial{suspect: o, seq: seq}
		l.Rerun(seq, t.run)
		if t.evidence != "" && t.recovering != nil {
			return l.awaitRecovery(t)
		}
		return trialResult{at: t.at, evidence: t.evidence, end: t.end}
	})
}

// decideOnce returns the result of decide, which makes the reruns for o at the event seq, or that of an equal run.
func (l *Ledger) decideOnce(o *obligation, seq uint64, decide func() trialResult) trialResult {
	if l.Once == nil {
		return decide()
	}
	question := fmt.Sprintln(seq, o.id, o.node, o.seq, o.servers, o.patience, o.horizon, l.misled, l.lingers)
	return l.Once(question, func() any { return decide() }).(trialResult)
}

// run stabilizes w, whose ledger is l, and runs it until the trial is decided. A rerun that ends with another violation
// confirms nothing.
func (t *trial) run(w *sim.World, l *Ledger) {
	v := w.View()
	o := t.suspect
	if !slices.ContainsFunc(l.held, func(same *obligation) bool { return same.open && t.concerns(same) }) {
		return
	}
	t.stabilize(w, l)
	t.end = l.await(w, o, func() bool { return t.over })
	waited := o.horizon
	if t.end.isOutOfEvents { // without losses, a futile exchange of messages can grow into a storm
		waited = v.Now().Sub(t.at)
	}
	if t.over || t.failed || t.end.violation != nil || waited < o.patience {
		return
	}
	for _, poll := range l.polls {
		poll(v)
	}
	if !t.over && t.wasTimely(v, l, waited) {
		t.evidence = fmt.Sprintf("this lasts for another %s", waited.Truncate(time.Millisecond))
	}
}

// wasTimely reports whether the rerun with the ledger l, which has lasted for the time `waited`, has had no fault, and
// no late message in its last part.
func (t *trial) wasTimely(v liveView, l *Ledger, waited time.Duration) bool {
	since := l.timeliness(v, t.suspect)
	return since.Healthy <= t.at && since.Timely <= t.at.Add(waited/settlingDivisor)
}

// stabilize begins the trial in the world w, whose ledger is l.
func (t *trial) stabilize(w *sim.World, l *Ledger) {
	v := w.View()
	l.trial = t
	t.at = v.Now()
	quorum := t.suspect.servers
	w.Stabilize((l.intolerable(v, quorum) | impaired(v, quorum)).of(v.Servers())...)
}

// intolerable returns the servers outside quorum that are partly connected to it, if the system does not promise
// progress beside them; see Misled and Lingers of [Availability].
func (l *Ledger) intolerable(v liveView, quorum ServerSet) (found ServerSet) {
	if !l.misled && !l.lingers {
		return 0
	}
	for i, n := range v.Servers() {
		if quorum.has(i) || v.Condition(n) == sim.Broken {
			continue
		}
		links := linksTo(v, n, quorum)
		links[sim.Broken] = links[sim.Broken] || awaitsHeldMessage(v, n, quorum)
		if _, leads := replicaOf(v, l.adapt, n).Reign(); (l.misled || leads) &&
			links[sim.Broken] && (links[sim.Sound] || links[sim.Impaired]) {
			found |= 1 << i
		}
	}
	return found
}

// awaitsHeldMessage reports whether a message between n and a server of quorum is held. It may never arrive, and blocks
// its connection meanwhile, so the link is cut for a part of its traffic.
func awaitsHeldMessage(v liveView, n sim.NodeID, quorum ServerSet) bool {
	whole, ok := v.(sim.View)
	return ok && whole.HeldCount() > 0 && slices.ContainsFunc(quorum.of(v.Servers()), func(member sim.NodeID) bool {
		return whole.HasHeld(n, member) || whole.HasHeld(member, n)
	})
}

// impaired returns the servers outside quorum that run or reach it, but not as configured. Their messages can be late
// by any time, so a timely network excludes them.
func impaired(v liveView, quorum ServerSet) (found ServerSet) {
	for i, n := range v.Servers() {
		isSlow := v.Condition(n) == sim.Impaired || delayedUntil(v, n) > v.Now()
		if !quorum.has(i) && (isSlow || linksTo(v, n, quorum)[sim.Impaired]) {
			found |= 1 << i
		}
	}
	return found
}

// linksTo returns which conditions occur among the links between n and the servers of quorum.
func linksTo(v liveView, n sim.NodeID, quorum ServerSet) (occurs [sim.Broken + 1]bool) {
	for i, member := range v.Servers() {
		if quorum.has(i) {
			occurs[v.LinkCondition(n, member)] = true
			occurs[v.LinkCondition(member, n)] = true
		}
	}
	return occurs
}
