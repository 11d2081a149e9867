package node

import (
	"slices"
	"strings"
	"time"

	"schism/scenarios/harness"
	"schism/scenarios/internal/faults/classify"
	"schism/scenarios/internal/observe/programio"
	"schism/scenarios/programs/internal/guest/wire"
	"schism/sim"
)

// This file looks at a process before schism ends it. Its successor answers again, so no check of progress would see a
// hang. The look changes no event; the harness examines a suspect in a rerun.

// vigil is the state from which a process is suspected.
type vigil struct {
	// lastSeq is the latest event of the process, and formerSeq the one before it.
	lastSeq, formerSeq uint64
	// unanswered holds the requests to which the process has sent nothing, even if their clients have left.
	unanswered map[sim.ChanID]arrival
	// isSpared is set in the rerun that examines the process.
	isSpared bool
}

// arrival is the beginning of a client's request.
type arrival struct {
	client sim.NodeID
	at     sim.Time
}

// HasDiskError implements [programio.Examined].
func (p *process) HasDiskError() bool { return p.diskFailed }

// Spare implements [programio.Examined].
func (p *process) Spare() { p.isSpared = true }

// noteRequest records that data has arrived on c.
func (p *process) noteRequest(c *connection) {
	if _, isOpen := p.unanswered[c.channel]; isOpen || !c.peer.IsClient() || c.peer.IsDependency() {
		return
	}
	if p.unanswered == nil {
		p.unanswered = map[sim.ChanID]arrival{}
	}
	p.unanswered[c.channel] = arrival{c.peer, p.host.View().Now()}
}

// owesReply reports whether a request has waited for longer than d.
func (p *process) owesReply(d time.Duration) bool {
	return p.ignores(func(a arrival) bool { return p.host.View().Now().Sub(a.at) > d })
}

// ignores reports whether an unanswered request meets a condition.
func (p *process) ignores(meets func(arrival) bool) bool {
	for _, a := range p.unanswered { // order: any one is enough
		if meets(a) {
			return true
		}
	}
	return false
}

// suspect records the process as a suspect if it may hang. If isEnding is set, it takes no further step, so its
// goroutines can be seen.
func (p *process) suspect(isEnding bool) {
	if p.child == nil || !classify.IsServer(p.id) || p.terminating || p.volume.Damaged {
		return
	}

	var rank programio.Suspicion
	owes := p.owesReply(wire.LongWait * time.Nanosecond) // longer than any step of a healthy server takes
	switch {
	case isEnding && (owes || p.diskFailed):
		rank = p.blockage()
	case owes:
		rank = programio.OwesReply
	}
	// A fault may have caused the wait, but the rerun has none, so a correct server responds there.
	if bound := harness.AnswerBoundOf(p.run.Run); bound > 0 && p.owesReply(bound) {
		rank = max(rank, programio.IsOverdue)
	}
	if p.diskFailed {
		rank = max(rank, programio.SurvivedDiskError)
	}
	if rank == 0 {
		return
	}

	seq := p.lastSeq
	if isEnding && seq == p.host.View().Seq() { // it may have ended in the middle of that step
		seq = p.formerSeq
	}
	harness.Suspect(p.run.Run, programio.Suspect{Server: p.id, Seq: seq, Rank: rank, HadDiskError: p.diskFailed,
		MayHalt: p.program.MayHalt, Name: p.program.Binary.Name})
}

// blockage returns the suspicion that follows from the goroutines of the process, or 0.
func (p *process) blockage() programio.Suspicion {
	all := p.askForGoroutines()
	mayBeSend := strings.Contains(all.Stacks, " [chan send")
	if !slices.ContainsFunc(all.Waiters, func(w wire.Waiter) bool { return w.IsLong && (w.ForLock || mayBeSend) }) {
		return 0
	}
	if slices.ContainsFunc(p.hangsIn(p.stateOf(all), nil), func(h programio.Hang) bool { return h.IsEndless }) {
		return programio.IsBlockedForEver
	}
	return programio.IsBlocked
}
