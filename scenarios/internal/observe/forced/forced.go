// Package forced follows a run in which an operator forces a member list, by "restart n1 with members=n1".
//
// All invariants of a protocol assume one agreed membership, so they end with that restart. The [Monitor] takes their
// place, and judges by the servers' lists and logs:
//
//  1. Two disjoint groups that acknowledge writes side by side, each a quorum of its own list, are a split-brain.
//  2. A write is lost if the cluster that continues at the end lacks it, or if no cluster has all writes.
//  3. Servers whose lists or committed entries differ owe no progress.
package forced

import (
	"fmt"
	"slices"
	"strings"

	"schism/checker"
	"schism/scenarios/internal/faults/classify"
	"schism/scenarios/internal/faults/memberlist"
	"schism/sim"
)

// Protocol is a system whose servers can start with a forced list.
type Protocol interface {
	// File returns the file that forces a list, or an error if the list is not valid for the servers.
	File(list string, servers []sim.NodeID) (name string, data []byte, err error)
	// IsFaithful reports whether the servers recover as those of the real system do. Such a run has a monitor even
	// without a forced list, for the servers that are absent.
	IsFaithful() bool
	// Membership returns the membership of which a running server needs a quorum.
	Membership(sim.Machine) checker.Membership
	// Leader returns the leader that a running server has accepted, which may be that server, or 0.
	Leader(sim.Machine) sim.NodeID
	// Acknowledger returns the server that has answered op, if op is a successful write, and else 0.
	Acknowledger(op *sim.Op) sim.NodeID
	// Stamp returns the Entry.Stamp of such a write.
	Stamp(op *sim.Op) uint64
	// HasEffect reports whether such a write has changed anything, unlike a delete of a missing key.
	HasEffect(op *sim.Op) bool
	// ListKey returns a text that is equal for running servers with the same members, roles and weights.
	ListKey(sim.Machine) string
	// Replica returns the log of a running server, and EntryAt an entry that this log holds.
	Replica(sim.Machine) memberlist.Replica
	EntryAt(sim.Machine, checker.Position) memberlist.Entry
}

// differing is a [Protocol] that can differ from its real system. Each method returns a notice, or "".
type differing interface {
	// NoticeOnList is for a list that is forced on n.
	NoticeOnList(n sim.NodeID, list string) string
	// NoticeOnOldMembers is for a member that reaches a forced server whose list leaves it out.
	NoticeOnOldMembers() string
}

// Setup describes a run to its monitor.
type Setup struct {
	Protocol Protocol
	// Forces is set if the schedule has a forced list.
	Forces bool
	// First is the first membership.
	First checker.Membership
	// Notice adds a notice to the result.
	Notice func(string)
	// Exempt is called whenever the set of servers changes that are absent; see absent.go.
	Exempt func(checker.ServerSet)
}

// Monitor is the observer of one run. It must precede those that ask it.
type Monitor struct {
	Setup
	view   sim.View
	starts []start

	now       state
	elections []election
	// commits holds every committed entry, and replies the one that a server means by a stamp.
	commits map[memberlist.Entry]*commit
	replies map[reply]*commit
	// agreed is the last membership before the first forced start.
	agreed checker.Membership
	// removed holds the servers whose last step was an exit as a removed member, and leaderless those that had no
	// leader after it. outside is the part of the latter whose accepted epoch exceeds that of the present leader.
	removed, leaderless, outside checker.ServerSet
	hasHadOutsider               bool

	// open is the index of the first operation of the history that may not have returned. seen is the latest return.
	open   int
	seen   uint64
	writes []write
	// hasUnclearWrite is set if a write was acknowledged that no quorum was seen to commit.
	hasUnclearWrite bool

	// split and lost are the findings, or nil. A loss is known only once the run has ended.
	split, lost *checker.Report
	// doubt is another reason why no progress is owed, or "".
	doubt string
}

// reply is the name of an entry in the answers of one server.
type reply struct {
	server sim.NodeID
	stamp  uint64
}

// start describes a forced start, at the event seq.
type start struct {
	server sim.NodeID
	list   string
	at     sim.Time
	seq    uint64
	// running holds the servers of the list that were running.
	running checker.ServerSet
}

// New returns the monitor of a run.
func New(s Setup) *Monitor {
	return &Monitor{Setup: s, agreed: s.First, commits: map[memberlist.Entry]*commit{}, replies: map[reply]*commit{}}
}

// HasBegun reports whether a list has been forced. m may be nil.
func (m *Monitor) HasBegun() bool { return m != nil && len(m.starts) > 0 }

// lastStart returns the number of the last forced start of n, counted from 1, or 0 if it has had none.
func (m *Monitor) lastStart(n sim.NodeID) int {
	for i, s := range slices.Backward(m.starts) {
		if s.server == n {
			return i + 1
		}
	}
	return 0
}

// Observe implements [sim.Observer].
func (m *Monitor) Observe(v sim.View, s *sim.StepInfo) error {
	m.view = v
	if m.Forces {
		m.followNodes()
		m.addReturns()
	}
	if s.Machine == nil || !classify.IsServer(s.Node) {
		return nil
	}

	m.setAbsent(m.removed&^setOf(s.Node), m.outside)
	for _, f := range s.Effects {
		switch {
		case f.Kind != sim.EffectExit:
		case memberlist.IsRemoval(f.Name):
			m.setAbsent(m.removed|setOf(s.Node), m.outside)
			return nil
		case strings.HasPrefix(f.Name, "panic"):
			if m.HasBegun() && m.doubt == "" {
				m.doubt = fmt.Sprintf("%v has stopped at %v, after the forced restart: %s", s.Node, s.At, f.Name)
			}
			return nil // the state may be that of half a step
		}
	}
	if s.RefusesStart() {
		return nil
	}

	m.followOutsiders(s.Node)
	if m.Forces {
		m.followStep(s)
		m.noticeOldMember(s)
	}
	return nil
}

// noticeOldMember reports a message to a forced server from a member that its list leaves out, if the real system
// would act differently then.
func (m *Monitor) noticeOldMember(s *sim.StepInfo) {
	d, ok := m.Protocol.(differing)
	from := s.Event.From
	if !ok || s.Event.Kind != sim.Receive || !classify.IsServer(from) || m.lastStart(s.Node) == 0 {
		return
	}

	leftOut := m.agreed.Members() &^ m.now.of(s.Node).list.Members()
	isOld := leftOut&setOf(from) != 0 && m.view.Up(from) && m.view.Replaced(from) == 0
	if text := d.NoticeOnOldMembers(); isOld && text != "" {
		m.Notice(text)
	}
}

func setOf(n sim.NodeID) checker.ServerSet { return 1 << (n.Number() - 1) }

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
