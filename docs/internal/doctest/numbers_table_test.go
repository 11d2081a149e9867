package doctest

import (
	"slices"
	"strings"
	"time"

	"schism/checker"
	"schism/scenarios"
)

// statements lists the limits and defaults that the pages state, each with the place in the source that decides it.
func statements(r sourceReader) []statement {
	return slices.Concat(statementsOfTutorials(r), statementsOfGuides(r), statementsOfHunts(r),
		statementsOfReference(r), statementsOfPrograms(r), statementsOfExtremes(r), statementsOfCosts(r),
		statementsOfOtherPages(r))
}

// The folders that most rows refer to.
const (
	commandDir   = "cmd/schism/command/"
	harnessDir   = "scenarios/harness/"
	internalDir  = "scenarios/internal/"
	programsDir  = "scenarios/programs/"
	gotestDir    = programsDir + "gotest/"
	nodeDir      = programsDir + "internal/node/"
	maelstromDir = programsDir + "internal/maelstrom/"
)

// The pages that several lists refer to.
const (
	defaultsPage     = "reference/default-scenarios.md"
	measurementsPage = "contributing/measurements.md"
	hostPage         = "reference/host.md"
	maelstromPage    = "reference/maelstrom.md"
)

func statementsOfTutorials(r sourceReader) []statement {
	const goTests = "start/go-tests.md"
	var releases []any
	for _, release := range r.list(programsDir+"internal/overlay/overlay.go", "Releases = []string{…}") {
		releases = append(releases, strings.TrimPrefix(release.(string), "go"))
	}
	return []statement{
		states("start/install.md", "needs Go {}.", releases...),
		states("../README.md", "Go {}.", releases...),
		states("tour/1-first-split.md", "Go {}.", releases...),
		states(experimentsPage, "recover {} s after the last fault",
			r.constant(internalDir+"cases/experiment/script.go", "RecoverAfter")),
		states("reference/experiments.md", "waiting for {} ms",
			r.constant(internalDir+"clients/calls/steady.go", "callPatience")),

		states(goTests, "each test runs with {} seeds",
			r.literal(gotestDir+"flags.go", "default:\n\t\to.seeds = harness.Seeds{First: 1, Last: …}")),
		states(goTests, "makes {} extra runs", r.constant(gotestDir+"variants.go", "defaultVariants")),
		states(resultsPage, "or {} GiB of memory", r.constant(programsDir+"internal/solo/solo.go", "memory")),

		states("start/your-server.md", "runs them all for {} minutes",
			r.literal(commandDir+"ci.go", `"time", …, "the`)),
		states("start/your-workers.md", "for up to {} s.", r.constant(programsDir+"lease.go", "defaultOverlap")),
		states("start/your-protocol.md", "loses {} % of the messages", scenarios.LAN().Loss),

		states(maelstromPage, "| {} seconds after the last fault",
			r.constant(maelstromDir+"cluster/ending.go", "recoveryTime")),
		states(maelstromPage, "makes up to {} runs", r.constant(programsDir+"maelstrom/maelstrom.go", "maxSeeds")),
		states(maelstromPage, "may have up to {} MiB", r.constant(maelstromDir+"protocol/reader.go", "MaxLine")),
	}
}

