package explain

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"schism/checker"
	"schism/scenarios/internal/observe/record"
	"schism/sim"
)

// logOf is a replica whose entries have the given reigns.
type logOf struct {
	checker.Replica
	reigns []sim.Reign
}

func (l logOf) LastPosition() checker.Position { return checker.Position(len(l.reigns)) }

func (l logOf) EntryAt(p checker.Position) (sim.Reign, sim.Digest, bool) {
	return l.reigns[p-1], 0, true
}

func TestHoldersAreRunningServersWithTheSameEntry(t *testing.T) {
	trace := newCausalTrace(words{})
	server := func(down bool, reigns ...sim.Reign) *serverState {
		s := &serverState{Server: &record.Server{IsDown: down}}
		s.Log.Update(logOf{reigns: reigns})
		return s
	}
	leader := server(false, 1, 1, 2)
	trace.states = map[sim.NodeID]*serverState{
		sim.Server(1): leader,
		sim.Server(2): server(false, 1, 1, 1), // of another reign
		sim.Server(3): server(false, 1, 1),
		sim.Server(4): server(true, 1, 1, 2),
		sim.Server(5): server(false, 1, 1, 2, 2),
	}
	for p, want := range map[checker.Position][]sim.NodeID{2: nodes(2, 3, 5), 3: nodes(5)} {
		if diff := cmp.Diff(want, trace.holders(leader, p, sim.Server(1))); diff != "" {
			t.Errorf("entry %d: %s", p, diff)
		}
	}
}
