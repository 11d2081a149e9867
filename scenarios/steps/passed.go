package steps

// This file keeps the case of a run that has passed, so that it can be watched.

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"schism/scenarios/internal/hunt/triage"
	"schism/scenarios/internal/process/checkout"
	"schism/scenarios/tool/wholefile"
	"schism/sim/printable"
)

// maxServersOnStage is the size of the largest cluster that "schism show --format stage" accepts.
const maxServersOnStage = 9

// keepPassed saves the first valid run if the environment names one seed and a folder. Options do not count, since a
// test with a fixed seed would then leave a file in each job of a CI.
func (e *session) keepPassed() {
	e.t.Helper()
	namesOneSeed := os.Getenv("SCHISM_SEED") != "" && e.Seeds.Count() == 1
	if !namesOneSeed || os.Getenv("SCHISM_ARTIFACTS") == "" {
		return
	}

	for _, line := range e.passedFiles() {
		e.t.Log(printable.Log(line))
		if !testing.Verbose() { // the log of a passing test is hidden
			fmt.Fprintf(os.Stderr, "schism: %s: %s\n", e.t.Name(), printable.Log(line))
		}
	}
}

// passedFiles writes the files of e.passed, and returns the lines that name them.
func (e *session) passedFiles() []string {
	c := e.passed
	file, err := e.savePassed()
	if err != nil {
		return []string{"no case was kept: " + err.Error()}
	}

	lines := []string{"case     " + file}
	if c.Scenario.System.Protocol.Deployment.IsBuiltIn && c.Servers <= maxServersOnStage {
		return append(lines, "watch    schism show "+checkout.ShellWord(file)+" --format stage --open")
	}

	replay := "SCHISM_CASE=" + checkout.ShellWord(file) + " " + e.flight.Command
	return append(lines, keepFiles(c, filepath.Dir(file), replay)...)
}

// savePassed writes e.passed, and returns the name of its file. It gets a folder of its own, since scripts take each
// case in the folder of the artifacts for a failure.
func (e *session) savePassed() (string, error) {
	dir, err := filepath.Abs(e.Artifacts)
	if err != nil {
		return "", err
	}
	if err := e.passed.Settle(); err != nil {
		return "", err
	}

	triage.MakeDir(dir)
	return wholefile.Create(filepath.Join(dir, "passed"), e.passed.RunName(), ".txtar", e.passed.Text())
}
