package recorded

// The names of the settings that say where the inputs of a case come from.
const (
	// AsWritten is false if the faults of a case were drawn. Plans rely on the order of one instant being drawn too,
	// whereas written faults happen in the written order; see sim.Config.AsWritten.
	AsWritten = "faults.as-written"
	// FollowingChecks is false if the operations of a case were drawn, so that it has the checks of its seed's run.
	// Written ones give the built-in systems the checks for their membership changes, watches and leases.
	FollowingChecks = "checks.follow-operations"
	// Pacing is [Timetable] if Maelstrom's clients follow a common timetable. The shrinker removes it once it has
	// written the pauses into the workload.
	Pacing = "clients.pacing"
	// ReadBack lets the clients of every-line read the keys of the updates that a crash has interrupted. Case.Literal
	// removes it once those reads stand in the workload.
	ReadBack = "sweep.read-back"
	// YieldingClients lets them give up such an update, so that its key is read first. It stays in literal cases, since
	// a workload cannot express it.
	YieldingClients = "sweep.yield"
)

// The names of the settings that new runs draw.
const (
	// BusyClients keeps the clients at work during the faults, as Scenario.Busy does.
	BusyClients = "clients.busy"
	// RecheckingClients exists because a wrong state is often brief. For example, a leader that lacks a write serves
	// for a moment, and the next leader restores the write by a snapshot. A read of a random key would miss that. The
	// operations of such a run depend on its answers, so Case.Literal writes them into the workload.
	RecheckingClients = "clients.recheck"
	// IdleAtStops keeps the clients idle from shortly before each SIGTERM until the server has exited.
	IdleAtStops = "clients.idle-at-stops"
	// InferredLeader lets faults at the leader hit the server that has new values first, and not a drawn one.
	InferredLeader = "leader.inferred"
	// Dequeues is the share of dequeues with which a workload of the level total-queue was drawn.
	Dequeues = "workload.dequeues"
	// These hold the values of the fields of services.Workload with which the workload was drawn.
	Keys      = "workload.keys"
	PerClient = "workload.per-client"
	ValueSize = "workload.value-size"
)

// The names of the settings that hold facts about a run or its test.
const (
	// FinalReads is false in a shrunk case whose workload lists the final reads that it needs. SkipLate is then false
	// too, so that a busy client does not skip the operations after the heal.
	FinalReads = "clients.final-reads"
	SkipLate   = "clients.skip-late"
	// PromisedClass keeps a case under the promise of its original run, even if shrinking has removed the harshest
	// fault.
	PromisedClass = "promise.class"
	// SeedShift is added to the seed in every-line, to repeat the run that has listed the lines. It is a difference, so
	// the case has another run if its seed is changed, as it is by the shrinker.
	SeedShift = "seed.shift"
	// Span is the length of the script of a changed scenario, or "0s" if only the servers are changed.
	Span = "workload.span"
	// Calls is only in the runs whose schedule lists the operations.
	Calls = "workload.calls"
	// Shapes holds the forms of the replies that the clients have learned. Description is a hash of the parts of the
	// test that can change those replies.
	Shapes      = "client.shapes"
	Description = "client.described"
	// HardDeadlines makes each missed deadline a violation.
	HardDeadlines = "hard-deadlines"
	// KnownExits lists the IDs of the panics and exits after which the run continues.
	KnownExits = "known-exits"
	// LeaderByElection lets a server lead from its inferred election, and not from its first value.
	LeaderByElection = "leader.by-election"
	// MaelstromCommand holds the flags of a Maelstrom test, so that replay needs none.
	MaelstromCommand = "maelstrom"
	// ShortWait ends the wait after the recovery once the system has shown that it has recovered. A case without it
	// waits for the whole of Bounds.Leader.
	ShortWait = "recovery.short-wait"
	// SiteTrip is the least round trip between sites for which the clients and the deadlines allow. Tests in steps
	// record it, since they add their sites only during the run.
	SiteTrip = "sites.round-trip"
	// TimeScale is the factor by which the timeouts and deadlines of the run are stretched.
	TimeScale = "time.scale"
)

// Layout is the setting of the simulated host that Maelstrom's tests have too. LayoutHidden is its first value.
const (
	Layout        = "go.layout"
	LayoutHidden  = "hidden"
	LayoutVisible = "visible"
)

// Timetable is the value of Pacing in new runs; package pacing describes it.
const Timetable = "timetable"
