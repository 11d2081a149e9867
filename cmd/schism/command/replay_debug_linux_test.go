//go:build expensive

package command

import (
	"bufio"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/txtar"
)

// newDebuggedProject returns a folder with the files of testdata/debugged.txtar, whose cases it has saved.
func newDebuggedProject(t *testing.T) string {
	t.Helper()
	archive, err := txtar.ParseFile("testdata/debugged.txtar")
	if err != nil {
		t.Fatal(err)
	}
	top := filepath.Join(t.TempDir(), "my project")
	if err := txtar.Write(archive, top); err != nil {
		t.Fatal(err)
	}
	root, err := filepath.Abs("../../..")
	if err != nil {
		t.Fatal(err)
	}

	const head = "-- case --\nschema 2\nscenario store/dense\nseed 1\nprobe false\n"
	writeIn(t, top, "lost.txtar", head+"-- workload --\nc1 100ms n1 read x\n"+
		"c1 100ms n1 write x 1.2\nc2 3s n1 read x\n-- schedule --\n1s crash n1\n2s recover\n")
	writeIn(t, top, "go.work", fmt.Sprintf("go 1.27.0\n\nuse .\nuse %q\n", root))
	t.Setenv("GOWORK", "")
	t.Setenv("TMPDIR", t.TempDir())
	t.Setenv("TERM", "dumb")
	expect(t, top, "installed save lost.txtar -o lost.txtar && installed save machine/calm -o machine.txtar", 0)
	return top
}

// debugAt returns the command that debugs the last step of the report of a file that matches a pattern.
func debugAt(t *testing.T, top, file, pattern string) string {
	t.Helper()
	report := expect(t, top, "installed replay "+file, 1)
	steps := regexp.MustCompile(`(?m)^ +(\d+)\. at .*`+pattern).FindAllStringSubmatch(report, -1)
	if steps == nil {
		t.Fatalf("no step matches %s:\n%s", pattern, report)
	}
	return "installed replay " + file + " --debug " + steps[len(steps)-1][1]
}

// testedDebugger is a debugger, with its command that prints a variable, and a pattern for the start of the result.
type testedDebugger struct{ name, printGets, result string }

// The build tag nightly selects Delve, which must be built first.
var testedDebuggers = []testedDebugger{{"gdb", "print 'main.gets'", `\$1 = `}}

func TestDebuggersStopAtAStep(t *testing.T) {
	top := newDebuggedProject(t)
	atWrite := debugAt(t, top, "lost.txtar", `n1 answers c1: write x 1\.2`)
	atRead := debugAt(t, top, "lost.txtar", `n1 answers c1: read x at n1`)
	atPanic := debugAt(t, top, "machine.txtar", `n\d`)

	// This comes first, since each change between calls with and without --debug links the test again.
	t.Run("a step without a process", func(t *testing.T) {
		expect(t, top, "installed shrink lost.txtar --time 0 --runs 5 -o small.txtar", 3)
		expect(t, top, debugAt(t, top, "small.txtar", "fault: crash"), 2, `runs none of your code; these steps do: \d`)
	})

	for _, d := range testedDebuggers {
		t.Run(d.name, func(t *testing.T) {
			input := " --debugger " + d.name + " <input"
			writeIn(t, top, "input", d.printGets+"\nup\nclearall\ndelete\ncontinue\n")
			const libraryLine = `\tf\(w, r\)$`
			expect(t, top, atWrite+input, 0, "incarnation 1 of n1", `\tfunc put\(`, d.result+"1$", libraryLine,
				`replayed \d+ steps`)
			expect(t, top, atRead+input, 0, "incarnation 2 of n1", `main\.get ?\(`, d.result+"1$")

			writeIn(t, top, "input", "print m.requests\n")
			expect(t, top, atPanic+input, 0, `\tfunc \(m \*machine\) Step`, d.result+"2$")
		})
	}

	t.Run("Ctrl-C", func(t *testing.T) { interruptDebugger(t, top, atWrite+" --debugger gdb") })

	source, err := os.ReadFile(filepath.Join(top, "main.go"))
	if err != nil {
		t.Fatal(err)
	}
	t.Run("a new log line", func(t *testing.T) {
		writeIn(t, top, "main.go", strings.Replace(string(source), "gets++", "gets++\nlog.Println(gets, `gets`)", 1))
		out := expect(t, top, atWrite+" --debugger gdb", 0, `^30\tfunc put\(`, `1 gets$`)
		if strings.Contains(out, "has changed") {
			t.Errorf("the run is not the saved one:\n%s", out)
		}
	})

	t.Run("a changed run", func(t *testing.T) {
		fix := strings.NewReplacer(`"log"`, `"log"; "os"`,
			"w.Write(value)", `value, _ = os.ReadFile("x"); w.Write(value)`,
			"io.ReadAll(r.Body)", `io.ReadAll(r.Body); os.WriteFile("x", value, 0o666)`)
		writeIn(t, top, "main.go", fix.Replace(string(source)))
		expect(t, top, atWrite, 4, "the run has changed, and has no violation")
	})
}

// interruptDebugger runs a command line on a terminal, and checks that gdb outlasts Ctrl-C.
func interruptDebugger(t *testing.T, dir, line string) {
	c := shell(t, dir, "script -qec "+shellWord("exec "+line)+" /dev/null")
	keyboard, err := c.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	pipe, err := c.StdoutPipe()
	if err != nil || c.Start() != nil {
		t.Fatal("cannot start", c, err)
	}

	screen := bufio.NewReader(pipe)
	var shown strings.Builder
	for _, keys := range []string{"\x03", fmt.Sprintln("shell sleep", 1.5*exitGrace.Seconds()), "kill inferiors 1\n",
		"quit\n"} {
		for text := ""; !strings.HasSuffix(text, "(gdb)"); {
			text, err = screen.ReadString(')')
			shown.WriteString(text)
			if err != nil {
				t.Fatalf("no prompt for %q:\n%s", keys, &shown)
			}
		}
		io.WriteString(keyboard, keys)
	}

	io.Copy(&shown, screen)
	if err := c.Wait(); err != nil {
		t.Errorf("%v:\n%s", err, &shown)
	}
}
