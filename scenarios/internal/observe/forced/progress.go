package forced

import (
	"cmp"
	"fmt"

	"schism/checker"
	"schism/sim"
)

// This file decides which servers owe progress after a forced start.

// leaderOf returns the leader that n has accepted, or 0.
func (m *Monitor) leaderOf(n sim.NodeID) sim.NodeID {
	if machine := m.view.Machine(n); machine != nil {
		return m.Protocol.Leader(machine)
	}
	return 0
}

func (m *Monitor) leads(n sim.NodeID) bool { return m.leaderOf(n) == n }

// listOf returns the membership of a running server.
func (m *Monitor) listOf(n sim.NodeID) checker.Membership {
	return m.Protocol.Membership(m.view.Machine(n))
}

// ownMembers returns the members by the list of n. It returns 0 if n is down, or if its own list leaves it out.
func (m *Monitor) ownMembers(n sim.NodeID) checker.ServerSet {
	if m.view.Machine(n) == nil {
		return 0
	}
	if members := m.listOf(n).Members(); members&setOf(n) != 0 {
		return members
	}
	return 0
}

// runsIn reports whether n is a running server of a set, and a member by its own list.
func (m *Monitor) runsIn(n sim.NodeID, set checker.ServerSet) bool {
	return set&setOf(n) != 0 && m.ownMembers(n) != 0
}

// speaker returns the running server whose list describes a set, or 0.
func (m *Monitor) speaker(set checker.ServerSet) (best sim.NodeID) {
	highest := -1
	for _, n := range m.view.Servers() {
		if !m.runsIn(n, set) {
			continue
		}
		if rank := m.rank(n, set); rank > highest {
			best = n
			highest = rank
		}
	}
	return best
}

// rank prefers a server for which the set is a quorum, then a leader, and then the one that was forced last.
func (m *Monitor) rank(n sim.NodeID, set checker.ServerSet) int {
	leads := int(sim.Bit(m.leads(n)))

	// A server gives no vote to one that its own list leaves out.
	willing := m.now.where(func(x *server) bool { return x.isUp && (x.leader == n || x.list.Members()&setOf(n) != 0) })
	hasQuorum := int(sim.Bit(m.listOf(n).Quorum(set & willing)))
	return (2*hasQuorum+leads)*(len(m.starts)+1) + m.lastStart(n)
}

// MembershipOf returns the membership by which a set of servers goes. It returns nil before the first forced start, and
// if none of them is running. m may be nil.
func (m *Monitor) MembershipOf(set checker.ServerSet) checker.Membership {
	if !m.HasBegun() {
		return nil
	}
	if speaker := m.speaker(set); speaker != 0 {
		return m.listOf(speaker)
	}
	return nil
}

// Strangers returns the running servers that belong to another cluster than n. Two servers do so if each is in its own
// list, and one of the lists lacks the other server. For example, n1 with the list {n1 n2 n3} cannot count on n3 with
// the forced list {n3}. Lists also differ while a change spreads. So servers with the same leader are no strangers, and
// there are none before the first forced start. m may be nil.
func (m *Monitor) Strangers(n sim.NodeID) (set checker.ServerSet) {
	if !m.HasBegun() {
		return 0
	}
	members := m.ownMembers(n)
	if members == 0 {
		return 0
	}

	leader := m.leaderOf(n)
	for _, other := range m.view.Servers() {
		if other == n || leader != 0 && leader == m.leaderOf(other) {
			continue
		}
		both := setOf(n) | setOf(other)
		if others := m.ownMembers(other); others != 0 && members&others&both != both {
			set |= setOf(other)
		}
	}
	return set
}

// Blocking is [checker.SplitBrain.Blocking] for the time after a forced start.
func (m *Monitor) Blocking(survivors checker.ServerSet) string {
	speaker := m.speaker(survivors)
	if speaker == 0 {
		return ""
	}

	needed := survivors & m.ownMembers(speaker)
	if m.leads(speaker) {
		needed = setOf(speaker)
	}
	for _, n := range m.view.Servers() {
		if m.runsIn(n, needed) && !m.listOf(n).Quorum(survivors) {
			return fmt.Sprintf("the membership {%s} of %v", checker.DescribeMembers(m.listOf(n)), n)
		}
	}
	return ""
}

// rivalry returns the reason why it is open which cluster continues, or "".
func (m *Monitor) rivalry() string {
	switch leaders := m.now.leaders(); {
	case len(leaders) > 1:
		return fmt.Sprintf("%v and %v lead separate clusters; to look for a split-brain, call one write "+
			`"at %[1]v" and another "at %[2]v"`, leaders[0], leaders[1])
	case len(leaders) == 1 && m.lost == nil:
		return m.missingWrite(leaders[0])
	}
	return ""
}

// missingWrite names an acknowledged write that a leader lacks, or returns "".
func (m *Monitor) missingWrite(leader sim.NodeID) string {
	for _, w := range m.writes {
		if m.canBeLost(w) && !m.now.of(leader).has(w.commit) {
			return fmt.Sprintf("%v has led without the write %s", leader, textOf(&w.op))
		}
	}
	return ""
}

// disagreement names running servers whose lists or logs do not fit one cluster, or returns "".
func (m *Monitor) disagreement() string {
	speaker := m.speaker(checker.AllServers)
	for _, n := range m.view.Servers() {
		switch machine := m.view.Machine(n); {
		case m.IsRemoved(n) && (speaker == 0 || m.listOf(speaker).Members()&setOf(n) != 0):
			return fmt.Sprintf("%v has exited as a removed member, and a list still names it", n)
		case machine == nil:
		case m.lastStart(n) > 0 && m.listOf(n).Members()&setOf(n) == 0:
			return fmt.Sprintf("%v is not in its own member list {%s}", n, checker.DescribeMembers(m.listOf(n)))
		case speaker == 0:
		case m.Protocol.ListKey(machine) != m.Protocol.ListKey(m.view.Machine(speaker)):
			return fmt.Sprintf("%v and %v have different member lists", n, speaker)
		case m.hasForeignCommit(n, speaker):
			return fmt.Sprintf("%v and %v have entries that different clusters have committed", n, speaker)
		}
	}
	return ""
}

// hasForeignCommit reports whether n has a committed entry in whose place the speaker has another one that is
// committed, or leads without it. Two clusters may have used one term, so the servers need not notice that.
func (m *Monitor) hasForeignCommit(n, speaker sim.NodeID) bool {
	other := m.now.of(speaker).log
	for i, e := range m.now.of(n).log {
		isShared := i < len(other) && other[i] == e
		isDecided := m.leads(speaker) || i < len(other) && m.commits[other[i]] != nil
		if !isShared && isDecided && m.commits[e] != nil {
			return true
		}
	}
	return false
}

// Doubt returns the reason why the run owes no progress any more, or "". m may be nil.
func (m *Monitor) Doubt() string {
	switch {
	case m == nil:
		return ""
	case m.split != nil:
		return "the cluster has split"
	case m.lost != nil:
		return "the cluster has lost a write"
	}
	return m.doubt
}

// Excuses is called when progress is missing, and reports whether a forced list explains that. m may be nil.
func (m *Monitor) Excuses() bool {
	if m.HasBegun() && m.Doubt() == "" {
		m.doubt = cmp.Or(m.rivalry(), m.disagreement())
	}
	return m.Doubt() != ""
}
