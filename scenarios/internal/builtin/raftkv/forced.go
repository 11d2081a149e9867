package raftkv

import (
	"fmt"

	"schism/checker"
	"schism/raft"
	"schism/raft/kvapi"
	"schism/raft/kvserver"
	"schism/scenarios/internal/builtin/difference"
	"schism/scenarios/internal/builtin/tuning"
	"schism/scenarios/internal/cases/quorums"
	"schism/scenarios/internal/faults/memberlist"
	"schism/sim"
)

const noticeOldMember = "an old member has reached a forced server, and keeps running; real etcd stops it, " +
	"and loses the writes that the forced server lacks" + useDefaults

// forcedLists is the forced.Protocol of Raft, which documents its methods.
type forcedLists struct {
	// hasEtcdDefaults is set for the scenario [Defaults], whose old members exit when they reach a forced server.
	hasEtcdDefaults bool
}

func (f forcedLists) IsFaithful() bool { return f.hasEtcdDefaults }

func (f forcedLists) NoticeOnOldMembers() string {
	if f.hasEtcdDefaults {
		return ""
	}
	return difference.FromEtcd + noticeOldMember
}

func (forcedLists) NoticeOnList(n sim.NodeID, list string) string {
	if list == n.String() {
		return ""
	}
	return difference.FromEtcd + "a forced list names other servers, as Consul's peers.json can; " +
		"--force-new-cluster always makes a cluster of one, so on two servers it makes two clusters"
}

func (forcedLists) File(list string, servers []sim.NodeID) (name string, data []byte, err error) {
	m, err := tuning.ParseRaftMembers(list, servers)
	name, data = raft.ForcedFile(m)
	return name, data, err
}

func (forcedLists) Membership(server sim.Machine) checker.Membership {
	m, _ := raftServerOf(server).Raft().Membership()
	if m.Voters.Declared != nil {
		return quorums.Membership{Quorums: m.Voters.Declared}
	}
	return checkedMembership(m)
}

// DescribeMembers marks the learners, for messages.
func (m raftMembership) DescribeMembers() string {
	return memberlist.WithRole(m.Members(), m.incoming|m.outgoing, "learner")
}

func (f forcedLists) ListKey(server sim.Machine) string { return fmt.Sprint(f.Membership(server)) }

func (forcedLists) Replica(server sim.Machine) memberlist.Replica {
	return raftReplica{raftServerOf(server)}
}

// EntryAt relies on each command having the name of its client, and the number of its request.
func (forcedLists) EntryAt(server sim.Machine, p checker.Position) memberlist.Entry {
	e, _ := raftServerOf(server).Raft().Log().Entry(raft.Index(p))
	entry := memberlist.Entry{Stamp: uint64(e.Term)<<32 | uint64(p), Operation: sim.Digest(e.Type).MixBytes(e.Data)}
	if e.Type != raft.EntryNormal {
		return entry
	}

	if c, err := kvserver.DecodeCommand(e.Data); err == nil {
		entry.Session = int(c.Session)
		entry.OpensSession = c.Op.Kind == kvapi.OpenSession
	}
	return entry
}

func (forcedLists) Stamp(op *sim.Op) uint64 {
	out := op.Output.(*kvapi.Output)
	return out.Term<<32 | out.Index
}

func (forcedLists) Leader(server sim.Machine) sim.NodeID { return raftServerOf(server).Raft().Leader() }

func (forcedLists) Acknowledger(op *sim.Op) sim.NodeID {
	in, _ := op.Input.(*kvapi.Op)
	out, _ := op.Output.(*kvapi.Output)
	if in == nil || out == nil || op.Outcome != sim.OK || out.Code != kvapi.OK || !writesStore(in) {
		return 0
	}
	return out.Server
}

// writesStore reports whether an operation goes through the log, and is no change of the membership.
func writesStore(op *kvapi.Op) bool { return op.Writes() && op.Node == 0 }

func (forcedLists) HasEffect(op *sim.Op) bool {
	return hasEffect(op.Input.(*kvapi.Op), &op.Output.(*kvapi.Output).Result)
}

// hasEffect reports whether a successful operation, or a part of a transaction, has changed anything.
func hasEffect(op *kvapi.Op, result *kvapi.Result) bool {
	if op.Kind == kvapi.DeleteRange {
		return result.Deleted > 0
	}
	if op.Kind != kvapi.Txn {
		return op.Writes()
	}

	branch := op.Else
	if result.Succeeded {
		branch = op.Then
	}
	for i := range branch {
		if i >= len(result.Responses) || hasEffect(&branch[i], &result.Responses[i]) {
			return true
		}
	}
	return false
}

// hasForcedList reports whether a server that starts with the given disk gets a forced list.
func hasForcedList(disk *sim.Disk) bool {
	file, _ := raft.ForcedFile(raft.Membership{})
	size, _ := disk.Size(file)
	return size > 0
}
