package copies

import (
	"slices"
	"time"

	"schism/scenarios/internal/observe/programio"
	"schism/sim"
)

// LeaderFinder is the observer that infers the leader for the roles in written faults. A drawn fault may miss, but a
// test relies on its own, which may even precede the first write. So the finder uses all evidence, the best first:
//
//  1. A majority hears from only one server, as followers do. If two servers hear only from each other,
//     the leader is the one that sends heartbeats.
//  2. A server has won the latest election, or has had an acknowledged value first.
//  3. A server has answered the latest write.
type LeaderFinder struct {
	// Tracker has the second and the third kind of evidence. Clients report their writes to it.
	Tracker *Tracker
	// streaks has an element for each server.
	streaks []streak
	// isShown is set once a server has turned out to be a sim.Leader. Its own word beats any inference.
	isShown bool
}

// streak counts the latest messages of a server's peers that have all come from one of them.
type streak struct {
	from   sim.NodeID
	length int
	// activeAt is the time of the server's last message from or to a peer. hasStored is set if it has written to its
	// disk since it last sent one, so that a sync may explain the pause before the next.
	activeAt  sim.Time
	hasStored bool
	// pauses adds up the silences that the server has ended with a message, and fades with each one that it receives.
	// A leader waits for its timer, but a follower answers as soon as it can.
	pauses time.Duration
}

// leastStreak is the length of a streak that an election or gossip is unlikely to cause.
const leastStreak = 4

// leastPause is the time of silence after which the message of a server may be a heartbeat.
const leastPause = 10 * time.Millisecond

// addPauses follows the effects of a step of the streak's server.
func (s *streak) addPauses(v sim.View, st *sim.StepInfo) {
	for i := range st.Effects {
		f := &st.Effects[i]
		to := Receiver(v, st.Node, f)
		switch {
		case f.Kind == sim.EffectAppend || fileChange(f).Op == programio.Write:
			s.hasStored = true
		case f.Msg != nil && to != st.Node && slices.Contains(v.Servers(), to) && len(payload(f.Msg)) > 0:
			if !s.hasStored && st.At.Sub(s.activeAt) >= leastPause {
				s.pauses += st.At.Sub(s.activeAt)
			}
			s.activeAt = st.At
			s.hasStored = false
		}
	}
}

// NewLeaderFinder returns the finder for a run with the given number of servers.
func NewLeaderFinder(servers int) *LeaderFinder {
	return &LeaderFinder{Tracker: New(Config{Servers: servers, SeesElections: true}), streaks: make([]streak, servers)}
}

// Observe implements [sim.Observer].
func (f *LeaderFinder) Observe(v sim.View, st *sim.StepInfo) error {
	if f.isShown || st.Node == 0 || st.Node.IsClient() {
		return nil
	}
	_, f.isShown = st.Machine.(sim.Leader)

	ev := st.Event
	isFromPeer := ev.Kind == sim.Receive && ev.From != st.Node && slices.Contains(v.Servers(), ev.From)
	s := &f.streaks[st.Node.Number()-1]
	switch {
	case ev.Kind == sim.Crashed:
		f.forget(st.Node)
	case !isFromPeer || len(payload(ev.Msg)) == 0:
	case s.from == ev.From:
		s.length++
		s.activeAt = st.At
		s.pauses -= s.pauses / 4
	default:
		*s = streak{from: ev.From, length: 1, activeAt: st.At}
	}
	s.addPauses(v, st)
	return f.Tracker.Observe(v, st)
}

// forget ends the streaks from and to a server that has crashed, since it will not restart in its role.
func (f *LeaderFinder) forget(n sim.NodeID) {
	for i, s := range f.streaks {
		if s.from == n || i == n.Number()-1 {
			f.streaks[i] = streak{}
		}
	}
}

// Leader returns the running server that seems to lead. It returns 0 without evidence, and if the servers would show a
// leader themselves.
func (f *LeaderFinder) Leader(v sim.View) sim.NodeID {
	if f.isShown {
		return 0
	}
	for _, n := range v.Servers() {
		followers, pauses := f.followers(v, n)
		setsThePace := f.streaks[n.Number()-1].pauses > pauses+leastPause
		if (followers > 1 || setsThePace) && 2*(1+followers) > len(f.streaks) {
			return n
		}
	}
	if n := f.Tracker.Leader(); v.Up(n) {
		return n
	}
	return 0
}

// followers counts the servers that hear only from n, and adds up their pauses. It leaves out those that are paused or
// cut off, whose streaks may be outdated.
func (f *LeaderFinder) followers(v sim.View, n sim.NodeID) (count int, pauses time.Duration) {
	for i, s := range f.streaks {
		peer := sim.Server(i + 1)
		if s.from == n && s.length >= leastStreak && !v.Paused(peer) && !v.LosesAll(n, peer) && !v.LosesAll(peer, n) {
			count++
			pauses += s.pauses
		}
	}
	return count, pauses
}
