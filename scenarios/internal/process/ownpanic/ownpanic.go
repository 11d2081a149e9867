// Package ownpanic distinguishes a panic of schism's own code from one of the system under test. The first is an error
// of schism, and leaves its run without a verdict. The second is a violation.
//
// A panic is schism's own if the harness has called no other code on the way to it. So a machine that passes a bad
// argument to package wal has caused that panic itself, and so has a judge of the user's that panics in a library.
package ownpanic

import (
	"runtime/debug"
	"slices"
	"strings"
)

// InStep reports whether the current goroutine, which is panicking in the step of a machine, has run only schism's own
// code since the step began. It must be called during the panic, by a deferred function.
func InStep() bool {
	step, _, _ := strings.Cut(string(debug.Stack()), "\nschism/sim.(*World).step(")
	return isOwn(callsOf(step))
}

// InOutput reports whether the output of a process ends with a panic or a stack overflow of schism's own code.
func InOutput(output string) bool {
	for _, message := range []string{"\npanic: ", "\nfatal error: stack overflow"} {
		if i := strings.LastIndex("\n"+output, message); i >= 0 {
			_, stack, _ := strings.Cut(output[i:], "\ngoroutine ")
			stack, _, _ = strings.Cut(stack, "\n\n")
			return isOwn(callsOf(stack))
		}
	}
	return false
}

// call is one frame of a stack.
type call struct {
	// function begins with the import path, as in "schism/nemesis.CrashStorm.func1(...)".
	function string
	isInTest bool
}

// callsOf parses the trace of one goroutine, which lists the innermost call first. The line of each function is
// followed by an indented line with its file.
func callsOf(stack string) (calls []call) {
	function := ""
	for line := range strings.Lines(stack) {
		if strings.HasPrefix(line, "\t") {
			calls = append(calls, call{function, strings.Contains(line, "_test.go:")})
		}
		function = strings.TrimPrefix(line, "created by ")
	}
	return calls
}

// isOwn reports whether all calls that the harness has made are of schism or of the standard library. The calls outside
// the harness do not count, since every hunt begins in a test or a main function of the user's.
func isOwn(calls []call) bool {
	for i, c := range slices.Backward(calls) {
		if c.isSchism() && c.isIn("schism/scenarios", "schism/cmd") {
			return !slices.ContainsFunc(calls[:i], func(c call) bool { return !c.isSchism() && !c.isLibrary() })
		}
	}
	return false
}

// systems lists the packages of schism that are systems under test, and no part of the harness.
var systems = []string{"schism/raft", "schism/zab", "schism/scenarios/internal/builtin", "schism/scenarios/hosted",
	"schism/scenarios/examples", "schism/scenarios/tool/lesson/internal/cluster"}

func (c call) isSchism() bool { return c.isIn("schism") && !c.isIn(systems...) && !c.isInTest }

// libraries lists the packages that the harness calls. A trace does not mark the standard library, and the path of a
// user's module may lack a dot too.
var libraries = strings.Fields(`bufio bytes cmp compress container context crypto encoding errors fmt hash internal io
	iter maps math net os path reflect regexp runtime slices sort strconv strings sync syscall text time unicode
	github.com/anishathalye/porcupine github.com/spf13 golang.org/x/exp`)

func (c call) isLibrary() bool {
	return strings.HasPrefix(c.function, "panic(") || c.isIn(libraries...)
}

// isIn reports whether the function belongs to one of the packages, or to a package below it.
func (c call) isIn(packages ...string) bool {
	return slices.ContainsFunc(packages, func(path string) bool {
		return strings.HasPrefix(c.function, path+".") || strings.HasPrefix(c.function, path+"/")
	})
}
