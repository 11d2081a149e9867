package reporttest

import (
	"strings"
	"testing"

	"schism/scenarios"
)

func TestCallsOfAScriptAreChangedOnlyIfNoChangeOfAFaultPasses(t *testing.T) {
	const (
		first  = "1s call put x 1; 3s split leader+1 | rest for 3s; 3.1s call put x 2 at leader"
		second = "; 9s split leader+1 | rest for 3s; 9.1s call put x 3 at leader"
	)
	for faults, wantCalls := range map[string]bool{first: false, first + second: true} {
		c, err := scenarios.CaseOf(scenarios.Must("raft/kv/split-brain").WithFaults(faults), 1)
		if err != nil {
			t.Fatal(err)
		}
		n, err := scenarios.NearestPassing(t.Context(), c, scenarios.ExplainOptions{})
		if err != nil {
			t.Fatal(err)
		}
		hasCalls := false
		for _, change := range n.Tried {
			hasCalls = hasCalls || strings.Contains(change.What, " call ")
		}
		if hasCalls != wantCalls {
			t.Errorf("%s: calls were changed: %t, want %t\n%s", faults, hasCalls, wantCalls, n)
		}
	}
}
