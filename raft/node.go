package raft

import (
	"schism/raft/quorum"
	"schism/sim"
)

// The timers of a node. A machine that contains a node uses numbers from MaxTimer+1 on.
const (
	// electionTimer runs out on a follower that may have to campaign, and on a leader that has to
	// make sure of its quorum.
	electionTimer sim.TimerID = iota
	heartbeatTimer
	// MaxTimer is the last timer, and the last task, that belongs to a node.
	MaxTimer = 7
)

// Node is one member of a Raft cluster. It only steps: the machine that contains it passes on the
// events that Handles is true for, and after every Step takes what has become available, from
// TakeRestore, NextCommitted and TakeReads.
//
//  1. Term never decreases; Vote is 0 or what this node voted for in Term.
//  2. applied ≤ applying ≤ commit ≤ log.LastIndex, and log.Base ≤ snapshot.last ≤ commit, where
//     applied and commit never decrease.
//  3. durable ≤ log.LastIndex: the entries up to durable would survive a loss of power.
//  4. peers, match and answered are indexed by slot and mean something on a leader only.
type Node struct {
	*settings

	term Term
	vote sim.NodeID
	log  Log
	disk disk

	configs configs
	// members are the voters of the membership in force. followers are all its servers except this node.
	members   quorum.Joint
	followers quorum.Members
	// joins is set if the node replaces an earlier server of the same name; see isNewcomer.
	joins bool
	// configChanged is set while a leader has yet to act on the membership in force; see switchToConfig.
	configChanged bool

	role   Role
	leader sim.NodeID // of term, 0 if unknown

	commit   Index
	applying Index // given out by NextCommitted
	applied  Index // as told by Applied

	// lastContact is the beginning of the election timeout: the node has then heard from its leader, granted a vote or
	// campaigned. timerContact is its value when the timer was set. A message only moves lastContact, which is cheaper
	// than setting the timer each time.
	lastContact, timerContact sim.Time
	now                       sim.Time

	granted, refused quorum.Members // the votes of this campaign

	peers         []progress
	match         []Index        // how far a follower's durable log is known to equal this one
	answered      []Round        // the last round that a follower has answered
	recentActive  quorum.Members // the followers that have answered since the last check of the quorum
	earlierActive quorum.Members // those that have answered between the last two checks

	// uncommitted is the number of bytes of the entries after commit, on a leader, else 0.
	uncommitted int

	reads     reads
	lease     lease
	transfer  transfer
	snapshots snapshots
	mail      *Mail
}

var _ sim.Leader = (*Node)(nil)

// New returns the node that c describes. It panics if c is not valid. It does nothing before it is
// stepped with Start.
func New(c Config) *Node {
	s := newSettings(c)
	count := len(s.Servers)
	mail, log := c.Mail, Log{}
	if mail == nil {
		mail = &Mail{}
	} else {
		log.entries = mail.takeLog()
	}
	n := &Node{
		settings: s, mail: mail, log: log,
		peers: make([]progress, count), match: make([]Index, count), answered: make([]Round, count),
	}
	n.restoreConfigs()
	return n
}

// Handles reports whether ev is for the node: Start, its messages, its timers, and everything about
// the disk.
func (n *Node) Handles(ev *sim.Event) bool {
	switch ev.Kind {
	case sim.Receive:
		if _, ok := termOf(ev.Msg); ok {
			return true
		}
		_, isExpired := ev.Msg.(*Expired)
		return isExpired
	case sim.Timeout:
		return ev.Timer <= MaxTimer
	case sim.Start, sim.Synced, sim.SyncFailed, sim.WriteFailed:
		return true
	}
	return false
}

// Step handles one event for which Handles is true.
func (n *Node) Step(now sim.Time, ev sim.Event, out *sim.Effects) { n.Handle(now, &ev, out) }

// Handle is Step without a copy of the event.
func (n *Node) Handle(now sim.Time, ev *sim.Event, out *sim.Effects) {
	n.now = now
	n.reads.forget()
	switch ev.Kind {
	case sim.Receive:
		n.receive(ev.From, ev.Msg, out)
	case sim.Timeout:
		if ev.Timer == heartbeatTimer {
			n.heartbeat(out)
		} else {
			n.electionTimeout(out)
		}
	case sim.Synced:
		n.synced(ev.Token, out)
	case sim.Start:
		n.joins = ev.Joins
		n.start(ev.Disk, out)
	case sim.SyncFailed, sim.WriteFailed:
		// After a failed sync, the system may have dropped the written data, and a second sync would still succeed. So
		// the node must stop, and read its disk again (TestNodeExitsWhenItsDiskFails).
		out.Mark("disk-failed")
		out.Exit("disk: " + ev.Err.Error())
		return
	}

	if n.configs.isForced() {
		n.endForced(out)
	}
	if n.configChanged && n.role == Leader {
		n.switchToConfig(out)
	}

	// One sync covers all writes of this step.
	n.disk.flush(n.log.LastIndex(), n.term, out)
}

