package forced

import (
	"slices"

	"schism/checker"
	"schism/scenarios/internal/faults/memberlist"
	"schism/sim"
)

// This file keeps each server's whole log, including the entries that a snapshot has replaced.

// server is the state of a server after its last step. A copy stays valid, since no element of log is overwritten.
type server struct {
	isUp bool
	// list is nil before the first start. leader is the result of [Protocol.Leader], or 0 if the server is down.
	list   checker.Membership
	leader sim.NodeID
	// log[i] is the entry at the position i+1.
	log       []memberlist.Entry
	committed int
	// source is the log of its leader at the last message from there. A snapshot that arrives is a prefix of it.
	source []memberlist.Entry
}

// has reports whether the log has the operation of a commit, or may have it.
func (s *server) has(c *commit) bool {
	// A log can be a mix of two clusters' entries of one term. An operation has no effect there without its session.
	var unseen memberlist.Entry
	if p := c.entry.Session; p > 0 && p <= len(s.log) && !s.log[p-1].OpensSession && s.log[p-1] != unseen {
		return false
	}

	if c.index < len(s.log) && (s.log[c.index] == c.entry || s.log[c.index] == unseen) {
		return true
	}
	return slices.ContainsFunc(s.log, func(e memberlist.Entry) bool { return e.Operation == c.entry.Operation })
}

// state holds all servers at the event seq, by slot.
type state struct {
	servers []server
	seq     uint64
	at      sim.Time
}

func (s *state) of(n sim.NodeID) *server { return &s.servers[n.Number()-1] }

func (s *state) clone() *state { return &state{slices.Clone(s.servers), s.seq, s.at} }

// where returns the servers that meet a condition.
func (s *state) where(holds func(*server) bool) (set checker.ServerSet) {
	for i := range s.servers {
		if holds(&s.servers[i]) {
			set |= 1 << i
		}
	}
	return set
}

// followers returns the running servers that have accepted a leader, which may be among them.
func (s *state) followers(leader sim.NodeID) checker.ServerSet {
	return s.where(func(x *server) bool { return x.leader == leader })
}

// leaders returns the leaders whose followers are a quorum of the leader's list.
func (s *state) leaders() (leaders []sim.NodeID) {
	for i, x := range s.servers {
		if n := sim.Server(i + 1); x.leader == n && x.list.Quorum(s.followers(n)) {
			leaders = append(leaders, n)
		}
	}
	return leaders
}

// isCluster reports whether the running servers of a set are a quorum of the list that one of them has.
func (s *state) isCluster(set checker.ServerSet) bool {
	set &= s.where(func(x *server) bool { return x.isUp })
	return set&s.where(func(x *server) bool { return x.isUp && x.list.Quorum(set) }) != 0
}

// keepers returns the servers that have the operation of a commit, and follow no leader that lacks it.
func (s *state) keepers(c *commit) checker.ServerSet {
	return s.where(func(x *server) bool { return x.has(c) && (x.leader == 0 || s.of(x.leader).has(c)) })
}

// commit describes the step in which an entry was first committed.
type commit struct {
	entry memberlist.Entry
	// index is that of the entry in server.log.
	index  int
	leader sim.NodeID
	// group holds the members of the leader's list that had the entry.
	list  checker.Membership
	group checker.ServerSet
	then  *state
}

// election describes the step in which a server began to lead.
type election struct {
	leader sim.NodeID
	then   *state
}

// followNodes brings the time up to date, and notes the servers that have gone down.
func (m *Monitor) followNodes() {
	if m.now.servers == nil {
		m.now.servers = make([]server, len(m.view.Servers()))
	}
	m.now.seq = m.view.Seq()
	m.now.at = m.view.Now()

	for _, n := range m.view.Servers() {
		if x := m.now.of(n); m.view.Machine(n) == nil {
			x.isUp = false
			x.leader = 0
		}
	}
}

// followStep records the state of the server that has made the step s.
func (m *Monitor) followStep(s *sim.StepInfo) {
	x := m.now.of(s.Node)
	before := *x
	replica := m.Protocol.Replica(s.Machine)

	x.isUp = true
	x.list = m.Protocol.Membership(s.Machine)
	x.leader = m.Protocol.Leader(s.Machine)
	if from := s.Event.From; from != 0 && from == replica.Follows() {
		x.source = m.now.of(from).log
	}
	m.readLog(x, s, replica)
	x.committed = min(int(replica.CommittedPosition()), len(x.log))

	if x.leader == s.Node && before.leader != s.Node {
		m.elections = append(m.elections, election{s.Node, m.now.clone()})
	}
	if s.Event.Kind == sim.Start { // the log may be another one, as after a wipe
		before.committed = 0
	}
	m.addCommits(s.Node, &before)
}

// readLog updates x.log after the step s. x.committed must still be that of the step before.
func (m *Monitor) readLog(x *server, s *sim.StepInfo, replica memberlist.Replica) {
	base := int(replica.FirstPosition()) - 1
	last := int(replica.LastPosition())
	installs := slices.ContainsFunc(s.Effects, func(f sim.Effect) bool {
		return f.Kind == sim.EffectMark && f.Name == "snapshot-installed"
	})

	// A server's own snapshots end within its committed entries. One beyond them is a leader's, which a server may
	// also find at its start.
	if installs || base > x.committed {
		x.log = make([]memberlist.Entry, base)
		copy(x.log, x.source)
	}

	from := max(base, min(x.committed, len(x.log)))
	if s.Event.Kind == sim.Start {
		from = base
	}
	for i := from; i < last; i++ {
		switch e := m.Protocol.EntryAt(s.Machine, checker.Position(i+1)); {
		case i == len(x.log):
			x.log = append(x.log, e)
		case e != x.log[i]:
			x.log = append(x.log[:i:i], e)
		}
	}
	if last < len(x.log) {
		x.log = x.log[:last:last]
	}
}

// addCommits records the entries that n has committed since it had the state before.
func (m *Monitor) addCommits(n sim.NodeID, before *server) {
	x := m.now.of(n)
	for i := before.committed; i < x.committed; i++ {
		e := x.log[i]
		if m.commits[e] == nil {
			holders := m.now.where(func(y *server) bool { return i < len(y.log) && y.log[i] == e })
			list := x.list
			if before.isUp && !list.Quorum(holders) { // the same step may have committed a change of the list
				list = before.list
			}
			m.commits[e] = &commit{entry: e, index: i, leader: n, list: list, group: holders & list.Members(),
				then: m.now.clone()}
			if !m.HasBegun() {
				m.agreed = x.list
			}
		}
		m.replies[reply{n, e.Stamp}] = m.commits[e]
	}
}
