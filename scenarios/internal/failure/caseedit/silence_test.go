package caseedit_test

import (
	"fmt"
	"testing"

	"github.com/google/go-cmp/cmp"

	"schism/nemesis"
	"schism/scenarios/harness"
	"schism/scenarios/internal/failure/caseedit"
)

func TestSilencedKeepsTheOtherFaults(t *testing.T) {
	schedule, err := nemesis.ParseSchedule("1s crash n1 losing 50%\n2s isolate n2\n3s restart n1\n")
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, c := range caseedit.Silenced(&harness.Case{Schedule: schedule}) {
		var faults []nemesis.Fault
		for _, e := range c.Schedule {
			faults = append(faults, e.Do)
		}
		got = append(got, fmt.Sprint(faults))
	}
	want := []string{
		"[isolate n1 pause n1 isolate n2 mend n1 -> all mend all -> n1 resume n1]",
		"[isolate n1 isolate n2 mend n1 -> all mend all -> n1]",
		"[pause n1 isolate n2 resume n1]",
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}
