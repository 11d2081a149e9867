package raftkv

import (
	"cmp"
	"slices"
	"strconv"
	"time"

	"schism/checker"
	"schism/checker/kvspec"
	"schism/raft"
	"schism/raft/kvapi"
	"schism/raft/kvserver"
	"schism/raft/quorum"
	"schism/scenarios/harness"
	"schism/scenarios/internal/builtin/kvcheck"
	"schism/scenarios/internal/builtin/splitbrain"
	"schism/scenarios/internal/builtin/tuning"
	"schism/scenarios/internal/cases/experiment"
	"schism/scenarios/internal/cases/recorded"
	"schism/scenarios/internal/clients/calls"
	"schism/scenarios/internal/plans/faultplan"
	"schism/sim"
	"schism/sim/recipe"
	"schism/sim/threshold"
)

// RaftKV is the state of one run of a raft/kv or etcd scenario: servers with a revisioned store over Raft, and clients
// that call randomly drawn operations. The next run on the same worker reuses its memory.
type RaftKV struct {
	run   *harness.Run
	Setup *RaftSetup
	// needs holds the checks that a user's operations add to those of Setup.
	needs calls.Needs
	// parts are the functions and checks of the system. Only their clients, deadlines and scope follow the settings.
	parts    harness.System
	settings tuning.Choice[kvserver.Config]
	// The deadlines of this run allow for this election timeout, and this time between heartbeats.
	election, heartbeat time.Duration
	// patience and giveUp are the timeouts of the clients, also in parts.Service.
	patience, giveUp time.Duration
	// listed is the value of the setting members. It is zero without that setting.
	listed raft.Membership
	// quorums holds the settings election-quorum and commit-quorum. It is nil without them.
	quorums *threshold.Quorums
	// applyConfigAt is the time at which changes of the membership take effect, and snapshotEvery the number of entries
	// between two snapshots.
	applyConfigAt raft.ConfigTime
	snapshotEvery int
	// mix and prefix are those of the workload in this run.
	mix    kvserver.Mix
	prefix string
	// leaseReads reports whether leaders answer reads by their leases.
	leaseReads bool
	// confirmsLeases reports whether requests about leases are linearizable.
	confirmsLeases bool

	mail         raft.Mail
	requests     raft.Slab[kvapi.Request]
	memory       kvserver.Memory
	ghost        *raft.Ghost
	sessionGhost *kvserver.Ghost
	Witness      raftWitness
	// Ledger executes the committed log, and holds the intended configuration of the servers.
	Ledger kvcheck.Ledger
	// corners holds the corner settings of this run.
	corners []func(*kvserver.Config)
	// isObserved is set unless Options.Outside leaves out the observers, and with them the journal.
	isObserved bool
	// checksConformance and hasServer are set once the run has called conformance and server.
	checksConformance, hasServer bool
	// identities is used only by the scenario [Defaults], and by the notices of experiments.
	identities identities
	// roster is used only by that scenario, and if a user changes the membership.
	roster roster
	// journal is nil unless a check needs it.
	journal *raftJournal
	// memberChanges is used only if the membership changes.
	memberChanges harness.Changes
	// firstCommits maps each server that has yet to start from a declared state to its last committed entry, or to nil.
	firstCommits map[sim.NodeID]*raft.Position
}

