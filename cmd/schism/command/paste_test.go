//go:build unix && expensive

package command

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// TestPrintedCommandsWork pastes each kind of printed command into a shell. The tests are in the main package of a
// server, in a directory whose name needs quotes.
func TestPrintedCommandsWork(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "my friend's $project") // the go command refuses a double quote
	if err := os.CopyFS(dir, os.DirFS("testdata/notes")); err != nil {
		t.Fatal(err)
	}
	root, err := filepath.Abs("../../..")
	if err != nil {
		t.Fatal(err)
	}
	write := func(name, text string) {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o666); err != nil {
			t.Fatal(err)
		}
	}
	write("go.mod", "module example.com/notes\n\ngo 1.27.0\n")
	write("go.work", fmt.Sprintf("go 1.27.0\n\nuse .\nuse %q\n", root))
	t.Setenv("GOWORK", filepath.Join(dir, "go.work"))
	t.Setenv("FLAW", "lose")

	out := expect(t, dir, "go test -tags sim -run TestSimulation", 1)
	replay := printedLine(t, out, "replay")
	expect(t, dir, replay, 1, "VIOLATION", "fails as saved")
	fixed := expect(t, dir, "FLAW= "+replay, 1, "no longer fails")
	expect(t, dir, "FLAW= "+printedLine(t, fixed, "save  "), 0)
	expect(t, dir, "cat notes-*.txtar", 0, "^expect clean$")

	out = expect(t, dir, "FLAW= go test -tags sim -run TestProperty", 1)
	expect(t, dir, "FLAW= "+printedLine(t, out, "replay"), 1, "VIOLATION idle", "fails as saved")

	out = expect(t, dir, "go test -tags sim -run TestSchism -args run notes/calm", 1)
	expect(t, dir, printedLine(t, out, "replay"), 1, "verdict INVALID")
	expect(t, dir, "FLAW= "+printedLine(t, out, "replay"), 0, "verdict VALID")

	// A module inside another one is tested from outside.
	outer := filepath.Dir(dir)
	write("../go.mod", "module example.com/outer\n")
	out = expect(t, outer, "go test -C "+shellWord(dir)+" -tags sim -run TestSchism -args ci --seeds-per-scenario 1 "+
		"--corpus '' --artifacts 'the artifacts'", 1)
	expect(t, outer, "GOWORK= "+printedLine(t, out, "replay"), 1, "VIOLATION")

	// In a Git repository, the command names no path of this checkout, and works in each of its directories.
	expect(t, outer, "git init -q", 0)
	out = expect(t, dir, "go test -tags sim -run TestSchism -args ci --seeds-per-scenario 1 --corpus '' "+
		"--artifacts found", 1)
	replay = printedLine(t, out, "replay")
	if strings.Contains(replay, outer) {
		t.Errorf("the command works only in this checkout: %s", replay)
	}
	expect(t, filepath.Join(dir, "found"), "GOWORK= "+replay, 1, "VIOLATION")

	// The user's own command, at a path that needs quotes.
	out = expect(t, dir, `ln -s "$TEST" cell && "$PWD/cell" ci cell/lose --seeds-per-scenario 1 --artifacts "$PWD"`, 1)
	expect(t, outer, printedLine(t, out, "replay"), 1, "VIOLATION")
	out = expect(t, dir, `"$PWD/cell" hunt cell/lose`, 1)
	expect(t, outer, printedLine(t, out, "replay"), 1, "VIOLATION")
}
