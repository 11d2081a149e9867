package scenarios

import (
	"fmt"

	"schism/checker"
	"schism/scenarios/harness"
	"schism/sim"
)

// Livelock is the ID of the violation of a run that has a million events or more without progress: little virtual time
// passes, and no client gets an answer any more.
const Livelock = harness.Livelock

// Case is one run as data: everything that determines the run besides the code, and the result that it must have.
// Case.Text prints a case, and ParseCase reads it back.
//
// The seed has a separate stream of random numbers for each kind of decision, and for each node or link. If a change of
// the code draws more numbers of one kind, all others stay the same, and most cases remain valid.
//
// Tests mostly call the methods Run, Settle, Text and Explain. This command shows all fields and methods:
//
//	go doc schism/scenarios/harness.Case
type Case = harness.Case

// Clean is the value of Case.Expect for a run without a violation.
const Clean = harness.Clean

// NotDeterministic is the ID of the finding that a run differs from its repetition.
const NotDeterministic = harness.NotDeterministic

// CaseOf runs s with the given seed and returns the run as a case, which expects the result of that run. It returns an
// error if the run has no verdict.
func CaseOf(s *Scenario, seed uint64) (*Case, error) { return harness.CaseOf(s, seed) }

// DrawCase returns a case whose schedule and workload are drawn from c, such as the source of a property test. The seed
// decides everything else. The case was not run yet, so it has no expected result; Case.Settle adds it.
func DrawCase(s *Scenario, seed uint64, c sim.Chooser) *Case { return harness.DrawCase(s, seed, c) }

// Marks about leaders and partitions, which the harness records for every system.
const (
	// MarkTwoLeaders: two running servers believed at the same time that they lead, in different reigns.
	MarkTwoLeaders = harness.MarkTwoLeaders
	// MarkMinorityRefused: a server that is cut off from every quorum refused a write.
	MarkMinorityRefused = harness.MarkMinorityRefused
	// MarkMajorityAcked: while some servers were cut off, a server with a quorum acknowledged a write.
	MarkMajorityAcked = harness.MarkMajorityAcked
)

// Service describes the clients of a system. Use a [ServiceOf] for the types of your operations, or [Clients] if the
// clients are machines of your own.
type Service = harness.Service

// KVOp is an operation of [KV]: "put x 1.2" or "get x". A server answers a get with the value as a string, or with ""
// if the key has none. The answer to a put is ignored.
type KVOp = harness.KVOp

// KV returns a built-in service: clients put and get the values of keys, and the answers must be linearizable. keys is
// the number of keys, from 1 to 26; KV panics if it is out of this range. All written values differ, so the judge needs
// no search and always reaches a verdict.
func KV(keys int) ServiceOf[KVOp, string] { return harness.KV(keys) }

// Report is the result of a run, with its verdict. It embeds the result of the simulation: the history, the marks, the
// digest and others.
//
// Tests mostly call the methods ID, Failure, Story and WriteHistory. This command shows all fields and methods:
//
//	go doc schism/scenarios/harness.Report
type Report = harness.Report

// Options control how a run is made and what its report contains. They do not change the events of the run, with one
// exception: a run without checks lasts as long as its scenario allows.
//
// See [harness.Options] for its fields.
type Options = harness.Options

// Runner makes runs of one scenario, one after the other, and uses their memory again: the inputs and outputs of the
// operations in a report are valid only until the next run. A Runner is for one goroutine at a time.
type Runner = harness.Runner

// NewRunner returns a runner for s.
func NewRunner(s *Scenario) *Runner { return harness.NewRunner(s) }

// Scenario is a system with its workload, a plan of faults, and the results that are expected.
//
// These are the fields of [harness.Scenario]:
//
//	identity      Name, Doc
//	nodes         Servers, Clients, System
//	faults        Plan, HealAt, Budget, Swarm, DuringStartup
//	environment   Network, Disk
//	load          Pace, Busy
//	length        Settle, Whole
//	expectations  Want, Finds, Known
//	hunts         Weight
//
// The method Run makes the run of a seed. WithServers, WithFaults, WithSetting and WithProperty return changed copies.
// This command shows all fields and methods:
//
//	go doc schism/scenarios/harness.Scenario
type Scenario = harness.Scenario

// Seeds is a range of seeds with both ends included, or every Step-th seed of that range.
//
//  1. First ≤ Last, or the range is empty.
//  2. Last - First < 2^40.
type Seeds = harness.Seeds

// ParseSeeds reads a range such as "1-500", a single seed such as "7", or every fourth seed of a range, "1-500/4".
func ParseSeeds(s string) (Seeds, error) { return harness.ParseSeeds(s) }

// Linearizable returns a function for [ServiceOf].Judge that requires all answers to be linearizable with respect to
// spec.
func Linearizable[S, I, O any](spec *checker.Spec[S, I, O]) func([]sim.Op, checker.Budget) []checker.Report {
	return harness.Linearizable[S, I, O](spec)
}

// Run is the current run, for System.Setup and the functions that it returns. The exported fields are set before Setup
// is called, and do not change during the run.
//
// See [harness.Run] for its fields and methods.
type Run = harness.Run

// NewRun returns a run of s without faults, for tests that call System.Setup themselves. The seed decides the settings.
func NewRun(s *Scenario, seed uint64) *Run { return harness.NewRun(s, seed) }

// Setting is the value of one setting of a system in a run or a case.
type Setting = harness.Setting

// Settable has the types that a setting can have.
type Settable = harness.Settable

