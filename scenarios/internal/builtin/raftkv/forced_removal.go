package raftkv

import (
	"schism/raft/kvserver"
	"schism/raft/quorum"
	"schism/scenarios/internal/cases/recorded"
	"schism/scenarios/internal/faults/memberlist"
	"schism/sim"
)

// This file gives the scenario etcd/defaults the second effect of --force-new-cluster. The forced server removes the
// other members, and each of them exits as soon as it reaches that server. So the forced cluster is the one
// that continues, even if the old one has a quorum and more writes.

// removals stands for etcd's member IDs in one run, which our messages lack.
type removals struct {
	// used holds the servers that have had a log since they were last replaced.
	used quorum.Members
	// by holds the members that each forced server has removed, by slot.
	by []quorum.Members
}

// withRemovals wraps a server if its run needs that effect.
func (k *RaftKV) withRemovals(s *kvserver.Server) sim.Machine {
	if !k.Setup.hasEtcdDefaults || k.run.Setting(recorded.ForcedLists) == "" {
		return s
	}
	if k.removals.by == nil {
		k.removals.by = make([]quorum.Members, len(k.run.Servers))
	}
	return removingServer{s, &k.removals}
}

// removingServer is the [RaftDecorator] that turns removed members away.
type removingServer struct {
	*kvserver.Server
	removals *removals
}

func (r removingServer) Decorated() *kvserver.Server { return r.Server }

func (r removingServer) Step(now sim.Time, ev sim.Event, out *sim.Effects) {
	node := r.Raft()
	self, _ := node.Slot(node.ID())
	sender, isServer := node.Slot(ev.From)
	switch _, isRemoved := ev.Msg.(removal); {
	case isRemoved:
		out.Exit(memberlist.Removed)
		return
	case ev.Kind == sim.Receive && isServer && r.removals.by[self].Has(sender):
		out.Send(ev.From, removal{})
		return
	case ev.Kind == sim.Start:
		r.start(self, now, ev, out)
	default:
		r.Server.Step(now, ev, out)
	}

	members, _ := node.Membership()
	r.removals.by[self] &^= members.All() // they have been added again
	if node.LastIndex() > 0 {
		r.removals.used = r.removals.used.With(self)
	}
}

// start gives a replacement a new identity, and lets a forced server remove all others. Step then exempts its members.
func (r removingServer) start(self quorum.Slot, now sim.Time, ev sim.Event, out *sim.Effects) {
	isForced := hasForcedList(ev.Disk)
	r.Server.Step(now, ev, out)

	all := r.removals
	if r.Raft().LastIndex() == 0 {
		all.by[self] = 0
	}
	if r.Raft().LastIndex() == 0 && ev.Joins {
		all.used = all.used.Without(self)
		for i := range all.by {
			all.by[i] = all.by[i].Without(self)
		}
	}
	if isForced {
		all.by[self] = all.used
	}
}

// removal is the answer to any message of a removed member.
type removal struct{}

func (removal) Kind() string { return "Removed" }

func (m removal) Fold(d sim.Digest) sim.Digest { return d.MixString(m.Kind()) }

func (removal) String() string { return "from the cluster" }
