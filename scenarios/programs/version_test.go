//go:build expensive && linux

package programs_test

import (
	"strings"
	"testing"

	"schism/scenarios"
	"schism/scenarios/harness"
)

// The case has faults, switches and lags, and was saved before the host had a version.
func TestCaseOfTheFirstHostKeepsItsRun(t *testing.T) {
	cluster := raft("")
	cluster.Server.Log.NoOp = "" // as when the case was saved; with it, a run lasts until the followers have caught up
	table := scenarios.Table(scenarios.Usual("raft", cluster.System(t)))
	c, err := harness.ParseCase([]byte(readFile(t, "testdata/host-version-1.txtar")),
		func(name string) (*scenarios.Scenario, error) { return table.Must(name), nil })
	if err != nil {
		t.Fatal(err)
	}
	if toolchain, _, _ := strings.Cut(c.Build, " raft@"); !strings.HasPrefix(c.Scenario.System.Build, toolchain+" ") {
		t.Skipf("the case repeats only with %s", toolchain)
	}
	r, err := c.Run(scenarios.Options{})
	if err != nil {
		t.Fatal(err)
	}
	if r.Digest != c.Digest {
		t.Errorf("digest %s, want %s", r.Digest, c.Digest)
	}
}
