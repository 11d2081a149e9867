// Package difference holds the parts that the models of etcd and ZooKeeper share to report a difference from the real
// server. The recordings in scenarios/internal/oracle test these notices: a script must get one exactly if it differs.
package difference

import (
	"strings"
	"time"

	"schism/sim"
)

// FromEtcd and FromZooKeeper begin each notice of a difference.
const (
	FromEtcd      = "difference from etcd: "
	FromZooKeeper = "difference from ZooKeeper: "
)

// Is reports whether a notice describes a difference.
func Is(notice string) bool {
	return strings.HasPrefix(notice, FromEtcd) || strings.HasPrefix(notice, FromZooKeeper)
}

// Backoff describes the difference after a cut for which [BacksOff] holds.
const Backoff = "the servers have resumed at once after a long partition; real TCP backs off, and can stay silent " +
	"for as long again, up to two minutes, so the times after the heal do not carry over"

// Linux first retransmits a segment after firstPause on a LAN, and then doubles its pause. After longStall, a cut that
// ends just before a retransmission is luck: with a slightly different round trip, the wait is half a minute.
const (
	firstPause = 210 * time.Millisecond
	longStall  = 127 * firstPause
)

// negligible returns the distance up to which a real time equals that of a model with the given tick or election
// timeout. Either side may notice a failure a tick later, or need a second election, and real processes compete for
// the processor.
func negligible(timeout time.Duration) time.Duration {
	return 2*time.Second + 2*max(timeout, time.Second)
}

// BacksOff reports whether a real connection stays silent for more than a negligible time after a stall. For example,
// it retransmits after 6.5, 13.2 and 26.7 s, so a stall of 15 s costs 12 s more, and one of 24 s only 3 s.
func BacksOff(stall, timeout time.Duration) bool {
	switch {
	case stall <= 0:
		return false
	case stall >= longStall:
		return true
	}

	next := firstPause
	for next < stall {
		next = 2*next + firstPause
	}
	return next-stall > negligible(timeout)
}

// Reaches reports whether two servers run, and no cut separates them. A running server reaches itself.
func Reaches(v sim.View, a, b sim.NodeID) bool {
	return v.Up(a) && v.Up(b) && !isCut(v, a, b)
}

// isCut reports whether either direction is cut, which stalls a TCP connection in both.
func isCut(v sim.View, a, b sim.NodeID) bool {
	return a != b && (v.LosesAll(a, b) || v.LosesAll(b, a))
}

// Links follows the connection between each two servers. Its zero value is ready for use.
type Links struct {
	// pairs has the link between the servers i and j, for i < j, at i*n+j.
	pairs []link
}

// link is the state of one connection, and the time at which it has entered that state.
type link struct {
	state state
	since sim.Time
}

// state is open, or else the reason why two servers cannot talk.
type state uint8

const (
	open state = iota
	// stalled means that both servers run, and a cut holds up their connection.
	stalled
	// closed means that a server has crashed. Its next incarnation has new connections, which have not backed off.
	closed
)

// Follow updates the links after a step. It returns the length of the longest stall that the step has ended, or 0.
func (l *Links) Follow(v sim.View, s *sim.StepInfo) (longest time.Duration) {
	if k := s.Event.Kind; k != sim.Faulted && k != sim.Crashed && k != sim.Start {
		return 0
	}

	servers := v.Servers()
	for i, a := range servers {
		for _, b := range servers[i+1:] {
			was := l.between(v, a, b)
			now := was.next(v, a, b)
			if was.state == stalled && now == open {
				longest = max(longest, s.At.Sub(was.since))
			}
			if now != was.state {
				*was = link{state: now, since: s.At}
			}
		}
	}
	return longest
}

// next returns the present state of the link between a and b.
func (l *link) next(v sim.View, a, b sim.NodeID) state {
	switch {
	case Reaches(v, a, b):
		return open
	case v.Now() == 0 && isCut(v, a, b): // the real cluster is older than the script
		return stalled
	case !v.Up(a) || !v.Up(b) || l.state == closed:
		return closed
	}
	return stalled
}

// IsOpenFor reports whether two different servers have reached each other for d, or since the start of the run.
func (l *Links) IsOpenFor(v sim.View, a, b sim.NodeID, d time.Duration) bool {
	between := l.between(v, a, b)
	return between.state == open && (between.since == 0 || v.Now().Sub(between.since) >= d)
}

func (l *Links) between(v sim.View, a, b sim.NodeID) *link {
	n := len(v.Servers())
	if l.pairs == nil {
		l.pairs = make([]link, n*n)
	}
	return &l.pairs[(min(a, b).Number()-1)*n+max(a, b).Number()-1]
}
