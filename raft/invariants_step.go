package raft

import (
	"schism/sim"
)

// compare checks the node's memory after a step against what it was before and what is written.
func (g *Ghost) compare(s *shadow, n *Node, ev *sim.Event) {
	if n.term != s.written.term || n.vote != s.written.vote {
		g.fail(TermSanity, "%s is in term %d and voted for %s, its disk says %d and %s",
			s.id, n.term, n.vote, s.written.term, s.written.vote)
	}
	if last := n.log.Last(); last != s.last {
		s.last = last
		if last != s.written.log.end() {
			g.fail(LogMatching, "%s has a log up to %v, its disk one up to %v",
				s.id, last, s.written.log.end())
		}
	}
	if n.role == Leader && s.role == Leader {
		g.checkRetired(s, n, ev)
	}
	if n.commit != s.commit {
		g.committedUpTo(s, n)
	}
	if n.applied != s.applied {
		g.appliedUpTo(s, n)
	}
	g.checkNode(s, n)
	g.checkInForce(s, n)
	if n.role == Leader && ev.Kind == sim.Receive {
		g.checkMatch(s, n, ev.From)
	}
	if n.commit == s.last.Index && n.uncommitted != 0 || n.uncommitted < 0 {
		g.fail(Accounting, "%s counts %d bytes as uncommitted, with all %d entries committed up to %d",
			s.id, n.uncommitted, s.last.Index, n.commit)
	}
	if n.reads.finished != s.finished || len(n.reads.pending) != len(s.watermark) {
		g.checkReads(s, n)
	}
	g.checkUpkeep(s, n, ev)
	s.node, s.term, s.role = n, n.term, n.role
}

// committedUpTo checks a commit index that has changed.
func (g *Ghost) committedUpTo(s *shadow, n *Node) {
	log := &s.written.log
	if n.commit < s.commit || n.commit > log.last() {
		g.fail(IndexOrder, "%s goes from commit index %d to %d with a log up to %d",
			s.id, s.commit, n.commit, log.last())
		return
	}
	s.commit = n.commit
	shared := min(n.commit, g.CommittedMax())
	if h, _ := g.Committed(shared); !log.holds(shared, h) {
		first := log.position(g.firstMissing(log, shared))
		g.fail(StateMachineSafety, "%s commits up to %d, and has the entry %v where another one is committed", s.id,
			n.commit, first)
		return
	}
	switch {
	case n.role == Leader || s.role == Leader && s.term == n.term: // it may step down by what it commits
		g.leaderCommits(s, n)
	case n.commit > g.CommittedMax():
		g.fail(CommitQuorum, "%s follows a commit index of %d, and no leader has committed beyond %d",
			s.id, n.commit, g.CommittedMax())
	}
}

// leaderCommits checks that the leader s may commit up to its commit index, and remembers that it did.
func (g *Ghost) leaderCommits(s *shadow, n *Node) {
	log, news := &s.written.log, n.commit > g.CommittedMax()
	if t := log.at(n.commit).term; t != n.term {
		g.fail(CommitQuorum, "%s leads term %d and commits entry %d of term %d", s.id, n.term, n.commit, t)
	}
	for i := g.CommittedMax() + 1; i <= n.commit; i++ {
		l := log.at(i)
		g.committed = append(g.committed, l.hash)
		if l.config != g.committedConfig(i) {
			g.decided = append(g.decided, decided{i, l.config})
		}
	}
	for i := range g.shadows {
		g.settle(&g.shadows[i])
	}
	by := &g.configs[s.config] // as of the last step: a change takes effect behind what the step commits
	if have := g.holders(n.commit); !isQuorum(&by.Membership, have) {
		g.checkOverwrittenCopies(s, n)
		g.fail(CommitQuorum, "%s leads term %d and commits entry %d, which of %v only the disks of %s hold",
			s.id, n.term, n.commit, by.Membership, slots(have))
	}
	g.recordTermOfCommit(n.term, n.commit)
	if news {
		g.commits = append(g.commits, commit{Position{n.term, n.commit}, s.config})
		g.checkLaterLeaders(s, n)
	}
}

