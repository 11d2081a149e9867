// Package film records every fact and sentence that the teaching page shows about a run. The page only draws them;
// web/film.js declares the same types. [Of] runs the page's own cluster, and a [Camera] watches any other run of the
// built-in Raft or ZAB.
//
// Servers, clients and entries are indexes from 0, and None stands for none. Times are nanoseconds.
package film

import (
	"reflect"
	"sort"

	"schism/raft/kvapi"
	"schism/scenarios/tool/lesson/internal/cluster"
	"schism/sim"
)

// None is the index of no server or entry, and Never the time of an event that does not happen.
const (
	None           = -1
	Never sim.Time = 1 << 52
)

// Film is a recorded run.
type Film struct {
	// Name is "Raft" or "ZAB", and Reign "term" or "epoch".
	Name   string   `json:"name"`
	Reign  string   `json:"reign"`
	Digest string   `json:"digest"`
	End    sim.Time `json:"end"`
	// Key is the record whose copies the servers show.
	Key string `json:"key"`

	// Clients holds the names of the clients that are drawn.
	Clients []string `json:"clients"`

	Servers []Track[Server] `json:"servers"`
	Stores  []Track[Store]  `json:"stores"`
	Timers  []Track[Timer]  `json:"timers"`
	// Connections holds the server of each ZooKeeper client. Choices holds the server that the reader has chosen for
	// each client, as long as the client keeps to it, and Crashes whether the client is down.
	Connections []Track[int]   `json:"connections"`
	Choices     []Track[int]   `json:"choices"`
	Crashes     []Track[bool]  `json:"crashes"`
	Network     Track[Network] `json:"network"`
	Verdict     Track[Verdict] `json:"verdict"`
	// Conflict lists the versions of the record that contradict each other. It is empty unless a rule is broken.
	Conflict Track[[]Version] `json:"conflict"`

	Entries  []*Entry  `json:"entries"`
	Ops      []*Op     `json:"ops"`
	Messages []Message `json:"messages"`
	Beats    []Beat    `json:"beats"`
	// Flights is set only by [Film.Packed].
	Flights [][3]int64 `json:"flights,omitempty"`
	// Exchanges lists the messages from and to clients, and Holdings their locks and leases.
	Exchanges []Exchange `json:"exchanges"`
	Holdings  []Holding  `json:"holdings"`
	// Token is the highest fencing token that the storage has accepted, "" for none.
	Token  Track[string] `json:"token"`
	Checks []Check       `json:"checks"`
}

// Track is a value over time, as the list of its changes.
type Track[T any] []Change[T]

// Change is the value of a track after all events of an instant.
type Change[T any] struct {
	At sim.Time `json:"at"`
	Is T        `json:"is"`
}

// At returns the value at a time. Before the first change, that is the first value.
func (t Track[T]) At(at sim.Time) T { return t[max(0, len(t)-len(t.after(at))-1)].Is }

// after returns the changes that are later than a time.
func (t Track[T]) after(at sim.Time) Track[T] {
	return t[sort.Search(len(t), func(i int) bool { return t[i].At > at }):]
}

// set records the value from a time on, and reports whether it has changed.
func (t *Track[T]) set(at sim.Time, value T) bool {
	switch n := len(*t); {
	case n > 0 && reflect.DeepEqual((*t)[n-1].Is, value):
		return false
	case n > 0 && (*t)[n-1].At == at:
		(*t)[n-1].Is = value
	default:
		*t = append(*t, Change[T]{at, value})
	}
	return true
}

// Role is the role of a server.
type Role string

// The roles. Looking and Syncing are those of ZAB before a server serves. A Halted server has stopped by itself.
const (
	Follower     Role = "follower"
	PreCandidate Role = "pre-candidate"
	Candidate    Role = "candidate"
	Leader       Role = "leader"
	Looking      Role = "looking"
	Syncing      Role = "syncing"
	Crashed      Role = "crashed"
	Halted       Role = "halted"
)

