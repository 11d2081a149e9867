package zabzk

import (
	"cmp"
	"slices"
	"strconv"
	"time"

	"schism/checker"
	"schism/checker/zkspec"
	"schism/scenarios/harness"
	"schism/scenarios/internal/builtin/splitbrain"
	"schism/scenarios/internal/builtin/tuning"
	"schism/scenarios/internal/builtin/zkcheck"
	"schism/scenarios/internal/cases/experiment"
	"schism/scenarios/internal/cases/recorded"
	"schism/scenarios/internal/clients/calls"
	"schism/scenarios/internal/plans/faultplan"
	"schism/sim"
	"schism/sim/recipe"
	"schism/zab"
	"schism/zab/zkapi"
	"schism/zab/zkserver"
)

// ZabZK is the state of one run of a zab/zk scenario: servers with a tree of znodes over ZAB, and clients that call
// randomly drawn operations. The next run on the same worker reuses its memory.
type ZabZK struct {
	run   *harness.Run
	Setup *ZabSetup
	// needs holds the checks that a user's operations add to those of Setup.
	needs calls.Needs
	// parts are the functions and checks of the system. Only their clients, deadlines and scope follow the settings.
	parts harness.System
	// snapshotEvery is the number of transactions between two snapshots.
	snapshotEvery int
	// sessionTimeout is the timeout that clients ask for.
	sessionTimeout time.Duration
	// initLimit and syncLimit are the user's values of these settings, or 0.
	initLimit, syncLimit int
	// isStandalone is ZooKeeper's standaloneEnabled.
	isStandalone bool
	// expiryFailsCall is the setting of that name.
	expiryFailsCall bool
	// containerEvery is how often leaders look for nodes that they delete of their own accord.
	containerEvery time.Duration
	// mix is that of the workload in this run, ensemble its membership at the start; the zero value means that all
	// servers vote.
	mix      zkserver.Mix
	ensemble zab.Ensemble
	settings tuning.Choice[zkserver.Config]
	// tick is the tick for which the deadlines of this run allow.
	tick time.Duration
	// patience and giveUp are the timeouts of the clients, also in parts.Service.
	patience, giveUp time.Duration

	mail  zkserver.Mail
	ghost *zab.Ghost
	// watchEvents checks the watch events that clients receive, expiry the sessions that leaders close.
	watchEvents   *zkspec.Events
	expiry        *zkspec.Expiry
	conversations zkspec.Conversations
	// Config is the intended configuration of the servers, and corners holds the corner settings of this run.
	Config  zkserver.Config
	corners []func(*zkserver.Config)
	// contended is set if the clients of this run compete for a few nodes.
	contended bool
	// isObserved is set unless Options.Outside leaves out the observers. Commits is empty then.
	isObserved bool
	// checksConformance and hasServer are set once the run has called conformance and server.
	checksConformance, hasServer bool
	// reference is nil unless the run checks conformance.
	reference *zkcheck.Checker
	// Commits helps the checkers to find the updates without a reply that were done, and when.
	Commits *zkspec.Commits
	// memberChanges is used only in scenarios with an ensemble.
	memberChanges harness.Changes
	// past holds the transactions that were committed before the run.
	past []zab.Txn
}

