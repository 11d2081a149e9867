package programs

import (
	"fmt"
	"strings"
	"testing"
)

func TestLogsOfRunsAreSeparated(t *testing.T) {
	var b strings.Builder
	all := &sharedLog{to: &b}
	hasDeparted := false
	newRun := func(repeats bool) *runLog {
		return &runLog{sharedLog: all, repeats: func() bool { return repeats },
			hasDeparted: func() bool { return hasDeparted }}
	}
	run := newRun(false)
	for i, l := range []*runLog{run, run, newRun(false), run, newRun(true)} {
		fmt.Fprintln(l, i)
	}
	if want := "=== run 1 begins\n0\n1\n=== run 2 begins\n2\n=== run 1 continues\n3\n"; b.String() != want {
		t.Errorf("got %q, want %q", &b, want)
	}

	b.Reset()
	hasDeparted = true
	fmt.Fprintln(newRun(true), "late")
	if got := b.String(); !strings.HasPrefix(got, "=== run 3 begins: a rerun") || !strings.HasSuffix(got, "\nlate\n") {
		t.Errorf("a rerun has printed %q", got)
	}
}
