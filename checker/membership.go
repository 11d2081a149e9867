package checker

import (
	"fmt"

	"schism/sim"
)

// Membership is who takes part from some position of a log on. It never changes.
type Membership interface {
	// Quorum reports whether the servers in have are enough to commit. More than enough is enough. Unless the
	// membership is [Electing], they also elect a leader, so any two such sets must have a server in common.
	Quorum(have ServerSet) bool
	// Members are the servers that replicate the log, with or without a vote.
	Members() ServerSet
	// Passing reports whether the system has to leave it by itself: it is half of a change.
	Passing() bool
}

// Reconfigurable is a [Replica] whose membership an entry of the log can change. That entry needs a quorum of the
// membership before it and one of its own, and what comes after it one of its own alone: whoever leads later has that
// entry, and needs such a quorum, too. That is ZAB's rule. Where servers go by another, they are [Governed].
type Reconfigurable interface {
	Replica
	// ChangeAt returns what the entry at p makes of the membership before it; false if it changes nothing about it.
	ChangeAt(p Position, before Membership) (Membership, bool)
}

// Governed is a [Reconfigurable] in which every server goes by the membership as of some position of its own log,
// committed or not, and whatever its leader commits needs a quorum of that alone. That is Raft's rule:
//
//	the last position         where changes take effect when they are appended (thesis §4.1)
//	the last that is applied  where they take effect when they are applied (as in etcd)
//
// The membership is computed from the entries: what a server believes about it nobody asks.
type Governed interface {
	Reconfigurable
	// GovernedUpTo is the last position whose entry the server heeds.
	GovernedUpTo() Position
}

// membership is a Membership and the position from which on it is that.
type membership struct {
	from Position
	is   Membership
}

// since returns which of the memberships of a run is in force at p.
func since(all []membership, p Position) int {
	i := len(all) - 1
	for all[i].from > p {
		i--
	}
	return i
}

// settled returns the last membership that is committed.
func (s *SplitBrain) settled() *membership { return &s.members[len(s.members)-1] }

// Membership returns the last membership that is committed. It is nil before the first event of a run.
func (s *SplitBrain) Membership() Membership {
	if len(s.members) == 0 {
		return nil
	}
	return s.settled().is
}

// asOf returns the membership as of the position p of the log of g. Up to what g has committed that is known; after it
// the log of g says.
func (s *SplitBrain) asOf(g *ghost, p Position) membership {
	m := s.members[since(s.members, min(p, g.committed))]
	for q := g.committed + 1; q <= min(p, g.log.last); q++ {
		if next, ok := g.changes.ChangeAt(q, m.is); ok {
			m = membership{q, next}
		}
	}
	return m
}

// decides returns the membership by which g commits everything from old+1 to p, which the chain has already, or why too
// few servers hold that durably.
func (s *SplitBrain) decides(g *ghost, old, p Position) (membership, error) {
	have := s.holders(p)
	if g.governed != nil {
		// The step may have committed before or after it has heeded the next entry.
		if by := s.asOf(g, g.heeds); by.is.Quorum(have) {
			return by, nil
		}
		by := s.asOf(g, g.governed.GovernedUpTo())
		return by, by.lacks(have)
	}
	i := since(s.members, old)
	for ; i < since(s.members, p); i++ {
		change := s.members[i+1]
		if err := s.members[i].lacks(s.holders(change.from)); err != nil {
			return change, err
		}
		if err := change.lacks(s.holders(change.from)); err != nil {
			return change, err
		}
	}
	return s.members[i], s.members[i].lacks(have)
}

// lacks returns why the servers in have are no quorum, nil if they are.
func (m *membership) lacks(have ServerSet) error {
	switch {
	case m.is.Quorum(have):
		return nil
	case m.from > 0:
		return fmt.Errorf("%v, no quorum of the membership from %d on", have, m.from)
	}
	return fmt.Errorf("%v, no quorum", have)
}

// confine notes since which event g is on a side without a quorum, now that it is the event seq; anew says that it is
// another side than before.
func (s *SplitBrain) confine(g *ghost, seq uint64, anew bool) {
	switch {
	case s.settled().is.Quorum(g.side):
		g.cutSince = 0
	case anew || g.cutSince == 0:
		g.cutSince = max(seq, 1)
	}
}

