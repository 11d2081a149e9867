// Package testcache keeps the go command from printing "ok (cached)" for a test whose inputs have changed.
//
// The go command repeats a cached result as long as the files that the test has opened in its own module are unchanged.
// It knows nothing of a case outside that module, or of the source of a program that the test builds.
package testcache

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"

	"schism/scenarios/internal/process/checkout"
)

// DependOn calls [Prevent] if a file or a directory lies outside the module of the test.
func DependOn(name string) error {
	path, err := filepath.Abs(name)
	if err == nil {
		path, err = filepath.Rel(module(), path)
	}
	if err == nil && filepath.IsLocal(path) {
		return nil
	}
	return Prevent()
}

// module returns the root of the module in which this process has started, or "".
var module = sync.OnceValue(func() string {
	for dir := checkout.StartDir(); dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		if _, err := os.Stat(filepath.Join(dir, "go.mod")); err == nil {
			return dir
		}
	}
	return ""
})

// Prevent keeps the go command from caching the result of this process, if that is a test.
//
// Package testing lists the opened files in a log, and the go command caches no result if that log is empty. The
// function therefore makes the name of the log a link to the null device. Unlike removing the file, that also works
// before package testing creates it, for a program that is built in TestMain. For the same reason, the name comes from
// the arguments and not from package flag. Go documents none of this, so TestBuildPreventsACachedResult checks it.
var Prevent = sync.OnceValue(func() error {
	for _, arg := range os.Args[1:] {
		log, _ := strings.CutPrefix(arg, "-test.testlogfile=")
		if log == arg || log == "" {
			continue
		}
		if info, err := os.Lstat(log); err == nil && !info.Mode().IsRegular() {
			continue // it keeps nothing already
		}
		_ = os.Remove(log) // it may not exist yet
		err := os.Symlink(os.DevNull, log)
		// Windows cannot remove the open log. The go command also rejects one that ends in zeros instead of a newline.
		const longerThanAnyLog = 16 << 20
		if err != nil && os.Truncate(log, longerThanAnyLog) != nil {
			return fmt.Errorf("the go command might cache the result of this test; pass -count=1: %w", err)
		}
	}
	return nil
})
