package harness

import (
	"testing"
	"time"

	"schism/checker"
	"schism/scenarios/internal/observe/overlap"
	"schism/sim"
)

// ordinalLeader is a server whose log names no terms.
type ordinalLeader struct{ rigMachine }

func (ordinalLeader) ReignIsOrdinal() bool { return true }

func TestSplitBrainResultClaimsOnlyTheChecksThatWereMade(t *testing.T) {
	const limit = "; this check sees only the roles, not the commits"
	finished := &Report{Judgements: make([]Judgement, 1), Leaders: 1}
	endedBy := func(id string) *Report { return &Report{Violations: []*sim.Violation{{ID: id, Node: 2}}} }
	for _, tt := range []struct {
		name    string
		leader  sim.Machine
		overlap time.Duration
		report  *Report
		want    string
	}{
		{"no leader", nil, 0, finished, ""},
		{"terms", &rigServer{}, 0, finished, "valid: no term had two leaders" + limit},
		{"no terms", ordinalLeader{}, 0, finished, ""},
		{"a bound", ordinalLeader{}, time.Second, finished, "valid: leaders kept to the allowed overlap of 1s" + limit},
		{"cut short", &rigServer{}, 0, endedBy("panic"), ""},
		{"found", &rigServer{}, 0, endedBy("dual-serve"), "invalid: see the violation dual-serve"},
		{"a commit", &rigServer{}, 0, endedBy("dual-commit"),
			"invalid: the first broken commit is that of n2 at 0.000000s; see the violation dual-commit"},
	} {
		h := &host{split: new(checker.SplitBrain), tale: narrator{reign: "term"}}
		h.checks = []check{new(splitBrainCheck), &overlapCheck{monitor: overlap.Monitor{Bound: tt.overlap}}}
		if tt.leader != nil {
			h.tale.noteSight(tt.leader)
		}
		rigWant(t, tt.name, h.splitBrainResult(tt.report), tt.want)
	}
}

func TestOneServerIsNoSplitBrain(t *testing.T) {
	for _, id := range splitBrainIDs {
		h := &host{split: new(checker.SplitBrain), tale: narrator{reign: "term", servers: 1}}
		h.checks = []check{new(splitBrainCheck)}
		h.tale.noteSight(&rigServer{})
		r := &Report{Violations: []*sim.Violation{{ID: id, Node: 1}}, Judgements: make([]Judgement, 1)}
		rigWant(t, id, h.splitBrainResult(r), "")
	}
}
