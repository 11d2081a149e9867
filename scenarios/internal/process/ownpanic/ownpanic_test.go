package ownpanic

import (
	"strings"
	"testing"
)

// trace returns the output of a process that panics in the first of the functions. A function is in a test file if its
// name contains "Test".
func trace(functions ...string) string {
	text := "a line of the log\npanic: broken\n\ngoroutine 7 [running]:\n"
	for _, f := range functions {
		file := "a.go"
		if strings.Contains(f, "Test") {
			file = "a_test.go"
		}
		text += f + "(0x1)\n\t/src/" + file + ":12 +0x1d\n"
	}
	return text + "\ngoroutine 1 [select]:\nmine.wait()\n\t/src/a.go:3\nschism/scenarios.Hunt()\n\t/src/b.go:4\n"
}

func TestOnlyPanicsWithoutForeignCallsAreOwn(t *testing.T) {
	const run = "schism/scenarios/harness.(*Runner).Run"
	for name, tt := range map[string]struct { // order: the cases are independent
		output string
		want   bool
	}{
		"a default plan":          {trace("schism/nemesis.CrashStorm.func1", run), true},
		"below the user's test":   {trace(run, "simulation.TestSchism", "testing.tRunner"), true},
		"in the standard library": {trace("panic", "slices.Max[...]", run), true},
		"in porcupine":            {trace("github.com/anishathalye/porcupine.check", "created by "+run), true},
		"a stack overflow": {
			strings.Replace(trace(run, run), "panic: broken", "fatal error: stack overflow", 1), true},
		"a judge of the user's":        {trace("simulation.judge", run), false},
		"a module with a similar name": {trace("schismatic.judge", run), false},
		"a bad argument":               {trace("schism/sim/wal.(*Log).Append", "main.(*server).Step", run), false},
		"a goroutine of the user's":    {trace("schism/sim/wal.(*Log).Append", "created by main.start"), false},
		"a built-in system":            {trace("schism/raft.(*Node).accept", run), false},
		"a machine in schism's tests":  {trace("schism/scenarios.TestHunt.func1", run), false},
		"an exit":                      {"an assertion fails\n", false},
		"a line without a trace":       {"panic: as the log says\n", false},
	} {
		if got := InOutput(tt.output); got != tt.want {
			t.Errorf("%s: got %v, want %v", name, got, tt.want)
		}
	}
}
