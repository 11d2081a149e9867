package harness

import (
	"testing"

	"schism/checker"
	"schism/sim"
)

func TestOutagePrecedesTheLossThatItExplains(t *testing.T) {
	refused := sim.Op{Input: "write", Call: rigSecond}
	for _, tt := range []struct {
		name, subkind      string
		last               sim.Op
		isSilent, isOutage bool
	}{
		{"a replica lacks a write", "lost", refused, true, true},
		{"replicas differ", "diverged", refused, true, true},
		{"no outage explains a damaged value", "unwritten", refused, true, false},
		{"all servers answer", "lost", refused, false, false},
		{"a write succeeds", "lost", sim.Op{Input: "write", Call: rigSecond, Outcome: sim.OK}, true, false},
		{"no write was tried", "lost", sim.Op{Input: "read", Call: rigSecond}, true, false},
	} {
		t.Run(tt.name, func(t *testing.T) {
			s := &stage{view: viewAfter(t, ""), healed: rigSecond}
			f := finalReader{stage: s}
			f.Settled = func([]sim.Op) bool { return false }
			f.round = []serverAnswers{{server: sim.Server(2), answered: []finalAnswer{{}}}}
			if tt.isSilent {
				f.round = append(f.round, serverAnswers{server: sim.Server(1)})
			}
			f.endRound()

			answers := []checker.Report{{Check: "level", Subkind: tt.subkind, Verdict: checker.Invalid}}
			history := []sim.Op{{Input: "write", Outcome: sim.OK}, tt.last}
			got := s.withOutage(answers, history, func(input any) bool { return input == "write" })
			if (got[0].Check == "liveness-answer") != tt.isOutage || got[len(got)-1].Check != "level" {
				t.Errorf("got %v", got)
			}
		})
	}
}
