//go:build expensive && nightly && linux

package steps_test

import (
	"bytes"
	"os"
	"testing"

	"schism/scenarios"
	"schism/scenarios/steps"
)

func TestWalkFindsTheBugOfTheClusterTutorial(t *testing.T) {
	output, _ := failing(t, func() {
		example := os.DirFS(os.Getenv("STEPS_CHILD") + "/../programs/examples/plainraft")
		if err := os.CopyFS("server", example); err != nil {
			t.Fatal(err)
		}
		source, _ := os.ReadFile("server/replication.go")
		source = bytes.Replace(source, []byte(">= r.majority()"), []byte(">= 2"), 1)
		os.WriteFile("server/replication.go", source, 0o666)
		os.WriteFile("server/go.mod", []byte("module cluster\n\ngo 1.27\n"), 0o666)

		cluster := raftProgram()
		cluster.Server.Dir = "server"
		cluster.Server.Package = "."
		s := calmOf(t, "raft", cluster)
		t.Run("walk", func(t *testing.T) { steps.Check(t, s, walk, scenarios.WithShrinking(10)) })
		t.Run("replay", func(t *testing.T) { scenarios.Table{s}.Replay(t, ".") })
	})
	expect(t, output, "VIOLATION linearizability", "fails as saved")
}
