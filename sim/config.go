package sim

import (
	"slices"
	"time"
)

// Config describes a run completely: together with the answers of Chooser it determines every event.
type Config struct {
	// Servers and Clients are the numbers of nodes.
	Servers, Clients int
	// Dependencies is the number of further nodes; see [Dependency]. They get their machines and links as servers do.
	Dependencies int
	// NewServer and NewClient make the machine of a node, at the start of each of its incarnations.
	NewServer, NewClient func(id NodeID) Machine
	// Chooser takes every decision that nothing else forces.
	Chooser Chooser
	// Peers are the links between servers; ClientLinks those with a client at either end.
	Peers, ClientLinks Link
	// Disk is how every disk behaves at the start.
	Disk DiskProfile
	// Clock returns how the clocks of a node start out; nil is perfect clocks.
	Clock func(id NodeID) ClockProfile
	// TaskMin and TaskMax bound how long a task that a machine queues for itself waits.
	TaskMin, TaskMax time.Duration
	// Faults are applied as their triggers say.
	Faults []Planned
	// AsWritten makes the faults of one instant happen in the order of Faults, and not in one that the chooser picks.
	// In a fault that undoes another, it also makes a role mean the server that was hit. In a repeated fault, a role
	// prefers another server; see [Control.Unaffected].
	AsWritten bool
	// NeedsProcess, if not nil, takes the order of the first starts and the faults at time 0 from the chooser. These
	// faults then precede the starts, until NeedsProcess returns true for the index of one in Faults. It needs
	// AsWritten, replaces StartAt, and is exported for schism's own packages only.
	NeedsProcess func(fault int) bool
	// WaitsFrom is the time from which marks and states count for the triggers that wait for them.
	WaitsFrom Time
	// StandIn, if not nil, returns the server that a fault takes for the leader while there is none, or 0.
	StandIn func(View) NodeID
	// LikelyLeader, if not nil, returns the server that a trigger takes for the leader while there is none, or 0.
	// Unlike StandIn, it must draw nothing. It is exported for schism's own packages only.
	LikelyLeader func(View) NodeID
	// Minority, if not nil, returns the servers that a fault at the minority hits; see [Control.Minority].
	Minority func(View) []NodeID
	// Voters, if not nil, returns the servers that roles such as follower prefer. It must be a function of the world.
	// It is exported for schism's own packages only.
	Voters func(View) []NodeID
	// Healed, if not 0, is the time at which all faults have ended and all nodes were restarted. The error of a faulty
	// disk can reach a process later, for example after a pause. If the process exits then, the world restarts it.
	Healed Time
	// ToleratedDriftPPM, if not 0, is the greatest drift of a clock, in either direction, that [View.Impaired] does not
	// report. Checks of liveness then also apply while clocks drift that much.
	ToleratedDriftPPM int32
	// Provoke, if not nil, returns a message that makes the server n do something that a fault names, and who is to
	// have sent it; false if there is none. It must be a function of the world and its arguments.
	Provoke func(v View, n NodeID, what string) (from NodeID, m Message, ok bool)
	// Operate, if not nil, is asked before Provoke. If a client performs the named action for the server n, it returns
	// the order for that client and true. It is for schism's own packages only.
	Operate func(v View, n NodeID, what string) (o Order, ok bool)
	// ServerFile, if not nil, is a file with File.Rewrite that each server has from its start. Such a server is meant
	// to survive a wipe as a new one, so [View.Replaced] counts that too. It is for schism's own packages only.
	ServerFile *File
	// Files holds the files that the servers n1, n2 and so on have before their first start, all durable. It may be
	// shorter than their number.
	Files [][]File
	// States, if not nil, returns the state of servers with the given name, or nil if there is none. It is called
	// before the run, for each trigger that waits for a state.
	States func(name string) State
	// Writes, if not nil, reports whether the input of an operation is a write, for [StateAcknowledged]. Without it,
	// every operation is one.
	Writes func(input any) bool
	// Observers see every step and end the run by returning an error.
	Observers []Observer
	// Topics, if not nil, is called after each step of a server, and returns those of the [Topics] from
	// TopicReplication on that the step has. Without it, each such step has them all. It must compare states, and not
	// rely on a server to announce its changes: the observers may not see a step whose topic it omits.
	Topics func(*StepInfo) Topics
	// Until, if not nil, is asked after every client operation that returns, every fault, and every 64th event;
	// true ends the run.
	Until func(View) bool
	// Limit ends the run at that time; it must be positive and at most MaxTime. MaxEvents ends it after that
	// many events; 0 is no bound.
	Limit     Time
	MaxEvents uint64
	// StartAt is the time at which the nodes start for the first time. Faults before that time precede their first
	// steps, whereas the chooser orders a fault and a start that have the same time.
	StartAt Time
	// KeepBeyondLimit keeps the events that are due after Limit, so that [World.Stabilize] can lift it. A greater Limit
	// is no substitute, since it can change which message a full queue drops.
	KeepBeyondLimit bool
	// Trace, if not nil, gets every event, with its effects and notes.
	Trace Tracer
	// Moments, if not nil, gets those of the run. It is exported for schism's own packages only.
	Moments *Moments
	// Checkpoint keeps the digest after every so many events; 0 is DefaultCheckpoint.
	Checkpoint int
	// NoDigest leaves the digest out, which makes a run a little faster.
	NoDigest bool
	// ExitOnPanic makes the panic of a machine end its process, as Effects.Exit does. Without it, the run ends.
	ExitOnPanic bool
	// CheckMessages digests every message when it is sent and again when it is delivered, and panics if somebody
	// changed it in between.
	CheckMessages bool
	// LeaderMarks records [MarkLeaderElected] and [MarkLeaderSteppedDown] for servers that implement [Leader]. Once a
	// machine has recorded one of these marks itself, the world leaves that mark to the machines.
	LeaderMarks bool
}

