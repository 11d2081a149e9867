// Package ending names the reasons for which a hunt ends. The library knows some of them, and the command the others.
// It is for schism's own packages only.
package ending

// Reason is the reason for which a hunt has ended.
type Reason uint8

// The reasons.
const (
	// Complete means that all planned runs were made.
	Complete Reason = iota
	// Failure means that a violation or a failed trial run has made further runs needless.
	Failure
	// TimeLimit means that the hunt has used up the time that it was given.
	TimeLimit
	// Pending means that the hunt has not ended, as in the status of a farm.
	Pending
	// Interrupt means that a signal, or the caller's context, has ended the hunt.
	Interrupt
	// Memory means that the process has exceeded its bound on memory.
	Memory
	// Crash means that the process that made the runs has died, or was ended because it hung.
	Crash
	// MissingShard means that a merge lacks a shard, and InterruptedShard that a signal has ended one.
	MissingShard
	InterruptedShard
)

// names holds the words of JSON and JUnit, which scripts read. They never change.
var names = [...]string{Complete: "complete", Failure: "failure", TimeLimit: "time-limit", Pending: "pending",
	Interrupt: "interrupt", Memory: "memory", Crash: "crash", MissingShard: "missing-shard",
	InterruptedShard: "interrupted-shard"}

// String returns the name of r, such as "time-limit".
func (r Reason) String() string { return names[r] }

// IsPremature reports whether the hunt has done less than its user has asked for. A time limit is no such reason, since
// the user has set it.
func (r Reason) IsPremature() bool { return r >= Interrupt }
