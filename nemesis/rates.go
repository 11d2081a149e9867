package nemesis

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"schism/sim"
)

// PerMinute is an expected number per simulated minute, in thousandths.
type PerMinute uint32

// String returns "2.5" for 2500.
func (p PerMinute) String() string {
	s := fmt.Sprintf("%d.%03d", p/1000, p%1000)
	return strings.TrimSuffix(strings.TrimRight(s, "0"), ".")
}

// Rate is how often faults of a kind are expected.
type Rate struct {
	Kind      Kind
	PerMinute PerMinute
}

// String returns "crash 2.5".
func (r Rate) String() string { return r.Kind.String() + " " + r.PerMinute.String() }

// cycle is how long it is on average from one fault to the next.
func (r Rate) cycle() time.Duration { return time.Minute * 1000 / time.Duration(r.PerMinute) }

// pace returns how faults follow each other at the rate, between the bounds of c: they last no longer than leaves them
// room. It panics if faults that last for MinFor cannot come so often.
func (c *SwarmConfig) pace(r Rate) pace {
	if r.Kind >= kinds || kindTable[r.Kind].lane == waits || r.PerMinute == 0 {
		panic(fmt.Sprintf("nemesis: Swarm: %v has no rate", r))
	}
	maxFor := min(c.MaxFor, 2*(r.cycle()-minRest)-c.MinFor)
	if maxFor < c.MinFor {
		panic(fmt.Sprintf("nemesis: Swarm: %v in a minute, each for %s or longer", r, c.MinFor))
	}
	rest := r.cycle() - (c.MinFor+maxFor)/2
	return pace{c.Start, c.end(), c.MinFor, maxFor, minRest, 2*rest - minRest}
}

// rated reports whether k has a rate of its own.
func (c *SwarmConfig) rated(k Kind) bool {
	return slices.ContainsFunc(c.Rates, func(r Rate) bool { return r.Kind == k })
}

// fillAt draws the faults of a kind that has a rate of its own. The first can come at once, and the last is cut short
// at the end.
func (s *swarm) fillAt(r Rate) {
	p := s.pace(r)
	d := aspectOf(s.chooser, aspectRates, sim.NodeID(r.Kind))
	at := p.start + d.span(0, r.cycle())
	for range maxTurns {
		t := turn{draw: d, kind: r.Kind, at: at, until: min(p.end, at+d.span(p.minFor, p.maxFor))}
		if t.until-t.at < p.minFor {
			return
		}
		s.begin(t)
		at = t.until + d.span(p.minRest, p.maxRest)
	}
}

// begin draws the fault of a turn.
func (s *swarm) begin(t turn) {
	s.drawn[t.kind]++
	kindTable[t.kind].draw(s, t)
}
