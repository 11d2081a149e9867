package zoo

import (
	"errors"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"

	"schism/scenarios"
	"schism/scenarios/internal/cases/recorded"
	"schism/scenarios/steps"
)

// The first seed misses a deadline, so no later one may have the short wait after its recovery.
func TestStepsFindTheIdleLeader(t *testing.T) {
	const child = "ZOO_CHILD"
	if os.Getenv(child) == "" {
		test := exec.Command(os.Args[0], "-test.run=^"+t.Name()+"$")
		test.Env = []string{child + "=1", "SCHISM_ARTIFACTS=" + t.TempDir()}
		output, err := test.CombinedOutput()
		if err == nil || !strings.Contains(string(output), ": service-steady is missed in ") {
			t.Errorf("the test ends with %v:\n%s", err, output)
		}
		return
	}

	m := raftMutant{scenario: "raft/kv/calm", plant: around(newBored)}
	s := m.mutated().WithProperty("full-wait", func(r *scenarios.Report) error {
		if slices.ContainsFunc(r.Settings, func(s scenarios.Setting) bool { return s.Name == recorded.ShortWait }) {
			return errors.New("the run has the short wait")
		}
		return nil
	})
	s.System.Protocol.Deployment.IsBuiltIn = true // otherwise each run has the full wait
	steps.Run(t, s, func(_ *testing.T, c *steps.Cluster) {
		c.Must(c.Put("x", "1"))
		c.Fault("isolate follower")
		c.Sleep(time.Second)
		c.Fault("heal")
	}, scenarios.WithShrinking(0))
}
