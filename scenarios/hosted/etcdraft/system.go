package etcdraft

import (
	"time"

	"go.etcd.io/raft/v3"

	"schism/checker"
	"schism/checker/kvspec"
	"schism/raft/kvapi"
	"schism/raft/kvserver"
	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/sim"
)

// The times of all runs. An election timeout is 300 to 590 ms.
const (
	tick           = 10 * time.Millisecond
	electionTicks  = 30
	heartbeatTicks = 10
	electionMax    = 2 * electionTicks * tick
)

// Setup describes the servers and clients of a scenario.
type Setup struct {
	// Store returns an empty store.
	Store func() Store
	// Envelope, if not nil, returns the message of your own transport that carries l.
	Envelope func(l *Letter) Carrier
	// Defaults keeps the library's own defaults. Otherwise each run draws the options.
	Defaults bool
	// Leases makes leaders answer reads by their leases, without a quorum.
	Leases bool
	// Workload has the operations of each client.
	Workload kvserver.Workload
	// Members, if it has operations, are those of the last client, which changes the membership.
	Members kvserver.MemberWork
	// Dense makes each run also draw small limits and further options, and whether the membership may shrink to one
	// voter. Snapshots are frequent, and servers have Config.RequireLeader.
	Dense bool
	// Available requires that a healthy quorum serves during faults, too; see [checker.Availability].
	Available bool
}

// System returns the system with the given setup.
func System(y Setup) scenarios.System {
	system := scenarios.System{
		Setup:    func(r *scenarios.Run) scenarios.System { return y.setUp(r) },
		Replies:  y.replies,
		Protocol: protocol,
		Contents: contents,
		Entry:    describeEntry,
	}
	if y.Members.Ops > 0 {
		system.Replica, system.Members = memberOf, membership{voters: 1<<y.Members.Voters - 1}
	}
	return harness.Provided(system)
}

// setUp returns the parts of the system that belong to one run.
func (y *Setup) setUp(r *scenarios.Run) scenarios.System {
	if len(r.Servers) < len(y.Members.Servers) {
		panic("etcdraft: the membership needs all servers, so the shrinker must not remove any")
	}
	c := y.config(r)
	if y.Dense {
		y.drawDense(r, &c)
	}
	if r.Reuse == nil {
		r.Reuse = new(memory)
	}
	c.memory = r.Reuse.(*memory)
	c.memory.reset()
	system := scenarios.System{
		Server: func(id sim.NodeID, _ []sim.NodeID) sim.Machine {
			c := c
			c.ID, c.Random = id, r.Rand(id)
			return NewServer(c)
		},
		Service:      y.service(r, &c),
		Bounds:       y.bounds(r, &c.Options),
		Availability: y.availability(r, &c.Options),
		Observers: func() []sim.Observer {
			if !y.changesMembers(r) {
				return []sim.Observer{newCauses(r)}
			}
			return []sim.Observer{newCauses(r), deadlocks{r}, overtakings{r}}
		},
		Judge: func(history []sim.Op, budget checker.Budget) []checker.Report {
			reports := kvspec.JudgeKnowing(history, c.memory.witness.told, budget)
			reports = append(reports, kvspec.JudgeHashes(history))
			if y.changesMembers(r) {
				first := kvspec.FirstMembers(r.Servers[:c.Voters]...)
				reports = append(reports, kvspec.JudgeMembers(history, first, budget))
			}
			return reports
		},
	}
	if y.changesMembers(r) {
		system.Replica = memberOf
		system.Members = membership{voters: 1<<c.Voters - 1}
	}
	return system
}

// changesMembers reports whether clients may change the membership, or move the leader. The calls of a script or of a
// test in steps may do so in any scenario.
func (y *Setup) changesMembers(r *scenarios.Run) bool {
	return y.Members.Ops > 0 || r.Setting("workload.calls") != ""
}

// config draws the configuration of the servers of a run. The usual value of each option is that of an empty
// [raft.Config].
func (y *Setup) config(r *scenarios.Run) Config {
	yes := func(name string) bool { return pick(r, y.Defaults, name, false, true) }
	snapshotEvery := 20
	if y.Dense {
		snapshotEvery = denseSnapshots
	}
	c := Config{
		Voters: len(r.Servers), Tick: tick, Store: y.Store, Envelope: y.Envelope,
		ReadyLater: yes("ready-later"), ApplyLater: yes("apply-later"),
		SnapshotEvery: uint64(scenarios.Pick(r, scenarios.SnapshotEvery, snapshotEvery)),
		Trailing:      uint64(pick(r, y.Defaults, "trailing-entries", 10, 0)),
	}
	careful := y.Members.Ops > 0 || y.Leases // leases need it, and servers that were removed disturb the others without
	c.Options = raft.Config{
		ElectionTick: electionTicks, HeartbeatTick: heartbeatTicks,
		AsyncStorageWrites: yes("async-storage-writes"),
		CheckQuorum:        pick(r, y.Defaults || careful, "check-quorum", careful, true),
		PreVote:            pick(r, y.Defaults || careful, "pre-vote", careful, true),
		MaxSizePerMsg:      uint64(pick(r, y.Defaults, "max-size-per-message", 1<<20, 0)),
		MaxInflightMsgs:    pick(r, y.Defaults, "max-inflight-messages", 256, 2),
		// Its default is MaxSizePerMsg, which is 0 for one entry in a message.
		MaxCommittedSizePerReady: 1 << 20,
	}
	if y.Members.Ops > 0 {
		c.Voters = y.Members.Voters
	}
	if y.Leases {
		c.Options.ReadOnlyOption = raft.ReadOnlyLeaseBased
	}
	return c
}

