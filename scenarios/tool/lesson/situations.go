package lesson

import (
	"slices"
	"time"

	"schism/scenarios/tool/lesson/internal/cluster"
	"schism/scenarios/tool/lesson/internal/film"
	"schism/sim"
)

// situation is the state that the stage draws at one time: the sides with their quorums and leaders, the servers, and
// the server of each client. Goals and hints get these facts only from here, so they cannot contradict the stage.
type situation struct {
	film.Network
	film *film.Film
	at   sim.Time
}

// condition is a statement about a situation.
type condition = func(situation) bool

func situationAt(f *film.Film, at sim.Time) situation { return situation{f.Network.At(at), f, at} }

// situations returns the situation at the time from, and those after each change up to the time to, in order.
func situations(f *film.Film, from, to sim.Time) (all []situation) {
	times := slices.Concat([]sim.Time{from}, changes(f.Network), changes(f.Servers...), changes(f.Connections...))
	for _, h := range f.Holdings {
		times = append(times, h.Until, h.Noticed)
	}
	times = slices.DeleteFunc(times, func(at sim.Time) bool { return at < from || at > to })
	slices.Sort(times)
	for _, at := range slices.Compact(times) {
		all = append(all, situationAt(f, at))
	}
	return all
}

func changes[T any](tracks ...film.Track[T]) (times []sim.Time) {
	for _, change := range slices.Concat(tracks...) {
		times = append(times, change.At)
	}
	return times
}

// throughout reports whether the run covers a period, and a condition holds in all of it. The two ends would not do:
// the reader can make a partition, call a write and undo the partition while time stands still.
func throughout(f *film.Film, from, to sim.Time, holds condition) bool {
	return to <= f.End && !slices.ContainsFunc(situations(f, from, to), func(s situation) bool { return !holds(s) })
}

// earliest returns the first situation after the start of the servers in which a condition holds.
func earliest(f *film.Film, holds condition) (s situation, ok bool) {
	for _, s := range situations(f, 1, f.End) {
		if holds(s) {
			return s, true
		}
	}
	return s, false
}

// firstInstant returns the time of the earliest situation at whose time a condition holds, or film.Never.
func firstInstant(f *film.Film, holds func(at sim.Time) bool) sim.Time {
	if s, ok := earliest(f, func(s situation) bool { return holds(s.at) }); ok {
		return s.at
	}
	return film.Never
}

// final returns the situation at the end of the run. A hint follows the last move, so "Play" leads there.
func (s situation) final() situation { return situationAt(s.film, s.film.End) }

func (s situation) server(i int) film.Server { return s.film.Servers[i].At(s.at) }

// serverOf returns the server to which a client of ZooKeeper is connected, or film.None.
func (s situation) serverOf(client int) int { return s.film.Connections[client].At(s.at) }

// servers returns the servers that match.
func (s situation) servers(matches func(i int) bool) (all []int) {
	for i := range s.Reach {
		if matches(i) {
			all = append(all, i)
		}
	}
	return all
}

// isRunning reports whether a server is neither down nor paused.
func (s situation) isRunning(i int) bool { return s.Reach[i] > 0 }

func (s situation) allRun() bool { return !slices.Contains(s.Reach, 0) }

// isUndisturbed reports whether all servers run, and no link is impaired. A single dropped message impairs no link.
func (s situation) isUndisturbed() bool { return s.allRun() && len(s.Links) == 0 }

// leads reports whether a server runs and believes that it leads, with or without a quorum.
func (s situation) leads(i int) bool { return s.isRunning(i) && s.server(i).Role == film.Leader }

func (s situation) side(server int) film.Side { return s.Sides[s.SideOf(server)] }

// home returns the side of a client. If the client reaches no server, that side is empty and has no leader.
func (s situation) home(client int) film.Side {
	if client >= len(s.Homes) || s.Homes[client] == film.None {
		return film.Side{Leader: film.None}
	}
	return s.Sides[s.Homes[client]]
}

// quorum returns the number of servers that commit an entry. The page's cluster has one fixed member list, so every
// side has the same.
func (s situation) quorum() int { return s.Sides[0].Need }

func isLive(side film.Side) bool { return side.Live }

func (s situation) isFrozen() bool { return !slices.ContainsFunc(s.Sides, isLive) }

