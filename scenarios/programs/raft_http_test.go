//go:build expensive && linux

package programs_test

import (
	"path/filepath"
	"strings"
	"testing"

	"schism/checker"
	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/internal/observe/raftrules"
	"schism/scenarios/programs"
)

// httpRaft is raft with the rules, and with HTTP and JSON between the servers.
func httpRaft(t *testing.T, bug string) programs.Cluster {
	dir := t.TempDir()
	writeFile(t, filepath.Join(dir, "go.mod"), "module httpraft\n\ngo 1.27\n")
	writeFile(t, filepath.Join(dir, "peer.go"), readFile(t, "testdata/httpraft/peer.go.txt"))
	edit := strings.NewReplacer(`"net/rpc"`, "", "check(rpc.Register(r))", "", "rpc.Accept(l)", "servePeers(l, r)")
	for _, name := range []string{"main.go", "raft.go", "state.go"} {
		writeFile(t, filepath.Join(dir, name), edit.Replace(readFile(t, "examples/raft/"+name)))
	}

	c := raft(bug)
	c.Server.Package = "."
	c.Server.Dir = dir
	c.Raft = &programs.Raft{}
	return c
}

func TestRaftRulesPassACorrectServerOverHTTP(t *testing.T) {
	c := httpRaft(t, "")
	s := usual(t, c, "calm")
	if warnings, err := s.System.Trial(s); len(warnings) > 0 || err != nil {
		t.Fatal(warnings, err)
	}
	run := mixed(t, c)
	for seed := range correctRaftRuns {
		r := run(seed + 1)
		for _, gap := range harness.RaftResultOf(r).Gaps {
			// A run may end before a field has had a value other than 0.
			if gap.Premise == raftrules.AllMessages && !strings.HasPrefix(gap.Reason, "no message had a field") {
				t.Errorf("%s seed %d: %s", r.Scenario.Name, r.Seed, gap.Reason)
			}
			t.Logf("%s seed %d: %s", r.Scenario.Name, r.Seed, gap.Reason)
		}
	}
}

func TestRaftRulesNameABugOverHTTP(t *testing.T) {
	s := usual(t, httpRaft(t, "any-log-wins"), "isolate-leader")
	for _, seed := range recordedFirst(32, 40) {
		if r := s.Run(seed, scenarios.Options{}); r.Verdict == checker.Invalid {
			t.Log("seed", seed)
			contains(t, r.ID(), "^raft:vote-up-to-date$")
			return
		}
	}
	t.Error("no run has failed")
}
