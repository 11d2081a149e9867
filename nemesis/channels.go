package nemesis

import "schism/sim"

// channelFaults break channels: connections between two nodes that keep the order of what is sent.
var channelFaults = family{"Channels", []form{
	{"reset channels", func(p *parser) Fault { a, b := p.arrow(); return ResetChannels{a, b} }, []example{
		{"reset channels n1 -> n2", "closes the connections between n1 and n2", ec2Resets},
	}},
	{"blackhole", func(p *parser) Fault {
		from, to := p.arrow()
		return Blackhole{from, to, p.take("off")}
	}, []example{
		{"blackhole n1 -> n2",
			"the connections stay open, but everything that n1 sends to n2 on them is lost", etcd18052},
		{"blackhole n1 -> n2 off", "ends the fault `blackhole`, and closes the affected connections", ""},
	}},
	{"half-open", func(p *parser) Fault { from, to := p.oneWay(); return HalfOpen{from, to} }, []example{
		{"half-open n1 -> n2",
			"closes n1's end of its connections to n2; n2 notices only when it next sends data", cortex2020},
	}},
	{"firewall", func(p *parser) Fault { from, to := p.arrow(); return Firewall{from, to} }, []example{
		{"firewall n1 -> n2",
			"n1 cannot open new connections to n2, but existing connections keep working; to undo this fault, add " +
				"the line `mend n1 -> n2`",
			conntrack},
	}},
}}

// ResetChannels closes every channel between two targets, in either direction, as a connection reset does.
type ResetChannels struct{ A, B Target }

// Apply implements [Fault].
func (r ResetChannels) Apply(f sim.Faults) { eachLink(f, r.A, r.B, f.ResetChannels) }

// String returns "reset channels n1 -> n2". The order of the two targets has no meaning.
func (r ResetChannels) String() string { return "reset channels " + arrow(r.A, r.B) }

// Takes implements [Fault].
func (ResetChannels) Takes() Takes { return TakesStreams }

// Plainer implements [Fault].
func (r ResetChannels) Plainer() []Fault {
	return fewerLinks(r.A, r.B, func(from, to Target) Fault { return ResetChannels{from, to} })
}

// Blackhole makes channels lose everything that one target sends to the other, while they stay open. Off ends that and
// resets the channels, since a stream never has a gap.
type Blackhole struct {
	From, To Target
	Off      bool
}

// Apply implements [Fault].
func (b Blackhole) Apply(f sim.Faults) {
	if b.Off {
		f = undoing(f, "a blackhole")
	}
	eachLink(f, b.From, b.To, func(from, to sim.NodeID) {
		f.Blackhole(from, to, !b.Off)
		if b.Off {
			f.ResetChannels(from, to)
		}
	})
}

// String returns "blackhole n1 -> n2" or "blackhole n1 -> n2 off".
func (b Blackhole) String() string {
	if b.Off {
		return "blackhole " + arrow(b.From, b.To) + " off"
	}
	return "blackhole " + arrow(b.From, b.To)
}

// Takes implements [Fault]. Messages are lost while the fault lasts, and the stream ends with it.
func (b Blackhole) Takes() Takes {
	if b.Off {
		return TakesStreams
	}
	return TakesStreams | TakesDelivery
}

// Plainer implements [Fault].
func (b Blackhole) Plainer() []Fault {
	return fewerLinks(b.From, b.To, func(from, to Target) Fault { return Blackhole{from, to, b.Off} })
}

// HalfOpen closes channels at one end only. The other end still takes them for open until it sends something.
type HalfOpen struct{ Forgets, Believes Target }

// Apply implements [Fault].
func (h HalfOpen) Apply(f sim.Faults) { eachLink(f, h.Forgets, h.Believes, f.HalfOpen) }

// String returns "half-open n1 -> n2", which closes the channels at n1.
func (h HalfOpen) String() string { return "half-open " + arrow(h.Forgets, h.Believes) }

// Takes implements [Fault].
func (HalfOpen) Takes() Takes { return TakesStreams }

// Plainer implements [Fault].
func (h HalfOpen) Plainer() []Fault {
	return fewerLinks(h.Forgets, h.Believes, func(from, to Target) Fault { return HalfOpen{from, to} })
}

// Firewall loses the requests of one target to open a channel to another, so that the dialer gives up. Open channels
// and datagrams do not notice. [Mend] and [Heal] undo it.
type Firewall struct{ From, To Target }

// Apply implements [Fault].
func (w Firewall) Apply(f sim.Faults) { eachLink(f, w.From, w.To, f.CutDials) }

// String returns "firewall n1 -> n2": n1 cannot open new channels to n2.
func (w Firewall) String() string { return "firewall " + arrow(w.From, w.To) }

// Takes implements [Fault].
func (Firewall) Takes() Takes { return TakesStreams }

// Plainer implements [Fault].
func (w Firewall) Plainer() []Fault { return onFewerLinks(w) }
