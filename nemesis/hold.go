package nemesis

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"schism/sim"
)

// This file has the faults on single messages, with which a case records the step Hold of a test. Their forms are among
// delayFaults.

// HoldMessages stops single messages as they arrive, until [SettleMessage] or [Heal]. It numbers the messages of each
// kind on each link from 1, from its own time on. On a channel, later messages wait behind a held one.
//
// HoldMessages is exported for schism's own packages only.
type HoldMessages struct{ Messages []sim.Numbered }

// Apply implements [Fault].
func (h HoldMessages) Apply(f sim.Faults) {
	if c, ok := f.(sim.Control); ok {
		c.HoldMessages(h.Messages)
	}
}

// HoldBuilder collects the numbers of a [HoldMessages] while its messages arrive. The zero value is ready for use. It
// is exported for schism's own packages only.
type HoldBuilder struct {
	messages []sim.Numbered
	// last has the position of the last range of each traffic.
	last map[sim.Traffic]int
}

// Fault returns the hold of the messages so far. A later Add may extend its ranges.
func (b *HoldBuilder) Fault() HoldMessages { return HoldMessages{slices.Clip(b.messages)} }

// Add adds a message, whose number must be the highest of its traffic. It returns the number of bytes by which the text
// of the fault grows, without printing all of it.
func (b *HoldBuilder) Add(t sim.Traffic, number int) (growth int) {
	length := func(ranges ...sim.Numbered) int { return len(HoldMessages{ranges}.String()) }
	i, isKnown := b.last[t]
	if isKnown && b.messages[i].Last+1 == number {
		before := b.messages[i]
		b.messages[i].Last = number
		return length(b.messages[i]) - length(before)
	}

	added := sim.Numbered{Traffic: t, First: number, Last: number}
	if b.last == nil {
		b.last = map[sim.Traffic]int{}
		growth = length(added) - length()
	} else { // for a new traffic, the first range stands for all others
		growth = length(b.messages[i], added) - length(b.messages[i])
	}
	b.last[t] = len(b.messages)
	b.messages = append(b.messages, added)
	return growth
}

// String returns "hold Ack #2 #5-9 from n1 to n2 and Ack #1 from n3 to n2", or "hold no message".
func (h HoldMessages) String() string {
	var groups []string
	for _, ranges := range sim.ByTraffic(h.Messages) {
		var numbers []byte
		for _, n := range ranges {
			numbers = strconv.AppendInt(append(numbers, " #"...), int64(n.First), 10)
			if n.Last != n.First {
				numbers = strconv.AppendInt(append(numbers, '-'), int64(n.Last), 10)
			}
		}
		t := ranges[0].Traffic
		groups = append(groups, fmt.Sprintf("%s%s from %v to %v", spellKind(t.Kind), numbers, t.From, t.To))
	}

	if groups == nil {
		return "hold no message"
	}
	return "hold " + strings.Join(groups, " and ")
}

// spellKind returns a kind of message as one word. A user's machine chooses its kinds freely, so one such as "pre vote"
// needs quotes.
func spellKind(kind string) string {
	isOdd := func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) }
	if kind == "" || strings.ContainsFunc(kind, isOdd) {
		return strconv.Quote(kind)
	}
	return kind
}

// Takes implements [Fault].
func (HoldMessages) Takes() Takes { return TakesLatency | TakesOrder }

// maxPlainer bounds the ranges that Plainer treats one by one, since each of its results is a copy of them all.
const maxPlainer = 64

// Plainer implements [Fault]: without one range of numbers, or with a half of one. A longer list than maxPlainer loses
// several ranges at once.
func (h HoldMessages) Plainer() []Fault {
	var fewer, halved []Fault
	if all := h.Messages; len(all) > maxPlainer {
		for i := range maxPlainer {
			from, to := i*len(all)/maxPlainer, (i+1)*len(all)/maxPlainer
			fewer = append(fewer, HoldMessages{slices.Concat(all[:from], all[to:])})
		}
		return fewer
	}

	for i, n := range h.Messages {
		with := func(ranges ...sim.Numbered) Fault {
			return HoldMessages{slices.Concat(h.Messages[:i], ranges, h.Messages[i+1:])}
		}
		if len(h.Messages) > 1 {
			fewer = append(fewer, with())
		}
		if n.First < n.Last {
			early, late := n, n
			early.Last = (n.First + n.Last) / 2
			late.First = early.Last + 1
			halved = append(halved, with(early), with(late))
		}
	}
	return append(fewer, halved...)
}

