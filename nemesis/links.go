package nemesis

import (
	"strconv"
	"time"

	"schism/sim"
)

// linkFaults change how links treat datagrams.
var linkFaults = family{"Links", []form{
	{"links", (*parser).setLinks, []example{
		{"links all loss 20%", "loses 20% of the messages", googleLoss},
		{"links all latency 1ms..2s mean 50ms", "messages take 1 ms to 2 s, 50 ms on average", discovery},
		{"links all tail 0.1% to 5s", "0.1% of the messages take up to 5 s", discovery},
		{"links all duplicate 5% within 1s", "5% of the messages arrive again, up to 1 s later", twoPaths},
		{"links all reorder 10% within 20ms",
			"delays 10% of the messages by up to 20 ms, so that later messages can overtake them", reordering},
		{"links n1 -> all spacing 20ms",
			"limits each link from n1 to one message every 20 ms, or 50 messages a second", ebs2011},
		{"links n1 -> all queue 16",
			"each link from n1 carries at most 16 messages at a time, and drops a random one on overflow", ebs2011},
	}},
	{"sites", (*parser).sites, []example{
		{"sites {n1 n2} <-> rest latency 15ms..20ms",
			"n1 and n2 lie in a site of their own; this is no fault, so `recover` keeps it", ""},
	}},
	{"reset links", func(p *parser) Fault { from, to := p.arrow(); return ResetLinks{from, to} }, []example{
		{"reset links all", "ends the faults that begin with the word `links`; partitions remain", ""},
	}},
}}

// SetLinks changes how the links from one target to the other treat datagrams. Properties that it does not name get
// their configured values, also if an earlier SetLinks has changed them.
type SetLinks struct {
	From, To Target
	// Link holds the properties that change: those that are not zero. Min with Max and Mean, Tail with
	// TailMax, Duplicate with DuplicateMax, and Reorder with ReorderMax are one property each. 0 ≤ Min ≤ Max.
	Link sim.Link
	// None lists properties that become zero although Link cannot say so; it has no effect on those that are
	// not zero in Link.
	None LinkFields
}

// LinkFields is a set of properties of a link.
type LinkFields uint8

// The properties of a link, as SetLinks groups them.
const (
	LinkLoss LinkFields = 1 << iota
	LinkLatency
	LinkTail
	LinkDuplicate
	LinkReorder
	LinkQueue
	LinkSpacing
)

// linkProperties lists the properties in the order of their constants.
var linkProperties = []property[sim.Link]{
	func(to *sim.Link, from sim.Link) { to.Loss = from.Loss },
	func(to *sim.Link, from sim.Link) { to.Min, to.Max, to.Mean = from.Min, from.Max, from.Mean },
	func(to *sim.Link, from sim.Link) { to.Tail, to.TailMax = from.Tail, from.TailMax },
	func(to *sim.Link, from sim.Link) { to.Duplicate, to.DuplicateMax = from.Duplicate, from.DuplicateMax },
	func(to *sim.Link, from sim.Link) { to.Reorder, to.ReorderMax = from.Reorder, from.ReorderMax },
	func(to *sim.Link, from sim.Link) { to.Queue = from.Queue },
	func(to *sim.Link, from sim.Link) { to.Spacing = from.Spacing },
}

// named returns the properties that s changes.
func (s *SetLinks) named() LinkFields { return s.None | LinkFields(nonZero(linkProperties, s.Link)) }

// Apply implements [Fault].
func (s SetLinks) Apply(f sim.Faults) {
	set := uint8(s.named())
	eachLink(f, s.From, s.To, func(from, to sim.NodeID) {
		f.SetLink(from, to, overlay(linkProperties, set, f.DefaultLink(from, to), s.Link))
	})
}

// String returns "links all loss 20% latency 1ms..50ms mean 5ms tail 0.1% to 1s duplicate 5% within 1m0s reorder 10%
// within 20ms queue 16 spacing 2ms", with the changed properties only. The queue is in messages, 0 for no bound. The
// spacing is the time for which a message occupies the link, the inverse of its bandwidth in messages. Without a mean,
// the latencies are evenly spread.
func (s SetLinks) String() string {
	set, l := s.named(), &s.Link
	text := "links " + arrow(s.From, s.To)
	if set&LinkLoss != 0 {
		text += " loss " + l.Loss.String()
	}
	if set&LinkLatency != 0 {
		text += " latency " + between(l.Min, l.Max)
		if l.Mean != 0 {
			text += " mean " + l.Mean.String()
		}
	}
	if set&LinkTail != 0 {
		text += " tail " + l.Tail.String() + " to " + l.TailMax.String()
	}
	if set&LinkDuplicate != 0 {
		text += " duplicate " + l.Duplicate.String() + " within " + l.DuplicateMax.String()
	}
	if set&LinkReorder != 0 {
		text += " reorder " + l.Reorder.String() + " within " + l.ReorderMax.String()
	}
	if set&LinkQueue != 0 {
		text += " queue " + strconv.Itoa(l.Queue)
	}
	if set&LinkSpacing != 0 {
		text += " spacing " + l.Spacing.String()
	}
	return text
}

