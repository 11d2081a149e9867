package recorded

// The names of corrections. [Table] describes each setting; the comments here give the reasons.
const (
	// AsWritten is only in cases. Plans rely on the former rules, so a drawn schedule never has the correction.
	AsWritten = "faults.as-written"
	// AwaitedWatches is only in the runs whose schedule calls an operation on watches.
	AwaitedWatches = "calls.await-watches"
	// BorrowedClients exists because a client that waits for calls has timers, even if no call comes.
	BorrowedClients = "calls.borrowed-clients"
	// CallsAtLeader is only in the runs of the built-in Raft that have calls and the setting forwarding.
	CallsAtLeader = "calls.at-leader"
	// UncheckedLeader is only in the runs that have the setting unchecked-reads.
	UncheckedLeader = "raft.unchecked-leader"
	// LivingClients is only in the runs whose schedule crashes a client forever.
	LivingClients = "clients.living"
	// BackingOffClients exists because requests that are refused during elections would make up almost half of a run's
	// events.
	BackingOffClients = "clients.backoff"
	// ClosingReplies is only in the runs whose schedule waits for a reply.
	ClosingReplies = "faults.closing-replies"
	// DamagedReplies exists because a client asks again after a doubtful reply to a read, but not after an answer.
	DamagedReplies = "client.sees-damage"
	// MaskedWords exists because a client acts differently after an unknown outcome.
	MaskedWords = "client.masks-words"
	// DefaultSettle exists because the service of whole programs is known only once a run is set up. Runs with final
	// reads have enough time without it.
	DefaultSettle = "clients.settle"
	// DelayedWork alters runs, since a violation ends a run, and the final reads wait for such work.
	DelayedWork = "checks.delayed-work"
	// FaultsAtStart matters only with AsWritten and a fault or a call at time 0.
	FaultsAtStart = "faults.at-start"
	// EndingEarly exists because the server's recovery would not be judged, and minutes of waiting can cost as much as
	// ten other runs.
	EndingEarly = "known-exits.end-early"
	// EpilogueTime exists because a calm run whose servers differ would reach its limit while the client still waits
	// for them, and have no verdict.
	EpilogueTime = "clients.epilogue"
	// ExactCalls exists because a saved case must open, also if its clients would now refuse one of its calls.
	ExactCalls = "calls.exact"
	// ExcusesByEffect alters runs, since a violation ends a run, and excused losses decide when the final reads end.
	ExcusesByEffect = "checks.excuses"
	// FollowingChecks alters runs, since a run ends once its members have converged and its watches have their events.
	FollowingChecks = "checks.follow-operations"
	// ForcedLists is only in the runs whose schedule forces a member list.
	ForcedLists = "faults.forced-lists"
	// HoldersMayFail records edition.WorkerExits. It is no ordinary change of an edition, since the cases that lack it
	// were saved under the strict rule.
	HoldersMayFail = "lease.holders-may-fail"
	// HostHeader is named after the old behaviour, so its corrected value is false.
	HostHeader = "client.keeps-host"
	// LargeReplies exists because a window update is a message, and lets a blocked server continue.
	LargeReplies = "client.large-replies"
	// LastingDrift is only in cases, and only in those whose schedule leaves a drift.
	LastingDrift = "clocks.lasting-drift"
	// Layout also has a row in the table of the host, which the tests of Maelstrom do not use.
	Layout = "go.layout"
	// LastWrite changes no event, but the verdict.
	LastWrite = "checks.last-write"
	// LateRecovery alters runs, since the probes follow the recovery.
	LateRecovery = "checks.late-recovery"
	// LeftDown changes no event, but a saved case may expect the former violation.
	LeftDown = "checks.left-down"
	// OwnFaults alters runs, since a run whose recovery is not judged ends earlier.
	OwnFaults = "checks.own-faults"
	// LikelyLeader is only in the cases that have AsWritten and a role that depends on the leader. The built-in systems
	// show their leaders, and do not need it.
	LikelyLeader = "faults.likely-leader"
	// NextFollower is only in the cases that have AsWritten and the role follower.
	NextFollower = "faults.next-follower"
	// ReadsAfterCalls exists because calls replace the workload that would have read their keys.
	ReadsAfterCalls = "calls.read-back"
	// RoutedCalls is only in the runs with calls, and not in those of the built-in systems, which have other clients.
	RoutedCalls = "calls.routed"
	// StruckDiskFaults alters runs, since the promise decides when the final reads end.
	StruckDiskFaults = "promise.disk-faults"
	// YieldingClients stays in literal cases, since a workload cannot express it.
	WaitInRerun     = "clients.wait-in-rerun"
	YieldingClients = "sweep.yield"

	FollowingOperator = "operator.follows-replies"
	FullDrain         = "clients.full-drain"
	InsistingClients  = "clients.insist"
	MaelstromRules    = "maelstrom.rules"
	Pacing            = "clients.pacing"
	PatientComparison = "clients.compare-patiently"
	PersistentClients = "clients.persist"
	RaftRules         = "raft.rules"
	ReadBack          = "sweep.read-back"
	RedisVersion      = "redis.version"
	RefilledDrain     = "clients.refilled-drain"
	ReprobingClients  = "clients.reprobe"
	RestartBackoff    = "host.restarts"
	SetUpClients      = "clients.set-up"
	Stops             = "host.stops"
	TimelyRepair      = "host.timely-repair"
)

