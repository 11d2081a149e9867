// Package recording makes a run visible: it keeps the states of all servers, the messages and the operations of
// clients, in a form that pages and other programs read as JSON.
//
//	c, err := scenarios.CaseOf(scenario, 7)
//	film, err := recording.Of(c, scenarios.Options{})
//	json.NewEncoder(file).Encode(film)
//
// A recording does not need the system that was run: a page can show it without the program that made it.
//
// This package serves schism's other packages, and is not stable API.
package recording

import (
	"schism/scenarios/harness"
	"schism/scenarios/internal/cases/brief"
	"schism/sim"
)

// Format is the version of the form of a [Recording]. It grows when a field changes its meaning.
const Format = 1

// Recording is a run as a page shows it. Nodes are numbers: 0 is the world, then come the servers n1, n2, …, the
// clients c1, c2, … and the dependencies, as in Nodes. Times are nanoseconds of virtual time. Events count from 1.
type Recording struct {
	Format   int    `json:"format"`
	Scenario string `json:"scenario"`
	Doc      string `json:"doc"`
	// Name names the run for people. It has the seed only if that repeats the run.
	Name string `json:"name"`
	// Seed is text, since JSON readers round numbers beyond 2^53.
	Seed string `json:"seed"`
	// OriginalSeed is the seed of the run that was shrunk to this one, if shrinking has changed the seed.
	OriginalSeed string `json:"originalSeed,omitempty"`
	Digest       string `json:"digest"`
	// Reign is the protocol's name for a reign, such as "term" or "epoch".
	Reign   string   `json:"reign"`
	Nodes   []string `json:"nodes"`
	Servers int      `json:"servers"`
	// End is the time of the last event.
	End      sim.Time    `json:"end"`
	Verdict  string      `json:"verdict"`
	Checks   []Check     `json:"checks"`
	Found    []Violation `json:"found"`
	Schedule []string    `json:"schedule"`
	// Case is the run as a case file, which repeats it. Again is a command that does so, "" if there is none.
	Case  string `json:"case"`
	Again string `json:"again"`
	// Overview holds the terminal's heading, settings, notices and summary.
	Overview brief.Overview `json:"overview"`
	// Timeline is the terminal's timeline, whereas Moments has every operation. [Report] sets it if Needed is empty.
	Timeline []Moment `json:"timeline,omitempty"`
	// Needed lists the events that led to the first violation, in order. It is empty unless Explain was called.
	Needed []Cause `json:"needed"`

	Moments []Moment  `json:"moments"`
	Ops     []Op      `json:"ops"`
	Entries []Entry   `json:"entries"`
	States  [][]State `json:"states"`
	Cuts    []Cuts    `json:"cuts"`
	Events  Events    `json:"events"`
	Lost    []Loss    `json:"lost"`
	// Words are the texts to which Events and Lost refer by index.
	Words []string `json:"words"`

	Details
	Explanation
}

// Check is the result of one check on the finished run.
type Check struct {
	Name    string `json:"name"`
	Verdict string `json:"verdict"`
	Reason  string `json:"reason"`
	// Text explains a verdict other than valid, on several lines; it may be empty.
	Text string `json:"text"`
}

// Violation is one broken rule.
type Violation struct {
	ID     string   `json:"id"`
	Detail string   `json:"detail"`
	At     sim.Time `json:"at"`
	Event  uint64   `json:"event"`
	Node   int      `json:"node"`
}

// Cause is an event that a violation needed, or several alike.
type Cause struct {
	Event uint64   `json:"event"`
	At    sim.Time `json:"at"`
	Text  string   `json:"text"`
	// Steps lists all events that the text is about.
	Steps []uint64 `json:"steps,omitempty"`
	// Fault is set for a numbered step that is a fault.
	Fault bool `json:"fault,omitempty"`
}

// Moment is one sentence of the story.
type Moment struct {
	At   sim.Time `json:"at"`
	Node int      `json:"node"`
	// Kind is the kind of the moment, such as "ask". Op is the number of its operation in Ops, from 1; 0 is none.
	Kind  harness.MomentKind `json:"kind"`
	Op    int                `json:"op,omitempty"`
	Text  string             `json:"text"`
	Event uint64             `json:"event"`
}

