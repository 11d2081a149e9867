package zoo

import (
	"strings"
	"testing"

	"schism/nemesis"
	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/sim"
)

func TestSliceTellsWhoWasSilenced(t *testing.T) {
	c := harness.DrawCase(scenarios.Must("raft/kv/calm"), 1, sim.NewSeeded(1))
	schedule, err := nemesis.ParseSchedule("2s crash n1\n3s crash n2\n4s crash n3\n")
	if err != nil {
		t.Fatal(err)
	}
	c.Schedule = schedule
	text := told(c, t).String()
	for _, e := range schedule {
		if !strings.Contains(text, "  "+e.Do.String()+"\n") && !strings.Contains(text, "  "+e.Do.String()+";") {
			t.Errorf("the slice does not tell of %q:\n%s", e.Do, text)
		}
	}
}
