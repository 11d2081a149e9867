package kvcheck

import (
	"fmt"
	"slices"

	"schism/checker/kvspec"
	"schism/raft"
	"schism/raft/kvapi"
	"schism/raft/kvserver"
	"schism/raft/mvcc"
	"schism/raft/quorum"
	"schism/sim"
)

// Ledger executes the committed log on the reference store. Call Reset before each run.
type Ledger struct {
	// Config is the intended configuration of the servers. It must be set before the first call of Read.
	Config kvserver.Config
	// Done, if not nil, is called with each operation that succeeds, and the time of its commit.
	Done func(op *kvapi.Op, at sim.Time)
	// Term is the term of the last entry, and TermSince the time at which the first entry of that term was committed.
	Term      raft.Term
	TermSince sim.Time
	// Gap is the reason why the ledger cannot follow the log, or "".
	Gap string

	// entries holds the entries by index; entries[0] has the initial state.
	entries []entry
	// sessions holds the open sessions, the least recently used one first.
	sessions []session
	// served maps each client to its last request outside a session.
	served map[sim.NodeID]kvapi.Seq
}

// entry is a committed entry with the state after it.
type entry struct {
	term raft.Term
	name kvserver.Name
	// op is nil for an empty entry and for a membership change.
	op      *kvapi.Op
	outcome outcome
	// granted is the lease that the entry creates, or 0.
	granted          kvapi.LeaseID
	store            kvspec.Reference
	voters, learners quorum.Members
}

// outcome is the fate of the request in an entry.
type outcome uint8

const (
	executed outcome = iota
	duplicate
	sessionExpired
)

// session is an open session with its last request.
type session struct {
	id  kvapi.Session
	seq kvapi.Seq
}

// Reset prepares l for another run.
func (l *Ledger) Reset() {
	*l = Ledger{Done: l.Done, entries: l.entries[:0], sessions: l.sessions[:0], served: map[sim.NodeID]kvapi.Seq{}}
}

// committed returns the index of the last entry.
func (l *Ledger) committed() raft.Index { return raft.Index(len(l.entries) - 1) }

// Read adds the entries that n has committed by the time now.
func (l *Ledger) Read(n *raft.Node, now sim.Time) {
	if len(l.entries) == 0 {
		l.begin()
	}
	for l.committed() < n.CommitIndex() && l.Gap == "" {
		e, ok := n.Log().Entry(l.committed() + 1)
		if !ok {
			l.Gap = fmt.Sprintf("a server has committed entry %d and does not have it", l.committed()+1)
			return
		}
		if e.Term > l.Term {
			l.Term, l.TermSince = e.Term, now
		}
		l.add(&e, now)
	}
}

// Remember adds the entries that were committed before the run.
func (l *Ledger) Remember(c kvserver.Config, committed []raft.Entry) {
	l.Config = c
	l.begin()
	for i := range committed {
		l.Term = committed[i].Term
		l.add(&committed[i], 0)
	}
}

// begin adds the initial state.
func (l *Ledger) begin() {
	c := &l.Config
	l.entries = append(l.entries, entry{
		voters: setOf(c.Raft.Voters...), learners: setOf(c.Raft.Learners...),
		store: kvspec.NewReference(kvspec.Limits{QuotaBytes: c.Options.QuotaBytes,
			MinTTL: roundUp(3 * c.Raft.ElectionMin / 2), KeysOnlyLeases: c.Options.Model == mvcc.Etcd36}),
	})
}

// setOf returns the slots of the servers: server n has slot n-1.
func setOf(servers ...sim.NodeID) (set quorum.Members) {
	for _, id := range servers {
		set = set.With(quorum.Slot(id.Number() - 1))
	}
	return set
}

// add executes the next entry.
func (l *Ledger) add(e *raft.Entry, now sim.Time) {
	last := &l.entries[l.committed()]
	next := entry{term: e.Term, store: last.store, voters: last.voters, learners: last.learners}
	switch e.Type {
	case raft.EntryConfig:
		c, _ := raft.ReadChange(e.Data)
		next.voters = (next.voters | c.Voters) &^ (c.Learners | c.Removed)
		next.learners = (next.learners | c.Learners) &^ (c.Voters | c.Removed)
		next.name, _ = kvserver.NameOf(e)
		l.served[next.name.Client] = max(l.served[next.name.Client], next.name.Seq)
	case raft.EntryNormal:
		c, err := kvserver.DecodeCommand(e.Data)
		if err != nil {
			l.Gap = err.Error()
			return
		}
		if next.name, next.op, next.outcome = c.Name, &c.Op, l.admit(&c, e.Index); next.outcome == executed {
			l.execute(&next, now)
		}
	}
	l.entries = append(l.entries, next)
}

// execute applies the operation of e to its store.
func (l *Ledger) execute(e *entry, now sim.Time) {
	var result kvapi.Result
	e.store, result = e.store.Apply(e.op)
	e.granted = result.Lease
	if result.Code == kvapi.OK && l.Done != nil {
		l.Done(e.op, now)
	}
}

// admit returns the fate of the command at the given index, and updates the sessions (thesis §6.3).
func (l *Ledger) admit(c *kvserver.Command, index raft.Index) outcome {
	var last kvapi.Seq
	switch {
	case c.Op.Kind == kvapi.OpenSession:
		if len(l.sessions) >= l.Config.MaxSessions {
			l.sessions = slices.Delete(l.sessions, 0, 1)
		}
		l.sessions = append(l.sessions, session{id: kvapi.Session(index)})
		return executed
	case c.Client == 0:
		return executed
	case c.Session == 0:
		last = l.served[c.Client]
		l.served[c.Client] = max(last, c.Seq)
	default:
		i := slices.IndexFunc(l.sessions, func(s session) bool { return s.id == c.Session })
		if i < 0 {
			return sessionExpired
		}
		last = l.sessions[i].seq
		l.sessions = append(slices.Delete(l.sessions, i, i+1), session{c.Session, max(last, c.Seq)})
	}
	if c.Seq <= last {
		return duplicate
	}
	return executed
}