// Op is one operation of a client.
type Op struct {
	Client int      `json:"client"`
	Text   string   `json:"text"`
	Call   sim.Time `json:"call"`
	// Return is the time of the answer, or the time at which the client gave up. It is -1 if the operation was still
	// open at the end.
	Return  sim.Time `json:"return"`
	Outcome string   `json:"outcome"`
	// Answer is the output as text, "" if there is none.
	Answer string `json:"answer"`
	// Version is the version of the data that the operation read or wrote: a revision, such as "4", or a zxid, such as
	// "2:1". It is "" if the protocol has no versions.
	Version string `json:"version"`
	// Called and Returned are the numbers of the events; Returned is 0 while the operation is open.
	Called   uint64 `json:"called"`
	Returned uint64 `json:"returned"`
	// Server is the one whose answer ended the operation, 0 if it ended without one.
	Server int `json:"server"`
	// Entry is the index in Entries of the entry that the operation wrote, -1 if no log had one.
	Entry int `json:"entry"`
}

// Entry is one entry of the replicated log. Two servers have the same entry if their logs name the same Entry.
type Entry struct {
	Position uint64    `json:"position"`
	Reign    sim.Reign `json:"reign"`
	// Text is what the entry does, such as "put x 2.7"; it is "" if clients cannot see it.
	Text string `json:"text"`
	// Version is the version of the data that the entry has made, if a client was told; else it is "".
	Version string `json:"version"`
	// Saved is the event after which some server knew for the first time that the entry is committed, 0 for never.
	Saved uint64 `json:"saved"`
}

// State is the state of a server from one event until the next State.
type State struct {
	Event uint64 `json:"event"`
	// Up is false while the server is down. Paused is true while its process is stopped and keeps its memory.
	Up     bool `json:"up"`
	Paused bool `json:"paused,omitempty"`
	// Unread is set while a server is down and its disk cannot be read. The log is then the last one that it has shown.
	Unread bool `json:"unread,omitempty"`
	// Leads reports whether the server believes that it leads.
	Leads bool      `json:"leads,omitempty"`
	Reign sim.Reign `json:"reign"`
	// Vote is the server that it voted for in this reign, Follows the one that it takes for the leader; 0 is none.
	Vote      int    `json:"vote,omitempty"`
	Follows   int    `json:"follows,omitempty"`
	Committed uint64 `json:"committed"`
	Applied   uint64 `json:"applied"`
	// First is the lowest position that the log holds.
	First uint64 `json:"first"`
	// Keep is the number of entries, from First on, that the log had before and still has. Add are the ones behind
	// them, as indexes into Recording.Entries.
	Keep int   `json:"keep"`
	Add  []int `json:"add,omitempty"`
	// In names the states of the protocol that the server is in, such as "candidate".
	In []string `json:"in,omitempty"`
}

// Cuts has the links that are cut from one event on, each as the numbers of the sender and the receiver.
type Cuts struct {
	Event uint64   `json:"event"`
	At    sim.Time `json:"at"`
	Links [][2]int `json:"links"`
}

// Events has one element for each event in each of its lists.
type Events struct {
	At   []sim.Time `json:"at"`
	Node []int      `json:"node"`
	// Kind is the kind of the event, such as "Receive", and What its details, both as indexes into Words.
	Kind []int `json:"kind"`
	What []int `json:"what"`
	// From is the sender of a message, Cause the event that sent it; both are 0 for other events.
	From  []int    `json:"from"`
	Cause []uint64 `json:"cause"`
}

// Loss is a message that never arrived.
type Loss struct {
	At    sim.Time `json:"at"`
	From  int      `json:"from"`
	To    int      `json:"to"`
	Cause uint64   `json:"cause"`
	// What is the message and Why the reason, such as "cut", both as indexes into Words.
	What int `json:"what"`
	Why  int `json:"why"`
	// After is the last event before the loss.
	After uint64 `json:"after"`
}
