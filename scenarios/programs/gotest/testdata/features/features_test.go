package features

import (
	"context"
	"flag"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

var (
	word    = flag.String("word", "", "a flag of the package")
	started bool
)

func TestMain(m *testing.M) {
	started = true
	os.Exit(m.Run())
}

func TestArguments(t *testing.T) {
	t.Logf("main %v, word %q, short %v, variable %q", started, *word, testing.Short(), os.Getenv("VARIABLE"))
}

func TestFiles(t *testing.T) {
	for name, want := range map[string]string{"testdata/in.txt": "data\n", "fixtures/f.txt": "fixture\n"} {
		if got, err := os.ReadFile(name); string(got) != want {
			t.Errorf("%s: %q, %v", name, got, err)
		}
		os.Remove(name) // from the private copy
	}
	if err := os.WriteFile(filepath.Join(t.TempDir(), "a"), nil, 0o666); err != nil {
		t.Error(err)
	}
}

func TestLoopback(t *testing.T) {
	for _, host := range []string{"localhost", "127.0.1.7"} {
		l, err := net.Listen("tcp", host+":0")
		if err != nil {
			t.Fatal(err)
		}
		go func() {
			c, _ := l.Accept()
			io.WriteString(c, "hello")
			c.Close()
		}()
		c, err := net.Dial("tcp", l.Addr().String())
		if err != nil {
			t.Fatal(err)
		}
		if got, err := io.ReadAll(c); string(got) != "hello" {
			t.Error(got, err)
		}
	}
}

func TestSubtests(t *testing.T) {
	for _, name := range []string{"a", "b"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			time.Sleep(time.Minute)
			t.Log("in", name)
		})
	}
}

func TestBubble(t *testing.T) {
	watchdog := time.After(time.Minute)
	synctest.Test(t, func(t *testing.T) {
		start := time.Now()
		ctx, cancel := context.WithTimeout(t.Context(), time.Hour)
		defer cancel()
		steps := 0
		go func() {
			steps++
			runtime.Gosched()
			steps++
		}()
		if synctest.Wait(); steps != 2 {
			t.Errorf("Wait has returned after %d steps", steps)
		}
		select {
		case <-watchdog:
			t.Error("the clock outside has advanced")
		default:
		}
		if <-ctx.Done(); start.Year() != 2000 || time.Since(start) != time.Hour {
			t.Error(start, time.Since(start))
		}
	})
}

// TestAlone checks what a detector of leaked goroutines would see.
func TestAlone(t *testing.T) {
	b := make([]byte, 1<<16)
	if stacks := string(b[:runtime.Stack(b, true)]); strings.Count("\n"+stacks, "\ngoroutine ") != 2 {
		t.Error(stacks)
	}
}

func TestRandom(t *testing.T) {
	order := make(chan int, 5)
	for i := range map[int]bool{1: true, 2: true, 3: true, 4: true, 5: true} {
		go func() { order <- i }()
	}
	t.Log("drawn:", rand.Uint64(), time.Now().UnixNano(), <-order, <-order, <-order, <-order)
}

func TestSkipped(t *testing.T) { t.Skip("never") }

func FuzzAbs(f *testing.F) {
	f.Add(-1)
	f.Fuzz(func(t *testing.T, n int) { abs(n) })
}

func Example() {
	fmt.Println(abs(1))
	// Output: 1
}
