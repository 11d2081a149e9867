package harness

import (
	"time"

	"schism/checker"
	"schism/nemesis"
	"schism/scenarios/internal/cases/places"
	"schism/scenarios/internal/cases/quorums"
	"schism/scenarios/internal/cases/remark"
	"schism/scenarios/internal/clients/calls"
	"schism/scenarios/internal/clients/maintenance"
	"schism/scenarios/internal/clients/promise"
	"schism/scenarios/internal/faults/interruptions"
	"schism/scenarios/internal/observe/forced"
	"schism/scenarios/internal/observe/proofs"
	"schism/sim"
)

// This file connects runs with the dependencies of whole programs.

// Deployment holds the facts about a programs.Cluster that are needed before a run.
// It is exported for schism's own packages only.
type Deployment struct {
	// Dependencies lists the programs that the servers use. System.Server also returns their machines.
	Dependencies []Dependency
	// NoClients is set if the servers have no API.
	NoClients bool
	// Settle is the least Scenario.Settle with which the lease can be judged.
	Settle time.Duration
	// Workload describes the service of the clients if that is a built-in one.
	Workload *promise.Workload
	// Arguments describes the command lines of the servers, on one line. Cases record it.
	Arguments string
	// Fields, if not nil, lists the fields of the operations, for a Service that hides their type. Cases record it.
	Fields []string
	// Text, if not nil, returns the input of an operation as cases have it. Reports then print that text too.
	Text func(input any) string
	// IsStale, if not nil, reports whether an operation is a read that has missed an acknowledged write.
	IsStale func(history []sim.Op, read *sim.Op) bool
	// Sources connects cases with the source of the programs. It is nil without whole programs.
	Sources sources
	// Statements finds the lines at which the stalls of cases aim. It is nil without whole programs.
	Statements places.Program
	// Operator lists the operator's requests. Each run has extra clients that send them, after those of the scenario.
	Operator maintenance.Requests
	// FromFlags is set if the flags of a subcommand describe the whole test. Its user has no Go code in which to change
	// a System, so reports leave out such advice.
	FromFlags bool
	// IsBuiltIn is set for schism's own Raft and ZAB, also in a copy of their scenario. Reports give no advice on them.
	IsBuiltIn bool
	// RefusesSteady is set for a built-in system whose clients follow recipes, or whose limits suit only its own
	// workload. For example, no follower that gets snapshots in pieces of 24 bytes catches up with steady writes.
	RefusesSteady bool
	// ScriptedProvocation names one that only scripts use, and no plan draws.
	ScriptedProvocation string
	// isForExperiments is set by ForExperiments.
	isForExperiments bool
	// IsReplicated is set by package replicated, whose checks of the logs find each lost write, even without a read.
	IsReplicated bool
	// DamagedFiles lists the files that scenarios.DamagedFiles was given. A hunt that finds none has no verdict.
	DamagedFiles []string
	// AssumesMajorities is set for a built-in scenario that takes other quorums only together with a user's faults.
	AssumesMajorities bool
	// ShowGap, if not nil, returns the faults that demonstrate a user's unsafe quorums, in the place of Plan.
	// GapDoc describes both.
	ShowGap func(gap quorums.Gap, servers int) nemesis.Schedule
	GapDoc  string
	// MembershipOf, if not nil, reads a value of the setting members. It returns nil for the default, or for an error.
	MembershipOf func(value string, servers []sim.NodeID) checker.Membership
	// PastViolations makes System.Outside mean Options.PastViolations.
	PastViolations bool
	// Needs, if not nil, returns the checks that an operation needs besides those of the scenario; see [NeedsOf].
	Needs func(operation string) calls.Needs
	// seatFor, if not nil, returns the seat of the clients whose operations have the type of input, or nil.
	seatFor func(input any) calls.Seat
	// Forced is nil unless the servers can restart with another member list.
	Forced forced.Protocol
	// Timing names the settings that only decide the order of events.
	Timing interruptions.Settings
	// Settings holds the entries of Cluster.Settings that the test has defined itself.
	Settings map[string][]string
	// Stated names all entries of Cluster.Settings, also those for the settings of the host.
	Stated []string
	// FirstValues holds schism's first value for each setting of the host that runs draw. Saved cases omit these.
	FirstValues []Setting
	// HasSnapshots is set if the source of a server shows signs of snapshots. It only decides about advice, and is
	// exported for schism's own packages only.
	HasSnapshots bool
	// Caveats lists the ways in which the Cluster lets lost writes pass, for the sentence of the verdict.
	Caveats []string
	// Unproven, if not nil, returns the checks for which System.Trial could not tell whether they can fail.
	Unproven func() []remark.Remark
	// Epilogue is the time that the clients may need after their last operation, to compare the servers.
	Epilogue time.Duration
	// StopsWithin is the longest time that a server may take to exit after SIGTERM, or 0 if none must exit.
	StopsWithin time.Duration
	// LeaderOverlap is that of the Cluster.
	LeaderOverlap time.Duration
	// Proofs, if not nil, remembers the results of reruns. It is exported for schism's own packages only.
	Proofs *proofs.Memory
}

// Dependency is a program that the servers use. Faults lists the assumptions that plans may take from its nodes.
// It is exported for schism's own packages only.
type Dependency struct {
	Nodes  []sim.NodeID
	Faults nemesis.Takes
}

// Nodes returns the nodes of all dependencies, in order.
func (d *Deployment) Nodes() (nodes []sim.NodeID) {
	for _, dependency := range d.Dependencies {
		nodes = append(nodes, dependency.Nodes...)
	}
	return nodes
}

// requests returns the operator's requests for the runs of s.
func (s *Scenario) requests() maintenance.Requests {
	return s.System.Protocol.Deployment.Operator.AtScale(s.factor())
}

// Shown returns the input of an operation as reports print it. It is exported for schism's own packages only.
func (d *Deployment) Shown(input any) any {
	if d.Text == nil {
		return input
	}
	return d.Text(input)
}
