package harness

import (
	"testing"

	"schism/checker"
	"schism/scenarios/internal/clients/attempts"
	"schism/scenarios/internal/clients/promise"
	"schism/sim"
)

// rigJudged is a player that has only a judge.
type rigJudged struct {
	player
	of promise.Judge
}

func (rigJudged) hasJudge() bool { return true }

func (p rigJudged) judge(history []sim.Op, budget checker.Budget) []checker.Report {
	return p.of(history, budget)
}

func TestHistoryWithADoubtIsJudgedBothWays(t *testing.T) {
	const valid, unknown, invalid = checker.Valid, checker.Unknown, checker.Invalid
	for _, tt := range []struct {
		name     string
		question string
		// asIs is the verdict on the history, and resolved that with the probable meaning of the reply.
		asIs, resolved, want checker.Verdict
	}{
		{"valid both ways", "what?", valid, valid, valid},
		{"valid only through the doubt", "what?", valid, invalid, unknown},
		{"invalid both ways", "what?", invalid, invalid, invalid},
		{"no verdict with the probable meaning", "what?", valid, unknown, unknown},
		{"a doubt that excuses nothing", "", valid, unknown, valid},
	} {
		judge := func(history []sim.Op, _ checker.Budget) []checker.Report {
			if history[0].Outcome == sim.OK {
				return []checker.Report{{Verdict: tt.resolved}}
			}
			return []checker.Report{{Verdict: tt.asIs}}
		}
		h := &host{clients: rigJudged{of: judge}}
		h.Run.promises = &promise.Run{Workload: new(promise.Workload), OwnJudge: judge}
		reply := &attempts.Unknown{Doubt: &attempts.Doubt{Outcome: sim.OK, Seq: 2, Question: tt.question}}
		history := []sim.Op{{CallSeq: 1, ReturnSeq: sim.StillOpen, Outcome: sim.Unknown, Output: reply}}
		got := valid
		for _, r := range (&answersCheck{checkBase{h}}).judgeAnswers(history, checker.DefaultBudget) {
			got = got.And(r.Verdict)
		}
		rigWant(t, tt.name, got, tt.want)
	}
}
