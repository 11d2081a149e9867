package harness

import (
	"slices"
	"time"

	"schism/checker"
	"schism/nemesis"
	"schism/sim"
)

// System is a system under test. Only Server is required, here or from Setup. Every other part is optional and adds
// checks, faults or explanations.
//
// Several runs take place at the same time, each on one goroutine. So state that changes must belong to a machine, or
// to one call of Setup. The results of the functions must depend on their arguments alone, not on the time, global
// random numbers or the order of a map.
type System struct {
	// Server returns the machine of the server id. It is called each time the server starts; the Start event brings the
	// contents of its disk. servers lists all servers, id included, and must not be changed. If the machine implements
	// [sim.Leader], faults can aim at the leader, and the story shows when it changes.
	Server func(id sim.NodeID, servers []sim.NodeID) sim.Machine
	// Service describes the clients: their operations, simpler operations for the shrinker, and a judge of the answers.
	// [KV] is a built-in one; make others with [ServiceOf] or [Clients]. If it is nil, Workload and Client are used.
	Service Service
	// Sizes lists the numbers of servers that a run can have, the usual one first. Nil means the number of the
	// scenario.
	Sizes []int
	// Assumes lists what the system relies on besides a quorum. scenarios.Usual leaves out the faults that take it
	// away. For instance, a lease relies on clocks that keep running: nemesis.TakesRunning.
	Assumes nemesis.Takes
	// Cost is the cost of one run, as a multiple of a typical run of step machines; 0 is 1. It reduces the
	// default numbers of seeds, of runs for shrinking, and of runs for a regression case. Set it here, not in Setup.
	Cost int
	// Build identifies the compiled code, if runs depend on it. Cases record it, and a replay that differs names both
	// builds. Set it here, not in Setup.
	Build string
	// Startup is the time that the servers have to form a cluster. The default client begins after it, and the times of
	// a scenario's Plan and HealAt count from its end. Cases have the times of the run, and move if it changes. Set it
	// here, not in Setup.
	Startup time.Duration
	// TimeScale stretches the default scenarios for a system with long timeouts. It multiplies the times of their
	// faults, the pauses and default timeouts of the clients of a [ServiceOf], and the default Bounds. It is 1, 2, 4 or
	// 8. With 0 it is measured from the time that a failover takes. Cases record it. It has no effect on scenarios of
	// your own. The measurement uses the default settings, so a much longer timeout in --set may need a larger scale.
	// Set it here, not in Setup.
	TimeScale int
	// Trial, if not nil, is called before a hunt of s. It can make a run to find mistakes in the test itself, which
	// the hunt would report as bugs of the system. An error ends the hunt. Set it here, not in Setup.
	Trial func(s *Scenario) (warnings []string, err error)
	// Setup, if not nil, is called before each run. The parts of the System that it returns replace those here for this
	// run; a part that is not set stays as it is here. Use it for settings that differ from run to run, for random
	// numbers, and for state that several parts share; see [Run]. Sizes, Assumes and Protocol are needed before a run
	// begins, so set them here.
	//
	// The built-in and the hosted systems, and whole programs, come with a Setup that drops none of your fields.
	// Observers, Conformance, Judge and Pending are added to its own. The deadlines that you set in Bounds and
	// Availability replace its own. With Server, Service, Workload or Client, a run is refused, and has no verdict.
	//
	// To run a built-in scenario with your own server code, write a Setup that calls the original one. Set Server and
	// HarmOnly in the System that it returns.
	Setup func(r *Run) System

	// Replica returns the log of a server for the checks, nil for a machine that has none. If Replica is nil, the
	// checks use machines that implement [checker.Replica] themselves. The log adds the checks of [checker.SplitBrain]
	// and of equal logs after the heal, the states "entry-uncommitted" and "entry-unapplied", and commits to the story.
	// Two rules:
	//
	//   - A log may begin after position 1: once a snapshot has replaced the entries 1 to 40, FirstPosition is 41.
	//   - CommittedPosition covers only entries that the server has written and that EntryAt returns. If a library has
	//     committed entry 9 but not handed it out yet, CommittedPosition is 8.
	//
	// The log must behave as those of Raft and ZAB do: [checker.Replica] lists the assumptions.
	Replica checker.Adapter
	// Decisions is the view for all other logs, such as that of Multi-Paxos: the values that each server has decided or
	// applied. It adds the checks of [checker.Agreement], and a run continues until all servers have all decisions.
	// Unless Replica is set too, the positions of Replies refer to these decisions.
	Decisions checker.Decisions
	// Contents returns the applied state of a server by key, so that a report can show where two states differ. Entry
	// returns the protocol's name for the entry at a position in the log, such as "2:1", and the operation in it. Only
	// reports call them.
	Contents func(m sim.Machine) map[string]string
	Entry    func(m sim.Machine, p checker.Position) (name, text string)
	// Eventual lists the guarantees of an eventually consistent system.
	Eventual Eventual
	// Replies returns the position in the log that belongs to the answer of an operation. The checks that no
	// acknowledged entry is lost or missed need it. Nil means [Reply].At of the default client.
	//
	// If a leader answers a read under its lease, set Leased in the result. Otherwise the check served-without-quorum
	// may report that read.
	Replies checker.Replies
	// Members is the membership at the start, if entries of the log can change it; see [checker.Reconfigurable]. Nil
	// means that a majority of all servers is a quorum. [checker.Quorums] declares other sizes.
	Members checker.Membership
	// Bounds are the longest times for a leader, an answer and equal logs once all faults are healed. A run lasts until
	// these are judged. A time of 0 has its default, which is for election timeouts of up to 1 s; [checker.Timing]
	// computes others. They are not checked for a system that has no Service, no view of its servers and no Bounds.
	// While any time has its default, so has a Baseline of 0: [checker.DefaultBaseline]. With all three times and no
	// Baseline, every miss is a violation.
	Bounds checker.Bounds
	// Availability is how fast the system serves while a quorum of its servers works, whatever happens to the others.
	// The zero value is for systems that may stop during faults. [checker.Timing.Availability] computes one for a
	// system that elects a leader. See docs/guides/availability.md.
	//
	// A copy of a built-in or hosted system keeps its Baseline as long as it keeps one of its deadlines, such as Lag.
	Availability checker.Availability
	// SafetyOnly leaves out the checks that the system comes back after the last fault. A run ends once its clients are
	// done.
	SafetyOnly bool
	// Protocol adds the names that the protocol uses to stories, faults and coverage.
	Protocol Protocol

	// Observers returns new checks for one run. They see each step before the checks of the harness.
	Observers func() []sim.Observer
	// Topics, if not nil, speeds up the checks by telling them what each step of a server has changed; see
	// [sim.Config].Topics. Since it keeps the last state of each server, it must belong to one run at a time.
	Topics func(*sim.StepInfo) sim.Topics
	// Conformance returns new checks for one run that report a broken rule of the protocol even if it does no harm in
	// that run. They see each step after the safety checks, beside [checker.SplitBrain.Conformance].
	Conformance func() []sim.Observer
	// HarmOnly leaves out all checks of conformance, so that a run shows the consequences of a known bug. A scenario
	// with Finds implies it.
	HarmOnly bool
	// Outside sets [Options].Outside for every run. Setup cannot set it. The two built-in scenarios split-brain have
	// it, but run as under Options.PastViolations.
	Outside bool
	// Timeline, if not nil, shortens the story of a run. Its result replaces Report.Moments, and the story omits the
	// statistics and all passed checks except linearizability. Setup cannot set it.
	Timeline func(r *Report) []TimelineEvent
	// Judge returns reports on the history of a finished run, the most important first. They come after those of
	// Service. budget bounds each search. [Run.End] returns the world at the end of the run.
	Judge func(history []sim.Op, budget checker.Budget) []checker.Report
	// Pending returns the reason why a run that is otherwise complete must go on, such as "a lease has not ended", or
	// "".
	Pending func(v sim.View) string

	// Workload and Client describe clients whose operations are plain text, without simpler forms for the shrinker.
	// Beside a Service, a run is refused, and has no verdict.
	//
	// Workload draws the operations of the client id, one on each line. A case has the same lines, and the shrinker
	// removes some of them. A line may begin with a pause, "20ms", which the shrinker makes shorter.
	Workload func(c sim.Chooser, id sim.NodeID) []string
	// Client returns the machine of the client id, which performs the operations. It records each by Effects.Invoke and
	// Effects.Return. If it has a method Done() bool, the run does not end before Done returns true.
	Client func(id sim.NodeID, servers []sim.NodeID, operations []string) sim.Machine
}

