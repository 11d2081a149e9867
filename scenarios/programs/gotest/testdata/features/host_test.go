package features

import (
	"io"
	"net"
	"os"
	"os/signal"
	"path/filepath"
	"reflect"
	"runtime"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"
)

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func TestHost(t *testing.T) {
	t.Run("deadline", func(t *testing.T) {
		if deadline, _ := t.Deadline(); time.Until(deadline).Round(time.Minute) != 10*time.Minute {
			t.Error(deadline)
		}
	})
	t.Run("zone", func(t *testing.T) {
		zone, err := time.LoadLocation("Asia/Kolkata")
		check(t, err)
		if _, offset := time.Unix(1e9, 0).In(zone).Zone(); offset != 19800 {
			t.Error(offset)
		}
	})
	t.Run("sources", testSources)
	t.Run("window", testWindow)
	t.Run("stacks", testStacks)
}

func testSources(t *testing.T) {
	_, source, _, _ := runtime.Caller(0)
	pc := reflect.ValueOf(rapid.Check).Pointer()
	dependency, _ := runtime.FuncForPC(pc).FileLine(pc)
	for _, name := range []string{source, dependency, "../racy/racy_test.go", "../../../../../go.mod"} {
		if content, err := os.ReadFile(name); len(content) == 0 {
			t.Error(name, err)
		}
	}
	if !filepath.IsAbs(source) {
		t.Error(source)
	}
	// The entries and the data exist before they are first read.
	if err := os.Remove("../cgo"); err == nil {
		t.Error("a full directory was removed")
	}
	check(t, os.Truncate("abs.go", 2))
	if content, _ := os.ReadFile("abs.go"); string(content) != "//" {
		t.Errorf("%q", content)
	}
}

func testWindow(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	check(t, err)
	client, err := net.Dial("tcp", l.Addr().String())
	check(t, err)
	server, err := l.Accept()
	check(t, err)
	data := make([]byte, 1<<20)
	_, err = client.Write(data)
	check(t, err)
	_, err = io.ReadFull(server, data)
	check(t, err)
}

// testStacks looks at the functions on top of the stacks, by which detectors of leaks recognize goroutines.
func testStacks(t *testing.T) {
	signal.Notify(make(chan os.Signal, 1), os.Interrupt)
	l, err := net.Listen("tcp", "127.0.0.1:0")
	check(t, err)
	go l.Accept()
	time.Sleep(10 * time.Second)
	b := make([]byte, 1<<16)
	stacks := string(b[:runtime.Stack(b, true)])
	for _, want := range []string{"]:\nos/signal.signal_recv(", "[IO wait]:\ninternal/poll.runtime_pollWait("} {
		if !strings.Contains(stacks, want) || strings.Contains(stacks, "internal/schism") {
			t.Errorf("want %q, and no frame of the kernel:\n%s", want, stacks)
		}
	}
}
