package harness

import (
	"fmt"
	"testing"

	"schism/scenarios/internal/cases/edition"
	"schism/sim"
)

func TestCaseDecidesOnTheChangesOfAnEdition(t *testing.T) {
	const change = edition.WorkerExits
	recorded := func(value string) []Setting { return []Setting{{Name: change.Setting(), Value: value}} }
	for _, tt := range []struct {
		edition int
		given   []Setting // nil for a run without a case
		want    string
	}{
		{0, nil, "false []"},
		{1, nil, "false []"},
		{2, nil, "true [edition.worker-exits on]"},
		{2, []Setting{}, "false []"},
		{2, recorded("off"), "false []"},
		{1, recorded("on"), "true [edition.worker-exits on]"},
		{2, recorded("yes"), "setting edition.worker-exits: want on or off"},
	} {
		got := func() (text string) {
			defer func() {
				if p := recover(); p != nil {
					text = fmt.Sprint(p)
				}
			}()
			r := &Run{edition: tt.edition, runState: runState{given: tt.given, replays: tt.given != nil}}
			Under(r, change) // a second question must not record the change again
			return fmt.Sprint(Under(r, change), r.drawn())
		}()
		if got != tt.want {
			t.Errorf("edition %d with %v: got %q, want %q", tt.edition, tt.given, got, tt.want)
		}
	}
}

func TestChangeOfAnEditionKeepsTheOtherDraws(t *testing.T) {
	for seed := range uint64(8) {
		var got [2]int
		for i := range got {
			r := &Run{edition: i + 1, runState: runState{chooser: sim.NewSeeded(seed)}}
			Under(r, edition.WorkerExits)
			got[i] = Pick(r, "size", 0, 1, 2, 3, 4, 5, 6)
		}
		if got[0] != got[1] {
			t.Errorf("seed %d: the editions draw the sizes %v", seed, got)
		}
	}
}
