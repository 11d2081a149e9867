//go:build expensive && unix

package command

import (
	"bufio"
	"fmt"
	"io"
	"math/rand/v2"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
)

// killAt starts a command line, and kills all its processes once it has printed a line that isLast accepts.
func killAt(t *testing.T, dir, line string, isLast func(line string) bool) {
	t.Helper()
	c := shell(t, dir, "export SCHISM_HANG=0; "+line+" 2>&1")
	c.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	out, err := c.StdoutPipe()
	if err != nil || c.Start() != nil {
		t.Fatal("cannot start", c, err)
	}

	for lines := bufio.NewScanner(out); lines.Scan() && !isLast(lines.Text()); {
	}
	_ = syscall.Kill(-c.Process.Pid, syscall.SIGKILL) // the command may have ended
	_, _ = io.Copy(io.Discard, out)
	_ = c.Wait()
}

// The moments are runs of cell/tire, which hangs in one of them. Its sixth run is the first of the shrinking, and the
// later ones reach from there over the report to the end of the call.
func TestKilledCILosesNoFinding(t *testing.T) {
	t.Parallel()
	const ci = " exec cell ci cell/tire --seeds-per-scenario 3 --workers 1"
	runs := []int{6}
	for range *flagKills {
		runs = append(runs, 7+rand.N(1<<(1+rand.N(8))))
	}

	check := func(t *testing.T, variables, mark string) {
		dir := t.TempDir()
		killAt(t, dir, variables+ci, func(line string) bool { return strings.Contains(line, mark) })
		expect(t, dir, ci+" --shrink-time 0", 1, `^earlier  schism-artifacts/\S+: still fails`)
	}
	t.Run("first failure", func(t *testing.T) { check(t, "", "first failure: ") })
	for _, run := range runs {
		t.Run(fmt.Sprint("run ", run), func(t *testing.T) { check(t, fmt.Sprint("CELL_HANGS_IN=", run), "hanging") })
	}
}

func TestKilledGoTestLeavesADraft(t *testing.T) {
	t.Parallel()
	const test = `SCHISM_ARTIFACTS=out exec "$TEST" -test.run TestCell/cell/tire`
	dir := t.TempDir()
	// The hunt makes two runs, and the draft one.
	killAt(t, dir, "CELL_HANGS_IN=6 "+test, func(line string) bool { return strings.HasSuffix(line, "shrinking it") })
	expect(t, dir, "cell replay out/*-draft-*.txtar", 1, "still fails")

	dir = t.TempDir()
	expect(t, dir, test, 1)
	if cases, _ := filepath.Glob(filepath.Join(dir, "out", "*.txtar")); len(cases) != 1 ||
		strings.Contains(filepath.Base(cases[0]), "draft") {
		t.Errorf("got %q, want only the shrunk case", cases)
	}
}

func TestPageListsTheOpenFindingsOfOtherCalls(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	expect(t, dir, "cell ci cell/lose --seeds-per-scenario 1 --workers 1 --shrink-time 0", 1)
	expect(t, dir, "cell ci cell/sound --seeds-per-scenario 1 --workers 1", 0)
	mustMatch(t, read(t, filepath.Join(dir, defaultArtifacts, "index.html")), "1 open finding in this folder",
		`<li>schism-artifacts/\S+txtar: linearizability in cell/lose</li>`)
}

func TestFailedAssertionIsNoPass(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	expect(t, dir, "mkdir -p out/failed && cell save cell/sound -o saved.txtar && "+
		"{ sed -n '1,/^seed /p' saved.txtar; echo failed-in TestX; "+
		"sed '1,/^seed /d' saved.txtar; } >out/failed/x.txtar", 0)

	const reason = "an assertion has failed in TestX"
	for _, args := range []string{"replay out/failed/x.txtar", "replay out/failed", "run out/failed/x.txtar",
		"ci cell/sound --seeds-per-scenario 1 --corpus out/failed"} {
		expect(t, dir, "cell "+args, 3, reason)
	}
	expect(t, dir, "cell save out/failed/x.txtar -o y.txtar", 2, reason)
	expect(t, dir, "cell ci cell/sound --seeds-per-scenario 1", 0)
}
