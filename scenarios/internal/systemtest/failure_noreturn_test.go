package systemtest

import (
	"testing"

	"schism/scenarios"
)

// A run that continues after a broken invariant is made twice. The faults that these runs skip must count for their
// continuation, or else the search takes the calm result for the scheduled one too.
func TestScheduledContinuationsKeepTheirFaultsPastAViolation(t *testing.T) {
	c, err := scenarios.CaseOf(scenarios.Must("raft/kv/split-brain"), 1)
	if err != nil {
		t.Fatal(err)
	}
	f, err := scenarios.NoReturn(t.Context(), c, scenarios.ExplainOptions{Prefixes: 1, Continuations: 2})
	if err != nil {
		t.Fatal(err)
	}
	if start := f.Prefixes[0]; start.Calm.Failed != 0 || start.Scheduled.Failed != 2 {
		t.Errorf("from the start, want a failure with the split and none without it:\n%s", f)
	}
}
