//go:build expensive && unix

package systemtest

import (
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"schism/scenarios"
	"schism/sim"
)

// TestKeptChild is the test that the two others start. Its system counts as expensive. With INTERRUPT it sends itself
// SIGINT in its 20th run, which belongs to the shrinker.
func TestKeptChild(t *testing.T) {
	if os.Getenv("KEPT_CHILD") == "" {
		t.Skip("only other tests start it")
	}
	runs := 0
	y := scenarios.System{Cost: 100, Sizes: []int{5}}
	y.Setup = func(*scenarios.Run) scenarios.System {
		runs++
		if runs == 20 && os.Getenv("INTERRUPT") != "" {
			_ = syscall.Kill(os.Getpid(), syscall.SIGINT)
		}
		return scenarios.System{}
	}
	s := storm(y)
	if os.Getenv("CHANGED") != "" {
		s.Network = sim.Link{Min: 1, Max: 2}
		s.Plan = scenarios.Scripted("1s crash n2\n2s restart n2\n3s crash n2\n4s restart n2\n7s recover")
	}
	t.Cleanup(func() { fmt.Println("runs:", runs) })
	scenarios.Hunt(t, s)
}

func keptChild(t *testing.T, dir string, env ...string) (output string, state *os.ProcessState) {
	t.Helper()
	child := exec.Command(os.Args[0], "-test.run=^TestKeptChild$", "-test.count=2")
	child.Env = append(append(os.Environ(), "KEPT_CHILD=1", "SCHISM_SEED=1", "SCHISM_ARTIFACTS="+dir, "GOMAXPROCS=1"),
		env...)
	out, _ := child.CombinedOutput()
	return string(out), child.ProcessState
}

func TestReplayOfASeedShrinksOnlyOnce(t *testing.T) {
	const reused = "shrunk   by an earlier test"
	dir := t.TempDir()
	out, _ := keptChild(t, dir)
	if strings.Count(out, "shrunk   60 -> 2 faults") != 1 || strings.Count(out, reused) != 1 {
		t.Errorf("want one test that shrinks and one that does not:\n%s", out)
	}
	if out, _ = keptChild(t, dir, "CHANGED=1"); strings.Count(out, reused) != 1 {
		t.Errorf("want a changed run to be shrunk again:\n%s", out)
	}
}

func TestInterruptKeepsTheSmallestCaseSoFar(t *testing.T) {
	// The child would inherit an ignored SIGINT, as a background job has it. A handled one is reset for it.
	if signal.Ignored(os.Interrupt) {
		signal.Notify(make(chan os.Signal, 1), os.Interrupt)
		defer signal.Ignore(os.Interrupt)
	}
	dir := t.TempDir()
	out, state := keptChild(t, dir, "INTERRUPT=1")
	files, _ := filepath.Glob(filepath.Join(dir, "*.txtar"))
	if len(files) != 1 || !strings.Contains(out, "is interrupted") || !strings.Contains(out, filepath.Base(files[0])) {
		t.Fatalf("want one case, and a report that names it, not %v:\n%s", files, out)
	}
	if status := state.Sys().(syscall.WaitStatus); status.Signal() != syscall.SIGINT {
		t.Errorf("the test has ended with %v", state)
	}
}
