//go:build expensive

package command

import (
	"encoding/json"
	"fmt"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"schism/checker"
)

func TestMergedShardsEqualTheHunt(t *testing.T) {
	p := newProgram(mixedTable(), "mine")
	parse := func(data []byte) (r huntJSON) {
		if err := json.Unmarshal(data, &r); err != nil {
			t.Fatal(err)
		}
		return r
	}
	const hunt = "hunt all --seeds 9007199254740993-9007199254741050/2 --keep-going --coverage --json"
	want := parse(outputOf(t.Context(), p, hunt))
	if min(want.Violations, want.Known, want.MutantsFound, len(want.Pending), len(want.NeverFired),
		len(want.Unreached), len(want.Obligations), want.Activity.LeaderChanges, want.Activity.LossyOutages) == 0 {
		t.Fatalf("the hunt lacks a kind of result: %+v", want)
	}
	var shards [][]byte
	for i := range 3 {
		shards = append(shards, outputOf(t.Context(), p, fmt.Sprintf("%s --shard %d/3", hunt, i+1)))
	}
	two, _ := merged(t, p, shards[2], shards[0])
	for _, files := range [][][]byte{shards, {shards[1], two}} {
		got, code := merged(t, p, files...)
		diff := cmp.Diff(want, parse(got), cmpopts.IgnoreFields(want, "WallS", "Shard"),
			cmpopts.SortSlices(func(a, b checker.Obligations) bool { return a.ID < b.ID }))
		if diff != "" || code != exitViolation {
			t.Errorf("%d files: %v (-hunt +merge):\n%s", len(files), code, diff)
		}
	}
}
