package recorded

import "strconv"

// Table lists all settings. Its order has no effect on a run.
var Table = []Row{
	correction(AsWritten, 1, "false", "true",
		"Faults of one instant happen in the written order, and a fault that undoes another finds the server that "+
			"its role has hit. Drawn schedules have `false`."),
	correction(AwaitedWatches, 1, "false", "true",
		"On the built-in Raft, a call of `watch`, `progress` or `cancel-watch` ends with its server's answer."),
	correction(BackingOffClients, 1, "false", "true",
		"During the faults, a client that all servers refuse pauses for longer and longer."),
	correction(BorrowedClients, 1, "false", "true",
		"The client of the built-in Raft or ZAB takes calls in a user's system too. At level 0, a case that calls "+
			"an operation has `true` too."),
	correction(CallsAtLeader, 1, "false", "true",
		"With `forwarding`, a call without `at` asks the leader first, and not the server after it."),
	correction(ClosingReplies, 1, "false", "true",
		"`when replied` also fires if the server closes the connection in the same step, and not for a TCP "+
			"segment without data. Drawn schedules of the built-in Raft and ZAB have `false`."),
	correction(DamagedReplies, 1, "false", "true",
		"An empty or cut-off body answers a read even if its request has a path. `Replies.Successes` settles each "+
			"reply that shows no damage."),
	correction(DefaultSettle, 1, "false", "true",
		"Without final reads, whole programs get the default of `Scenario.Settle`."),
	correction(DelayedWork, 1, "false", "true",
		"No progress is owed during a sync, read, step or task that a fault has delayed, even after that fault."),
	correction(EndingEarly, 1, "false", "true",
		"A run does not wait for a server that a known finding keeps down."),
	correction(EpilogueTime, 1, "false", "true",
		"The time limit of a run includes the time for the comparison of `Cluster.LocalRead`."),
	correction(ExactCalls, 1, "false", "true",
		"The clients of whole programs refuse a call whose key or value they cannot send or compare exactly."),
	correction(ExcusesByEffect, 1, "by-presence", "by-effect",
		"For `MayLose`, leases and `LeaderOverlap`, a slow disk excuses only the time of its syncs and reads. A disk "+
			"that has not failed yet, or a crash that waits for a write, excuses nothing. A drift only slows the "+
			"countdown of `MayLose`."),
	correction(FaultsAtStart, 1, "false", "true",
		"With `faults.as-written`, the lines at time 0 do not race with the start of the nodes."),
	correction(FollowingChecks, 1, "false", "true",
		"The built-in Raft and ZAB get the checks for the membership changes, watches and leases of a script, "+
			"also if their scenario has none."),
	correction(FollowingOperator, 1, "false", "true",
		"The learned replies show the operator which server to ask first, and which errors are probably refusals."),
	correction(ForcedLists, 1, "lineages", "state",
		"A forced list of ZAB stays on its server. The servers' state, and not their descent from a forced start, "+
			"decides how long a run waits for progress."),
	correction(FullDrain, 1, "false", "true",
		"The final dequeues continue while a queue delivers elements, since it may deliver some twice."),
	correction(HoldersMayFail, 1, "false", "true",
		"A worker that keeps exiting without any fault is no violation. The edition decides this for new runs."),
	correction(HostHeader, 1, "true", "false",
		"With `true`, HTTP clients keep the test's header `Host` after a redirect to another server."),
	correction(HostVersion, 1, "1", strconv.Itoa(LatestHost),
		"This is the version of the simulated host."),
	correction(InsistingClients, 1, "false", "true",
		"A cluster that refuses everything after the heal is asked for a write until that is overdue."),
	correction(LargeReplies, 1, "false", "true",
		"HTTP and Redis clients read a reply beyond its first 256 KiB, and match it with learned replies beyond 1 "+
			"MiB."),
	correction(LastingDrift, 1, DriftImpairs, DriftTolerated,
		"A small drift that the schedule never undoes does not keep the run from being judged. At level 0, only a "+
			"saved failure has `impairs`."),
	correction(LastWrite, 1, "false", "true",
		"If the last write after the recovery fails, a rerun keeps writing. If none succeeds, the cluster is stuck."),
	correction(Layout, 1, LayoutVisible, LayoutHidden,
		"Line numbers and the addresses in the binary cannot change the run."),
	correction(LateRecovery, 1, "false", "true",
		"If a written fault waits for a mark, the recovery is judged from the last line on, even if that comes after "+
			"`Scenario.HealAt`."),
	correction(LeftDown, 1, "blamed", "excused",
		"A run has no verdict if its schedule leaves a server down. With `blamed`, it violates `liveness-down`."),
	correction(LivingClients, 1, "false", "true",
		"A client that is crashed forever makes no final checks, and the run does not wait for its watches."),
	correction(LikelyLeader, 1, "false", "true",
		"With `faults.as-written`, roles follow the messages, elections and writes of servers that show no "+
			"leader, whatever `leader.inferred` is."),
	correction(MaelstromRules, 1, "lenient", "strict",
		"With `lenient`, any `msg_id` is accepted, the errors 20 and 22 of `lin-kv` count as the same answer, and "+
			"the end of a run only repeats requests."),
	correction(MaskedWords, 1, "false", "true",
		"A reply keeps its learned meaning if it repeats a key or a value that has no digit. Over Redis, a read may "+
			"return a written value that begins with `err` or `error`."),
	{Name: NextFollower, Values: []string{IfRepeated, "true", "false"}, Absent: "false", Corrected: IfRepeated,
		Since: 1,
		Meaning: "With `faults.as-written`, the role `follower` avoids a server that has the same kind of fault. " +
			"With `true`, it also avoids every paused or isolated one."},
	correction(OwnFaults, 1, "false", "true",
		"If a case has replaced the faults of a built-in scenario, it lacks the checks that hold only under those, "+
			"as a script does."),
	correction(Pacing, ifStated, "pauses", Timetable,
		"Maelstrom's clients follow a common timetable. With `pauses`, each counts its pauses from its last reply."),
	correction(PatientComparison, 1, "false", "true",
		"The comparison of `Cluster.LocalRead` has the deadline of the final reads."),
	correction(PersistentClients, 1, "false", "true",
		"The final reader retries a failed read, and waits longer for servers that still differ."),
	correction(RaftRules, ifStated, "false", "true",
		"If the test turns on Raft's rules, they apply to this case too. The setting changes no event."),
	correction(ReadBack, ifStated, "false", "true",
		"In `every-line`, clients read the keys of the updates that a crash has interrupted."),
	correction(ReadsAfterCalls, 1, "false", "true",
		"After the recovery, clients read the keys that calls have written."),
	correction(RedisVersion, 1, "1", "2",
		"This is the version of the stand-in for Redis."),
	correction(RefilledDrain, 1, "false", "true",
		"If a queue delivers an element after it has called itself empty, the final dequeues ask for all that "+
			"are missing."),
	correction(ReprobingClients, 1, "false", "true",
		"If a server restarts after the heal, the client repeats its probes and its final reads."),
	correction(RestartBackoff, 1, "steady", "backoff",
		"The delay of a restart grows while a server keeps exiting. With `steady`, it is always 500 ms."),
	correction(RoutedCalls, 1, "false", "true",
		"A call with `at` ends with any reply of its server, and follows no redirect to another. After a timeout, "+
			"the default client turns to the next server."),
	correction(SetUpClients, 1, "false", "true",
		"The clients of whole programs follow the changes that `ServiceOf.Setup` makes."),
	{Name: Stops, Values: []string{StopsBounded, StopsAwaited, StopsIgnored},
		Absent: StopsIgnored, Corrected: StopsAwaited, Since: 1,
		Meaning: "The checks wait for a server that is stopping after SIGTERM. If the test sets " +
			"`Program.StopsWithin`, new runs have `bounded`, which also applies that bound."},
	correction(StruckDiskFaults, 1, "injected", "struck",
		"A faulty or full disk selects the promise for disk errors only once a call has failed, or a sync has lied."),
	correction(TimelyRepair, 1, "false", "true",
		"The restart after a disk error comes on time, even if the server's clock has been frozen."),
	correction(UncheckedLeader, 1, "false", "true",
		"With `unchecked-reads`, only a leader answers reads alone. With `false`, every server does."),
	correction(WaitInRerun, 1, "false", "true",
		"A run does not wait ten minutes for servers that differ, if a rerun shows that their answers stay the same."),
	correction(YieldingClients, ifStated, "false", "true",
		"In `every-line`, a client gives up an update that a crash has interrupted, so that its key is read first."),

	boolean(BusyClients, "false", "The clients stay at work during the faults, as with `Scenario.Busy`."),
	boolean(IdleAtStops, "false", "The clients are idle from shortly before each SIGTERM until the server has exited."),
	boolean(InferredLeader, "false", "Faults at the leader hit the server that has new values first, not a drawn one."),
	boolean(RecheckingClients, "false", "Reads ask for the keys of the latest acknowledged writes."),
	{Name: Dequeues, Values: []string{"none", "some", "many"}, Absent: "none",
		Meaning: "At the level `total-queue`, the workload was drawn with this share of dequeues."},
	{Name: Keys, Meaning: "The workload was drawn with this value of `Workload.Keys`."},
	{Name: PerClient, Meaning: "The workload was drawn with this value of `Workload.PerClient`."},
	{Name: ValueSize, Meaning: "The workload was drawn with this value of `Workload.ValueSize`."},

	boolean(AllSettings, "false", "The built-in Raft and ZAB also apply the settings that their scenario never draws. "+
		"A case file has `true`, unless an earlier release has saved it."),
	boolean(Complete, "false", "schism has printed this case without a digest, so it takes no defaults from its test."),
	{Name: RulesLevel, Values: []string{"0", "1"},
		Meaning: "The case has each correction up to this level, unless it names another value for it."},
	boolean(FinalReads, "true", "The run ends with final reads."),
	boolean(HardDeadlines, "false", "Each missed deadline is a violation."),
	boolean(LeaderByElection, "true",
		"In the scenarios that infer elections, a server leads from its election, and not from its first value."),
	boolean(SkipLate, "true", "A busy client skips the operations that would come after the heal."),
	boolean(EndedProcesses, "false", "A process that may hang when schism ends it is examined in a rerun. New runs "+
		"have `true`."),
	boolean(LivingServers, "false", "After the heal, the clients of whole programs ask no server that does not "+
		"return. New runs have `true`."),
	boolean(HalfLeads, "false", "On the built-in Raft, `half-is-enough` also turns on `no-check-quorum`, unless that "+
		"is given. New runs have `true`."),
	boolean(Faithful, "false", "`etcd/defaults` and `zookeeper/defaults` also follow the real servers after a "+
		"removal, a wipe or a forced list. New runs have `true`."),
	boolean(TermWithCommit, "false", "With `config-at-apply`, a server that learns of a commit from a candidate "+
		"also adopts its term. New runs have `true`."),
	{Name: MachineVersion, Values: []string{"2", "1"}, Absent: "1",
		Meaning: "With 2, package `replicated` restores a twin of the machine, and `lose-replies` also makes late " +
			"copies of requests."},
	{Name: Description, Meaning: "This is a hash of the parts of the test that can change the servers' replies."},
	{Name: KnownExits, Meaning: "The run continues after the panics and exits with these IDs."},
	{Name: MaelstromCommand, Meaning: "These are the flags of a Maelstrom test, so that `replay` needs none."},
	{Name: PromisedClass, Meaning: "The run is judged as if a fault of this class had struck."},
	{Name: SeedShift, Absent: "0",
		Meaning: "In `every-line`, this number is added to the seed, to repeat the run that has listed the lines."},
	{Name: Shapes, Meaning: "These are the forms of the replies that the clients have learned."},
	{Name: Calls, Meaning: "The schedule calls the operations. A run always takes this from the schedule."},
	{Name: Span, Meaning: "This is the length of a script of faults. A run always takes it from the script."},
	{Name: TimeScale, Absent: "1", Meaning: "The timeouts and deadlines of the run are stretched by this factor."},
}

// ifStated is the level of a correction whose absence has a meaning of its own. The test had no rules of Raft when the
// case was saved, or the shrinker has written the effect of the setting into the workload.
const ifStated Level = 0

// correction returns the row of a correction that has only its two values.
func correction(name string, since Level, absent, corrected, meaning string) Row {
	return Row{Name: name, Values: []string{corrected, absent}, Absent: absent, Corrected: corrected, Since: since,
		Meaning: meaning}
}

// boolean returns the row of a setting that is true or false, and is no correction.
func boolean(name, absent, meaning string) Row {
	return Row{Name: name, Values: []string{"true", "false"}, Absent: absent, Meaning: meaning}
}
