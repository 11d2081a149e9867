package inflight

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"runtime/debug"

	"schism/scenarios/internal/observe/stall"
	"schism/sim/printable"
)

// Try calls work, which r names, on a goroutine of its own. It returns an error if work panics, ends that goroutine, or
// does not call pulse within the limit of SCHISM_HANG. In the last case, the goroutine stays behind.
//
// The error ends with advice. So does the report on the end of the process, also if that comes later: work may have
// left an object behind whose next use is fatal.
func Try(r Run, advice string, work func(pulse func())) error {
	limit, err := hangLimit()
	if err != nil {
		return err
	}
	c := startWatcher()
	record.Lock()
	if c != nil && record.advice != advice {
		recordCrashes(c.dir, advice)
	}
	record.advice = advice
	record.Unlock()

	failures := make(chan string, 2) // the watch and the goroutine send at most once each
	watch := stall.StartWith(limit, func() {
		failures <- fmt.Sprintf("it made no progress for %v of real time; SCHISM_HANG sets this limit", limit)
	})
	defer watch.Stop()

	r.IsTrial = true
	Do(r, func() {
		go func() {
			failure := "its goroutine has ended early"
			defer func() {
				if cause := recover(); cause != nil {
					failure = printable.Line(cause)
				}
				failures <- failure
			}()
			work(watch.Pulse)
			failure = ""
		}()
		if failure := <-failures; failure != "" {
			err = fmt.Errorf("%v has no verdict: %s\n%s", r, failure, advice)
		}
	})
	return err
}

// recordCrashes lets the watcher with the record in dir give advice after a crash outside any run, as in a cleanup of
// the test. The watcher cannot see the exit code, so it needs Go's copy of the traceback to tell a crash from an exit.
func recordCrashes(dir, advice string) {
	f, err := os.Create(filepath.Join(dir, crashFile))
	if err != nil {
		return
	}
	defer f.Close()

	// Without these two, a crash still fails the test.
	_ = appendLine(dir, adviceFile, advice)
	_ = debug.SetCrashOutput(f, debug.CrashOptions{})
}

// adviceAfterCrash returns the advice of the latest trial in the record in dir if a fatal error has ended the process,
// and otherwise "". Go does not copy the message of such an error, so the traceback comes first, whereas the output for
// a panic or a signal begins with its cause.
func adviceAfterCrash(dir string) string {
	crash, _ := os.ReadFile(filepath.Join(dir, crashFile)) // without a trial, there is none
	advice := readLines[string](dir, adviceFile)
	if len(advice) == 0 || !bytes.HasPrefix(bytes.TrimSpace(crash), []byte("goroutine ")) {
		return ""
	}
	return advice[len(advice)-1]
}
