package explain

import (
	"fmt"
	"slices"
	"strings"

	"schism/scenarios/harness"
	"schism/scenarios/internal/faults/memberlist"
	"schism/sim"
)

// This file counts servers after a forced restart. Each server then has its own list, and two clusters may use one
// reign.

// noteForced records whether a fault forces a list. The world sees faults through a wrapper, which leaves their text.
func (t *causalTrace) noteForced(fault sim.Action) {
	t.isForced = t.isForced || strings.Contains(fault.String(), " with members=")
}

// traceList records the list and the leader of a running server.
func (t *causalTrace) traceList(s *serverState, m sim.Machine) {
	if protocol := t.Words.forced; t.isForced && protocol != nil {
		s.list = protocol.Membership(m)
		s.follows = protocol.Replica(m).Follows()
	}
}

// lists reports whether the server counts n as a member, or may do so.
func (s *serverState) lists(n sim.NodeID) bool {
	return s.list == nil || s.list.Members()>>(n.Number()-1)&1 != 0
}

// countFor is count by the present list of a leader: "n1, of the members {n1}".
func (t *causalTrace) countFor(leader sim.NodeID, servers []sim.NodeID) string {
	list := t.states[leader].list
	if list == nil {
		return t.count(servers)
	}
	return fmt.Sprintf("%s, of the members {%s}", harness.Names(union(servers, nil)), memberlist.Describe(list))
}

// withLeader leaves out the servers that are no members of a leader's cluster, although they have entered its reign.
func (t *causalTrace) withLeader(leader sim.NodeID, entered []sim.NodeID) []sim.NodeID {
	return slices.DeleteFunc(slices.Clone(entered), func(n sim.NodeID) bool {
		return t.isForced && (t.states[n].follows != leader || !t.states[leader].lists(n))
	})
}