// Server is the state of a server's protocol.
type Server struct {
	Role    Role      `json:"role"`
	Paused  bool      `json:"paused,omitempty"`
	Reign   sim.Reign `json:"reign"`
	Vote    int       `json:"vote"`
	Follows int       `json:"follows"`
	// Votes lists the servers whose votes a Raft candidate or leader has received, itself included.
	Votes []int `json:"votes,omitempty"`
	// Log lists the entries. The server has learnt that the first Commit of them are committed.
	Log    []int `json:"log"`
	Commit int   `json:"commit"`
	// Kept is the number of entries before those of Log, which the previous change has; see [Film.Packed].
	Kept int `json:"kept,omitempty"`
	// Match and Next hold a Raft leader's indexes for each server.
	Match []int `json:"match,omitempty"`
	Next  []int `json:"next,omitempty"`
	// Seat is "" for an ordinary voter, or a text such as "learner".
	Seat string `json:"seat,omitempty"`
	// Impaired is set in the film of a camera while the server runs under a fault, such as a slow disk.
	Impaired bool `json:"impaired,omitempty"`
	// DriftPPM is the deviation of the clock.
	DriftPPM int32 `json:"driftPPM"`
}

// Up reports whether the process exists.
func (s Server) Up() bool { return s.Role != Crashed && s.Role != Halted }

// Store is the data that a server has applied.
type Store struct {
	// Copy describes the record Film.Key: "color = blue", "no color" or NotApplied.
	Copy    string `json:"copy"`
	Applied int    `json:"applied"`
	// Revision and Compacted are etcd's current revision and the oldest readable one.
	Revision  int `json:"revision"`
	Compacted int `json:"compacted"`
	// Rows lists the kept versions of etcd's keys in order, or the znodes in preorder.
	Rows []Row `json:"rows"`
	// Omitted counts the rows before those, which the film of a camera leaves out.
	Omitted int `json:"omitted,omitempty"`
}

// NotApplied is the copy of a restarted server until it has applied as many entries as before its crash. The stores
// are rebuilt from the log, so "no color" would look like the loss of a committed write.
const NotApplied = "not applied yet"

// Row is a version of a key, or a znode.
type Row struct {
	// Version is a revision or a zxid.
	Version string `json:"version"`
	Key     string `json:"key"`
	Value   string `json:"value"`
	Note    string `json:"note"`
}

// Timer is an election timeout that runs from Start to End. The zero value is none.
type Timer struct {
	Start sim.Time `json:"start"`
	End   sim.Time `json:"end"`
}

// Entry is an entry of the replicated log.
type Entry struct {
	Index int       `json:"index"`
	Reign sim.Reign `json:"reign"`
	// Stamp is the term, "t2", or the zxid, "2:1".
	Stamp string `json:"stamp"`
	// Text describes the entry, "color = blue", and Short fits a cell of a grid, "blue".
	Text  string `json:"text"`
	Short string `json:"short"`
	// Committed is the time of the first commit, and Holders lists the servers that had the entry then.
	Committed sim.Time `json:"committed"`
	Holders   []int    `json:"holders,omitempty"`
	// Op is the operation that wrote the entry, or nil.
	Op *Op `json:"-"`

	// moves lists the times at which a log has gained or lost the entry.
	moves       []sim.Time
	committedIn sim.Reign
	// news is the sentence for the commit of an entry that the leader made by itself.
	news string
	// ends is the name of the client whose session or lease the entry ends.
	ends string
	// isProbe is set if a probe has written the entry.
	isProbe        bool
	changesMembers bool
}

// Op is a line of work that a client of the page has begun, or an operation of any other client.
type Op struct {
	Client int `json:"client"`
	// Line is the index of Work among the lines of the client.
	Line int          `json:"line"`
	Work cluster.Line `json:"-"`
	// Text is an imperative, "write color = blue".
	Text   string       `json:"text"`
	Call   sim.Time     `json:"call"`
	Return sim.Time     `json:"return"`
	Badge  Track[Badge] `json:"badge"`
	// Old is the time from which the result belongs to the past: shortly after Return, or at the next fault.
	Old sim.Time `json:"old"`
	// Written is set if the user has written the operation, or if it is one of a short workload.
	Written bool `json:"written,omitempty"`
	Answer  `json:"-"`

	// input is that of the latest request, and entries lists those that the requests have become.
	input   any
	entries []*Entry
	// call is the number of the schedule's line "call", or 0. Such a line may take several requests.
	call int
	// request is the number of the latest request that an etcd server has got. rejection is nil unless the last server
	// that the client has reached has turned it away.
	request   kvapi.Seq
	rejection *rejection
	// previous is the operation of the client before this one, or nil.
	previous *Op
	// isOfPage is set for a line of work.
	isOfPage bool
}

