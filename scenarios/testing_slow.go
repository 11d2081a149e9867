package scenarios

import (
	"fmt"
	"slices"
	"strings"

	"schism/scenarios/harness"
	"schism/scenarios/internal/testconfig"
)

// slowFailure returns the message about a hunt in which too many runs have missed a deadline. Each of these runs is
// valid, so its seed alone would pass. The message therefore repeats the whole hunt, and has one run as an example.
func (h *testHunt) slowFailure(slow []ObligationTally) string {
	var b strings.Builder
	for _, s := range slow {
		fmt.Fprintf(&b, "SLOW %s\n", s)
	}
	b.WriteString("  rule: No more than a share of the runs, the baseline, may miss a deadline.\n")
	if loss := h.s.Network.Loss; loss > 0 && !h.s.System.Protocol.Goroutines {
		fmt.Fprintf(&b, "  Even without faults, the network loses %v of the messages.\n", loss)
	}
	switch kind, _, _ := strings.Cut(slow[0].ID, "-"); kind {
	case "liveness":
		b.WriteString("  System.Bounds holds the deadlines, and System.SafetyOnly turns them off.\n")
	case "service":
		b.WriteString("  System.Availability holds the deadlines.\n")
	}
	if h.Search == nil {
		fmt.Fprintf(&b, "replay   SCHISM_SEEDS=%v %s\n", h.Seeds.Begin(h.sum.Runs), h.test.Command)
	}
	return b.String() + h.slowExample(slow[0])
}

// slowExample repeats the first slow run without baselines, so that its miss is a violation, and returns the message
// about that. It returns "" if the run then has another result.
func (h *testHunt) slowExample(slow ObligationTally) string {
	trial := testconfig.Trial{Seed: slow.Seed, Drawn: true}
	if h.CaseOf != nil {
		trial.Case = h.CaseOf(slow.Seed)
	}
	c := *h.caseOf(trial)
	c.Settings = append(slices.Clip(c.Settings), harness.Setting{Name: "hard-deadlines", Value: "true"})
	trial.Case = &c
	r, err := h.run(h.runner, trial)
	if err != nil || r.ID() != slow.ID {
		return ""
	}
	return fmt.Sprintf("example  seed %d, with each missed deadline as a violation\n%s", slow.Seed, h.failure(trial, r))
}
