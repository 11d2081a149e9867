package reference

import "testing"

func TestHeadlineDependsOnTheIDAndTheSubkind(t *testing.T) {
	for _, test := range []struct{ id, subkind, want string }{
		{"vote-forgotten", "", "A server forgot its vote"},
		{"liveness-leader", "stuck", "The servers elected no leader"},
		{"panic:raft.(*Node).accept", "", "A node panicked in raft.(*Node).accept"},
		{"hang:silent", "", "A server hung until it was restarted"},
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
			if e.Headline == "" {
				t.Errorf("%q has no headline", e.ID)
			}
		}
	}
}
