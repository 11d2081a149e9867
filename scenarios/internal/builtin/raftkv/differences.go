package raftkv

import (
	"time"

	"schism/raft"
	"schism/raft/kvapi"
	"schism/raft/kvserver"
	"schism/raft/quorum"
	"schism/scenarios/harness"
	"schism/scenarios/internal/builtin/difference"
	"schism/scenarios/internal/cases/recorded"
	"schism/sim"
)

// The notices about differences from etcd name no server, so that a hunt prints each of them once.
const (
	noticeSlowSync = `a leader has kept sending during a slow sync; real etcd does not, and can lose the leadership ` +
		`if a sync takes as long as its election timeout; for that effect, add "blocking" to the disk fault`
	noticeEarlyAnswer = "a server has answered before it caught up after its start, so data may look lost; " +
		"real etcd answers nothing until it has rejoined a quorum"
)

// useDefaults ends the notices about differences that the scenario [Defaults] does not have.
const useDefaults = ", as the scenario etcd/defaults does"

// differences is an observer that records a notice when a server does something that etcd would not do.
type differences struct {
	k               *RaftKV
	electionTimeout time.Duration
	// hasCalls is set if the user has written the operations, and so reads their answers.
	hasCalls bool
	// committed is the highest commit index that any server has had.
	committed  raft.Index
	identities *identities
	servers    []incarnation
	members    []member
	disks      []disk
	clients    []openCall
	links      difference.Links
}

// incarnation holds the facts about a server since its last start.
type incarnation struct {
	// hasRejoined is set once the server has known a leader, and has applied the entries up to the index backlog, which
	// were committed before its start.
	hasRejoined bool
	backlog     raft.Index
	// syncBegan is the time of the first request for a sync since one has ended, or 0.
	syncBegan sim.Time
	// waitsUntil is the time until which etcd would hold a call that this server has refused for want of a leader.
	waitsUntil sim.Time
}

// NewDifferences returns the observer for one experiment.
func (k *RaftKV) NewDifferences() sim.Observer {
	return &differences{
		k:               k,
		electionTimeout: k.config(k.run.Servers[0], k.run.Servers).Raft.ElectionMin,
		hasCalls:        k.run.Setting(recorded.Calls) != "",
		identities:      k.identitiesOfRun(),
		servers:         make([]incarnation, len(k.run.Servers)),
		members:         make([]member, len(k.run.Servers)),
		disks:           make([]disk, len(k.run.Servers)),
		clients:         make([]openCall, len(k.run.Clients)),
	}
}

func (d *differences) notice(text string) { d.k.run.Notice(difference.FromEtcd + text) }

// Observe implements [sim.Observer].
func (d *differences) Observe(v sim.View, s *sim.StepInfo) error {
	// The recovery is not a part of the script, so the user reads no time after it.
	if difference.BacksOff(d.links.Follow(v, s), d.electionTimeout) && s.At < d.k.run.Healed {
		d.notice(difference.Backoff)
	}

	if s.Event.Kind == sim.Crashed || s.Event.Kind == sim.Faulted {
		d.observeStops(v)
	}

	server := raftServerOf(s.Machine)
	switch {
	case s.Node.IsClient() && harness.ConcernsCall(d.k.run):
		d.observeClient(v, s)
	case server != nil && !s.RefusesStart():
		d.observePanic(s)
		d.observeDisk(s, server.Raft())
		d.observeMember(v, s, server.Raft())
		d.observeServer(v, s, server.Raft())
	}
	return nil
}

// observeServer compares the messages that a server sends with those of etcd.
func (d *differences) observeServer(v sim.View, s *sim.StepInfo, node *raft.Node) {
	life := &d.servers[s.Node.Number()-1]
	switch s.Event.Kind {
	case sim.Start:
		*life = incarnation{backlog: d.committed}
	case sim.Synced, sim.SyncFailed:
		life.syncBegan = 0
	}
	d.committed = max(d.committed, node.CommitIndex())
	if leader := raftServerOf(v.Machine(node.Leader())); leader != nil {
		// After a forced member list, the leader may lack entries that were committed.
		life.hasRejoined = life.hasRejoined || node.AppliedIndex() >= min(life.backlog, leader.Raft().LastIndex())
	}
	if s.At < life.waitsUntil && hasWorkingLeader(v, node) {
		d.notice(noticeEarlyRefusal)
	}

	read, isRelayed := s.Event.Msg.(*kvserver.Relayed)
	if isRelayed && d.hasCalls && isAboutOneLease(&read.Request.Op) && v.IsCut(s.Node, read.Client) {
		d.notice(noticeRelayedRead)
	}

	// A sync that a pause has interrupted also looks long, but the server is sound when it resumes.
	isSlow := life.syncBegan != 0 && s.At.Sub(life.syncBegan) >= d.k.heartbeat && v.Condition(s.Node) == sim.Impaired
	for i := range s.Effects {
		f := &s.Effects[i]
		_, isAppend := f.Msg.(*raft.AppendEntries)
		switch {
		case f.Kind == sim.EffectSync && life.syncBegan == 0:
			life.syncBegan = s.At
		case isAppend && isSlow:
			d.notice(noticeSlowSync)
		case !d.answersCall(f.Msg, s.At):
		case d.members[s.Node.Number()-1].hasExited:
			d.notice(d.members[s.Node.Number()-1].noticeOnAnswer())
		case !life.hasRejoined:
			d.notice(noticeEarlyAnswer)
		}
	}
}

// answersCall reports whether m, which may be nil, is an answer that the user reads. A refusal is none.
func (d *differences) answersCall(m sim.Message, now sim.Time) bool {
	switch m := m.(type) {
	case *kvapi.Response:
		isProbe := m.Op == kvapi.HashKV && now > d.k.run.Healed
		isOwnRemoval := m.Op == kvapi.MemberRemove // etcd answers that before it exits
		isCall := d.hasCalls && (!harness.IsSteady(d.k.run) || kvapi.MemberAdd <= m.Op && m.Op <= kvapi.MoveLeader)
		return isCall && m.Out.Code.Answered() && !isProbe && !isOwnRemoval
	case *kvapi.WatchResponse:
		return d.hasCalls && !harness.IsSteady(d.k.run)
	}
	return false
}

// reachedBy returns the servers with which a server can talk, including itself.
func reachedBy(v sim.View, node *raft.Node) (reached quorum.Members) {
	for slot, id := range v.Servers() {
		if difference.Reaches(v, node.ID(), id) && !v.Paused(id) {
			reached = reached.With(quorum.Slot(slot))
		}
	}
	return reached
}

// isQuorum reports whether the servers are a quorum of m.
func isQuorum(servers quorum.Members, m raft.Membership) bool {
	return m.Voters.CanCommit(servers)
}

// hasWorkingLeader reports whether a server is or reaches its leader, and that leader reaches a quorum.
func hasWorkingLeader(v sim.View, node *raft.Node) bool {
	if node.Leader() == 0 || !difference.Reaches(v, node.ID(), node.Leader()) || v.Paused(node.Leader()) {
		return false
	}
	leader := raftServerOf(v.Machine(node.Leader()))
	if leader == nil || leader.Raft().Role() != raft.Leader {
		return false
	}
	m, _ := leader.Raft().Membership()
	return isQuorum(reachedBy(v, leader.Raft()), m)
}
