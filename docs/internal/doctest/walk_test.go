//go:build expensive

package doctest

import (
	"fmt"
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

// TestWalkFromARedRunToItsCause breaks a rule of Raft in a copy of its folder, as the page says, and pastes the
// command of the failing test. That and the subcommands for its case must fail in the same way.
func TestWalkFromARedRunToItsCause(t *testing.T) {
	t.Chdir(manualDir)
	text := read(t, walkPage)
	commands := walk.FindStringSubmatch(text)
	if commands == nil {
		t.Fatal("there is no walk in the page")
	}
	edit, test, _ := strings.Cut(commands[1], "\n")
	overlay := editedRaft(t, edit)
	kept := t.TempDir()
	said := fails(t, overlay, kept, test)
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
		if said = fails(t, overlay, kept, command); !strings.Contains(said, violation+":") {
			t.Errorf("%s does not show %s:\n%s", command, violation, said)
		}
	}
	canary := "SCHISM_CASE=$PWD/scenarios/testdata/cases/raft-kv-canary-1.txtar go test schism/scenarios " +
		"-run '^TestScenarios$/^raft$/^kv$/^canary$'"
	if said := fails(t, overlay, kept, canary); !strings.Contains(said, "VIOLATION raft-leader-completeness:") {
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

// editedRaft runs a command on a copy of the folder raft, and returns an overlay that puts the copy's rules in place of
// the real ones. Go then compiles only the packages that import raft, and not a whole copy of the module.
func editedRaft(t *testing.T, command string) string {
	t.Helper()
	dir := t.TempDir()
	if err := os.CopyFS(filepath.Join(dir, "raft"), os.DirFS("../raft")); err != nil {
		t.Fatal(err)
	}
	s := &shell{t: t, top: dir, dir: dir}
	s.run(command, false)

	const rules = "/raft/rules.go"
	s.write("overlay.json", fmt.Sprintf(`{"Replace": {%q: %q}}`, moduleRoot(t)+rules, dir+rules))
	return filepath.Join(dir, "overlay.json")
}

// fails runs a script in this module with an overlay. The script must fail, and fails returns what it prints. It keeps
// cases in the directory kept.
func fails(t *testing.T, overlay, kept, script string) string {
	t.Helper()
	cmd := exec.Command("sh", "-ec", script)
	cmd.Dir = moduleRoot(t)
	cmd.Env = slices.DeleteFunc(os.Environ(), func(v string) bool { return strings.HasPrefix(v, "SCHISM_") })
	cmd.Env = append(cmd.Env, "TMPDIR="+kept, withGoFlags(t, "-vet=off '-overlay="+overlay+"'"))
	out, err := cmd.CombinedOutput()
	if err == nil {
		t.Errorf("this does not fail:\n%s\n%s", script, out)
	}
	return string(out)
}
