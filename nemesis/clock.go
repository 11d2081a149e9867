package nemesis

import (
	"strconv"
	"strings"
	"time"

	"schism/sim"
)

// clockFaults make clocks wrong, or stop them.
var clockFaults = family{"Clocks", []form{
	{"jump", func(p *parser) Fault {
		j := JumpWall{Target: p.target()}
		p.options([]string{"by"}, nil, func(string) { j.By = p.offset("a jump") })
		return j
	}, []example{
		{"jump n1 by -5s", "n1's wall clock goes back by 5 s; its timers are not affected", leapSecond},
	}},
	{"slew", func(p *parser) Fault {
		s := SlewWall{Target: p.target()}
		p.options([]string{"by", "over"}, nil, func(w string) {
			if w == "by" {
				s.By = p.offset("a change")
			} else {
				s.Over = p.length()
			}
		})
		return s
	}, []example{
		{"slew n1 by 300ms over 5s", "the wall clock gains 300 ms within 5 s", cockroach7326},
	}},
	{"coarsen", func(p *parser) Fault { return CoarsenWall{p.target(), p.length()} }, []example{
		{"coarsen n1 16ms", "the wall clock moves in steps of 16 ms", golang11313},
	}},
	{"drift", func(p *parser) Fault { return Drift{p.target(), p.ppm()} }, []example{
		{"drift n1 -500ppm",
			"n1's wall clock and monotonic clock lose 0.5 ms every second (500 parts per million); " +
				"`drift n1 10%` makes them gain 100 ms", cockroach7326},
	}},
	{"undrift", func(p *parser) Fault { return Undrift{p.target()} }, []example{
		{"undrift n1", "ends the fault `drift` on n1", ""},
	}},
	{"freeze", func(p *parser) Fault { return Freeze{p.target()} }, []example{
		{"freeze n1", "stops n1's wall clock and monotonic clock", vmClock},
	}},
	{"thaw", func(p *parser) Fault { return Thaw{p.target()} }, []example{
		{"thaw n1", "lets frozen clocks run again", ""},
	}},
}}

// maxClockDays bounds the sum of all jumps and slews of a run, whatever their directions and targets. That is about 27
// years, so the clock of a whole program stays between 1970 and 2262, as nanoseconds in an int64 must, and the
// difference of two clocks fits into a time.Duration.
const (
	maxClockDays  = 10_000
	maxClockMoves = maxClockDays * 24 * time.Hour
)

// clockMoveOf returns the time by which f moves wall clocks, without its sign.
func clockMoveOf(f Fault) time.Duration {
	switch f := plainFault(f).(type) {
	case JumpWall:
		return f.By.Abs()
	case SlewWall:
		return f.By.Abs()
	}
	return 0
}

// JumpWall moves wall clocks by By, back if that is negative. It has no effect on timers.
type JumpWall struct {
	Target Target
	By     time.Duration
}

// Apply implements [Fault].
func (j JumpWall) Apply(f sim.Faults) {
	each(f, j.Target, func(n sim.NodeID) { f.JumpWall(n, j.By) })
}

// String returns "jump n1 by -5s".
func (j JumpWall) String() string { return "jump " + j.Target.String() + " by " + j.By.String() }

// Takes implements [Fault].
func (JumpWall) Takes() Takes { return TakesWall }

// Plainer implements [Fault].
func (j JumpWall) Plainer() []Fault {
	return append(shorter(j.By, func(d time.Duration) Fault { return JumpWall{j.Target, d} }),
		fewer(j.Target, func(t Target) Fault { return JumpWall{t, j.By} })...)
}

// SlewWall moves wall clocks by By, evenly over the true time Over.
type SlewWall struct {
	Target   Target
	By, Over time.Duration
}

// Apply implements [Fault].
func (s SlewWall) Apply(f sim.Faults) {
	each(f, s.Target, func(n sim.NodeID) { f.SlewWall(n, s.By, s.Over) })
}

// String returns "slew n1 by 300ms over 5s".
func (s SlewWall) String() string {
	return "slew " + s.Target.String() + " by " + s.By.String() + " over " + s.Over.String()
}

// Takes implements [Fault].
func (SlewWall) Takes() Takes { return TakesWall }

// Plainer implements [Fault]: a jump by the same time comes first.
func (s SlewWall) Plainer() []Fault {
	list := []Fault{JumpWall{s.Target, s.By}}
	list = append(list, shorter(s.Over, func(d time.Duration) Fault { return SlewWall{s.Target, s.By, d} })...)
	list = append(list, shorter(s.By, func(d time.Duration) Fault { return SlewWall{s.Target, d, s.Over} })...)
	return append(list, fewer(s.Target, func(t Target) Fault { return SlewWall{t, s.By, s.Over} })...)
}

