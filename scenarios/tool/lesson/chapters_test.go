package lesson

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"schism/scenarios/tool/lesson/internal/film"
	"schism/sim"
)

// compareWithFile compares got with a file in testdata, which UPDATE_LESSON=1 rewrites.
func compareWithFile(t *testing.T, name, got string) {
	t.Helper()
	if os.Getenv("UPDATE_LESSON") != "" {
		if err := os.WriteFile("testdata/"+name, []byte(got), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile("testdata/" + name)
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(string(want), got); diff != "" {
		t.Errorf("check that each text still fits its facts, then set UPDATE_LESSON=1 (-want +got):\n%s", diff)
	}
}

// facts lists the facts that the page shows at an instant.
func facts(f *film.Film, at sim.Time, panel string, messages bool) string {
	var b strings.Builder
	for _, side := range f.Network.At(at).Sides {
		fmt.Fprintf(&b, "  %s, %s:", f.Name, side.Status)
		for _, i := range side.Members {
			s := f.Servers[i].At(at)
			fmt.Fprintf(&b, " [n%d %s %d, %s", i+1, s.Role, s.Reign, f.Stores[i].At(at).Copy)
			if messages && s.Vote != film.None {
				fmt.Fprintf(&b, ", for n%d", s.Vote+1)
			}
			for k := 0; panel == "logs" && k < len(s.Log); k++ {
				b.WriteString(", " + f.Entries[s.Log[k]].Short + strings.Repeat("?", int(sim.Bit(k >= s.Commit))))
			}
			b.WriteString("]")
		}
		b.WriteString("\n")
	}
	for _, op := range f.Ops[1:] {
		if op.Call <= at {
			fmt.Fprintf(&b, "  %s %s %v\n", op.Name(), op.Text, op.Badge.At(at))
		}
	}
	for _, beat := range beats(f, film.KindWatch) {
		if beat.At <= at {
			fmt.Fprintf(&b, "  %s\n", beat.Text)
		}
	}
	if panel == "data" {
		fmt.Fprintf(&b, "  %v\n", f.Stores[len(f.Stores)-1].At(at).Rows)
	}
	for _, m := range f.Messages {
		if messages && m.Sent <= at && at < m.End {
			fmt.Fprintf(&b, "  n%d%sn%d", m.From+1, m.Sign, m.To+1)
		}
	}
	return b.String() + "  " + f.Verdict.At(at).Title + "\n"
}

// TestExercisesLeaveTheMovesToTheReader checks that no fault or operation follows the step that sets a task.
func TestExercisesLeaveTheMovesToTheReader(t *testing.T) {
	all, err := chapters()
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range all {
		s := c.Steps[len(c.Steps)-1]
		films, err := s.films()
		if err != nil {
			t.Fatal(err)
		}
		for _, b := range slices.Concat(beats(films[0], film.KindFault), beats(films[0], film.KindAsk)) {
			if b.At > s.At {
				t.Errorf("%s: after the task is set, at %v: %s", c.Name, b.At, b.Text)
			}
		}
	}
}

// TestStepsAreShort bounds the texts that a class must read while it watches the stage. A sign between spaces, such as
// the one in "color = blue", counts as a word.
func TestStepsAreShort(t *testing.T) {
	const wordsMax = 40
	all, err := chapters()
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range all {
		for _, s := range c.Steps {
			for _, text := range []string{s.Text, s.Details} {
				if words := len(strings.Fields(text)); words > wordsMax {
					t.Errorf("%s %s has %d words, want at most %d: %s", c.Name, s.Link, words, wordsMax, text)
				}
			}
		}
	}
}

func TestChaptersFitTheirRuns(t *testing.T) {
	all, err := chapters()
	if err != nil {
		t.Fatal(err)
	}
	text, err := os.ReadFile("testdata/released-steps.txt")
	if err != nil {
		t.Fatal(err)
	}
	released := string(text)
	var b strings.Builder
	for _, c := range all {
		for _, s := range c.Steps {
			fmt.Fprintf(&b, "%s %s: %s\n", c.Name, s.Link, s.Text)
			if s.Details != "" {
				fmt.Fprintf(&b, "  Details: %s\n", s.Details)
			}
			films, err := s.films()
			if err != nil {
				t.Fatal(err)
			}
			for _, f := range films {
				b.WriteString(facts(f, s.At, s.Panel, s.Messages))
			}
			released = strings.Replace(released, fmt.Sprintf("chapter=%s&step=%s\n", c.Name, s.Link), "", 1)
		}
	}
	if released != "" {
		t.Errorf("these released links no longer open:\n%s", released)
	}
	compareWithFile(t, "chapters.txt", b.String())
}