// Protocol has the names and the states of a protocol. Every part is optional.
type Protocol struct {
	// Reign is the protocol's name for the period of one leader, such as "term"; "" is "reign".
	Reign string
	// Marks has the text of the story for each mark of the machines that belongs there: for "log-truncated" it is
	// "removes entries that its leader does not have". If it is nil, explanations show the names of all
	// marks, and stories the decisions with which a server begins or ceases to lead; see [sim.Effects.Decide].
	//
	// If the machines record the mark "leader-elected" themselves, list it here or in MarkNames. The world then records
	// neither that mark nor "leader-stepped-down". Otherwise the first election may count twice.
	Marks map[string]string
	// Messages lists the kinds of the messages between servers; faults can drop, delay and repeat each kind.
	// Replication lists the kinds that carry log entries: a server that gets none of them can still vote.
	Messages, Replication []string
	// MarkNames lists all marks of the machines, and MessageKinds the kinds of all messages, also those of clients. A
	// schedule with another name is refused before the run. Nil means that there can be more names than the other parts
	// list: then only names with one typing error are refused, and a story shows the faults that met nothing. A * in a
	// name stands for any characters.
	MarkNames, MessageKinds []string
	// Lease is the duration of a lease, for faults that last a little longer; 0 means that there are no leases.
	Lease time.Duration
	// States are moments at which a fault can hit a server. Provocations are actions that a fault can cause in a
	// server.
	States       []State
	Provocations []Provocation
	// Goroutines is set if the servers are whole programs and not machines. Faults can then stall their goroutines.
	// Since runs of programs are slow, the field also selects other default plans, clients and ways to shrink.
	Goroutines bool
	// Deployment is set by package programs. It is exported for schism's own packages only.
	Deployment Deployment
	// WriteOutcome returns the outcome of a write that m, a message from a server to a client, reports: sim.OK,
	// sim.Failed for a refusal, and sim.Unknown for all other messages. With it the story shows the answers of each
	// side of a partition. It is not needed for the messages of type [Reply].
	WriteOutcome func(m sim.Message) sim.Outcome
	// WriteResult returns the result of a write, or the reason for its refusal, in plain words for the story: "it is
	// not the leader". It returns "" for other messages. Nil means the text of the message. Begin the text of an error
	// with "the result is ", so that stories prefer other writes.
	WriteResult func(m sim.Message) string
	// Notation explains the abbreviations in the texts of messages. Reports list those that they contain.
	Notation []Notation
}

