package node

import (
	"strings"
	"testing"

	"schism/scenarios/harness"
	"schism/scenarios/internal/clients/maintenance"
	"schism/sim"
)

func TestStandingFollowsTheRequests(t *testing.T) {
	// Each step is a request, its server and its result. "late" succeeds after an attempt with an unknown outcome.
	for _, tt := range []struct {
		steps    string
		want     standing
		obstacle string
		replaces bool
	}{
		{"remove n2 ok", isOutside, "", false},
		{"remove n2 refused", isMember, "", false},
		{"remove n2 unknown", isInDoubt, "", false},
		{"remove n2 ok, add n2 ok", isMember, "", true},
		{"remove n2 ok, add n2 refused", isInDoubt, "", true},
		{"remove n2 ok, add n2 unknown, add n2 ok", isMember, "", true},
		{"remove n2 late, add n2 ok", isInDoubt, "", true},
		{"remove n2 unknown, add n2 ok", isInDoubt, "", false},
		{"add n2 ok", isMember, "was a member", false},
		{"remove n2 open, add n2 ok", isInDoubt, "was being removed or added", false},
		{"remove n2 ok, remove n2 ok", isOutside, "was not known to be a member", false},
		{"remove n2 ok, add n2 late, remove n2 ok", isMember, "was not known to be a member", true},
		{"remove n3 unknown, remove n2 ok", isMember, "was needed for a majority", false},
		{"remove n3 ok, add n3 ok, remove n2 ok", isOutside, "", false},
	} {
		run := &Run{Run: &harness.Run{Servers: []sim.NodeID{1, 2, 3}}}
		m := &Maintenance{seats: map[sim.NodeID]*seat{}}
		var obstacle string
		for step := range strings.SplitSeq(tt.steps, ", ") {
			words := strings.Fields(step)
			f := &flight{Prepared: Prepared{Replaces: true}, isInDoubt: words[2] == "unknown" || words[2] == "late"}
			f.Request = maintenance.Request{Removes: words[0] == "remove", Adds: words[0] == "add"}
			f.Server, _ = sim.ParseNodeID(words[1])
			obstacle = m.beginChange(run, f)
			if obstacle == "" && words[2] != "open" {
				m.endChange(f, words[2] == "ok" || words[2] == "late")
			}
		}
		got := m.standingOf(2)
		replaces := run.installation(2).replace
		if got != tt.want || obstacle != tt.obstacle || replaces != tt.replaces {
			t.Errorf("%s: standing %d, obstacle %q, replaced: %t", tt.steps, got, obstacle, replaces)
		}
	}
}
