package film

import (
	"fmt"
	"reflect"
	"slices"

	"schism/checker"
	"schism/raft"
	"schism/raft/kvserver"
	"schism/scenarios/internal/builtin/splitbrain"
	"schism/scenarios/internal/cases/quorums"
	"schism/scenarios/internal/observe/scripted"
	"schism/scenarios/tool/lesson/internal/cluster"
	"schism/sim"
	"schism/zab"
	"schism/zab/zkserver"
)

// The indexes of Film.Checks. A verdict names the first broken one.
const (
	Linearizability = iota
	LeaderCompleteness
	StateMachineSafety
	ElectionSafety
)

// guarantees returns the checks of a run. Unlike the invariants of the harness, they do not end it.
func guarantees(reign string) []Check {
	return []Check{
		{Name: "Linearizability", Broken: Never, Rule: "one order of the operations, consistent with real time, " +
			"explains all answers. Serializable reads, and ZooKeeper's reads without a sync, are exempt."},
		{Name: "Leader completeness", Broken: Never, Rule: "a new leader has every committed entry."},
		{Name: "State machine safety", Broken: Never,
			Rule: "no two different entries are committed at the same index."},
		{Name: "Election safety", Broken: Never, Rule: "each " + reign + " has at most one leader."},
	}
}

// violate records the first violation of a guarantee.
func (r *recorder) violate(check int, format string, args ...any) {
	if c := &r.Checks[check]; c.Broken == Never {
		c.Broken, c.Detail = r.now, fmt.Sprintf(format, args...)
		r.say(KindBroken, None, "%s is violated.", c.Name).Mark = "✕ violation"
	}
}

// checkLeader checks a server that has just become leader.
func (r *recorder) checkLeader(i int, s Server) {
	if other, ok := r.leaders[s.Reign]; ok && other != i {
		r.violate(ElectionSafety, "Both %s were elected in %s %d.", Names(other, i), r.Reign, s.Reign)
	}
	r.leaders[s.Reign] = i
	for id, e := range r.Entries {
		if e.Committed != Never && e.committedIn < s.Reign && (len(s.Log) < e.Index || s.Log[e.Index-1] != id) {
			r.violate(LeaderCompleteness, "%s was committed, but %s became leader without it.", e, Names(i))
		}
	}
}

// checkCommit checks an entry that has just been committed.
func (r *recorder) checkCommit(e *Entry) {
	if other := r.committed[e.Index]; other != nil {
		r.violate(StateMachineSafety, "Two different entries are committed at index %d: %s and %s.", e.Index, other, e)
		return
	}
	r.committed[e.Index] = e
}

// judge checks the history, and sets the verdict for each instant.
func (r *recorder) judge(history []sim.Op) {
	instants := []sim.Time{0}
	for _, op := range r.Ops {
		instants = append(instants, op.Return)
	}
	for _, c := range r.Checks {
		instants = append(instants, c.Broken)
	}
	slices.Sort(instants)
	whole := splitbrain.Judge(history, checker.DefaultBudget).Verdict
	r.Checks[Linearizability].Unknown = whole == checker.Unknown
	for _, at := range instants {
		if r.now = at; at == Never {
			break
		}
		last := slices.IndexFunc(r.Ops, func(op *Op) bool { return op.Return == at })
		if whole == checker.Invalid && last >= 0 &&
			splitbrain.Judge(until(history, at), checker.DefaultBudget).Verdict == checker.Invalid {
			r.violate(Linearizability, "%s", r.unexplained(r.Ops[last]))
		}
		r.Verdict.set(at, r.verdict())
	}
}

// until returns the history as it was at a time.
func until(history []sim.Op, at sim.Time) []sim.Op {
	var prefix []sim.Op
	for _, op := range history {
		if op.Return > at {
			op.Outcome, op.Output, op.Return, op.ReturnSeq = sim.Unknown, nil, sim.Never, sim.StillOpen
		}
		if op.Call <= at {
			prefix = append(prefix, op)
		}
	}
	return prefix
}

// unexplained describes the first answer that cannot be linearized.
func (r *recorder) unexplained(op *Op) string {
	if !op.Reads() {
		return fmt.Sprintf("No real-time order explains the answer to %s's request to %s.", op.Name(), op.Text)
	}
	text := fmt.Sprintf("No real-time order of the operations explains why %s read that %s.", op.Name(), op.Result())
	if r.cluster.ZAB && 2*r.cluster.Quorum > len(r.Servers) {
		text += " ZooKeeper allows this: sync does not consult a quorum."
	}
	return text
}

// verdict returns the verdict on the run up to the current instant.
func (r *recorder) verdict() Verdict {
	for _, c := range r.Checks {
		if c.Broken <= r.now {
			return Verdict{true, "✕ " + c.Name + " is violated.", c.Detail}
		}
	}
	if r.Checks[Linearizability].Unknown {
		return Verdict{Title: "? The check of the answers was inconclusive."}
	}
	const agreed = "No committed entry is lost or contradicted."
	v := Verdict{Title: "✓ No guarantee is violated.", Text: agreed}
	if r.isUnsafe {
		// The harness also checks the rules of the protocol, and rejects a commit without a quorum before any harm.
		// So this title has no tick.
		v.Title = "! No harm so far, but a safety rule is off."
	}
	for _, op := range r.Ops {
		switch {
		case op.Return > r.now || !op.Reads():
		case op.Missed == nil:
			v.Text = agreed
		case r.cluster.ZAB || op.Work.Verb == cluster.GetLocal:
			v.Text = r.whyStale()
		}
	}
	return v
}

// lacksRule reports whether the servers of a cluster replace a rule of their protocol, or have quorums that need not
// overlap.
func lacksRule(c *cluster.Cluster) bool {
	if c.ZAB {
		var config zkserver.Config
		c.TuneZAB(&config)
		return !reflect.DeepEqual(config.Zab.Rules, &zab.Rules{})
	}

	var config kvserver.Config
	c.TuneRaft(&config)
	isDisjoint := false
	if c.Quorums != nil {
		_, isDisjoint = quorums.FindGap(quorums.Membership{Quorums: c.Quorums})
	}
	return isDisjoint || config.Rules != nil || !reflect.DeepEqual(config.Raft.Rules, &raft.Rules{})
}

func (r *recorder) whyStale() string {
	return "The stale read is allowed: " + scripted.WhyStale(r.cluster.ZAB) + "."
}