// State is a named state of a server, such as "candidate".
type State struct {
	// Name is the name in fault schedules, as in "when candidate on n2". A state without a name counts for coverage
	// only.
	Name string
	// Situation is the column of the coverage report in which the state counts: [Own] is a column with the name of the
	// state, and 0 means none.
	Situation Situation
	// In reports whether the server with the machine m is in the state. It is called often, and must not change m.
	In func(m sim.Machine) bool
}

// Provocation is an action that a fault can cause in a server, such as "provoke n2 snapshot".
type Provocation struct {
	Name string
	// Message returns a message that makes the server id, whose machine is m, perform the action. from is the sender of
	// the message. A nil message means that the action is impossible now.
	Message func(id sim.NodeID, m sim.Machine) (from sim.NodeID, message sim.Message)
	// Mark is for a message that a server may ignore, as a learner does with TimeoutNow. If it is not "", the
	// provocation has had an effect only if the server then reaches this mark.
	Mark string
}

// markOfObeying returns the Mark of the provocation that a fault names, or "".
func (p *Protocol) markOfObeying(fault sim.Action) string {
	if provoke, ok := fault.(nemesis.Provoke); ok {
		for _, provocation := range p.Provocations {
			if provocation.Name == provoke.What {
				return provocation.Mark
			}
		}
	}
	return ""
}

// Faults returns the configuration for [nemesis.Swarm] with the given kinds of faults. The faults happen from 1 s to 30
// s, and use the messages, states and provocations of the protocol.
func (p *Protocol) Faults(kinds []nemesis.Kind) nemesis.SwarmConfig {
	provocations := slices.DeleteFunc(p.provocationNames(), func(name string) bool {
		return name == p.Deployment.ScriptedProvocation
	})
	return nemesis.SwarmConfig{
		Start: time.Second, Until: 30 * time.Second, DriftPPM: 50_000, Kinds: kinds, Lease: p.Lease,
		MessageKinds: p.Messages, Replication: p.Replication,
		States: p.stateNames(), Provocations: provocations,
	}
}

// TakeSnapshot is the usual name of the provocation that makes a server save its state and shorten its log.
const TakeSnapshot = "snapshot"

// isWholeProgram reports whether the servers of y are whole programs and not machines.
func (y *System) isWholeProgram() bool { return y.Protocol.Goroutines }
