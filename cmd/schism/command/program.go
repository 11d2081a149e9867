package command

import (
	"os"
	"path/filepath"
	"regexp"
	"runtime/debug"
	"strings"
	"time"
	"unicode"

	"schism/cmd/internal/extension"
	"schism/scenarios"
)

// program is the command for one table of scenarios.
type program struct {
	table scenarios.Table
	flag  tableFlag
	// name begins its messages: "schism". start begins the commands that it prints, which a shell can run: "./schism".
	name, start string
	// logEvery is the time between two lines of progress in a log; 0 is none.
	logEvery time.Duration
	// extension holds the subcommands of [MainExtended].
	extension extension.Group
}

// The name of the command with the built-in table, how to start it from the root of schism's module, and from other
// directories of any module that requires schism.
const (
	builtInName    = "schism"
	builtInStart   = "go run ./cmd/schism"
	requiredStart  = "go run schism/cmd/schism"
	builtInProgram = "cmd/schism/main.go"
)

// newProgram returns the command for a table. file is the name by which the program was started.
func newProgram(table scenarios.Table, file string) *program {
	p := &program{table: table, name: builtInName, start: shellWord(file), logEvery: logEvery}
	if !table.BuiltIn() {
		p.name = strings.TrimSuffix(filepath.Base(file), ".exe")
	}
	info, ok := debug.ReadBuildInfo()
	switch {
	case startedWith != "":
		p.start = startedWith
	case !temporary.MatchString(filepath.ToSlash(file)):
	case table.BuiltIn():
		p.start = requiredStart
		if _, err := os.Stat(builtInProgram); err == nil {
			p.start = builtInStart
		}
	case ok && strings.HasSuffix(info.Path, ".test"):
		p.name = strings.TrimSuffix(p.name, ".test")
		p.start = p.name
	case ok && info.Path != "command-line-arguments":
		p.start = "go run " + info.Path
	}
	return p
}

// temporary matches the files of programs that go run and go test have built: go-build12/b001/exe/schism in the
// directory for temporary files, or schism in a directory of Go's cache that is named for its hash.
var temporary = regexp.MustCompile(`/go-build[0-9]+/b[0-9]+/|/[0-9a-f]{64}-d/[^/]*$`)

// again returns a command that the user can run, such as "./schism replay small.txtar".
func (p *program) again(verb string, args ...string) string {
	text := p.start + " " + verb
	for _, arg := range args {
		text += " " + shellWord(arg)
	}
	return text
}

// shellWord returns word as it is written in a command for a shell: in quotes, if it has characters that may have a
// meaning there. Patterns are quoted too, since zsh refuses those that match no file.
func shellWord(word string) string {
	special := func(r rune) bool {
		return !unicode.IsLetter(r) && !unicode.IsDigit(r) && !strings.ContainsRune("/-_.+:,@%", r)
	}
	if word != "" && !strings.ContainsFunc(word, special) {
		return word
	}
	return "'" + strings.ReplaceAll(word, "'", `'\''`) + "'"
}

// shows sets the command with which the printed lines of r begin, and returns r.
func (p *program) shows(r *scenarios.Report) *scenarios.Report {
	if p.start != builtInStart { // the default of r
		r.Command = p.start
	}
	return r
}

// example returns the examples in the help of a verb, one a line, from those for the built-in table. Other tables have
// neither its scenarios nor its name.
func (p *program) example(lines ...string) string {
	text := "  schism " + strings.Join(lines, "\n  schism ")
	if p.table.BuiltIn() || len(p.table) == 0 {
		return text
	}
	name := p.table[0].Name
	return strings.NewReplacer("  schism ", "  "+p.name+" ", "raft/kv/canary", name, "raft/kv/split-2-3", name,
		"raft/...", "all", "raft-kv-canary", strings.ReplaceAll(name, "/", "-")).Replace(text)
}
