package ranges

import (
	"strings"
	"testing"

	"schism/sim"
)

func TestHeadingNamesLeadersOnlyIfACellHasOne(t *testing.T) {
	for leader, want := range []string{"the result, ", "the new leader, "} {
		cell := Cell{Result: Result{Outcome: Valid, Leader: sim.NodeID(leader)}}
		table := Table{Rows: []Row{{Cells: []Cell{cell}}}}
		if got := table.Heading(); !strings.HasPrefix(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