// heed follows what the event seq has changed about memberships: of all servers if there are more of them than before,
// else of g. A leader is not cut off as long as it has a quorum of the membership that it goes by, which may be one
// that is not committed yet, or one before the last. Nor are the servers on its side, which can forward requests to it.
func (s *SplitBrain) heed(g *ghost, seq uint64, before int) {
	if len(s.members) > before {
		for i := range s.ghosts {
			s.confine(&s.ghosts[i], seq, false)
		}
	}
	if g.governed == nil {
		return
	}
	heeded := g.heeds // that membership has held until this event
	g.heeds = g.governed.GovernedUpTo()
	if g.cutSince == 0 || !g.leads || !s.asOf(g, heeded).is.Quorum(g.side) && !s.asOf(g, g.heeds).is.Quorum(g.side) {
		return
	}
	for i := range s.ghosts {
		if other := &s.ghosts[i]; other.cutSince > 0 && g.side.has(i) {
			other.cutSince = seq
		}
	}
}

// Suffices reports whether the servers in have are a quorum of the membership in force, and of each one that a running
// server goes by or has in its log. A membership may have a method Passive() ServerSet, for members that receive only
// committed entries, such as ZAB's observers. They do not count towards the next membership until it is committed.
// A replica may have a method AwaitsChange() bool, if it needs the membership before too until it knows of a commit.
func (s *SplitBrain) Suffices(have ServerSet) bool {
	if len(s.members) == 0 || !CanProgress(s.settled().is, have) {
		return false
	}
	for i := range s.ghosts {
		if !s.sufficesFor(&s.ghosts[i], have) {
			return false
		}
	}
	return true
}

// Blocking names a membership that binds one of the survivors, and of which they are no quorum. It returns "" if there
// is none, or if they can keep a leader in office. For example, a single server that adds a second one needs both from
// then on, although the change cannot commit. Blocking is exported for schism's own packages only.
func (s *SplitBrain) Blocking(survivors ServerSet) (name string) {
	if len(s.members) == 0 {
		return ""
	}

	for i := range s.ghosts {
		g := &s.ghosts[i]
		if !survivors.has(i) || g.changes == nil {
			continue
		}
		if g.leads && s.sustains(i, survivors) {
			return ""
		}

		m := s.asOf(g, g.log.last)
		if g.governed != nil && m.is.Quorum(survivors) {
			m = s.asOf(g, g.heeds)
		}
		switch {
		case name != "" || s.sufficesFor(g, survivors):
		case m.from > s.settled().from:
			name = fmt.Sprintf("the proposed membership {%v}, which binds %v before it is committed",
				DescribeMembers(m.is), sim.Server(i+1))
		case s.settled().is.Members().has(i): // the outdated list of a removed server hinders no member
			name = fmt.Sprintf("the membership {%v}, which binds %v", DescribeMembers(m.is), sim.Server(i+1))
		}
	}
	return name
}

// DescribeMembers lists the members. The built-in systems mark those without a vote, as in "n1, n2, n3:learner".
// DescribeMembers is exported for schism's own packages only.
func DescribeMembers(m Membership) string {
	if described, ok := m.(interface{ DescribeMembers() string }); ok {
		return described.DescribeMembers()
	}
	return m.Members().String()
}

// sustains reports whether the servers in have can keep the i-th server in office. Unlike an election, that does not
// depend on the outdated memberships of other servers.
func (s *SplitBrain) sustains(i int, have ServerSet) bool {
	return len(s.members) > 0 && s.settled().is.Quorum(have) && s.sufficesFor(&s.ghosts[i], have)
}

// electsInVain reports whether the servers in have can elect a leader that they cannot keep in office.
func (s *SplitBrain) electsInVain(have ServerSet) bool {
	m, differs := s.Membership().(Electing)
	return differs && m.Elects(have) && !m.Quorum(have)
}

// sufficesFor reports whether have is a quorum of the memberships that g uses, or is about to use.
func (s *SplitBrain) sufficesFor(g *ghost, have ServerSet) bool {
	if g.changes == nil {
		return true
	}
	last, helping := s.asOf(g, g.log.last), have
	if last.from > g.committed {
		before := s.asOf(g, last.from-1).is
		if r, ok := g.replica.(interface{ AwaitsChange() bool }); ok && r.AwaitsChange() && !before.Quorum(have) {
			return false
		}
		if m, ok := before.(interface{ Passive() ServerSet }); ok {
			helping &^= m.Passive()
		}
	}
	return last.is.Quorum(helping) && (g.governed == nil || s.asOf(g, g.heeds).is.Quorum(have))
}
