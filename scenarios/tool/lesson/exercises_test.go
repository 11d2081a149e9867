package lesson

import (
	"fmt"
	"strings"
	"testing"
)

// attempt grades moves in an exercise, with each of its protocols. It returns the first result that is no solution.
func attempt(t *testing.T, c *Challenge, moves ...move) (g result) {
	t.Helper()
	x := c.Start.with(moves...)
	for _, f := range filmsOf(t, x) {
		if g = c.grade(&x, f); !g.Solved {
			break
		}
	}
	return g
}

// TestExercises checks that each exercise needs all moves of its solution, and pins the hints and the answer.
func TestExercises(t *testing.T) {
	var b strings.Builder
	for _, c := range exercises {
		fmt.Fprintf(&b, "%s\n", c.Name)
		for i, m := range c.moves {
			g := attempt(t, &c, c.moves[:i]...)
			fmt.Fprintf(&b, "  not yet: %s\n", g.Text)
			if len(g.Hints) > 1 {
				fmt.Fprintf(&b, "  from %v: %s\n", g.At, g.Hints[1].Is)
			}
			if fmt.Fprintf(&b, "  %s\n", m.text); g.Solved {
				t.Errorf("%s is solved after %d moves", c.Name, i)
			}
		}
		g := attempt(t, &c, c.moves...)
		if fmt.Fprintf(&b, "  solved: %s %s\n", g.Text, c.Why); !g.Solved {
			t.Errorf("%s is not solved: %s", c.Name, g.Text)
		}
	}
	compareWithFile(t, "exercises.txt", b.String())
}

func TestOtherAttemptsAtExercises(t *testing.T) {
	forced := fault(2000, "provoke n1 timeout")
	for _, try := range []struct {
		name, want string
		moves      []move
	}{
		{"split-brain", "solved: n2 leads the left side", []move{split(3600, 1, 2, 5)}},
		{"split-brain", "hint: The side of n5 has no quorum", nil},
		{"split-brain", "hint: n1 and n5 are apart", []move{split(3600, 1)}},
		{"split-brain", "missed: n1 and n5 have the delete, but n5 is no longer on the left",
			[]move{split(3600, 1), split(5000, 1, 2, 3)}},
		{"split-brain", "missed: n1 and n5 have the delete, but the cut is healed", []move{heal(3600)}},
		{"quorum", "solved: n2, n4 and n5 have", []move{crash(2000, "n5"), crash(3000, "n2"), crash(4000, "n4")}},
		{"quorum", "missed: The cluster froze, but", []move{fault(2000, "crash {n1 n2}", "pause n3")}},
		{"quorum", "hint: This task needs only crashes", []move{drag(2000, 1), crash(2000, "n2")}},
		{"election", "missed: n1 failed, with 4 of 4", []move{forced, dropRequest(2000, "n2"),
			dropRequest(2000, "n3"), dropRequest(2000, "n4"), dropRequest(2000, "n5")}},
		{"election", "missed: n1 was stopped", []move{forced, crash(2005, "n1")}},
		{"replication", "missed: The others elected", []move{heal(3000)}},
		{"etcd", "missed: The history was compacted before", []move{ask(2000, 2, "compact 3")}},
		{"etcd", "hint: Now choose “Compact", []move{ask(2000, 2, "get color rev 2"), ask(2200, 2, "get color")}},
		{"zookeeper", "missed: c2 was never refused", []move{ask(5000, 2, "lock")}},
		{"zookeeper", "hint: c1 keeps its session", []move{ask(2500, 2, "lock"), heal(2600)}},
		{"comparison", "hint: The leader n5 is not", []move{drag(2000, 1), ask(4000, 2, "put color green")}},
		{"comparison", "hint: c1's side has no quorum", []move{drag(2000, 5), ask(4000, 1, "put color green")}},
	} {
		g, kind := attempt(t, named(exercises, try.name), try.moves...), "hint: "
		if g.Solved {
			kind = "solved: "
		} else if g.Missed {
			kind = "missed: "
		}
		if !strings.HasPrefix(kind+g.Text, try.want) {
			t.Errorf("%s: got %q, want %q", try.name, kind+g.Text, try.want)
		}
	}
}
