//go:build linux && expensive

package command

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// editedServer is a user's module with a server from testdata/edits, and with its test.
type editedServer struct {
	t           *testing.T
	dir, source string
}

func newEditedServer(t *testing.T, name string) *editedServer {
	root, err := filepath.Abs("../../..")
	if err != nil {
		t.Fatal(err)
	}
	t.Setenv("GOWORK", "")
	s := &editedServer{t: t, dir: t.TempDir()}
	t.Setenv("TMPDIR", t.TempDir())

	files := shellWord(filepath.Join(root, "cmd/schism/command/testdata/edits", name))
	s.expect("mkdir simulation && cp "+files+"/schism_test.go.txt simulation/schism_test.go", 0)
	s.expect("go mod init "+name+" && go work init . "+shellWord(root), 0)
	s.source = s.expect("cat "+files+"/main.go.txt", 0)
	s.edit()
	return s
}

func (s *editedServer) expect(line string, code int, patterns ...string) string {
	s.t.Helper()
	return expect(s.t, s.dir, line, code, patterns...)
}

// sourceEdit replaces all occurrences of a text.
type sourceEdit struct{ old, new string }

// edit writes the server's first version with the given edits.
func (s *editedServer) edit(edits ...sourceEdit) {
	s.t.Helper()
	text := s.source
	for _, e := range edits {
		if !strings.Contains(text, e.old) {
			s.t.Fatalf("the server has no text %q", e.old)
		}
		text = strings.ReplaceAll(text, e.old, e.new)
	}
	writeIn(s.t, s.dir, "main.go", text)
}

// placeOf returns the first line of the server's first version that has the given text.
func (s *editedServer) placeOf(text string) string {
	before, _, _ := strings.Cut(s.source, text)
	return fmt.Sprint("main.go:", 1+strings.Count(before, "\n"))
}

// lastLine returns a pattern for the last line of an output.
func lastLine(pattern string) string { return `^` + pattern + `.*\n\z` }

var newComment = sourceEdit{"package main", "// One.\n// Two.\npackage main"}

func TestReplayLeadsFromAFailureToARegressionCase(t *testing.T) {
	s := newEditedServer(t, "store")
	writeIn(t, s.dir, "crash.txtar", "-- case --\nschema 2\nscenario store/dense\nseed 1\nprobe false\n"+
		"-- workload --\nc1 500ms n1 write x 1.1\nc1 100ms n1 write x 1.2\nc2 3s n1 read x\n-- schedule --\n"+
		"0s stall goroutine n1 at "+s.placeOf("AIM")+" pass 2 for 1ms then crash\n2s recover\n")
	s.expect("installed save crash.txtar -o crash.txtar", 0, ": linearizability$")
	s.expect("sed '/^-- statements --$/,$d' crash.txtar >older.txtar", 0)

	const replay = "installed replay crash.txtar"
	const rename = `must(os.Rename("draft", name)) // AIM`
	fix := sourceEdit{"true // BUG", "false"}
	renamed := sourceEdit{"put", "store"}

	s.edit(newComment, renamed, sourceEdit{"must", "check"})
	s.expect(replay, 1, lastLine("crash.txtar: still fails: linearizability, exactly as saved"))
	s.expect("installed replay older.txtar", 4, lastLine("older.txtar: .*only by number, and they may have moved"))

	s.edit(sourceEdit{"mu.Lock() // HOT", "log.Printf(\"storing %s\", value)\nmu.Lock()"})
	out := s.expect(replay, 1, `storing 1\.2`, "^logs +"+regexp.QuoteMeta(os.TempDir()))
	if m := regexp.MustCompile(`(?m)^logs +(.*)`).FindStringSubmatch(out); m != nil {
		s.expect("cat "+shellWord(m[1])+"/n1.log", 0, `storing 1\.2`)
	}

	// This wrong fix replaces the statement, and hides the same bug in a helper.
	helper := sourceEdit{"func flush",
		"func replace(key string) {\nos.Remove(key)\nos.Rename(`draft`, key)\n}\nfunc flush"}
	s.edit(fix, helper, sourceEdit{rename, "replace(name)"})
	s.expect(replay, 4, lastLine("crash.txtar: still fails: linearizability, in a variant"))

	// Here the statement still exists, but no run reaches it.
	s.edit(fix, sourceEdit{rename, "if name != `` {\nos.Rename(`draft`, name)\nflush(`.`)\nreturn\n}\n" + rename})
	s.expect(replay, 4, lastLine("crash.txtar: missed its fault: .*the stall in put at `must.os.Rename"))
	s.expect("installed save crash.txtar -o missed.txtar", 3, "missed.txtar: clean; ", "weakened: the stall")
	s.expect("installed replay missed.txtar", 3, lastLine("missed.txtar: weakened: the stall in put"))

	// The right fix also replaces the statement, which returns with the bug.
	s.edit(fix, newComment, sourceEdit{rename, "err = os.Rename(`draft`, name)\nmust(err)"})
	out = s.expect(replay, 4, lastLine("crash.txtar: no longer fails: "))
	keep := printedLine(t, out, "save  ")
	s.expect(keep, 0, "guards against linearizability$")
	const corpus = "installed replay simulation/testdata/cases"
	s.expect(corpus+" --strict", 0, lastLine(".*: passed: "))
	s.edit(newComment, renamed)
	s.expect(corpus, 1, lastLine(".*: regression: linearizability is back"))
}

func TestShrunkCaseOfEveryLineFollowsItsLines(t *testing.T) {
	s := newEditedServer(t, "notebook")
	// With any commit, the first ten runs crash at every line.
	s.expect("installed ci server/every-line --seeds-per-scenario 10 --workers 1 --shrink-time 0 "+
		"--artifacts found --commit a41d09c6e5b8", 1)
	s.expect(`installed shrink "$(ls found/*.txtar | head -n 1)" --runs 40 --time 0 --workers 1 -o bug.txtar`, 3)
	s.expect("cat bug.txtar", 0, `^-- original/statements --$`, `^place main.go:\d+ in compact at check.os.Rename`)
	fix := sourceEdit{"\tcheck(os.Remove(\"log\")) // BUG\n", ""}

	s.edit(newComment)
	s.expect("installed replay bug.txtar", 1)
	s.edit(fix)
	s.expect("installed save bug.txtar -o cases/", 0, `guards against \S+$`)
	s.edit()
	s.expect("installed replay cases", 1, "is back$")
	s.edit(newComment, sourceEdit{"compact()", "rewrite()"})
	s.expect("installed replay cases", 1, "is back$")
	s.edit(fix, newComment)
	s.expect("installed replay cases", 0, ": passed: ")
}
