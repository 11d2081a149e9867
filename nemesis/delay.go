package nemesis

import (
	"time"

	"schism/sim"
)

// delayFaults keep messages back and deliver them in a burst.
var delayFaults = family{"Held messages", []form{
	{"clog", func(p *parser) Fault {
		c := Clog{}
		c.From, c.To = p.arrow()
		p.expect("for")
		c.For = p.length()
		p.checkEffect(c.For == 0, "a duration")
		return c
	}, []example{
		{"clog n1 -> all for 2s",
			"holds back n1's messages to other servers, and delivers them together after 2 s", github2012},
	}},
	{"hold", (*parser).hold, []example{
		{"hold n1 -> all",
			"holds back n1's messages to other servers, until a `release` line in the schedule delivers them",
			github2012},
		{"hold AppendEntries #2 #5-9 from n1 to n2 and AppendEntries #1 from n1 to n3",
			"holds back single messages, numbered by kind and link as they arrive from now on; on a connection, " +
				"later ones wait behind them; a test in steps writes such lines",
			reordering},
	}},
	{"deliver", func(p *parser) Fault { return p.settleMessage(false) }, []example{
		{"deliver AppendEntries #2 from n1 to n2",
			"delivers that held message; if several holds have one with this number, `skip 1` means the second " +
				"oldest", ""},
	}},
	{"drop", func(p *parser) Fault { return p.settleMessage(true) }, []example{
		{"drop AppendEntries #5 from n1 to n2", "loses that held message, and resets its connection if it has one",
			googleLoss},
	}},
	{"release", func(p *parser) Fault { from, to := p.arrow(); return Release{from, to} }, []example{
		{"release n1 -> all", "ends the fault `hold` on whole links, and delivers the waiting messages at once", ""},
	}},
}}

// Clog delays all messages from one target to the other. They arrive in one burst, For after the fault begins.
type Clog struct {
	From, To Target
	For      time.Duration
}

// Apply implements [Fault].
func (c Clog) Apply(f sim.Faults) {
	eachLink(f, c.From, c.To, func(from, to sim.NodeID) { f.Clog(from, to, c.For) })
}

// String returns "clog n1 -> all for 2s".
func (c Clog) String() string { return "clog " + arrow(c.From, c.To) + " for " + c.For.String() }

// Takes implements [Fault].
func (Clog) Takes() Takes { return TakesLatency }

// Plainer implements [Fault]: a shorter clog, of fewer links.
func (c Clog) Plainer() []Fault {
	return append(shorter(c.For, func(d time.Duration) Fault { return Clog{c.From, c.To, d} }),
		fewerLinks(c.From, c.To, func(from, to Target) Fault { return Clog{from, to, c.For} })...)
}

// Hold keeps every message that arrives from one target at the other, until Release.
type Hold struct{ From, To Target }

// Apply implements [Fault].
func (h Hold) Apply(f sim.Faults) { eachLink(f, h.From, h.To, f.Hold) }

// String returns "hold n1 -> all".
func (h Hold) String() string { return "hold " + arrow(h.From, h.To) }

// Takes implements [Fault].
func (Hold) Takes() Takes { return TakesLatency }

// Plainer implements [Fault].
func (h Hold) Plainer() []Fault { return onFewerLinks(h) }

// Release ends Hold and delivers the held messages in one burst.
type Release struct{ From, To Target }

// Apply implements [Fault].
func (r Release) Apply(f sim.Faults) {
	f = undoing(f, "held")
	eachLink(f, r.From, r.To, f.Release)
}

// String returns "release n1 -> all".
func (r Release) String() string { return "release " + arrow(r.From, r.To) }

// Takes implements [Fault].
func (Release) Takes() Takes { return 0 }

// Plainer implements [Fault].
func (r Release) Plainer() []Fault { return onFewerLinks(r) }
