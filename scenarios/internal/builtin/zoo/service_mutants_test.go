package zoo

import (
	"slices"
	"time"

	"schism/raft"
	"schism/raft/kvapi"
	"schism/raft/kvserver"
	"schism/raft/quorum"
	"schism/scenarios/internal/builtin/raftkv"
	"schism/scenarios/internal/builtin/zabzk"
	"schism/sim"
	"schism/zab"
	"schism/zab/zkapi"
	"schism/zab/zkserver"
)

// serviceMutants are bugs of Raft that keep all data safe, and make the service slow or unavailable while a quorum of
// servers works.
var serviceMutants = []raftMutant{
	{"", "a quorum requires all servers", inRaft(raft.Rules{
		VoteResult: func(j quorum.Joint, yes, no quorum.Members) quorum.Result {
			if yes != j.Members() && no == 0 {
				return quorum.Pending
			}
			return j.VoteResult(yes, no)
		},
		Committed: func(_ quorum.Joint, acked []raft.Index) raft.Index { return slices.Min(acked) },
	}), "raft/kv/split-2-3", 1, []string{"service-leader"}},
	{"", "elections take seven times as long as they should", strict(inConfig(func(c *kvserver.Config) {
		c.Raft.ElectionMin, c.Raft.ElectionMax = 7*c.Raft.ElectionMin, 7*c.Raft.ElectionMax
	})), "raft/kv/isolate-leader", 1, []string{"service-leader"}},
	{"", "elections take three times as long as they should", strict(inConfig(func(c *kvserver.Config) {
		c.Raft.ElectionMin, c.Raft.ElectionMax = 3*c.Raft.ElectionMin, 3*c.Raft.ElectionMax
	})), "raft/kv/crash-storm", 7, []string{"service-leader"}},
	{"", "a leader stops committing when one follower is ten entries behind", inRaft(raft.Rules{
		Committed: func(j quorum.Joint, acked []raft.Index) raft.Index {
			return min(committedBy(j, acked), slices.Min(acked)+10)
		},
	}), "raft/kv/crash-storm", 21, []string{"service-answer"}},
	{"", "a read is answered only when the client asks again", strict(around(newSilent)),
		"raft/kv/split-2-3", 1, []string{kvserver.RequestDropped}},
	{"", "a follower starts an election at every hundredth heartbeat", strict(around(newRestless)),
		"raft/kv/calm", 1, []string{"service-steady"}},
	{"", "an idle leader resigns after five election timeouts", strict(around(newBored)),
		"raft/kv/standard", 1, []string{"service-steady"}},
	{"", "no snapshot is ever made, and the log grows",
		inConfig(func(c *kvserver.Config) { c.SnapshotEvery = 1 << 30 }),
		"raft/kv/swarm", 1, []string{"liveness-converge"}},
	{"", "a leader omits the commit index from nine of ten heartbeats", strict(around(newDiscreet)),
		"raft/kv/calm", 1, []string{"service-lag"}},
	{"", "when CheckQuorum is off, even a rejected vote request resets a follower's election timer",
		around(newDeferential),
		"raft/kv/deaf-candidate", 28, []string{"service-leader"}},
}

// strict plants a bug that only slows the system down, and removes the baseline, so that a single run shows the bug.
// TestSlowBugsExceedTheBaseline finds these bugs with the baseline.
func strict[Setup any](plant func(*Setup)) func(*Setup) {
	return func(s *Setup) {
		plant(s)
		*strictField(s) = true
	}
}

// strictField returns the field Strict of the setup of either system.
func strictField(setup any) *bool {
	if s, ok := setup.(*raftkv.RaftSetup); ok {
		return &s.Strict
	}
	return &setup.(*zabzk.ZabSetup).Strict
}

// committedBy returns the index that a majority of the servers has.
func committedBy(_ quorum.Joint, acked []raft.Index) raft.Index {
	all := slices.Sorted(slices.Values(acked))
	return all[(len(all)-1)/2]
}

// silent is a server that answers a read only when the client asks again.
type silent struct{ *kvserver.Server }

func newSilent(s *kvserver.Server) raftkv.RaftDecorator { return silent{s} }

func (d silent) Decorated() *kvserver.Server { return d.Server }

func (d silent) Step(now sim.Time, ev sim.Event, out *sim.Effects) {
	before := len(out.List())
	d.Server.Step(now, ev, out)
	out.Rewrite(before, func(f sim.Effect) (sim.Effect, bool) {
		r, ok := f.Msg.(*kvapi.Response)
		return f, !ok || r.Op != kvapi.Range || r.Out.Code != kvapi.OK || r.Attempt > 1
	})
}

// restless is a server that begins an election with each hundredth message from its leader.
type restless struct {
	*kvserver.Server
	heard int
}

func newRestless(s *kvserver.Server) raftkv.RaftDecorator { return &restless{Server: s} }

func (d *restless) Decorated() *kvserver.Server { return d.Server }

func (d *restless) Step(now sim.Time, ev sim.Event, out *sim.Effects) {
	if m, ok := ev.Msg.(*raft.AppendEntries); ok {
		if d.heard++; d.heard%100 == 0 {
			ev.Msg = &raft.TimeoutNow{Term: m.Term}
		}
	}
	d.Server.Step(now, ev, out)
}

// bored is a leader that hands its office to the next server once no client has asked it for five election timeouts.
type bored struct {
	*kvserver.Server
	// since is the time of the last request, or of the last step in another role.
	since sim.Time
}

