package programio

import "schism/sim"

// SilentID is the ID of the violation of a process that hung when schism ended it.
const SilentID = "hang:silent"

// Silent is a part of the notice on a process whose silence may be a halt on purpose.
const Silent = " neither answered nor refused nor exited until schism ended it"

// IsBlockage reports whether id is that of a hang in which goroutines wait, and do not compute.
func IsBlockage(id string) bool { return id == "hang:shutdown" || id == SilentID }

// Suspect is a process that may have hung when schism ended it, by a crash, a signal or the repair of its disk.
type Suspect struct {
	Server sim.NodeID
	// Seq is its last event before that.
	Seq uint64
	// Rank says how likely it is to hang. A run examines only its most likely suspect.
	Rank Suspicion
	// HadDiskError is set if a call of the process has returned a disk fault.
	HadDiskError bool
	// MayHalt is that of its program, which is called Name.
	MayHalt bool
	Name    string
}

// Suspicion is a reason to examine a process.
type Suspicion int

// The reasons, the weakest first.
const (
	// OwesReply is the reason before a signal, when the goroutines cannot be seen.
	OwesReply Suspicion = iota + 1
	// IsOverdue is the reason if a request has waited for longer than Bounds.Answer, whatever the goroutines wait for.
	IsOverdue
	// SurvivedDiskError needs no sign of a hang, since a leaked lock may have no waiter yet.
	SurvivedDiskError
	IsBlocked
	IsBlockedForEver
)

// Examined is a process in the rerun that examines it.
type Examined interface {
	HangFinder
	WaitMeter
	// Spare keeps schism from ending the process.
	Spare()
	// HasDiskError reports whether a call of the process has returned a disk fault.
	HasDiskError() bool
}

// Examiner is a client that can examine a server in a rerun.
type Examiner interface {
	// Examine makes the client send a write and a read to a server, from its next event on. It calls responded once the
	// server has answered or refused both. Examine returns the message for that event, or nil if it has no operations.
	Examine(server sim.NodeID, responded func()) sim.Message
}
