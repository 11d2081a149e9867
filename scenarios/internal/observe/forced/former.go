package forced

import (
	"slices"

	"schism/checker"
	"schism/sim"
)

// lineages serves only the cases that lack recorded.ForcedLists. Their runs have stopped waiting for progress when
// these rules suspected harm, so their digests depend on them. The rules find no violation, and must not change.
//
// The i-th forced start founds the lineage i, and a follower joins that of its leader. The original cluster is 0.
type lineages struct {
	m *Monitor
	// of holds the lineage of each server, and hasLed the lineages that have had a leader.
	of     map[sim.NodeID]int
	hasLed map[int]bool
	// calls holds the call of each group's latest write.
	calls []lineageCall

	hasSplit, hasLost, hasMerged bool
}

type lineageCall struct {
	lineage int
	group   checker.ServerSet
	seq     uint64
}

// foundLineage follows the forced start of n.
func (m *Monitor) foundLineage(n sim.NodeID) {
	if m.former == nil {
		m.former = &lineages{m: m, of: map[sim.NodeID]int{}, hasLed: map[int]bool{0: true}}
	}
	m.former.of[n] = len(m.starts)
}

// parting returns the event at which the younger of two different lineages was founded.
func (l *lineages) parting(a, b int) uint64 { return l.m.starts[max(a, b)-1].seq }

// followStep lets the server of the step s found a cluster, or join one.
func (l *lineages) followStep(s *sim.StepInfo) {
	m := l.m
	own := l.of[s.Node]
	switch leader := m.Protocol.Leader(s.Machine); {
	case leader == s.Node && !l.hasLed[own]:
		l.hasLed[own] = true
		l.hasLost = l.hasLost || slices.ContainsFunc(m.view.History(), func(op sim.Op) bool {
			return op.CallSeq <= l.parting(own, 0) && m.Protocol.Acknowledger(&op) != 0 &&
				m.Protocol.Lacks(s.Machine, &op)
		})
	case leader == 0 || !m.leads(leader) || s.Event.From != leader || own == l.of[leader]:
	case m.listOf(leader).Members()&setOf(s.Node) != 0:
		if l.hasLed[own] {
			l.hasMerged = true
			l.abandon(leader, func(lineage int) bool { return lineage == own })
		}
		l.of[s.Node] = l.of[leader]
	}
}

// abandon is called when a leader takes the place of the lineages that isAbandoned selects.
func (l *lineages) abandon(leader sim.NodeID, isAbandoned func(lineage int) bool) {
	for _, c := range l.calls {
		if !l.hasSplit && isAbandoned(c.lineage) && c.seq > l.parting(l.of[leader], c.lineage) {
			l.hasLost = true
		}
	}
}

// addAck records a write that a server has acknowledged.
func (l *lineages) addAck(op *sim.Op, server sim.NodeID) {
	m := l.m
	leader := m.leaderOf(server)
	if l.hasSplit || leader == 0 || !m.leads(leader) {
		return
	}

	now := lineageCall{lineage: l.of[leader], seq: op.CallSeq}
	for _, n := range m.running(m.listOf(leader).Members()) {
		if m.leaderOf(n) == leader && l.of[n] == now.lineage {
			now.group |= setOf(n)
		}
	}
	if !m.listOf(leader).Quorum(now.group) {
		return
	}

	l.hasSplit = slices.ContainsFunc(l.calls, func(c lineageCall) bool {
		areApart := c.lineage != now.lineage && c.group&now.group == 0
		return areApart && min(c.seq, now.seq) > l.parting(c.lineage, now.lineage)
	})
	isSame := func(c lineageCall) bool { return c.lineage == now.lineage && c.group == now.group }
	l.calls = append(slices.DeleteFunc(l.calls, isSame), now)
}

// excuses reports whether missing progress was put down to the forced lists.
func (l *lineages) excuses() bool {
	latest := l.of[l.m.speaker(checker.AllServers)]
	differs := func(n sim.NodeID) bool { return l.of[n] != latest }
	return l.hasMerged || slices.ContainsFunc(l.m.running(checker.AllServers), differs)
}

// hasFound reports whether a finished run had the violation with the given ID under these rules.
func (l *lineages) hasFound(id string) bool {
	if id == SplitBrain {
		return l.hasSplit
	}

	if speaker := l.m.speaker(checker.AllServers); speaker != 0 && l.m.leads(speaker) {
		l.abandon(speaker, func(lineage int) bool {
			belongs := func(n sim.NodeID) bool { return l.of[n] == lineage }
			return !slices.ContainsFunc(l.m.running(checker.AllServers), belongs)
		})
	}
	return l.hasLost
}
