package lesson

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"schism/scenarios/tool/lesson/internal/cluster"
	"schism/scenarios/tool/lesson/internal/film"
	"schism/sim"
)

// The goals of the challenges. They examine only the run, so any moves that lead to the situation are a solution.

func solved(at sim.Time, format string, args ...any) *result {
	return &result{Grade: Grade{true, fmt.Sprintf(format, args...)}, At: at}
}

func missed(at sim.Time, format string, args ...any) *result {
	return &result{Grade: Grade{Text: fmt.Sprintf(format, args...)}, At: at, Missed: true}
}

// frozen: a write is stuck on the side of the old leader, and another one commits during the partition. With the leader
// in the majority, or crashed, the run would fit the wrong prediction that the leader's side continues.
func frozen(f *film.Film) *result {
	for _, waits := range f.Ops {
		isBesideLeader := func(s situation) bool { return s.isWithLeader(waits.Client) && s.isRunning(s.oldLeader()) }
		if !updates(waits) || !stuck(f, waits, isBesideLeader) {
			continue
		}
		for _, op := range f.Ops {
			end := max(op.Return, waits.Call.Add(stuckFor))
			if updates(op) && op.Succeeded() && (!waits.Succeeded() || waits.Return > end) &&
				throughout(f, min(op.Call, waits.Call), end, situation.isLeaderCutOff) {
				return solved(end, "%s could not %s, but %s could %s.", waits.Name(), waits.Text, op.Name(), op.Text)
			}
		}
	}
	return nil
}

// smallSideWrites: a side of two commits a write while all servers run, with quorums under which no run has a
// split-brain.
func smallSideWrites(f *film.Film) *result {
	for _, c := range f.Checks {
		if c.Broken != film.Never {
			return missed(c.Broken, "That is a split-brain: two groups have decided without each other. "+
				"Raise the votes to elect.")
		}
	}
	for _, op := range f.Ops {
		isOnSideOfTwo := func(s situation) bool {
			side := s.home(op.Client)
			return len(side.Members) == 2 && side.Reach == 2 && s.allRun() && hintAtQuorums(s) == ""
		}
		if updates(op) && op.Succeeded() && throughout(f, op.Call, op.Return, isOnSideOfTwo) {
			return solved(op.Return, "%s could %s on a side of two, and the others cannot elect a rival.", op.Name(),
				op.Text)
		}
	}
	return nil
}

// twoLeaders: two servers run and believe that they lead. A paused one does not count, since the stage shows no role.
func twoLeaders(f *film.Film) *result {
	s, ok := earliest(f, func(s situation) bool { return len(s.servers(s.leads)) > 1 })
	if !ok {
		return nil
	}
	leaders := s.servers(s.leads)
	slices.SortFunc(leaders, func(i, j int) int { return int(s.server(j).Reign) - int(s.server(i).Reign) })
	return solved(s.at, "%s was elected in %s %d while %s still led %[2]s %[5]d.", film.Names(leaders[0]), f.Reign,
		s.server(leaders[0]).Reign, film.Names(leaders[1]), s.server(leaders[1]).Reign)
}

// dropped: a write is removed from the last log that had it, and is never committed.
func dropped(f *film.Film) *result {
	for _, b := range beats(f, film.KindDrop) {
		isCommitted := func(e *film.Entry) bool { return e.Op == b.Entry.Op && e.Committed != film.Never }
		if !slices.ContainsFunc(f.Entries, isCommitted) && f.Holders(b.Entry, b.At) == nil {
			return solved(b.At, "%s was removed from every log, and was never confirmed to %s.", b.Entry,
				b.Entry.Op.Name())
		}
	}
	return nil
}

// lacking returns the servers that do not have an entry.
func (s situation) lacking(e *film.Entry) []int {
	holders := s.film.Holders(e, s.at)
	return s.servers(func(i int) bool { return !slices.Contains(holders, i) })
}

// kept: a side of three, in which some servers lack the committed green, gets a leader, which has it.
func kept(f *film.Film) *result {
	green := entryOf(f, "green")
	if green == nil {
		return nil
	}
	for _, s := range situations(f, green.Committed, f.End) {
		formed := situationAt(f, s.since())
		for _, side := range s.Sides {
			isElsewhere := func(i int) bool { return !slices.Contains(side.Members, i) }
			without := slices.DeleteFunc(formed.lacking(green), isElsewhere)
			isOfThree := side.Status == film.CanCommit && len(side.Members) == 3
			if isOfThree && green.Committed < formed.at && len(without) > 0 && !slices.Contains(without, side.Leader) {
				return solved(s.at, "%s had missed %s, but the leader of that side, %s, has it.",
					film.Names(without...), green, film.Names(side.Leader))
			}
		}
	}
	return nil
}

// overtaken returns the last write that a later leader has committed, if the side of a client has a server that still
// believes that it leads. Otherwise it returns nil.
func (s situation) overtaken(client int) *film.Entry {
	leader := s.home(client).Leader
	for _, e := range slices.Backward(s.film.Entries) {
		if leader != film.None && e.Op != nil && e.Committed <= s.at && e.Reign > s.server(leader).Reign {
			return e
		}
	}
	return nil
}

// staleFromLeader: a server that believes that it leads answers a default read with a stale value.
func staleFromLeader(f *film.Film) *result {
	for _, op := range f.Ops {
		if op.Missed != nil && op.Work.Verb == cluster.Get && situationAt(f, op.Return).leads(op.Server) {
			return solved(op.Return, "%s answered that %s, after %s was committed.", film.Names(op.Server), op.Result(),
				op.Missed)
		}
	}
	return nil
}

