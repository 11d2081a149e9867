package lesson

import (
	"cmp"
	"fmt"
	"slices"

	"schism/checker"
	"schism/scenarios/internal/cases/quorums"
	"schism/scenarios/tool/lesson/internal/cluster"
	"schism/scenarios/tool/lesson/internal/film"
)

// The hints of the challenges. Each names the next move in a situation, in a run that does not reach the goal. A hint
// that several tasks share returns "" once its step is done.

// hintAtStopped leads to a cluster in which all servers run.
func hintAtStopped(s situation) string {
	if stopped := s.servers(func(i int) bool { return !s.isRunning(i) }); stopped != nil {
		return fmt.Sprintf("This task needs no crash or pause, so let %s run.", film.Names(stopped...))
	}
	return ""
}

// hintAtLeader leads to an old leader that runs on a small side.
func hintAtLeader(s situation) string {
	switch leader := s.oldLeader(); {
	case leader != film.None && !s.isRunning(leader):
		return fmt.Sprintf("The leader %s must keep running. Press “Restart”, and only drag it aside.",
			film.Names(leader))
	case s.isLeaderCutOff():
		return ""
	case leader == film.None || !s.leads(leader):
		return "The last leader has stepped down. Play until there is a new one, or press “Restart”."
	case s.isDivided():
		return "The leader is on the larger side, which does not test the question. Move it to the smaller one."
	}
	return "Drag the leader aside."
}

// hintAtOthers leads to a side that has a quorum without the old leader, and a client.
func hintAtOthers(s situation) string {
	switch side := s.otherSide(); {
	case side == film.None:
		return "The other servers have no quorum either. Three of them must run and reach each other."
	case !slices.Contains(s.Homes, side):
		return "Drag a client to the side with the quorum."
	}
	return ""
}

// hintAtClient leads to a client on the side of the old leader.
func hintAtClient(s situation) string {
	if leader := s.oldLeader(); leader == film.None || !slices.Contains(s.Homes, s.SideOf(leader)) {
		return "Drag a client to the leader's side."
	}
	return ""
}

// writeAtLeader returns the last write of a client on the side of the old leader, or nil.
func (s situation) writeAtLeader() *film.Op {
	return s.lastOp(func(op *film.Op) bool { return updates(op) && s.isWithLeader(op.Client) })
}

func hintAtFreeze(s situation) string {
	if s.writeAtLeader() == nil {
		return cmp.Or(hintAtLeader(s), hintAtClient(s), "Click the client on the smaller side, and let it write.")
	}
	return cmp.Or(hintAtLeader(s), hintAtOthers(s), "Now let the client on the other side write.")
}

// hintAtQuorums leads to quorums with which a small side commits, and no run has a split-brain.
func hintAtQuorums(s situation) string {
	switch rules := s.Sides[0]; {
	case 2*rules.Need <= rules.Voters:
		q := checker.Quorums{Servers: rules.Voters, Election: rules.Elect, Commit: rules.Need}
		if gap, isUnsafe := quorums.FindGap(q); isUnsafe {
			return fmt.Sprintf("These quorums allow a split-brain: %s.", gap)
		}
		return ""
	case rules.Elect == 0:
		return fmt.Sprintf("A commit needs %d copies, which no small side has. Open “Rules of the servers”.",
			rules.Need)
	}
	return fmt.Sprintf("A commit still needs %d copies. Lower “Copies to commit”.", s.quorum())
}

func hintAtSmallSide(s situation) string {
	if !s.isDivided() || !s.allRun() {
		return cmp.Or(hintAtQuorums(s), hintAtStopped(s), "Drag the leader and one other server aside.")
	}
	switch earlier, leader := cmp.Or(hintAtQuorums(s), hintAtLeader(s), hintAtClient(s)), s.oldLeader(); {
	case earlier != "":
		return earlier
	case !s.leads(leader):
		return "The leader has stepped down. Press “Restart”, and drag two aside before you press Play."
	case s.Reach[leader] < 2:
		return "The leader reaches no other server. Drag a second server to its side."
	case s.lastOp(updates) != nil:
		return "That write has not committed on the small side. Let the client on the leader's side write."
	}
	return "Now let the client on the small side write."
}

