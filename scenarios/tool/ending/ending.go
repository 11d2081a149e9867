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
	// MissingShard means that a merge lacks a shard, and InterruptedShard that an interrupt has ended one.
	MissingShard
	InterruptedShard
	// Timeout means that the bound on the whole call has ended the hunt, as an interrupt does.
	Timeout
)

// words holds the name of each reason, which scripts read and which never changes, and its text for people.
var words = [...]struct{ name, text string }{
	Complete:         {"complete", ""},
	Failure:          {"failure", ""},
	TimeLimit:        {"time-limit", "stopped by the time limit"},
	Pending:          {"pending", "not all runs have been made"},
	Interrupt:        {"interrupt", "stopped by an interrupt"},
	Memory:           {"memory", "stopped for lack of memory"},
	Crash:            {"crash", "stopped by the end of its process"},
	MissingShard:     {"missing-shard", "not every shard has a result"},
	InterruptedShard: {"interrupted-shard", "an interrupt has stopped a shard"},
	Timeout:          {"timeout", "stopped by --timeout"},
}

// String returns the name of r in JSON and JUnit, such as "time-limit".
func (r Reason) String() string { return words[r].name }

// Text returns r as a clause, such as "stopped by the time limit". It returns "" if the verdict says enough.
func (r Reason) Text() string { return words[r].text }

// IsPremature reports whether the hunt has done less than its user has asked for. A time limit is no such reason, since
// the user has set it.
func (r Reason) IsPremature() bool { return r >= Interrupt }