// MaxTime is the longest run: about two hours and a half of virtual time.
const MaxTime Time = 1<<43 - 1

// untilEvery is the number of events after which Config.Until is asked even if nothing has happened that it may wait
// for.
const untilEvery = 64

// DefaultCheckpoint is the number of events between the digests that a result keeps.
const DefaultCheckpoint = 1024

// Action is something that happens to a world: a fault or its end.
type Action interface {
	Apply(Faults)
	String() string
}

// Trigger says when a planned action happens: at the instant After, or, if Mark or State is not empty, After after the
// Nth passing of that mark, or the Nth time that a server comes into that state (0 and 1 both mean the first). At most
// one of them is not empty.
type Trigger struct {
	Mark string
	// State is one that the world or Config.States knows. On is the server, 0 for any: then those of all count.
	// It may also be [OnLeader] or [OnFollower].
	State string
	On    NodeID
	Nth   int
	After time.Duration
	// Since is the time of the run from which on the mark or the state counts.
	Since time.Duration
}

// Waits reports whether t waits for something, so that nobody knows when it comes.
func (t Trigger) Waits() bool { return t.Mark != "" || t.State != "" }

// Planned is an action with its trigger.
type Planned struct {
	When Trigger
	Do   Action
}

// Observer watches a run from outside, sees everything, and changes nothing. Invariants and the ghost state that
// they need live in observers.
type Observer interface {
	// Observe is called after every step of a machine, after every crash and after every fault. A non-nil error
	// ends the run with a violation.
	Observe(v View, s *StepInfo) error
}

// StepInfo is one event of a run as observers see it. It and everything in it belong to the world and are valid
// during Observe only.
type StepInfo struct {
	Seq  uint64
	At   Time
	Node NodeID
	// Machine is that of Node as the step has left it, to be read only; nil if no machine saw the event.
	Machine Machine
	// Event is what Node was stepped with; Crashed and Faulted events were seen by no machine.
	Event *Event
	// Effects is what the step asked for, not yet carried out.
	Effects []Effect
	// Action is the fault that has just been applied, and When its trigger, for Faulted.
	Action Action
	When   Trigger
}

// RefusesStart reports whether a machine that was started ends again at once, by Exit: it can do nothing with what its
// disk holds, and has no state that means anything.
func (s *StepInfo) RefusesStart() bool {
	return s.Event.Kind == Start && slices.ContainsFunc(s.Effects, func(f Effect) bool { return f.Kind == EffectExit })
}

// Stop says why a run ended.
type Stop uint8

// The reasons for which runs end.
const (
	// StopUntil means that Config.Until was satisfied.
	StopUntil Stop = iota + 1
	// StopQuiet means that no event was left.
	StopQuiet
	// StopLimit means that the time limit was reached.
	StopLimit
	// StopEvents means that MaxEvents was reached.
	StopEvents
	// StopViolation means that an observer or a panic ended the run.
	StopViolation
)

// String returns a short name.
func (s Stop) String() string {
	return [...]string{"running", "done", "quiet", "time limit", "event limit", "violation"}[s]
}

// Result is what a run leaves. It shares nothing with the world.
type Result struct {
	Stop      Stop
	Violation *Violation
	History   []Op
	Reached   []Reached
	Applied   []AppliedFault
	// Stalls lists the goroutines that faults have stopped.
	Stalls []Stalled
	// Holds lists the faults that have held a single message, by their indexes in Applied, in rising order. It is
	// exported for schism's own packages only.
	Holds []int
	// Digest covers every event and effect of the run; Checkpoints are its values along the way.
	Digest      Digest
	Checkpoints []Digest
	// Events counts the events handled, Delivered the messages delivered, Dropped the messages lost for
	// whatever reason.
	Events, Delivered, Dropped uint64
	End                        Time
	// LossyOutages counts the times that a server lost power, and with it an un-synced change.
	LossyOutages int
	// HasDiskError is set if a disk has failed a write or a sync, or has lied about a sync.
	HasDiskError bool
}

// AppliedFault is one fault that was applied.
type AppliedFault struct {
	At   Time
	Seq  uint64
	When Trigger
	What Action
}