func newBored(s *kvserver.Server) raftkv.RaftDecorator { return &bored{Server: s} }

func (d *bored) Decorated() *kvserver.Server { return d.Server }

func (d *bored) Step(now sim.Time, ev sim.Event, out *sim.Effects) {
	d.Server.Step(now, ev, out)
	n := d.Raft()
	switch _, isRequest := ev.Msg.(*kvapi.Request); {
	case isRequest || n.Role() != raft.Leader:
		d.since = now
	case now.Sub(d.since) > 5*n.ElectionMax:
		d.since = now
		out.Send(n.Servers[n.ID().Number()%len(n.Servers)], &raft.TimeoutNow{Term: n.Term()})
	}
}

// discreet is a leader of which nine of ten heartbeats do not say what is committed.
type discreet struct {
	*kvserver.Server
	heartbeats int
}

func newDiscreet(s *kvserver.Server) raftkv.RaftDecorator { return &discreet{Server: s} }

func (d *discreet) Decorated() *kvserver.Server { return d.Server }

func (d *discreet) Step(now sim.Time, ev sim.Event, out *sim.Effects) {
	before := len(out.List())
	d.Server.Step(now, ev, out)
	out.Rewrite(before, func(f sim.Effect) (sim.Effect, bool) {
		if m, ok := f.Msg.(*raft.AppendEntries); ok && len(m.Entries) == 0 {
			if d.heartbeats++; d.heartbeats/len(d.Raft().Servers)%10 > 0 {
				silent := *m
				silent.Commit = 0
				f.Msg = &silent
			}
		}
		return f, true
	})
}

// zabServiceMutants are such bugs of ZAB.
var zabServiceMutants = []zabMutant{
	{"", "ZAB elections take three times as long as they should", strict(configured(func(c *zkserver.Config) {
		c.Zab.FinalizeWait = 1500 * time.Millisecond
	})),
		"zab/zk/crash-storm", 1, []string{"service-leader"}},
	{"", "no snapshot of the tree is ever made, and the log grows",
		configured(func(c *zkserver.Config) { c.SnapshotEvery = 1 << 30 }),
		"zab/zk/swarm", 1, []string{"liveness-converge"}},
	{"", "a follower delays each commit until the next proposal or the tenth ping", strict(decorated(newLazyZK)),
		"zab/zk/calm", 1, []string{zab.Upkeep}},
	{"", "a follower applies commits only at each eighth ping", strict(decorated(newLaggingZK)),
		"zab/zk/calm", 1, []string{"service-lag"}},
	{"", "after a change of the leader, requests are not answered", decorated(newMuteZK),
		"zab/zk/isolate-leader", 1, []string{"service-answer"}},
}

// lazyZK is a follower that handles a commit only with the next proposal, or with the tenth ping after it.
type lazyZK struct {
	wrapped
	// commit is the event that brought the commit, with a nil message if there is none. pings counts those since.
	commit sim.Event
	pings  int
}

func newLazyZK(s *zkserver.Server) zabzk.Decorator { return &lazyZK{wrapped: wrapped{s}} }

func (d *lazyZK) Step(now sim.Time, ev sim.Event, out *sim.Effects) {
	switch m := ev.Msg.(type) {
	case *zab.Commit:
		d.release(now, ev, out)
		if d.Zab().Serving() {
			copied := *m
			d.commit, d.pings = ev, 0
			d.commit.Msg = &copied
			return
		}
	case *zab.Ping:
		if d.pings++; d.pings == 10 {
			d.release(now, ev, out)
		}
	case *zab.Propose:
		d.release(now, ev, out)
	}
	d.Server.Step(now, ev, out)
}

// release handles the commit, if ev came on the same channel.
func (d *lazyZK) release(now sim.Time, ev sim.Event, out *sim.Effects) {
	if d.commit.Msg != nil && d.commit.Chan == ev.Chan {
		d.Server.Step(now, d.commit, out)
	}
	d.commit.Msg = nil
}

// laggingZK is a follower that runs its tasks, which apply transactions, only at each eighth ping.
type laggingZK struct {
	wrapped
	tasks []sim.TaskID
	pings int
}

func newLaggingZK(s *zkserver.Server) zabzk.Decorator { return &laggingZK{wrapped: wrapped{s}} }

func (d *laggingZK) Step(now sim.Time, ev sim.Event, out *sim.Effects) {
	if ev.Kind == sim.TaskRun && d.Zab().State() == zab.Following && d.Zab().Serving() && d.pings%8 > 0 {
		d.tasks = append(d.tasks, ev.Task)
		return
	}
	d.Server.Step(now, ev, out)
	if _, ok := ev.Msg.(*zab.Ping); ok {
		d.pings++
	}
	if d.pings%8 == 0 {
		for _, task := range d.tasks {
			out.Run(task)
		}
		d.tasks = nil
	}
}

// muteZK is a server that sends no replies from the second epoch on.
type muteZK struct{ wrapped }

func newMuteZK(s *zkserver.Server) zabzk.Decorator { return muteZK{wrapped{s}} }

func (d muteZK) Step(now sim.Time, ev sim.Event, out *sim.Effects) {
	before := len(out.List())
	d.Server.Step(now, ev, out)
	epoch, _ := d.Reign()
	out.Rewrite(before, func(f sim.Effect) (sim.Effect, bool) {
		_, reply := f.Msg.(*zkapi.Reply)
		return f, !reply || epoch < 2
	})
}