func statementsOfGuides(r sourceReader) []statement {
	filmEvents := r.constant("scenarios/tool/lesson/watch.go", "maxEvents")
	enoughIdle := r.constant("scenarios/internal/cases/experiment/effect.go", "EnoughMisses").(int64)
	const availability = "guides/availability.md"
	election := r.constant(harnessDir+"host.go", "defaultElection").(int64)
	bounds := checker.Timing{Election: time.Duration(election)}.Bounds()
	stuckAfter := r.constant(harnessDir+"check_convergence.go", "stuckAfter").(int64)
	return []statement{
		states(availability, "the deadline ({} s by default)", stuckAfter*int64(bounds.Leader)),
		states(availability, "need more than {} s after a restart", bounds.Leader),
		states(availability, "expects up to {} % of", checker.DefaultBaseline),
		states(availability, "allow {} % of the runs", checker.DefaultBaseline),
		states(availability, "election timeouts of up to {} s,", election),
		states(availability, "clusters of up to {} servers", checker.MaxServers),
		// The search is bounded by its steps. The comment on that bound derives the number of servers from it.
		states(availability, "With more than {} servers",
			r.literal("checker/availability_quorum.go", "exhaustive for up to … servers")),

		states("guides/cases.md", "up to {} times with other seeds",
			r.constant(internalDir+"failure/regression/variants.go", "smallVariants")),
		states("guides/properties.md", "fuzz test runs the seeds 1 to {},",
			r.constant("scenarios/rapidtest/fuzz.go", "corpusSeeds")),
		states("reference/steps.md", "gives up after {} s",
			r.constant("scenarios/internal/cases/experiment/wait.go", "Patience")),
		states("reference/steps.md", "no effect in {} or more steps", enoughIdle),
		states("guides/upgrading.md", "had no effect {} times", enoughIdle),
		states("reference/steps.md", "may take {} minutes",
			r.constant(internalDir+"cases/experiment/script.go", "MaxLength")),
		states("guides/reports.md", "with up to {} servers", r.constant("scenarios/tool/lesson/lesson.go",
			"maxServers")),
		states("reference/experiments.md", "at most {} rows", r.constant(commandDir+"experiment_rows.go", "maxRows")),
		states("reference/experiments.md", "may have {} bytes, and lists may be nested {} deep",
			r.constant("sim/threshold/parse.go", "MaxBytes"), r.constant("sim/threshold/parse.go", "MaxDepth")),
		states("reference/experiments.md", "a run may have at most {} servers",
			r.constant("sim/threshold/parse.go", "MaxServers")),
		states("reference/states.md", "at most {} ahead", r.constant(internalDir+"cases/declared/state.go", "MaxLead")),
		states("reference/states.md", "may have {} entries, a write {} bytes, and a term may be at most {}. An",
			r.constant(internalDir+"cases/declared/state.go", "MaxEntries"),
			r.constant(internalDir+"cases/declared/state.go", "MaxWriteBytes"),
			r.constant(internalDir+"cases/declared/state.go", "MaxTerm")),
		states("reference/experiments.md", "may have {} runs",
			r.constant(internalDir+"faults/ranges/plan.go", "MaxRuns")),
		states("guides/reports.md", "a value of {} or more characters",
			r.literal(internalDir+"failure/explain/value.go", "len(op.Value) >= … &&")),
		states("guides/reports.md", "up to {} steps", r.constant(internalDir+"failure/explain/choice.go", "maxSteps")),
		states("tour/6-teaching.md", "at most {} servers, and lasts at most {} simulated",
			r.constant("scenarios/tool/lesson/lesson.go", "maxServers"),
			r.constant("scenarios/tool/lesson/lesson.go", "maxSeconds")),
		states("tour/6-teaching.md", "A film can have {} events", filmEvents),
		states("guides/upgrading.md", "a run with more than {} events", filmEvents),
	}
}

func statementsOfHunts(r sourceReader) []statement {
	const hunts, timescale = "guides/hunts.md", internalDir + "faults/timescale/timescale.go"
	failover := r.constant(timescale, "baseFailover").(int64)
	scales := r.list(timescale, "factors = []int{…}")
	return []statement{
		states(defaultsPage, "most scenarios have {} servers, or {} if",
			r.constant(internalDir+"plans/situations/situations.go", "defaultServers"),
			r.literal(programsDir+"cluster.go", "b.sizes = []int{…}")),
		states(defaultsPage, "replaces its leader within {} s.", failover),
		states(defaultsPage, "*time scale* of {}, {}, {} or {}.", scales...),
		states(hunts, "If {} runs or more have", r.constant(internalDir+"hunt/huntreport/result.go", "runsForMarks")),
		states(hunts, "so they need {} runs", r.constant(internalDir+"hunt/huntreport/result.go", "runsForOwnMarks")),
		states(hunts, "about one run in {}.", r.constant(internalDir+"hunt/repeat.go", "repeatEvery")),

		states("reference/machines.md", "deadlines by {}, {}, {} or {},", scales...),
	}
}

