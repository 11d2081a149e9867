//go:build expensive

package command

import (
	"strings"
	"testing"
)

// TestCITellsWhatIsNotDeterministic: if a violation does not occur again when its run is repeated, the run is not
// deterministic. ci reports this instead of the violation.
func TestCITellsWhatIsNotDeterministic(t *testing.T) {
	g := guardOf(t, 1)
	f := failure{Status: failed, Runs: 1, HasSeed: true}
	f.ID = "gone"
	f.Seed = 3
	g.Checks = []*checked{{Scenario: "raft/kv/calm", Runs: 1, Failures: []*failure{&f}}}
	g.saveFailures(t.Context())
	if text := g.Text(); !strings.Contains(text, "the run ended with gone, and its repetition with clean") {
		t.Errorf("got\n%s", text)
	}
	if code := g.exitCode(); code != exitStale {
		t.Errorf("exit code %d, want %d", code, exitStale)
	}
}
