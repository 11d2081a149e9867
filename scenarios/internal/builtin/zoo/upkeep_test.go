package zoo

import (
	"errors"
	"slices"
	"testing"

	"schism/checker/zkspec"
	"schism/scenarios/harness"
	"schism/scenarios/internal/builtin/variant"
	"schism/sim"
)

// deaf is an observer that does not report the violations with the given IDs.
type deaf struct {
	sim.Observer
	ids []string
}

func (d deaf) Observe(v sim.View, st *sim.StepInfo) error {
	err := d.Observer.Observe(v, st)
	if found, ok := errors.AsType[*sim.Violation](err); ok && slices.Contains(d.ids, found.ID) {
		return nil
	}
	return err
}

// TestHarmIsFoundWithoutTheCheckOfItsCause keeps the checks of consequences tested: hosted systems have no others.
func TestHarmIsFoundWithoutTheCheckOfItsCause(t *testing.T) {
	for _, c := range []struct {
		bug  string
		seed uint64
		harm string
	}{
		{"a leadership transfer hangs for ever if its message is lost", 2, "service-answer"},
		{"a follower obeys a leader of an older term", 3, "panic:raft.(*Node).accept"},
		{"a read is answered only when the client asks again", 12, "service-answer"},
		{"a follower delays each commit until the next proposal or the tenth ping", 3, "service-lag"},
		{"a leader sends no new proposals to a follower that is still synchronizing", 11, "liveness-down"},
		{"a request that should only check a znode's version overwrites its data", 1, zkspec.LinearizableWrites},
		{"sessions end after half of their timeout", 2, zkspec.SessionEarly},
	} {
		s := withoutFinder(raftTables, c.bug)
		if s == nil {
			s = withoutFinder(zabTables, c.bug)
		}
		if r := s.Run(c.seed, harness.Options{}); r.ID() != c.harm {
			t.Errorf("%s: %v, want %s", c.bug, r.Violations, c.harm)
		}
	}
}

// withoutFinder returns the scenario of the mutant with the given bug, without the checks that find it first; nil if
// the tables have no such mutant.
func withoutFinder[Setup any](tables []mutantTable[Setup], bug string) *harness.Scenario {
	for _, table := range tables {
		for _, m := range table.mutants {
			if m.bug != bug {
				continue
			}
			s := m.mutated()
			s.System = variant.Rewired(s.System, func(y *harness.System) {
				var all []sim.Observer
				for _, o := range y.Observers() {
					all = append(all, deaf{o, m.finds})
				}
				y.Observers = func() []sim.Observer { return all }
			})
			return s
		}
	}
	return nil
}