// CoarsenWall makes wall clocks go in steps of the given length, such as the 16 ms of some systems. 0 ends that. It has
// no effect on timers.
type CoarsenWall struct {
	Target Target
	Step   time.Duration
}

// Apply implements [Fault].
func (c CoarsenWall) Apply(f sim.Faults) {
	if c.Step == 0 {
		f = undoing(f, "using a coarse clock")
	}
	each(f, c.Target, func(n sim.NodeID) { f.CoarsenWall(n, c.Step) })
}

// String returns "coarsen n1 16ms".
func (c CoarsenWall) String() string { return "coarsen " + c.Target.String() + " " + c.Step.String() }

// Takes implements [Fault].
func (c CoarsenWall) Takes() Takes {
	if c.Step > 0 {
		return TakesWall
	}
	return 0
}

// Plainer implements [Fault].
func (c CoarsenWall) Plainer() []Fault {
	return append(shorter(c.Step, func(d time.Duration) Fault { return CoarsenWall{c.Target, d} }),
		fewer(c.Target, func(t Target) Fault { return CoarsenWall{t, c.Step} })...)
}

// Drift makes both clocks of a node run PPM parts per million fast, slow if negative. PPM is at least
// [sim.MinDriftPPM], -900,000.
type Drift struct {
	Target Target
	PPM    int32
}

// Apply implements [Fault].
func (d Drift) Apply(f sim.Faults) {
	if d.PPM == 0 {
		f = undoing(f, "drifting")
	}
	each(f, d.Target, func(n sim.NodeID) { f.Drift(n, d.PPM) })
}

// String returns "drift n1 -500ppm".
func (d Drift) String() string {
	return "drift " + d.Target.String() + " " + strconv.Itoa(int(d.PPM)) + "ppm"
}

// driftInPercent turns "drift n1 100000ppm" into "drift n1 10%", and leaves other faults as they are. It works on text,
// since a run may wrap its faults in other actions.
func driftInPercent(text string) string {
	fault, _, _ := strings.Cut(text, " "+wordFor+" ")
	words := strings.Fields(fault)
	if len(words) > 2 && words[0] == wordBefore {
		words = words[2:]
	}
	if len(words) == 0 || words[0] != "drift" {
		return text
	}

	amount := strings.TrimPrefix(words[len(words)-1], "-")
	digits, hasUnit := strings.CutSuffix(amount, "ppm")
	ppm, err := strconv.ParseUint(digits, 10, 32)
	if !hasUnit || err != nil {
		return text
	}
	return strings.TrimSuffix(fault, amount) + sim.Ratio(ppm).String() + text[len(fault):]
}

// Takes implements [Fault].
func (d Drift) Takes() Takes {
	if d.PPM != 0 {
		return TakesRate
	}
	return 0
}

// Plainer implements [Fault].
func (d Drift) Plainer() []Fault {
	return append(rounder(d.PPM, func(ppm int32) Fault { return Drift{d.Target, ppm} }),
		fewer(d.Target, func(t Target) Fault { return Drift{t, d.PPM} })...)
}

// Undrift gives clocks their configured drift.
type Undrift struct{ Target Target }

// Apply implements [Fault].
func (u Undrift) Apply(f sim.Faults) {
	f = undoing(f, "drifting")
	each(f, u.Target, func(n sim.NodeID) { f.Drift(n, f.DefaultClock(n).DriftPPM) })
}

// String returns "undrift n1".
func (u Undrift) String() string { return "undrift " + u.Target.String() }

// Takes implements [Fault].
func (Undrift) Takes() Takes { return 0 }

// Plainer implements [Fault].
func (u Undrift) Plainer() []Fault { return onFewerNodes(u) }

// Freeze makes both clocks of a node stand still.
type Freeze struct{ Target Target }

// Apply implements [Fault].
func (z Freeze) Apply(f sim.Faults) {
	each(f, z.Target, func(n sim.NodeID) { f.Freeze(n, true) })
}

// String returns "freeze n1".
func (z Freeze) String() string { return "freeze " + z.Target.String() }

// Takes implements [Fault].
func (Freeze) Takes() Takes { return TakesRunning }

// Plainer implements [Fault].
func (f Freeze) Plainer() []Fault { return onFewerNodes(f) }

// Thaw ends Freeze: the clocks go on from the time that they show.
type Thaw struct{ Target Target }

// Apply implements [Fault].
func (t Thaw) Apply(f sim.Faults) {
	f = undoing(f, "frozen")
	each(f, t.Target, func(n sim.NodeID) { f.Freeze(n, false) })
}

// String returns "thaw n1".
func (t Thaw) String() string { return "thaw " + t.Target.String() }

// Takes implements [Fault].
func (Thaw) Takes() Takes { return 0 }

// Plainer implements [Fault].
func (t Thaw) Plainer() []Fault { return onFewerNodes(t) }
