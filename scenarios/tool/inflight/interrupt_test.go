//go:build unix

package inflight_test

import (
	"os"
	"os/exec"
	"runtime"
	"syscall"
	"testing"

	"schism/scenarios/tool/inflight"
)

// A script that has interrupted a test must see the signal, also if the test would have exited a moment later.
func TestRaiseEndsTheProcessBeforeItReturns(t *testing.T) {
	if os.Getenv("RAISE_CHILD") != "" {
		// The kernel prefers the main thread for a signal, so try to raise it from another one.
		runtime.LockOSThread()
		go func() {
			inflight.Raise(syscall.SIGTERM)
			syscall.Exit(0)
		}()
		select {}
	}
	for range 20 {
		child := exec.Command(os.Args[0], "-test.run=^"+t.Name()+"$")
		child.Env = append(os.Environ(), "RAISE_CHILD=1")
		out, err := child.CombinedOutput()
		if child.ProcessState == nil {
			t.Fatal(err)
		}
		if status := child.ProcessState.Sys().(syscall.WaitStatus); status.Signal() != syscall.SIGTERM {
			t.Fatalf("want SIGTERM, but the child has ended with %v:\n%s", child.ProcessState, out)
		}
	}
}
