package scenarios

import (
	"strings"
	"testing"

	"schism/checker"
	"schism/scenarios/internal/promise"
)

func TestLossThatTheJudgeCannotDecideHasNotice(t *testing.T) {
	c := promise.ClassTally{Class: promise.Crashes, Runs: 1}
	countLoss(&c, &Report{}, &Report{Verdict: checker.Unknown}, promise.Promise{})
	if reason := lossReason(c); !strings.Contains(reason, "the judge could not decide that") {
		t.Errorf("%+v: %q", c, reason)
	}
}