func (s situation) isDivided() bool { return len(s.Sides) > 1 }

// wasDivided reports whether the run has a partition at any time.
func wasDivided(f *film.Film) bool {
	return slices.ContainsFunc(f.Network, func(n film.Change[film.Network]) bool { return len(n.Is.Sides) > 1 })
}

// isOnSmallSide reports whether a server has no majority on its side. The quorum does not decide that: if two copies
// commit, two of five are still the smaller side.
func isOnSmallSide(n film.Network, server int) bool {
	return server != film.None && 2*len(n.Sides[n.SideOf(server)].Members) <= len(n.Reach)
}

// oldLeader returns the last server that could commit, or film.None. But a leader that is cut off remains the old
// leader while its successor is not: after "n5 | n1 n2 n3 n4" that is n5, until a heal or until n4 is cut off too.
func (s situation) oldLeader() int {
	old, latest := film.None, film.None
	for _, n := range s.film.Network {
		if n.At > s.at {
			break
		}
		if len(n.Is.Leaders) == 1 {
			latest = n.Is.Leaders[0]
		}
		if !isOnSmallSide(n.Is, old) || isOnSmallSide(n.Is, latest) {
			old = latest
		}
	}
	return old
}

func (s situation) isLeaderCutOff() bool { return isOnSmallSide(s.Network, s.oldLeader()) }

// isWithLeader reports whether a client is on the side of the old leader.
func (s situation) isWithLeader(client int) bool {
	return slices.Contains(s.home(client).Members, s.oldLeader())
}

// otherSide returns the index of a side that has a quorum without the old leader, or film.None.
func (s situation) otherSide() int {
	old := s.oldLeader()
	return slices.IndexFunc(s.Sides, func(side film.Side) bool {
		return side.Live && !slices.Contains(side.Members, old)
	})
}

// isSuperseded reports whether a leader of a later reign than that of an entry can commit.
func (s situation) isSuperseded(e *film.Entry) bool {
	return slices.ContainsFunc(s.Leaders, func(i int) bool { return s.server(i).Reign > e.Reign })
}

// since returns the time from which the links and the running servers have been as they are.
func (s situation) since() (at sim.Time) {
	for i, n := range s.film.Network[1:] {
		before := s.film.Network[i].Is
		if n.At <= s.at && !(slices.Equal(n.Is.Links, before.Links) && slices.Equal(n.Is.Reach, before.Reach)) {
			at = n.At
		}
	}
	return at
}

// lastOp returns the last matching operation that was called with the present faults, from the present side of its
// client, or nil. Hints use it, so that none asks for the move that the reader has just made.
func (s situation) lastOp(matches func(*film.Op) bool) *film.Op {
	since := s.since()
	for _, op := range slices.Backward(s.film.Ops) {
		if op.Call >= since && matches(op) && s.film.Network.At(op.Call).Homes[op.Client] == s.Homes[op.Client] {
			return op
		}
	}
	return nil
}

// stuckFor is the time without an answer that shows that an operation is stuck.
const stuckFor = 500 * time.Millisecond

// stuck reports whether an operation had no answer for stuckFor, while its client was on a frozen side and a condition
// held.
func stuck(f *film.Film, op *film.Op, holds condition) bool {
	until := op.Call.Add(stuckFor)
	return (op.Outcome != sim.OK || op.Return > until) &&
		throughout(f, op.Call, until, func(s situation) bool { return s.IsFrozenAt(op.Client) && holds(s) })
}

func updates(op *film.Op) bool { return op.Work.Verb == cluster.Put || op.Work.Verb == cluster.Delete }

// entryOf returns an entry that writes a value, or nil. Of several, it returns the one that is committed first. The
// value of a delete is "".
func entryOf(f *film.Film, value string) (first *film.Entry) {
	for _, e := range f.Entries {
		writes := e.Op != nil && updates(e.Op) && e.Op.Work.Value == value
		if writes && (first == nil || e.Committed < first.Committed) {
			first = e
		}
	}
	return first
}

// beats returns the beats of one kind.
func beats(f *film.Film, kind film.Kind) []film.Beat {
	return slices.DeleteFunc(slices.Clone(f.Beats), func(b film.Beat) bool { return b.Kind != kind })
}
