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

// hintAtLeader returns the hint for a run that does not end with the leader on a small side.
func hintAtLeader(f *film.Film) result {
	if isDivided(f) {
		return hint("The leader is on the larger side, which does not test the question. Move it to the smaller one.")
	}
	return hint("Drag the leader aside.")
}

// hintAtStoppedLeader returns the hint for a run that ends with the old leader down or paused.
func hintAtStoppedLeader(f *film.Film) result {
	return hint("The leader %s must keep running. Press “Restart”, and only drag it aside.",
		film.Names(oldLeader(f, f.End)))
}

// frozen: a write is stuck on the side of the old leader, and another one commits during the partition. With the leader
// in the majority, or crashed, the run would fit the wrong prediction that the leader's side continues.
func frozen(f *film.Film) result {
	isStuck := func(op *film.Op) bool {
		if !updates(op) || !stuck(f, op) || !leaderCutOff(f, op.Call) || !isWithLeader(f, op.Client, op.Call) {
			return false
		}
		leader := f.Servers[oldLeader(f, op.Call)]
		return isRunning(leader.At(op.Call)) && isRunning(leader.At(op.Call.Add(stuckFor)))
	}
	for _, waits := range f.Ops {
		for _, op := range f.Ops {
			if op != waits && isStuck(waits) && updates(op) && op.Succeeded() && leaderCutOff(f, op.Return) {
				return solved(max(op.Return, waits.Call.Add(stuckFor)), "%s could not %s, but %s could %s.",
					waits.Name(), waits.Text, op.Name(), op.Text)
			}
		}
	}

	isStuckElsewhere := func(op *film.Op) bool {
		return updates(op) && stuck(f, op) && !isWithLeader(f, op.Client, op.Call)
	}
	switch waits := lastOp(f, 0, isStuck); {
	case !leaderCutOff(f, f.End):
		return hintAtLeader(f)
	case waits == nil && !isRunning(f.Servers[oldLeader(f, f.End)].At(f.End)):
		return hintAtStoppedLeader(f)
	case waits == nil:
		return hint("Click the client on the smaller side, and let it write.")
	case lastOp(f, lastChange(f, f.End), isStuckElsewhere) != nil:
		return hint("The other side has no quorum either. It needs three running servers.")
	}
	return hint("Now let the client on the other side write.")
}

// smallSideWrites: two servers commit a write without the others, with quorums under which no run has a split-brain.
func smallSideWrites(f *film.Film) result {
	for _, c := range f.Checks {
		if c.Broken != film.Never {
			return missed(c.Broken, "That is a split-brain: two groups have decided without each other. "+
				"Raise the votes to elect.")
		}
	}

	rules := f.Network.At(f.End).Sides[0]
	switch {
	case 2*rules.Need <= rules.Voters:
	case rules.Elect == 0:
		return hint("A commit needs %d copies, which no small side has. Open “Rules of the servers”.", rules.Need)
	default:
		return hint("A commit still needs %d copies. Lower “Copies to commit”.", rules.Need)
	}
	if gap := tuning.DescribeGap(checker.Quorums{Servers: rules.Voters, Election: rules.Elect,
		Commit: rules.Need}); gap != "" {
		return hint("These quorums allow a split-brain: %s.", gap)
	}

	reachesTwo := func(op *film.Op, at sim.Time) bool {
		n := f.Network.At(at)
		return n.Homes[op.Client] != film.None && n.Sides[n.Homes[op.Client]].Reach == 2
	}
	for _, op := range f.Ops {
		if updates(op) && op.Succeeded() && reachesTwo(op, op.Call) && reachesTwo(op, op.Return) {
			return solved(op.Return, "%s could %s with two servers, and the others cannot elect a rival.", op.Name(),
				op.Text)
		}
	}

	switch {
	case !isDivided(f):
		return hint("Drag the leader and one other server aside.")
	case !leaderCutOff(f, f.End):
		return hintAtLeader(f)
	case !isRunning(f.Servers[oldLeader(f, f.End)].At(f.End)):
		return hintAtStoppedLeader(f)
	case f.Network.At(f.End).Reach[oldLeader(f, f.End)] < 2:
		return hint("The leader is alone. Drag a second server to its side.").until(stepDown(f),
			"The leader has stepped down. Press “Restart”, and drag two aside before you press Play.")
	case lastOp(f, lastChange(f, f.End), updates) != nil:
		return hint("That write has not committed on the small side. Let the client on the leader's side write.")
	}
	return hint("Now let the client on the small side write.")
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
	switch {
	case len(beats(f, film.KindLead)) > 1:
		return hint("The old leader was down, or knew of the election. It must keep running, and hear nothing.")
	case isDivided(f):
		return hint("No side can elect another leader. That takes a quorum without the old one.")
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
		holders := f.Holders(e, f.End)
		if e.Op == nil || e.Committed != film.Never || holders == nil {
			continue
		}
		if len(f.Network.At(f.End).Links) == 0 {
			return hint("The write is still in the log of %s. A server drops it only while it runs under a new leader.",
				film.Names(holders...))
		}
		replaced := firstInstant(f, func(at sim.Time) bool {
			isLater := func(i int) bool { return f.Servers[i].At(at).Reign > e.Reign }
			return slices.ContainsFunc(f.Network.At(at).Leaders, isLater)
		})
		return hint("Play until the other side has a leader, and then heal.").until(replaced,
			"The other side has a leader. Now heal.")
	}
	return hintAtProposal(f)
}

