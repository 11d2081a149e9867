package zoo

import (
	"schism/checker/zkspec"
	"schism/raft"
	"schism/raft/kvserver"
	"schism/zab"
)

// slip is a mistake in a function by which servers decide, or start, and which no rule replaces. It is planted into the
// source. An observer that called the same function would agree with it, so each slip also checks that observers decide
// on their own.
type slip struct {
	mutant[struct{}]
	changes []change
}

// change lets the function that begins with the text function, in a file, begin with code.
type change struct{ file, function, code string }

// slips are such mistakes.
var slips = []slip{
	{mutant[struct{}]{"", "a voter compares logs by length, and ignores their last terms", nil,
		"raft/kv/swarm", 5, []string{raft.VoteUpToDate}}, []change{
		{"raft/rules.go", "func upToDate(candidate, own Position) bool", "return candidate.Index >= own.Index"},
	}},
	{mutant[struct{}]{"", "a candidate gets votes although its log is one entry behind", nil,
		"raft/kv/swarm", 2, []string{raft.VoteUpToDate}}, []change{
		{"raft/rules.go", "func upToDate(candidate, own Position) bool",
			"return candidate.Term > own.Term || candidate.Term == own.Term && candidate.Index+1 >= own.Index"},
	}},
	{mutant[struct{}]{"", "Raft mistakes exactly half of the members for a quorum", nil,
		"etcd/member-remove", 1, []string{raft.CommitQuorum}}, []change{
		{"raft/quorum/quorum.go", "func (m Members) Quorum() int", "return (m.Len() + 1) / 2"},
	}},
	{mutant[struct{}]{"", "during joint consensus, elections and commits ignore the old configuration", nil,
		"etcd/member-replace", 13, []string{raft.CommitQuorum}}, []change{
		{"raft/quorum/quorum.go", "func (j Joint) VoteResult(yes, no Members) Result",
			"return j.Incoming.VoteResult(yes, no)"},
		{"raft/quorum/quorum.go", "func CommittedIndex[I ~uint64](j Joint, acked []I) I",
			"return quorumIndex(j.Incoming, acked)"},
		{"raft/quorum/quorum.go", "func (j Joint) CanCommit(have Members) bool",
			"return j.Incoming.VoteResult(have, 0) == Won"},
	}},
	{mutant[struct{}]{"", "a server that restarts has forgotten its vote", nil,
		"raft/kv/swarm", 1, []string{raft.OneVote}}, []change{
		{"raft/start.go", "func (n *Node) replay(rec []byte) error",
			"if r, _ := decodeRecord(rec); r.kind == recordState { n.term = r.term; return nil }"},
	}},
	{mutant[struct{}]{"", "a Raft server loses its last synced log entry when it restarts", nil,
		"raft/kv/swarm", 1, []string{raft.Durability}}, []change{
		{"raft/start.go", "func (n *Node) inferCommit()",
			"if i := n.log.LastIndex(); i > max(n.log.base.Index, n.commit) { n.log.cut(i - 1) }"},
	}},
	{mutant[struct{}]{"", "the log is compacted before the snapshot is durable", nil,
		"raft/kv/swarm", 1, []string{raft.SnapshotPrefix}}, []change{
		{"raft/snapshot.go", "func (n *Node) saveSnapshot(m image, out *sim.Effects)",
			"n.snapshots.saving = m; n.snapshotSaved(out); out.ReplaceImmutable(SnapshotFile, m.file); return"},
	}},
	{mutant[struct{}]{"", "the membership in a snapshot lacks the learners", nil,
		"etcd/member-promote", 1, []string{raft.ConfigSafety}}, []change{
		{"raft/snapshot.go", "func newImage(last Position, c config, state []byte) image", "c.Learners = 0"},
	}},
	{mutant[struct{}]{"", "a server that restarts has forgotten the epoch that it accepted last", nil,
		"zab/zk/swarm", 1, []string{zab.EpochSanity}}, []change{
		{"zab/start.go", "func readEpoch(d *sim.Disk, file string) (Epoch, error)",
			"if file == AcceptedEpochFile { return readEpoch(d, CurrentEpochFile) }"},
	}},
	{mutant[struct{}]{"", "a ZAB server loses its last synced log entry when it restarts", nil,
		"zab/zk/swarm", 1, []string{zab.AckDurable}}, []change{
		{"zab/start.go", "func (p *Peer) useSnapshot(m image) error",
			"if h := &p.history; h.LastIndex() > max(h.base.Index, m.at.Index) { h.cut(h.LastIndex() - 1) }"},
	}},
	{mutant[struct{}]{"", "a server that restarts has forgotten a reconfig that is pending", nil,
		"zab/zk/reconfig", 4, []string{zab.ActiveCommitted}}, []change{
		{"zab/reconfig.go", "func (p *Peer) noteReconfig(e *Ensemble)", "if p.state == Looking { return }"},
	}},
	{mutant[struct{}]{"", "ZAB mistakes exactly half of the voters for a quorum", nil,
		"zab/zk/reconfig", 1, []string{zab.CommitQuorum}}, []change{
		{"zab/quorum.go", "func (e *Ensemble) Quorum(have Servers) bool",
			"return 2*(have&e.Voters).Len() >= e.Voters.Len()"},
	}},
	{mutant[struct{}]{"", "a canceled watch is not removed", nil,
		"etcd/crowd", 2, []string{kvserver.WatchNeglected}}, []change{
		{"raft/kvserver/watch.go", "func (s *Server) cancel(i int, id kvapi.WatchID, out *sim.Effects)",
			"return"},
	}},
	{mutant[struct{}]{"", "a leader never obtains a read lease, although lease reads are enabled", nil,
		"etcd/lease-reads", 1, []string{raft.Upkeep}}, []change{
		{"raft/lease.go", "func (n *Node) renewLease()",
			"return"},
	}},
	{mutant[struct{}]{"", "the current membership is not saved to disk", nil,
		"zab/zk/reconfig-crowd", 1, []string{zab.ActiveCommitted}}, []change{
		{"zab/reconfig.go", "func (p *Peer) logActive(out *sim.Effects)",
			"return"},
	}},
	{mutant[struct{}]{"", "each reconfig is refused", nil,
		"zab/zk/reconfig-crowd", 1, []string{zkspec.ReconfigArguments}}, []change{
		{"zab/reconfig.go", "func (p *Peer) Refuses(next *Ensemble, from Zxid) Refusal",
			"return BadArguments"},
	}},
	{mutant[struct{}]{"", "an invalid reconfig that lists a server twice is accepted", nil,
		"zab/zk/reconfig-crowd", 5, []string{zkspec.LinearizableWrites, zkspec.ReconfigArguments}}, []change{
		{"zab/zkserver/reconfig.go",
			"func EnsembleOf(members []zkapi.Member, servers []sim.NodeID) (zab.Ensemble, error)",
			"if n := len(members); n > 1 && members[0] == members[n-1] { members = members[1:] }"},
	}},
	{mutant[struct{}]{"", "every client can read the password hashes in an access list", nil,
		"zab/zk/crowd", 2, []string{zkspec.Access}}, []change{
		{"zab/ztree/apply.go", "func shown(acl []zkapi.ACL, ids []zkapi.Identity) []zkapi.ACL",
			"if acl != nil { return acl }"},
	}},
	{mutant[struct{}]{"", "a read overtakes a pending write of the same client", nil,
		"zab/zk/crowd", 1, []string{zkspec.ReplyOrder}}, []change{
		{"zab/zkserver/request.go", "func (s *Server) advance(c *connection, out *sim.Effects)",
			"if n := len(c.queue); n > 1 && s.ready(&c.queue[n-1]) { slices.Reverse(c.queue) }"},
	}},
	{mutant[struct{}]{"", "after receiving a snapshot, a follower hangs until the next election", nil,
		"zab/zk/crowd", 1, []string{zab.HandshakeMoves}}, []change{
		{"zab/synchronization.go", "func (p *Peer) acceptHistory(out *sim.Effects)",
			"if p.learn.sync.Mode == Snap { return }"},
	}},
}

// slipRows returns the slips as the page of bugs lists them.
func slipRows() []mutant[struct{}] {
	var all []mutant[struct{}]
	for i := range slips {
		all = append(all, slips[i].mutant)
	}
	return all
}
