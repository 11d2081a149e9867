package lesson

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"schism/scenarios/tool/lesson/internal/film"
	"schism/scenarios/tool/recording"
)

// claim is a sentence of a beat. n holds its numbers, and subject is the first number of the beat.
type claim struct {
	text, beat string
	n          []int
	subject    int
}

func (c claim) has(part string) bool { return strings.Contains(c.text, part) }

// general matches sentences that state a rule, and no fact of the run.
var general = regexp.MustCompile(`^(Its disk survives|It may or may not take effect|The leader commits its |` +
	`ZooKeeper has no request)`)

// sentence reports whether a sentence of a beat is true. One of an unknown form is not.
func (o *oracle) sentence(text, beat string) bool {
	c := claim{text, beat, numbers(text), append(numbers(beat), 0)[0]}
	return general.MatchString(text) || o.aboutFaults(c) || o.aboutElections(c) || o.aboutLogs(c) || o.aboutClients(c)
}

func (o *oracle) aboutFaults(c claim) bool {
	allCut := func(from, to string) bool {
		return !slices.ContainsFunc(numbers(from), func(a int) bool {
			return slices.ContainsFunc(numbers(to), func(b int) bool { return !o.cut(a, b) })
		})
	}
	switch {
	case c.has("cluster starts"):
		return c.n[0] == o.Servers
	case c.has("is partitioned"):
		a, b, _ := strings.Cut(c.text, "|")
		return len(c.n) == o.Servers && allCut(a, b) && allCut(b, a)
	case c.has("not hear n"):
		to, from, _ := strings.Cut(c.text, "hear")
		return allCut(from, to)
	case c.has("network heals"):
		return o.servers(func(a int) bool { return o.servers(func(b int) bool { return o.cut(a, b) }) != nil }) == nil
	case c.has(" crashes"), c.has(" halts"), c.has(" restarts"):
		return o.state(c.subject, o.after).Up == c.has(" restarts")
	case c.has("It rebuilds its copy"):
		return o.copyOf(c.subject) == film.NotApplied
	case c.has("has not rebuilt its copy"):
		return o.copyOf(c.n[0]) == film.NotApplied
	case c.has("cut off from all servers"):
		return o.servers(func(n int) bool { return !o.cut(o.Servers+c.n[0], n) && !o.cut(n, o.Servers+c.n[0]) }) == nil
	case c.has(" pauses"), c.has(" resumes"):
		return o.state(c.subject, o.after).Paused == c.has(" pauses")
	case c.has("From now on"), c.has("will be dropped"):
		return o.event(0, 0, o.before, fmt.Sprint("n", c.subject))
	case c.has("is violated"):
		return !o.correct || c.has("Linearizability") && slices.ContainsFunc(o.film.Ops, func(op *film.Op) bool {
			return op.Return == o.now && op.Missed != nil &&
				strings.HasPrefix(op.Text, "sync") // which consults no quorum
		})
	}
	return false
}

func (o *oracle) aboutElections(c claim) bool {
	type state = recording.State
	in := func(name string) bool {
		return o.is(c.subject, func(s state) bool { return slices.Contains(s.In, name) })
	}
	voted := func(n, term int) bool {
		return o.is(c.subject, func(s state) bool { return s.Vote == n && int(s.Reign) == term })
	}
	got := func(from int, text string) bool { return o.event(c.subject, from, o.before, text) }
	switch n := c.n; {
	case c.has("timeout runs out"):
		return got(0, "Timeout")
	case c.has("is forced"):
		return got(0, "Expired")
	case c.has("wins the pre-vote"):
		return got(0, "PreVoteResponse")
	case c.has("becomes a candidate"):
		return in("candidate") && voted(c.subject, n[0])
	case c.has("whether it could win"):
		return in("pre-candidate")
	case c.has("says no to the pre-vote"):
		return got(n[1], "PreVote ")
	case c.has(" votes for "):
		return voted(n[1], n[2])
	case c.has("its vote in term"):
		return voted(n[3], n[2]) && n[3] != n[1]
	case c.has("already in term"):
		return o.is(n[0], func(s state) bool { return int(s.Reign) == n[2] }) && got(n[1], "RequestVote ")
	case c.has("more up to date"):
		return o.is(n[0], func(s state) bool { return s.Vote == 0 || s.Vote == n[1] }) && got(n[1], "RequestVote ")
	case c.has("lost its leader"), c.has("looks for a new leader"), c.has("changes its vote"):
		return in("looking")
	case c.has(" leads term"), c.has(" leads epoch"):
		invented := slices.ContainsFunc(n[2:], func(voter int) bool {
			return voter != n[0] && !o.event(n[0], voter, 0, fmt.Sprintf("RequestVoteResponse t%d granted", n[1]))
		})
		return !invented && (c.has("epoch") || len(n[2:]) >= o.quorum) &&
			o.is(n[0], func(s state) bool { return s.Leads && int(s.Reign) == n[1] })
	case c.has("still believe"), c.has(" still paused"):
		isDeposed := func(s state) bool { return s.Leads && s.Paused == c.has(" still paused") }
		return !slices.ContainsFunc(n, func(old int) bool { return !o.is(old, isDeposed) })
	case c.has("steps down"):
		return in("leader") && o.is(n[0], func(s state) bool {
			return !s.Leads && (len(n) == 1 || int(s.Reign) == n[1])
		})
	}
	return false
}