// RaftSetup is the configuration of the system in one scenario.
type RaftSetup struct {
	Workload kvserver.Workload
	// varied makes each run draw its number of servers, which variants it has, and how often each kind of operation of
	// Workload comes, see [kvserver.Mix.Varied].
	varied bool
	// hasEtcdDefaults is set for the scenario [Defaults].
	hasEtcdDefaults bool
	// sizes, if not nil, lists the numbers of servers that each run draws from.
	sizes []int
	// corners adds rare settings and requests, see Corners.
	corners bool
	// prefixes, if any, are those of which each run draws one for its keys.
	prefixes []string
	// drawOps, if not nil, draws the operations of a client in place of Workload.
	drawOps func(c sim.Chooser, id sim.NodeID) []kvserver.Operation
	// Recipe, if not nil, draws a recipe for each client, which chooses each operation by the results of earlier ones.
	// There is no Workload then.
	Recipe func(c sim.Chooser, id sim.NodeID) kvserver.Recipe
	// resource is the client that plays a resource protected by a lock; the other clients write to it while they hold
	// the lock. 0 is none. If it is Fenced, it refuses writes with an old token.
	resource sim.NodeID
	Fenced   bool
	// members, if it has operations, are those of the last client, which changes the membership. At first
	// members.Voters servers vote, those with the lowest numbers. Each run draws whether changes take effect when they
	// are appended or when they are applied.
	members kvserver.MemberWork
	// administrators is the number of clients that change the membership, the last ones; 0 is one. Each supposes that
	// it is the only one, so that many of their changes are refused.
	administrators int
	// maxLearners bounds the learners that can be added; 0 is no bound.
	maxLearners int
	// watchWithoutLeader lets clients watch at servers that have no leader.
	watchWithoutLeader bool
	// SnapshotEvery is the number of entries between two snapshots.
	SnapshotEvery int
	// Sessions opens a session for each client. With one, a client can safely repeat a write whose result it does not
	// know.
	Sessions bool
	// GiveUp is the time after which a client gives an operation up; 0 is raftTimeout.
	GiveUp time.Duration
	// drawLimits makes each run draw the limits of the servers that are very small, see [tuning.Raft].
	drawLimits bool
	// journal records the committed entries even without watches, to check when leases end. The run then lasts until
	// all leases have ended.
	journal bool
	// badElections lets servers start elections at any time, whether there is a leader or not. Then only safety is
	// judged.
	badElections bool
	// Quorums holds the defaults of the settings election-quorum and commit-quorum, or is nil.
	Quorums *threshold.Quorums
	// Tune, if not nil, changes the configuration of each server.
	Tune func(*kvserver.Config)
	// strictReads checks serializable reads as if they were linearizable.
	strictReads bool
	// Checks are further checks of the history, for this scenario only.
	Checks []func([]sim.Op) checker.Report
	// judgeEvents, if not nil, is a further check of the responses to watches. It needs the journal.
	judgeEvents func([]sim.Op, []kvspec.Told) checker.Report
	// Strict makes every missed deadline a violation, so that a slow run can be shrunk and explained.
	Strict bool
	// MayStop leaves out the checks of the service during faults, for runs whose configuration does without it.
	MayStop bool
	// Mutate, if not nil, adds a bug to each server.
	Mutate func(*kvserver.Config)
	// Decorate, if not nil, adds a bug between each server and the world: in the events that it receives, or in its
	// effects.
	Decorate func(*kvserver.Server) RaftDecorator
}

// The times of these scenarios: raftElectionMin and raftElectionMax bound the election timeout, and leaders look for
// expired leases every raftLeaseEvery. Clients ask another server after raftPatience without an answer, and give an
// operation up after raftTimeout.
const (
	raftElectionMin = 300 * time.Millisecond
	raftElectionMax = 600 * time.Millisecond
	raftHeartbeat   = 100 * time.Millisecond
	raftLeaseEvery  = 500 * time.Millisecond
	raftPatience    = 500 * time.Millisecond
	raftTimeout     = 2 * time.Second
)

// NewRaftKV returns the system of a scenario.
func NewRaftKV(setup RaftSetup) harness.System {
	y := harness.System{
		Replica:  raftReplicaOf,
		Contents: raftContents,
		Entry:    raftEntry,
		Protocol: raftProtocol,
		Setup:    func(r *harness.Run) harness.System { return setUpRaft(r, &setup) },
	}
	y.Protocol.Deployment.Needs = setup.needs
	y.Protocol.Deployment.RefusesSteady = setup.Recipe != nil || setup.Tune != nil
	y.Protocol.Deployment.MembershipOf = membershipOf
	y.Protocol.Deployment.IsStale = splitbrain.IsStale
	y.Protocol.Deployment.Forced = forcedLists{hasEtcdDefaults: setup.hasEtcdDefaults}
	if y.Sizes = setup.sizes; setup.varied && y.Sizes == nil {
		y.Sizes = []int{5, 3, 4, 6, 7}
	}
	if setup.members.Ops > 0 {
		y.Replica, y.Members = raftMemberOf, raftMembership{incoming: 1<<setup.members.Voters - 1}
	}
	return harness.Provided(y)
}