// Takes implements [Fault].
func (s SetLinks) Takes() Takes {
	var t Takes
	l := &s.Link
	if l.Loss > 0 || l.Queue > 0 {
		t |= TakesDelivery
	}
	if l.Max > 0 || l.Tail > 0 || l.Spacing > 0 {
		t |= TakesLatency
	}
	if l.Max > l.Min || l.Tail > 0 || l.Reorder > 0 || l.Duplicate > 0 {
		t |= TakesOrder
	}
	if l.Duplicate > 0 {
		t |= TakesOnce
	}
	return t
}

// Plainer implements [Fault]: one property less, each in turn, even latencies, fewer links.
func (s SetLinks) Plainer() []Fault {
	var list []Fault
	for _, change := range []func(l *sim.Link){
		func(l *sim.Link) { l.Loss = 0 },
		func(l *sim.Link) { l.Tail, l.TailMax = 0, 0 },
		func(l *sim.Link) { l.Duplicate, l.DuplicateMax = 0, 0 },
		func(l *sim.Link) { l.Reorder, l.ReorderMax = 0, 0 },
		func(l *sim.Link) { l.Mean = 0 },
		func(l *sim.Link) { l.Min, l.Max, l.Mean = 0, 0, 0 },
		func(l *sim.Link) { l.Queue = 0 },
		func(l *sim.Link) { l.Spacing = 0 },
	} {
		p := s
		if change(&p.Link); p.Link != s.Link && p.Link != (sim.Link{}) {
			list = append(list, p)
		}
	}
	list = append(list, nearer(s.Link.Min, s.Link.Max, func(lo, hi time.Duration) Fault {
		p := s
		p.Link.Min, p.Link.Max = lo, hi
		return p
	})...)
	list = append(list, shorter(s.Link.Spacing, func(d time.Duration) Fault {
		p := s
		p.Link.Spacing = d
		return p
	})...)
	return append(list, fewerLinks(s.From, s.To, func(from, to Target) Fault {
		return SetLinks{from, to, s.Link, s.None}
	})...)
}

// ResetLinks gives links their configured properties. Cuts, clogs, holds and blackholes stay.
type ResetLinks struct{ From, To Target }

// Apply implements [Fault].
func (r ResetLinks) Apply(f sim.Faults) {
	f = undoing(f, "impaired")
	eachLink(f, r.From, r.To, func(from, to sim.NodeID) { f.SetLink(from, to, f.DefaultLink(from, to)) })
}

// String returns "reset links all".
func (r ResetLinks) String() string { return "reset links " + arrow(r.From, r.To) }

// Takes implements [Fault].
func (ResetLinks) Takes() Takes { return 0 }

// Plainer implements [Fault].
func (r ResetLinks) Plainer() []Fault { return onFewerLinks(r) }

// setLinks reads a SetLinks.
func (p *parser) setLinks() Fault {
	s := SetLinks{}
	s.From, s.To = p.arrow()
	l, set := &s.Link, LinkFields(0)
	p.options(nil, []string{"loss", "latency", "tail", "duplicate", "reorder", "queue",
		"spacing"}, func(w string) {
		switch w {
		case "loss":
			l.Loss, set = p.ratio(), set|LinkLoss
		case "latency":
			l.Min, l.Max = p.between()
			if set |= LinkLatency; p.take("mean") {
				l.Mean = p.length()
			}
		case "tail":
			l.Tail, l.TailMax = p.ratio(), p.lengthAfter("to")
			set |= LinkTail
		case "duplicate":
			l.Duplicate, l.DuplicateMax = p.ratio(), p.lengthAfter("within")
			set |= LinkDuplicate
		case "reorder":
			l.Reorder, l.ReorderMax = p.ratio(), p.lengthAfter("within")
			set |= LinkReorder
		case "queue":
			l.Queue, set = p.number(maxNumber), set|LinkQueue
		case "spacing":
			l.Spacing, set = p.length(), set|LinkSpacing
		}
	})
	s.None = set &^ s.named()
	return s
}
