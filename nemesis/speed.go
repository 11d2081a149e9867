package nemesis

import (
	"time"

	"schism/sim"
)

// speedFaults make servers slow.
var speedFaults = family{"Slow servers", []form{
	{"slow", func(p *parser) Fault {
		s := Slow{Target: p.target()}
		s.Min, s.Max = p.between()
		return s
	}, []example{
		{"slow n2 5ms..50ms",
			"adds a delay of 5 to 50 ms before each of n2's background tasks (a machine starts these " +
				"with `Effects.Run`)", roblox},
	}},
	{"unslow", func(p *parser) Fault { return Unslow{p.target()} }, []example{
		{"unslow n2", "ends the fault `slow` on n2", ""},
	}},
	{"drag", func(p *parser) Fault {
		d := Drag{Target: p.target()}
		d.Min, d.Max = p.between()
		return d
	}, []example{
		{"drag n2 1ms..5ms",
			"simulates a slow processor: n2 is busy for 1 to 5 ms after each event that it handles", serverDensity},
	}},
	{"undrag", func(p *parser) Fault { return Undrag{p.target()} }, []example{
		{"undrag n2", "ends the fault `drag` on n2", ""},
	}},
	{"stall goroutine", (*parser).stallGoroutine, []example{
		{"stall goroutine n2 at store.go:31 for 1s",
			"the next goroutine of n2 that reaches line 31 of `store.go` stops for 1 s; the line must lock, use a " +
				"Go channel or an atomic, or change a file (whole programs only)",
			etcd13967},
		{"stall goroutine n2 draw 7 pass 3 for 1s then crash",
			"stops a goroutine for 1 s at a random source line, then crashes and restarts n2; `draw 7` seeds the " +
				"choice of the line, and `pass 3` waits for its third execution",
			etcd13967},
		{"stall goroutine n2 new 7 after 500ms for 1s",
			"notes the source lines that n2 reaches in the next 500 ms; if n2 reaches a seventh new line in the " +
				"following 500 ms, stops the goroutine there",
			etcd13967},
		{"stall goroutine n2 starting 4s at 25% for 160ms",
			"makes each start of n2 slow: in its first 4 s, goroutines stop for up to 160 ms at 25% of the source " +
				"lines that they reach for the first time; `recover` ends this fault",
			dragonboat29},
	}},
}}

// Slow delays every task that a node queues for itself by Min to Max, 0 ≤ Min ≤ Max. It has no effect on whole
// programs; use [Drag] for those.
type Slow struct {
	Target   Target
	Min, Max time.Duration
}

// Apply implements [Fault].
func (s Slow) Apply(f sim.Faults) {
	each(f, s.Target, func(n sim.NodeID) { f.SetTaskDelay(n, s.Min, s.Max) })
}

// String returns "slow n2 5ms..50ms".
func (s Slow) String() string { return "slow " + s.Target.String() + " " + between(s.Min, s.Max) }

// Takes implements [Fault].
func (Slow) Takes() Takes { return TakesSpeed }

// Plainer implements [Fault].
func (s Slow) Plainer() []Fault {
	return append(nearer(s.Min, s.Max, func(lo, hi time.Duration) Fault { return Slow{s.Target, lo, hi} }),
		fewer(s.Target, func(t Target) Fault { return Slow{t, s.Min, s.Max} })...)
}

// Unslow gives tasks their configured delay.
type Unslow struct{ Target Target }

// Apply implements [Fault].
func (u Unslow) Apply(f sim.Faults) {
	f = undoing(f, "slowed")
	lo, hi := f.DefaultTaskDelay()
	each(f, u.Target, func(n sim.NodeID) { f.SetTaskDelay(n, lo, hi) })
}

// String returns "unslow n2".
func (u Unslow) String() string { return "unslow " + u.Target.String() }

// Takes implements [Fault].
func (Unslow) Takes() Takes { return 0 }

// Plainer implements [Fault].
func (u Unslow) Plainer() []Fault { return onFewerNodes(u) }

// Drag makes a node busy for Min to Max after each of its steps, 0 ≤ Min ≤ Max. Events that come meanwhile wait. It
// models a slow processor, while Slow models a slow task.
type Drag struct {
	Target   Target
	Min, Max time.Duration
}

// Apply implements [Fault].
func (d Drag) Apply(f sim.Faults) {
	each(f, d.Target, func(n sim.NodeID) { f.SetStepDelay(n, d.Min, d.Max) })
}

// String returns "drag n2 1ms..5ms".
func (d Drag) String() string { return "drag " + d.Target.String() + " " + between(d.Min, d.Max) }

// Takes implements [Fault].
func (Drag) Takes() Takes { return TakesSpeed }

// Plainer implements [Fault].
func (d Drag) Plainer() []Fault {
	return append(nearer(d.Min, d.Max, func(lo, hi time.Duration) Fault { return Drag{d.Target, lo, hi} }),
		fewer(d.Target, func(t Target) Fault { return Drag{t, d.Min, d.Max} })...)
}

// Undrag ends Drag: steps take no time again.
type Undrag struct{ Target Target }

// Apply implements [Fault].
func (u Undrag) Apply(f sim.Faults) {
	f = undoing(f, "dragged")
	each(f, u.Target, func(n sim.NodeID) { f.SetStepDelay(n, 0, 0) })
}

// String returns "undrag n2".
func (u Undrag) String() string { return "undrag " + u.Target.String() }

// Takes implements [Fault].
func (Undrag) Takes() Takes { return 0 }

// Plainer implements [Fault].
func (u Undrag) Plainer() []Fault { return onFewerNodes(u) }
