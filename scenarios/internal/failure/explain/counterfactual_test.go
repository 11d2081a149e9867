package explain

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"schism/nemesis"
	"schism/scenarios/harness"
	"schism/sim"
)

func TestSmallestChangesComeFirst(t *testing.T) {
	s := &neighbourSearch{base: harness.Case{
		Schedule: nemesis.Schedule{
			{When: sim.Trigger{After: 100 * time.Millisecond}, Do: nemesis.Crash{
				Target: nemesis.Nodes(sim.Server(1)), Loss: sim.PowerLoss{Drop: sim.Always}}},
			{When: sim.Trigger{After: 200 * time.Millisecond}, Do: nemesis.Recover{}},
		},
		Workload: harness.Workload{{"10ms get x", "0s put x 1"}},
	}}
	var got []string
	for _, change := range slices.Concat(append(s.scheduleChanges(false), s.workloadChanges()...)...) {
		got = append(got, change.What)
	}
	crash := s.base.Schedule[0].String()
	want := []string{
		crash + ": at 99ms", crash + ": at 101ms", crash + ": at 90ms", crash + ": at 110ms",
		crash + ": crash n1", crash + ": left out",
		"c1 10ms get x: after 9ms", "c1 10ms get x: after 11ms", "c1 0s put x 1: after 1ms",
		"c1 10ms get x: after 9ms", "c1 10ms get x: after 11ms",
		"c1 10ms get x: left out", "c1 0s put x 1: left out",
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
	c := s.base
	c.Workload = c.Workload.Clone()
	s.workloadChanges()[2][0].apply(&c)
	if diff := cmp.Diff(harness.Workload{{"10ms put x 1"}}, c.Workload); diff != "" {
		t.Error(diff)
	}
}

func TestTheMostNumerousChangesAreDroppedFirst(t *testing.T) {
	kinds := [][]Change{make([]Change, 9), make([]Change, 2), make([]Change, 6)}
	if left := curtail(kinds, 11); left != 6 || len(kinds[0])+len(kinds[2]) != 9 || len(kinds[1]) != 2 {
		t.Errorf("%d are left out, and there are %d, %d and %d", left, len(kinds[0]), len(kinds[1]), len(kinds[2]))
	}
	if left := curtail(kinds, 11); left != 0 {
		t.Errorf("%d are left out of 11", left)
	}
	if text := (&Neighbours{Left: 6, Done: true}).String(); !strings.Contains(text, "6 more changes were not tried\n") {
		t.Errorf("the text does not mention the changes that were not tried:\n%s", text)
	}
}
