package command

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"schism/cmd/schism/mutation"
	"schism/scenarios"
)

// scriptedHunter returns a hunter whose batches take a second each and reach the bugs 1 to 3. The second batch fails
// with the bug fails, and bug 2 makes runs longer.
func scriptedHunter(t *testing.T, fails int) *mutantHunter {
	table := scenarios.Table{scenarios.Must("raft/kv/swarm"), scenarios.Must("zab/zk/canary"),
		scenarios.Must("zab/zk/calm"), scenarios.Must("zab/zk/swarm")}
	run := func(_ context.Context, b batch, bug int, _ time.Duration) (batchResult, error) {
		if bug > 3 || b.scenario == table[0].Name || b.scenario == table[1].Name {
			t.Errorf("%v runs with bug %d", b, bug)
		}
		r := batchResult{cpu: time.Second, reached: map[int]bool{1: true, 2: true, 3: true}}
		if bug == fails && b == (batch{"zab/zk/calm", 1, 3}) {
			r.failure = "lost-ack"
		}
		if bug == 2 {
			r.events++
		}
		return r, nil
	}
	return &mutantHunter{run: run, table: table, budget: 5 * time.Second}
}

var fourBugs = []mutation.Bug{{Number: 1, File: "zab/a.go"}, {Number: 2, File: "zab/a.go"},
	{Number: 3, File: "zab/a.go"}, {Number: 4, File: "zab/a.go"}}

func TestMutateReportsHowFarEachBugGot(t *testing.T) {
	got, err := scriptedHunter(t, 1).huntAll(t.Context(), fourBugs, 3, func(_, _ int) {})
	want := []fate{
		{fourBugs[0], "lost-ack", 2 * time.Second, sameLength},
		{fourBugs[1], "", 5 * time.Second, otherLength},
		{fourBugs[2], "", 5 * time.Second, sameLength},
		{fourBugs[3], "", 5 * time.Second, notReached},
	}
	if diff := cmp.Diff(want, got, cmp.AllowUnexported(fate{})); err != nil || diff != "" {
		t.Errorf("%v, -want +got:\n%s", err, diff)
	}
}

func TestMutateTakesNoFalseAlarmForAFind(t *testing.T) {
	got, err := scriptedHunter(t, mutation.Survey).huntAll(t.Context(), fourBugs, 2, func(_, _ int) {})
	if len(got) > 0 || err == nil || !strings.Contains(err.Error(), "without any planted bug: lost-ack") {
		t.Errorf("got %v, %v", got, err)
	}
}
