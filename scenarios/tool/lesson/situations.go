package lesson

import (
	"slices"
	"time"

	"schism/scenarios/tool/lesson/internal/cluster"
	"schism/scenarios/tool/lesson/internal/film"
	"schism/sim"
)

// The questions that the goals of challenges and exercises ask about a run.

// beats returns the beats of one kind.
func beats(f *film.Film, kind film.Kind) []film.Beat {
	return slices.DeleteFunc(slices.Clone(f.Beats), func(b film.Beat) bool { return b.Kind != kind })
}

// stuckFor is the time without an answer that shows that an operation is stuck.
const stuckFor = 500 * time.Millisecond

// stuck reports whether the client of an operation was on a frozen side, and had no answer after stuckFor.
func stuck(f *film.Film, op *film.Op) bool {
	until := op.Call.Add(stuckFor)
	for _, at := range []sim.Time{op.Call, until} {
		if n := f.Network.At(at); n.Homes[op.Client] == film.None || n.Sides[n.Homes[op.Client]].Live {
			return false
		}
	}
	return until <= f.End && (op.Outcome != sim.OK || op.Return > until)
}

func updates(op *film.Op) bool { return op.Work.Verb == cluster.Put || op.Work.Verb == cluster.Delete }

// oldLeader returns the last server that could commit before the partition at a time, or film.None.
func oldLeader(f *film.Film, at sim.Time) int {
	leader := film.None
	for _, n := range f.Network {
		if n.At <= at && len(n.Is.Sides) == 1 && len(n.Is.Leaders) > 0 {
			leader = n.Is.Leaders[0]
		}
	}
	return leader
}

// leaderCutOff reports whether the old leader has no majority on its side at a time. The quorum does not decide that:
// if two copies commit, two of five are still the smaller side.
func leaderCutOff(f *film.Film, at sim.Time) bool {
	leader, now := oldLeader(f, at), f.Network.At(at)
	return leader != film.None && 2*len(now.Sides[now.SideOf(leader)].Members) <= len(f.Servers)
}

// isWithLeader reports whether a client is on the side of the old leader at a time.
func isWithLeader(f *film.Film, client int, at sim.Time) bool {
	leader, now := oldLeader(f, at), f.Network.At(at)
	return leader != film.None && now.Homes[client] == now.SideOf(leader)
}

// isRunning reports whether a server is neither down nor paused.
func isRunning(s film.Server) bool { return s.Up() && !s.Paused }

// stepDown returns the time from which the old leader no longer leads in the last partition, or film.Never.
func stepDown(f *film.Film) sim.Time {
	since, leader := lastChange(f, f.End), f.Servers[oldLeader(f, f.End)]
	return firstInstant(f, func(at sim.Time) bool { return at >= since && leader.At(at).Role != film.Leader })
}

// isDivided reports whether the run ends in a partition.
func isDivided(f *film.Film) bool { return len(f.Network.At(f.End).Sides) > 1 }

// lastChange returns the time from which the links stay as they are until a later time.
func lastChange(f *film.Film, until sim.Time) (at sim.Time) {
	for i, n := range f.Network[1:] {
		if n.At <= until && !slices.Equal(n.Is.Links, f.Network[i].Is.Links) {
			at = n.At
		}
	}
	return at
}

// lastOp returns the last operation that is called from a time on and matches, or nil. Hints use it, so that none asks
// for the move that the reader has just made.
func lastOp(f *film.Film, from sim.Time, matches func(*film.Op) bool) *film.Op {
	for _, op := range slices.Backward(f.Ops) {
		if op.Call >= from && matches(op) {
			return op
		}
	}
	return nil
}
