package checker

import (
	"fmt"

	"schism/sim"
)

// A client that gives up again in a rerun does not show that a server is stuck. The rerun has given that server no more
// time than the original run, so a server that needs 13 s after a restart fails in both. This file has the second
// rerun that tells such a server from one that never recovers.

// persistentClient is a client that can repeat an operation. The default client of the harness is one.
type persistentClient interface {
	// WasServed reports whether the server that the client has asked last has completed an operation of the same kind,
	// read or write, for any client between two times.
	WasServed(from, to sim.Time) bool
	// Persist makes the client call its open operation again until it succeeds, and then call succeeded.
	Persist(succeeded func())
}

// givenUp is the end of an operation in a rerun, at a server that has not worked since the last fault.
type givenUp struct {
	client sim.NodeID
	seq    uint64
}

// mayBeRecovering returns the end of the operation o, which its client has just given up, if a slow recovery can
// explain it. If the server had served such an operation between the last fault and the call, its recovery was over,
// and the result is nil.
func (l *Ledger) mayBeRecovering(v liveView, o *obligation) *givenUp {
	client, ok := v.Machine(o.node).(persistentClient)
	if !ok || client.WasServed(l.timeliness(v, o).Healthy, o.start) {
		return nil
	}
	return &givenUp{o.node, v.Seq()}
}

// awaitRecovery repeats the trial t, in which the client now persists with its operation until the horizon. The result
// has no evidence if the rerun does not get as far as that operation.
func (l *Ledger) awaitRecovery(t *trial) (result trialResult) {
	l.Rerun(t.seq, func(w *sim.World, rerun *Ledger) {
		v := w.View()
		again := &trial{suspect: t.suspect, seq: t.seq}
		again.stabilize(w, rerun)
		w.Advance(t.recovering.seq - 1 - v.Seq())
		client, ok := v.Machine(t.recovering.client).(persistentClient)
		if !ok {
			return // the system is not deterministic
		}

		result = trialResult{at: t.at, evidence: t.evidence, hasPersisted: true}
		client.Persist(func() { result.recovers = true })
		result.end = rerun.await(w, t.suspect, func() bool { return result.recovers })
	})
	return result
}

// explainMiss adds the time at which a rerun has recovered to the description of the first miss.
func (o *obligation) explainMiss(recovered sim.Time) {
	if o.count.FirstMiss != "" && !o.isExplained {
		o.isExplained = true
		o.count.FirstMiss += fmt.Sprintf("; the recovery is slow, and in a rerun it ends at %s", recovered)
	}
}