// SettleMessage delivers or drops a message of [HoldMessages]. On a channel, a dropped message resets the channel.
//
// SettleMessage is exported for schism's own packages only.
type SettleMessage struct {
	sim.Traffic
	Number int
	// Skip is the number of older messages to pass over, which other holds keep under the same number.
	Skip  int
	Drops bool
}

// Apply implements [Fault].
func (s SettleMessage) Apply(f sim.Faults) {
	if c, ok := f.(sim.Control); ok {
		c.SettleHeld(s.Traffic, s.Number, s.Skip, s.Drops)
	}
}

// String returns "deliver Ack #2 from n1 to n2", or "drop Ack #2 from n1 to n2 skip 1".
func (s SettleMessage) String() string {
	verb := "deliver"
	if s.Drops {
		verb = "drop"
	}
	text := fmt.Sprintf("%s %s #%d from %v to %v", verb, spellKind(s.Kind), s.Number, s.From, s.To)
	if s.Skip > 0 {
		text += " skip " + strconv.Itoa(s.Skip)
	}
	return text
}

// Takes implements [Fault].
func (s SettleMessage) Takes() Takes {
	if s.Drops {
		return TakesDelivery | TakesStreams
	}
	return 0
}

// Plainer implements [Fault]: the oldest message with the number.
func (s SettleMessage) Plainer() []Fault {
	if s.Skip == 0 {
		return nil
	}
	s.Skip = 0
	return []Fault{s}
}

// hold reads a Hold or a HoldMessages.
func (p *parser) hold() Fault {
	if strings.EqualFold(p.peek(), "no") && !p.seesNumbered() {
		p.expect("no")
		p.expect("message")
		return HoldMessages{}
	}
	if !p.seesNumbered() {
		from, to := p.arrow()
		return Hold{from, to}
	}

	all := p.numbered(nil)
	for p.take("and") {
		all = append(all, p.numbered(nil)...)
	}
	return HoldMessages{all}
}

// seesNumbered reports whether the second of the next words is a number such as "#2".
func (p *parser) seesNumbered() bool {
	return len(p.words) > 1 && strings.HasPrefix(p.words[1].text, "#")
}

// numbered reads "Ack #2 #5-9 from n1 to n2". The result is empty only after an error. If skip is not nil, it gets the
// number of the option "skip".
//
// Unlike that of a rule, the kind need not be declared, since a test can hold any message that a machine sends.
func (p *parser) numbered(skip *int) (all []sim.Numbered) {
	kind := p.plain("a kind of message")
	if unquoted, err := strconv.Unquote(kind); err == nil {
		kind = unquoted
	}
	for p.err == nil && (all == nil || strings.HasPrefix(p.peek(), "#")) {
		w := p.word("a number such as #2")
		digits, isNumber := strings.CutPrefix(w, "#")
		if !isNumber {
			p.want("a number such as #2", w)
		}

		first, last, isRange := strings.Cut(digits, "-")
		if !isRange {
			last = first
		}
		n := sim.Numbered{First: p.positive(first), Last: p.positive(last)}
		if n.Last < n.First {
			p.want("a rising range", w)
		}
		all = append(all, n)
	}

	var optional []string
	if skip != nil {
		optional = []string{"skip"}
	}
	traffic := sim.Traffic{Kind: kind}
	p.options([]string{"from", "to"}, optional, func(w string) {
		switch w {
		case "from":
			traffic.From = p.node()
		case "to":
			traffic.To = p.node()
		case "skip":
			*skip = p.number(maxNumber)
		}
	})
	for i := range all {
		all[i].Traffic = traffic
	}
	return all
}

// settleMessage reads a SettleMessage.
func (p *parser) settleMessage(drops bool) Fault {
	if drops && !p.seesNumbered() {
		p.hint = "similar faults: links all loss 10%, rule drop"
		p.fail("drop is for a held message, and needs its kind and number")
	}

	skip := 0
	all := p.numbered(&skip)
	if len(all) != 1 || all[0].First != all[0].Last {
		p.fail("want the number of one message")
		return SettleMessage{}
	}
	return SettleMessage{Traffic: all[0].Traffic, Number: all[0].First, Drops: drops, Skip: skip}
}
