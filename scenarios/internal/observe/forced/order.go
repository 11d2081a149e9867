package forced

import (
	"fmt"
	"slices"
	"strings"

	"schism/checker"
	"schism/scenarios/internal/faults/classify"
	"schism/sim"
)

// This file carries a forced list out. No order depends on an observation, since a run has the same events without
// its observers.

// Edited is a [Protocol] whose lists are in each server's configuration file, and whose spares follow the leader. Both
// hold for ZooKeeper.
type Edited interface {
	// EditedFile returns the data of [Protocol.File] for a valid list that stays on its server.
	EditedFile(list string, servers []sim.NodeID) []byte
	// Adds reports whether an operation may have made n a member.
	Adds(op *sim.Op, n sim.NodeID) bool
	// EmptiesSpares reports whether a spare that gets its first list stands for a newly created server.
	EmptiesSpares() bool
}

// Assign implements sim.Config.Operate.
func (m *Monitor) Assign(v sim.View, n sim.NodeID, request string) (sim.Order, bool) {
	list, isList := strings.CutPrefix(request, "members=")
	if !isList {
		return sim.Order{}, false
	}

	name, data, err := m.protocol.File(list, v.Servers())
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

	m.view = v
	order := sim.Order{Forces: &sim.File{Name: name, Data: data}}
	if edited, isEdited := m.protocol.(Edited); isEdited && !m.setup.IsFormer {
		order.Forces = &sim.File{Name: name, Data: edited.EditedFile(list, v.Servers()), IsConfig: true}
		if m.isSpare(edited, n) {
			// Once another server's list names a running spare, its copy of a write may be part of a quorum.
			counts := func(l lineage) bool { return l.running&setOf(n) != 0 }
			order.Empties = edited.EmptiesSpares() && !slices.ContainsFunc(m.lineages, counts)
			m.noticeSpare(n, order.Empties)
		}
	}

	m.lineageOf[n.Number()-1] = len(m.lineages)
	m.lineages = append(m.lineages, lineage{server: n, list: list, at: v.Now(), seq: v.Seq(),
		running: runningIn(v, list)})
	return order, true
}

// isSpare reports whether n has never had a forced list, and has never been an agreed member.
func (m *Monitor) isSpare(edited Edited, n sim.NodeID) bool {
	if m.setup.First == nil || m.setup.First.Members()&setOf(n) != 0 {
		return false
	}

	isOwn := func(l lineage) bool { return l.server == n }
	adds := func(op sim.Op) bool { return edited.Adds(&op, n) }
	return !slices.ContainsFunc(m.lineages, isOwn) && !slices.ContainsFunc(m.view.History(), adds)
}

// noticeSpare reports the fate of the data that a spare has got from the leader, if it has any.
func (m *Monitor) noticeSpare(n sim.NodeID, isEmptied bool) {
	switch {
	case m.hasData&setOf(n) == 0:
	case isEmptied:
		m.setup.Notice(fmt.Sprintf("the spare %v starts empty with its first list, as a newly created server does", n))
	default:
		m.setup.Notice(fmt.Sprintf("difference from ZooKeeper: the spare %v has followed the leader, and keeps that "+
			`data, but a newly created server is empty; for that, begin with "0s crash %[1]v"`, n))
	}
}

// runningIn returns the running servers that a list names.
func runningIn(v sim.View, list string) (set checker.ServerSet) {
	words := strings.FieldsFunc(list, func(r rune) bool { return r == ',' || r == ':' })
	for _, n := range v.Servers() {
		if v.Up(n) && slices.Contains(words, n.String()) {
			set |= setOf(n)
		}
	}
	return set
}
