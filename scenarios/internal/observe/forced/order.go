package forced

import (
	"fmt"
	"slices"
	"strings"

	"schism/checker"
	"schism/scenarios/internal/faults/classify"
	"schism/scenarios/internal/observe/sides"
	"schism/sim"
)

// This file carries a forced list out. No order depends on an observation, since a run has the same events without
// its observers.

// Edited is a [Protocol] whose lists are in each server's configuration file, and whose spares follow the leader. Both
// hold for ZooKeeper.
type Edited interface {
	// RewrittenFile is the sim.File.Rewrite of [Protocol.File], in which a server records each change of the
	// membership.
	RewrittenFile(sim.Machine) []byte
	// Adds reports whether an operation may have made n a member.
	Adds(op *sim.Op, n sim.NodeID) bool
	// EmptiesSpares reports whether a spare that gets its first list stands for a newly created server.
	EmptiesSpares() bool
}

// ServerFile returns sim.Config.ServerFile. With it, a wiped server keeps the list of its last reconfig.
func (m *Monitor) ServerFile() *sim.File {
	edited, isEdited := m.Protocol.(Edited)
	if !isEdited || !m.Protocol.IsFaithful() {
		return nil
	}
	name, _, _ := m.Protocol.File("n1", []sim.NodeID{sim.Server(1)})
	return &sim.File{Name: name, Rewrite: edited.RewrittenFile}
}

// Assign implements sim.Config.Operate.
func (m *Monitor) Assign(v sim.View, n sim.NodeID, request string) (sim.Order, bool) {
	list, isList := strings.CutPrefix(request, "members=")
	if !isList {
		return sim.Order{}, false
	}

	name, data, err := m.Protocol.File(list, v.Servers())
	switch {
	case err != nil:
		return sim.Order{Missed: "cannot have that list: " + err.Error()}, true
	case !classify.IsServer(n):
		return sim.Order{Missed: "was no server"}, true
	case v.Dead(n):
		return sim.Order{Missed: "was down forever"}, true
	case v.Up(n):
		return sim.Order{Missed: "was running"}, true
	}

	if d, ok := m.Protocol.(differing); ok && d.NoticeOnList(n, list) != "" {
		m.Notice(d.NoticeOnList(n, list))
	}

	m.view = v
	order := sim.Order{Forces: &sim.File{Name: name, Data: data}}
	if edited, isEdited := m.Protocol.(Edited); isEdited {
		order.Forces.Rewrite = edited.RewrittenFile
		if m.isSpare(edited, n) {
			// Once another server's list names a running spare, its copy of a write may be part of a quorum.
			counts := func(s start) bool { return s.running&setOf(n) != 0 }
			order.Empties = edited.EmptiesSpares() && !slices.ContainsFunc(m.starts, counts)
			m.noticeSpare(n, order.Empties)
		}
	}

	m.starts = append(m.starts, start{server: n, list: list, at: v.Now(), seq: v.Seq(), running: runningIn(v, list)})
	return order, true
}

// isSpare reports whether n has never had a forced list, and has never been an agreed member.
func (m *Monitor) isSpare(edited Edited, n sim.NodeID) bool {
	adds := func(op sim.Op) bool { return edited.Adds(&op, n) }
	return m.First.Members()&setOf(n) == 0 && m.lastStart(n) == 0 && !slices.ContainsFunc(m.view.History(), adds)
}

// noticeSpare reports the fate of the data that a spare has got from the leader, if it has any.
func (m *Monitor) noticeSpare(n sim.NodeID, isEmptied bool) {
	switch {
	case m.now.where(func(x *server) bool { return len(x.log) > 0 })&setOf(n) == 0:
	case isEmptied:
		m.Notice(fmt.Sprintf("the spare %v starts empty with its first list, as a newly created server does", n))
	default:
		m.Notice(fmt.Sprintf("difference from ZooKeeper: the spare %v has followed the leader, but a newly "+
			`created server is empty; for that, begin with "0s crash %[1]v"`, n))
	}
}

// runningIn returns the running servers that a list names.
func runningIn(v sim.View, list string) checker.ServerSet {
	words := strings.FieldsFunc(list, func(r rune) bool { return r == ',' || r == ':' })
	return sides.Where(v, func(n sim.NodeID) bool { return v.Up(n) && slices.Contains(words, n.String()) })
}
