//go:build expensive && linux

package maelstrom

import (
	"strings"
	"testing"

	"schism/checker"
	"schism/scenarios"
	"schism/scenarios/harness"
)

// raftNames holds the names of the Raft in testdata.
const raftNames = " --raft-names lastLogIndex=index,lastLogTerm=last,prevLogIndex=index,prevLogTerm=last" +
	" --raft-names voteGranted=yes,success=yes"

// firstRun returns the run of the seed 1 for a line of scenarioOf.
func firstRun(t *testing.T, line string) (r *scenarios.Report) {
	t.Run(line, func(t *testing.T) {
		_, s := scenarioOf(t, line, nil)
		r = s.Run(1, scenarios.Options{})
	})
	return r
}

func TestRulesPassACorrectRaftAndChangeNoEvent(t *testing.T) {
	const line = "raft-right" + smallFlags + allFaults
	r := firstRun(t, line+raftNames)
	rules := harness.RaftResultOf(r)
	if r.Verdict != checker.Valid || rules.Judged == 0 || len(rules.Gaps) > 0 || r.Digest != firstRun(t, line).Digest {
		t.Errorf("%+v\n%s", rules, r.Story())
	}
}

func TestRulesSeeAnEarlyCommitWithoutAnyFault(t *testing.T) {
	r := firstRun(t, "raft-own-commits"+smallFlags+raftNames)
	if r.ID() != "raft:commit-majority" || !strings.Contains(r.Opening(nil), "no client was harmed") {
		t.Error(r.Story())
	}
}

func TestRulesNameTheFieldsThatTheyCannotRead(t *testing.T) {
	for _, node := range []string{"raft-right", "primary"} {
		r := firstRun(t, node+smallFlags+" --raft")
		if r.Verdict != checker.Unknown || !strings.Contains(r.Reasons(), "--raft-names; the nodes have sent") {
			t.Error(r.Story())
		}
	}
}
