package volume

import (
	"fmt"
	"slices"
	"testing"
)

func TestLossesNameEachFileAndKindOfEffect(t *testing.T) {
	v := new(Volume)
	for i := range 100 {
		v.lose(powerLoss, "db", fmt.Sprint("undid the write at ", i))
	}
	v.lose(powerLoss, "db", "left 8 zeros")
	v.lose(powerLoss, "new", "undid the rename of new to d/1")
	v.lose(powerLoss, "new", "undid the rename of new to d/2")
	for i := range 100 {
		v.lose(powerLoss, fmt.Sprint("f", i), "undid its creation")
	}
	var got []string
	for _, l := range v.Losses {
		got = append(got, l.Effect())
	}
	want := []string{"undid the write at 0 (and 99 other such changes in db)", "left 8 zeros",
		"undid the rename of new to d/1", "undid the rename of new to d/2", "undid its creation",
		"had 40 further effects, for which there is no room"}
	if !slices.Equal(slices.Compact(got), want) {
		t.Errorf("got %q", got)
	}
}
