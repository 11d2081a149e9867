package lesson

import (
	"strings"
	"testing"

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