// hintAtProposal returns the next step towards a write in the log of a leader without a quorum.
func hintAtProposal(f *film.Film) result {
	since := lastChange(f, f.End)
	if !leaderCutOff(f, f.End) {
		if since > 0 && !isDivided(f) {
			return hint("No write was left in a log without a quorum. Press “Restart”, and drag the leader aside.")
		}
		return hintAtLeader(f)
	}

	leader := oldLeader(f, f.End)
	if !isRunning(f.Servers[leader].At(f.End)) {
		return hintAtStoppedLeader(f)
	}

	// The leader may have been dragged to either side, so its client may be c1 or c2.
	n := f.Network.At(f.End)
	client := slices.Index(n.Homes, n.SideOf(leader))
	if client < 0 {
		return hint("Drag a client to the leader's side.")
	}
	write := lastOp(f, since, func(op *film.Op) bool { return updates(op) && isWithLeader(f, op.Client, op.Call) })
	if write != nil {
		client = write.Client
	}

	// A client of ZooKeeper sends everything to one server, and needs some time to find another.
	server := f.Connections[client].At(since - 1)
	isApart := server != film.None && n.SideOf(server) != n.SideOf(leader)
	members := n.Sides[n.SideOf(leader)].Members
	others := slices.DeleteFunc(slices.Clone(members), func(i int) bool { return i == leader })
	const tooLate = "The leader has stepped down. Press “Restart”, and write before you press Play."
	switch name := f.Clients[client]; {
	case isApart && write != nil:
		return hint("The write has not reached the leader, since %s was connected to %s. Press “Restart”, and drag "+
			"%[2]s aside together with the leader.", name, film.Names(server))
	case isApart && len(others) > 0:
		return hint("%s is connected to %s. Drag that server to the leader's side, and %s away.", name,
			film.Names(server), film.Names(others...)).until(stepDown(f), tooLate)
	case isApart:
		return hint("%s is connected to %s, so drag that server to the leader's side too.", name, film.Names(server)).
			until(stepDown(f), tooLate)
	case write == nil:
		return hint("Let the client on the leader's side write, before the leader steps down.").
			until(stepDown(f), tooLate)
	}
	return hint("The leader had already stepped down. Press “Restart”, and write before you press Play.")
}

// kept: a side of three, in which some servers lack a committed write, gets a leader, which has it.
func kept(f *film.Film) result {
	for _, n := range f.Network {
		formed := lastChange(f, n.At)
		for _, side := range n.Is.Sides {
			for _, e := range f.Entries {
				if e.Op == nil || e.Committed >= formed || side.Status != film.CanCommit || len(side.Members) != 3 {
					continue
				}
				holders := f.Holders(e, formed)
				without := slices.DeleteFunc(slices.Clone(side.Members), func(i int) bool {
					return slices.Contains(holders, i)
				})
				if len(without) > 0 && slices.Contains(holders, side.Leader) {
					return solved(n.At, "%s had missed %s, but the leader of that side, %s, has it.",
						film.Names(without...), e, film.Names(side.Leader))
				}
			}
		}
	}
	if slices.ContainsFunc(f.Network.At(f.End).Sides, func(s film.Side) bool { return len(s.Members) > 3 }) {
		return hint("That side has more than three servers. Make a side of three, with n1 or n5.")
	}
	return hint("Choose three running servers that include n1 or n5.")
}

