//go:build expensive

package outside

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// guestRuns is the number of seeds of each hunt. It suffices for their marks, and the guests' own tests require that
// it finds their planted bugs. The build tag nightly raises it.
var guestRuns = "30"

// guestTests are the arguments of go test for the tests that must pass. The build tag nightly adds the features of a
// second system, and the hunts of two more.
var guestTests = []string{"-skip", "^TestFeatures$/^lease$", ".", "./counter", "./register"}

// TestGuests runs the tests of the systems in ../../testdata/guests, which are in a module of their own. So they can
// use only what is exported.
func TestGuests(t *testing.T) {
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS("../../testdata/guests")); err != nil {
		t.Fatal(err)
	}
	root, err := filepath.Abs("../../..")
	if err != nil {
		t.Fatal(err)
	}
	run := func(args ...string) (string, error) {
		c := exec.Command("go", args...)
		c.Dir, c.Env = dir, append(os.Environ(), "GOWORK=", "GOFLAGS=", "TMPDIR="+t.TempDir())
		if args[0] == "test" {
			c.Env = append(c.Env, "SCHISM_RUNS="+guestRuns)
		}
		out, err := c.CombinedOutput()
		return string(out), err
	}
	sound := append([]string{"test", "-vet=off"}, guestTests...) // the stage lint vets the module
	for _, args := range [][]string{{"work", "init", ".", root}, sound} {
		if out, err := run(args...); err != nil {
			t.Fatalf("go %v: %v\n%s", args, err, out)
		}
	}
	for _, failing := range []struct {
		args, printed string // printed has the first words of lines with commands
	}{
		{"test ./first -run TestStore/store/calm", "replay"},
		{"run ./cmd/guests run hasty/split-2-3", "replay"},
		{"run ./cmd/guests hunt hasty/split-2-3", "replay"},
		{"run ./cmd/guests shrink hasty/split-2-3 --runs 100 -o small.txtar", "replay"},
		{"run ./cmd/guests ci hasty/split-2-3 --commit 710cbf4b16fe --seeds-per-scenario 1 --shrink-time 1s", "replay"},
	} {
		out, err := run(strings.Fields(failing.args)...)
		if err == nil || !strings.Contains(out, "linearizability") {
			t.Errorf("go %s does not fail: %v\n%s", failing.args, err, out)
		}
		runsAsPrinted(t, dir, out, strings.Fields(failing.printed))
	}
}

// runsAsPrinted runs the commands in the output of a failing command in the folder dir. They must fail in the same way.
func runsAsPrinted(t *testing.T, dir, out string, words []string) {
	t.Helper()
	for _, word := range words {
		line := regexp.MustCompile(`(?m)^ *` + word + `( .*)$`).FindStringSubmatch(out)
		if line == nil {
			t.Errorf("no line begins with %q:\n%s", word, out)
			continue
		}
		command := strings.TrimSpace(line[1])
		c := exec.Command("sh", "-c", command)
		c.Dir, c.Env = dir, append(os.Environ(), "GOWORK=", "GOFLAGS=")
		if again, err := c.CombinedOutput(); err == nil || !strings.Contains(string(again), "linearizability") {
			t.Errorf("%s: %v\n%s", command, err, again)
		}
	}
}
