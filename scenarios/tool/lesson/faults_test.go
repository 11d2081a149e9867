package lesson

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"schism/scenarios/tool/lesson/internal/film"
	"schism/sim"
)

// Picture returns the sentences of a film, followed by its stage at a time, as text.
func Picture(f *film.Film, when time.Duration) string {
	var b strings.Builder
	for _, beat := range f.Beats {
		fmt.Fprintln(&b, beat.Text)
	}

	at := sim.Time(when)
	n := f.Network.At(at)
	for _, s := range n.Sides {
		fmt.Fprintf(&b, "%s: %s, quorum %d%s %s\n", s.Short(), s.Status, s.Need, s.Rule, s.Rivals)
	}
	for _, l := range n.Links {
		fmt.Fprintf(&b, "%s to %s: %s\n", film.Names(l.From), film.Names(l.To), l.Trouble)
	}
	for i, track := range f.Servers {
		s := track.At(at)
		fmt.Fprintf(&b, "%s (%s) has %s, drift %d\n", film.Names(i), s.Seat, f.Stores[i].At(at).Copy, s.DriftPPM)
		if s.Impaired {
			fmt.Fprintln(&b, film.Names(i), "is impaired")
		}
	}
	for _, op := range f.Ops {
		if op.Call <= at && at < op.Old {
			fmt.Fprintf(&b, "%s, frozen %v\n", op.Badge.At(at).State, n.IsFrozenAt(op.Client))
		}
	}
	return b.String() + f.Verdict.At(at).Title
}

// WantTexts requires each text in a picture. A text that begins with "!" must not be in it.
func WantTexts(t *testing.T, picture string, texts []string) {
	t.Helper()
	for _, want := range texts {
		if text, isBanned := strings.CutPrefix(want, "!"); strings.Contains(picture, text) == isBanned {
			t.Errorf("want %q in:\n%s", want, picture)
		}
	}
}

// TestPageDrawsAnyFaultOfALink looks at the stage shortly after a write at 4 s.
func TestPageDrawsAnyFaultOfALink(t *testing.T) {
	for _, tt := range []struct {
		schedule string
		want     []string
	}{
		{"2s split n1 n2 | n3 n4 n5", []string{"✓ committed, frozen false", "!A commit needs"}},
		{"2s isolate n1", []string{"✓ committed, frozen false", "!A commit needs"}},
		{"2s split n1 n2 c1 | n3 n4 n5", []string{"… waits, frozen true", "A commit needs 3 of 5"}},
		{"2s links all loss 100%", []string{"1 of 5: frozen", "!can commit"}},
		{"2s clog n1 for 3s", []string{"4 of 5: can commit"}},
		{"2s clog n1 for 20ms", []string{"5 of 5: can commit"}},
		{"2s split 2|3 for 1s", []string{"The network heals", "!injected"}},
		{"2s links n5 -> n1 latency 400ms for 3s", []string{"n5 to n1: latency", "from n5 to n1 take 400 ms"}},
		{"2s links n5 -> n1 latency 400ms for 1s", []string{"!n5 to n1: latency", "A fault ends", "!injected"}},
		{"2s links leader -> n1 loss 7%", []string{"n5 to n1: loss"}},
		{"2s drift follower 10% for 3s", []string{"drift 100000"}},
		{"2s drift n1 10% for 1s", []string{"!drift 100000"}},
		{"2s crash n2; 3s wipe n2; 5s restart n2", []string{"n2 () has no color", "an empty disk", "!survives"}},
		{"2s crash n2 for 3s", []string{"n2 () has color = blue", "Its disk survives", "reads its log"}},
		{"2s pause c1", []string{"pause c1"}},
		{"0s crash all", []string{"0 of 5: frozen, quorum 3"}},
	} {
		t.Run(tt.schedule, func(t *testing.T) {
			x := Experiment{Protocol: "raft", Servers: 5, Seed: 1, Seconds: 6, Classroom: true, Schedule: tt.schedule,
				Switches: []string{"no-check-quorum"},
				Work:     [][]string{{"at 1s create color blue", "at 4s put color green"}}}
			WantTexts(t, Picture(filmOf(t, x), 4300*time.Millisecond), tt.want)
		})
	}
}

func TestWriteThatCannotReachItsServerBlamesNoQuorum(t *testing.T) {
	x := Experiment{Protocol: "zab", Servers: 5, Seed: 1, Seconds: 4, Classroom: true,
		Schedule: "2s split n5 c1 | rest", Work: [][]string{{"at 1s create color blue", "at 2.01s put color green"}}}
	WantTexts(t, Picture(filmOf(t, x), 2100*time.Millisecond),
		[]string{"c1 is connected to n1, which it cannot reach.", "!A commit needs"})
}
