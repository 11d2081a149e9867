package zabzk

import (
	"fmt"
	"slices"

	"schism/checker"
	"schism/scenarios/internal/builtin/tuning"
	"schism/scenarios/internal/faults/memberlist"
	"schism/sim"
	"schism/zab"
	"schism/zab/zkapi"
)

// forcedLists is the forced.Protocol, forced.Edited and forced.Promising of ZAB, which document its methods.
type forcedLists struct{ hasZooKeeperDefaults bool }

func (f forcedLists) IsFaithful() bool { return f.hasZooKeeperDefaults }

func (forcedLists) File(list string, servers []sim.NodeID) (name string, data []byte, err error) {
	e, err := tuning.ParseMembers(list, servers)
	name, data = zab.ForcedFile(e)
	return name, data, err
}

func (forcedLists) RewrittenFile(server sim.Machine) []byte {
	if e := zabServerOf(server).Zab().Ensemble(); e != nil && e.Version != 0 {
		_, data := zab.ForcedFile(*e)
		return data
	}
	return nil
}

func (forcedLists) Adds(op *sim.Op, n sim.NodeID) bool {
	in, _ := op.Input.(*zkapi.Op)
	if in == nil || in.Change == nil {
		return false
	}
	isMeant := func(m zkapi.Member) bool { return m.Server == n }
	return slices.ContainsFunc(slices.Concat(in.Change.Members, in.Change.Joining), isMeant)
}

func (f forcedLists) EmptiesSpares() bool { return f.hasZooKeeperDefaults }

func (forcedLists) AcceptedEpoch(server sim.Machine) sim.Reign {
	return sim.Reign(zabServerOf(server).Zab().AcceptedEpoch())
}

func (forcedLists) Membership(server sim.Machine) checker.Membership {
	p := zabServerOf(server).Zab()
	if p.Pending() == nil {
		return zabMembership{p.Ensemble()}
	}
	return changing{zabMembership{p.Ensemble()}, zabMembership{p.Pending()}}
}

// changing is the membership of a server with a pending reconfig.
type changing struct{ active, pending zabMembership }

func (c changing) Quorum(have checker.ServerSet) bool {
	return c.active.Quorum(have) && c.pending.Quorum(have&^c.active.Passive())
}

func (c changing) Members() checker.ServerSet { return c.active.Members() | c.pending.Members() }

func (changing) Passing() bool { return false }

// DescribeMembers marks the observers, for messages.
func (m zabMembership) DescribeMembers() string {
	return memberlist.WithRole(m.Members(), checker.ServerSet(m.Voters), "observer")
}

// DescribeMembers marks the servers that vote in neither ensemble.
func (c changing) DescribeMembers() string {
	return memberlist.WithRole(c.Members(), checker.ServerSet(c.active.Voters|c.pending.Voters), "observer")
}

func (forcedLists) ListKey(server sim.Machine) string {
	e := zabServerOf(server).Zab().Ensemble()
	return fmt.Sprint(e.Voters, e.Observers, e.Groups)
}

func (forcedLists) Replica(server sim.Machine) memberlist.Replica {
	return zabReplica{zabServerOf(server)}
}

// EntryAt makes the zxid a part of the operation, since no client repeats a write.
func (forcedLists) EntryAt(server sim.Machine, p checker.Position) memberlist.Entry {
	t, _ := zabServerOf(server).Zab().History().At(zab.Index(p))
	return memberlist.Entry{Stamp: uint64(t.Zxid), Operation: sim.Digest(t.Zxid).MixBytes(t.Data)}
}

func (forcedLists) Stamp(op *sim.Op) uint64 { return uint64(op.Output.(*zkapi.Output).Zxid) }

func (forcedLists) Leader(server sim.Machine) sim.NodeID {
	if p := zabServerOf(server).Zab(); p.Serving() {
		return p.Leader()
	}
	return 0
}

func (forcedLists) Acknowledger(op *sim.Op) sim.NodeID {
	in, _ := op.Input.(*zkapi.Op)
	out, _ := op.Output.(*zkapi.Output)
	if in == nil || out == nil || op.Outcome != sim.OK || out.Code != zkapi.OK || !changesNodes(*in) {
		return 0
	}
	return out.Server
}

// HasEffect always holds, since ZooKeeper answers with an error if a write finds nothing to do.
func (forcedLists) HasEffect(*sim.Op) bool { return true }

// changesNodes reports whether an operation that succeeds creates, changes or deletes a znode.
func changesNodes(op zkapi.Op) bool {
	return op.Kind == zkapi.Create || op.Kind == zkapi.SetData || op.Kind == zkapi.Delete || op.Kind == zkapi.SetACL ||
		slices.ContainsFunc(op.Ops, changesNodes)
}

// forgetObservations drops what the observers have recorded. After a forced restart it is incomplete, and may describe
// transactions that are lost.
func (k *ZabZK) forgetObservations() {
	k.isObserved = false
	k.reference = nil
	k.watchEvents.Reset()
	k.Commits.Reset()
}

// withWholeLists returns a history in which no reconfig depends on the list before it, since a forced restart changes
// that list without an operation. A successful reconfig names the members of its answer, and a refused one is left out.
func withWholeLists(history []sim.Op) []sim.Op {
	var result []sim.Op
	for _, op := range history {
		in, _ := op.Input.(*zkapi.Op)
		out, _ := op.Output.(*zkapi.Output)
		if in != nil && in.Kind == zkapi.Reconfig && out != nil && op.Outcome == sim.OK {
			if out.Code != zkapi.OK {
				continue
			}
			if after, err := zkapi.ParseMembership(out.Data); err == nil {
				whole := *in
				whole.Change = &zkapi.Change{Members: after.Members, From: zkapi.AnyMembership}
				op.Input = &whole
			}
		}
		result = append(result, op)
	}
	return result
}
