// Package debugger starts Delve or gdb so that it stops at one event of a run.
//
// A conditional breakpoint would stop the process at each earlier event, which takes minutes in a long run. Instead,
// the process itself calls an empty function just before the event. The debugger runs to that function at full speed,
// and from there to the first line of the user's code.
package debugger

import (
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
)

// RecordingExtension ends the name of a file with all input of a process, on which its program can run alone.
const RecordingExtension = ".steps"

// Debugger is the name of a debugger's command.
type Debugger string

// The supported debuggers.
const (
	Delve Debugger = "dlv"
	GDB   Debugger = "gdb"
)

// Location is a line of a file, under the name that the binary has for that file.
type Location struct {
	File string
	Line int
}

// Target describes a process, and the place at which to stop it.
type Target struct {
	// Args begins with the binary. Env holds further variables. Dir is the working directory, or "".
	Args, Env []string
	Dir       string
	Sources   Sources
	// Steps, if not nil, is the content of a file whose name follows Args.
	Steps []byte

	// Begin is the function that the process calls just before the event. From there it runs until it reaches one of
	// Lines, or calls End after the event. Without Lines, it stays in Begin.
	Begin, End string
	Lines      []Location
	// Exit is a function that keeps a breakpoint, since the process calls it when it panics or exits. It may be "".
	Exit string
}

// Sources locates the files of a binary that was built with -trimpath.
type Sources struct {
	// Library is the folder of the standard library.
	Library string
	// Paths maps the binary's names of modules and of single files to their real paths.
	Paths map[string]string
}

// names returns the keys of s.Paths. Both debuggers take the first rule that matches, so a nested module precedes the
// module around it.
func (s Sources) names() []string {
	names := slices.Sorted(maps.Keys(s.Paths))
	slices.Reverse(names)
	return names
}

// Command returns the command that opens t in the [Debugger] with the given name. It writes its files into the folder
// dir.
func (t Target) Command(name, dir string) (*exec.Cmd, error) {
	d := Debugger(name)
	script := filepath.Join(dir, "commands."+string(d))
	if err := os.WriteFile(script, []byte(d.script(t)), 0o666); err != nil {
		return nil, err
	}

	if t.Steps != nil {
		steps := filepath.Join(dir, "process"+RecordingExtension)
		if err := os.WriteFile(steps, t.Steps, 0o666); err != nil {
			return nil, err
		}
		t.Args = append(slices.Clip(t.Args), steps)
	}

	args := []string{"-quiet", "-x", script, "--args", t.Args[0]}
	if d == Delve {
		args = []string{"exec", "--allow-non-terminal-interactive", "--init", script, t.Args[0], "--"}
	}
	cmd := exec.Command(string(d), append(args, t.Args[1:]...)...)
	cmd.Dir = t.Dir
	cmd.Env = append(cmd.Environ(), t.Env...)
	return cmd, nil
}

// dialect holds the commands of a debugger. Those with arguments are formats.
type dialect struct {
	prepare, start, clear   string
	substitute, findLibrary string
	breakIn, breakAt        string
}

var dialects = map[Debugger]dialect{
	Delve: {
		start:       "continue\n",
		clear:       "clearall\n",
		substitute:  "config substitute-path %q %q\n",
		findLibrary: "config substitute-path \"\" %q\n",
		breakIn:     "break %s\n",
		breakAt:     "break %s:%d\n",
	},
	GDB: {
		// Without pending breakpoints, a line that the compiler has optimized away would end the script. With
		// SIGURG, Go would move a goroutine that has waited at a breakpoint to another thread, where gdb loses it.
		prepare: "set pagination off\nset breakpoint pending on\nset print thread-events off\n" +
			"handle SIGURG nostop noprint nopass\n",
		start:       "run\n",
		clear:       "delete\n",
		substitute:  "set substitute-path %q %q\n",
		findLibrary: "directory %q\n",
		breakIn:     "break '%s'\n",
		breakAt:     "break -source %q -line %d\n",
	},
}

// SourceScript returns the commands with which d finds the sources.
func (d Debugger) SourceScript(s Sources) string {
	var b strings.Builder
	for _, name := range s.names() {
		fmt.Fprintf(&b, dialects[d].substitute, name, s.Paths[name])
	}
	if s.Library != "" {
		fmt.Fprintf(&b, dialects[d].findLibrary, s.Library)
	}
	return b.String()
}

// script returns the commands that take d to the event of t.
func (d Debugger) script(t Target) string {
	words := dialects[d]
	var b strings.Builder
	breakIn := func(function string) {
		if function != "" {
			fmt.Fprintf(&b, words.breakIn, function)
		}
	}

	// Once Delve has the rules for the sources, it no longer accepts the binary's names of files, so it gets them last.
	b.WriteString(words.prepare)
	if d == GDB {
		b.WriteString(d.SourceScript(t.Sources))
	}
	breakIn(t.Begin)
	b.WriteString(words.start + words.clear)

	if len(t.Lines) > 0 {
		for _, l := range t.Lines {
			fmt.Fprintf(&b, words.breakAt, l.File, l.Line)
		}
		breakIn(t.End)
		breakIn(t.Exit)
		b.WriteString("continue\n" + words.clear)
	}

	breakIn(t.Exit)
	if d == Delve {
		b.WriteString(d.SourceScript(t.Sources) + "list\n")
	}
	return b.String()
}
