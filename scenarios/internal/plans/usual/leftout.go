package usual

import (
	"cmp"
	"path"
	"slices"
	"time"

	"schism/nemesis"
	"schism/scenarios/harness"
	"schism/sim"
)

// LeftOut returns the default scenario with the given name that a table lacks, or nil if [Usual] makes no such scenario
// for any claim of the table's system. The result has that system, and serves only saved cases.
//
// A case lists its own faults. One that was found in full-disk may need only a crash, and then still counts after the
// test has stopped claiming to survive a full disk.
func LeftOut(name string, table []*harness.Scenario) *harness.Scenario {
	var sibling *harness.Scenario
	for _, s := range table {
		isSibling := harness.ToolsOf(s).IsDefault && path.Dir(s.Name) == path.Dir(name)
		if isSibling && (sibling == nil || path.Base(s.Name) == "calm") { // calm adds nothing to the system
			sibling = s
		}
	}
	if sibling == nil {
		return nil
	}

	// A wider claim can change the length of other scenarios, so the claims grow only until the scenario appears.
	y := sibling.System
	for _, widen := range []func(){
		func() { y.Assumes = 0 },
		func() { y.Sizes = nil },
		func() { y.Startup = cmp.Or(y.Startup, time.Second) },
		func() { y.SafetyOnly = false },
		func() { y.Availability.MayBeDown = 1 },
	} {
		widen()
		all := scenariosOf(path.Dir(name), y)
		if at := slices.IndexFunc(all, func(s *harness.Scenario) bool { return s.Name == name }); at >= 0 {
			return withTestOf(all[at], sibling)
		}
	}
	return nil
}

// withTestOf gives s the system, the claims and the known findings of its sibling.
func withTestOf(s, sibling *harness.Scenario) *harness.Scenario {
	setUp := s.System.Setup // it has the settings of the scenario
	s.System = sibling.System
	s.System.Setup = setUp
	s.Servers = sibling.Servers
	s.Known = sibling.Known

	// The shrinker draws other runs, and must not slip into a fault that the test does not claim.
	plan := s.Plan
	isUnclaimed := func(e nemesis.Entry) bool { return e.Do.Takes()&sibling.System.Assumes != 0 }
	s.Plan = func(c sim.Chooser, servers, clients []sim.NodeID) nemesis.Schedule {
		return slices.DeleteFunc(slices.Clone(plan(c, servers, clients)), isUnclaimed)
	}

	tools := harness.ToolsOf(s)
	tools.Scale = harness.ToolsOf(sibling).Scale
	s.Equip(tools, false)
	return s
}
