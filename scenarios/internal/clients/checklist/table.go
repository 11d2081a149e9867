package checklist

import (
	"slices"
	"strings"

	"schism/nemesis"
	"schism/scenarios/internal/observe/lease"
	"schism/scenarios/internal/observe/raftrules"
)

// The names of the optional checks. Cases record them, so they never change. Most are named after their field.
const (
	StopsWithin = "Program.StopsWithin"
	NeverHalts  = "Program.NeverHalts"
	Goroutines  = "Limits.Goroutines"
	Exits       = "exits"
	Races       = "data-races"
	LocalRead   = "Cluster.LocalRead"
	LogLeads    = "Log.Leads"
	LogApplied  = "Log.Applied"
	LogState    = "Log.State"
	LogMembers  = "Log.Members"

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

// Row describes an optional check of schism.
type Row struct {
	// Name is recorded in cases, so it never changes.
	Name string
	// Noun replaces the name in sentences, if that is not the name of a field.
	Noun string
	// Reports lists the IDs of its violations, separated by spaces. One that ends in a colon is a prefix.
	Reports string
	// IsSole is set if no other check is likely to use these IDs, not even one of the user's.
	IsSole bool
	// Witness is the argument of [Log.Witness] that exercises the check, or "" if every run does.
	Witness string
	// Idle describes runs that lack the witness. It is "" for the patterns of logs, which hunts list as off instead.
	Idle string
	// IsWitnessOptional is set if the witness can be a consequence of the bug, so that a case must do without it.
	IsWitnessOptional bool
	// PartOf names the check that does the work of this one, which only supplies its view.
	PartOf string
}

var table = append([]Row{
	{Name: StopsWithin, Reports: "hang:shutdown", IsSole: true, Witness: StopsWithin,
		Idle: "no server with this bound has stopped after SIGTERM"},
	{Name: NeverHalts, Reports: "hang:silent", Noun: "the check for halts (no Program.MayHalt)"},
	{Name: Goroutines, Reports: "limit:goroutines", IsSole: true},
	{Name: Exits, Reports: "exit:", Noun: "the check for exits (no Program.MayExit)"},
	{Name: Races, Reports: "data-race:", IsSole: true, Noun: "the race detector"},
	{Name: LocalRead, Reports: "convergence", Witness: LocalReads, Idle: "no run has compared the servers"},
	{Name: LogLeads, Reports: "one-leader-per-reign", Witness: LogLeads, PartOf: Leaders},
	{Name: LogApplied, Reports: "agreement apply-order decision-lost", Witness: LogApplied, PartOf: Decisions},
	{Name: LogState, Reports: "state-divergence", Witness: LogState, PartOf: Decisions},
	{Name: LogMembers, Reports: "membership-divergence", IsSole: true, Witness: LogMembers},

	{Name: LeaseActs, Reports: lease.TwoHolders + " " + lease.NotHolder, Witness: lease.MarkActs},
	{Name: LeaseAccepted, Reports: "fencing", Witness: lease.MarkAccepted, Idle: "no write has been accepted"},
	{Name: LeaseDone, Reports: lease.DoneTwice, Witness: lease.MarkDone, Idle: "no item has been done"},
	{Name: LeaseDue, Reports: lease.NeverDone, IsSole: true, Witness: lease.MarkDue, Idle: "no item has been due"},
	{Name: LeaseTakeover, Reports: lease.NoTakeover + " " + lease.NeverDone, IsSole: true},

	{Name: FinalReads, Reports: "convergence", Noun: "the final reads (no System.SafetyOnly or Scenario.Whole)"},
	{Name: Recovery, Reports: "liveness-leader liveness-answer liveness-converge liveness-reigns liveness-down",
		IsSole: true, Noun: "the check of the recovery (no System.SafetyOnly)"},
	{Name: Reigns, Reports: "liveness-reigns", IsSole: true},
	{Name: MayBeDown, Reports: "liveness-write", IsSole: true, Witness: nemesis.MarkTurn,
		Idle: "no run has taken servers down in turn"},
	{Name: ServiceLeader, Reports: "service-leader", IsSole: true, Witness: "service-leader",
		Idle: "no deadline for a leader has applied"},
	{Name: ServiceAnswer, Reports: "service-answer", IsSole: true, Witness: "service-answer",
		Idle: "no deadline for an answer has applied"},
	{Name: ServiceLag, Reports: "service-lag", IsSole: true, Witness: "service-lag",
		Idle: "no deadline for a follower has applied"},
	{Name: SteadyLeader, Reports: "service-steady", IsSole: true, Noun: "an Availability without Moves"},
	{Name: UniquePositions, Reports: "position-repeated", Witness: "position-repeated",
		Idle: "no position has been judged"},

	{Name: Leaders, Reports: "one-leader-per-reign reign-regress", Noun: "a server that shows its role"},
	{Name: Replica, Reports: "dual-commit dual-serve commit-without-quorum ack-without-quorum lost-ack double-vote " +
		"vote-forgotten committed-truncated commit-regress applied-uncommitted state-divergence log-matching " +
		"minority-ack elected-without-quorum leader-incomplete served-without-quorum liveness-converge"},
	{Name: Decisions, Reports: "agreement apply-order ack-undecided decision-lost state-divergence"},
	{Name: AllDecisions, Reports: "apply-order decision-lost convergence", Noun: "the check for missing entries"},
	{Name: EventualState, Reports: "convergence update-lost"},
	{Name: ReadYourWrites, Reports: "read-your-writes", Witness: "read-your-writes", Idle: "no read has been judged"},
	{Name: MonotonicReads, Reports: "monotonic-reads", Witness: "monotonic-reads", Idle: "no read has been judged"},

	{Name: WrappedJudge, Noun: "the test's own ServiceOf.Judge"},
}, ruleRows()...)

// Define adds the row of a check that is described in its own file, and returns its name. It may only be called to
// initialize a variable of a package, so that all runs see the same table.
func Define(r Row) string {
	table = append(table, r)
	return r.Name
}

// ruleRows returns a row for each of Raft's rules. The name of such a check is the ID of its rule.
func ruleRows() (rows []Row) {
	for _, rule := range raftrules.Rules {
		rows = append(rows, Row{Name: rule.ID, Reports: rule.ID, IsSole: true, Noun: "the rule " + rule.ID})
	}
	return rows
}

// rowOf returns the row of a check, or an empty one if the table has none.
func rowOf(name string) *Row {
	for i := range table {
		if table[i].Name == name {
			return &table[i]
		}
	}
	return &noRow
}

var noRow Row

func (r *Row) canReport(id string) bool { return isAmong(id, r.Reports) }

// isAlwaysChecked reports whether every run can have a violation, whatever its test declares.
func isAlwaysChecked(id string) bool {
	return isAmong(id, "panic: exit: fatal: assertion: hang: limit: unsupported: livelock not-ready")
}

// isAmong reports whether a list in the form of Row.Reports has an ID.
func isAmong(id, list string) bool {
	return slices.ContainsFunc(strings.Fields(list), func(word string) bool {
		return id == word || (strings.HasSuffix(word, ":") && strings.HasPrefix(id, word))
	})
}
