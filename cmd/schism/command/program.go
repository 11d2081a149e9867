package command

import (
	"net/url"
	"os"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
	"testing"
	"time"

	"schism/cmd/internal/container"
	"schism/cmd/internal/extension"
	"schism/scenarios"
	"schism/scenarios/tool/entrypoint"
	"schism/scenarios/tool/inflight"
	"schism/sim/lazyregexp"
	"schism/sim/printable"
)

// program is the command for one table of scenarios.
type program struct {
	table scenarios.Table
	flag  tableFlag
	// call is the command line of hunt or ci. It is zero in other subcommands.
	call call
	// experiment holds the flags --servers, --faults and --set.
	experiment experiment
	// name begins its messages: "schism". start begins the commands that it prints, which a shell can run: "./schism".
	name, start string
	// logEvery is the time between two lines of progress in a log; 0 is none.
	logEvery time.Duration
	// extension holds the subcommands of [MainExtended].
	extension extension.Group
	// worker holds the arguments with which a new process does the same as this one; nil if none does.
	worker []string
	// forwards is set in the installed command, which passes calls for other scenarios on to the user's test.
	forwards bool
	// parent is the installed command, if the subcommand maelstrom has made this program for the test of a node. The
	// cases of that test record its flags, so the parent replays them without any.
	parent *program
	// In the user's test, testCases is its folder of cases as the caller names it. If all is not "", it replaces the
	// operand "all" in printed commands, where that would mean the built-in scenarios.
	testCases, all string
	// testDir is the absolute path of the folder of that test, without symbolic links. It is "" outside of one.
	testDir string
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
	p := &program{table: table, name: builtInName, start: fromHost(shellWord(file)), logEvery: logEvery}
	if !table.BuiltIn() {
		p.name = strings.TrimSuffix(filepath.Base(file), ".exe")
	}
	info, ok := debug.ReadBuildInfo()
	switch {
	case startedWith != "":
		p.start, _ = url.QueryUnescape(startedWith)
	case table.BuiltIn() && container.HostStart() != "":
		p.start = container.HostStart()
	case !temporary.MatchString(filepath.ToSlash(file)):
	case table.BuiltIn():
		p.start = requiredStart
		if _, err := os.Stat(builtInProgram); err == nil {
			p.start = builtInStart
		}
	case testing.Testing(): // go run would start the package under test
		p.name = strings.TrimSuffix(p.name, ".test")
		p.start = p.name
	case ok && info.Path != "command-line-arguments":
		p.start = fromHost("go run") + inflight.BuildTags() + " " + info.Path
	}
	return p
}

// inTest adapts p to a test that passes the arguments of its process to [Run], as TestSchism does.
func (p *program) inTest(test string, args []string) {
	p.worker = append(inflight.TestArgs(inflight.TestPattern(test)), args...)
	if test == entrypoint.Test && entrypoint.File(".") != "" { // the user can start a test's binary in any folder
		p.testDir = resolved(".")
	}
	info, ok := debug.ReadBuildInfo()
	if ok && temporary.MatchString(filepath.ToSlash(os.Args[0])) {
		// Without -v, go test hides the output of a package that passes.
		p.start = inflight.GoTest(strings.TrimSuffix(info.Path, ".test"), test) + " -v -args"
	} else {
		p.start = fromHost(shellWord(os.Args[0])) + " -test.run " + shellWord(inflight.TestPattern(test))
	}
}

// callingTest returns the name of the top-level test on whose behalf the caller runs, "" if there is none.
func callingTest() (name string) {
	var pcs [128]uintptr
	frames := runtime.CallersFrames(pcs[:runtime.Callers(2, pcs[:])])
	for more := testing.Testing(); more; {
		var f runtime.Frame
		f, more = frames.Next()
		if m := testFunction.FindStringSubmatch(f.Function); m != nil {
			name = m[1]
		}
	}
	return name
}

// testFunction matches the function of a test, and its closures: example.com/notes.TestSchism.func1.
var testFunction = lazyregexp.New(`(?:^|/)[^./]+\.(Test[^./]*)[^/]*$`)

// temporary matches the files of programs that go run and go test have built: go-build12/b001/exe/schism in the
// directory for temporary files, or schism in a directory of Go's cache that is named for its hash.
var temporary = lazyregexp.New(`/go-build[0-9]+/b[0-9]+/|/[0-9a-f]{64}-d/[^/]*$`)

// again returns a command that the user can run, such as "./schism replay small.txtar". Every printed subcommand is
// spelled here, since only p knows how the user reaches its table.
func (p *program) again(verb string, args ...string) string {
	if len(args) > 0 {
		args = slices.Concat([]string{p.experiment.nameFor(args[0])}, args[1:], p.experiment.flagsFor(args))
	}
	return p.spell(append([]string{verb}, args...))
}

// spell is again for a complete command line, which gets no further flags.
func (p *program) spell(words []string) string {
	text := p.start
	for _, arg := range words {
		if arg == "all" && p.all != "" {
			arg = p.all
		}
		text += " " + shellWord(arg)
	}
	return text
}

// shellWord quotes a word of a command.
func shellWord(word string) string { return printable.ShellWord(word) }

// example returns the examples in the help of a verb, one a line, from those for the built-in table. Other tables have
// neither its scenarios nor its name.
func (p *program) example(lines ...string) string {
	text := "  schism " + strings.Join(lines, "\n  schism ")
	if p.table.BuiltIn() || len(p.table) == 0 {
		return text
	}
	name := p.table[0].Name
	return strings.NewReplacer("  schism ", "  "+p.name+" ", "raft/kv/canary", name, "raft/kv/split-2-3", name,
		"raft/kv/update-delete", name, "raft/...", "all",
		"raft-kv-canary", strings.ReplaceAll(name, "/", "-")).Replace(text)
}
