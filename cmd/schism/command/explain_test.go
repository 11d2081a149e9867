package command

import (
	"bytes"
	"runtime"
	"strings"
	"testing"
)

// TestExplainInterrupted: the parts that were found before an interrupt are printed.
func TestExplainInterrupted(t *testing.T) {
	if runtime.GOOS == "windows" || runtime.GOOS == "js" {
		t.Skip("processes cannot interrupt themselves here")
	}
	surviveInterrupts()
	var stdout, stderr bytes.Buffer
	done := make(chan int)
	go func() {
		done <- schism.run([]string{"explain", "raft/kv/canary", "--runs", "1000000"}, &stdout, &stderr)
	}()
	if code := interruptUntil(t, done); code != int(exitInterrupted) {
		t.Errorf("exit code %d, want %d", code, exitInterrupted)
	}
	if !strings.Contains(stdout.String(), "What led to it\n") || stderr.Len() > 0 {
		t.Errorf("got %q and on stderr %q", &stdout, &stderr)
	}
}
