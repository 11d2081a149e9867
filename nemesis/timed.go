package nemesis

import (
	"slices"
	"strings"
	"time"

	"schism/sim"
)

// wordFor begins the duration of a fault.
const wordFor = "for"

// timed is a fault that ends by itself: "crash leader for 3s". The world records what the fault has changed, and
// restores only that; see [sim.Control.For]. A second line could not do so, since "restart leader" or "mend n1" would
// also end the faults that overlap with this one.
type timed struct {
	// Do is a fault for which canEnd holds, and For is above 0.
	Do  Fault
	For time.Duration
}

// Apply implements [Fault].
func (t timed) Apply(f sim.Faults) {
	if c, ok := f.(sim.Control); ok {
		f = c.For(t.For, ending{t})
	}
	t.Do.Apply(f)
}

// String returns "crash leader for 3s".
func (t timed) String() string { return t.Do.String() + " " + wordFor + " " + t.For.String() }

// Takes implements [Fault].
func (t timed) Takes() Takes { return t.Do.Takes() }

// Plainer implements [Fault]: without an end, shorter, or a simpler fault for the same time.
func (t timed) Plainer() []Fault {
	list := append([]Fault{t.Do}, shorter(t.For, func(d time.Duration) Fault { return timed{t.Do, d} })...)
	for _, simpler := range t.Do.Plainer() {
		if canEnd(simpler) {
			list = append(list, timed{simpler, t.For})
		}
	}
	return list
}

// Parts returns the fault and its duration, for the packages that classify faults.
func (t timed) Parts() (Fault, time.Duration) { return t.Do, t.For }

// WithParts is the inverse of Parts.
func (timed) WithParts(do Fault, d time.Duration) Fault { return timed{do, d} }

// ending is the event at which a [timed] fault ends. Observers take it for a fault that only undoes another. No
// schedule has it.
type ending struct{ of timed }

func (ending) Apply(sim.Faults) {}
func (ending) Takes() Takes     { return 0 }
func (ending) Plainer() []Fault { return nil }

// Ended returns the fault that ends, for the packages that classify faults.
func (e ending) Ended() Fault { return e.of }

// String returns "crash leader for 3s ends". It is a part of the digest.
func (e ending) String() string { return e.of.String() + " ends" }

// canEnd reports whether the world can undo f after a duration.
func canEnd(f Fault) bool {
	switch f := f.(type) {
	case splitAny, Split, SplitRest, SplitLeader, Isolate, Deafen, Mute, Bridge, Ring, Cut, Firewall, Hold, SetLinks,
		Crash, CrashMidway, Pause, Slow, Drag, SetDisk, StallDisk, FillDisk, Rot, BreakSectors, Misdirect,
		JumpWall, CoarsenWall, Drift, Freeze:
		return true
	case Blackhole:
		return !f.Off
	}
	return false
}

// plainFault returns f without a time limit and a duration.
func plainFault(f Fault) Fault {
	if b, ok := f.(Before); ok {
		f = b.Do
	}
	return untimed(f)
}

// untimed returns f without a duration. It keeps a time limit, and all that is inside the limit.
func untimed(f Fault) Fault {
	if t, ok := f.(timed); ok {
		return t.Do
	}
	return f
}

// durationOf returns the duration of a [timed] fault, which may have a time limit, and 0 for any other.
func durationOf(f Fault) time.Duration {
	if b, ok := f.(Before); ok {
		f = b.Do
	}
	t, _ := f.(timed)
	return t.For
}

// readOwnDuration lists the forms in which the word "for" has a meaning of its own.
var readOwnDuration = []string{"clog", "rule", "stall goroutine", wordCall}

// withDuration reads the rest of a fault of the given form, in which a duration may stand anywhere.
func (p *parser) withDuration(f form) Fault {
	at := p.durationAt()
	if at < 0 || slices.Contains(readOwnDuration, f.words) {
		fault := f.read(p)
		if canEnd(fault) {
			p.possible = append(p.possible, wordFor)
		}
		return fault
	}

	verb := p.last
	column := p.words[at].column
	before := p.words[:at]
	p.words = p.words[at:]
	d := p.lengthAfter(wordFor)
	if d == 0 {
		p.fail("a duration that is 0 has no effect")
	}

	if second := p.durationAt(); second >= 0 {
		p.failSecond(p.words[second])
	}

	p.words = slices.Concat(before, p.words)
	p.last = verb
	fault := f.read(p)
	if p.err == nil && !canEnd(fault) {
		p.failAt(column, "%s takes no duration: only a fault that lasts and can be undone does", fault)
	}
	return timed{fault, d}
}

// durationAt returns the index of the word that begins a duration, or -1. A file or a provocation may be named "for",
// but no duration follows such a name.
func (p *parser) durationAt() int {
	for i := 0; i+1 < len(p.words); i++ {
		isName := i > 0 && strings.EqualFold(p.words[i-1].text, "file")
		if strings.EqualFold(p.words[i].text, wordFor) && !isName {
			return i
		}
	}
	return -1
}