func hintAtTwoLeaders(s situation) string {
	switch elections := beats(s.film, film.KindLead); {
	case len(elections) > 1 && elections[len(elections)-1].At > s.since():
		return "The old leader was down or paused, or knew of the election. It must keep running, and hear nothing."
	case s.isDivided() && s.otherSide() == film.None:
		return "No other side can elect a leader. That takes a quorum without the old one."
	}
	return "The others elect a new leader only if they stop hearing the old one."
}

func hintAtDrop(s situation) string {
	f := s.film
	i := slices.IndexFunc(f.Entries, func(e *film.Entry) bool {
		return e.Op != nil && e.Committed == film.Never && f.Holders(e, f.End) != nil
	})
	if i < 0 {
		return hintAtProposal(s)
	}

	e := f.Entries[i]
	hasCuts := slices.ContainsFunc(s.Links, func(l film.Link) bool { return l.Trouble == film.Cut })
	switch holders := f.Holders(e, s.at); {
	case !hasCuts && holders != nil:
		return fmt.Sprintf("The write is still in the log of %s. A server drops it only while it runs under a new "+
			"leader.", film.Names(holders...))
	case !s.final().isSuperseded(e):
		return "No new leader takes over. That takes three other servers that run and reach each other."
	case s.isSuperseded(e):
		return "The others have a new leader. Now heal."
	}
	return "Play until the others have a new leader, and then heal."
}

// hintAtProposal leads to a write in the log of a leader without a quorum.
func hintAtProposal(s situation) string {
	if !s.isDivided() && wasDivided(s.film) {
		return "No write was left in a log without a quorum. Press “Restart”, and drag the leader aside."
	}
	if earlier := cmp.Or(hintAtLeader(s), hintAtClient(s)); earlier != "" {
		return earlier
	}

	// The leader may have been dragged to either side, so its client may be c1 or c2.
	leader, write := s.oldLeader(), s.writeAtLeader()
	client, asked := slices.Index(s.Homes, s.SideOf(leader)), s
	if write != nil {
		client, asked = write.Client, situationAt(s.film, write.Call)
	}

	// A client of ZooKeeper sends everything to one server, and needs some time to find another.
	name, server := s.film.Clients[client], asked.serverOf(client)
	isApart := server != film.None && s.SideOf(server) != s.SideOf(leader)
	others := s.servers(func(i int) bool { return i != leader && s.SideOf(i) == s.SideOf(leader) })
	switch {
	case !asked.leads(leader):
		return "The leader has stepped down. Press “Restart”, and write before you press Play."
	case isApart && write != nil:
		return fmt.Sprintf("The write has not reached the leader, since %s was connected to %s. Press “Restart”, and "+
			"drag %[2]s aside together with the leader.", name, film.Names(server))
	case write != nil:
		return "That write does not stay in the leader's log. Press “Restart”, and write before you press Play."
	case isApart && others != nil:
		return fmt.Sprintf("%s is connected to %s. Drag that server to the leader's side, and %s away.", name,
			film.Names(server), film.Names(others...))
	case isApart:
		return fmt.Sprintf("%s is connected to %s, so drag that server to the leader's side too.", name,
			film.Names(server))
	}
	return "Let the client on the leader's side write, before the leader steps down."
}

func hintAtKept(s situation) string {
	green := entryOf(s.film, "green")
	switch {
	case green == nil || green.Committed == film.Never:
		return "Green is not committed in this run. Press “Restart”, and choose three without going back in time."
	case s.at < green.Committed:
		return "Green is not committed yet. Press “Restart”, and choose three without going back in time."
	case s.lacking(green) == nil:
		return "No server lacks the write any more. Press “Restart”, and choose three before you press Play."
	case !s.allRun():
		return hintAtStopped(s)
	}

	behind := s.lacking(green)
	for _, i := range behind {
		switch side := s.side(i); {
		case len(side.Members) > 3:
			return fmt.Sprintf("The side of %s has more than three servers. Make it a side of three.", film.Names(i))
		case len(side.Members) == 3:
			return fmt.Sprintf("The side of %s cannot commit. Its three servers must run and reach each other.",
				film.Names(i))
		}
	}
	return fmt.Sprintf("Choose three running servers, at least one without the write: %s.", film.Names(behind...))
}

