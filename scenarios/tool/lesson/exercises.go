package lesson

import (
	"slices"
	"time"

	"schism/scenarios/tool/lesson/internal/cluster"
	"schism/scenarios/tool/lesson/internal/film"
	"schism/sim"
)

// exercises lists the tasks with which the chapters end, under the names of the chapters. The last step of a chapter
// has the text of its task, and Why is the answer. Start has no faults or operations after that step.
var exercises = withSolutions([]Challenge{
	{
		Name: "split-brain", goal: quorumMoved,
		Start: blue("raft", 5).with(split(2200, 1, 5), ask(2300, 1, "put color green"), ask(3000, 2, "delete color")),
		Why: "The side with three servers continues, and the other one freezes. The record does not come back: the " +
			"delete was committed, so it is final.",
		moves: []move{split(3600, 1, 3, 5).byDragging(3600, "left", 3)},
	},
	{
		Name: "quorum", goal: frozenByCrashes, Start: blue("raft", 5),
		Why: "It takes three crashes. After two, the other three servers are still a quorum: five servers tolerate " +
			"two failures.",
		moves: []move{crash(2000, "n1"), crash(2000, "n2"), crash(2000, "n3")},
	},
	{
		Name: "election", goal: votesLost, Start: blue("raft", 5).paper(),
		Why: "It takes three. After two losses, its own vote and two others are still a quorum of the five servers.",
		moves: []move{
			fault(2000, "provoke n1 timeout").instruction(2000, "click n1 and choose “Force timeout”"),
			dropRequest(2000, "n2"), dropRequest(2000, "n3"), dropRequest(2000, "n4"),
		},
	},
	{
		Name: "replication", goal: committedLate,
		Start: blue("raft", 5).paper().with(split(2200, 1, 5), ask(2300, 1, "put color green")),
		Why: "An uncommitted entry can go either way. A leader that has it can commit it, and one that lacks it " +
			"can overwrite it.",
		moves: []move{heal(2350)},
	},
	{
		Name: "etcd", goal: readAcrossCompaction, Start: blue("raft", 3).with(ask(1500, 1, "put color green")),
		Why: "A compaction discards only superseded versions, so the current value stays readable.",
		moves: []move{ask(2000, 2, "get color rev 2"), ask(2200, 2, "compact 3"), ask(2400, 2, "get color rev 2"),
			ask(2600, 2, "get color")},
	},
	{
		Name: "zookeeper", goal: lockPassedOn, Start: blue("zab", 3).with(ask(1500, 1, "lock"), split(2200, 1)),
		Why: "c2 gets the lock only after c1's session has expired, which deletes /lock. A cut alone does not " +
			"release a lock.",
		moves: []move{ask(2500, 2, "lock"), ask(5000, 2, "lock")},
	},
	{
		Name: "comparison", goal: majorityWrites, Start: blue("both", 5),
		Why:   "They agree: in both, the side with the quorum elects a leader and continues, and n5 commits nothing.",
		moves: []move{drag(2000, 5), ask(4000, 2, "put color green")},
	},
})

// firstInstant returns the first time from which a condition on the servers or the network holds, or film.Never.
func firstInstant(f *film.Film, holds func(at sim.Time) bool) sim.Time {
	first := film.Never
	try := func(at sim.Time) {
		if at < first && holds(at) {
			first = at
		}
	}
	for _, change := range f.Network {
		try(change.At)
	}
	for _, change := range slices.Concat(f.Servers...) {
		try(change.At)
	}
	return first
}

