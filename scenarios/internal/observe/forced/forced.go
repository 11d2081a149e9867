// Package forced follows a run in which an operator forces a member list, by "restart n1 with members=n1".
//
// All invariants of a protocol assume one agreed membership, so they end with that restart. The [Monitor] takes their
// place. It tracks the lineage of each server: each forced start founds one, and a follower joins that of its leader.
// The original cluster is the lineage 0. If two lineages acknowledge writes side by side, the cluster has split.
package forced

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"schism/checker"
	"schism/scenarios/internal/faults/classify"
	"schism/sim"
)

// Protocol is a system whose servers can start with a forced list.
type Protocol interface {
	// File returns the file that forces a list, or an error if the list is not valid for the servers.
	File(list string, servers []sim.NodeID) (name string, data []byte, err error)
	// Membership returns the membership of which a running server needs a quorum.
	Membership(sim.Machine) checker.Membership
	// Leader returns the leader that a running server has accepted, which may be that server, or 0.
	Leader(sim.Machine) sim.NodeID
	// Acknowledger returns the server that has answered op, if op is a successful write, and else 0.
	Acknowledger(op *sim.Op) sim.NodeID
	// Lacks reports whether the log of a running server surely lacks such an operation.
	Lacks(m sim.Machine, op *sim.Op) bool
}

// Monitor is the observer of one run. It must precede those that ask it.
type Monitor struct {
	setup    Setup
	protocol Protocol
	view     sim.View
	// lineages is indexed by lineage, and lineageOf by the slot of a server.
	lineages  []lineage
	lineageOf [checker.MaxServers]int
	// open is the index of the first operation of the history that may not have returned. seen is the latest return.
	open int
	seen uint64
	// acks holds the latest write of each group since the first forced start.
	acks []ack
	// hasUnclearAck is set if a write was acknowledged by a group that was no quorum when the answer arrived.
	hasUnclearAck bool
	// hasData holds the servers that have followed a leader.
	hasData checker.ServerSet

	// split and lost are the first finding of each kind, or nil.
	split, lost *checker.Report
	// doubt is another reason why no progress is owed, or "".
	doubt string
	// merger describes the last change of a server between two clusters, or is "". Both clusters may have used one term
	// for different entries, which no follower can notice.
	merger string
}

// lineage describes a forced start, at the event seq.
type lineage struct {
	server sim.NodeID
	list   string
	at     sim.Time
	seq    uint64
	hasLed bool
	// running holds the servers of the list that were running.
	running checker.ServerSet
}

// Setup describes a run to its monitor.
type Setup struct {
	Protocol Protocol
	// IsFormer is set for a case that lacks the correction recorded.ForcedLists.
	IsFormer bool
	// First is the first membership, or nil if all servers are members.
	First checker.Membership
	// Notice adds a notice to the result.
	Notice func(string)
}

// New returns the monitor of a run.
func New(s Setup) *Monitor {
	return &Monitor{setup: s, protocol: s.Protocol, lineages: []lineage{{hasLed: true}}}
}

// HasBegun reports whether a list has been forced. m may be nil.
func (m *Monitor) HasBegun() bool { return m != nil && len(m.lineages) > 1 }

// Observe implements [sim.Observer].
func (m *Monitor) Observe(v sim.View, s *sim.StepInfo) error {
	if s.Machine != nil && classify.IsServer(s.Node) && m.protocol.Leader(s.Machine) != 0 {
		m.hasData |= setOf(s.Node)
	}
	if !m.HasBegun() {
		return nil
	}
	m.addReturns(v)
	if s.Machine == nil || !classify.IsServer(s.Node) {
		return nil
	}

	for _, f := range s.Effects {
		if f.Kind == sim.EffectExit && strings.HasPrefix(f.Name, "panic") && m.doubt == "" {
			m.doubt = fmt.Sprintf("%v has stopped at %v, after the forced restart: %s", s.Node, s.At, f.Name)
		}
	}

	own := &m.lineageOf[s.Node.Number()-1]
	switch leader := m.protocol.Leader(s.Machine); {
	case leader == s.Node && !m.lineages[*own].hasLed:
		m.lineages[*own].hasLed = true
		m.findLostWrite(v, s, m.lineages[*own])
	case leader != 0 && m.leads(leader): // a follower may still name a leader that has since been forced
		if s.Event.From == leader && m.protocol.Membership(v.Machine(leader)).Members()&setOf(s.Node) != 0 {
			m.join(s, leader)
		}
	}
	return nil
}