func (o *oracle) aboutLogs(c claim) bool {
	if n := c.n; c.has(" rejects the append") {
		log := o.log(n[0], o.before)
		return o.event(n[0], n[1], o.before, "AppendEntries") &&
			(len(log) < n[2] || int(o.Entries[log[n[2]-1]].Reign) != n[3])
	}
	return o.entry(c.beat, func(i int, e recording.Entry) bool {
		holds := func(event uint64) bool { return slices.Contains(o.log(c.n[0], event), i) }
		switch n := c.n; {
		case c.has(" appends "):
			return int(e.Position) == n[1] && o.during(holds)
		case c.has(" commits “"):
			holders := o.holders(i, e.Saved)
			return e.Saved > o.before && o.committed(e) && len(holders) >= o.quorum &&
				slices.Equal(n[1:], append(holders, len(holders), o.Servers))
		case c.has(" removes "):
			return o.during(holds) && !holds(o.after)
		case c.has("That entry was"):
			return o.committed(e) != c.has("not")
		case c.has("That is stale"):
			return o.returned(n[0], func(op recording.Op) bool { return e.Saved != 0 && e.Saved < op.Called })
		}
		return false
	})
}

var refusal = regexp.MustCompile(`^(Err|NoNode|NodeExists|Session)|refused`)

var refuser = regexp.MustCompile(`n\d (has refused|refuses)`)

// hasRefused reports whether the last request of a client that has arrived has met the given server, and no leader.
// hint holds the server to which it has referred the client, if any. A leader without a quorum holds a read until it
// steps down, so the state at the reply counts if that has arrived.
func (o *oracle) hasRefused(server, client int, hint []int) bool {
	// The client's next operation may begin in the same instant.
	end := o.before + uint64(slices.Index(o.Events.Node[o.before:o.after], o.Servers+client)+1)
	var replied uint64
	for e := end; e > 0; e-- {
		what := o.Words[o.Events.What[e-1]]
		isReply := o.Events.From[e-1] == server && o.Events.Node[e-1] == o.Servers+client
		if isReply && replied == 0 && strings.Contains(what, "ErrNotLeader") {
			replied = o.Events.Cause[e-1]
		}
		if strings.HasPrefix(what, "Request ") && o.Events.From[e-1] == o.Servers+client {
			s := o.state(server, max(e, replied))
			return o.Events.Node[e-1] == server && !s.Leads && s.Follows == append(hint, 0)[0]
		}
	}
	return false
}

func (o *oracle) aboutClients(c claim) bool {
	type op = recording.Op
	switch n := c.n; {
	case c.has(" asks to "):
		return slices.ContainsFunc(o.Ops, func(p op) bool { return p.Client == o.Servers+n[0] && p.Call == o.now })
	case c.has("which it cannot reach"):
		return o.connection(o.Servers+n[0]) == n[1] && o.cut(o.Servers+n[0], n[1])
	case c.has("whose side is frozen"): // the sides themselves are checked at each instant
		network := o.film.Network.At(o.now)
		server := o.connection(o.Servers + c.subject)
		return !network.Sides[network.SideOf(n[0]-1)].Live && (server <= 0 || server == n[0])
	case c.has("in contact with only"):
		return o.reach(n[2]) == n[3] && n[3] < n[0]
	case c.has("no server on its side"):
		return n[2] < n[0] && o.servers(func(s int) bool {
			return !o.cut(o.Servers+c.subject, s) && o.reach(s) > n[2]
		}) == nil
	case c.has(" has refused it"):
		return o.hasRefused(n[0], c.subject, n[1:])
	case c.has(" has refused the connection"):
		return o.event(n[0], o.Servers+c.subject, 0, "Opened")
	case c.has(" servers, and a commit needs "):
		server := numbers(refuser.FindString(c.beat))[0]
		return n[0] == server && o.reach(server) == n[1] && n[1] < n[3] && n[2] == o.Servers && n[3] == o.quorum
	case c.has(" confirms "):
		return o.returned(n[1], func(p op) bool {
			return p.Server == n[0] && !refusal.MatchString(p.Answer) && c.has(" "+p.Version+")")
		})
	case c.has(" answers "):
		_, value, _ := strings.Cut(c.text[:strings.Index(c.text, " (")], " = ")
		return o.read(n[1], n[0], value)
	case c.has("The storage"):
		return o.returned(n[0], func(p op) bool { return refusal.MatchString(p.Answer) == c.has("refuses") })
	case c.has("color is not blue"):
		return o.returned(numbers(c.beat)[1], func(p op) bool { return !strings.HasPrefix(p.Answer, "then") })
	case c.has("no key to delete"):
		return o.returned(numbers(c.beat)[1], func(p op) bool { return strings.HasPrefix(p.Answer, "0 deleted") })
	case c.has(" refuses c"):
		return o.returned(n[1], func(p op) bool { return refusal.MatchString(p.Answer) })
	case c.has("no result"), c.has("without a result"):
		return o.returned(n[0], func(p op) bool { return p.Outcome != "ok" })
	case c.has(" fails: "):
		return o.returned(n[0], func(p op) bool { return p.Outcome == "failed" })
	case c.has("gets the lock"):
		return o.returned(n[0], func(p op) bool { return strings.HasPrefix(p.Answer, "/lock") })
	case c.has("has set a watch"):
		return o.returned(n[0], func(p op) bool { return strings.Contains(p.Text, "watch") })
	case c.has("'s watch "):
		return o.event(o.Servers+n[0], 0, o.before, "Watch")
	case c.has("reconnects"):
		return o.event(o.Servers+n[0], 0, o.before, "ConnectResponse")
	case c.has("has expired"):
		return slices.ContainsFunc(o.Entries, func(e recording.Entry) bool {
			return e.Text == "" && e.Saved > o.before && o.committed(e)
		})
	}
	return false
}
