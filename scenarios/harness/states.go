package harness

import (
	"maps"
	"slices"

	"schism/nemesis"
	"schism/scenarios/internal/observe/copies"
	"schism/sim"
)

// Names returns everything that the schedule of c can name. It is exported for schism's own packages only.
//
// If c has fewer servers than its scenario, its schedule can still name those of the scenario: the shrinker removes
// servers without changing the faults.
func (c *Case) Names() *nemesis.Names { return c.Runner().names(c) }

// names is Case.Names for a case that r can run.
func (r *Runner) names(c *Case) *nemesis.Names {
	p := &r.Host.system.Protocol
	n := &nemesis.Names{
		Servers: c.Scenario.mostServers(), Clients: len(r.clients), End: r.Scenario.Length(),
		Present:      len(r.servers),
		Dependencies: len(p.Deployment.Nodes()),
		Marks:        nemesis.NameList{Names: p.MarkNames, More: p.MarkNames == nil},
		Messages:     nemesis.NameList{Names: p.MessageKinds, More: p.MessageKinds == nil},
		States:       nemesis.NameList{Names: r.Host.stateNames()},
		Provocations: nemesis.NameList{Names: p.provocationNames()},
	}
	if n.Marks.More {
		n.Marks.Names = slices.Sorted(maps.Keys(p.Marks))
	}
	if !p.marksLeaders() {
		n.Marks.Names = append(slices.Clip(n.Marks.Names), sim.MarkLeaderElected, sim.MarkLeaderSteppedDown)
	}
	n.Marks.Names = append(slices.Clip(n.Marks.Names), nemesis.MarkFewCopies, nemesis.MarkTurn)
	if n.Messages.More {
		n.Messages.Names = p.Messages
		if y, ok := r.Host.system.Service.(interface{ messageKinds() []string }); ok && len(p.Messages) > 0 {
			of := y.messageKinds()
			n.Messages.Names = slices.Concat(p.Messages, of)
			n.Messages.More = of == nil
		}
	}
	return n
}

// marksLeaders reports whether the protocol declares that its machines mark elections. If not, the world does it.
func (p *Protocol) marksLeaders() bool {
	_, described := p.Marks[sim.MarkLeaderElected]
	return described || slices.Contains(p.MarkNames, sim.MarkLeaderElected)
}

// stateNames returns the names of all states that a schedule can wait for.
func (h *host) stateNames() []string {
	names := []string{sim.StateWritePending, sim.StateSyncPending, sim.StateSendPending, sim.StateStarted,
		sim.StateWrote, sim.StateSynced, sim.StateSentUnsynced, sim.StateReplied, sim.StateReignRaised,
		sim.StateAcknowledged, sim.StateTookOver}
	if h.system.isWholeProgram() {
		names = append(names, sim.StateStalled, copies.StateInherited)
	}
	names = append(names, h.system.Protocol.stateNames()...)
	for _, name := range slices.Sorted(maps.Keys(replicaStates)) {
		if h.state(name) != nil {
			names = append(names, name)
		}
	}
	return names
}

// stateNames returns the names of those states that have one.
func (p *Protocol) stateNames() (names []string) {
	for _, s := range p.States {
		if s.Name != "" {
			names = append(names, s.Name)
		}
	}
	return names
}

// provocationNames returns the names of the provocations.
func (p *Protocol) provocationNames() (names []string) {
	for _, provocation := range p.Provocations {
		names = append(names, provocation.Name)
	}
	return names
}