// hintAtRead leads to a read at a deposed leader.
func hintAtRead(s situation) string {
	for client := range s.Homes {
		e, remark := s.final().overtaken(client), ""
		if s.lastOp(func(op *film.Op) bool { return op.Client == client && op.Reads() }) != nil {
			remark = "That read does not count. "
		}
		switch {
		case e == nil:
		case s.overtaken(client) == nil:
			return fmt.Sprintf("%sPlay until %s is committed. Then let the client on the old leader's side read.",
				remark, e)
		default:
			return remark + "Now let the client on the old leader's side read."
		}
	}

	switch earlier := cmp.Or(hintAtLeader(s), hintAtClient(s), hintAtOthers(s)); {
	case earlier != "":
		return earlier
	case !s.leads(s.oldLeader()):
		return "The old leader must still believe that it leads. Press “Restart”, and only drag it aside."
	case s.writeAtLeader() != nil:
		return "No new leader has committed that write. It must come from the client on the larger side."
	}
	return "Now let the client on the other side write."
}

func hintAtSync(s situation) string {
	if slices.ContainsFunc(s.film.Ops, func(op *film.Op) bool { return op.Client == c2 && op.Missed != nil }) {
		last := s.lastOp(func(op *film.Op) bool { return op.Client == c2 })
		if last != nil && last.Work.Verb == cluster.GetSynced && !last.Succeeded() {
			return "The sync has no answer. c2's server must reach the leader, so undo the faults, and sync again."
		}
		return "Now let c2 sync and read."
	}
	if len(s.Homes) <= c2 || !slices.Contains(s.home(c2).Members, s.serverOf(c2)) {
		return "c2 has lost its server. Press “Restart”, and only delay the messages to that server."
	}

	server, side := s.serverOf(c2), s.home(c2)
	write := s.lastOp(func(op *film.Op) bool { return op.Client != c2 && updates(op) && op.Succeeded() })
	isFresh := func(op *film.Op) bool {
		return op.Client == c2 && op.Reads() && op.Succeeded() && op.Call >= write.Call
	}
	switch name := film.Names(server); {
	case side.Status != film.CanCommit || side.Leader == server || !s.isRunning(server):
		return fmt.Sprintf("c2's server %s must run, and follow a leader that can commit. Press “Restart”.", name)
	case !slices.Contains(s.Links, film.Link{From: side.Leader, To: server, Trouble: film.Latency}):
		return fmt.Sprintf("Delay the messages to %s, the server that c2 is connected to: click it.", name)
	case write == nil && !s.home(c1).Live:
		return "c1's side has no quorum, so it cannot write. Press “Restart”, and only delay the messages."
	case write == nil:
		return name + " now lags. Let c1 write."
	case s.lastOp(isFresh) != nil:
		return "That read was fresh. Let c1 write again, and choose “Read color” at c2 before you press Play."
	}
	return "Now let c2 read, right after the confirmation."
}

// hintAtParts returns the hints for allFrozen.
func hintAtParts(mostParts int) func(situation) string {
	return func(s situation) string {
		switch parts, write := len(s.Sides), s.lastOp(updates); {
		case parts > mostParts:
			return "That takes more than one cut. Choose “two” parts in the headline."
		case s.isTooSmall() && write != nil && s.Homes[write.Client] == film.None:
			return write.Name() + " reaches no server. Let another client write."
		case s.isTooSmall():
			return "Now let a client write."
		case !s.allRun() || s.isFrozen():
			return "The partition alone must freeze the servers, without other faults. Press “Restart”."
		case parts == 1:
			return "Drag servers aside, or change the number of parts in the headline."
		case parts < mostParts:
			return "One side is still large enough. Could another number of parts help?"
		}
		return "One side is still large enough. Move one of its servers across the cut."
	}
}

// isOutgrown reports whether a server that runs on another side has a higher term than a leader that can commit.
func (s situation) isOutgrown() bool {
	return len(s.Leaders) > 0 && s.servers(func(i int) bool {
		isApart := s.SideOf(i) != s.SideOf(s.Leaders[0])
		return isApart && s.isRunning(i) && s.server(i).Reign > s.server(s.Leaders[0]).Reign
	}) != nil
}

