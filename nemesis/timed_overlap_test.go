package nemesis_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"schism/nemesis"
)

func TestGrowingDamageIsRefusedAsItsScheduleIs(t *testing.T) {
	faults := []string{"rot n1 bits 1", "rot n2 bits 1", "rot n1 bits 1 for 1500ms", "break n2 sectors 1 for 500ms",
		"rot leader bits 1 for 1s", "repair n1", "repair all", "heal"}
	rapid.Check(t, func(t *rapid.T) {
		var damage nemesis.Damage
		var script []string
		for i, fault := range rapid.SliceOfN(rapid.SampledFrom(faults), 1, 8).Draw(t, "faults") {
			script = append(script, fmt.Sprintf("%ds %s", i+1, fault))
			line, err := nemesis.ParseSchedule(script[i])
			if err != nil {
				t.Fatal(err)
			}

			_, want := nemesis.ParseSchedule(strings.Join(script, "\n"))
			damage, err = damage.With(time.Duration(i+1)*time.Second, line...)
			if (err == nil) != (want == nil) {
				t.Fatalf("%q has the error %v line by line, and %v as a whole", script, err, want)
			}
			if err != nil {
				return
			}
		}
	})
}
