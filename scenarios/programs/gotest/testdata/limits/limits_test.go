// Package limits has tests that cannot pass in a simulated process.
package limits

import (
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"runtime"
	"runtime/debug"
	"runtime/trace"
	"testing"
	"testing/synctest"
	"time"
	_ "unsafe"
)

func TestChild(t *testing.T) { exec.Command("git").Run() }

func TestProgram(t *testing.T) {
	if _, err := exec.LookPath("git"); err != nil {
		t.Skip(err)
	}
}

func TestProgramInSubtest(t *testing.T) { t.Run("sub", TestProgram) }

// TestOptional passes without the program that it looks for.
func TestOptional(t *testing.T) { exec.LookPath("git") }

func TestName(t *testing.T) {
	if _, err := net.LookupHost("host.example"); err != nil {
		t.Fatal(err)
	}
}

func TestHost(t *testing.T) {
	if _, err := net.Dial("tcp", "192.0.2.1:80"); err != nil {
		t.Fatal(err)
	}
}

func TestFinalizer(t *testing.T) {
	done := make(chan bool)
	runtime.AddCleanup(new([64]byte), func(bool) { close(done) }, true)
	for range 1000 {
		runtime.GC()
		select {
		case <-done:
			return
		case <-time.After(10 * time.Millisecond):
		}
	}
	t.Error("no cleanup")
}

func TestTrace(t *testing.T) {
	trace.Start(io.Discard)
	time.Sleep(time.Millisecond)
	trace.Stop()
}

var sink []byte

func allocations() float64 { return testing.AllocsPerRun(1, func() { sink = make([]byte, 100) }) }

func TestFewAllocations(t *testing.T) {
	if allocations() > 1 {
		t.Error("too many")
	}
}

func TestNoAllocations(t *testing.T) {
	if allocations() > 0 {
		t.Error("it allocates")
	}
}

func TestOneAllocation(t *testing.T) {
	if allocations() != 1 {
		t.Error("not one")
	}
}

// TestRealProcess passes only outside the simulation, and nothing reveals why.
func TestRealProcess(t *testing.T) {
	if os.Getppid() == 0 {
		t.Error("no parent")
	}
}

// TestRealFile removes the file that a variable names.
func TestRealFile(t *testing.T) {
	if err := os.Remove(os.Getenv("FILE")); err != nil {
		t.Error(err)
	}
}

func TestBroken(t *testing.T) {
	t.Run("good", func(t *testing.T) { t.Log("hidden") })
	t.Run("bad", func(t *testing.T) {
		fmt.Print("printed")
		t.Error("always")
	})
}

func TestPanic(t *testing.T) {
	t.Run("sub", func(t *testing.T) {
		var m map[int]int
		m[0]++
	})
}

func TestBubbleLeak(t *testing.T) {
	synctest.Test(t, func(t *testing.T) { go func() { select {} }() })
}

func TestForever(t *testing.T) {
	for {
		time.Sleep(time.Second)
	}
}

func TestComputes(t *testing.T) {
	for {
	}
}

// TestComputesWithPauses has no step that is long by itself.
func TestComputesWithPauses(t *testing.T) {
	for range 3000 {
		for range 10_000_000 {
		}
		time.Sleep(time.Millisecond)
	}
}

func Example() {
	fmt.Println("this")
	// Output: that
}

//go:linkname cputicks runtime.cputicks
func cputicks() int64

// TestPrintsCycles passes, but reads the real processor's counter.
func TestPrintsCycles(t *testing.T) { t.Log("cycles", cputicks()) }

func TestPrintsStack(t *testing.T) { t.Logf("%s", debug.Stack()) }
