package script

import (
	"strings"
	"testing"
)

func TestDrawnScriptsArePlayableAndHaveEachKindOfRecovery(t *testing.T) {
	kinds := map[string][]string{
		Etcd:      {"split", "with members=", "wipe", "replace", "member-remove", "learner", "member-promote"},
		ZooKeeper: {"split", "with members=n1;", "wipe", "reconfig leaving", "reconfig joining"},
	}
	for _, scenario := range []string{Etcd, ZooKeeper} {
		var all strings.Builder
		for seed := range uint64(500) {
			s := Draw(scenario, seed)
			if _, err := s.Lines(); err != nil {
				t.Fatalf("%v: %v", s, err)
			}
			if again := Draw(scenario, seed); again.String() != s.String() {
				t.Fatalf("seed %d gives %v, and then %v", seed, s, again)
			}
			all.WriteString(s.Faults)
		}

		for _, kind := range kinds[scenario] {
			if !strings.Contains(all.String(), kind) {
				t.Errorf("no script on %s has %q", scenario, kind)
			}
		}
	}
}

func TestLineDrawsARangeOfSeeds(t *testing.T) {
	all, err := ParseFile("draw 3-4")
	if err != nil || len(all) != 4 || all[3].Name != "z-drawn-4" {
		t.Errorf("got %v, %v", all, err)
	}
	for _, text := range []string{"draw", "draw 4-3", "draw 1", "draw 1-1001", "draw a-b"} {
		if _, err := ParseFile(text); err == nil {
			t.Errorf("%q is accepted", text)
		}
	}
}
