package lesson

import (
	"cmp"
	"fmt"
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
		Name: "split-brain", goal: quorumMoved, hint: hintAtDelete,
		Start: blue("raft", 5).with(split(2200, 1, 5), ask(2300, 1, "put color green"), ask(3000, 2, "delete color")),
		Why: "The side with the quorum continues, and the other one freezes. The old record does not come back: " +
			"a committed delete is final. Only a new write sets color again.",
		moves: []move{split(3600, 1, 3, 5).byDragging(3600, "left", 3)},
	},
	{
		Name: "quorum", goal: frozenByCrashes, hint: hintAtCrashes, Start: blue("raft", 5),
		Why: "It takes three crashes. After two, the other three servers are still a quorum: five servers tolerate " +
			"two failures.",
		moves: []move{crash(2000, "n1"), crash(2000, "n2"), crash(2000, "n3")},
	},
	{
		Name: "election", goal: votesLost, hint: hintAtVotes, Start: blue("raft", 5).paper(),
		Why: "It takes three. After two losses, its own vote and two others are still a quorum of the five servers.",
		moves: []move{
			fault(2000, "provoke n1 timeout").instruction(2000, "click n1 and choose “Force timeout”"),
			dropRequest(2000, "n2"), dropRequest(2000, "n3"), dropRequest(2000, "n4"),
		},
	},
	{
		Name: "replication", goal: committedLate, hint: hintAtHeal,
		Start: blue("raft", 5).paper().with(split(2200, 1, 5), ask(2300, 1, "put color green")),
		Why: "An uncommitted entry can go either way. A leader that has it can commit it, and one that lacks it " +
			"can overwrite it.",
		moves: []move{heal(2350)},
	},
	{
		Name: "etcd", goal: readAcrossCompaction, hint: hintAtCompaction,
		Start: blue("raft", 3).with(ask(1500, 1, "put color green")),
		Why:   "A compaction discards only superseded versions, so the current value stays readable.",
		moves: []move{ask(2000, 2, "get color rev 2"), ask(2200, 2, "compact 3"), ask(2400, 2, "get color rev 2"),
			ask(2600, 2, "get color")},
	},
	{
		Name: "zookeeper", goal: lockPassedOn, hint: hintAtRefusal,
		Start: blue("zab", 3).with(ask(1500, 1, "lock"), split(2200, 1)),
		Why: "c2 gets the lock only after c1's session has expired, which deletes /lock. A cut alone does not " +
			"release a lock.",
		moves: []move{ask(2500, 2, "lock"), ask(5000, 2, "lock")},
	},
	{
		Name: "comparison", goal: majorityWrites, hint: hintAtMajority, Start: blue("both", 5),
		Why:   "They agree: in both, the side with the quorum elects a leader and continues, and n5 commits nothing.",
		moves: []move{drag(2000, 5), ask(4000, 2, "put color green")},
	},
})

// The indexes of the servers on the left in the first exercise.
const n1, n5 = 0, 4

// quorumMoved: n1 and n5 learn of the committed delete while the network is still partitioned.
func quorumMoved(f *film.Film) *result {
	e := entryOf(f, "")
	if e == nil || e.Committed == film.Never || len(f.Servers) <= n5 {
		return missed(0, "No delete is committed in this run, so it cannot show whether the record comes back.")
	}
	s, ok := earliest(f, func(s situation) bool { return min(s.server(n1).Commit, s.server(n5).Commit) >= e.Index })
	const advice = " Try again, and only drag n3."
	switch {
	case !ok:
		return nil
	case !s.isDivided():
		return missed(s.at, "n1 and n5 have the delete, but the cut is healed."+advice)
	case s.SideOf(n5) != 0:
		return missed(s.at, "n1 and n5 have the delete, but n5 is no longer on the left side."+advice)
	case s.Sides[0].Status != film.CanCommit:
		return missed(s.at, "n1 and n5 have the delete, but the left side cannot commit."+advice)
	}
	return solved(s.at, "%s leads the left side, and n1 and n5 have copied the delete.", film.Names(s.Sides[0].Leader))
}

func hintAtDelete(s situation) string {
	if s.SideOf(n1) != s.SideOf(n5) {
		return "n1 and n5 are apart, and only one side can have a quorum. Try again, and only drag n3."
	}
	for _, i := range []int{n5, n1} {
		switch {
		case s.server(i).Commit >= entryOf(s.film, "").Index:
		case !s.isRunning(i):
			return film.Names(i) + " does not run, so it cannot copy the delete. Try again, and only drag n3."
		case !s.side(i).Live:
			return fmt.Sprintf("The side of %s has no quorum. It needs three running servers.", film.Names(i))
		}
	}
	return "A fault of the links keeps the delete from n1 or n5. Try again, and only drag n3."
}

