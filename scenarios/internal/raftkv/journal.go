package raftkv

import (
	"fmt"

	"schism/checker"
	"schism/checker/kvspec"
	"schism/raft"
	"schism/raft/kvapi"
	"schism/raft/kvserver"
	"schism/sim"
)

// raftJournal is an observer that records the commands that the servers commit, in order and without repeated requests,
// and the watch responses that the clients receive.
type raftJournal struct {
	log *kvspec.Log
	// lastRead is the index of the last entry read, term the highest term so far, and termSince the time at which the
	// first entry of that term was read.
	lastRead  raft.Index
	term      raft.Term
	termSince sim.Time
	// lastSeq holds the last request of each client without a session, lastSeqInSession that of each session.
	lastSeq          map[sim.NodeID]kvapi.Seq
	lastSeqInSession map[kvapi.Session]kvapi.Seq
	watchResponses   []kvspec.Told
	// gap is the reason why the journal is incomplete, "" if it is complete.
	gap string
	// maxSessions is the number of sessions that the servers remember.
	maxSessions int
}

// reset prepares j for another run.
func (j *raftJournal) reset() {
	*j = raftJournal{log: kvspec.NewLog(), watchResponses: j.watchResponses[:0], maxSessions: j.maxSessions,
		lastSeq: map[sim.NodeID]kvapi.Seq{}, lastSeqInSession: map[kvapi.Session]kvapi.Seq{}}
}

// Observe implements [sim.Observer].
func (j *raftJournal) Observe(v sim.View, s *sim.StepInfo) error {
	if m, ok := s.Event.Msg.(*kvapi.WatchResponse); ok && s.Node.IsClient() && s.Event.Kind == sim.Receive {
		j.watchResponses = append(j.watchResponses, kvspec.Told{Client: s.Node, Seq: s.Seq, At: s.At, Response: m})
	}
	if s.Node == 0 || s.Node.IsClient() {
		return nil
	}
	host, ok := v.Machine(s.Node).(raft.Host)
	if !ok {
		return nil
	}
	for n := host.Raft(); j.lastRead < n.CommitIndex() && j.gap == ""; {
		e, ok := n.Log().Entry(j.lastRead + 1)
		if !ok {
			j.gap = fmt.Sprintf("%s has committed entry %d and does not have it", s.Node, j.lastRead+1)
			break
		}
		if j.lastRead++; e.Term > j.term {
			j.term, j.termSince = e.Term, s.At
		}
		j.add(&e, s.At)
	}
	return nil
}

// add adds an entry that was committed at the time at, unless it repeats a request.
func (j *raftJournal) add(e *raft.Entry, at sim.Time) {
	if e.Type != raft.EntryNormal {
		if n, ok := kvserver.NameOf(e); ok {
			j.lastSeq[n.Client] = max(j.lastSeq[n.Client], n.Seq)
		}
		return
	}
	c, err := kvserver.DecodeCommand(e.Data)
	switch {
	case err != nil:
		j.gap = err.Error()
	case c.Op.Kind == kvapi.OpenSession:
		j.lastSeqInSession[kvapi.Session(e.Index)] = 0
		if len(j.lastSeqInSession) > j.maxSessions {
			j.gap = "there are so many sessions that some are forgotten"
		}
	case c.Session != 0:
		if last, known := j.lastSeqInSession[c.Session]; known && c.Seq > last {
			j.lastSeqInSession[c.Session] = c.Seq
			j.log.Add(&c.Op, at)
		}
	case c.Client == 0 || c.Seq > j.lastSeq[c.Client]:
		j.lastSeq[c.Client] = c.Seq
		j.log.Add(&c.Op, at)
	}
}

// maxSessions returns the number of sessions that the servers remember: 16 for each client, and at least 64. A client
// opens a new session whenever it gives a write up. If the servers have forgotten its session, it cannot learn whether
// its last write was done.
func maxSessions(clients int) int { return max(64, 16*clients) }

// owesEvents reports whether a client has not yet received all events of its watches.
func (j *raftJournal) owesEvents(v sim.View) bool {
	owed := false
	for _, id := range v.Clients() {
		c, ok := v.Machine(id).(*kvserver.Client)
		if !ok {
			continue // a resource has no watches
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
func (j *raftJournal) judge(history []sim.Op, drift checker.PPM, watched bool) []checker.Report {
	if j.gap != "" {
		return []checker.Report{{Check: kvspec.WatchComplete, Reason: j.gap, Blocked: -1}}
	}
	list := kvspec.JudgeLeases(history, j.log, drift)
	if watched {
		list = append(list, combined(
			kvspec.JudgeWatches(j.log, history, j.watchResponses, j.log.Revision()), len(j.watchResponses))...)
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
