package lesson

import (
	"fmt"
	"regexp"
	"slices"
	"sort"
	"strconv"
	"strings"

	"schism/scenarios/tool/lesson/internal/film"
	"schism/scenarios/tool/recording"
	"schism/sim"
)

// oracle checks the statements of a film against a recording, which shares no code with it. Nodes count from 1.
type oracle struct {
	*recording.Recording
	film *film.Film
	// quorum is the number of servers that commit an entry.
	quorum int
	// correct is set if no switch breaks the protocol.
	correct bool
	// leadersStepDown is set if a leader without a quorum steps down by itself.
	leadersStepDown bool
	// The events of the instant now are those after before, up to after.
	now           sim.Time
	before, after uint64
	checked       int
	wrong         []string
}

// expect checks a statement about an instant.
func (o *oracle) expect(at sim.Time, statement string, holds func() bool) {
	if at >= o.End {
		return
	}
	count := func(until sim.Time) uint64 {
		return uint64(sort.Search(len(o.Events.At), func(i int) bool { return o.Events.At[i] > until }))
	}
	o.now, o.before, o.after = at, count(at-1), count(at)
	if o.checked++; !holds() {
		o.wrong = append(o.wrong, fmt.Sprint(at, " ", statement))
	}
}

func (o *oracle) checkAll() {
	for _, b := range o.film.Beats {
		for sentence := range strings.SplitSeq(b.Text, ". ") {
			o.expect(b.At, b.Text, func() bool { return o.sentence(strings.TrimSuffix(sentence, "."), b.Text) })
		}
	}
	for _, n := range o.film.Network {
		for _, s := range n.Is.Sides {
			o.expect(n.At, fmt.Sprint(s), func() bool { return o.side(s) })
		}
		o.expect(n.At, fmt.Sprint("can commit: ", n.Is.Leaders), func() bool { return o.leaders(n.Is.Leaders) })
	}
	for _, op := range o.film.Ops {
		for _, b := range op.Badge {
			o.expect(b.At, fmt.Sprint(op.Text, b.Is), func() bool { return o.badge(op, b.Is) })
		}
		o.expect(op.Old-1, op.Text+" is recent", func() bool { return !o.faultSince(op.Return) })
	}
	for _, e := range o.film.Exchanges {
		from, to := e.Server+1, o.Servers+e.Client+1
		if e.Kind == "request" {
			from, to = to, from
		}
		if !e.Lost && e.Server != film.None {
			o.expect(e.End, fmt.Sprint(e), func() bool { return o.event(to, from, o.before, "") })
		}
	}
	for i, track := range o.film.Stores {
		for _, s := range track {
			o.expect(s.At, s.Is.Copy, func() bool { return o.copyOf(i+1) == s.Is.Copy })
		}
	}
}

// during reports whether a condition holds before or after some event of the instant.
func (o *oracle) during(holds func(event uint64) bool) bool {
	for e := o.before; e <= o.after; e++ {
		if holds(e) {
			return true
		}
	}
	return false
}

func (o *oracle) state(n int, event uint64) recording.State {
	all := o.States[n-1]
	return all[sort.Search(len(all), func(i int) bool { return all[i].Event > event })-1]
}

// is reports whether a server is in some state during the instant.
func (o *oracle) is(n int, holds func(s recording.State) bool) bool {
	return o.during(func(e uint64) bool { return holds(o.state(n, e)) })
}

// log returns the entries of a server. The committed entries stand in for a snapshot.
func (o *oracle) log(n int, event uint64) (log []int) {
	for _, s := range o.States[n-1] {
		if s.Event > event {
			break
		}
		if s.Keep == 0 {
			log = nil
			for i, e := range o.Entries {
				if e.Position < s.First && e.Saved != 0 {
					log = append(log, i)
				}
			}
		}
		log = append(log[:min(len(log), int(s.First)-1+s.Keep)], s.Add...)
	}
	return log
}

func (o *oracle) servers(meets func(n int) bool) (all []int) {
	for n := 1; n <= o.Servers; n++ {
		if meets(n) {
			all = append(all, n)
		}
	}
	return all
}