func statementsOfReference(r sourceReader) []statement {
	const hosting, violations = "reference/machines.md", rulesText
	const cache, maelstromServer = "scenarios/tool/cachedir/cachedir.go", maelstromDir + "cluster/server.go"
	const incidents = internalDir + "builtin/raftkv/incidents.go"
	const script = internalDir + "cases/experiment/script.go"
	return []statement{
		states(operationsPage, "recover {} s after the last fault, which must end within {} minutes",
			r.constant(script, "RecoverAfter"), r.constant(script, "MaxLength")),
		states(operationsPage, "The default is {} ms, and etcd's",
			r.constant(internalDir+"builtin/raftkv/system.go", "raftElectionMin")),
		states(operationsPage, "a weight, which is {} by default",
			r.literal(internalDir+"builtin/tuning/members.go", `+= ":w…"`)),
		states(operationsPage, "heartbeats, by default {} ms",
			r.constant(internalDir+"builtin/raftkv/system.go", "raftHeartbeat")),
		states(operationsPage, "The default is {} ms, and ZooKeeper's",
			r.constant(internalDir+"builtin/zabzk/system.go", "zabTick")),
		states(operationsPage, "can have up to {} servers",
			r.constant(harnessDir+"experiment.go", "maxBuiltInServers")),

		states(commandPage, "one event. The default is {} s,",
			r.constant("scenarios/tool/inflight/hang.go", "defaultHangLimit")),
		states(commandPage, "after {} days, or when the cache exceeds {} GiB",
			r.constant(cache, "maxUnused"), r.constant(cache, "maxCacheSize")),
		states("guides/debugging.md", "older than {} days, and the oldest ones beyond {} MiB",
			r.constant(cache, "maxUnused"), r.constant("scenarios/tool/cachedir/temp.go", "maxTempSize")),

		states(hosting, "keys (at most {})", r.constant(harnessDir+"kv.go", "maxKVKeys")),

		states(violations, "from at most {} terms", r.constant(incidents, "maxReigns")),
		states(violations, "more than {} seconds without answering", r.constant(incidents, "maxStandstill")),
		states(violations, "for more than {} s;", r.constant(programsDir+"lease.go", "defaultOverlap")),
		states(violations, "form their cluster within {} s,", r.constant(programsDir+"formation.go", "defaultWithin")),
		states(violations, "be ready within {} s.", r.constant(programsDir+"dependency.go", "defaultDependencyWithin")),
		states(violations, "init_ok within {} s.", r.constant(maelstromServer, "initTimeout")),
		states(violations, "topology_ok within {} s.", r.constant(maelstromServer, "topologyTimeout")),
		states(violations, "succeed again within {} s ", r.constant(maelstromDir+"cluster/ending.go", "recoveryTime")),
		states("reference/faults.md", "add up to {} days", r.constant("nemesis/clock.go", "maxClockMoves")),
	}
}

func statementsOfPrograms(r sourceReader) []statement {
	const page = "reference/programs.md"
	lags := r.list(nodeDir+"process.go", "return []time.Duration{…}")
	return []statement{
		states(page, "more than {} s to exit", r.constant(programsDir+"restarts.go", "defaultStopsWithin")),
		states(page, "kills it {} s later", r.constant(internalDir+"faults/classify/stops.go", "GracePeriod")),
		states(page, "reaches a server within {} s", r.constant(programsDir+"formation.go", "defaultWithin")),
		states("guides/upgrading.md", "accepts a client within {} s",
			r.constant(programsDir+"formation.go", "defaultWithin")),
		states(defaultsPage, "If no write succeeds for {} s",
			r.constant(internalDir+"plans/usual/scale.go", "longestFailover")),
		states(page, "reserves the first {} s ", r.constant(programsDir+"formation.go", "defaultWithin")),
		states(hostPage, "each server is {} ms ahead", r.constant(nodeDir+"offset.go", "spreadStep")),
		states(hostPage, "delays goroutines by up to {} ms", lags[len(lags)-1]),
		states(page, "use more than {} GiB of memory", r.constant(programsDir+"program.go", "defaultMemory")),
		states(page, "log more than {} MiB", r.constant(programsDir+"program.go", "defaultLog")),
		states(page, "more than {} CPU seconds", r.constant(programsDir+"program.go", "defaultStep")),
		states(hostPage, "has at most {} servers", r.constant(programsDir+"cluster.go", "maxServers")),
	}
}

