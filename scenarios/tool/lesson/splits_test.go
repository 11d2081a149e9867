package lesson

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"schism/scenarios/internal/faults/ranges"
	"schism/sim"
)

// A split at any instant of the write must have the fate that the table shows. The test reads that fate from the
// stores at the end, and not from the logs as the table does.
func TestTheTableOfSplitsStandsForAllInstants(t *testing.T) {
	table, err := sweepWrite()
	if err != nil {
		t.Fatal(err)
	}
	var b strings.Builder
	fmt.Fprintln(&b, table.Columns)
	seen := map[ranges.Outcome]bool{}
	random := rand.New(rand.NewPCG(1, 1))
	for _, row := range table.Rows {
		fmt.Fprint(&b, row.Sides)
		last := table.From.Sub(0)
		for _, cell := range row.Cells {
			fmt.Fprint(&b, " ", cell.Sign())
			text, split, _ := strings.Cut(cell.Line, " ")
			at, _ := time.ParseDuration(text)
			if at == last {
				continue
			}

			x := table.Run
			x.Schedule += fmt.Sprint(at-time.Duration(random.Int64N(int64(at-last-1))), " ", split)
			last = at
			f := filmOf(t, x)
			want := ranges.Gone
			if f.Ops[1].Outcome == sim.OK {
				want = ranges.Acknowledged
			} else if f.Stores[0].At(f.End).Copy == "color = green" {
				want = ranges.Kept
			}
			if cell.Outcome != want || f.Verdict.At(f.End).Broken {
				t.Errorf("%s: got %q, but the write is %q with\n%s", cell.Line, cell.Outcome, want, x.Schedule)
			}
			seen[want] = true
		}
		fmt.Fprintln(&b)

		// The page shows these rows as one.
		isUnanswered := func(c *ranges.Cell) bool { return c.Outcome != ranges.Acknowledged }
		if row.KeepsLeader && slices.ContainsFunc(row.Cells, isUnanswered) {
			t.Errorf("%v leaves the leader a quorum, but a write has no answer", row.Sides)
		}
	}
	if len(table.Rows) != 15 || len(seen) != 3 {
		t.Errorf("got %d splits and the fates %v, want 15 and all three", len(table.Rows), seen)
	}
	compareWithFile(t, "splits.txt", b.String())
}