// overtaken returns the last write that a later leader has committed, if the side of a client has a server that still
// believes at that time that it leads. Otherwise it returns nil.
func overtaken(f *film.Film, client int, at sim.Time) *film.Entry {
	n := f.Network.At(at)
	if n.Homes[client] == film.None || n.Sides[n.Homes[client]].Leader == film.None {
		return nil
	}

	leader := f.Servers[n.Sides[n.Homes[client]].Leader].At(at)
	for _, e := range slices.Backward(f.Entries) {
		if e.Op != nil && e.Committed < at && e.Reign > leader.Reign && leader.Role == film.Leader && !leader.Paused {
			return e
		}
	}
	return nil
}

// hintAtRead returns the next step towards a read at a deposed leader.
func hintAtRead(f *film.Film) result {
	for client := range f.Clients {
		e := overtaken(f, client, f.End)
		isOwnRead := func(op *film.Op) bool { return op.Client == client && op.Reads() }
		switch {
		case e == nil:
		case lastOp(f, lastChange(f, f.End), isOwnRead) != nil:
			return hint("That read does not count. Play until %s is committed, and then choose “Read color” on "+
				"the old leader's side.", e).
				until(e.Committed, "That read does not count. Now choose “Read color” on the old leader's side.")
		default:
			return hint("Play until %s is committed. Then let the client on the old leader's side read.", e).
				until(e.Committed, "Now let the client on the old leader's side read.")
		}
	}

	switch write := lastOp(f, lastChange(f, f.End), updates); {
	case !leaderCutOff(f, f.End):
		return hintAtLeader(f)
	case write != nil && write.Succeeded():
		return hint("The old leader must still believe that it leads, run, and have a client on its side.")
	case write != nil:
		return hint("No new leader has committed that write. It must come from the client on the larger side.")
	}
	return hint("Now let the client on the other side write.")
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

// freshOrNothing: a default read is stuck at a replaced leader, after its successor has changed the record.
func freshOrNothing(f *film.Film) result {
	for _, op := range f.Ops {
		if e := overtaken(f, op.Client, op.Call); e != nil && op.Work.Verb == cluster.Get && stuck(f, op) {
			return solved(op.Call.Add(stuckFor), "%s's read had to wait, so it did not miss %s.", op.Name(), e)
		}
	}
	return hintAtRead(f)
}

// staleThenSynced: c2 reads a stale value, and then the newest one after a sync.
func staleThenSynced(f *film.Film) result {
	const c2 = 1
	var stale, synced *film.Op
	for _, op := range f.Ops {
		switch {
		case op.Client != c2:
		case op.Missed != nil:
			stale = op
			synced = nil
		case stale == nil || op.Work.Verb != cluster.GetSynced:
		case op.Outcome == sim.OK:
			return solved(op.Return, "%s read %s, and after a sync %s.", op.Name(), stale.Result(), op.Result())
		default:
			synced = op
		}
	}

	since := lastChange(f, f.End)
	server := f.Connections[c2].At(f.End)
	isDelayed := slices.ContainsFunc(f.Network.At(f.End).Links, func(l film.Link) bool { return l.To == server })
	write := lastOp(f, since, updates)
	switch {
	case synced != nil:
		return hint("The sync has no answer. c2's server must reach the leader, so end the cut, and sync again.")
	case stale != nil:
		return hint("Now let c2 sync and read.")
	case server == film.None:
		return hint("c2 has lost its server. Press “Restart”, and only delay the messages to that server.")
	case !isDelayed:
		return hint("Delay the messages to %s, the server that c2 is connected to: click it.", film.Names(server))
	case write == nil:
		return hint("%s now lags. Let c1 write.", film.Names(server))
	case lastOp(f, write.Call, func(op *film.Op) bool { return op.Client == c2 && op.Reads() }) != nil:
		return hint("That read was fresh. Let c1 write again, and choose “Read color” at c2 before you press Play.")
	}
	return hint("Now let c2 read, right after the confirmation.")
}

// allFrozen returns the goal that a write is stuck while no side is large enough for a quorum, in a partition of at
// most the given number of parts.
func allFrozen(mostParts int) func(*film.Film) result {
	return func(f *film.Film) result {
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
			if s := sizes(op.Call); s != nil && len(s) <= mostParts && updates(op) && stuck(f, op) {
				return solved(op.Call.Add(stuckFor), "%s: no side had the quorum of %d.", strings.Join(s, " | "),
					quorumOf(f))
			}
		}

		isStopped := func(t film.Track[film.Server]) bool { return !isRunning(t.At(f.End)) }
		switch parts := len(f.Network.At(f.End).Sides); {
		case parts > mostParts:
			return hint("That takes more than one cut. Choose “two” parts in the headline.")
		case sizes(f.End) != nil:
			return hint("Now let a client write.")
		case slices.ContainsFunc(f.Servers, isStopped):
			return hint("The partition alone must freeze the servers, without a crash or a pause. Press “Restart”.")
		case parts == 1:
			return hint("Drag servers aside, or change the number of parts in the headline.")
		case parts < mostParts:
			return hint("One side is still large enough. Could another number of parts help?")
		}
		return hint("One side is still large enough. Move one of its servers across the cut.")
	}
}

