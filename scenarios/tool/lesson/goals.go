package lesson

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"schism/checker"
	"schism/scenarios/internal/builtin/tuning"
	"schism/scenarios/tool/lesson/internal/cluster"
	"schism/scenarios/tool/lesson/internal/film"
	"schism/sim"
)

// The goals of the challenges. They examine only the run, so any moves that lead to the situation are a solution.

func solved(at sim.Time, format string, args ...any) result {
	return result{Grade: Grade{true, fmt.Sprintf(format, args...)}, At: at}
}

func missed(at sim.Time, format string, args ...any) result {
	return result{Grade: Grade{Text: fmt.Sprintf(format, args...)}, At: at, Missed: true}
}

func hint(format string, args ...any) result {
	return result{Grade: Grade{Text: fmt.Sprintf(format, args...)}}
}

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

// leaderCutOff reports whether the last server that could commit before the partition at a time is in a minority then.
func leaderCutOff(f *film.Film, at sim.Time) bool {
	leader, now := film.None, f.Network.At(at)
	for _, n := range f.Network {
		if n.At <= at && len(n.Is.Sides) == 1 && len(n.Is.Leaders) > 0 {
			leader = n.Is.Leaders[0]
		}
	}
	return leader != film.None && len(now.Sides[now.SideOf(leader)].Members) < quorumOf(f)
}

// frozen: a write is stuck on the side of the old leader, and another one commits during the partition. With the leader
// in the majority, the run would fit the wrong prediction that the leader's side continues.
func frozen(f *film.Film) result {
	i := slices.IndexFunc(f.Ops, func(op *film.Op) bool {
		return updates(op) && stuck(f, op) && leaderCutOff(f, op.Call)
	})
	switch {
	case i >= 0:
	case leaderCutOff(f, f.End):
		return hint("Click the client on the smaller side, and let it write.")
	case len(f.Network.At(f.End).Sides) > 1:
		return hint("The leader is on the larger side, which does not test the question. Move it to the smaller one.")
	default:
		return hint("Drag the leader aside.")
	}
	for _, op := range f.Ops {
		if waits := f.Ops[i]; op != waits && updates(op) && op.Succeeded() && leaderCutOff(f, op.Return) {
			return solved(max(op.Return, waits.Call.Add(stuckFor)), "%s could not %s, but %s could %s.", waits.Name(),
				waits.Text, op.Name(), op.Text)
		}
	}
	return hint("Now let the client on the other side write.")
}

// smallSideWrites: fewer than half of the servers commit a write, with quorums under which no run has a split-brain.
func smallSideWrites(f *film.Film) result {
	for _, c := range f.Checks {
		if c.Broken != film.Never {
			return missed(c.Broken, "That is a split-brain: two groups have decided without each other. "+
				"Raise the votes to elect.")
		}
	}

	rules := f.Network.At(f.End).Sides[0]
	if 2*rules.Need > rules.Voters {
		return hint("A commit needs %d copies, which no small side has. Open “Rules of the servers”.", rules.Need)
	}
	if gap := tuning.DescribeGap(checker.Quorums{Servers: rules.Voters, Election: rules.Elect,
		Commit: rules.Need}); gap != "" {
		return hint("These quorums allow a split-brain: %s.", gap)
	}

	isOnSmallSide := func(op *film.Op, at sim.Time) bool {
		n := f.Network.At(at)
		return n.Homes[op.Client] != film.None && 2*len(n.Sides[n.Homes[op.Client]].Members) < len(f.Servers)
	}
	for _, op := range f.Ops {
		if updates(op) && op.Succeeded() && isOnSmallSide(op, op.Call) && isOnSmallSide(op, op.Return) {
			return solved(op.Return, "%s could %s on the small side, and the others cannot elect a rival.", op.Name(),
				op.Text)
		}
	}
	return hint("Drag the leader and one other server aside, and let their client write.")
}

// twoLeaders: a server is elected while another one believes that it leads.
func twoLeaders(f *film.Film) result {
	for _, b := range beats(f, film.KindLead) {
		for i, track := range f.Servers {
			if old := track.At(b.At); i != b.Who && old.Role == film.Leader {
				return solved(b.At, "%s was elected in %s %d while %s still led %[2]s %[5]d.", film.Names(b.Who),
					f.Reign, f.Servers[b.Who].At(b.At).Reign, film.Names(i), old.Reign)
			}
		}
	}
	return hint("The others elect a new leader only if they stop hearing the old one.")
}

