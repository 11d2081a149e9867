// Package variant derives modified systems from the built-in ones, for tests.
package variant

import (
	"schism/scenarios/harness"
	"schism/scenarios/internal/builtin/raftkv"
	"schism/scenarios/internal/builtin/zabzk"
)

// SystemWith returns the system of s with its setup changed by change.
func SystemWith[Setup any](s *harness.Scenario, change func(*Setup)) harness.System {
	r := harness.NewRun(s, 1)
	s.System.Setup(r)
	switch k := r.Reuse.(type) {
	case *zabzk.ZabZK:
		setup := *k.Setup
		change(any(&setup).(*Setup))
		return zabzk.NewZabZK(setup)
	case *raftkv.RaftKV:
		setup := *k.Setup
		change(any(&setup).(*Setup))
		return raftkv.NewRaftKV(setup)
	}
	panic("the system of " + s.Name + " has no setup")
}

// Rewired returns y, in which change replaces parts of each run.
func Rewired(y harness.System, change func(*harness.System)) harness.System {
	setup := y.Setup
	y.Setup = func(r *harness.Run) harness.System {
		parts := setup(r)
		change(&parts)
		return parts
	}
	return harness.Provided(y)
}
