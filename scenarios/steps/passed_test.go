package steps_test

import (
	"os"
	"path/filepath"
	"testing"

	"schism/scenarios"
	"schism/scenarios/steps"
)

func TestPassingTestKeepsItsCaseOnlyForOneSeedAndAFolder(t *testing.T) {
	builtIn := scenarios.Must("raft/kv/calm")
	other := *builtIn
	other.System.Protocol.Deployment.IsBuiltIn = false

	for _, row := range []struct {
		name      string
		scenario  *scenarios.Scenario
		variables []string
		// advice is the pattern of the line after that of the case, or "" if no case is kept.
		advice string
	}{
		{"built-in", builtIn, []string{"SCHISM_SEED=2"}, `watch    schism show \S+txtar --format stage --open`},
		{"other-system", &other, []string{"SCHISM_SEED=2"}, `picture  \S+/passed/\S+html`},
		{"no-seed", builtIn, nil, ""},
		{"two-seeds", builtIn, []string{"SCHISM_SEED=1-2"}, ""},
		{"no-folder", builtIn, []string{"SCHISM_SEED=2", "SCHISM_ARTIFACTS="}, ""},
	} {
		t.Run(row.name, func(t *testing.T) {
			child := newChild(t, func() {
				t.Run("steps", func(t *testing.T) {
					c := steps.Start(t, row.scenario)
					c.Must(c.Put("color", "blue"))
				})
			})
			output := child.passes(row.variables...)
			if row.advice == "" {
				reject(t, output, `txtar`)
				return
			}

			files, _ := filepath.Glob(filepath.Join(child.dir, "passed", "*.txtar"))
			if len(files) != 1 {
				t.Fatalf("got the cases %q, want one:\n%s", files, output)
			}
			expect(t, output, row.advice)
			expect(t, child.passes("SCHISM_CASE="+files[0], "-test.v"), `txtar has passed`)

			text, err := os.ReadFile(files[0])
			if err != nil {
				t.Fatal(err)
			}
			expect(t, string(text), `call put color blue`)
		})
	}
}