// receive handles a message of another server. The sender need not be a member here, since this node may lack the entry
// that has added it (thesis §4.1).
func (n *Node) receive(from sim.NodeID, m sim.Message, out *sim.Effects) {
	slot, ok := n.slot(from)
	if ok && slot == n.self {
		n.handleOwn(m, out)
		return
	}
	if !ok || n.disk.missesSnapshot || n.configs.ignores(slot) {
		return
	}

	switch m := m.(type) {
	case *AppendEntries:
		n.handleAppendEntries(from, m, out)
	case *AppendEntriesResponse:
		if n.fromFollower(m.Term, m.Session, slot, out) {
			n.handleAppendEntriesResponse(slot, m, out)
		}
	case *RequestVote:
		if m.PreVote {
			n.handlePreVote(from, m, out)
		} else {
			n.handleRequestVote(from, m, out)
		}
	case *RequestVoteResponse:
		n.handleVoteResponse(slot, m, out)
	case *InstallSnapshot:
		n.handleInstallSnapshot(from, m, out)
	case *InstallSnapshotResponse:
		if n.fromFollower(m.Term, m.Session, slot, out) {
			n.handleInstallSnapshotResponse(slot, m, out)
		}
	case *TimeoutNow:
		n.handleTimeoutNow(from, m, out)
	case *Propose:
		n.handlePropose(m, out)
	}
}

// fromFollower handles the term of a follower's answer, and reports whether the answer counts.
func (n *Node) fromFollower(t Term, session Index, slot quorum.Slot, out *sim.Effects) bool {
	// A later term means that an election has begun or ended without this node, so it no longer leads (Raft §5.1).
	if t > n.term {
		n.becomeFollower(t, 0, out)
		return false
	}

	// An answer from an earlier term describes a log that may have been overwritten since. One from an earlier session
	// comes from before the server was removed and added again, perhaps with an empty disk. Either could commit an
	// entry that no quorum has (TestNewMembersDoNotCountWhatTheyAcknowledgedBefore).
	if t < n.term || n.role != Leader || !n.followers.Has(slot) ||
		!n.rules.SessionMatches(n.peers[slot].session, session) {
		return false
	}

	n.recentActive = n.recentActive.With(slot)
	return true
}

// reply sends m once everything that the node has written so far is durable. This is the rule of figure 2 that term,
// vote and log are on stable storage before a server responds.
func (n *Node) reply(to sim.NodeID, m sim.Message, out *sim.Effects) {
	if n.rules.WaitsForDisk(m) {
		out.SendSafe(to, m)
	} else {
		out.Send(to, m)
	}
}

// ID is the node's own id.
func (n *Node) ID() sim.NodeID { return n.settings.ID }

// Role is what the node takes itself for.
func (n *Node) Role() Role { return n.role }

// Term is the current term.
func (n *Node) Term() Term { return n.term }

// Vote is whom the node voted for in its term, 0 for nobody.
func (n *Node) Vote() sim.NodeID { return n.vote }

// Leader is the leader of the term as far as the node knows, 0 if it does not.
func (n *Node) Leader() sim.NodeID { return n.leader }

// CommitIndex is the last entry that the node knows to be committed.
func (n *Node) CommitIndex() Index { return n.commit }

// AppliedIndex is the last entry that the application has applied.
func (n *Node) AppliedIndex() Index { return n.applied }

// DurableIndex is the last entry that the node knows to be on its own disk.
func (n *Node) DurableIndex() Index { return n.disk.durable }

// LastIndex is the last entry of the log.
func (n *Node) LastIndex() Index { return n.log.LastIndex() }

// Log is the node's log, to be read only.
func (n *Node) Log() *Log { return &n.log }

// MatchIndex returns how far a leader knows the durable log of the member id to equal its own.
func (n *Node) MatchIndex(id sim.NodeID) Index {
	slot, ok := n.slot(id)
	if !ok || n.role != Leader {
		return 0
	}
	return n.match[slot]
}

// NextIndex returns the next entry that a leader will send to the member id.
func (n *Node) NextIndex(id sim.NodeID) Index {
	slot, ok := n.slot(id)
	if !ok || n.role != Leader {
		return 0
	}
	return n.peers[slot].next
}

// Flow returns how a leader sends entries to the member id: "probing", "replicating" or "snapshotting". It returns ""
// if the node does not lead, or sends that server nothing.
func (n *Node) Flow(id sim.NodeID) string {
	slot, ok := n.slot(id)
	if !ok || n.role != Leader || !n.followers.Has(slot) {
		return ""
	}
	return [...]string{"probing", "replicating", "snapshotting"}[n.peers[slot].flow]
}

// Slot returns the slot of the server id; false if it is none.
func (n *Node) Slot(id sim.NodeID) (quorum.Slot, bool) { return n.slot(id) }

// Reign implements [sim.Leader].
func (n *Node) Reign() (sim.Reign, bool) { return sim.Reign(n.term), n.role == Leader }

// NextCommitted returns entries that are committed and have not been returned before, at most max of
// them and of MaxCommittedBytes, in order; none while a snapshot waits in TakeRestore. They are the log's own.
func (n *Node) NextCommitted(max int) []Entry {
	if n.applying >= n.commit || n.snapshots.restore {
		return nil
	}
	to := min(n.commit, n.applying+Index(max))
	es := n.log.Entries(n.applying, to)
	es = es[:fitting(es, n.MaxCommittedBytes)]
	n.applying = n.rules.Handed(n.applying+Index(len(es)), n.commit)
	return es
}

// Applied tells the node that the application has applied every entry up to i. A change of the membership
// among them is the node's own business; what a leader has to do about it is done by the next step.
func (n *Node) Applied(i Index) {
	if i > n.applying {
		panic("raft: applied an entry that was not handed out")
	}
	n.applied = max(n.applied, i)
	if len(n.configs.list) > 1 {
		n.updateConfig()
	}
}
