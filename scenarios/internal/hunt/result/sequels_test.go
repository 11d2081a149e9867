package result

import "testing"

func TestViolationsThatUsuallyFollowARuleJoinItsFinding(t *testing.T) {
	rule, otherRule, answer := Kind{ID: "raft:one-vote"}, Kind{ID: "raft:one-leader"}, Kind{ID: "linearizability"}
	byRestart := &Shrunk{Faults: 1, Needs: Crash, HasRestart: true}
	for name, c := range map[string]struct {
		other          Kind
		shrunk         *Shrunk
		together, want int
	}{
		"usual harm":             {answer, nil, 3, 1},
		"usual harm, shrunk":     {answer, &Shrunk{}, 3, 1},
		"coincidence":            {answer, nil, 1, 2},
		"stale read":             {answer, &Shrunk{IsTransient: true}, 9, 2},
		"panic":                  {Kind{ID: "panic:f"}, nil, 9, 2},
		"rule of a same trigger": {otherRule, &Shrunk{}, 1, 1},
		"rule of other triggers": {otherRule, byRestart, 9, 2},
		"rule, not fully shrunk": {otherRule, &Shrunk{IsAborted: true}, 1, 2},
		"rule of other runs":     {otherRule, &Shrunk{}, 0, 2},
	} {
		check := &Check{Scenario: "s", Sequels: Sequels{{rule, c.other, c.together}}, Failures: []*Failure{
			{Status: Failed, Kind: c.other, Runs: 3, HasSeed: true},
			{Status: Failed, Kind: rule, Runs: 10, HasSeed: true},
		}}
		check.Failures[0].Shrunk = c.shrunk
		check.Failures[1].Shrunk = &Shrunk{}
		findings, _ := (&Result{Checks: []*Check{check}}).Findings()
		if len(findings) != c.want || c.want == 1 && (findings[0].Kind != rule || runsOf(findings[0].Members) != 13) {
			t.Errorf("%s: got %d findings, the first of %v", name, len(findings), findings[0].Kind)
		}
	}
}
