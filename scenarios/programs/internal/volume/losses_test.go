package volume

import (
	"fmt"
	"slices"
	"testing"
)

func TestLossesNameEachFile(t *testing.T) {
	v := new(Volume)
	for i := range 100 {
		v.lose(powerLoss, "db", fmt.Sprint("undid write ", i))
	}
	v.lose(powerLoss, "wal", "undid the append")
	for i := range 100 {
		v.lose(powerLoss, fmt.Sprint("f", i), "undid its creation")
	}
	var got []string
	for _, l := range v.Losses {
		got = append(got, l.Effect)
	}
	want := []string{"undid write 0", "undid write 1", "had 98 more such effects on db", "undid the append",
		"undid its creation", "had 72 more such effects on other files"}
	if !slices.Equal(slices.Compact(got), want) || len(v.Losses) > maxLosses+1 {
		t.Errorf("got %q", got)
	}
}