func hintAtReturn(s situation) string {
	leadsFew := func(i int) bool { return s.leads(i) && isOnSmallSide(s.Network, i) }
	switch {
	case s.isOutgrown():
		return "A follower's term has passed the leader's. Now heal."
	case s.final().isOutgrown() && len(s.Leaders) == 0:
		return "Play until there is a leader that can commit."
	case s.final().isOutgrown():
		return "Play until the term of a cut-off follower has passed the leader's, and then heal."
	case s.isLeaderCutOff() || s.servers(leadsFew) != nil:
		return "A leader without a quorum is not healthy. Heal, and cut off a follower instead."
	case s.isDivided():
		return "The cut-off follower must keep running, and the leader must keep its quorum. Press “Restart”."
	case wasDivided(s.film):
		return "No cut-off follower has deposed a leader that kept its quorum. Cut one off, and play before you heal."
	}
	return "Drag one follower aside."
}

func hintAtDeaf(s situation) string {
	isTwoWay := func(l film.Link) bool { return l.Trouble == film.Cut && s.IsCut(l.To, l.From) }
	switch twoWay := slices.IndexFunc(s.Links, isTwoWay); {
	case twoWay >= 0:
		return fmt.Sprintf("This task needs only cuts in one direction, but %s are cut both ways. Press “Restart”.",
			film.Names(s.Links[twoWay].From, s.Links[twoWay].To))
	case !s.isOneWay():
		return cmp.Or(hintAtStopped(s), "This task needs only cuts in one direction. Press “Restart”.")
	case len(s.Links) == 0:
		return "Click the leader, and choose which of its messages never arrive."
	case len(s.Leaders) == 0:
		return "The others elect a leader once they stop hearing the old one. Play, and try the other direction."
	}
	return "The leader still hears a quorum. Cut more of the links to it."
}

// hintAtFigureEight leads through the last step of the run figureEight.
func hintAtFigureEight(s situation) string {
	const side = "give n3 a side of three servers that have no entry of term 3."
	isSpread := func(e *film.Entry) bool { return e.Reign >= 3 && len(s.lacking(e)) < 3 }
	switch green := entryOf(s.film, "green"); {
	case green == nil || green.Committed == film.Never:
		return "Green is not committed in this run. Press “Restart”, and step to its commit before any move."
	case s.at < green.Committed:
		return "Step to the commit of green. Then " + side
	case slices.ContainsFunc(s.film.Entries, isSpread):
		return "Too late: three servers have a newer entry. Press “Restart”, and step only to the commit of green."
	}
	return "Green is committed. Before you press Play, " + side
}

func hintAtHalves(s situation) string {
	switch {
	case !s.isDivided():
		return "Give each side two servers."
	case len(s.Sides) > 2 || len(s.Sides[0].Members) != len(s.Sides[1].Members):
		return "A single server is no quorum, even here. Make two halves."
	case !s.Sides[0].Live || !s.Sides[1].Live:
		return "A half is frozen. Its two servers must run and reach each other."
	case s.lastOp(updates) != nil:
		return "The committed logs still agree. The client of the old leader must write."
	}
	return cmp.Or(hintAtClient(s), "Now let the old leader's client write.")
}

// hintAtExpiry leads to the end of c1's lock, and to c2 on a side that can give it the lock.
func hintAtExpiry(s situation) string {
	switch lock := lockOf(s.film, c1, s.at); {
	case s.isFrozen():
		return "No side has a quorum, so none can end a session or give out the lock. Undo the last fault."
	case lock.Until == film.Never && s.isDivided() && s.home(c1).Live:
		return "c1 is still on the side of the quorum. Its side must be the smaller one."
	case lock.Until == film.Never:
		return "c1 keeps its session alive. Drag its server to the left, so that c1 is cut off from the quorum."
	case !s.home(c2).Live:
		return "Drag c2 to the side with the quorum."
	case s.at < lock.Until:
		return "Play until c1's session has expired, and then let c2 take the lock."
	}
	return ""
}

// hasAskedForLock reports whether a client other than c1 has asked for the lock.
func hasAskedForLock(f *film.Film) bool {
	return slices.ContainsFunc(f.Ops, func(op *film.Op) bool { return op.Work.Verb == cluster.Lock && op.Client != c1 })
}

func hintAtLock(s situation) string {
	switch {
	case lockOf(s.film, c1, s.at).Noticed <= s.at:
		return "c1 learnt of the expiry first. Press “Restart”, and keep it cut off."
	case hasAskedForLock(s.film):
		return cmp.Or(hintAtExpiry(s), "Now let c2 take the lock once more.")
	}
	return cmp.Or(hintAtExpiry(s), "Now let c2 take the lock.")
}