// setUpRaft prepares the system for the run r.
func setUpRaft(r *harness.Run, setup *RaftSetup) harness.System {
	k, _ := r.Reuse.(*RaftKV)
	if needs := harness.NeedsOf(r); k == nil || k.needs != needs {
		k = &RaftKV{run: r, Setup: setup, needs: needs, ghost: raft.NewGhost(), sessionGhost: kvserver.NewGhost()}
		if setup.journal || setup.Workload.Mix.Watch > 0 || needs.Has(calls.Watches|calls.Leases) {
			k.journal = &raftJournal{ledger: &k.Ledger}
		}
		k.memberChanges = harness.Changes{Run: r, Proposed: "config-proposed", Done: "config-applied",
			Promotes: kvapi.MemberPromote.String() + "-"}
		k.parts = k.system()
		r.Reuse = k
	}
	k.drawSettings()
	k.drawCorners()
	k.followSettings()
	k.isObserved = false
	k.checksConformance = false
	k.hasServer = false
	k.identities = identities{}
	k.roster = nil
	k.mail.Reset()
	k.requests.Reset()
	k.memory.Reset()
	k.ghost.Reset()
	k.Ledger.Reset()
	k.sessionGhost.Reset()
	k.memberChanges.Reset()
	k.Witness.reset()
	if k.journal != nil {
		k.journal.reset()
	}
	k.firstCommits = nil
	harness.StartFromState(r, k.startFrom)
	return k.parts
}

// changesMembers reports whether the membership may change in this run.
func (k *RaftKV) changesMembers() bool { return k.Setup.members.Ops > 0 || k.needs.Has(calls.Members) }

// firstMembers returns the members at the start.
func (k *RaftKV) firstMembers() (members []kvapi.Member) {
	c := k.config(k.run.Servers[0], k.run.Servers).Raft
	for _, id := range k.run.Servers {
		if learns := slices.Contains(c.Learners, id); learns || slices.Contains(c.Voters, id) {
			members = append(members, kvapi.Member{Node: id, Learner: learns})
		}
	}
	return members
}

// inSlots returns the servers that have the given slots.
func inSlots(servers []sim.NodeID, slots quorum.Members) (chosen []sim.NodeID) {
	for i, id := range servers {
		if slots>>i&1 != 0 {
			chosen = append(chosen, id)
		}
	}
	return chosen
}

// bounds returns the limits for the recovery after the last fault.
func (k *RaftKV) bounds() checker.Bounds {
	bounds := k.timing().Bounds()
	bounds.Baseline = k.Setup.baseline()
	if k.Setup.Tune == nil && k.snapshotEvery > 0 { // else it may keep longer logs
		bounds.Growth = checker.Position(faultplan.LogGrowth(k.snapshotEvery))
	}
	return bounds
}

// system returns the parts of the system that are the same in each run.
func (k *RaftKV) system() harness.System {
	watch := []sim.Observer{k.ghost, k.sessionGhost, &k.Witness, &kvserver.Duties{Server: raftServerOf}}
	if k.journal != nil {
		watch = append(watch, k.journal)
	}
	if k.changesMembers() {
		watch = append(watch, &k.memberChanges)
	}
	y := harness.System{
		Server: k.server, Replies: k.replies,
		Observers: func() []sim.Observer {
			k.isObserved = true
			return k.forIdentities(watch...)
		},
		Topics:      NewTopics(),
		Conformance: k.conformance,
		Judge:       k.judge, Pending: k.pending,
	}
	if k.needs.Has(calls.Members) {
		y.Replica = raftMemberOf
	}
	return y
}

// baseline returns the share of runs that may miss a deadline.
func (s *RaftSetup) baseline() sim.Ratio {
	if s.Strict {
		return 0
	}
	return checker.DefaultBaseline
}

// conformance returns the checks of the rules of Raft and of the store.
func (k *RaftKV) conformance() []sim.Observer {
	k.checksConformance = true
	return k.forIdentities(raft.NewConformance(k.ghost), kvcheck.New(&k.Ledger, raftServerOf))
}

// LacksConfig reports whether the checks of conformance lack the configuration of a server, which they need from
// the first message on. The harness calls it.
func (k *RaftKV) LacksConfig(s *sim.StepInfo) bool {
	return k.checksConformance && !k.hasServer && s.Event.Kind == sim.Receive
}

// timing returns the worst delays without faults, from which the bounds are computed.
func (k *RaftKV) timing() checker.Timing {
	return checker.Timing{
		Election: k.election, RoundTrip: k.run.RoundTrip, Retry: k.patience, Heartbeat: k.heartbeat,
	}
}

// availability returns how fast the store serves while a quorum works.
func (k *RaftKV) availability() checker.Availability {
	if k.Setup.MayStop || k.parts.SafetyOnly {
		return checker.Availability{Disrupts: isAction}
	}
	a := k.timing().Availability()
	a.Baseline = k.Setup.baseline()
	a.Except = k.mayGoUnanswered
	a.Disrupts = isAction
	a.Lingers = k.settings.Has(tuning.NoCheckQuorum)
	a.Moves = k.settings.Has(tuning.NoPreVote) || a.Lingers
	if k.settings.Has(tuning.Forwarding) {
		a.Answer.Usual += k.heartbeat // a follower learns with the next heartbeat that its write is committed
	}
	return a
}

