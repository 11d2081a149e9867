package nemesis

import (
	"fmt"
	"slices"
	"time"

	"schism/sim"
)

// Sites states the latency between two groups of nodes, for the rest of the run. It describes the deployment, and is no
// fault: [ResetLinks] and [Recover] return to this latency, and the deadlines of the checks allow for it. Its
// targets are nodes, and no roles such as [Leader].
type Sites struct {
	From, To Target
	// Min and Max bound the time that a message takes.
	Min, Max time.Duration
}

// sites reads a Sites.
func (p *parser) sites() Fault {
	var s Sites
	s.From, s.To = p.arrow()
	if !p.take("latency") {
		p.fail(`want a latency, as in "sites {n1 n2} <-> rest latency 15ms..20ms"`)
	}
	s.Min, s.Max = p.between()
	return s
}

// Check returns an error if s names a role that moves from server to server. A site is a place: at the start of a run,
// "leader" would put n1 there, although another server may win the election. It is exported for schism's own packages
// only.
func (s Sites) Check() error {
	for _, member := range slices.Concat(s.From.members(), s.To.members(), s.To.Nodes) {
		switch roleOf(member) {
		case RoleNamed, RoleAll, RoleClients, RoleEveryone, RoleBothWays, roleRest:
		default:
			return fmt.Errorf(`%q: a site is a place, and cannot follow the role %q; name its nodes, as in `+
				`"sites {n1 n2} <-> rest latency 15ms..20ms"`, s, targetOf(member))
		}
	}
	return nil
}

// Apply implements [Fault].
func (s Sites) Apply(f sim.Faults) {
	eachLink(f, s.From, s.To, func(from, to sim.NodeID) { f.Configure(from, to, s.Min, s.Max) })
}

// String returns "sites {n1 n2} <-> rest latency 15ms..20ms".
func (s Sites) String() string {
	return "sites " + arrow(s.From, s.To) + " latency " + between(s.Min, s.Max)
}

// Takes implements [Fault].
func (Sites) Takes() Takes { return 0 }

// Plainer implements [Fault]: an even latency, or fewer links.
func (s Sites) Plainer() []Fault {
	even := nearer(s.Min, s.Max, func(lo, hi time.Duration) Fault { return Sites{s.From, s.To, lo, hi} })
	return append(even, fewerLinks(s.From, s.To, func(from, to Target) Fault {
		return Sites{from, to, s.Min, s.Max}
	})...)
}
