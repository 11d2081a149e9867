package inflight

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"time"

	"schism/scenarios/tool/wholefile"
)

// Errand is a function that may hang or end its process, and therefore runs in a child.
//
// A function cannot be sent to another process. So the child repeats the start of the program, which makes an equal
// Errand there, and offers it under the same key. The child then calls Do, and exits.
type Errand struct {
	// Do returns the result, or false if there is none.
	Do func() (string, bool)

	mutex sync.Mutex
	// key and args are those of the last offer.
	key  string
	args []string
	// hasRun is set once a child was started. result and err then stay as they are.
	hasRun bool
	result string
	err    error
}

// The files in the directory of an errand's child.
const (
	keyFile    = "key"
	resultFile = "result"
)

// errandTime bounds the real time of a child, including the start of its program. workTime bounds that of Do, which may
// keep a processor busy without ever ending.
const (
	errandTime = 20 * time.Second
	workTime   = 5 * time.Second
)

// errandDir is the directory of this process if it is the child of an errand, or else "".
var errandDir string

// IsOnErrand reports whether this process exists only for an errand. It should then skip all other work.
func IsOnErrand() bool { return errandDir != "" }

// Offer records that this program, if started with args, offers an equal errand under key. In the child that looks for
// that key, Offer does not return.
func (e *Errand) Offer(key string, args []string) {
	if IsOnErrand() {
		e.serve(key)
		return
	}

	e.mutex.Lock()
	defer e.mutex.Unlock()
	e.key = key
	e.args = args
}

// serve calls Do and exits, if the parent has asked for key.
func (e *Errand) serve(key string) {
	wanted, err := os.ReadFile(filepath.Join(errandDir, keyFile))
	if err != nil || string(wanted) != key {
		return
	}
	time.AfterFunc(workTime, func() { os.Exit(1) })
	if result, ok := e.Do(); ok {
		_ = wholefile.Replace(filepath.Join(errandDir, resultFile), []byte(result)) // the parent notices a lack
	}
	os.Exit(1) // the race detector would delay an exit with 0 for a second
}

// Run returns the result of Do. Only its first call after an offer starts a child. The error is errors.ErrUnsupported
// if there was no offer, or if this process may start no other.
func (e *Errand) Run() (string, error) {
	e.mutex.Lock()
	defer e.mutex.Unlock()
	if e.key == "" {
		return "", errors.ErrUnsupported
	}
	if !e.hasRun {
		e.hasRun = true
		e.result, e.err = e.runChild()
	}
	return e.result, e.err
}

func (e *Errand) runChild() (string, error) {
	c, err := newChild(errand, e.args)
	if err != nil {
		return "", err
	}
	defer c.close()
	if err := os.WriteFile(filepath.Join(c.dir, keyFile), []byte(e.key), 0o600); err != nil {
		return "", err
	}

	// The child exits in the middle of a test, so nothing there removes its files.
	c.Env = append(c.Env, "TMPDIR="+c.dir, "SCHISM_ARTIFACTS="+c.dir)
	if err := c.Start(); err != nil {
		return "", err
	}
	limit := time.AfterFunc(errandTime, func() { _ = c.Process.Kill() })
	defer limit.Stop()
	_ = c.Wait() // only the file shows whether Do has returned

	result, err := os.ReadFile(filepath.Join(c.dir, resultFile))
	return string(result), err
}

// testKeys counts the results of ErrandInTest for each test that is running.
var testKeys struct {
	sync.Mutex
	counts map[string]int
}

// ErrandInTest returns the arguments of [Errand.Offer] for an errand with the given name in the test t. A test may
// have several errands with one name, so the key also has their number.
func ErrandInTest(t interface{ Name() string }, name string) (key string, args []string) {
	testKeys.Lock()
	defer testKeys.Unlock()
	if testKeys.counts == nil {
		testKeys.counts = map[string]int{}
	}
	key = t.Name() + " " + name
	testKeys.counts[key]++

	// Under -count, the test begins again, whereas the child runs it once.
	if t, ok := t.(interface{ Cleanup(func()) }); ok {
		counted := key
		t.Cleanup(func() {
			testKeys.Lock()
			defer testKeys.Unlock()
			delete(testKeys.counts, counted)
		})
	}

	// The child would overwrite the profiles of this process.
	args = append(TestArgs(TestPattern(t.Name())), "-test.cpuprofile=", "-test.memprofile=", "-test.blockprofile=",
		"-test.mutexprofile=", "-test.coverprofile=", "-test.trace=", "-test.bench=")
	return fmt.Sprint(key, " ", testKeys.counts[key]), args
}
