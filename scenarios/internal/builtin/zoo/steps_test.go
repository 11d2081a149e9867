package zoo

import (
	"os"
	"os/exec"
	"strings"
	"testing"

	"schism/scenarios"
	"schism/scenarios/steps"
)

// A run with the short wait after the recovery ends before this bug shows, and about half of the others have it. So it
// exceeds the baseline only if the first miss ends the short waits.
func TestStepsFindTheIdleLeader(t *testing.T) {
	const child = "ZOO_CHILD"
	if os.Getenv(child) == "" {
		test := exec.Command(os.Args[0], "-test.run=^"+t.Name()+"$")
		test.Env = []string{child + "=1", "SCHISM_ARTIFACTS=" + t.TempDir()}
		output, err := test.CombinedOutput()
		if err == nil || !strings.Contains(string(output), "SLOW raft/kv/calm: service-steady is missed") {
			t.Errorf("the test ends with %v:\n%s", err, output)
		}
		return
	}

	m := raftMutant{scenario: "raft/kv/calm", plant: around(newBored)}
	s := m.mutated()
	s.System.Protocol.Deployment.IsBuiltIn = true // otherwise each run has the full wait
	steps.Run(t, s, func(_ *testing.T, c *steps.Cluster) {
		c.Must(c.Put("x", "1"))
		c.Fault("isolate follower")
	}, scenarios.WithShrinking(0))
}