// quorumMoved: n1 and n5 learn of the committed delete while the network is still partitioned.
func quorumMoved(f *film.Film) result {
	const n1, n5 = 0, 4
	k := slices.IndexFunc(f.Entries, func(e *film.Entry) bool { return e.Short == "delete" })
	if k < 0 || len(f.Servers) <= n5 {
		return missed(0, "This run has no delete, so it cannot show whether the record comes back.")
	}
	at := firstInstant(f, func(at sim.Time) bool {
		return min(f.Servers[n1].At(at).Commit, f.Servers[n5].At(at).Commit) >= f.Entries[k].Index
	})
	n := f.Network.At(at)
	switch side := n.Sides[n.SideOf(n5)]; {
	case at == film.Never:
		return hint("The side of n5 has no quorum. It needs three running servers.")
	case len(n.Sides) == 1 || side.Leader == film.None || n.Homes[0] != n.SideOf(n5):
		return missed(at, "n1 and n5 have rejoined the others, so the left side never had its own quorum. Keep the "+
			"cut, and move n3 to the left.")
	default:
		return solved(at, "%s leads the left side, and n1 and n5 have copied the delete.", film.Names(side.Leader))
	}
}

// frozenByCrashes: crashes alone freeze the cluster.
func frozenByCrashes(f *film.Film) result {
	crashed := func(at sim.Time) (servers []int) {
		for i, track := range f.Servers {
			if !track.At(at).Up() {
				servers = append(servers, i)
			}
		}
		return servers
	}
	isTooFew := func(at sim.Time) bool { return at > 0 && len(f.Servers)-len(crashed(at)) < quorumOf(f) }
	if at := firstInstant(f, isTooFew); at != film.Never {
		return solved(at, "%s have crashed, which leaves no quorum.", film.Names(crashed(at)...))
	}

	at := firstInstant(f, func(at sim.Time) bool {
		return at > 0 && !slices.ContainsFunc(f.Network.At(at).Sides, func(s film.Side) bool { return s.Live })
	})
	switch down := crashed(f.End); {
	case at != film.Never:
		return missed(at, "The cluster froze, but a cut or a pause helped. Use only crashes.")
	case len(f.Network.At(f.End).Links) > 0:
		return hint("This task needs only crashes: undo the other faults.")
	case down == nil:
		return hint("Click a server, and press “Crash”.")
	default:
		return hint("The %d servers that still run are a quorum. Crash another one.", len(f.Servers)-len(down))
	}
}

// votesLost: a forced candidate fails, with no more lost votes than that takes.
func votesLost(f *film.Film) result {
	const ballot = 100 * time.Millisecond // longer than a request and its answer, shorter than an election timeout
	last := hint("Click a follower, and press “Force timeout”.")
	for _, b := range beats(f, film.KindCampaign) {
		if !b.IsForced {
			continue
		}
		lost, end := 0, min(f.End, b.At.Add(ballot))
		for _, m := range f.Messages {
			if m.Lost && b.At <= m.Sent && m.Sent < end &&
				(m.Kind == "RequestVote" && m.From == b.Who || m.Kind == "RequestVoteResponse" && m.To == b.Who) {
				lost++
			}
		}
		name, others := film.Names(b.Who), len(f.Servers)-1
		switch fatal := len(f.Servers) - quorumOf(f) + 1; {
		case f.Servers[b.Who].At(end).Role == film.Leader:
			last = missed(end, "%s won, with %d of %d votes from the others lost. Drop more of its requests.", name,
				lost, others)
		case f.Servers[b.Who].At(end).Role != film.Candidate || lost < fatal:
			last = missed(end, "%s was stopped by another fault. Only drop its requests.", name)
		case lost == fatal:
			return solved(end, "%s failed, with %d of %d votes from the others lost.", name, lost, others)
		default:
			last = missed(end, "%s failed, with %d of %d votes from the others lost. Would fewer do?", name, lost,
				others)
		}
	}
	return last
}

