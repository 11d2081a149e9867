package testconfig

import (
	"flag"
	"fmt"
	"os"
	"path"
	"runtime"
	"runtime/debug"
	"strconv"
	"strings"
	"time"
)

// CallingPackage returns the import path of the package under test. Without build information, that is taken to be the
// package that has called the caller.
func CallingPackage() string {
	if info, ok := debug.ReadBuildInfo(); ok && info.Path != "" {
		return strings.TrimSuffix(info.Path, ".test")
	}
	var pcs [8]uintptr
	frames := runtime.CallersFrames(pcs[:runtime.Callers(3, pcs[:])])
	f, _ := frames.Next()
	dir, name := path.Split(f.Function)
	name, _, _ = strings.Cut(name, ".")
	return dir + strings.TrimSuffix(name, "_test")
}

// started is shortly before the start of the tests.
var started = time.Now()

// Deadline returns the time at which go test ends the process, false if there is none. A *testing.F has no method for
// it, although the timeout applies to its seed corpus.
func Deadline(t any) (time.Time, bool) {
	if t, ok := t.(interface{ Deadline() (time.Time, bool) }); ok {
		return t.Deadline()
	}
	timeout, fuzz := flag.Lookup("test.timeout"), flag.Lookup("test.fuzz")
	if timeout == nil || fuzz == nil || fuzz.Value.String() != "" {
		return time.Time{}, false
	}
	d, _ := time.ParseDuration(timeout.Value.String())
	return started.Add(d), d > 0
}

// Switch returns the value of a variable that is 1 or 0.
func Switch(name string) (bool, error) {
	value := os.Getenv(name)
	on, err := strconv.ParseBool(value)
	if err != nil && value != "" {
		return false, fmt.Errorf("%s=%q: want 1 or 0", name, value)
	}
	return on, nil
}
