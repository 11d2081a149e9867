package nemesis

import (
	"strconv"
	"strings"
	"time"

	"schism/sim"
	"schism/sim/printable"
)

// ruleFaults treat messages of one kind in a special way.
var ruleFaults = family{"Messages", []form{
	{"rule", (*parser).rule, []example{
		{"rule drop AppendEntries from n1 to * for 200ms",
			"loses all AppendEntries messages from n1 for 200 ms", etcd3462},
		{"rule drop * with entries from leader to * for 5s",
			"for 5 s, loses the leader's messages with log entries or snapshots (machines only)",
			smallMTU},
		{"rule delay *Response by 1s from * to * share 50% count 9",
			"adds a 1 s delay to 50% of the messages whose type ends in `Response`; stops after delaying 9 messages",
			keeperAcks},
		{"rule duplicate RequestVote by 1s from * to *",
			"each RequestVote message arrives again after 1 s", etcd14890},
		{"rule truncate * from n1 to n2 count 1",
			"delivers only part of the next data that n1 sends to n2, and then closes the connection (whole " +
				"programs only)",
			ec2Resets},
		{"rule truncate * from n1 to n2 for 2s",
			"for 2 s, closes connections while n1 is sending data to n2; after each interruption, only larger " +
				"transfers are interrupted, so that a retry succeeds",
			ec2Resets},
	}},
	{"clear rules", func(*parser) Fault { return ClearRules{} }, []example{
		{"clear rules", "ends all faults that begin with the word `rule`", ""},
	}},
}}

// AddRule treats messages of one kind in a special way when they are sent: "drop AppendEntries from n1 for 200ms",
// "duplicate the next RequestVote". On a channel, later messages wait for a delayed one, a dropped message
// resets the channel, and nothing is duplicated. If From or To means several nodes but not everyone, each link gets a
// rule of its own, with a Count of its own.
type AddRule struct {
	Action sim.RuleAction
	// MessageKind is one word: the kind as its protocol spells it, "*Response" for all kinds that end so, "" for every
	// kind.
	MessageKind string
	// WithEntries restricts the rule to messages that carry entries of the log, or a snapshot: without them a server
	// can vote, but gets no data. Messages of a system have them if they implement [sim.EntryCarrier].
	WithEntries bool
	From, To    Target
	// Delay is how much later a delayed message or a duplicate arrives.
	Delay time.Duration
	// Share is the share of the matching messages that are treated. Zero is none of them.
	Share sim.Ratio
	// For is the time for which the rule is in force; zero is until it is cleared.
	For time.Duration
	// Count is how many messages the rule treats before it ends; zero is no bound.
	Count int
}

// Apply implements [Fault].
func (a AddRule) Apply(f sim.Faults) {
	r := sim.Rule{MessageKind: a.MessageKind, WithEntries: a.WithEntries, Action: a.Action, Share: a.Share,
		Delay: a.Delay, Count: a.Count}
	if a.For > 0 {
		r.Until = f.Now().Add(a.For)
	}
	from, to := resolveEnds(f, ends, a.From, a.To)
	for _, r.From = range from {
		for _, r.To = range to {
			f.AddRule(r)
		}
	}
}

// ends returns the nodes that t means. The node 0 stands for all nodes.
func ends(t Target, f sim.Faults) []sim.NodeID {
	if t.Role == RoleEveryone {
		return []sim.NodeID{0}
	}
	return t.resolve(f)
}

var ruleActions = [...]string{"", "drop", "delay", "duplicate", "truncate"}

// String returns "rule delay AppendEntries with entries by 50ms from n1 to * share 50% for 200ms count 1", without a
// share of 100% and without values that are zero. * is every kind.
func (a AddRule) String() string {
	text := "rule ?"
	if int(a.Action) < len(ruleActions) {
		text = "rule " + ruleActions[a.Action]
	}
	if a.MessageKind == "" {
		text += " *"
	} else {
		text += " " + a.MessageKind
	}
	if a.WithEntries {
		text += " with entries"
	}
	if a.Delay != 0 {
		text += " by " + a.Delay.String()
	}
	text += " from " + a.From.String() + " to " + a.To.String()
	if a.Share != sim.Always {
		text += " share " + a.Share.String()
	}
	if a.For != 0 {
		text += " for " + a.For.String()
	}
	if a.Count != 0 {
		text += " count " + strconv.Itoa(a.Count)
	}
	return text
}

