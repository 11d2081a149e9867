package checker

import (
	"time"

	"schism/sim"
)

// Timing is how fast the parts of a system are at worst, from which it follows how fast the whole must be.
type Timing struct {
	// Election is the longest election timeout.
	Election time.Duration
	// RoundTrip is the longest time that a message and its answer take, the tail of the latencies and the
	// sync of a disk included.
	RoundTrip time.Duration
	// Retry is how long a client waits at most before it tries elsewhere.
	Retry time.Duration
	// Heartbeat is the longest time between two messages of a leader to a follower; 0 if it is not known.
	Heartbeat time.Duration
}

// Bounds is how long a whole system may take for what it must do.
type Bounds struct {
	// Leader is how long after the heal a leader must stand.
	Leader time.Duration
	// Answer is how long an operation may take that is called once Leader has passed, and how long those
	// may take from then on that were called before.
	Answer time.Duration
	// Converge is how long after Leader and after the last operation all logs and states must be equal.
	Converge time.Duration
	// Reigns is how many reigns may begin after the heal: more are a sign of servers that disrupt each
	// other. 0 is no bound.
	Reigns sim.Reign
	// All requires equal logs of removed servers, too. By default they may stay behind, because no member sends them
	// anything.
	All bool
	// Log is how many applied entries a server may then keep in its log: it makes snapshots to drop the others. 0 is no
	// bound.
	Log Position
	// Growth is like Log, but counts only the entries that a server has applied since it started, or since a sync last
	// shortened its log. Unlike Log it need not allow for a backlog that is applied while a snapshot is saved.
	Growth Position
	// Baseline is the share of runs that may miss a bound of one kind, as in [Availability]. If it is 0, every miss is
	// a violation.
	Baseline sim.Ratio
}

// Bounds returns generous bounds for a system with this timing: ten elections for a leader, for all the
// votes that are split and lost on the way; then for an answer one election more, a few messages, and two
// attempts of the client to find the leader; and five elections to bring all servers up to date.
func (t Timing) Bounds() Bounds {
	return Bounds{
		Leader:   10 * t.Election,
		Answer:   t.Election + 5*t.RoundTrip + 2*t.Retry,
		Converge: 5*t.Election + 5*t.RoundTrip,
		Reigns:   5,
	}
}