// deposed: a leader with a quorum steps down for a term that never had a leader, and that a server has raised while it
// was cut off from that leader.
func deposed(f *film.Film) result {
	for _, b := range beats(f, film.KindStepDown) {
		was, now := f.Servers[b.Who].At(b.At-1), f.Servers[b.Who].At(b.At)
		isReplaced := slices.ContainsFunc(beats(f, film.KindLead), func(l film.Beat) bool {
			return l.At < b.At && f.Servers[l.Who].At(l.At).Reign > was.Reign
		})
		if now.Reign <= was.Reign || isReplaced || f.Network.At(b.At - 1).Reach[b.Who] < quorumOf(f) {
			continue
		}

		for i, track := range f.Servers {
			first := slices.IndexFunc(track, func(c film.Change[film.Server]) bool { return c.Is.Reign > was.Reign })
			unheard := film.Link{From: b.Who, To: i, Trouble: "cut"}
			if first >= 0 && track[first].At < b.At && track.At(b.At).Reign >= now.Reign &&
				slices.Contains(f.Network.At(track[first].At).Links, unheard) {
				return solved(b.At, "%s led term %d with a quorum, and stepped down for term %d of %s.",
					film.Names(b.Who), was.Reign, now.Reign, film.Names(i))
			}
		}
	}

	switch {
	case leaderCutOff(f, f.End):
		return hint("A leader without a quorum is not healthy. Heal, and cut off a follower instead.")
	case isDivided(f):
		return hint("Play until the term of a cut-off follower has grown, and then heal.").until(outgrown(f),
			"A follower's term has passed the leader's. Now heal.")
	case slices.ContainsFunc(f.Network, func(n film.Change[film.Network]) bool { return len(n.Is.Sides) > 1 }):
		return hint("No follower has come back with a higher term. Cut one off, and play before you heal.")
	}
	return hint("Drag one follower aside.")
}

// outgrown returns the time from which a server has a higher term than a leader that can commit in the last partition,
// or film.Never.
func outgrown(f *film.Film) sim.Time {
	since := lastChange(f, f.End)
	return firstInstant(f, func(at sim.Time) bool {
		leaders := f.Network.At(at).Leaders
		return at >= since && len(leaders) > 0 && slices.ContainsFunc(f.Servers, func(t film.Track[film.Server]) bool {
			return t.At(at).Reign > f.Servers[leaders[0]].At(at).Reign
		})
	})
}