// The names of the settings that new runs draw.
const (
	// BusyClients lets a scenario get busy clients although its saved cases have none.
	BusyClients = "clients.busy"
	// RecheckingClients exists because a wrong state is often brief. For example, a leader that lacks a write serves
	// for a moment, and the next leader restores the write by a snapshot. A read of a random key would miss that. The
	// operations of such a run depend on its answers, so Case.Literal writes them into the workload.
	RecheckingClients = "clients.recheck"

	Dequeues       = "workload.dequeues"
	IdleAtStops    = "clients.idle-at-stops"
	InferredLeader = "leader.inferred"
	Keys           = "workload.keys"
	PerClient      = "workload.per-client"
	ValueSize      = "workload.value-size"
)

// The names of the settings that hold facts about a run or its test.
const (
	// AllSettings is true in a case of a built-in scenario with a setting that earlier releases have ignored.
	AllSettings = "all-settings"
	// FinalReads and SkipLate are false in a shrunk case whose workload lists the final reads that it needs.
	FinalReads = "clients.final-reads"
	SkipLate   = "clients.skip-late"
	// PromisedClass keeps a case under the promise of its original run, even if shrinking has removed the harshest
	// fault.
	PromisedClass = "promise.class"
	// SeedShift spares a case the list of lines. It is a difference, so the case has another run if its seed is
	// changed, as it is by the shrinker.
	SeedShift = "seed.shift"
	// Span is only in the runs of a changed scenario, and is "0s" if only the servers are changed.
	Span = "workload.span"
	// Calls is only in the runs whose schedule lists the operations.
	Calls = "workload.calls"

	Description      = "client.described"
	EndedProcesses   = "checks.ended-processes"
	LivingServers    = "probes.living-servers"
	Faithful         = "servers.faithful"
	HardDeadlines    = "hard-deadlines"
	KnownExits       = "known-exits"
	MachineVersion   = "machine.version"
	LeaderByElection = "leader.by-election"
	MaelstromCommand = "maelstrom"
	Shapes           = "client.shapes"
	TermWithCommit   = "raft.term-with-commit"
	TimeScale        = "time.scale"
)

// The values of Stops. A case does not record the time of StopsBounded, since a test that has corrected it must pass.
const (
	StopsIgnored = "ignored"
	StopsAwaited = "awaited"
	StopsBounded = "bounded"
)

// The values of LastingDrift.
const (
	DriftImpairs   = "impairs"
	DriftTolerated = "tolerated"
)

// The values of Layout.
const (
	LayoutVisible = "visible"
	LayoutHidden  = "hidden"
)

// Timetable is the corrected value of Pacing; package pacing describes it.
const Timetable = "timetable"

// LatestHost is the corrected value of HostVersion. Version 1 differs from Linux in ways that a correct program can
// notice, and serves only the cases that were saved with it.
const LatestHost = 2

// IfRepeated is the value of [NextFollower] in new runs.
const IfRepeated = "repeated"

// FollowerDiffers ends the notice on a fault whose server depends on [NextFollower].
const FollowerDiffers = "some earlier releases differ"