func (o *oracle) holders(entry int, event uint64) []int {
	return o.servers(func(n int) bool { return slices.Contains(o.log(n, event), entry) })
}

func (o *oracle) cut(from, to int) (cut bool) {
	for _, c := range o.Cuts {
		if c.Event <= o.after {
			cut = slices.Contains(c.Links, [2]int{from, to})
		}
	}
	return cut
}

func (o *oracle) reach(n int) int {
	runs := func(n int) bool { s := o.state(n, o.after); return s.Up && !s.Paused }
	return len(o.servers(func(m int) bool { return runs(n) && runs(m) && !o.cut(n, m) && !o.cut(m, n) }))
}

var (
	number = regexp.MustCompile(`\b[nc]?(\d+)\b`)
	quoted = regexp.MustCompile(`“(.*?)”`)
)

// numbers returns the numbers in a text, those of nodes included, without those in quotation marks.
func numbers(text string) (all []int) {
	for _, m := range number.FindAllStringSubmatch(quoted.ReplaceAllString(text, ""), -1) {
		n, _ := strconv.Atoi(m[1])
		all = append(all, n)
	}
	return all
}

// entry reports whether an entry that ends with the last word of text meets a condition. Written values are unique.
func (o *oracle) entry(text string, meets func(i int, e recording.Entry) bool) bool {
	if m := quoted.FindStringSubmatch(text); m != nil {
		text = m[1]
	}
	word := text[strings.LastIndex(text, " ")+1:]
	if strings.HasPrefix(text, "delete") {
		word = "delete"
	}
	for i, e := range o.Entries {
		if strings.Contains(e.Text, word) && meets(i, e) {
			return true
		}
	}
	return false
}

func (o *oracle) committed(e recording.Entry) bool { return e.Saved != 0 && e.Saved <= o.after }

// returned reports whether a request of a client has ended in this instant, and meets a condition.
func (o *oracle) returned(client int, meets func(op recording.Op) bool) bool {
	return slices.ContainsFunc(o.Ops, func(op recording.Op) bool {
		ended := op.Return == o.now || op.Outcome == "unknown" && op.Call <= o.now
		return op.Client == o.Servers+client && ended && meets(op)
	})
}

// event reports whether a node has handled an event with the given text by now. from is the sender, or 0 for any.
func (o *oracle) event(node, from int, since uint64, text string) bool {
	for e := since; e < o.after; e++ {
		if o.Events.Node[e] == node && (from == 0 || o.Events.From[e] == from) &&
			strings.Contains(o.Words[o.Events.Kind[e]]+" "+o.Words[o.Events.What[e]], text) {
			return true
		}
	}
	return false
}

// connection returns the server that has last granted a client of ZooKeeper its session, or 0 if the client has left it
// since. It leaves when the channel closes, and when it gives up a request (timer 1) or a silent server (timer 2).
func (o *oracle) connection(node int) (server int) {
	for e := range o.after {
		if o.Events.Node[e] != node {
			continue
		}
		switch kind, what := o.Words[o.Events.Kind[e]], o.Words[o.Events.What[e]]; {
		case strings.HasPrefix(what, "ConnectResponse session"):
			server = o.Events.From[e]
		case kind == "Closed" && o.Events.From[e] == server, kind == "Timeout" && (what == "1" || what == "2"):
			server = 0
		}
	}
	return server
}

// side checks the heading of a side. A side in which some server reaches a quorum is frozen only under a leader that
// the server still hears, and that never steps down.
func (o *oracle) side(s film.Side) bool {
	leads := s.Leader != film.None && o.state(s.Leader+1, o.after).Leads
	most := 0
	for _, i := range s.Members {
		most = max(most, o.reach(i+1))
		if s.Status == film.Frozen && o.reach(i+1) >= o.quorum &&
			(!leads || o.leadersStepDown || o.cut(s.Leader+1, i+1)) {
			return false
		}
	}
	if leads && most >= o.quorum {
		most = o.reach(s.Leader + 1)
	}
	return s.Reach == most && (s.Status == film.Frozen) == (most < o.quorum) && (leads ||
		s.Status != film.CanCommit)
}

