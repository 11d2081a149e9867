package raftkv

import (
	"fmt"

	"schism/checker"
	"schism/checker/kvspec"
	"schism/raft"
	"schism/raft/kvapi"
	"schism/raft/kvserver"
	"schism/scenarios/internal/builtin/kvcheck"
	"schism/sim"
)

// raftJournal is an observer that records the commands that the servers commit, in order and without repeated requests,
// and the watch responses that the clients receive.
type raftJournal struct {
	log            *kvspec.Log
	ledger         *kvcheck.Ledger
	watchResponses []kvspec.Told
	crashes        []clientCrash
}

// reset prepares j for another run.
func (j *raftJournal) reset() {
	j.log, j.watchResponses = kvspec.NewLog(), j.watchResponses[:0]
	j.crashes = j.crashes[:0]
	j.ledger.Done = j.log.Add
}

// Observe implements [sim.Observer].
func (j *raftJournal) Observe(v sim.View, s *sim.StepInfo) error {
	v.Subscribe(j, sim.TopicClient|sim.TopicCommit)
	if m, ok := s.Event.Msg.(*kvapi.WatchResponse); ok && s.Node.IsClient() && s.Event.Kind == sim.Receive {
		j.watchResponses = append(j.watchResponses, kvspec.Told{Client: s.Node, Seq: s.Seq, At: s.At, Response: m})
	}
	if s.Event.Kind == sim.Crashed && s.Node.IsClient() {
		j.crashes = append(j.crashes, clientCrash{s.Node, s.Seq})
	}
	if s.Node == 0 || s.Node.IsClient() {
		return nil
	}
	if host, ok := v.Machine(s.Node).(raft.Host); ok {
		j.ledger.Read(host.Raft(), s.At)
	}
	return nil
}

// maxSessions returns the number of sessions that the servers remember: 16 for each client, and at least 64. A client
// opens a new session whenever it gives a write up. If the servers have forgotten its session, it cannot learn whether
// its last write was done.
func maxSessions(clients int) int { return max(64, 16*clients) }

// owesEvents reports whether a client has not yet received all events of its watches. An exempt client is owed none.
func (j *raftJournal) owesEvents(v sim.View, isExempt func(sim.View, *kvserver.Client) bool) bool {
	owed := false
	for _, id := range v.Clients() {
		c, ok := clientOf(v.Machine(id))
		if !ok {
			continue // a resource has no watches
		}
		if isExempt(v, c) {
			continue
		}
		// While one of its watches has not begun, a client hears of no progress: it never learns that the others are
		// beyond a compaction.
		owes := (*kvspec.Log).Owes
		c.Subscriptions(func(op *kvapi.Op, _ kvapi.Revision) {
			if op.Revision > j.log.Revision() {
				owes = (*kvspec.Log).OwesEvent
			}
		})
		c.Subscriptions(func(op *kvapi.Op, next kvapi.Revision) {
			owed = owed || next == 0 || owes(j.log, op, next)
		})
	}
	return owed
}

// judge returns the reports on leases, according to the committed commands, and on watches if the workload has any.
// waived holds further cancellations of watches.
func (j *raftJournal) judge(history, waived []sim.Op, drift checker.PPM, watched bool) []checker.Report {
	if j.ledger.Gap != "" {
		return []checker.Report{{Check: kvspec.WatchComplete, Reason: j.ledger.Gap, Blocked: -1}}
	}
	list := kvspec.JudgeLeases(history, j.log, drift)
	if watched {
		watchCalls := append(j.watchCalls(history), waived...)
		reports := kvspec.JudgeWatches(j.log, watchCalls, j.watchResponses, j.log.Revision())
		list = append(list, combined(reports, len(j.watchResponses))...)
	}
	return list
}

// combined returns a single report for all guarantees of watches if they all hold, otherwise the reports unchanged.
// responses is the number of watch responses that were checked.
func combined(reports []checker.Report, responses int) []checker.Report {
	met := 0
	for i := range reports {
		if reports[i].Verdict != checker.Valid {
			return reports
		}
		met += min(reports[i].Effort.Operations, 1)
	}
	one := checker.Passed("watches", 0)
	one.Examined(responses, fmt.Sprintf("responses, and none of the %d guarantees that they bear on is broken", met))
	return []checker.Report{one}
}
