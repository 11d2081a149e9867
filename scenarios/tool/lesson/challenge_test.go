package lesson

import (
	"fmt"
	"strings"
	"testing"

	"schism/scenarios/tool/lesson/internal/film"
)

func filmOf(t *testing.T, x Experiment) *film.Film {
	t.Helper()
	f, err := x.film()
	if err != nil {
		t.Fatalf("%v: %+v", err, x)
	}
	return f
}

// TestChallenges checks that each challenge needs all moves of its solution, and pins the hints and the explanation.
func TestChallenges(t *testing.T) {
	var b strings.Builder
	for _, c := range Challenges {
		fmt.Fprintf(&b, "%s: %s\n", c.Name, c.Task)
		var last string
		for i, m := range c.moves {
			g := c.gradeOf(new(c.Start.with(c.moves[:i]...)))
			if g.Text == last {
				t.Errorf("%s repeats its hint after the move %d: %s", c.Name, i, g.Text)
			}
			last = g.Text
			if fmt.Fprintf(&b, "  hint: %s\n  %s\n", g.Text, m.text); g.Solved {
				t.Errorf("%s is solved after %d moves", c.Name, i)
			}
		}
		f := filmOf(t, c.Solution)
		g := c.grade(&c.Solution, f)
		if !g.Solved {
			t.Errorf("%s is not solved: %v", c.Name, f.Beats)
		}
		fmt.Fprintf(&b, "  solved: %s\n  digest: %s\n%s", g.Text, f.Digest, facts(f, g.At, c.panel, false))
	}
	compareWithFile(t, "challenges.txt", b.String())
}

func TestGradesOfOtherTries(t *testing.T) {
	locked := blue("zab", 5).with(ask(1500, 1, "lock"), ask(1700, 1, "put color green"), split(2000, 1))
	onSmallSide := blue("raft", 5).with(drag(2000, 1, 5), ask(2000, 1, "put color green"))
	for _, try := range []struct {
		challenge, want string
		x               Experiment
	}{
		{"lock", "before c1 heard of its expiry", locked.with(ask(7000, 2, "lock"))},
		{"lock", "c1 learnt of the expiry first", locked.with(heal(5000), ask(7000, 2, "lock"))},
		{"lose-unsaved", "No write was left in a log", first("raft")}, // the client repeats the dropped write
		{"freeze", "does not test the question",
			blue("raft", 5).with(drag(2000, 1, 2), ask(2000, 1, "put color green"), ask(2000, 2, "delete color"))},
		{"truncate", "c1 is connected to n1, so drag", blue("zab", 5).with(drag(2000, 5))},
		{"truncate", "since c1 was connected to n1", blue("zab", 5).with(drag(2000, 5), ask(2000, 1,
			"put color green"))},
		{"two-leaders", "put the switches back", blue("raft", 5).with(drag(2000, 5))},
		{"four", "needs 4 servers", blue("raft", 2).with(drag(2000, 1), ask(2000, 1, "put color green"))},
		{"freeze", "put the switches back", opening.on(halfIsEnough)},
		{"freeze", "put the switches back", opening.on("commit-quorum=4")},
		{"small-side", "That is a split-brain", onSmallSide.on("commit-quorum=2")},
		{"small-side", "allow a split-brain", onSmallSide.on("election-quorum=4", "commit-quorum=1")},
		{"small-side", "cannot elect a rival", onSmallSide.on("election-quorum=5", "commit-quorum=1")},
		{"small-side", "put the switches back", onSmallSide.on(halfIsEnough)},
		{"small-side", "cannot be combined", onSmallSide.on(halfIsEnough, "commit-quorum=2")},
		{"small-side", "has two values", onSmallSide.on("commit-quorum=1", "commit-quorum=2")},
		{"small-side", "want at most 5", onSmallSide.on("election-quorum=6")},
	} {
		if g := named(Challenges, try.challenge).gradeOf(&try.x); !strings.Contains(g.Text, try.want) {
			t.Errorf("%s: got %q, want %q", try.challenge, g.Text, try.want)
		}
	}
}

// gradeOf runs x, and decides whether it solves the challenge.
func (c *Challenge) gradeOf(x *Experiment) Grade {
	f, err := x.film()
	if err != nil {
		return Grade{Text: err.Error()}
	}
	return c.grade(x, f).Grade
}