// Pick returns the value of a setting for the run r. It draws one of usual and others, all with the same probability.
// Call it in System.Setup:
//
//	election := scenarios.Pick(r, "election", 300*time.Millisecond, 50*time.Millisecond, 2*time.Second)
//
// Stories print the setting. Cases have it under its name, which must not contain spaces, so that you can edit the
// value. The shrinker tries the usual value first. Without others, Pick returns the usual value, unless a case has a
// different one; for such a setting the shrinker tries small numbers.
//
// If a case has a value that is not of type T, Pick panics, and the harness reports an error of the case.
//
// Each call of Pick in a run has its own stream of random numbers, by the number of the call. So add new settings after
// the existing ones, and call Pick for every setting in every run, whatever the values of the others are.
func Pick[T Settable](r *Run, name string, usual T, others ...T) T {
	return harness.Pick[T](r, name, usual, others...)
}

// SnapshotEvery is the name of a predefined setting: the number of log entries between two snapshots of a server. Cases
// have a line of its own for it, and the shrinker tries small numbers.
const SnapshotEvery = harness.SnapshotEvery

// TakeSnapshot is the usual name of the [Provocation] that makes a server save its state and shorten its log.
const TakeSnapshot = harness.TakeSnapshot

// ErrClean is the error of Shrink and Explain for a case without a violation.
var ErrClean = harness.ErrClean

// The situations that a [State] can stand for. A server that is down is in none of them.
const (
	// Election: a server is a candidate, or looks for a leader.
	Election = harness.Election
	// Reconfiguration: the membership is joint, or a change of it is not in force on all servers that have received it.
	Reconfiguration = harness.Reconfiguration
	// Snapshot: a snapshot is being saved, sent or received.
	Snapshot = harness.Snapshot
	// Own: none of the above. The state gets a column of its own in the coverage report, with its name.
	Own = harness.Own
)

// System is a system under test. Only Server is required, here or from Setup. Every other part is optional and adds
// checks, faults or explanations.
//
// Several runs take place at the same time, each on one goroutine. So state that changes must belong to a machine, or
// to one call of Setup. The results of the functions must depend on their arguments alone, not on the time, global
// random numbers or the order of a map.
//
// [harness.System] documents its fields:
//
//	servers              Server, Sizes, Startup, TimeScale, Setup
//	clients              Service, or Workload and Client
//	promises             Assumes, Bounds, Availability, SafetyOnly, Eventual
//	views of a server    Replica, Decisions, Members, Replies, Contents, Entry
//	further checks       Judge, Observers, Conformance, Pending, Topics, HarmOnly, Outside
//	stories and hunts    Protocol, Timeline, Trial, Cost, Build
type System = harness.System

// Protocol has the names and the states of a protocol. Every part is optional.
//
// See [harness.Protocol] for its fields and methods.
type Protocol = harness.Protocol

// State is a named state of a server, such as "candidate".
//
// See [harness.State] for its fields.
type State = harness.State

// Provocation is an action that a fault can cause in a server, such as "provoke n2 snapshot".
//
// See [harness.Provocation] for its fields.
type Provocation = harness.Provocation

// Workload has the operations of all clients as text, in order; the first element is for the client c1. A client that
// plays a recipe has a single line instead: "recipe", or "recipe for 7 moves" if it stops early. The seed draws which
// recipe it is. A client without lines does nothing.
//
// The line of an operation begins with the pause before it, as in "20ms put x 1" or "0s get x". For a ServiceOf, the
// server that is asked first may follow the pause: "20ms n3 put x 1".
type Workload = harness.Workload

// ParseWorkload reads a workload that Workload.String has printed. It ignores empty lines and lines that begin with #.
// It does not parse the operations, which only the system can do. An error names the line, counted from 1.
//
// A line has the client, the pause and the operation: "c1 20ms put x 1".
func ParseWorkload(text string) (Workload, error) { return harness.ParseWorkload(text) }

// ServiceOf describes clients whose operations have the type I and whose answers have the type O; see
// [harness.ServiceOf] for its fields, and for an example.
type ServiceOf[I, O any] = harness.ServiceOf[I, O]

// Call is one operation of a client of a [ServiceOf], with the pause before it. It prints as "120ms n3 put x 1.2".
type Call[I any] = harness.Call[I]

// Request is the message that the default client sends to a server. Its methods Answer and Refuse return the reply.
type Request[I any] = harness.Request[I]

// Clients describes clients that are machines of your own; see [harness.Clients] for its fields.
type Clients[O fmt.Stringer, In, Out any] = harness.Clients[O, In, Out]

// Script is the work of one client of [Clients]: a list of operations, or a recipe.
type Script[O fmt.Stringer, In, Out any] = harness.Script[O, In, Out]

// Eventual lists the guarantees of an eventually consistent system: convergence, no lost updates, read-your-writes and
// monotonic reads. See [harness.Eventual] for its fields.
type Eventual = harness.Eventual

// The scopes of session guarantees.
const (
	// SameServer covers the operations of a client that one server has answered.
	SameServer = harness.SameServer
	// AnyServer covers all operations of a client.
	AnyServer = harness.AnyServer
)

// SetOp is an operation of [Set]: "add 1.2" or "read". A server answers a read with a []string of its elements, which
// it must not change afterwards, and an add with nil.
type SetOp = harness.SetOp

// Set returns a built-in service: clients add unique elements to a grow-only set and read all of it. Its judge requires
// only that a read returns elements that were added, each once. System.Eventual adds the guarantees of the system.
func Set() ServiceOf[SetOp, []string] { return harness.Set() }

// KnownFinding describes the violations of a bug that is not fixed yet, by their ID and by conditions such as
// Subkind and Marks that narrow it, with a Reason. See [harness.KnownFinding] for the fields, and [Table.WithKnown].
type KnownFinding = harness.KnownFinding