// ZabSetup is the configuration of the system in one scenario.
type ZabSetup struct {
	// Strict makes every missed deadline a violation, so that a slow run can be shrunk and explained.
	Strict bool
	// MayStop leaves out the checks of the service during faults, for runs whose configuration does without it.
	MayStop  bool
	Workload zkserver.Workload
	// varied makes each run draw its number of servers, which variants it has, and how often each kind of operation of
	// Workload comes, see [zkserver.Mix.Varied]. If majority is set, more than half of the servers are a quorum in each
	// run, so that it survives the loss of the others.
	varied, majority bool
	// hasZooKeeperDefaults is set for the scenario [Defaults].
	hasZooKeeperDefaults bool
	// sizes, if not nil, replaces the numbers of servers that a varied run draws from.
	sizes []int
	// readerWorkload replaces Workload for the last clients, readers in number.
	readerWorkload zkserver.Workload
	readers        int
	// Recipe, if not nil, draws a recipe for each of the last clients, recipeClients in number; 0 is all of them. A
	// client with a recipe chooses each operation by the results of earlier ones, and has no Workload.
	recipeClients int
	Recipe        func(c sim.Chooser, id sim.NodeID) zkserver.Recipe
	// resource is the client that plays a resource protected by a lock; the other clients write to it while they hold
	// the lock. 0 is none. If it is fenced, it refuses writes with an old token.
	resource sim.NodeID
	fenced   bool
	// SnapshotEvery is the number of transactions between two snapshots.
	SnapshotEvery int
	// GiveUp is the time after which a client gives an operation up; 0 is zabTimeout.
	GiveUp time.Duration
	// shortSessions makes each run draw the timeout of its sessions, so that short faults expire them, too.
	shortSessions bool
	// tick is the tick of the servers; 0 is zabTick.
	tick time.Duration
	// ensemble is the membership at the start. The zero value means that all servers vote.
	ensemble zab.Ensemble
	// impolite makes clients pipeline requests, see [zkserver.ClientConfig.Impolite].
	impolite bool
	// corners adds pipelined writes, rare settings and rare requests, see Corners.
	corners bool
	// anyLeader lets any server win an election, whatever its history is. Then only safety is judged.
	anyLeader bool
	// Tune, if not nil, changes the configuration of each server.
	Tune func(*zkserver.Config)
	// Checks are further checks of the history, for this scenario only.
	Checks []func([]sim.Op) checker.Report
	// Mutate, if not nil, adds a bug to each server, MutateClient one to each client.
	Mutate       func(*zkserver.Config)
	MutateClient func(*zkserver.ClientConfig)
	// Decorate, if not nil, adds a bug between each server and the world: in the events that it receives, or in its
	// effects.
	Decorate func(*zkserver.Server) Decorator
}

// The times of these scenarios. zabTick is the usual tick of the servers, and zabNotifyMax the longest time before a
// server repeats its vote. Clients try another server after zabConnect without a connection, and give an operation up
// after zabTimeout.
const (
	zabTick      = 100 * time.Millisecond
	zabNotifyMax = 1600 * time.Millisecond
	zabTimeout   = 2 * time.Second
	zabConnect   = 500 * time.Millisecond
)

// zabAskedSession is the session timeout that clients ask for by default.
const zabAskedSession = 4 * time.Second

// NewZabZK returns the system of a scenario.
func NewZabZK(setup ZabSetup) harness.System {
	setup.tick = cmp.Or(setup.tick, zabTick)
	y := harness.System{
		Replica:  zabReplicaOf,
		Contents: zabContents,
		Entry:    zabEntry,
		Protocol: zabProtocol,
		Setup:    func(r *harness.Run) harness.System { return setUpZab(r, &setup) },
	}
	y.Protocol.Deployment.Needs = setup.needs
	y.Protocol.Deployment.RefusesSteady = setup.Recipe != nil
	y.Protocol.Deployment.MembershipOf = membershipOf
	y.Protocol.Deployment.IsStale = splitbrain.IsStale
	y.Protocol.Deployment.Forced = forcedLists{hasZooKeeperDefaults: setup.hasZooKeeperDefaults}
	if y.Sizes = setup.sizes; setup.varied && y.Sizes == nil {
		y.Sizes = []int{5, 3, 4, 6, 7}
	}
	if setup.ensemble.Voters != 0 {
		y.Members = zabMembership{&setup.ensemble}
	}
	return harness.Provided(y)
}

// setUpZab prepares the system for the run r.
func setUpZab(r *harness.Run, setup *ZabSetup) harness.System {
	k, _ := r.Reuse.(*ZabZK)
	if needs := harness.NeedsOf(r); k == nil || k.needs != needs {
		k = &ZabZK{run: r, Setup: setup, needs: needs, ghost: zab.NewGhost(), watchEvents: zkspec.NewEvents()}
		k.expiry = zkspec.NewExpiry(k.proposerOf)
		k.Commits = zkspec.NewCommits(k.logOf)
		if k.hasWatches() {
			k.watchEvents.Follow(k.logOf)
		}
		k.memberChanges = harness.Changes{Run: r, Proposed: "reconfig-proposed", Done: "reconfig-activated"}
		k.parts = k.system()
		r.Reuse = k
	}
	k.snapshotEvery = harness.Pick(r, harness.SnapshotEvery, setup.SnapshotEvery)
	k.drawSettings()
	k.drawCorners()
	k.followSettings()
	// These clients abandon requests on purpose, so their scenarios let them finish before the faults end.
	if span := r.Setting(recorded.Span); span != "" && span != "0s" && (setup.corners || setup.impolite) {
		k.parts.SafetyOnly = true
		r.Notice("the recovery is not judged where clients abandon requests on purpose, as in zab/zk/corners")
	}
	k.reference = nil
	k.isObserved = false
	k.checksConformance = false
	k.hasServer = false
	k.drawSessionTimeout()
	k.mail.Reset()
	k.ghost.Reset()
	k.watchEvents.Reset()
	k.expiry.Reset()
	k.conversations.Reset()
	k.Commits.Reset()
	k.memberChanges.Reset()
	k.past = nil
	harness.StartFromState(r, k.startFrom)
	return k.parts
}

