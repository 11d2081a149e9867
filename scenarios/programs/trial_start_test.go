package programs

import (
	"strings"
	"testing"
)

func TestTrialShowsWholeLinesAndNoStacks(t *testing.T) {
	const start = "0.000000s    --- starts\n0.000000s    goroutine 1 is ready:\n0.100000s    "
	const stack = "runtime.throw({0x1, 0x80?})\n\tpanic.go:1 +0x48\n"
	for _, tt := range []struct{ name, log, want string }{
		{"an exit", "bye\n0.100000s    --- ends: exit\n0.600000s    again\n", "|bye"},
		{"a stack first", "goroutine 7 [running]:\n" + stack, ""},
		{"a signal", "SIGQUIT: quit\nPC=0x1 m=0\n\ngoroutine 0 gp=0x1 [idle]:\n" + stack, "|SIGQUIT: quit|PC=0x1 m=0"},
		{"the runtime's stack", "runtime: too deep\nfatal error: stack overflow\n\nruntime stack:\n" + stack,
			"|runtime: too deep|fatal error: stack overflow"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			if got := strings.Join(outputLines(start+tt.log), "|"); got != "goroutine 1 is ready:"+tt.want {
				t.Errorf("got %q", got)
			}
		})
	}
}
