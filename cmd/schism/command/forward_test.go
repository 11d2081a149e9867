//go:build unix && expensive

package command

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
)

// newProject returns a repository whose path needs quotes. It has the folder docs, and testdata/notes as the module in
// the folder "the sim". The test of that module is as an earlier init wrote it, and needs a build tag.
func newProject(t *testing.T) string {
	t.Helper()
	top := filepath.Join(t.TempDir(), "my friend's $project")
	if err := os.CopyFS(filepath.Join(top, "the sim"), os.DirFS("testdata/notes")); err != nil {
		t.Fatal(err)
	}
	root, err := filepath.Abs("../../..")
	if err != nil {
		t.Fatal(err)
	}
	writeIn(t, top, "the sim/go.mod", "module example.com/notes\n\ngo 1.27.0\n")
	writeIn(t, top, "the sim/go.work", fmt.Sprintf("go 1.27.0\n\nuse .\nuse %q\n", root))
	t.Setenv("GOWORK", "")
	t.Setenv("SCHISM_CACHE", t.TempDir())
	expect(t, top, "mkdir docs && git init -q", 0)
	return top
}

func writeIn(t *testing.T, dir, name, text string) {
	t.Helper()
	if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o666); err != nil {
		t.Fatal(err)
	}
}

// expectJSON runs a command line, whose standard output must be one JSON value.
func expectJSON(t *testing.T, dir, line string, code int) {
	t.Helper()
	if out := expect(t, dir, line+" 2>/dev/null", code); !json.Valid([]byte(out)) {
		t.Errorf("%s prints no JSON:\n%s", line, out)
	}
}

// interrupt sends a signal to a command line once that has printed a line, and returns the rest and the exit code.
func interrupt(t *testing.T, dir, line string, signal syscall.Signal) (string, int) {
	t.Helper()
	c := shell(t, dir, line)
	pipe, err := c.StdoutPipe()
	if err != nil || c.Start() != nil {
		t.Fatal("cannot start", c, err)
	}
	out := bufio.NewReader(pipe)
	if _, err := out.ReadString('\n'); err == nil {
		c.Process.Signal(signal)
	}
	rest, _ := io.ReadAll(out)
	c.Wait()
	return string(rest), c.ProcessState.ExitCode()
}

func TestForwarding(t *testing.T) {
	top := newProject(t)
	docs := filepath.Join(top, "docs")
	t.Setenv("FLAW", "lose")

	t.Run("names and folders", func(t *testing.T) {
		expect(t, top, "installed list . 2>/dev/null", 0, `\Anotes/calm .*\n\z`)
		expect(t, docs, "installed list ../...", 0, `^notes/calm `)
		expect(t, top, "installed list 'the sim' 'notes/*'", 0, `^notes/calm `)
		expect(t, "/", "installed --in "+shellWord(top)+" list", 0, `^notes/calm `)
		expect(t, docs, "installed run notes/clam", 2, `^schism: unknown scenario .* notes/calm\?\n\z`)
		expect(t, docs, "installed list raft/kv/calm nosuch", 2, `^schism: unknown scenario "nosuch"`)
		expect(t, docs, "installed hunt unrelated/...", 2, `; see installed list '\.\./the sim'$`)
	})
	t.Run("paths and exit codes", func(t *testing.T) {
		expect(t, docs, "installed save notes/calm -o 'a case.txtar' && cp 'a case.txtar' b.txtar", 0)
		expect(t, top, "installed replay 'docs/a case.txtar'", 1, "VIOLATION")
		expect(t, top, "installed replay docs", 1, "b.txtar")
		expect(t, "/", "FLAW= installed replay "+shellWord(docs+"/b.txtar"), 4, "no longer fails",
			"^save +installed --in ")
		expect(t, docs, "installed shrink b.txtar --events 1 -o c.txtar", 3)
	})
	t.Run("JSON", func(t *testing.T) {
		expectJSON(t, top, "installed list . --json", 0)
		expectJSON(t, top, "installed hunt . --seeds 1-2 --json", 1)
		expect(t, docs, "FLAW= installed hunt .. --seeds 1-2 --shard 1/2 --json >1.json", 0)
		expectJSON(t, docs, "installed merge 1.json --json", 3)
		expect(t, docs, "cat 1.json | installed merge /dev/stdin", 2, "cannot be read twice")
		expect(t, docs, "cat 1.json | installed merge /dev/stdin --in ..", 3, "missing")
	})
	t.Run("printed commands", func(t *testing.T) {
		out := expect(t, top, "installed ci . --seeds-per-scenario 1", 1)
		expect(t, top, firstCommand(t, out, "installed replay schism-artifacts/"), 1, "VIOLATION")
		expect(t, top, "cat schism-artifacts/.reported/*.json", 0, `"Tests":\["the sim"\]`)
		out = expect(t, top, "FLAW= installed ci . --seeds-per-scenario 1", 0, `installed ci \. --seeds`)
		expect(t, top, firstCommand(t, out, "installed ci "), 1, "notes/calm")
		out = expect(t, top, "go test -C 'the sim' -tags sim -run TestSimulation", 1)
		expect(t, docs, printedLine(t, out, "replay"), 1, "VIOLATION")
	})
	t.Run("ci without an argument", func(t *testing.T) {
		const flags = " --seeds-per-scenario 1 --shrink-time 0 --artifacts bare"
		expect(t, top, "installed ci"+flags, 1, "VIOLATION", "notes/")
		expect(t, top, "rm -r bare && FLAW= installed ci"+flags+" && rm -rf bare", 0, "valid")
	})
	t.Run("the corpus is that of the test", func(t *testing.T) {
		expect(t, top, "mkdir -p 'the sim/testdata/cases' && rm -f ./*.txtar && "+
			"FLAW= installed save docs/b.txtar -o 'the sim/testdata/cases'", 0, "regression")
		expect(t, docs, "FLAW= installed ci .. --seeds-per-scenario 1 --junit j.xml", 0)
		expect(t, docs, "cat j.xml", 0, `classname="corpus" name="b"`)
	})
	t.Run("signals", func(t *testing.T) {
		for _, signal := range []syscall.Signal{syscall.SIGINT, syscall.SIGTERM} {
			out, code := interrupt(t, top, "FLAW= exec installed hunt . --seeds 1-100000000", signal)
			if code != int(exitInterrupted) || !strings.Contains(out, "run") {
				t.Errorf("%v: exit code %d, want the report of an interrupted hunt:\n%s", signal, code, out)
			}
		}
	})
	t.Run("timeout", func(t *testing.T) { testForwardedTimeout(t, top) })
	t.Run("a failing test is no violation", func(t *testing.T) {
		expect(t, top, "SETUP=fail installed hunt . 2>&1 >/dev/null", 2, "no server", "failed before the subcommand")
		expect(t, top, "SETUP=skip installed hunt .", 2, "was skipped")
		expectJSON(t, top, "SETUP=print installed hunt . --seeds 1 --json", 1)
		writeIn(t, top, "the sim/wrong.go", "package main\n\nvar _ int = \"\"\n")
		expect(t, top, "installed hunt .", 2, "wrong.go:3")
	})
	expect(t, top, `ls "$SCHISM_CACHE/commands"`, 0, `\Alatest-\w+\nlatest-\w+\.size\n\z`)

	// The output ends only once the test and its worker have ended, too.
	interrupt(t, top, "rm 'the sim/wrong.go'; FLAW= exec installed hunt . --seeds 1-100000000", syscall.SIGKILL)
}