// hasWatches reports whether the clients of this run may set watches.
func (k *ZabZK) hasWatches() bool { return k.Setup.Workload.Watches || k.needs.Has(calls.Watches) }

// changesMembers reports whether the membership may change in this run.
func (k *ZabZK) changesMembers() bool {
	return k.Setup.ensemble.Voters != 0 || k.needs.Has(calls.Members)
}

// system returns the parts of the system.
func (k *ZabZK) system() harness.System {
	watch := []sim.Observer{k.ghost, k.watchEvents, k.Commits, &k.conversations, &zkserver.Ghost{Server: zabServerOf}}
	if !k.run.ToLimit {
		watch = append(watch, k.expiry)
	}
	if k.changesMembers() {
		watch = append(watch, &observerSyncs{observers: k.Setup.ensemble.Observers, run: k.run}, &k.memberChanges)
	}
	return harness.System{
		Server:     k.server,
		SafetyOnly: k.Setup.anyLeader,
		Replies:    func(_, _ any) (checker.Reply, bool) { return checker.Reply{}, false },
		Observers: func() []sim.Observer {
			k.isObserved = true
			return watch
		},
		Topics:      NewTopics(),
		Conformance: k.conformance,
		Judge:       k.judge,
		Pending:     k.pending,
	}
}

// bounds returns the limits for the recovery after the last fault.
func (k *ZabZK) bounds() checker.Bounds {
	bounds := k.timing().Bounds()
	bounds.All, bounds.Baseline = true, k.Setup.baseline()
	if k.Setup.Tune == nil && k.snapshotEvery > 0 { // else it may keep longer logs
		bounds.Growth = checker.Position(faultplan.LogGrowth(k.snapshotEvery))
	}
	return bounds
}

// baseline returns the share of runs that may miss a deadline.
func (s *ZabSetup) baseline() sim.Ratio {
	if s.Strict {
		return 0
	}
	return checker.DefaultBaseline
}

// conformance returns the checks of the rules of ZAB and of the tree.
func (k *ZabZK) conformance() []sim.Observer {
	k.checksConformance = true
	protocol := zab.NewConformance(k.ghost)
	protocol.AnyLeader = k.Setup.anyLeader
	k.reference = zkcheck.New(&k.Config, zabServerOf)
	k.reference.Past = k.past
	return []sim.Observer{protocol, k.reference, &zkserver.Conformance{Server: zabServerOf}}
}

// LacksConfig reports whether the checks of conformance lack the configuration of a server, which they need from
// the first step of a server on. The harness calls it.
func (k *ZabZK) LacksConfig(s *sim.StepInfo) bool {
	return k.checksConformance && !k.hasServer && slices.Contains(k.run.Servers, s.Node)
}

// timing returns the worst delays without faults, from which the bounds are computed. An election takes at most the
// longest time between two votes, then the wait for a better vote, and then the time for the learners to find their
// leader.
func (k *ZabZK) timing() checker.Timing {
	return checker.Timing{
		Election: k.Setup.notifyMax() + 10*k.tick, RoundTrip: k.run.RoundTrip, Retry: k.patience,
	}
}

// availability returns how fast the ensemble serves while a quorum works. Elections are much faster than in the worst
// case of timing, in which notifications are lost.
func (k *ZabZK) availability() checker.Availability {
	if k.Setup.MayStop || k.Setup.anyLeader {
		return checker.Availability{Disrupts: isReconfig}
	}
	a := k.timing().Availability()
	a.Baseline = k.Setup.baseline()
	a.Leader = checker.Allowance{Usual: 8 * k.tick, Reserve: 2*k.Setup.notifyMax() + 10*k.tick}
	a.Misled = true                  // a server may vote for one that it does not reach
	a.Lag = k.tick + k.run.RoundTrip // commits are sent at once
	a.Disrupts = isReconfig
	return a
}

// isReconfig reports whether an operation changes the ensemble, which may remove its leader.
func isReconfig(input any) bool {
	op, ok := input.(*zkapi.Op)
	return ok && op.Kind == zkapi.Reconfig
}

