package lesson

import (
	"strings"
	"testing"
	"time"

	"schism/scenarios/tool/lesson/internal/film"
)

func TestAClientAsksTheServerThatTheReaderHasChosen(t *testing.T) {
	for _, protocol := range []string{"raft", "zab"} {
		t.Run(protocol, func(t *testing.T) {
			x := blue(protocol, 5).with(ask(1500, 1, "connect n3"), ask(1700, 1, "put color green"), split(2000, 3, 4),
				ask(2000, 2, "put color red"), ask(2200, 1, "get color local"))
			f := filmOf(t, x)
			read := f.Ops[len(f.Ops)-1]
			if film.Names(read.Server) != "n3" || read.Value != "green" || read.Missed == nil {
				t.Errorf("got the answer %+v, want the stale green from n3", read.Answer)
			}
			if r, err := x.Run(); err != nil || r.Digest != f.Digest {
				t.Errorf("the harness does not repeat the run of the page: %v", err)
			}
		})
	}
}

func TestFilmSaysWhenAClientLeavesTheChosenServer(t *testing.T) {
	for _, tt := range []struct {
		name, protocol, want string
		chosen               int
		moves                []move
	}{
		{"it stays", "zab", "!is now connected", 2, nil},
		{"its server crashes", "zab", "c1 has left n3, and is now connected to n4.", film.None,
			[]move{crash(2000, "n3")}},
		{"the server is beyond a cut", "zab", "c1 could not connect to n3, and is now connected to n", film.None,
			[]move{fault(1400, "split n3 | rest")}},
		{"its own side is frozen", "zab", "c1 tries n3 first, but cannot reach it.", film.None,
			[]move{split(1400, 1, 2)}},
		{"a second choice", "zab", "!is now connected", 1, []move{ask(2000, 1, "connect n2")}},
		{"etcd's client returns", "raft", "!is now connected", 2, []move{crash(2000, "n3")}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			f := filmOf(t, blue(tt.protocol, 5).with(ask(1500, 1, "connect n3")).with(tt.moves...))
			WantTexts(t, Picture(f, 5*time.Second), []string{tt.want})
			if got := f.Choices[0].At(f.End); got != tt.chosen {
				t.Errorf("the choice at the end is %d, want %d", got, tt.chosen)
			}
		})
	}
}

func TestABadChoiceOfAServerIsRefused(t *testing.T) {
	for line, want := range map[string]string{
		"at 2s connect n6":  "there is no server n6",
		"at 2s connect c1":  "want an operation",
		"at 2s connect n10": "want an operation",
		"2s connect n1":     "want an operation",
	} {
		x := blue("zab", 5)
		x.Work[1] = []string{line}
		if _, err := x.film(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got the error %v, want %q", line, err, want)
		}
	}
}
