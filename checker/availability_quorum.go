package checker

import "schism/sim"

// core follows a quorum of servers that work and reach each other, whatever happens to the other servers.
type core struct {
	// servers is the core, empty if there is none. It stays the same for as long as all of its servers work: faults
	// of other servers, and servers that come back, do not change it, except by grow.
	servers ServerSet
	// sound[i] has the servers to which the i-th has sound links in both directions, itself included if it is sound.
	// reaches[i] has those with which it can exchange messages at all.
	sound, reaches []ServerSet
	// hasGivenUp is set once a search has ended at maxCoreSteps.
	hasGivenUp bool
}

// emptied returns an empty core with the memory of c.
func (c core) emptied() core { return core{sound: c.sound[:0], reaches: c.reaches[:0]} }

// update finds out which servers reach each other now. It reports whether the core is the same as before.
func (c *core) update(v liveView, quorum func(ServerSet) bool) (same bool) {
	servers := v.Servers()
	c.sound, c.reaches = c.sound[:0], c.reaches[:0]
	conditions := make([]sim.Condition, 0, MaxServers)
	for i, a := range servers {
		conditions = append(conditions, conditionOf(v, a))
		c.sound, c.reaches = append(c.sound, 0), append(c.reaches, 0)
		for j, b := range servers[:i+1] {
			if both := between(v, a, b, max(conditions[i], conditions[j])); both != sim.Broken {
				c.reaches[i] |= 1 << j
				c.reaches[j] |= 1 << i
				if both == sim.Sound {
					c.sound[i] |= 1 << j
					c.sound[j] |= 1 << i
				}
			}
		}
	}
	if c.servers != 0 && c.isWhole(c.servers) && quorum(c.servers) {
		return true
	}
	c.servers = c.largest(quorum)
	return false
}

// conditionOf returns the condition of a server. A whole program that may have been removed counts as impaired: it owes
// nothing, but may still lead. A majority of all servers that lacks it is a quorum whether or not it is a member.
func conditionOf(v liveView, n sim.NodeID) sim.Condition {
	if m, ok := v.Machine(n).(interface{ IsRemoved() bool }); ok && m.IsRemoved() {
		return max(v.Condition(n), sim.Impaired)
	}
	return v.Condition(n)
}

// grow adds those of the candidates to the core that reach all of its servers.
func (c *core) grow(candidates ServerSet) {
	for i := range c.sound {
		if candidates.has(i) && c.isWhole(c.servers|1<<i) {
			c.servers |= 1 << i
		}
	}
}

// between returns the condition of two nodes and of the links between them, which is that of the worst part. worst is
// that of the nodes.
func between(v liveView, a, b sim.NodeID, worst sim.Condition) sim.Condition {
	if a != b && worst != sim.Broken {
		worst = max(worst, v.LinkCondition(a, b), v.LinkCondition(b, a))
	}
	return worst
}

// isWhole reports whether all servers of set work and reach each other.
func (c *core) isWhole(set ServerSet) bool {
	for i := range c.sound {
		if set.has(i) && c.sound[i]&set != set {
			return false
		}
	}
	return true
}

// maxCoreSteps bounds the search for a core, which is a search for a clique. It is exhaustive for up to 24 servers.
const maxCoreSteps = 1 << 15

// largest returns the largest quorum of healthy servers that reach each other, or none. After maxCoreSteps steps it
// returns the largest one so far.
func (c *core) largest(quorum func(ServerSet) bool) (best ServerSet) {
	var working ServerSet
	for i := range c.sound {
		working |= c.sound[i] & (1 << i)
	}
	steps := 0
	var search func(set ServerSet)
	search = func(set ServerSet) {
		if steps++; steps > maxCoreSteps || set.Len() <= best.Len() || !quorum(set) {
			return
		}
		i := c.leastConnected(set)
		if i < 0 {
			best = set
			return
		}
		search(set &^ (1 << i))
		search(set & c.sound[i])
	}
	search(working)
	c.hasGivenUp = c.hasGivenUp || steps > maxCoreSteps
	return best
}

// MayHaveMissedQuorum reports whether a search for a healthy quorum was not exhaustive. The servers may then have owed
// more than s has checked.
func (s *Service) MayHaveMissedQuorum() bool { return s.core.hasGivenUp }

// leastConnected returns the index of the server of set that reaches the fewest others, -1 if all reach each other.
func (c *core) leastConnected(set ServerSet) int {
	least, reached := -1, set.Len()
	for i := range c.sound {
		if n := (set & c.sound[i]).Len(); set.has(i) && n < reached {
			least, reached = i, n
		}
	}
	return least
}