// config returns the intended configuration of a server.
func (k *ZabZK) config(id sim.NodeID, servers []sim.NodeID) zkserver.Config {
	c := zkserver.DefaultConfig(id, servers)
	c.SnapshotEvery, c.Mail, c.ExtendedTypes = k.snapshotEvery, &k.mail, true
	c.Zab.Tick = k.Setup.tick
	c.Zab.NotifyMax = k.Setup.notifyMax()
	c.Zab.PatientDials = k.Setup.hasZooKeeperDefaults
	c.Zab.SnapshotTrailing = c.SnapshotEvery / 2
	if k.ensemble.Voters != 0 {
		c.Zab.Ensemble = k.ensemble
	}
	if k.Setup.hasZooKeeperDefaults {
		k.followZooKeeper(&c)
	}
	k.settings.ApplyDrawn(&c)
	if k.Setup.Tune != nil {
		k.Setup.Tune(&c)
	}
	for _, set := range k.corners {
		set(&c)
	}
	k.settings.ApplyRequested(&c)
	c.Zab.InitLimit = cmp.Or(k.initLimit, c.Zab.InitLimit)
	c.Zab.SyncLimit = cmp.Or(k.syncLimit, c.Zab.SyncLimit)
	return c
}

// server returns the machine of a server.
func (k *ZabZK) server(id sim.NodeID, servers []sim.NodeID) sim.Machine {
	k.hasServer = true
	c := k.config(id, servers)
	k.Config, k.containerEvery = c, c.ContainerEvery
	if k.Setup.Mutate != nil {
		k.Setup.Mutate(&c)
	}
	if k.Setup.anyLeader {
		electAny(&c.Zab, k.run.Rand(id).Uint64())
	}
	s := zkserver.NewServer(c)
	if k.Setup.Decorate != nil {
		return k.Setup.Decorate(s)
	}
	return s
}

// clients returns the clients of the tree.
func (k *ZabZK) clients() harness.Service {
	c := harness.Clients[zkserver.Operation, zkapi.Op, zkapi.Output]{
		Draw: k.draw, Parse: zkserver.ParseOperation, Plainer: zkserver.Operation.Plainer,
		Writes:  func(input any) bool { op, ok := input.(*zkapi.Op); return ok && op.Kind.Writes() },
		Input:   func(o *zkserver.Operation) any { return &o.In },
		Machine: k.client, Retry: k.patience,
	}
	if k.Setup.Recipe != nil {
		c.Recipe = k.recipe
	}
	for i := range harness.ProbeWrites {
		c.Probes = append(c.Probes, zkserver.Operation{In: zkapi.Op{
			Kind: zkapi.SetData, Path: "/x", Version: zkapi.AnyVersion, Data: "probe." + strconv.Itoa(i+1)}})
	}
	return c
}

// recipe returns the recipe of a client, nil if it has none.
func (k *ZabZK) recipe(c sim.Chooser, id sim.NodeID) recipe.Recipe[zkapi.Op, zkapi.Output] {
	clients := len(k.run.Clients)
	if id == k.Setup.resource || id.Number() <= clients-cmp.Or(k.Setup.recipeClients, clients) {
		return nil
	}
	return k.Setup.Recipe(c, id)
}

// draw returns the operations of a client.
func (k *ZabZK) draw(ops []zkserver.Operation, c sim.Chooser, id sim.NodeID) []zkserver.Operation {
	switch {
	case id == k.Setup.resource:
		return ops
	case id.Number() > len(k.run.Clients)-k.Setup.readers:
		w := k.Setup.readerWorkload
		w.Ops = experiment.Ops(k.run.Setting(recorded.Span), w.Ops, (w.ThinkMin+w.ThinkMax)/2)
		return w.Draw(c, id)
	case id == k.run.Clients[0]:
		if k.mix = k.Setup.Workload.Mix; k.Setup.varied {
			k.mix = k.mix.Varied(c)
		}
	}
	w := k.Setup.Workload
	w.Mix = k.mix
	w.Ops = experiment.Ops(k.run.Setting(recorded.Span), w.Ops, (w.ThinkMin+w.ThinkMax)/2)
	if ops = w.Draw(c, id); k.Setup.corners {
		k.addCorners(ops, c, id)
	}
	return ops
}

