package harness

import (
	"errors"
	"fmt"

	"schism/checker"
	"schism/nemesis"
	"schism/scenarios/internal/cases/remark"
	"schism/scenarios/internal/faults/classify"
	"schism/scenarios/internal/observe/forced"
	"schism/sim"
	"schism/sim/printable"
)

// This file connects a run whose schedule has "restart ... with members=" with package forced.

// forcedOff names the checks that end with the first forced restart.
var forcedOff = remark.Remark{Kind: remark.Forced, Subject: "after a forced restart",
	Remedy: "the invariants of the servers, such as one leader and a quorum for each commit, and the checks of " +
		"service during faults, member lists, watches, the final log, and the ends of leases and sessions"}

// outsiderOff names the check that ends once a server refuses its leader.
const outsiderOff = "after a server has stayed outside its leader's epoch: service during faults"

// IsForced reports whether a member list has been forced in the run r, so that its observers have missed the later
// events. It is exported for schism's own packages only.
func IsForced(r *Run) bool { return remark.Has(r.checksOff, remark.Forced) }

// checkForced returns an error if a run of s with count servers cannot have a list that a schedule forces.
func (s *Scenario) checkForced(schedule nemesis.Schedule, count int) error {
	for _, e := range schedule {
		list := classify.ForcedMembers(e.Do)
		if list == "" {
			continue
		}

		err := errors.New("only the built-in Raft and ZAB can restart with another member list")
		if protocol := s.System.Protocol.Deployment.Forced; protocol != nil {
			_, _, err = protocol.File(list, nodesUpTo(min(count, maxBuiltInServers), sim.Server))
		}
		if err != nil {
			return fmt.Errorf("%s: %w", printable.Excerpt(e.Do.String()), err)
		}
	}
	return nil
}

// prepareForced gives the run its monitor, if it needs one.
func (h *host) prepareForced() {
	h.forced = nil
	protocol := h.system.Protocol.Deployment.Forced
	if protocol == nil || !h.forces && !protocol.IsFaithful() {
		return
	}

	h.forced = forced.New(forced.Setup{Protocol: protocol, Forces: h.forces, First: h.firstMembership(),
		Notice: h.Run.Notice, Exempt: h.exempt})
}

// watchForced puts the monitor before the observers of a run, and lets their checks end when they no longer apply.
func (h *host) watchForced() []sim.Observer {
	if h.forced == nil {
		return h.watch
	}

	all := []sim.Observer{h.forced}
	for _, o := range h.watch {
		if o == sim.Observer(h.service) {
			o = h.forced.UntilOutsider(o, func() { h.Run.CheckOff(outsiderOff) })
		}
		if h.forces {
			o = untilForced(h.forced, o)
		}
		all = append(all, o)
	}
	return all
}

// untilForced returns an observer that ends its check once a forced list has made it void.
func untilForced(monitor *forced.Monitor, o sim.Observer) sim.Observer {
	switch o.(type) {
	case *narrator, *differences:
		return o
	case *checker.Liveness:
		return monitor.WhileOwed(o)
	}
	return monitor.UntilBegun(o)
}

// takeForced lets the world pass the forced lists to the disks.
func (h *host) takeForced(config *sim.Config) {
	if h.forced == nil {
		return
	}
	config.ServerFile = h.forced.ServerFile()
	if !h.forces {
		return
	}

	operate := config.Operate
	config.Operate = func(v sim.View, n sim.NodeID, what string) (sim.Order, bool) {
		order, isList := h.forced.Assign(v, n, what)
		if !isList && operate != nil {
			return operate(v, n, what)
		}
		if order.Forces != nil {
			TurnOff(&h.Run, forcedOff)
		}
		return order, isList
	}
}

// blocking is the argument of [checker.Liveness.BoundBy].
func (h *host) blocking(survivors checker.ServerSet) string {
	if h.forced.HasBegun() {
		return h.forced.Blocking(survivors)
	}
	return h.split.Blocking(survivors)
}
