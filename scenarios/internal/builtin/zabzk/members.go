package zabzk

import (
	"slices"

	"schism/checker"
	"schism/scenarios/harness"
	"schism/scenarios/internal/builtin/tuning"
	"schism/scenarios/internal/cases/declared"
	"schism/scenarios/internal/clients/calls"
	"schism/sim"
	"schism/zab"
)

// This file has the setting members.

// Besides a list, the setting takes these shapes. They suit any number of servers, so runs can draw them, and the
// shrinker can remove servers.
const (
	observers = "observers"
	weights   = "weights"
	hierarchy = "hierarchy"
)

// drawMembers sets the first ensemble of the run. A varied scenario draws it, unless the user has chosen one.
func (k *ZabZK) drawMembers() {
	s := k.Setup
	user := harness.RequestsOf(k.run)
	switch {
	case s.varied:
		var others []string
		if !s.majority && !slices.ContainsFunc(user.Schedule(), declared.IsLine) { // a state is legal by its quorums
			others = []string{tuning.AllMembers, observers, weights, hierarchy}
		}
		k.settings.SetMembers(harness.Vary(k.run, tuning.Members, tuning.AllMembers, others...))
		user.AllowText(tuning.Members, tuning.ExampleMembers)
	case s.Mutate != nil:
		user.Decline([]string{tuning.Members}, "the planted bug of this scenario counts each server as one voter; "+
			"use zab/zk/swarm, or zab/zk/calm with your own faults")
	default:
		k.settings.OfferMembers(user)
	}

	k.ensemble = s.ensemble
	k.parts.Members = nil
	if k.settings.HasMembers() {
		k.followMembers()
	}
	if k.needs.Has(calls.Members) && k.ensemble.Voters == 0 {
		k.parts.Members = zabMembership{&zab.Ensemble{Voters: 1<<len(k.run.Servers) - 1}}
	}
}

// followMembers takes the first ensemble from the setting.
func (k *ZabZK) followMembers() {
	listed, err := tuning.FirstMembers(&k.settings, k.run.Servers, parseMembers)
	if err != nil {
		harness.Refuse(err)
	}
	k.ensemble = listed
	k.parts.Members = zabMembership{&k.ensemble}

	// With a shape, roles choose among all servers, so that random faults also hit those without a vote.
	if ensembleOf(k.run.Setting(tuning.Members), len(k.run.Servers)).Voters == 0 {
		harness.RequestsOf(k.run).AimAtVoters()
	}
}

// parseMembers reads a shape or a list.
func parseMembers(value string, servers []sim.NodeID) (zab.Ensemble, error) {
	if shape := ensembleOf(value, len(servers)); shape.Voters != 0 {
		return shape, nil
	}
	return tuning.ParseMembers(value, servers)
}

// membershipOf implements Deployment.MembershipOf.
func membershipOf(value string, servers []sim.NodeID) checker.Membership {
	e, err := parseMembers(value, servers)
	if err != nil {
		return nil
	}
	return zabMembership{&e}
}

// ensembleOf returns the ensemble with the given shape among n servers, or the zero value:
//
//	observers   up to three servers vote, the others observe
//	weights     the vote of n1 counts twice, and that of the last server not at all
//	hierarchy   three groups, n1 n4 n7, n2 n5 and n3 n6: a quorum has the majority of two groups
func ensembleOf(shape string, n int) zab.Ensemble {
	all := zab.Servers(1<<n - 1)
	switch shape {
	case observers:
		voters := all & 0b111
		return zab.Ensemble{Voters: voters, Observers: all &^ voters}
	case weights:
		g := zab.Group{Members: all}
		for i := range n - 1 {
			g.Weights[i] = 1
		}
		g.Weights[0] = 2
		return zab.Ensemble{Voters: all, Groups: []zab.Group{g}}
	case hierarchy:
		groups := make([]zab.Group, min(3, n))
		for i := range n {
			g := &groups[i%len(groups)]
			g.Members, g.Weights[i] = g.Members.With(zab.Slot(i)), 1
		}
		return zab.Ensemble{Voters: all, Groups: groups}
	}
	return zab.Ensemble{}
}