func (s situation) crashed() []int { return s.servers(func(i int) bool { return !s.server(i).Up() }) }

// frozenByCrashes: crashes alone freeze the cluster.
func frozenByCrashes(f *film.Film) *result {
	if s, ok := earliest(f, func(s situation) bool { return len(f.Servers)-len(s.crashed()) < s.quorum() }); ok {
		return solved(s.at, "%s have crashed, which leaves no quorum.", film.Names(s.crashed()...))
	}
	if s, ok := earliest(f, situation.isFrozen); ok {
		return missed(s.at, "The cluster froze, but a cut or a pause helped. Use only crashes.")
	}
	return nil
}

func hintAtCrashes(s situation) string {
	running := len(s.servers(s.isRunning))
	switch {
	case len(s.Links) > 0 || running+len(s.crashed()) < len(s.Reach):
		return "This task needs only crashes: undo the other faults."
	case s.allRun():
		return "Click a server, and press “Crash”."
	}
	return fmt.Sprintf("The %d servers that still run are a quorum. Crash another one.", running)
}

// votesLost: a forced candidate fails, with no more lost votes than that takes, and no other fault. A crashed or
// cut-off voter loses its request too, although the reader has not dropped it.
func votesLost(f *film.Film) (last *result) {
	const ballot = 100 * time.Millisecond // longer than a request and its answer, shorter than an election timeout
	for _, b := range beats(f, film.KindCampaign) {
		if !b.IsForced {
			continue
		}
		began, end := situationAt(f, b.At), situationAt(f, min(f.End, b.At.Add(ballot)))
		lost := len(end.servers(func(voter int) bool {
			return slices.ContainsFunc(f.Messages, func(m film.Message) bool {
				isRequest := m.Kind == "RequestVote" && m.From == b.Who && m.To == voter
				isVote := m.Kind == "RequestVoteResponse" && m.From == voter && m.To == b.Who
				return m.Lost && b.At <= m.Sent && m.Sent < end.at && (isRequest || isVote)
			})
		}))
		campaigns := func(s situation) bool {
			now := s.server(b.Who)
			return s.isRunning(b.Who) && now.Role == film.Candidate && now.Reign == began.server(b.Who).Reign
		}

		name, others := film.Names(b.Who), len(f.Servers)-1
		switch fatal := len(f.Servers) - end.quorum() + 1; {
		case end.isRunning(b.Who) && !throughout(f, b.At, end.at, situation.isUndisturbed):
			last = missed(end.at, "Another fault has disturbed the election of %s. Only drop its requests.", name)
		case end.leads(b.Who):
			last = missed(end.at, "%s won, with %d of %d votes from the others lost. Drop more of its requests.", name,
				lost, others)
		case lost < fatal || !throughout(f, b.At, end.at, campaigns):
			last = missed(end.at, "%s was stopped by another fault. Only drop its requests.", name)
		case lost == fatal:
			return solved(end.at, "%s failed, with %d of %d votes from the others lost.", name, lost, others)
		default:
			last = missed(end.at, "%s failed, with %d of %d votes from the others lost. Would fewer do?", name, lost,
				others)
		}
	}
	return last
}

func hintAtVotes(situation) string { return "Click a follower, and press “Force timeout”." }

// committedLate: the write that was stuck in the partition is committed.
func committedLate(f *film.Film) *result {
	green := entryOf(f, "green")
	for _, b := range f.Beats {
		switch {
		case green == nil || b.Entry != green:
		case b.Kind == film.KindCommit:
			return solved(b.At, "This time %s has committed green.", film.Names(b.Who))
		case b.Kind == film.KindDrop && f.Holders(green, b.At) == nil:
			return missed(b.At, "The others elected a leader first, so green is overwritten again. %s",
				adviceOnHeal(situationAt(f, b.At)))
		}
	}
	return nil
}

// adviceOnHeal returns the advice after the others have elected a leader. It blames a late heal only in a run without
// other faults: a crash of the leader causes an election even after a heal at once.
func adviceOnHeal(s situation) string {
	isForced := func(b film.Beat) bool { return b.IsForced && b.At <= s.at }
	hasNoOtherFault := func(s situation) bool { return s.isUndisturbed() || s.isDivided() && s.allRun() }
	if slices.ContainsFunc(s.film.Beats, isForced) || !throughout(s.film, 1, s.at, hasNoOtherFault) {
		return "Try again: heal, and cause no other fault."
	}
	return "Try again, and heal at once."
}