// pick returns the value of a setting: the usual one, or, unless it is fixed, the other one in half of the runs.
func pick[T scenarios.Settable](r *scenarios.Run, fixed bool, name string, usual, other T) T {
	if fixed {
		return scenarios.Pick(r, name, usual)
	}
	return scenarios.Pick(r, name, usual, other)
}

// timing returns the worst delays without faults.
func timing(r *scenarios.Run) checker.Timing {
	patience, _ := r.ClientTimeouts(usualPatience, usualGiveUp)
	return checker.Timing{Election: electionMax, RoundTrip: r.RoundTrip, Retry: patience,
		Heartbeat: heartbeatTicks * tick}
}

// availability returns how fast the store serves while a quorum works.
func (y *Setup) availability(r *scenarios.Run, o *raft.Config) checker.Availability {
	if !y.Available {
		return checker.Availability{Disrupts: isAction}
	}
	a := timing(r).Availability()
	a.Baseline, a.Lingers = checker.DefaultBaseline, !o.CheckQuorum
	a.Moves = !o.PreVote || !o.CheckQuorum
	a.Answer.Usual += retryEvery * tick // the library drops forwarded requests without notice
	a.Disrupts = isAction
	return a
}

// isAction reports whether an operation changes the membership or the leader.
func isAction(input any) bool {
	op, ok := input.(*kvapi.Op)
	return ok && (op.Kind >= kvapi.MemberAdd && op.Kind <= kvapi.MemberDemote || op.Kind == kvapi.MoveLeader)
}

// bounds returns the longest times after the heal.
func (y *Setup) bounds(r *scenarios.Run, o *raft.Config) checker.Bounds {
	b := timing(r).Bounds()
	b.Baseline = checker.DefaultBaseline
	if !o.PreVote {
		b.Reigns += 10 // of the ten elections until there must be a leader, each takes a term
	}
	if y.Members.Ops > 0 {
		// Changes may continue after the heal. An operation may have to wait until a removed leader hands over at its
		// next retry, and for the election.
		b.Answer += retryEvery*tick + electionMax
	}
	return b
}

// protocol has the names and states of the library.
var protocol = scenarios.Protocol{
	Reign: "term", Notation: notation,
	Messages: []string{"MsgApp", "MsgAppResp", "MsgVote", "MsgVoteResp", "MsgPreVote", "MsgPreVoteResp", "MsgSnap",
		"MsgHeartbeat", "MsgHeartbeatResp", "MsgReadIndex", "MsgReadIndexResp", "MsgProp", "MsgTimeoutNow"},
	Replication: []string{"MsgApp", "MsgSnap"},
	States: []scenarios.State{
		{Name: "pre-candidate", Situation: scenarios.Election, In: inState(raft.StatePreCandidate)},
		{Name: "candidate", Situation: scenarios.Election, In: inState(raft.StateCandidate)},
		{Name: "leader", In: inState(raft.StateLeader)},
		{Name: "joint", Situation: scenarios.Reconfiguration, In: func(m sim.Machine) bool {
			s, ok := m.(hosted)
			return ok && s.Hosted().members != nil && len(s.Hosted().members.VotersOutgoing) > 0
		}},
	},
	Provocations: []scenarios.Provocation{
		{Name: "timeout-now", Message: func(id sim.NodeID, m sim.Machine) (sim.NodeID, sim.Message) {
			s, ok := m.(hosted)
			if !ok || s.Hosted().Leader() == 0 || s.Hosted().Leader() == id {
				return 0, nil
			}
			term, _ := s.Hosted().Reign()
			return s.Hosted().Leader(), timeoutNow(s.Hosted().Leader(), id, uint64(term))
		}},
		{Name: scenarios.TakeSnapshot, Message: func(id sim.NodeID, _ sim.Machine) (sim.NodeID, sim.Message) {
			return id, snapshotNow{}
		}},
	},
}

// hosted is a [Server], or a machine that wraps one.
type hosted interface{ Hosted() *Server }

// inState returns the condition that the library is in a state, as far as it has said in the last Ready.
func inState(is raft.StateType) func(sim.Machine) bool {
	return func(m sim.Machine) bool {
		s, ok := m.(hosted)
		return ok && s.Hosted().node != nil && s.Hosted().soft.RaftState == is
	}
}

// snapshotNow makes a server save its state and shorten its log.
type snapshotNow struct{}

func (snapshotNow) Kind() string                 { return "SnapshotNow" }
func (snapshotNow) Fold(d sim.Digest) sim.Digest { return d }
func (snapshotNow) String() string               { return "" }
