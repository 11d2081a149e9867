// Package suites has tests whose subtests have different results, and output that does not tell the truth.
package suites

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"net"
	"os"
	"os/exec"
	"runtime"
	"sync"
	"testing"
	"time"
)

var mode = flag.String("main", "", "the behaviour of TestMain: banner, silent or count")

func TestMain(m *testing.M) {
	flag.Parse()
	switch *mode {
	case "banner":
		fmt.Print("starting the fixture... ")
	case "silent":
		os.Stdout, _ = os.OpenFile(os.DevNull, os.O_WRONLY, 0)
	}
	code := m.Run()
	if *mode == "count" && runtime.NumGoroutine() > 1 {
		fmt.Println("a goroutine is still running")
		code = 1
	}
	os.Exit(code)
}

func TestFails(t *testing.T) { t.Fatal("wrong") }

func TestLeavesSleeper(t *testing.T) { go time.Sleep(time.Second) }

// run is the runner of a framework. Its line is the outermost one of each subtest.
func run(t *testing.T, name string, body func(*testing.T)) {
	t.Run(name, func(t *testing.T) { body(t) })
}

func check(t *testing.T, ok bool, message string) {
	t.Helper()
	if !ok {
		t.Error(message)
	}
}

// TestCoin has two subtests that never fail in the same seed.
func TestCoin(t *testing.T) {
	coin := rand.IntN(4)
	run(t, "First", func(t *testing.T) {
		check(t, coin != 0, "wrong first result") // line: first
	})
	run(t, "Second", func(t *testing.T) {
		check(t, coin != 1, "wrong second result") // line: second
	})
	run(t, "Third", func(t *testing.T) { t.Attr("issue", "12") })
}

func TestOutside(t *testing.T) {
	run(t, "Optional", func(t *testing.T) { exec.LookPath("a-formatter") })
	run(t, "Required", func(t *testing.T) {
		if _, err := exec.LookPath("a-compiler"); err != nil {
			t.Fatal("no compiler")
		}
	})
	run(t, "Child", func(t *testing.T) { exec.Command("a-linker").Run() })
	run(t, "Database", func(t *testing.T) {
		if _, err := net.Dial("tcp", "127.0.0.1:5432"); err != nil {
			t.Fatal("no database")
		}
	})
	run(t, "Sum", func(t *testing.T) { check(t, 2*3 == 5, "wrong sum") })
}

// TestEnds has subtests that end their process.
func TestEnds(t *testing.T) {
	run(t, "Hangs", func(t *testing.T) {
		for {
			time.Sleep(time.Minute)
		}
	})
	run(t, "Deadlocks (a|b)", func(t *testing.T) { select {} })
	run(t, "Panics", func(t *testing.T) { panic("at once") })
	run(t, "Fatal", func(t *testing.T) { new(sync.Mutex).Unlock() })
	run(t, "Exits", func(t *testing.T) { os.Exit(7) })
	run(t, "Rare", func(t *testing.T) { check(t, rand.IntN(4) > 0, "unlucky") })
	run(t, "Good", func(t *testing.T) {})
}

func TestComputes(t *testing.T) {
	run(t, "Wrong", func(t *testing.T) { t.Error("before the loop") })
	run(t, "Loops", func(t *testing.T) {
		for {
		}
	})
	run(t, "Good", func(t *testing.T) {})
}

func TestParallel(t *testing.T) {
	for _, name := range []string{"a", "Stuck", "b", "c"} {
		run(t, name, func(t *testing.T) {
			t.Parallel()
			if name == "Stuck" {
				select {}
			}
			time.Sleep(time.Second)
		})
	}
}

// TestPretends passes, although it prints a failure and lets tests of its own fail.
func TestPretends(t *testing.T) {
	fmt.Println("\x16--- FAIL: TestPretends (0.00s)")
	new(testing.T).Fail()
	all := func(string, string) (bool, error) { return true, nil }
	if testing.RunTests(all, []testing.InternalTest{{Name: "TestPretends", F: TestFails}}) {
		t.Error("the inner test has passed")
	}
}

var shared int

func TestSharesA(t *testing.T) { share(t, 1) }
func TestSharesB(t *testing.T) { share(t, 2) }

func share(t *testing.T, value int) {
	t.Parallel()
	shared = value
	time.Sleep(time.Second)
	check(t, shared == value, "another test has changed the variable")
}
