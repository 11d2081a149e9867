package steps

// This file keeps the case of a run without a violation, so that it can be watched.

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"schism/scenarios"
	"schism/scenarios/internal/failure/corpus"
	"schism/scenarios/internal/hunt/triage"
	"schism/scenarios/internal/process/checkout"
	"schism/scenarios/internal/process/testcache"
	"schism/scenarios/tool/wholefile"
	"schism/sim/printable"
)

// maxServersOnStage is the size of the largest cluster that "schism show --format stage" accepts.
const maxServersOnStage = 9

// keepPassed saves the first valid run if the environment names one seed and a folder. Options do not count, since a
// test with a fixed seed would then leave a file in each job of a CI.
func (e *session) keepPassed() {
	e.t.Helper()
	if e.OnPassed != nil {
		e.OnPassed(e.passed)
	}

	namesOneSeed := os.Getenv("SCHISM_SEED") != "" && e.Seeds.Count() == 1
	if !namesOneSeed || os.Getenv("SCHISM_ARTIFACTS") == "" {
		return
	}

	if err := testcache.Prevent(); err != nil { // a cached result would write no file
		e.t.Error(err)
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
	file, err := "", c.Settle()
	if err == nil {
		file, err = saveCase(c, e.Artifacts, "passed")
	}
	if err != nil {
		return []string{"no case was kept: " + err.Error()}
	}

	lines := []string{"case     " + file}
	if fitsStage(c) {
		return append(lines, watchLine(file))
	}

	replay := "SCHISM_CASE=" + checkout.ShellWord(file) + " " + e.flight.Command
	return append(lines, keepFiles(c, filepath.Dir(file), replay)...)
}

// lacksAssertions is the caveat of the case of a failed assertion.
const lacksAssertions = "the case has the steps, but not the assertions, so only the test guards against this failure"

// keepFailedCase writes the case of a run that has failed an assertion or has no verdict, and returns the lines that
// name it and its commands.
func (e *session) keepFailedCase(c *scenarios.Case, folder string) (lines []string) {
	failedIn := c.FailedIn
	c.FailedIn = "" // the expected result is that of schism's own checks

	// A run without a verdict cannot be settled. Its case then expects no result, but can still be traced.
	if err := c.Settle(); err != nil {
		c.Events = 0
	}
	c.FailedIn = failedIn
	if failedIn != "" {
		c.Story = "" // it would end with the verdict valid
		lines = append(lines, "notice   "+lacksAssertions)
	}

	file := ""
	dir, err := corpus.ReportDir(folder)
	if err == nil {
		file, err = saveCase(c, dir, "failed")
	}
	if err != nil {
		return []string{"no case was kept: " + err.Error()}
	}
	e.draft.Remove()

	lines = append(lines, "case     "+file, "trace    schism run "+checkout.ShellWord(file)+" --trace")
	if fitsStage(c) {
		lines = append(lines, watchLine(file))
	}
	return lines
}

// draftFailed writes the draft of the first run that has failed an assertion. Rapid shrinks that run, and one of its
// tries may end the process.
func (e *session) draftFailed(c *scenarios.Case) {
	dir, err := corpus.ReportDir(e.ArtifactsOf(e.t))
	if err != nil || e.draft.Name != "" { // the write of the final case will report an error
		return
	}

	draft := *c
	draft.FailedIn = e.t.Name()
	triage.MakeDir(dir)
	e.draft = triage.WriteDraft(&draft, filepath.Join(corpus.Absolute(dir), "failed"), c.RunName(), "assertion")
}

func fitsStage(c *scenarios.Case) bool {
	return c.Scenario.System.Protocol.Deployment.IsBuiltIn && c.Servers <= maxServersOnStage
}

func watchLine(file string) string {
	return "watch    schism show " + checkout.ShellWord(file) + " --format stage --open"
}

// saveCase writes c, and returns the name of its file. It gets a subfolder, since scripts take each case in the folder
// of the artifacts for a violation.
func saveCase(c *scenarios.Case, folder, subfolder string) (string, error) {
	dir, err := filepath.Abs(folder)
	if err != nil {
		return "", err
	}

	triage.MakeDir(dir)
	return wholefile.Create(filepath.Join(dir, subfolder), c.RunName(), ".txtar", c.Text())
}