// join moves the server of the step s to the lineage of its leader.
func (m *Monitor) join(s *sim.StepInfo, leader sim.NodeID) {
	if m.areRelated(s.Node, leader) {
		return
	}

	own := &m.lineageOf[s.Node.Number()-1]
	if m.lineages[*own].hasLed {
		m.merger = fmt.Sprintf("%v has come to %v from another cluster, so their logs may conflict", s.Node, leader)
		m.findAbandonedWrite(leader, func(lineage int) bool { return lineage == *own })
	}
	*own = m.lineageOf[leader.Number()-1]
}

func setOf(n sim.NodeID) checker.ServerSet { return 1 << (n.Number() - 1) }

func (m *Monitor) leads(n sim.NodeID) bool {
	machine := m.view.Machine(n)
	return machine != nil && m.protocol.Leader(machine) == n
}

// running returns the running servers in a set, without those that their own list leaves out.
func (m *Monitor) running(set checker.ServerSet) []sim.NodeID {
	return slices.DeleteFunc(slices.Clone(m.view.Servers()), func(n sim.NodeID) bool {
		machine := m.view.Machine(n)
		return machine == nil || set&setOf(n)&m.protocol.Membership(machine).Members() == 0
	})
}

// speaker returns the running server whose list describes a set: one of the latest lineage, and if possible its leader.
// It returns 0 if none is running.
func (m *Monitor) speaker(set checker.ServerSet) (best sim.NodeID) {
	rank := func(n sim.NodeID) int { return 2*m.lineageOf[n.Number()-1] + int(sim.Bit(m.leads(n))) }
	for _, n := range m.running(set) {
		if best == 0 || rank(n) > rank(best) {
			best = n
		}
	}
	return best
}

// MembershipOf returns the membership by which a set of servers goes. It returns nil before the first forced start, and
// if none of them is running. m may be nil.
func (m *Monitor) MembershipOf(set checker.ServerSet) checker.Membership {
	if !m.HasBegun() || m.speaker(set) == 0 {
		return nil
	}
	return m.protocol.Membership(m.view.Machine(m.speaker(set)))
}

// Blocking is [checker.SplitBrain.Blocking] for the time after a forced start.
func (m *Monitor) Blocking(survivors checker.ServerSet) string {
	speaker := m.speaker(survivors)
	for _, n := range m.running(survivors) {
		own := m.protocol.Membership(m.view.Machine(n))
		if (n == speaker || !m.leads(speaker)) && m.areRelated(n, speaker) && !own.Quorum(survivors) {
			return fmt.Sprintf("the membership {%v} of %v", own.Members(), n)
		}
	}
	return ""
}

func (m *Monitor) areRelated(a, b sim.NodeID) bool {
	return m.lineageOf[a.Number()-1] == m.lineageOf[b.Number()-1]
}

// disagreement names two running servers of different lineages, or returns "". If onlyLeaders is set, one must lead.
func (m *Monitor) disagreement(onlyLeaders bool) string {
	speaker := m.speaker(checker.AllServers)
	for _, n := range m.running(checker.AllServers) {
		if !m.areRelated(n, speaker) && (!onlyLeaders || m.leads(n)) {
			return fmt.Sprintf("%v and %v have not joined one cluster since the forced restart", n, speaker)
		}
	}
	return ""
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
		m.doubt = cmp.Or(m.disagreement(false), m.merger)
	}
	return m.Doubt() != ""
}

// UntilBegun returns an observer that passes the events before the first forced start on to o.
func (m *Monitor) UntilBegun(o sim.Observer) sim.Observer {
	return observerFunc(func(v sim.View, s *sim.StepInfo) error {
		if m.HasBegun() {
			return nil
		}
		return o.Observe(v, s)
	})
}

// WhileOwed returns an observer that passes the events on to a check of progress, for as long as progress is owed.
func (m *Monitor) WhileOwed(o sim.Observer) sim.Observer {
	return observerFunc(func(v sim.View, s *sim.StepInfo) error {
		if m.Doubt() != "" {
			return nil
		}
		if err := o.Observe(v, s); err != nil && !m.Excuses() {
			return err
		}
		return nil
	})
}

type observerFunc func(sim.View, *sim.StepInfo) error

func (f observerFunc) Observe(v sim.View, s *sim.StepInfo) error { return f(v, s) }
