// Package difference holds the parts that the models of etcd and ZooKeeper share to report a difference from the real
// server. The recordings in scenarios/oracle test these notices: a script must get one exactly if it differs.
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

// Backoff describes the difference after a cut that has stalled a connection for LongStall or more.
const Backoff = "the servers have resumed at once after a long partition; real TCP backs off, and can stay silent " +
	"for as long again, up to two minutes, so the times after the heal do not carry over"

// LongStall is the time after which Linux has retransmitted a segment six times on a LAN. It doubles its pause from
// 200 ms each time, so the next try is up to 13 s away.
const LongStall = 13 * time.Second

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
