package harness

import (
	"fmt"
	"testing"

	"schism/scenarios/internal/clients/checklist"
)

func TestOnlyANearMissOfAKnownIDIsMisspelled(t *testing.T) {
	s := &Scenario{Finds: []string{"agreements"}, Known: []KnownFinding{{ID: "lost-acks"}}}
	c := &Case{Scenario: s.WithProperty("no-stale-read", nil), Expect: Clean,
		Guard: &Guard{Violation: "panic:main.serve"}}
	for _, tt := range []struct{ id, want string }{
		{"linearizability", ""},
		{"linearisability", "linearizability"},
		{"Linearizability", "linearizability"},
		{"linearizable", "linearizability"},
		{"no-stale-read", ""},
		{"no-stale-reads", "no-stale-read"},
		{"agreements", ""},
		{"lost-acks", ""},
		{"wrong-count", ""},
		{"other", ""},
		{"leak", ""},
		{"cleans", ""},
		{"panic:main.serve", ""},
		{"panic:main.srve", "panic:main.serve"},
		{"panic:store.(*Log).Append", ""},
		{"panik:store.(*Log).Append", "panic:store.(*Log).Append"},
		{"panic", "panic:NAME"},
		{"panic:", "panic:NAME"},
		{"hang:silnet", "hang:silent"},
		{"mine:store.(*Log).Append", ""},
	} {
		t.Run(tt.id, func(t *testing.T) { rigWant(t, "meant", meantID(tt.id, idsOf(c)), tt.want) })
	}
}

func TestSetGuardReturnsTheChecksThatItDrops(t *testing.T) {
	checks := []checklist.Check{{Name: "first"}, {Name: "second"}}
	shared := &Guard{Violation: "lost", Checks: checks}
	for _, tt := range []struct{ id, want string }{
		{"lost", "[] <nil>, and needs [first second]"},
		{"osc", "[first second] <nil>, and needs []"},
		{"unknown", `[] want the ID of a violation, not "unknown", and needs [first second]`},
		{"Clean", `[] want the ID of a violation, not "Clean", and needs [first second]`},
		{"two words", `[] want the ID of a violation, not "two words", and needs [first second]`},
	} {
		t.Run(tt.id, func(t *testing.T) {
			c := &Case{Scenario: new(Scenario), Expect: Clean, Guard: shared}
			dropped, err := SetGuard(c, tt.id)
			rigWant(t, "result", fmt.Sprint(dropped, err, ", and needs ", c.Guard.Checks), tt.want)
		})
	}
}
