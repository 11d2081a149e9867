package explain

import (
	"fmt"
	"slices"

	"schism/checker"
	"schism/scenarios/harness"
	"schism/scenarios/internal/faults/classify"
	"schism/scenarios/internal/observe/sides"
	"schism/sim"
)

// This file counts servers by their own member lists. After a forced restart, two clusters may even use one reign.

// noteForced records whether a fault forces a list.
func (t *causalTrace) noteForced(fault sim.Action) {
	t.isForced = t.isForced || classify.ForcedMembers(fault) != ""
}

// traceList records the list and the leader of a running server.
func (t *causalTrace) traceList(s *serverState, m sim.Machine) {
	if protocol := t.Words.deployment.Forced; protocol != nil {
		s.list = protocol.Membership(m)
		s.follows = protocol.Replica(m).Follows()
	}
}

// lists reports whether the server counts n as a member, or may do so.
func (s *serverState) lists(n sim.NodeID) bool {
	return s.list == nil || s.list.Members()>>(n.Number()-1)&1 != 0
}

// countFor counts servers by the present list of a leader: "n1, 1 of 1 voter".
func (t *causalTrace) countFor(leader sim.NodeID, servers []sim.NodeID) string {
	return t.countBy(t.states[leader].list, servers)
}

// countBy returns servers with their share of the votes in a list. If that is nil, each server has one vote.
func (t *causalTrace) countBy(list checker.Membership, servers []sim.NodeID) string {
	set := sides.SetOf(servers)
	return fmt.Sprintf("%s, %s", harness.Names(union(servers, nil)), sides.Count(list, set, len(t.states)))
}

// withLeader leaves out the servers that are no members of a leader's cluster, although they have entered its reign.
func (t *causalTrace) withLeader(leader sim.NodeID, entered []sim.NodeID) []sim.NodeID {
	return slices.DeleteFunc(slices.Clone(entered), func(n sim.NodeID) bool {
		return t.isForced && (t.states[n].follows != leader || !t.states[leader].lists(n))
	})
}