// freshOrNothing: a default read is stuck at a replaced leader, after its successor has changed the record.
func freshOrNothing(f *film.Film) *result {
	for _, op := range f.Ops {
		isOvertaken := func(s situation) bool { return s.overtaken(op.Client) != nil }
		if op.Work.Verb == cluster.Get && stuck(f, op, isOvertaken) {
			return solved(op.Call.Add(stuckFor), "%s's read had to wait, so it did not miss %s.", op.Name(),
				situationAt(f, op.Call).overtaken(op.Client))
		}
	}
	return nil
}

// The indexes of the clients that tasks name.
const c1, c2 = 0, 1

// staleThenSynced: c2 reads a stale value, and then the newest one after a sync.
func staleThenSynced(f *film.Film) *result {
	var stale *film.Op
	for _, op := range f.Ops {
		switch {
		case op.Client != c2:
		case op.Missed != nil:
			stale = op
		case stale != nil && op.Work.Verb == cluster.GetSynced && op.Succeeded():
			return solved(op.Return, "%s read %s, and after a sync %s.", op.Name(), stale.Result(), op.Result())
		}
	}
	return nil
}

// isTooSmall reports whether no side has enough servers for a quorum, even if all of them run.
func (s situation) isTooSmall() bool {
	return !slices.ContainsFunc(s.Sides, func(side film.Side) bool { return len(side.Members) >= side.Need })
}

// allFrozen returns the goal that a write is stuck while no side is large enough for a quorum, in a partition of at
// most the given number of parts.
func allFrozen(mostParts int) func(*film.Film) *result {
	isSplit := func(s situation) bool { return s.isTooSmall() && len(s.Sides) <= mostParts }
	return func(f *film.Film) *result {
		i := slices.IndexFunc(f.Ops, func(op *film.Op) bool { return updates(op) && stuck(f, op, isSplit) })
		if i < 0 {
			return nil
		}
		s := situationAt(f, f.Ops[i].Call.Add(stuckFor))
		var sizes []string
		for _, side := range s.Sides {
			sizes = append(sizes, strconv.Itoa(len(side.Members)))
		}
		return solved(s.at, "%s: no side had the quorum of %d.", strings.Join(sizes, " | "), s.quorum())
	}
}

// deposed: a leader steps down for a term that never had a leader, and that a server has raised while it was cut off
// from that leader. From then on, the leader has always reached a quorum.
func deposed(f *film.Film) *result {
	for _, b := range beats(f, film.KindStepDown) {
		was, now := f.Servers[b.Who].At(b.At-1).Reign, f.Servers[b.Who].At(b.At).Reign
		isReplaced := slices.ContainsFunc(beats(f, film.KindLead), func(l film.Beat) bool {
			return l.At < b.At && f.Servers[l.Who].At(l.At).Reign > was
		})
		isHealthy := func(s situation) bool { return s.Reach[b.Who] >= s.quorum() }
		for i, track := range f.Servers {
			raised, ok := earliest(f, func(s situation) bool { return s.server(i).Reign > was })
			if ok && now > was && !isReplaced && raised.at < b.At && track.At(b.At).Reign >= now &&
				raised.IsCut(b.Who, i) && throughout(f, raised.at, b.At, isHealthy) {
				return solved(b.At, "%s led term %d with a quorum, and stepped down for term %d of %s.",
					film.Names(b.Who), was, now, film.Names(i))
			}
		}
	}
	return nil
}

// isOneWay reports whether all servers run, and each impaired link is a cut in only one direction.
func (s situation) isOneWay() bool {
	isOther := func(l film.Link) bool { return l.Trouble != film.Cut || s.IsCut(l.To, l.From) }
	return s.allRun() && !slices.ContainsFunc(s.Links, isOther)
}

// deaf: for a second, cuts in one direction freeze all servers.
func deaf(f *film.Film) *result {
	for _, n := range f.Network[1:] {
		end, leader := n.At.Add(time.Second), n.Is.Sides[0].Leader
		isHeard := func(s situation) bool {
			return s.leads(leader) && !slices.ContainsFunc(s.Links, func(l film.Link) bool { return l.From == leader })
		}
		switch {
		case !throughout(f, n.At, end, func(s situation) bool { return s.isOneWay() && s.isFrozen() }):
		case leader != film.None && throughout(f, n.At, end, isHeard):
			return solved(end, "%s heard no quorum for a second, and its heartbeats prevented an election.",
				film.Names(leader))
		default:
			return solved(end, "For a second, no server could win an election or commit.")
		}
	}
	return nil
}

// violates returns the goal of violating a guarantee.
func violates(check int) func(*film.Film) *result {
	return func(f *film.Film) *result {
		if c := f.Checks[check]; c.Broken != film.Never {
			return solved(c.Broken, "%s", c.Detail)
		}
		return nil
	}
}

// twoHolders: a client gets the lock before the previous holder has learnt that its session has expired.
func twoHolders(f *film.Film) *result {
	var holder *film.Op
	for _, op := range f.Ops {
		if op.Work.Verb != cluster.Lock || !op.Succeeded() {
			continue
		}
		if holder != nil && holder.Client != op.Client && lockOf(f, holder.Client, op.Return).Noticed > op.Return {
			return solved(op.Return, "%s got the lock with %s, and %s with %s, before %[1]s heard of its expiry.",
				holder.Name(), holder.Version, op.Name(), op.Version)
		}
		holder = op
	}
	return nil
}

// lockOf returns the last lock that a client has got up to a time. If it has got none, all times of the result are 0.
func lockOf(f *film.Film, client int, at sim.Time) (last film.Holding) {
	for _, h := range f.Holdings {
		if h.Client == client && h.Kind == "lock" && h.From <= at {
			last = h
		}
	}
	return last
}