// leaders checks the list of the servers that can commit: it has each leader that reaches a quorum of its followers.
func (o *oracle) leaders(listed []int) bool {
	return o.servers(func(n int) bool {
		leader := o.state(n, o.after)
		followers := o.servers(func(m int) bool {
			s := o.state(m, o.after)
			return s.Up && !s.Paused && !o.cut(n, m) && !o.cut(m, n) &&
				(m == n || s.Follows == n && s.Reign == leader.Reign)
		})
		if slices.Contains(listed, n-1) {
			return !leader.Leads || o.reach(n) < o.quorum
		}
		return leader.Leads && !leader.Paused && len(followers) >= o.quorum
	}) == nil
}

// faultSince reports whether a link between servers or a process has changed after a time, up to now.
func (o *oracle) faultSince(at sim.Time) bool {
	then := *o
	then.after = uint64(sort.Search(len(o.Events.At), func(i int) bool { return o.Events.At[i] > at }))
	return o.servers(func(n int) bool { return o.reach(n) != then.reach(n) }) != nil
}

// copyOf executes the applied entries of a server. It has no copy while its log has entries that it must apply again.
func (o *oracle) copyOf(n int) string {
	value, log, applied, owed := "no color", o.log(n, o.after), o.state(n, o.after).Applied, 0
	for _, s := range o.States[n-1] {
		if s.Event <= o.after && s.Up {
			owed = max(min(owed, int(s.First)-1+s.Keep+len(s.Add)), int(s.Applied))
		}
	}
	if int(applied) < owed {
		return film.NotApplied
	}
	for _, i := range log[:min(len(log), int(applied))] {
		switch w := strings.Fields(strings.NewReplacer("/", "", "}", "").Replace(o.Entries[i].Text) + " . ."); {
		case w[0] == "txn" && value == "color = blue":
			value = "color = " + w[8]
		case w[0] == "delete":
			value = "no color"
		case w[1] == "color":
			value = "color = " + w[2]
		}
	}
	return value
}

func (o *oracle) badge(op *film.Op, b film.Badge) bool {
	var last recording.Op
	for _, request := range o.Ops {
		if request.Client == o.Servers+op.Client+1 && request.Call >= op.Call && request.Call <= o.now &&
			(request.Call < op.Return || last.Client == 0) {
			last = request
		}
	}
	switch instant := op.Call == op.Return; {
	case b.State == "… waits" && last.Return >= 0 && last.Return <= o.now,
		b.State == "✓ committed" && !instant && last.Outcome != "ok",
		b.State == "✕ refused" && !instant && !refusal.MatchString(last.Answer),
		strings.HasPrefix(b.State, "? unknown") && last.Outcome != "unknown",
		strings.HasSuffix(b.State, "(kept)") && !strings.HasPrefix(b.Reason, "committed"),
		strings.HasSuffix(b.State, "(gone)") && b.Reason != "in no log":
		return false
	case strings.HasPrefix(b.State, "→"):
		value, _, _ := strings.Cut(strings.TrimPrefix(b.State, "→ "), ",")
		return o.read(op.Client+1, numbers(b.Reason)[0], strings.TrimPrefix(value, "not found"))
	case b.Reason == "in no log" && op.Work.Value != "" && op.Work.Value != "blue":
		return !o.entry(op.Text, func(i int, e recording.Entry) bool {
			return strings.HasSuffix(e.Text, op.Work.Value) && o.holders(i, o.after) != nil
		})
	case !strings.Contains(" "+b.Reason, " on "):
		return true
	}
	return o.entry(op.Text, func(i int, e recording.Entry) bool {
		holders := o.holders(i, o.after)
		if strings.HasSuffix(b.Reason, "servers") {
			holders = []int{len(holders)}
		}
		return slices.Equal(holders, numbers(b.Reason)) && o.committed(e) != strings.HasPrefix(b.Reason, "un")
	})
}

// read reports whether a server has just answered a read of a client with a value, "" for none.
func (o *oracle) read(client, server int, value string) bool {
	return o.returned(client, func(op recording.Op) bool {
		missing := strings.HasPrefix(op.Answer, "not found") || strings.HasPrefix(op.Answer, "NoNode")
		return op.Server == server && strings.Contains(op.Answer, value) && missing == (value == "")
	})
}
