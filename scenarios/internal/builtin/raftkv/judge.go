package raftkv

import (
	"slices"
	"time"

	"schism/checker"
	"schism/checker/kvspec"
	"schism/raft"
	"schism/raft/kvapi"
	"schism/scenarios/harness"
	"schism/scenarios/internal/builtin/locks"
	"schism/scenarios/internal/builtin/tuning"
	"schism/scenarios/internal/cases/recorded"
	"schism/scenarios/internal/clients/calls"
	"schism/sim"
)

// judge returns the reports on the history of a run.
func (k *RaftKV) judge(all []sim.Op, budget checker.Budget) []checker.Report {
	if harness.IsForced(k.run) { // the observations are incomplete, and may describe entries that are lost
		k.isObserved = false
		k.Witness.reset()
	}

	v, live := k.run.End()
	history := locks.OfService(all)
	strict := history
	if k.Setup.strictReads {
		strict = kvspec.Strict(history)
	}
	reports := kvspec.JudgeKnowing(strict, k.Witness.Told, budget)
	if k.Setup.strictReads { // the history has no serializable reads any more
		reports = slices.DeleteFunc(reports, func(r checker.Report) bool { return r.Check == kvspec.SerializableReads })
	}
	binding := history
	if !k.confirmsLeases {
		binding = kvspec.WithoutDeposed(history)
	}
	if k.journal != nil && k.isObserved {
		watched := k.Setup.Workload.Mix.Watch > 0 || k.Setup.judgeEvents != nil || k.needs.Has(calls.Watches)
		reports = append(reports, k.journal.judge(binding, k.waiveLostWatches(v), k.run.Drift, watched)...)
		reports = append(reports, kvspec.JudgeLeaseEnds(history, k.journal.log, k.calmPeriod(v, live)))
	} else {
		reports = append(reports, kvspec.JudgeLeases(binding, nil, k.run.Drift)...)
	}
	reports = append(reports, kvspec.JudgeHashes(history))
	reports = append(reports, locks.Judge(k.run, k.Setup.Checks, all)...)
	if k.Setup.judgeEvents != nil && k.isObserved {
		reports = append(reports, k.Setup.judgeEvents(history, k.journal.watchResponses))
	}
	if k.run.Setting(recorded.Span) != "" {
		reports = slices.DeleteFunc(reports, needsOwnFaults)
	}
	if k.changesMembers() && !harness.IsForced(k.run) {
		first := k.firstMembers()
		reports = append(reports, kvspec.JudgeMembers(slices.DeleteFunc(slices.Clone(all), k.refusesStranger), first,
			budget))
	}
	return reports
}

// refusesStranger reports whether op is the refusal to add a server that does not exist, which is right whatever the
// membership is.
func (k *RaftKV) refusesStranger(op sim.Op) bool {
	in, _ := op.Input.(*kvapi.Op)
	out, _ := op.Output.(*kvapi.Output)
	switch {
	case in == nil || out == nil:
		return false
	case in.Kind == kvapi.MemberReplace:
		return out.Code == kvapi.ErrMemberExist && !slices.Contains(k.run.Servers, in.Other)
	}
	return in.Kind == kvapi.MemberAdd && out.Code == kvapi.ErrMemberNotFound && !slices.Contains(k.run.Servers, in.Node)
}

// calmPeriod returns the last part of the run, in which leases must end on time. It begins once the current leader has
// committed an entry of its own term, since from then on it measures the time of leases, and once a leader is due after
// the last fault. From then on each operation takes at most bounds.Answer, whether a client calls it or the leader
// does, to end a lease. There is no such period if the run does not end with one settled leader, a complete journal and
// passing liveness checks.
func (k *RaftKV) calmPeriod(v sim.View, live checker.Verdict) kvspec.Calm {
	j, leads := k.journal, false
	for _, id := range k.run.Servers {
		s := raftServerOf(v.Machine(id))
		if s == nil || s.Raft().Term() > j.ledger.Term {
			return kvspec.Calm{From: sim.Never} // a new leader may be about to take over
		}
		leads = leads || s.Raft().Term() == j.ledger.Term && s.Raft().Role() == raft.Leader
	}
	if !leads || live != checker.Valid || j.ledger.Gap != "" {
		return kvspec.Calm{From: sim.Never}
	}
	c := &k.Ledger.Config.Raft
	raised := (3 * c.ElectionMin / 2).Truncate(time.Second) // the shortest time to live, less kvapi.MinTTL
	return kvspec.Calm{
		From: max(j.ledger.TermSince, k.run.Healed.Add(k.parts.Bounds.Leader)), Until: v.Now(),
		Late: c.ElectionMax + raised + raftLeaseEvery + 2*k.parts.Bounds.Answer + k.revocationDelay(v.History()),
	}
}

// revocationDelay returns how long an expired lease can wait for its turn: a leader with small queues ends
// only a few leases each time that it looks for them, and all leases of the history may have expired at once.
func (k *RaftKV) revocationDelay(history []sim.Op) (delay time.Duration) {
	if !k.settings.Has(tuning.SmallQueues) {
		return 0
	}
	for i := range history {
		if op, ok := history[i].Input.(*kvapi.Op); ok && op.Kind == kvapi.LeaseGrant {
			delay += raftLeaseEvery / tuning.SmallUncommitted
		}
	}
	return delay
}

// needsOwnFaults reports whether a check only holds under the servers and faults of its scenario. For example, writes
// need not continue if a user's script crashes all servers.
func needsOwnFaults(r checker.Report) bool {
	return r.Check == FewReigns || r.Check == steadyWrites || r.Check == watchPrompt
}