// Answer is the end of an operation.
type Answer struct {
	Outcome sim.Outcome
	Server  int
	// Refusal is the error with which the operation was answered, or "".
	Refusal string
	// Unchanged is the reason why a write without an error changed nothing, or "".
	Unchanged string
	// Value is the result of a read, "" for a missing record. Version is "revision 3", "zxid 1:4" or "token 1:4".
	Value, Version string
	// Missed is the newest committed write if a read was stale, or nil.
	Missed *Entry
	// remark is a sentence that explains Value, with a space before it, or "".
	remark string
	// hasExpired is set if the error is SessionExpired, which the client may return without asking a server.
	hasExpired bool
}

// Badge is the state of an operation, "… waits", with its reason.
type Badge struct {
	State  string `json:"state"`
	Reason string `json:"reason"`
}

// Message is a message between two servers.
type Message struct {
	From int      `json:"from"`
	To   int      `json:"to"`
	Sent sim.Time `json:"sent"`
	End  sim.Time `json:"end"`
	Lost bool     `json:"lost,omitempty"`
	// Kind is the protocol's name of the message, Sign its symbol on the stage, and Text its meaning.
	Kind string `json:"kind"`
	Sign string `json:"sign"`
	Text string `json:"text"`
}

// Exchange is a message between a client and a server. Server is None for the storage.
type Exchange struct {
	Client int      `json:"client"`
	Server int      `json:"server"`
	Sent   sim.Time `json:"sent"`
	End    sim.Time `json:"end"`
	Lost   bool     `json:"lost,omitempty"`
	// Kind is "request", or from the server "reply", "error" or "event".
	Kind string `json:"kind"`
}

// Holding is a "lock" or a "lease" that a client has from From until Until. A client that has lost its lock believes
// that it holds it until Noticed.
type Holding struct {
	Client  int      `json:"client"`
	Kind    string   `json:"kind"`
	From    sim.Time `json:"from"`
	Until   sim.Time `json:"until"`
	Noticed sim.Time `json:"noticed"`
}

// Beat is a sentence about an event.
type Beat struct {
	At   sim.Time `json:"at"`
	Kind Kind     `json:"kind"`
	Text string   `json:"text"`
	// Mark is a label for the timeline.
	Mark string `json:"mark,omitempty"`
	// Stop is set if "Play" stops at the sentence in the film of a camera.
	Stop bool `json:"stop,omitempty"`
	// Who is the server or the client that the sentence is about, and Entry the entry of a commit or a drop.
	Who   int    `json:"-"`
	Entry *Entry `json:"-"`
	// IsForced is set for a campaign whose timeout the user has forced, and isCrash for the crash of a server.
	IsForced bool `json:"-"`
	isCrash  bool
	// losers lists the servers whose disks have lost Entry, if the sentence is about that.
	losers []int
}

// Kind is the kind of a beat.
type Kind string

// The kinds of beats. The page shows those of KindDetail only together with the messages.
const (
	KindFault    Kind = "fault"
	KindCampaign Kind = "campaign"
	KindDetail   Kind = "detail"
	KindLead     Kind = "lead"
	KindStepDown Kind = "step-down"
	KindAsk      Kind = "ask"
	KindCommit   Kind = "commit"
	KindAnswer   Kind = "answer"
	KindDrop     Kind = "drop"
	KindWatch    Kind = "watch"
	KindExpired  Kind = "expired"
	KindNote     Kind = "note"
	KindBroken   Kind = "broken"
)

// Check is a guarantee. If the run violates it, Broken is the time and Detail the evidence.
type Check struct {
	Name   string   `json:"name"`
	Rule   string   `json:"rule"`
	Broken sim.Time `json:"broken"`
	Detail string   `json:"detail"`
	// Unknown is set if the check was inconclusive.
	Unknown bool `json:"unknown"`
}

// Verdict summarizes the checks up to an instant.
type Verdict struct {
	Broken bool   `json:"broken"`
	Title  string `json:"title"`
	Text   string `json:"text"`
}