// committedLate: the write that was stuck in the partition is committed.
func committedLate(f *film.Film) result {
	for _, b := range f.Beats {
		switch {
		case b.Entry == nil || b.Entry.Short != "green":
		case b.Kind == film.KindCommit:
			return solved(b.At, "This time %s has committed green.", film.Names(b.Who))
		case b.Kind == film.KindDrop && f.Holders(b.Entry, b.At) == nil:
			return missed(b.At, "The others elected a leader first, so green is overwritten again. Heal before you "+
				"press Play.")
		}
	}
	return hint("Press “heal”, at the foot of the cut.").until(leaderReplaced(f),
		"The others elected a leader first. Try again, and heal at once.")
}

// leaderReplaced returns the first time at which a server can commit while the old leader is cut off, or film.Never.
func leaderReplaced(f *film.Film) sim.Time {
	return firstInstant(f, func(at sim.Time) bool { return len(f.Network.At(at).Leaders) > 0 && leaderCutOff(f, at) })
}

// readAcrossCompaction: a past read succeeds, and fails after a compaction. Then a read of the current value succeeds.
func readAcrossCompaction(f *film.Film) result {
	var read, compacted, refused *film.Op
	for _, op := range f.Ops {
		switch verb := op.Work.Verb; {
		case op.Outcome != sim.OK:
		case verb == cluster.GetPast && op.Succeeded() && compacted == nil:
			read = op
		case verb == cluster.Compact && read == nil:
			return missed(op.Return, "The history was compacted before you read it. Read at revision 2 first.")
		case verb == cluster.Compact:
			compacted = op
		case verb == cluster.GetPast && !op.Succeeded() && compacted != nil:
			refused = op
		case op.Reads() && refused != nil:
			return solved(op.Return, "Revision %d is gone, and the last read found that %s.",
				refused.Work.Revision, op.Result())
		}
	}
	switch {
	case read == nil:
		return hint("Click c2, and choose “Read at revision 2”.")
	case compacted == nil:
		return hint("Now choose “Compact the history”.")
	case refused == nil:
		return hint("Now read at revision %d again.", read.Work.Revision)
	}
	return hint("Now read the current value, with “Read color”.")
}

// lockPassedOn: a client is refused the lock, and gets it later.
func lockPassedOn(f *film.Film) result {
	var refused *film.Op
	for _, op := range f.Ops {
		switch {
		case op.Work.Verb != cluster.Lock || op.Client == 0 || op.Outcome != sim.OK:
		case !op.Succeeded():
			refused = op
		case refused == nil:
			return missed(op.Return, "%s first asked after c1's session had expired. Ask before you press Play, too.",
				op.Name())
		default:
			return solved(op.Return, "%s was refused at first, and now has the lock.", refused.Name())
		}
	}
	expiry := slices.IndexFunc(f.Beats, func(b film.Beat) bool { return b.Mark == "expiry" })
	switch {
	case expiry < 0:
		return hint("c1 can keep its session alive. Cut it off from the quorum again.")
	case refused == nil:
		return hint("Click c2, and choose “Take the lock”.")
	}
	return hint("Play until c1's session has expired.").until(f.Beats[expiry].At, "Now let c2 take the lock once more.")
}

// majorityWrites: a write is committed while the old leader is cut off.
func majorityWrites(f *film.Film) result {
	const write = "Now click c2, and let it write."
	next := hint("Play until both systems have a new leader.").until(leaderReplaced(f), write)
	for _, op := range f.Ops {
		switch n := f.Network.At(op.Call); {
		case !updates(op) || !leaderCutOff(f, op.Call):
		case op.Succeeded() && leaderCutOff(f, op.Return):
			return solved(op.Return, "%s could %s without the old leader.", op.Name(), op.Text)
		case n.Homes[op.Client] == film.None || !n.Sides[n.Homes[op.Client]].Live:
			next = hint("%s's side has no quorum. Use the other client.", op.Name())
		default:
			next = hint("%s asked before both systems had a new leader. Press Play.", op.Name()).
				until(leaderReplaced(f), write)
		}
	}
	if !leaderCutOff(f, f.End) {
		return hint("The leader n5 is not cut off from the quorum. Drag it aside, alone.")
	}
	return next
}