// deaf: for a second, all servers run and are frozen, and each impaired link is a cut in only one direction.
func deaf(f *film.Film) result {
	isOneWay := func(at sim.Time) bool {
		links := f.Network.At(at).Links
		isDown := func(t film.Track[film.Server]) bool { return !isRunning(t.At(at)) }
		return !slices.ContainsFunc(f.Servers, isDown) && !slices.ContainsFunc(links, func(l film.Link) bool {
			return l.Trouble != "cut" || slices.Contains(links, film.Link{From: l.To, To: l.From, Trouble: "cut"})
		})
	}
	thaws := func(at sim.Time) bool {
		isLive := func(s film.Side) bool { return s.Status != film.Frozen }
		return !isOneWay(at) || slices.ContainsFunc(f.Network.At(at).Sides, isLive)
	}

	for _, n := range f.Network {
		later := n.At.Add(time.Second)
		thawsEarly := func(at sim.Time) bool { return at >= n.At && at <= later && thaws(at) }
		if n.At == 0 || later > f.End || firstInstant(f, thawsEarly) != film.Never {
			continue
		}
		leader := n.Is.Sides[0].Leader
		if leader == film.None || slices.ContainsFunc(n.Is.Links, func(l film.Link) bool { return l.From == leader }) {
			return solved(later, "For a second, no server could win an election or commit.")
		}
		return solved(later, "%s heard no quorum for a second, and its heartbeats prevented an election.",
			film.Names(leader))
	}

	switch end := f.Network.At(f.End); {
	case !isOneWay(f.End):
		return hint("This task needs only cuts in one direction. Press “Restart”.")
	case len(end.Links) == 0:
		return hint("Click the leader, and choose which of its messages never arrive.")
	case len(beats(f, film.KindLead)) > 1:
		return hint("The others elect a leader once they stop hearing the old one. Play, and try the other direction.")
	}
	return hint("The leader still hears a quorum. Cut more of the links to it.")
}

// violates returns the goal of violating a guarantee. advice gives the hints.
func violates(check int, advice func(*film.Film) result) func(*film.Film) result {
	return func(f *film.Film) result {
		if c := f.Checks[check]; c.Broken != film.Never {
			return solved(c.Broken, "%s", c.Detail)
		}
		return advice(f)
	}
}

// hintAtFigureEight returns the next step in the run figureEight.
func hintAtFigureEight(f *film.Film) result {
	const (
		side  = "give n3 a side of three servers that have no entry of term 3."
		again = "That came too early or too late, or n3 has no quorum. Press “Restart”, and step to the commit of " +
			"green. Then " + side
	)
	committed, spread := film.Never, film.Never
	for _, e := range f.Entries {
		if e.Short == "green" {
			committed = min(committed, e.Committed)
		}
		if e.Reign == 3 {
			spread = min(spread, firstInstant(f, func(at sim.Time) bool { return len(f.Holders(e, at)) >= 3 }))
		}
	}

	switch changed := lastChange(f, f.End); {
	case changed <= sim.Time(figureEightBegins):
		return hint("Step to the commit of green. Then %s", side).until(committed, "Green is committed. Now "+side)
	case committed <= changed && changed < spread:
		// The side takes two drags, so the first one is no failure yet.
		return hint("Before you press Play, %s", side).until(spread, again)
	}
	return hint("%s", again)
}

// hintAtHalves returns the next step towards commits on two halves.
func hintAtHalves(f *film.Film) result {
	switch sides := f.Network.At(f.End).Sides; {
	case len(sides) == 1:
		return hint("Give each side two servers.")
	case len(sides) > 2 || len(sides[0].Members) != len(sides[1].Members):
		return hint("A single server is no quorum, even here. Make two halves.")
	case lastOp(f, lastChange(f, f.End), updates) != nil:
		return hint("Only one side has committed something new. The client of the old leader must write.")
	}
	return hint("Now let the old leader's client write.")
}

// twoHolders: a client gets the lock before the previous holder has learnt that its session has expired.
func twoHolders(f *film.Film) result {
	next := hint("Drag c1's server aside, so that c1 is cut off from the quorum.")
	expiry := slices.IndexFunc(f.Beats, func(b film.Beat) bool { return b.Mark == "expiry" })
	isRequest := func(op *film.Op) bool { return op.Work.Verb == cluster.Lock && op.Client != 0 }
	switch {
	case expiry >= 0 && lastOp(f, 0, isRequest) != nil:
		next = hint("c1's session still lived at that request. Play until it has expired, and ask again.").
			until(f.Beats[expiry].At, "Now let c2 take the lock once more.")
	case expiry >= 0:
		next = hint("Play until c1's session has expired, and then let c2 take the lock.").
			until(f.Beats[expiry].At, "Now let c2 take the lock.")
	case isDivided(f):
		next = hint("c1 is still on the side of the quorum. Its side must be the smaller one.")
	}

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
			next = hint("%s learnt of the expiry first. Press “Restart”, and keep it cut off.", holder.Name())
		}
		holder = op
	}
	return next
}

// quorumOf returns the number of servers that commit an entry. The page's cluster has one fixed member list, so every
// side has the same.
func quorumOf(f *film.Film) int { return f.Network.At(f.End).Sides[0].Need }