func hintAtHeal(s situation) string {
	switch green := entryOf(s.film, "green"); {
	case green != nil && s.isSuperseded(green):
		return "The others elected a leader first. " + adviceOnHeal(s)
	case s.isDivided():
		return "Press “heal”, at the foot of the cut."
	}
	return "Another fault keeps green from being committed. Try again, and only heal."
}

// readAcrossCompaction: a past read succeeds, and fails after a compaction. Then a read of the current value succeeds.
func readAcrossCompaction(f *film.Film) *result {
	decided, _ := followCompaction(f)
	return decided
}

func hintAtCompaction(s situation) string {
	if op := s.lastOp(func(*film.Op) bool { return true }); op != nil && op.Outcome != sim.OK {
		return op.Name() + " gets no answer. Undo the faults, and ask again."
	}
	_, next := followCompaction(s.film)
	return next
}

// followCompaction returns the result of readAcrossCompaction, or else the next operation as a hint.
func followCompaction(f *film.Film) (decided *result, next string) {
	var read, compacted, refused *film.Op
	next = "Click c2, and choose “Read at revision 2”."
	for _, op := range f.Ops {
		switch verb := op.Work.Verb; {
		case op.Outcome != sim.OK:
		case verb == cluster.GetPast && op.Succeeded() && compacted == nil:
			read, next = op, "Now choose “Compact the history”."
		case verb == cluster.Compact && read == nil:
			return missed(op.Return, "The history was compacted before you read it. Read at revision 2 first."), ""
		case verb == cluster.Compact && refused == nil:
			compacted, next = op, fmt.Sprintf("Now read at revision %d again.", read.Work.Revision)
		case verb == cluster.GetPast && !op.Succeeded() && compacted != nil:
			refused, next = op, "Now read the current value, with “Read color”."
		case op.Reads() && refused != nil:
			return solved(max(refused.Return, op.Return), "Revision %d is gone, and the last read found that %s.",
				refused.Work.Revision, op.Result()), ""
		}
	}
	return nil, next
}

// lockPassedOn: a client is refused the lock, and gets it later.
func lockPassedOn(f *film.Film) *result {
	isRefused := map[int]bool{}
	for _, op := range f.Ops {
		switch {
		case op.Work.Verb != cluster.Lock || op.Client == c1 || op.Outcome != sim.OK:
		case !op.Succeeded():
			isRefused[op.Client] = true
		case !isRefused[op.Client]:
			return missed(op.Return, "%s was never refused, since c1's session had expired. Ask before you press "+
				"Play, too.", op.Name())
		default:
			return solved(op.Return, "%s was refused at first, and now has the lock.", op.Name())
		}
	}
	return nil
}

func hintAtRefusal(s situation) string {
	if !hasAskedForLock(s.film) && s.home(c2).Live {
		return "Click c2, and choose “Take the lock”."
	}
	return cmp.Or(hintAtExpiry(s), "Now let c2 take the lock once more.")
}

// majorityWrites: a write is committed while the old leader is cut off.
func majorityWrites(f *film.Film) *result {
	for _, op := range f.Ops {
		if updates(op) && op.Succeeded() && throughout(f, op.Call, op.Return, situation.isLeaderCutOff) {
			return solved(op.Return, "%s could %s without the old leader.", op.Name(), op.Text)
		}
	}
	return nil
}

func hintAtMajority(s situation) string {
	switch leader, write := s.oldLeader(), s.lastOp(updates); {
	case leader == film.None || !s.isLeaderCutOff() && !s.leads(leader):
		return "The last leader has stopped leading. Play until there is a new one, or try again."
	case !s.isLeaderCutOff():
		return fmt.Sprintf("The leader %s is not cut off from the quorum. Drag it aside, alone.", film.Names(leader))
	case hintAtOthers(s) != "":
		return hintAtOthers(s)
	case write != nil && !s.home(write.Client).Live:
		return write.Name() + "'s side has no quorum. Use the other client."
	case len(s.Leaders) == 0:
		return "Play until both systems have a new leader."
	}
	return fmt.Sprintf("Now click %s, and let it write.", s.film.Clients[slices.Index(s.Homes, s.otherSide())])
}