// checkOverwrittenCopies reports the conflict that can hide behind a commit with too few copies if the quorums are
// declared. A follower acknowledges the entry, and a later leader replaces it while that message is under way. The
// leader s has then counted correctly, and the fault is that the later leader could be elected without the entry.
func (g *Ghost) checkOverwrittenCopies(s *shadow, n *Node) {
	if !g.hasDeclared() {
		return
	}
	for i := range g.shadows {
		log := &g.shadows[i].written.log
		if later := log.end().Term; later > n.term && !log.holds(n.commit, g.committed[n.commit-1]) {
			g.fail(LeaderCompleteness, "%s has led term %d without entry %d, which %s commits in term %d",
				g.leaderOf[later], later, n.commit, s.id, n.term)
		}
	}
}

// recordTermOfCommit records that the leader of the term t has committed up to last.
func (g *Ghost) recordTermOfCommit(t Term, last Index) {
	known := Index(len(g.committedIn))
	for i := min(last, known); i > 0 && g.committedIn[i-1] > t; i-- {
		g.committedIn[i-1] = t
	}
	for i := known; i < last; i++ {
		g.committedIn = append(g.committedIn, t)
	}
}

// checkTermOfCommit checks that a server which could restart in the term t keeps no commit of a later term. does is the
// action by which it keeps the commit of the entry i.
func (g *Ghost) checkTermOfCommit(s *shadow, does string, i Index, t Term) {
	if i > 0 && i <= Index(len(g.committedIn)) && t < g.committedIn[i-1] {
		g.fail(TermSanity, "%s %s %d, which was committed in term %d, and its disk may be in term %d", s.id, does, i,
			g.committedIn[i-1], t)
	}
}

// checkLaterLeaders checks that the leaders of later terms, elected before s has committed what it has
// just committed, have it nevertheless: the acknowledgements were under way when they were elected.
func (g *Ghost) checkLaterLeaders(s *shadow, n *Node) {
	for i := range g.shadows {
		other := &g.shadows[i]
		if other.role != Leader || other.term <= n.term {
			continue
		}
		if !other.written.log.holds(n.commit, g.committed[n.commit-1]) {
			first := g.firstMissing(&other.written.log, n.commit)
			g.fail(LeaderCompleteness, "%s leads term %d without entry %d, which %s commits in term %d%s",
				other.id, other.term, first, s.id, n.term, g.unawareElectors(other.id, other.term, first))
		}
		g.checkOverlap(other, s.config)
	}
}

// appliedUpTo checks an applied index that has changed.
func (g *Ghost) appliedUpTo(s *shadow, n *Node) {
	if n.applied < s.applied || n.applied > n.commit {
		g.fail(IndexOrder, "%s goes from applied index %d to %d with a commit index of %d",
			s.id, s.applied, n.applied, n.commit)
	}
	s.applied = n.applied
}

// checkReads checks the reads that the step has answered, and notes for those that it has taken what
// was committed by then. Reads are answered in the order in which they came, but for those that a lease
// answers in the step that asks for them.
func (g *Ghost) checkReads(s *shadow, n *Node) {
	q := &n.reads
	news := q.done[len(q.done)-int(q.finished-s.finished):]
	queued := 0
	for i := range news {
		if !news[i].Lease {
			queued++
		}
	}
	for len(s.watermark) < queued+len(q.pending) {
		s.watermark = append(s.watermark, g.CommittedMax())
	}
	waited := s.watermark[:queued]
	for i := range news {
		if news[i].Lease {
			g.checkLease(s, n)
			g.checkRead(s, &news[i], g.CommittedMax())
		} else {
			g.checkRead(s, &news[i], waited[0])
			waited = waited[1:]
		}
	}
	s.watermark = s.watermark[:copy(s.watermark, s.watermark[queued:])]
	s.finished = q.finished
}

// checkRead checks the answer to a read that was asked for when everything up to committed was committed.
func (g *Ghost) checkRead(s *shadow, r *Read, committed Index) {
	if r.OK && r.Index < committed {
		g.fail(ReadFresh, "%s confirms a read at %d, which was asked for after %d was committed",
			s.id, r.Index, committed)
	}
}

// checkLease checks that the lease by which s has just confirmed a read is that of the last leader.
func (g *Ghost) checkLease(s *shadow, n *Node) {
	if k := len(g.commits); k > 0 && g.commits[k-1].Term > n.term {
		g.fail(LeaseExclusive, "%s confirms a read by its lease in term %d, and term %d has committed",
			s.id, n.term, g.commits[k-1].Term)
	}
}
