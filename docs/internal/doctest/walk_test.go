//go:build expensive

package doctest

import (
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// The walk from a red run to its cause, as cases.md has it: the commands, and the block that they print.
var (
	walk   = regexp.MustCompile("<!-- walk -->\n```sh\n((?s:.*?))```\n")
	walked = regexp.MustCompile("<!-- walked -->\n```\n((?s:.*?))```\n")
	// failed is the message of the test that fails, from its headline on. violationID is the start of its second line.
	failed      = regexp.MustCompile(`(?m)^ +(\S.*\n +VIOLATION (?s:.*?)\n +replay .*\n)`)
	violationID = regexp.MustCompile(`VIOLATION [^:]+`)
	// copied is its command, with the file of the case.
	copied = regexp.MustCompile(`(?m)^replay +(SCHISM_CASE=(\S+) .*)$`)
)

// walkPage is the page with the walk.
const walkPage = "guides/cases.md"

// walker is the test whose message the page shows.
const walker = "^TestScenarios$/^raft$/^kv$/^swarm$"

// TestWalkFromARedRunToItsCause breaks a rule of Raft in a copy of the module, as the page says, and pastes the
// command of the failing test. That and the subcommands for its case must fail in the same way.
func TestWalkFromARedRunToItsCause(t *testing.T) {
	t.Chdir(manualDir)
	text := read(t, walkPage)
	commands := walk.FindStringSubmatch(text)
	if commands == nil {
		t.Fatal("there is no walk in the page")
	}
	dir, kept := copyModule(t), t.TempDir()
	said := fails(t, dir, kept, commands[1])
	message := ""
	for _, found := range failed.FindAllStringSubmatch(said, -1) {
		if strings.Contains(found[1], walker) {
			message = strings.ReplaceAll("\n"+found[1], "\n            ", "\n")[1:]
		}
	}
	if message == "" {
		t.Fatalf("%s has not found the bug:\n%s", walker, said)
	}
	violation := violationID.FindString(message)
	line := copied.FindStringSubmatch(message)
	if line == nil || strings.Count(message, "go test")+strings.Count(message, "go run") != 1 {
		t.Fatalf("want one command:\n%s", message)
	}
	const schism = "go run schism/cmd/schism "
	for _, command := range []string{line[1], schism + "replay " + line[2], schism + "explain " + line[2]} {
		if said = fails(t, dir, kept, command); !strings.Contains(said, violation+":") {
			t.Errorf("%s does not show %s:\n%s", command, violation, said)
		}
	}
	canary := "SCHISM_CASE=$PWD/scenarios/testdata/cases/raft-kv-canary-1.txtar go test schism/scenarios " +
		"-run '^TestScenarios$/^raft$/^kv$/^canary$'"
	if said := fails(t, dir, kept, canary); !strings.Contains(said, "VIOLATION raft-leader-completeness:") {
		t.Errorf("the case of a mutant does not show what it is about:\n%s", said)
	}
	message = strings.ReplaceAll(message, kept+"/", "$TMPDIR/")
	shows(t, walked, message)
}

// shows fails if the page shows another text than want in the given block, or corrects it.
func shows(t *testing.T, block *regexp.Regexp, want string) {
	t.Helper()
	text := read(t, walkPage)
	at := block.FindStringSubmatchIndex(text)
	if at == nil {
		t.Fatalf("the page has no block like %s", block)
	}
	if shown := text[at[2]:at[3]]; durations.ReplaceAllString(want, "0s") == durations.ReplaceAllString(shown, "0s") {
		return
	}
	if os.Getenv("UPDATE_DOCS") != "" {
		if err := os.WriteFile(walkPage, []byte(text[:at[2]]+want+text[at[3]:]), 0o644); err != nil {
			t.Fatal(err)
		}
		return
	}
	t.Errorf("%s is out of date (-real +page); UPDATE_DOCS=1 go test -tags expensive ./docs/... corrects it:\n%s",
		walkPage, cmp.Diff(want, text[at[2]:at[3]]))
}

// fails runs a script that must fail and returns what it prints. It keeps cases in the directory kept.
func fails(t *testing.T, dir, kept, script string) string {
	t.Helper()
	cmd := exec.Command("sh", "-ec", script)
	cmd.Dir = dir
	cmd.Env = slices.DeleteFunc(os.Environ(), func(v string) bool { return strings.HasPrefix(v, "SCHISM_") })
	cmd.Env = append(cmd.Env, "TMPDIR="+kept, "GOFLAGS=-vet=off "+quickCompiling)
	out, err := cmd.CombinedOutput()
	if err == nil {
		t.Errorf("this does not fail:\n%s\n%s", script, out)
	}
	return string(out)
}

// copyModule copies the module to a new directory, and returns that.
func copyModule(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	root := ".."
	err := filepath.WalkDir(root, func(path string, e fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		to, err := filepath.Rel(root, path)
		switch {
		case err != nil:
			return err
		case e.IsDir() && (e.Name() == ".git" || e.Name() == "node_modules" || to == "bin"):
			return fs.SkipDir
		case e.Name() == ".git": // in a linked worktree; with it, Git commands in the copy would change the original
			return nil
		case e.IsDir():
			return os.MkdirAll(filepath.Join(dir, to), 0o755)
		case !e.Type().IsRegular():
			return nil
		}
		data, err := os.ReadFile(path)
		if err != nil {
			return err
		}
		return os.WriteFile(filepath.Join(dir, to), data, 0o644)
	})
	if err != nil {
		t.Fatal(err)
	}
	return dir
}
