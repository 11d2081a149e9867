package raft

import "schism/raft/quorum"

// size is what an entry counts for in every limit of bytes.
func (e *Entry) size() int { return len(e.Data) }

// sizeOf returns how many bytes the entries count for.
func sizeOf(es []Entry) (size int) {
	for i := range es {
		size += es[i].size()
	}
	return size
}

// fitting returns how many of the entries fit into limit bytes; the first does in any case.
func fitting(es []Entry, limit int) int {
	size := 0
	for i := range es {
		if size += es[i].size(); size > limit && i > 0 {
			return i
		}
	}
	return len(es)
}

// setFlow makes flow the way in which entries are sent to a follower. What was under way to it is forgotten.
func (n *Node) setFlow(p *progress, f flow) {
	p.flow, p.paused, p.inflight = f, false, n.rules.InflightKept(p.inflight)
}

// freeInflight recounts the bytes in flight to a follower after an acknowledgement. Entries that the leader has
// compacted meanwhile no longer count, since their sizes are unknown.
func (n *Node) freeInflight(slot quorum.Slot) {
	p, match := &n.peers[slot], n.match[slot]
	switch {
	case p.flow != replicating || p.inflight == 0:
	case match+1 >= p.next:
		p.inflight = 0
	default:
		base := n.log.base.Index
		p.inflight = sizeOf(n.log.Entries(max(match, base), max(p.next-1, base)))
	}
}

// exceedsUncommitted reports whether a proposal of the given size would exceed the limits on uncommitted entries. These
// bound the log of a leader that has lost its quorum. The first uncommitted proposal may have any size.
func (n *Node) exceedsUncommitted(size int) bool {
	return n.log.LastIndex() >= n.commit+Index(n.MaxUncommitted) ||
		n.uncommitted > 0 && n.uncommitted+size > n.MaxUncommittedBytes
}
