//go:build expensive && unix

package command

import (
	"bufio"
	"io"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
)

// The tests of this file start processes that hang or overflow their stack, which takes seconds of CPU time.

func TestTestNamesTheRunThatEndsItsProcess(t *testing.T) {
	t.Parallel()
	dir := awkwardDir(t)
	expect(t, dir, `SCHISM_SEED=7 "$TEST" -test.run TestCell/cell/fatal`, 1, "an assertion fails",
		`^schism: cell/fatal seed 7: the process ended after`,
		`^replay   SCHISM_SEED=7 go test schism/cmd/schism/command.* -run '\^TestCell\$/\^cell\$/\^fatal\$'$`)
	expect(t, dir, `"$TEST" -test.run TestCell/cell/overflow`, 2, "stack overflow", `^replay   SCHISM_SEED=1 `)
	expect(t, dir, `SCHISM_HANG=1s "$TEST" -test.run TestCell/cell/hang`, 3,
		`^schism: cell/hang seed 1: the run was aborted without a verdict: .* 1s of real time`, `\(\*cell\)\.Step`)
	expect(t, dir, `"$TEST" -test.run TestCell/rapid`, 1, `^replay   SCHISM_SEED=\d+ .*rapid`)
	expect(t, dir, `"$TEST" -test.parallel 2 -test.run 'TestCell/cell/bystander|TestCell/cell/culprit'`, 1,
		`^schism: cell/culprit seed 1: `)

	out := expect(t, dir, `"$TEST" -test.run TestCell/drawn`, 1, `^schism: cell/fatal, a drawn case: `)
	variable, _, _ := strings.Cut(printedLine(t, out, "replay"), " go test ")
	expect(t, dir, variable+` "$TEST" -test.run TestCell/drawn`, 1, "an assertion fails", `^replay   SCHISM_CASE='`)

	if out := expect(t, dir, `SCHISM_RUNS=2 "$TEST" -test.run TestCell/cell/sound`, 0); out != "PASS\n" {
		t.Errorf("a passing test prints\n%s", out)
	}
}

func TestHangHasNoVerdict(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	out := expect(t, dir, "SCHISM_HANG=1s cell ci cell/hang --time 1ms --workers 1 --junit j.xml", 3)
	mustMatch(t, read(t, filepath.Join(dir, "j.xml")), `<error message="hang, seed 1000003"`, "real time", `\.Step`)
	expect(t, dir, "SCHISM_HANG=100ms "+printedLine(t, out, "replay"), 3, "^schism: cell/hang: the run was aborted")
}

func TestCancelledCIReportsTheRunInFlight(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	c := shell(t, dir, "SCHISM_HANG=0 exec cell ci cell/hang --workers 1 --junit j.xml")
	out, err := c.StdoutPipe()
	if err != nil || c.Start() != nil {
		t.Fatal("cannot start", c, err)
	}
	for lines := bufio.NewScanner(out); lines.Scan() && lines.Text() != "hanging"; {
	}
	c.Process.Signal(syscall.SIGTERM)
	io.Copy(io.Discard, out)
	c.Wait()
	if c.ProcessState.ExitCode() != int(exitInterrupted) {
		t.Errorf("ci ends with %v", c.ProcessState)
	}
	mustMatch(t, read(t, filepath.Join(dir, "j.xml")), `<error message="unfinished, seed 1000003"`, "interrupted")
}
