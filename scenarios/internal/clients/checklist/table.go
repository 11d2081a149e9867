package checklist

import (
	"slices"
	"strings"

	"schism/nemesis"
	"schism/scenarios/internal/observe/lease"
	"schism/scenarios/internal/observe/overlap"
	"schism/scenarios/internal/observe/raftrules"
)

// The names of the optional checks. Cases record them, so they never change. Most are named after their field.
const (
	StopsWithin   = "Program.StopsWithin"
	NeverHalts    = "Program.NeverHalts"
	Goroutines    = "Limits.Goroutines"
	Exits         = "exits"
	Races         = "data-races"
	LeaderOverlap = "Cluster.LeaderOverlap"
	LocalRead     = "Cluster.LocalRead"
	LogLeads      = "Log.Leads"
	LogApplied    = "Log.Applied"
	LogState      = "Log.State"
	LogMembers    = "Log.Members"

	LeaseActs     = "Lease.Acts"
	LeaseAccepted = "Lease.Accepted"
	LeaseDone     = "Lease.Done"
	LeaseDue      = "Lease.Due"
	LeaseTakeover = "Lease.Takeover"

	FinalReads      = "final-reads"
	Recovery        = "recovery"
	Reigns          = "Bounds.Reigns"
	MayBeDown       = "Availability.MayBeDown"
	ServiceLeader   = "Availability.Leader"
	ServiceAnswer   = "Availability.Answer"
	ServiceLag      = "Availability.Lag"
	SteadyLeader    = "steady-leader"
	UniquePositions = "Workload.UniquePositions"

	Leaders        = "sim.Leader"
	Replica        = "System.Replica"
	Decisions      = "System.Decisions"
	AllDecisions   = "all-decisions"
	EventualState  = "Eventual.State"
	ReadYourWrites = "Eventual.ReadYourWrites"
	MonotonicReads = "Eventual.MonotonicReads"
)

// The names of the user's own checks, which can report any violation.
const (
	Observers    = "System.Observers"
	Conformance  = "System.Conformance"
	Judge        = "System.Judge"
	ServiceJudge = "ServiceOf.Judge"
	// WrappedJudge is a ServiceOf.Judge that takes the place of the judge of a built-in workload.
	WrappedJudge = "wrapped-judge"
)

// LocalReads is the title of the report of Cluster.LocalRead, which is its witness.
const LocalReads = "local reads"

const levelPrefix = "Workload.Level="

// Level returns the name of the check with which a built-in workload judges a level.
func Level(level string) string { return levelPrefix + level }

func isLevel(name string) bool { return strings.HasPrefix(name, levelPrefix) }

func isJudge(name string) bool { return name == Judge || name == ServiceJudge || name == WrappedJudge }

// row describes an optional check of schism.
type row struct {
	name string
	// noun replaces the name in sentences, if that is not the name of a field.
	noun string
	// reports lists the IDs of its violations, separated by spaces. One that ends in a colon is a prefix.
	reports string
	// isSole is set if no other check is likely to use these IDs, not even one of the user's.
	isSole bool
	// witness is the argument of [Log.Witness] that exercises the check, or "" if every run does.
	witness string
	// idle describes runs that lack the witness. It is "" for the patterns of logs, which hunts list as off instead.
	idle string
	// isWitnessOptional is set if the witness can be a consequence of the bug, so that a case must do without it.
	isWitnessOptional bool
	// partOf names the check that does the work of this one, which only supplies its view.
	partOf string
}