// client returns the machine of a client.
func (k *ZabZK) client(id sim.NodeID, servers []sim.NodeID,
	s harness.Script[zkserver.Operation, zkapi.Op, zkapi.Output]) sim.Machine {
	if id == k.Setup.resource {
		return recipe.NewResource(k.Setup.fenced)
	}
	c := zkserver.DefaultClientConfig(id, servers, s.Ops)
	c.Recipe, c.NotBefore, c.Impolite, c.Pipelines = s.Recipe, s.NotBefore, k.Setup.impolite, k.Setup.corners
	c.Timeout = k.giveUp
	c.ConnectTimeout = k.patience
	c.ExpiryFailsCall = k.expiryFailsCall
	c.Mail = &k.mail
	if k.Setup.corners && id.Number() == 1 {
		c.Servers = twice(servers)
	}
	c.SessionTimeout = zkapi.Millis(k.sessionTimeout.Milliseconds())
	if k.Setup.MutateClient != nil {
		k.Setup.MutateClient(&c)
	}
	if k.run.Setting(recorded.Calls) == "" && !harness.IsSteady(k.run) {
		return zkserver.NewClient(c)
	}
	c.Pipelines = false // a call waits for its answer
	client := zkserver.NewClient(c)
	return &calls.Desk{Client: client, Dialect: dialect{client}}
}

// zabProtocol describes ZAB to the harness: terms for stories, and messages, states and actions for faults.
var zabProtocol = harness.Protocol{
	Reign: "epoch", Marks: zabMarks, States: zabStates,
	Messages: []string{"Notification", "FollowerInfo", "LeaderInfo", "AckEpoch", "NewLeader", "Ack",
		"Propose", "Commit", "UpToDate", "Ping"},
	Replication: []string{"Propose"},
	MarkNames:   zabMarkNames, MessageKinds: zabMessageKinds,
	Provocations: []harness.Provocation{{Name: harness.TakeSnapshot,
		Message: func(id sim.NodeID, _ sim.Machine) (sim.NodeID, sim.Message) { return id, &zkserver.TakeSnapshot{} }}},
	WriteOutcome: zabWriteOutcome, WriteResult: zabWriteResult, Notation: zabNotation,
}

// zabStates are the states of a server in which faults can hit it.
var zabStates = []harness.State{
	{Name: "looking", Situation: harness.Election,
		In: zabState(func(p *zab.Peer) bool { return p.State() == zab.Looking })},
	{Name: "leader", In: zabState(func(p *zab.Peer) bool { return p.State() == zab.Leading })},
	{Name: "discovery", In: zabState(func(p *zab.Peer) bool { return p.Phase() == zab.Discovery })},
	{Name: "synchronization", In: zabState(func(p *zab.Peer) bool { return p.Phase() == zab.Synchronization })},
	{Name: "entry-uncommitted", In: zabState(func(p *zab.Peer) bool {
		return p.History().LastIndex() > p.CommittedIndex()
	})},
	{Name: "entry-unapplied", In: zabState(func(p *zab.Peer) bool { return p.CommittedIndex() > p.AppliedIndex() })},
	{Name: "snapshot", In: zabState((*zab.Peer).Saving)},
	{Name: "joint", Situation: harness.Reconfiguration,
		In: zabState(func(p *zab.Peer) bool { return p.Pending() != nil })},
	{Situation: harness.Snapshot, In: zabState((*zab.Peer).SnapshotUnderWay)},
}

// zabState returns the condition for a server's machine that corresponds to one for its ZAB peer.
func zabState(in func(*zab.Peer) bool) func(sim.Machine) bool {
	return func(m sim.Machine) bool {
		p := peerOf(m)
		return p != nil && in(p)
	}
}

// zabMarks holds the marks of ZAB that stories show, with their descriptions. A description words a step as done
// only if it is local, or committed when the mark is reached.
var zabMarks = map[string]string{
	"quorum-lost":         "has not heard from a quorum",
	"history-truncated":   "removes transactions that its leader does not have",
	"session-expired":     "proposes to close a session, which it considers expired",
	"client-lost-session": "learns that its session has expired: " + afterExpiry,
	"reconfig-proposed":   "proposes another membership",
	"snapshot-installed":  "installs a snapshot from its leader",
}

// afterExpiry holds for every session. It does not say that the znodes are gone, since a client learns of the expiry
// as soon as the leader has proposed it.
const afterExpiry = "any watches and ephemeral znodes end with it, and later requests need a new session"

// zabWriteOutcome returns the outcome of a write according to a message from a server to a client.
func zabWriteOutcome(m sim.Message) sim.Outcome {
	if r, ok := m.(*zkapi.Reply); ok && r.Op.Writes() {
		return sim.OK
	}
	return sim.Unknown
}
