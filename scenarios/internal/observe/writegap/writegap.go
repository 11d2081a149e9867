// Package writegap finds the outage of a run: the longest time between two answered writes of any clients. It also
// measures the latency of the writes that have succeeded.
package writegap

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"

	"schism/scenarios/internal/observe/phases"
	"schism/sim"
)

// Never is the length of an outage that has not ended. It exceeds every bound that a test may have.
const Never time.Duration = math.MaxInt64

const (
	// Setting holds the pause between the steady writes of a client.
	Setting = "write-every"
	// UsualPause is its value in an experiment.
	UsualPause = 100 * time.Millisecond
	// Sharpening is the advice on an outage that is only a bound.
	Sharpening = "--set " + Setting + "=100ms measures it more closely"
)

// Gap is an outage. Its zero value means that the run has had none.
type Gap struct {
	// Length is the time between From and To. If it is [Never], then To is the end of the run.
	Length time.Duration `json:"length_ns"`
	From   time.Duration `json:"from_ns"`
	To     time.Duration `json:"to_ns"`
	// IsFinal is set if no write has succeeded afterwards.
	IsFinal bool `json:"final,omitempty"`
	// IsBound is set if the servers may have served for a part of the time, since no client was writing steadily.
	IsBound bool `json:"at_most,omitempty"`
	// Pause is that of the steady writes, or 0.
	Pause time.Duration `json:"pause_ns,omitempty"`
	// IsOfScript is set if only the writes of a script were tried, so that the servers may have failed unnoticed.
	IsOfScript bool `json:"of_script,omitempty"`
	// NoLeader is the servers' side: the longest time since [Run.Start] without a leader that has a quorum. It may be
	// [Never], and is known only if ShowsLeaders is set.
	NoLeader     time.Duration `json:"no_leader_ns,omitempty"`
	ShowsLeaders bool          `json:"shows_leaders,omitempty"`
}

// String returns the length and the times of g.
func (g Gap) String() string {
	text := fmt.Sprintf("%v, from %v to %v", rounded(g.Length), rounded(g.From), rounded(g.To))
	switch {
	case g.Length == Never:
		text = fmt.Sprintf("never ended, from %v to the end of the run at %v", rounded(g.From), rounded(g.To))
	case g.IsFinal:
		text += "; no write succeeded later"
	case g.IsBound:
		text = "at most " + text
	}

	switch {
	case g.Pause > 0:
		text += fmt.Sprintf("; measured with writes every %v", g.Pause)
	case g.IsOfScript:
		text += "; only the script's writes were tried"
	}
	switch {
	case g.NoLeader == Never:
		text += "; in the end no leader had a quorum"
	case g.NoLeader > 0:
		text += fmt.Sprintf("; no leader had a quorum for %v", rounded(g.NoLeader))
	case g.ShowsLeaders:
		text += "; a leader had a quorum throughout"
	}
	return text
}

// AddVacancy records the servers' side in g, unless g is zero, and returns its length. A run that has served its
// clients may end during an election, so only one with an endless outage can lack its leader for ever.
func (g *Gap) AddVacancy(v phases.Vacancy) time.Duration {
	length := v.To.Sub(v.From)
	if v.EndsWithoutLeader && g.Length == Never {
		length = Never
	}
	if *g != (Gap{}) {
		g.NoLeader = length
		g.ShowsLeaders = true
	}
	return length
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
	// tested the recovery.
	Writes, Probes []sim.Op
	// FirstFault is sim.Never if the run has had no fault. No outage begins after Until, unless the run has had none.
	FirstFault, Until, End sim.Time
	// Pause is that of the steady writes, or 0.
	Pause time.Duration
	// IsScript is set if the user has written the operations. A healthy cluster may then get no write for a long time,
	// so an outage begins with the call of a write.
	IsScript, ShowsLeaders bool
	// IsCutShort is set if a violation has ended the run. Some write is nearly always open at that instant, so its
	// outage competes with the length that it has reached.
	IsCutShort bool
}

// success is the return of a successful write.
type success struct {
	at  sim.Time
	seq uint64
}

