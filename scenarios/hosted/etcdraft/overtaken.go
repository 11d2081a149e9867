package etcdraft

import (
	"slices"

	pb "go.etcd.io/raft/v3/raftpb"

	"schism/scenarios"
	"schism/sim"
)

// markOvertaken means that a snapshot has arrived while a committed membership change waited to be applied. The library
// adopts the membership of a snapshot at once, and then applies the older change on top of it.
const markOvertaken = "change-overtaken"

// overtakings is an observer that records markOvertaken.
type overtakings struct{ run *scenarios.Run }

// Observe implements [sim.Observer].
func (o overtakings) Observe(_ sim.View, step *sim.StepInfo) error {
	if l, ok := step.Event.Msg.(*Letter); !ok || l.kind() != pb.MsgSnap {
		return nil
	}
	if m, ok := step.Machine.(hosted); ok && m.Hosted().owesChange() {
		o.run.Mark(step, markOvertaken)
	}
	return nil
}

// owesChange reports whether the library has handed out a membership change that s has not applied.
func (s *Server) owesChange() bool {
	change := func(e entry) bool { return recordOf(e).kind != pb.EntryNormal }
	return slices.ContainsFunc(s.writes, func(w write) bool { return slices.ContainsFunc(w.committed, change) }) ||
		slices.ContainsFunc(s.committed, func(b batch) bool { return slices.ContainsFunc(b.entries, change) })
}
