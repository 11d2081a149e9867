package reference

import (
	"strings"
	"testing"
)

func TestHeadlineDependsOnTheIDAndTheSubkind(t *testing.T) {
	for _, test := range []struct{ id, subkind, want string }{
		{"vote-forgotten", "", "A server forgot its vote"},
		{"liveness-leader", "stuck", "The servers elected no leader"},
		{"panic:raft.(*Node).accept", "", "A node panicked in raft.(*Node).accept"},
		{"level:eventual", "diverged", "The servers ended with different data"},
		{"mine", "diverged", `The check "mine" failed`},
		{"panic", "", `The check "panic" failed`},
	} {
		if got := Headline(test.id, test.subkind); got != test.want {
			t.Errorf("%s, %q: got %q, want %q", test.id, test.subkind, got, test.want)
		}
	}
}

func TestEveryGeneralCheckHasAHeadline(t *testing.T) {
	for _, g := range []Group{histories, logs, raftRules, progress, runs, maelstrom} {
		for _, e := range g.Entries {
			if strings.HasPrefix(Headline(e.ID, ""), "The check ") {
				t.Errorf("%q has no headline", e.ID)
			}
		}
	}
	for id := range headlines {
		if _, found := Find(id); !found {
			t.Errorf("%q has a headline, but no entry", id)
		}
	}
}