func statementsOfExtremes(r sourceReader) []statement {
	const slow, value = internalDir + "faults/extreme/slow.go", internalDir + "faults/extreme/value.go"
	return []statement{
		states(defaultsPage, "take up to {} s or {} s.", r.constant(slow, "SlowSync"), r.constant(slow, "slowerSync")),
		states(defaultsPage, "For {} s after each start", r.constant(slow, "startLength")),
		states(defaultsPage, "has {} KiB, {} KiB or {} MiB.", r.constant(value, "LeastSize"),
			r.constant(value, "mediumSize"), r.constant(value, "largestSize")),
		states("reference/programs.md", "or {} times its largest",
			r.constant(programsDir+"program.go", "loggedValues")),
	}
}

func statementsOfCosts(r sourceReader) []statement {
	const expense = internalDir + "observe/expense/"
	notice := r.constant(expense+"meter.go", "defaultNotice").(int64)
	runLimit := r.constant(programsDir+"cluster.go", "runLimit")
	return []statement{
		states(commandPage, "CPU time. The default is {} s,", notice),
		states(commandPage, "The default is {} minutes, but", runLimit),
		states(hostPage, "Once a run has used {} CPU seconds", notice),
		states(maelstromPage, "has {} such goroutines, or after {} CPU seconds",
			r.constant(maelstromDir+"cluster/cluster.go", "maxPollers"),
			r.constant(programsDir+"maelstrom/maelstrom.go", "leastSeconds").(int64)*int64(time.Second)),
	}
}

func statementsOfOtherPages(r sourceReader) []statement {
	const oracle, benchmark = "scenarios/internal/oracle/real/main.go", "scenarios/hosted/benchmark/main.go"
	return []statement{
		states("../scenarios/internal/oracle/README.md", "random sequences of {} operations",
			r.literal(oracle, `"steps", …, "the`)),
		states("../scenarios/internal/README.md", "gets {} hunts with different seeds, of at most {} CPU seconds",
			r.literal(benchmark, `"ranges", …, "the`), r.literal(benchmark, `"cpu", …, "the`)),
		states("../scenarios/hosted/etcd/README.md", "stand for {}, {} and {}.",
			r.literal("scenarios/hosted/etcd/etcd.go", `{"3.5": …,`),
			r.literal("scenarios/hosted/etcd/etcd.go", `, "3.6": …,`),
			r.literal("scenarios/hosted/etcd/etcd.go", `, "3.7": …}`)),
	}
}

// otherNumbers lists the phrases whose numbers are examples or counts, although their sentences seem to state a limit.
var otherNumbers = []statement{
	states("../scenarios/hosted/etcd/README.md", "on one, three or five servers"),
	states("../scenarios/hosted/hashicorpraft/README.md", "run on three or five servers"),
	states("contributing/testing.md", "takes more than ten minutes on two cores"),
	states("contributing/testing.md", "takes at most 15 minutes"),
	states("contributing/testing.md", "about one in 40 of the bugs"),
	states("reference/experiments.md", "They are within 1 % of the exact ones"),
	states("guides/quorums.md", "In the first two cases"),
	states("guides/quorums.md", "ZooKeeper waits for its sync limit of 10 s"),
	states("guides/quorums.md", "one round trip, and an election timeout of at least ten"),
	states("guides/quorums.md", "etcd's default of 1 s, this run has no leader for 1.7 s"),
	states(operationsPage, "etcd's is 1 s"),
	states(operationsPage, "ZooKeeper's sample has 2 s"),
	states("guides/hunts.md", "a snapshot every 10,000 entries"),
	states(hostPage, "network writes arrives in two parts"),
	states("reference/programs.md", "at least three workers, because some bugs involve three"),
	states(rulesText, "If two logs have"),
	states(rulesText, "If two servers have"),
	states(rulesText, "Two healthy servers must not"),
	states(rulesText, "Two workers must not"),
	states("start/your-protocol.md", "five servers, a dozen faults and more than a hundred operations"),
	states("start/your-workers.md", "allows two workers"),
	// The tests of the package replicated measure these leaps.
	states("start/your-state-machine.md", "an expiry of up to 30 years"),
	states("start/your-state-machine.md", "of a minute, the limit is 45 days, and with one of a second it is 25 hours"),
	states("guides/upgrading.md", "leaps by up to 30 years"),
	states("guides/upgrading.md", "time between two successful writes, and one that never ends"),
}