// dropped: a write is removed from the last log that had it, and is never committed.
func dropped(f *film.Film) result {
	for _, b := range beats(f, film.KindDrop) {
		op := b.Entry.Op
		if slices.ContainsFunc(f.Entries, func(e *film.Entry) bool { return e.Op == op && e.Committed != film.Never }) {
			continue
		}
		if f.Holders(b.Entry, b.At) == nil {
			return solved(b.At, "%s was removed from every log, and was never confirmed to %s.", b.Entry, op.Name())
		}
	}
	for _, e := range f.Entries {
		if e.Op != nil && e.Committed == film.Never && f.Holders(e, f.End) != nil {
			return hint("Play until the other side has a leader, and then heal.")
		}
	}
	return hint("Cut the leader off, and let its client write before it steps down.")
}

// kept: a side in which some servers lack a committed write gets a leader, which has it.
func kept(f *film.Film) result {
	for _, n := range f.Network {
		for _, side := range n.Is.Sides {
			for _, e := range f.Entries {
				if e.Op == nil || e.Committed >= n.At || side.Status != film.CanCommit || len(n.Is.Sides) == 1 {
					continue
				}
				then := f.Network.At(e.Committed)
				without := slices.DeleteFunc(slices.Clone(side.Members), func(i int) bool {
					return then.SideOf(i) == then.SideOf(e.Holders[0])
				})
				if len(without) > 0 && slices.Contains(f.Holders(e, n.At), side.Leader) {
					return solved(n.At, "%s had missed %s, but the leader of that side, %s, has it.",
						film.Names(without...), e, film.Names(side.Leader))
				}
			}
		}
	}
	return hint("Choose three servers that include n1 or n5.")
}

// changedInPartition returns the first write that was committed during a partition, or nil.
func changedInPartition(f *film.Film) *film.Entry {
	for _, e := range f.Entries {
		if e.Op != nil && e.Committed != film.Never && len(f.Network.At(e.Committed).Sides) > 1 {
			return e
		}
	}
	return nil
}

// hintAtRead returns the next step towards a read at a deposed leader.
func hintAtRead(f *film.Film) result {
	if e := changedInPartition(f); e != nil {
		return hint("Play until %s is committed. Then let the client on the old leader's side read.", e)
	}
	return hint("Cut the leader off, and let the client on the other side write.")
}

// staleFromLeader: a server that believes that it leads answers a default read with a stale value.
func staleFromLeader(f *film.Film) result {
	for _, op := range f.Ops {
		if op.Missed != nil && op.Work.Verb == cluster.Get && f.Servers[op.Server].At(op.Return).Role == film.Leader {
			return solved(op.Return, "%s answered that %s, after %s was committed.", film.Names(op.Server), op.Result(),
				op.Missed)
		}
	}
	return hintAtRead(f)
}

// freshOrNothing: a default read is stuck after the other side has changed the record.
func freshOrNothing(f *film.Film) result {
	e := changedInPartition(f)
	for _, op := range f.Ops {
		if e != nil && e.Committed < op.Call && op.Work.Verb == cluster.Get && stuck(f, op) {
			return solved(op.Call.Add(stuckFor), "%s's read had to wait, so it did not miss %s.", op.Name(), e)
		}
	}
	return hintAtRead(f)
}

// staleThenSynced: a client reads a stale value, and then the newest one after a sync.
func staleThenSynced(f *film.Film) result {
	next := hint("Delay the messages to the server that c2 is connected to: click that server.")
	if len(f.Network.At(f.End).Links) > 0 {
		next = hint("c2's server must lag. Let c1 write, and let c2 read right after the confirmation.")
	}
	for i, stale := range f.Ops {
		if stale.Missed == nil {
			continue
		}
		next = hint("Now let %s sync and read.", stale.Name())
		for _, op := range f.Ops[i+1:] {
			if op.Client == stale.Client && op.Work.Verb == cluster.GetSynced && op.Succeeded() && op.Missed == nil {
				return solved(op.Return, "%s read %s, and after a sync %s.", op.Name(), stale.Result(), op.Result())
			}
		}
	}
	return next
}

