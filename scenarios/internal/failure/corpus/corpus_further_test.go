package corpus

import (
	"slices"
	"testing"

	"schism/nemesis"
	"schism/scenarios/harness"
	"schism/scenarios/internal/hunt/result"
)

func TestAbortedShrinkingLeavesTheNeedsOfACaseOpen(t *testing.T) {
	faults, err := nemesis.ParseSchedule("1s crash n1\n2s isolate n2")
	if err != nil {
		t.Fatal(err)
	}
	original := &harness.Case{Schedule: slices.Repeat(faults, 10)}
	for _, isAborted := range []bool{false, true} {
		c := &harness.Case{Schedule: faults, Guard: &harness.Guard{Original: original, Aborted: isAborted}}
		if got := savedNeeds(c).IsAborted; got != isAborted {
			t.Errorf("IsAborted is %v, want %v", got, isAborted)
		}
	}
}

func TestLargeCaseIsNotGoneBesideAFailureWithTheSameFaults(t *testing.T) {
	fault, err := nemesis.ParseSchedule("2s isolate n2")
	if err != nil {
		t.Fatal(err)
	}
	for _, tt := range []struct {
		faults          int
		likeness        result.Likeness
		isAborted, want bool
	}{
		{15, result.SameFaults, true, true},
		{15, result.SameFaults, false, false},
		{15, result.Distinct, true, false},
		{2, result.SameFaults, true, false},
	} {
		c := &harness.Case{Schedule: slices.Repeat(fault, tt.faults), Guard: &harness.Guard{Aborted: tt.isAborted}}
		if got := mayPassByChance(c); got != (tt.isAborted && tt.faults == 15) {
			t.Errorf("%+v: may pass by chance: %t", tt, got)
		}
		further := []*FurtherFailure{{contrast: result.Contrast{Likeness: tt.likeness}}}
		if got := mayShowOnlyFurther(c, further); got != tt.want {
			t.Errorf("%+v: got %t", tt, got)
		}
	}
}
