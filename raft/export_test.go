package raft

import "schism/sim"

// Tampering breaks a node from inside, for tests that want to see an invariant fail.
type Tampering struct{ *Node }

// RaiseMatch makes a leader believe that everybody has acknowledged its whole log and one entry more.
func (n Tampering) RaiseMatch() {
	for i := range n.match {
		n.match[i] = n.log.LastIndex() + 1
	}
}

// LowerCommit takes back a commit.
func (n Tampering) LowerCommit() { n.commit-- }

// LoseCommitted counts one byte more as uncommitted than there is.
func (n Tampering) LoseCommitted() { n.uncommitted++ }

// DropLast removes the last entry of the log in memory, so that the next one takes its place.
func (n Tampering) DropLast() { n.log.cut(n.log.LastIndex() - 1) }

// RaiseTerm enters the next term and tells the disk nothing.
func (n Tampering) RaiseTerm() { n.term++ }

// The timers of a node, for tests that are its clock.
const (
	ElectionTimer  = electionTimer
	HeartbeatTimer = heartbeatTimer
)

// IDOf returns the ID of the snapshot with that file.
func IDOf(file []byte) SnapshotID {
	m, _ := openImage(file)
	return m.id()
}

// ImageOf returns the file of a snapshot of a cluster of three.
func ImageOf(last Position, state []byte) []byte {
	return newImage(last, config{Membership: majority(0b111)}, state).file
}

// Corruptions changes one field of a follower each.
var Corruptions = map[string]func(*Node){
	"role":        func(n *Node) { n.role = Candidate },
	"term":        func(n *Node) { n.term++ },
	"vote":        func(n *Node) { n.vote = 99 },
	"leader":      func(n *Node) { n.leader = 0 },
	"contact":     func(n *Node) { n.lastContact-- },
	"last":        func(n *Node) { n.log.entries[len(n.log.entries)-1].Term++ },
	"saved":       func(n *Node) { n.snapshots.last.last.Index = n.commit + 1 },
	"durable":     func(n *Node) { n.disk.durable++ },
	"dirty":       func(n *Node) { n.disk.dirty = true },
	"commit":      func(n *Node) { n.commit++ },
	"handed":      func(n *Node) { n.applying = n.commit + 1 },
	"applied":     func(n *Node) { n.applied-- },
	"uncommitted": func(n *Node) { n.uncommitted-- },
	"members":     func(n *Node) { n.configs.now.AutoLeave = true },
}

// FullChecks is an observer that makes the ghost, which follows it, check each step in full.
type FullChecks struct{ Ghost *Ghost }

func (f FullChecks) Observe(sim.View, *sim.StepInfo) error {
	for i := range f.Ghost.shadows {
		f.Ghost.shadows[i].rest.valid = false
	}
	return nil
}

// IsIdle reports whether the last step was an idle heartbeat.
func (g *Ghost) IsIdle() bool { return g.idle }