// isAction reports whether an operation changes the membership or the leader.
func isAction(input any) bool {
	op, ok := input.(*kvapi.Op)
	return ok && (changesMembers(op) || op.Kind == kvapi.MoveLeader)
}

// changesMembers reports whether op changes the membership.
func changesMembers(op *kvapi.Op) bool {
	return op.Kind >= kvapi.MemberAdd && op.Kind <= kvapi.MemberDemote
}

// config returns the intended configuration of a server.
func (k *RaftKV) config(id sim.NodeID, servers []sim.NodeID) kvserver.Config {
	c := kvserver.DefaultConfig(id, servers)
	c.Raft.Servers, c.Raft.ApplyConfigAt = servers, k.applyConfigAt
	if k.Setup.members.Ops > 0 {
		c.Raft.Voters = servers[:k.Setup.members.Voters]
	}
	if k.settings.HasMembers() {
		c.Raft.Voters = inSlots(servers, k.listed.Voters.Incoming)
		c.Raft.Learners = inSlots(servers, k.listed.Learners)
	}
	c.Raft.Quorums = k.quorums
	c.Raft.ElectionMin, c.Raft.ElectionMax, c.Raft.Heartbeat = raftElectionMin, raftElectionMax, raftHeartbeat
	c.Raft.Mail, c.Memory = &k.mail, &k.memory
	c.SnapshotEvery = k.Setup.SnapshotEvery
	c.ConfirmLeases, c.MaxLearners = true, cmp.Or(k.Setup.maxLearners, len(servers))
	c.MaxSessions, c.LeaseEvery = maxSessions(len(k.run.Clients)), raftLeaseEvery
	c.Raft.AnnounceCommits = k.Setup.hasEtcdDefaults
	c.Raft.EarlyQuorumCheck = k.Setup.hasEtcdDefaults
	c.Raft.NewcomersVote = k.Setup.hasEtcdDefaults
	c.ShortLeaseGrace = k.Setup.hasEtcdDefaults
	k.settings.ApplyDrawn(&c)
	if k.snapshotEvery != k.Setup.SnapshotEvery {
		c.SnapshotEvery = k.snapshotEvery
		c.Raft.SnapshotTrailing = min(c.Raft.SnapshotTrailing, k.snapshotEvery/2)
	} else if harness.RequestsOf(k.run).HasChosen(harness.SnapshotEvery) { // a run may have drawn frequent snapshots
		c.SnapshotEvery = k.snapshotEvery
	}
	if k.Setup.Tune != nil {
		k.Setup.Tune(&c)
	}
	for _, set := range k.corners {
		set(&c)
	}
	k.settings.ApplyRequested(&c)
	if k.settings.Has(tuning.UncheckedReads) {
		tuning.UncheckOnlyLeaders(&c)
	}
	return c
}

// server returns the machine of a server.
func (k *RaftKV) server(id sim.NodeID, servers []sim.NodeID) sim.Machine {
	k.hasServer = true
	c := k.config(id, servers)
	if k.Ledger.Config = c; k.Setup.Mutate != nil {
		k.Setup.Mutate(&c)
	}
	if k.Setup.badElections {
		electOften(&c.Raft, k.run.Rand(id).Uint64())
	}
	if commit, isFirst := k.firstCommits[id]; isFirst {
		c.Raft.SavedCommit = commit
		c.Raft.WasIdle = true
		delete(k.firstCommits, id)
	}
	k.leaseReads, k.confirmsLeases = c.LeaseReads, c.ConfirmLeases
	if k.Setup.Decorate != nil {
		return k.Setup.Decorate(kvserver.NewServer(c))
	}
	return k.withIdentity(c)
}

// clients returns the clients of the store.
func (k *RaftKV) clients() harness.Service {
	c := harness.Clients[kvserver.Operation, kvapi.Op, kvapi.Output]{
		Draw: k.draw, Parse: kvserver.ParseOperation, Plainer: kvserver.Operation.Plainer,
		Writes:  func(input any) bool { op, ok := input.(*kvapi.Op); return ok && op.Writes() },
		Input:   func(o *kvserver.Operation) any { return &o.In },
		Machine: k.client, Retry: k.patience,
	}
	if k.Setup.Recipe != nil {
		c.Recipe = func(c sim.Chooser, id sim.NodeID) recipe.Recipe[kvapi.Op, kvapi.Output] {
			if id == k.Setup.resource {
				return nil
			}
			return k.Setup.Recipe(c, id)
		}
		return c
	}
	for i := range harness.ProbeWrites {
		c.Probes = append(c.Probes, kvserver.Operation{In: kvapi.Op{
			Kind: kvapi.Put, Span: kvapi.Span{Key: "x"}, Value: "probe." + strconv.Itoa(i+1)}})
	}
	for range k.run.Servers {
		c.Probes = append(c.Probes, kvserver.Operation{In: kvapi.Op{Kind: kvapi.HashKV}})
	}
	return c
}

