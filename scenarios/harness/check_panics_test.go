package harness

import (
	"fmt"
	"testing"

	"schism/checker"
	"schism/sim"
)

// brittleLog has the positions 1 to 3. Its EntryAt lacks one position, and panics for another.
type brittleLog struct {
	checker.Replica
	idleMachine
	lacks, panics checker.Position
}

func (l brittleLog) FirstPosition() checker.Position { return 1 }
func (l brittleLog) LastPosition() checker.Position  { return 3 }

func (l brittleLog) EntryAt(p checker.Position) (sim.Reign, sim.Digest, bool) {
	if p == l.panics {
		panic("out of range")
	}
	return 1, 0, p != l.lacks
}

func TestPanicIsBlamedOnAViewOnlyForACallThatTheChecksMake(t *testing.T) {
	for _, tt := range []struct {
		name          string
		lacks, panics checker.Position
		want          bool
	}{
		{"inside the log", 0, 2, true},
		{"just past its end", 0, 4, true},
		{"further past its end", 0, 5, false},
		{"after a missing entry", 1, 2, false},
	} {
		log := brittleLog{Replica: checker.Plain(idleMachine{}), lacks: tt.lacks, panics: tt.panics}
		call, _ := new(host).callViews(log)
		rigMentions(t, tt.name, call, fmt.Sprintf("EntryAt(%d)", tt.panics), tt.want)
	}
}