var table = append([]row{
	{name: StopsWithin, reports: "hang:shutdown", isSole: true, witness: StopsWithin,
		idle: "no server with this bound has stopped after SIGTERM"},
	{name: NeverHalts, reports: "hang:silent", noun: "the check for halts (no Program.MayHalt)"},
	{name: Goroutines, reports: "limit:goroutines", isSole: true},
	{name: Exits, reports: "exit:", noun: "the check for exits (no Program.MayExit)"},
	{name: Races, reports: "data-race:", isSole: true, noun: "the race detector"},
	{name: LeaderOverlap, reports: overlap.ID, isSole: true, witness: LeaderOverlap, isWitnessOptional: true,
		idle: "no run has had a second leader"},
	{name: LocalRead, reports: "convergence", witness: LocalReads, idle: "no run has compared the servers"},
	{name: LogLeads, reports: "one-leader-per-reign", witness: LogLeads, partOf: Leaders},
	{name: LogApplied, reports: "agreement apply-order decision-lost", witness: LogApplied, partOf: Decisions},
	{name: LogState, reports: "state-divergence", witness: LogState, partOf: Decisions},
	{name: LogMembers, reports: "membership-divergence", isSole: true, witness: LogMembers},

	{name: LeaseActs, reports: lease.TwoHolders + " " + lease.NotHolder, witness: lease.MarkActs},
	{name: LeaseAccepted, reports: "fencing", witness: lease.MarkAccepted, idle: "no write has been accepted"},
	{name: LeaseDone, reports: lease.DoneTwice, witness: lease.MarkDone, idle: "no item has been done"},
	{name: LeaseDue, reports: lease.NeverDone, isSole: true, witness: lease.MarkDue, idle: "no item has been due"},
	{name: LeaseTakeover, reports: lease.NoTakeover + " " + lease.NeverDone, isSole: true},

	{name: FinalReads, reports: "convergence", noun: "the final reads (no System.SafetyOnly or Scenario.Whole)"},
	{name: Recovery, reports: "liveness-leader liveness-answer liveness-converge liveness-reigns liveness-down",
		isSole: true, noun: "the check of the recovery (no System.SafetyOnly)"},
	{name: Reigns, reports: "liveness-reigns", isSole: true},
	{name: MayBeDown, reports: "liveness-write", isSole: true, witness: nemesis.MarkTurn,
		idle: "no run has taken servers down in turn"},
	{name: ServiceLeader, reports: "service-leader", isSole: true, witness: "service-leader",
		idle: "no deadline for a leader has applied"},
	{name: ServiceAnswer, reports: "service-answer", isSole: true, witness: "service-answer",
		idle: "no deadline for an answer has applied"},
	{name: ServiceLag, reports: "service-lag", isSole: true, witness: "service-lag",
		idle: "no deadline for a follower has applied"},
	{name: SteadyLeader, reports: "service-steady", isSole: true, noun: "an Availability without Moves"},
	{name: UniquePositions, reports: "position-repeated", witness: "position-repeated",
		idle: "no position has been judged"},

	{name: Leaders, reports: "one-leader-per-reign reign-regress", noun: "a server that shows its role"},
	{name: Replica, reports: "dual-commit dual-serve commit-without-quorum ack-without-quorum lost-ack double-vote " +
		"vote-forgotten committed-truncated commit-regress applied-uncommitted state-divergence log-matching " +
		"minority-ack elected-without-quorum leader-incomplete served-without-quorum liveness-converge"},
	{name: Decisions, reports: "agreement apply-order ack-undecided decision-lost state-divergence"},
	{name: AllDecisions, reports: "apply-order decision-lost convergence", noun: "the check for missing entries"},
	{name: EventualState, reports: "convergence update-lost"},
	{name: ReadYourWrites, reports: "read-your-writes", witness: "read-your-writes", idle: "no read has been judged"},
	{name: MonotonicReads, reports: "monotonic-reads", witness: "monotonic-reads", idle: "no read has been judged"},

	{name: WrappedJudge, noun: "the test's own ServiceOf.Judge"},
}, ruleRows()...)

// ruleRows returns a row for each of Raft's rules. The name of such a check is the ID of its rule.
func ruleRows() (rows []row) {
	for _, rule := range raftrules.Rules {
		rows = append(rows, row{name: rule.ID, reports: rule.ID, isSole: true, noun: "the rule " + rule.ID})
	}
	return rows
}

// rowOf returns the row of a check, or an empty one if the table has none.
func rowOf(name string) *row {
	for i := range table {
		if table[i].name == name {
			return &table[i]
		}
	}
	return &noRow
}

var noRow row

func (r *row) canReport(id string) bool { return isAmong(id, r.reports) }

// isAlwaysChecked reports whether every run can have a violation, whatever its test declares.
func isAlwaysChecked(id string) bool {
	return isAmong(id, "panic: exit: fatal: assertion: hang: limit: unsupported: livelock not-ready")
}

// isAmong reports whether a list in the form of row.reports has an ID.
func isAmong(id, list string) bool {
	return slices.ContainsFunc(strings.Fields(list), func(word string) bool {
		return id == word || (strings.HasSuffix(word, ":") && strings.HasPrefix(id, word))
	})
}