// draw returns the operations of a client.
func (k *RaftKV) draw(ops []kvserver.Operation, c sim.Chooser, id sim.NodeID) []kvserver.Operation {
	switch {
	case id == k.Setup.resource:
		return ops
	case k.Setup.drawOps != nil:
		ops = k.Setup.drawOps(c, id)
	default:
		if id == k.run.Clients[0] {
			if k.mix = k.Setup.Workload.Mix; k.Setup.varied {
				k.mix = k.mix.Varied(c)
			}
		}
		w := k.Setup.Workload
		w.Mix, w.Prefix = k.mix, k.prefix
		w.Ops = experiment.Ops(k.run.Setting(recorded.Span), w.Ops, (w.ThinkMin+w.ThinkMax)/2)
		ops = w.DrawInto(ops, c, id)
	}
	if w := k.Setup.members; w.Ops > 0 && id.Number() > len(k.run.Clients)-max(1, k.Setup.administrators) {
		ops = w.Draw(c, id) // the operations drawn before are unused, but without them later draws would change
	}
	if k.Setup.corners {
		addCorners(ops, c, id)
	}
	return ops
}

// client returns the machine of a client.
func (k *RaftKV) client(id sim.NodeID, servers []sim.NodeID,
	s harness.Script[kvserver.Operation, kvapi.Op, kvapi.Output]) sim.Machine {
	if id == k.Setup.resource {
		return recipe.NewResource(k.Setup.Fenced)
	}
	c := kvserver.DefaultClientConfig(id, servers, s.Ops)
	c.Recipe, c.NotBefore = s.Recipe, s.NotBefore
	c.Timeout = k.giveUp
	c.Patience = k.patience
	c.Requests = &k.requests
	c.Sessions = k.Setup.Sessions
	c.RoundRobin = k.isRoundRobin()
	c.WatchWithoutLeader = k.Setup.watchWithoutLeader
	if k.run.Setting(recorded.Calls) == "" && !harness.IsSteady(k.run) {
		return kvserver.NewClient(c)
	}
	client := kvserver.NewClient(c)
	return &calls.Desk{Client: client, Dialect: dialect{client: client, skipsSession: k.Setup.hasEtcdDefaults}}
}

// leaseWait is the time for which a run with a leader waits for the leases of a script to end. They may last for hours.
const leaseWait = 10 * time.Second

// pending returns the reason why a run must go on although all clients are done, or "".
func (k *RaftKV) pending(v sim.View) string {
	switch {
	case k.journal == nil:
	case k.journal.owesEvents(v, k.hasLostPin):
		return "a client has not received all events of its watches"
	case k.needs.Has(calls.Leases) && v.Now() > k.run.Healed.Add(k.parts.Bounds.Leader+leaseWait):
	case len(k.journal.log.Leases()) > 0:
		return "a lease has not ended"
	}
	return ""
}

// replies returns the log position behind a reply, for [checker.SplitBrain]. It returns false for replies that may be
// based on old data: serializable reads, hashes, refused changes of the membership, and refused transfers of the
// leadership. It does so too for operations on watches, which any server answers from its own state.
func (k *RaftKV) replies(input, output any) (checker.Reply, bool) {
	in, ok := input.(*kvapi.Op)
	out, answered := output.(*kvapi.Output)
	if !ok || !answered || in.Serializable() || out.Server == 0 || isAboutWatches(in.Kind) {
		return checker.Reply{}, false
	}
	switch in.Kind {
	case kvapi.HashKV, kvapi.MoveLeader:
		return checker.Reply{}, false
	case kvapi.LeaseKeepAlive, kvapi.LeaseTimeToLive, kvapi.Leases:
		if !k.confirmsLeases {
			return checker.Reply{}, false
		}
	case kvapi.MemberAdd, kvapi.MemberPromote, kvapi.MemberRemove, kvapi.MemberReplace, kvapi.MemberDemote:
		if out.Code != kvapi.OK {
			return checker.Reply{}, false
		}
	}
	return checker.Reply{Position: checker.Position(out.Index), Server: out.Server,
		Leased: k.leaseReads && !in.Writes()}, true
}