// firstCommand returns the text from the first occurrence of start to the end of its line.
func firstCommand(t *testing.T, out, start string) string {
	t.Helper()
	_, after, found := strings.Cut(out, start)
	if !found {
		t.Fatalf("no command %s in\n%s", start, out)
	}
	rest, _, _ := strings.Cut(after, "\n")
	return start + rest
}

// olderTest stands for a test with a library that knows no requests. Like that, it can only pass or fail, and its
// binary has the name of the function Run.
const olderTest = `package main

import ("encoding/json"; "flag"; "os"; "testing")

func TestSchism(t *testing.T) {
	switch flag.Arg(0) {
	case "version":
		t.Log("schism/cmd/schism/command.Run")
	case "list":
		t.SkipNow()
	case "hunt":
		t.Fail()
	}
	json.NewEncoder(os.Stdout).Encode(flag.Args())
}
`

func TestForwardingToAnOlderLibrary(t *testing.T) {
	top := newProject(t)
	writeIn(t, top, "the sim/main_test.go", olderTest)
	expectJSON(t, top, "installed hunt .", 1)
	expect(t, top, "installed list .", 2, "was skipped")
	expect(t, top, "installed save notes/calm -o docs/a.txtar", 0, "upgrade schism",
		`^\["save","--output=/.*project/docs/a.txtar","notes/calm"\]$`)
	expect(t, top, "installed --in . replay docs --strict", 0, `^\["replay","--strict=true","/.*project/docs"\]$`)

	// A truncated binary in the cache is built again.
	binaries, _ := filepath.Glob(filepath.Join(os.Getenv("SCHISM_CACHE"), "commands", "latest-????????????"))
	if len(binaries) != 1 || os.Truncate(binaries[0], 100_000) != nil {
		t.Fatalf("cannot truncate %q", binaries)
	}
	expectJSON(t, top, "installed run notes/calm", 0)

	// Each alternative of a build constraint counts, and so do the tags of GOFLAGS.
	writeIn(t, top, "the sim/main_test.go", "//go:build (plan9 || sim) && mine\n\n"+olderTest)
	expectJSON(t, top, "GOFLAGS=-tags=mine installed run notes/calm", 0)

	// A test without any library would pass whatever the subcommand is.
	writeIn(t, top, "the sim/main_test.go", "package main\n\nimport \"testing\"\n\nfunc TestSchism(*testing.T) {}\n")
	expect(t, top, "installed ci .", 2, `\A(.*building.*\n)?.*TestSchism does not call command.Test.*\n\z`)

	// The binary of the previous call must not run in place of a test that is no longer built.
	writeIn(t, top, "the sim/main_test.go", "//go:build plan9\n\n"+olderTest)
	expect(t, top, "installed hunt .", 2, "build constraints exclude main_test.go")
}
