// Package forward runs a subcommand in the test TestSchism of a user's module, which holds the user's scenarios.
//
// The installed command builds that test with the module's own version of schism, and starts it with the arguments. A
// test binary is a poor command, however: it must start in its own folder, it prints PASS or FAIL after the output, and
// its exit code is 0 or 1. So the command also sends a [Request] in a variable. The library in the test then works in
// the caller's folder, keeps the text of package testing out of the output, and writes its exit code to a file.
//
// The two sides may be of different releases. The variable and the fields of the request therefore keep their meaning
// for ever, and a new field must be optional.
//
// In a [Clone] of schism itself, the package passes the subcommand to a new build of the command instead.
package forward

import (
	"encoding/json"
	"fmt"
	"os"
	"strconv"
	"sync"
	"testing"
	"time"
)

// variable holds the request as JSON. A test binary that lacks this text has a library that knows no requests.
const variable = "SCHISM_INTERNAL_FORWARD"

// Request describes a call of the installed command.
type Request struct {
	// Dir is the absolute path of the caller's folder.
	Dir string
	// Start begins the commands that the test prints. It names the test, as in "schism --in ./simulation".
	Start string
	// Short, if not "", is a shorter beginning that finds the test by the name of a scenario, as in "schism". It does
	// not work for a name that is also built in. After Short, the word All stands for all scenarios of the test.
	Short, All string
	// Binary is the test's file. Other tests that inherit the variable ignore the request.
	Binary string
	// Status is a file that the test creates when it begins the subcommand, and to which it writes the exit code.
	Status string
}

// Received is the request that this process has received, or nil.
var Received *Request

// realStdout is the standard output of a process with a request.
var realStdout = os.Stdout

// init must run before package testing takes os.Stdout for its messages. Those, and all that the test prints while it
// sets up its scenarios, go to standard error, where they do not spoil JSON.
func init() {
	var r Request
	if !testing.Testing() || json.Unmarshal([]byte(os.Getenv(variable)), &r) != nil || r.Binary != os.Args[0] {
		return
	}
	Received = &r
	os.Stdout = os.Stderr
}

// Serve calls run in the caller's folder and with the real standard output, and reports its exit code to the caller.
func (r *Request) Serve(run func() int) error {
	testDir, err := os.Getwd()
	if err != nil {
		return err
	}
	// This file takes the word PASS at the end of the test.
	discard, err := os.OpenFile(os.DevNull, os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	if err := os.WriteFile(r.Status, nil, 0o666); err != nil {
		return err
	}
	if err := os.Chdir(r.Dir); err != nil {
		return err
	}
	// The goroutine has ended before the test does, so that a check for leaked goroutines passes.
	done := make(chan struct{})
	var watcher sync.WaitGroup
	watcher.Go(func() { exitWithParent(done) })
	defer watcher.Wait()
	defer close(done)
	os.Stdout = realStdout
	code := run()
	os.Stdout = discard
	if err := os.WriteFile(r.Status, []byte(strconv.Itoa(code)), 0o666); err != nil {
		// The disk may have filled up. A failed test would exit with 1, which the caller would take for a violation.
		fmt.Fprintln(os.Stderr, "schism:", err)
		os.Exit(code)
	}
	return os.Chdir(testDir) // for the cleanups of the test
}

// parent is the process that has started this one.
var parent = os.Getppid()

// exitWithParent ends this process if its parent ends before done is closed. The installed command passes signals on,
// but it cannot pass on SIGKILL, and a hunt would go on for hours. On Unix, an orphan gets a new parent.
func exitWithParent(done <-chan struct{}) {
	for os.Getppid() == parent {
		select {
		case <-done:
			return
		case <-time.After(time.Second):
		}
	}
	os.Exit(1)
}