// Takes implements [Fault]. A dropped or truncated message ends its stream.
func (a AddRule) Takes() Takes {
	switch a.Action {
	case sim.RuleDrop, sim.RuleTruncate:
		return TakesDelivery | TakesStreams
	case sim.RuleDelay:
		return TakesLatency | TakesOrder
	}
	return TakesOnce | TakesOrder
}

// Plainer implements [Fault]: for all messages of the kind, without one of the optional parts, then a smaller count, a
// shorter delay, fewer links.
func (a AddRule) Plainer() []Fault {
	var list []Fault
	for _, change := range []func(a *AddRule){
		func(a *AddRule) { a.WithEntries = false },
		func(a *AddRule) { a.Share = sim.Always },
		func(a *AddRule) { a.For = 0 },
		func(a *AddRule) { a.Count = 0 },
		func(a *AddRule) { a.Delay = 0 },
	} {
		p := a
		if change(&p); p.String() != a.String() {
			list = append(list, p)
		}
	}
	list = append(list, smaller(a.Count, func(n int) Fault { p := a; p.Count = n; return p })...)
	list = append(list, shorter(a.Delay, func(d time.Duration) Fault { p := a; p.Delay = d; return p })...)
	list = append(list, shorter(a.For, func(d time.Duration) Fault { p := a; p.For = d; return p })...)
	return append(list, fewerLinks(a.From, a.To, func(from, to Target) Fault {
		p := a
		p.From, p.To = from, to
		return p
	})...)
}

// ClearRules ends all rules.
type ClearRules struct{}

// Apply implements [Fault].
func (ClearRules) Apply(f sim.Faults) { f.ClearRules() }

// String returns "clear rules".
func (ClearRules) String() string { return "clear rules" }

// Takes implements [Fault].
func (ClearRules) Takes() Takes { return 0 }

// Plainer implements [Fault]: nothing is plainer.
func (ClearRules) Plainer() []Fault { return nil }

// rule reads an AddRule.
func (p *parser) rule() Fault {
	r := AddRule{Share: sim.Always}
	w := p.word("drop, delay, duplicate or truncate")
	for i, name := range ruleActions {
		if i > 0 && strings.EqualFold(w, name) {
			r.Action = sim.RuleAction(i)
		}
	}
	if r.Action == 0 {
		p.want("drop, delay, duplicate or truncate", w)
	}
	r.MessageKind = p.messageKind()
	p.options([]string{"from", "to"}, []string{"with", "by", "share", "for", "count"}, func(w string) {
		switch w {
		case "with":
			p.expect("entries")
			r.WithEntries = true
		case "by":
			r.Delay = p.length()
		case "from":
			r.From = p.otherEnd(r.To)
		case "to":
			r.To = p.otherEnd(r.From)
		case "share":
			r.Share = p.ratio()
			p.checkEffect(r.Share == 0, "a share")
		case "for":
			r.For = p.length()
		case "count":
			r.Count = p.number(maxNumber)
		}
	})
	return r
}

// messageKind reads a kind of message. "*" is every kind, "*Response" every kind that ends so.
func (p *parser) messageKind() string {
	w := p.plain("a kind of message")
	end, some := strings.CutPrefix(w, "*")
	switch {
	case end == "":
		return ""
	case !some:
		return p.known("message", w)
	case p.names == nil || p.names.Messages.More:
		return w
	}
	for _, known := range p.names.Messages.Names {
		if len(known) >= len(end) && strings.EqualFold(known[len(known)-len(end):], end) {
			return "*" + known[len(known)-len(end):]
		}
	}
	p.fail("unknown message %s", printable.Excerpt(w))
	return w
}