// allFrozen: a write is stuck while no side of a partition is large enough for a quorum.
func allFrozen(f *film.Film) result {
	sizes := func(at sim.Time) (text []string) {
		for _, side := range f.Network.At(at).Sides {
			if len(side.Members) >= side.Need {
				return nil
			}
			text = append(text, strconv.Itoa(len(side.Members)))
		}
		return text
	}
	for _, op := range f.Ops {
		if s := sizes(op.Call); s != nil && updates(op) && stuck(f, op) {
			return solved(op.Call.Add(stuckFor), "%s: no side had the quorum of %d.", strings.Join(s, " | "),
				quorumOf(f))
		}
	}
	if sizes(f.End) != nil {
		return hint("Now let a client write.")
	}
	return hint("One side is still large enough. Drag servers, or change the number of parts in the headline.")
}

// deposed: a leader with a quorum steps down for a term that never had a leader.
func deposed(f *film.Film) result {
	for _, b := range beats(f, film.KindStepDown) {
		was, now := f.Servers[b.Who].At(b.At-1), f.Servers[b.Who].At(b.At)
		replaced := slices.ContainsFunc(beats(f, film.KindLead), func(l film.Beat) bool {
			return l.At < b.At && f.Servers[l.Who].At(l.At).Reign > was.Reign
		})
		earlier := f.Network.At(b.At.Add(-200 * time.Millisecond))
		if now.Reign > was.Reign && !replaced && len(earlier.Links) > 0 && earlier.Reach[b.Who] >= quorumOf(f) {
			return solved(b.At, "%s led term %d with a quorum, and stepped down for term %d.", film.Names(b.Who),
				was.Reign, now.Reign)
		}
	}
	if len(f.Network.At(f.End).Sides) > 1 {
		return hint("Play until the term of a cut-off follower has grown, and then heal.")
	}
	return hint("Cut off one follower.")
}

// deaf: for a second, a leader that all others hear stays in office without a quorum.
func deaf(f *film.Film) result {
	leader := func(n film.Network) int {
		s := n.Sides[0]
		if s.Live || len(n.Links) == 0 ||
			slices.ContainsFunc(n.Links, func(l film.Link) bool { return l.To != s.Leader }) {
			return film.None
		}
		return s.Leader
	}
	for _, n := range f.Network {
		later := n.At.Add(time.Second)
		if i := leader(n.Is); i != film.None && later <= f.End && leader(f.Network.At(later)) == i {
			return solved(later, "%s heard no quorum for a second, and no other server was elected.", film.Names(i))
		}
	}
	return hint("Click the leader, and choose which of its messages never arrive.")
}

// violates returns the goal of violating a guarantee.
func violates(check int, advice string) func(*film.Film) result {
	return func(f *film.Film) result {
		if c := f.Checks[check]; c.Broken != film.Never {
			return solved(c.Broken, "%s", c.Detail)
		}
		return hint("%s", advice)
	}
}

// twoHolders: a client gets the lock before the previous holder has learnt that its session has expired.
func twoHolders(f *film.Film) result {
	next := hint("Cut c1 off from the quorum, play until its session expires, and let c2 take the lock.")
	var holder *film.Op
	for _, op := range f.Ops {
		if op.Work.Verb != cluster.Lock || !op.Succeeded() {
			continue
		}
		if holder != nil && holder.Client != op.Client {
			if !slices.ContainsFunc(beats(f, film.KindExpired), func(b film.Beat) bool {
				return b.Who == holder.Client && holder.Return < b.At && b.At < op.Return
			}) {
				return solved(op.Return, "%s got the lock with %s, and %s with %s, before %[1]s heard of its expiry.",
					holder.Name(), holder.Version, op.Name(), op.Version)
			}
			next = hint("%s learnt of the expiry first. Keep it cut off.", holder.Name())
		}
		holder = op
	}
	return next
}

// quorumOf returns the number of servers that commit an entry. The page's cluster has one fixed member list, so every
// side has the same.
func quorumOf(f *film.Film) int { return f.Network.At(f.End).Sides[0].Need }
