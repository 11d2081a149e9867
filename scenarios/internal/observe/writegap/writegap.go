// Package writegap finds the outage of a run: the longest time from the call of a write to the next successful write of
// any client. It also measures the latency of the writes that have succeeded.
package writegap

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"

	"schism/sim"
)

// Never is the length of an outage that has not ended. It exceeds every bound that a test may have.
const Never time.Duration = math.MaxInt64

// Gap is a wait for a successful write. Its zero value means that no client has waited for one.
type Gap struct {
	// Length is the time between From and To. If it is [Never], then To is the end of the run.
	Length time.Duration `json:"length_ns"`
	From   time.Duration `json:"from_ns"`
	To     time.Duration `json:"to_ns"`
	// IsFinal is set if no write has succeeded afterwards.
	IsFinal bool `json:"final,omitempty"`
	// WorkloadEnd, if not 0, is the time within the gap at which the workload has stopped writing. The servers may have
	// recovered unnoticed, so Length is only an upper bound.
	WorkloadEnd time.Duration `json:"workload_end_ns,omitempty"`
	// NoLeader is the servers' side: the longest time since [Run.Start] without a leader that has a quorum. It may be
	// [Never], and is known only if ShowsLeaders is set.
	NoLeader     time.Duration `json:"no_leader_ns,omitempty"`
	ShowsLeaders bool          `json:"shows_leaders,omitempty"`
	// Stranded is the longest time for which one operation of the run was stranded; see [Strandings].
	Stranded time.Duration `json:"stranded_ns,omitempty"`
}

// String returns the length and the times of g.
func (g Gap) String() string {
	text := fmt.Sprintf("%v, from %v to %v", rounded(g.Length), rounded(g.From), rounded(g.To))
	switch {
	case g.Length == Never:
		text = fmt.Sprintf("never ended, from %v to the end of the run at %v", rounded(g.From), rounded(g.To))
	case g.IsFinal:
		text += "; none succeeded later"
	case g.WorkloadEnd > 0:
		text = "at most " + text
	}

	if g.WorkloadEnd > 0 {
		text += fmt.Sprintf("; the workload stopped writing at %v", rounded(g.WorkloadEnd))
	}
	switch {
	case g.NoLeader == Never:
		text += "; in the end no leader had a quorum"
	case g.NoLeader > 0:
		text += fmt.Sprintf("; no leader had a quorum for %v", rounded(g.NoLeader))
	case g.ShowsLeaders:
		text += "; a leader had a quorum throughout"
	}
	if g.Stranded > 0 {
		text += fmt.Sprintf("; a stranded client waited %v while a quorum could serve", rounded(g.Stranded))
	}
	return text
}

func rounded(d time.Duration) time.Duration {
	if d < time.Millisecond {
		return d.Round(time.Microsecond)
	}
	return d.Round(time.Millisecond)
}

// Run holds the facts of a run from which its outage follows.
type Run struct {
	// Writes lists the writes of the workload, in the order of their calls. Probes lists those with which schism has
	// tested the recovery: they begin no outage, but can end one.
	Writes, Probes []sim.Op
	// FirstFault is sim.Never if the run has had no fault.
	FirstFault, End sim.Time
	// IsScript is set if nobody retries, so that an outage also ends with its write.
	IsScript bool
	// IsCutShort is set if a violation of safety has ended the run. Some write is nearly always open at that instant,
	// so its outage competes with the length that it has reached.
	IsCutShort bool
}

// success is the return of a successful write.
type success struct {
	at      sim.Time
	seq     uint64
	isProbe bool
}

// successes returns those of the writes and the probes, in order.
func (r *Run) successes() []success {
	all := make([]success, 0, len(r.Writes)+len(r.Probes))
	for i, ops := range [][]sim.Op{r.Writes, r.Probes} {
		for k := range ops {
			if op := &ops[k]; op.Outcome == sim.OK {
				all = append(all, success{op.Return, op.ReturnSeq, i > 0})
			}
		}
	}
	slices.SortFunc(all, func(a, b success) int { return cmp.Compare(a.seq, b.seq) })
	return all
}

// Start returns the time from which outages count: that of the first fault, or without a fault that of the first
// success. So the first election does not hide a shorter outage.
func (r *Run) Start() sim.Time {
	if r.FirstFault != sim.Never {
		return r.FirstFault
	}
	if all := r.successes(); len(all) > 0 {
		return all[0].at
	}
	return 0
}

// Longest returns the outage of the run.
func (r *Run) Longest() (longest Gap) {
	later := r.successes()
	start := r.Start()
	rank := time.Duration(-1)
	for i := range r.Writes {
		w := &r.Writes[i]
		// In one event, a client may get its answer and then call its next write.
		for len(later) > 0 && later[0].seq <= w.CallSeq && later[0].seq != w.ReturnSeq {
			later = later[1:]
		}
		next := success{at: sim.Never}
		if len(later) > 0 {
			next = later[0]
		}
		if r.IsScript && w.Return < next.at {
			next = success{at: w.Return}
		}

		from := max(w.Call, start)
		to := min(next.at, r.End)
		length := to.Sub(from)
		if next.at == sim.Never && !r.IsCutShort {
			length = Never
		}
		if length <= rank || to <= start && w.Call < start {
			continue
		}

		rank = length
		longest = Gap{Length: length, From: time.Duration(from), To: time.Duration(to), IsFinal: len(later) == 0}
		if next.at == sim.Never {
			longest.Length = Never
		}
		if next.isProbe || next.at == sim.Never && len(r.Probes) == 0 {
			longest.WorkloadEnd = r.workloadEnd(to)
		}
	}
	return longest
}

// workloadEnd returns the time at which the last write of the workload has ended, or 0 if that is not before limit.
func (r *Run) workloadEnd(limit sim.Time) time.Duration {
	last := slices.MaxFunc(r.Writes, func(a, b sim.Op) int { return cmp.Compare(a.Return, b.Return) }).Return
	if last >= limit {
		return 0
	}
	return time.Duration(last)
}
