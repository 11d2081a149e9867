//go:build expensive

package systemtest

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"testing"

	"schism/scenarios"
	"schism/sim"
)

// TestTableTellsEachFindingOnce runs a failing HuntEach in a second process, since that needs a real test to fail.
func TestTableTellsEachFindingOnce(t *testing.T) {
	if dir := os.Getenv("FAILING_TABLE"); dir != "" {
		var table scenarios.Table
		for _, name := range []string{"a/first", "a/second"} {
			table = append(table, scenarios.Hosting(scenarios.Scenario{Name: name, Servers: 1, Clients: 1},
				wrongAnswers()))
		}
		scenarios.HuntEach(t, table, scenarios.WithArtifacts(dir), scenarios.WithShrinking(50))
		return
	}
	binary, err := os.Executable()
	if err != nil {
		t.Skip(err)
	}
	dir := t.TempDir()
	test := exec.Command(binary, "-test.run", "^"+t.Name()+"$")
	test.Env = append(os.Environ(), "FAILING_TABLE="+dir, "SCHISM_ARTIFACTS="+dir, "SCHISM_WATCH=0")
	out, err := test.CombinedOutput()
	if err == nil {
		t.Errorf("the test passes:\n%s", out)
	}
	for pattern, want := range map[string]int{
		`VIOLATION linearizability: `: 2,
		`replay   SCHISM_CASE=`:       2,
		`VIOLATION: `:                 1,
		`VIOLATION: a/first seed 1: linearizability \(.*2 shrunk runs; needs no fault\)\n.*\n` +
			` +1 finding in 2 of 2 runs; checked the claim linearizable without faults: invalid\nFAIL`: 1,
	} {
		if got := len(regexp.MustCompile(pattern).FindAll(out, -1)); got != want {
			t.Errorf("%s matches %d times, want %d:\n%s", pattern, got, want, out)
		}
	}
	page, err := os.ReadFile(filepath.Join(dir, "index.html"))
	if !regexp.MustCompile(`href="a-first-1-linearizability\.html"`).Match(page) {
		t.Errorf("the page has no link to the report: %v\n%s", err, page)
	}
}

// wrongAnswers returns a system whose server gives the same answer to every read.
func wrongAnswers() scenarios.System {
	return scenarios.System{Service: scenarios.KV(1),
		Server: func(sim.NodeID, []sim.NodeID) sim.Machine { return parrot{"1"} }}
}