// successes returns those of the writes and the probes, in order.
func (r *Run) successes() []success {
	all := make([]success, 0, len(r.Writes)+len(r.Probes))
	for _, ops := range [][]sim.Op{r.Writes, r.Probes} {
		for k := range ops {
			if op := &ops[k]; op.Outcome == sim.OK {
				all = append(all, success{op.Return, op.ReturnSeq})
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

// Longest returns the outage of the run, as far as its writes show that.
func (r *Run) Longest() Gap {
	switch {
	case len(r.Writes) == 0:
		return Gap{}
	case r.IsScript:
		return r.longestWait()
	}
	return r.longestBetweenSuccesses()
}

// gap returns the outage from one time to another, which is sim.Never if it has not ended.
func (r *Run) gap(from, to sim.Time) Gap {
	g := Gap{Length: to.Sub(from), From: time.Duration(from), To: time.Duration(min(to, r.End)), Pause: r.Pause,
		IsOfScript: r.IsScript}
	if to == sim.Never {
		g.Length = Never
		g.IsFinal = true
	}
	return g
}

// longer returns the longer of two outages, or the first if they are equal. A zero value is shorter than any other.
func (r *Run) longer(first, second Gap) Gap {
	rank := func(g Gap) time.Duration {
		if r.IsCutShort {
			return g.To - g.From
		}
		return g.Length
	}
	if first == (Gap{}) || rank(second) > rank(first) {
		return second
	}
	return first
}

func (r *Run) longestBetweenSuccesses() (longest Gap) {
	from := r.Start()
	until := r.Until
	if until <= from {
		until = r.Writes[len(r.Writes)-1].Call
	}

	for _, next := range r.successes() {
		if from > until {
			return longest
		}
		if next.at > from {
			g := r.gap(from, next.at)
			g.IsBound = r.Pause == 0 || next.at > until.Add(2*r.Pause)
			longest = r.longer(longest, g)
			from = next.at
		}
	}

	// Without a failed write, the clients have merely finished.
	isLost := func(w sim.Op) bool { return w.Outcome != sim.OK && w.Return >= from }
	if from <= until && (slices.ContainsFunc(r.Writes, isLost) || slices.ContainsFunc(r.Probes, isLost)) {
		longest = r.longer(longest, r.gap(from, sim.Never))
	}
	return longest
}

// longestWait returns the longest time from the call of a write to the next success.
//
// Nobody retries a write of a script. So if the run shows its leaders, the wait ends with the write, and the floor of
// [Run.AtLeast] has the rest. Otherwise one refusal by a follower would count until the probes, half a minute later.
func (r *Run) longestWait() (longest Gap) {
	later := r.successes()
	start := r.Start()
	for i := range r.Writes {
		w := &r.Writes[i]
		// In one event, a client may get its answer and then call its next write.
		for len(later) > 0 && later[0].seq <= w.CallSeq && later[0].seq != w.ReturnSeq {
			later = later[1:]
		}
		to := sim.Never
		if len(later) > 0 {
			to = later[0].at
		}
		if r.ShowsLeaders {
			to = min(to, w.Return)
		}
		if min(to, r.End) <= start && w.Call < start {
			continue
		}

		g := r.gap(max(w.Call, start), to)
		g.IsFinal = len(later) == 0
		g.IsBound = w.Return < to && to != sim.Never
		longest = r.longer(longest, g)
	}
	return longest
}

// AtLeast returns the outage g, or the time without a leader if that is longer. The writes may have missed a part of
// it: a script has few of them, and a paused client may get the answer to an early write in the middle of an outage.
func (r *Run) AtLeast(g Gap, v phases.Vacancy) Gap {
	if v.To == v.From || r.FirstFault == sim.Never && r.Start() == 0 { // without either, it is the first election
		return g
	}

	all := r.successes()
	isFinal := len(all) == 0 || all[len(all)-1].at <= v.From
	to := v.To
	if isFinal && v.EndsWithoutLeader && v.To == r.End {
		to = sim.Never
	}
	floor := r.gap(v.From, to)
	floor.IsFinal = isFinal && (to == sim.Never || len(r.Writes) > 0)
	return r.longer(g, floor)
}
