package build

import (
	"fmt"
	"os"
	"strings"
	"sync"
)

// preventCachedResult keeps the go command from caching the result of this process, if that is a test.
//
// The go command repeats a cached result as long as the files that the test has opened in its own module are unchanged.
// It knows nothing of the source of a program that the test builds. So after a bug has come back into the server, it
// would print "ok (cached)".
//
// Package testing lists the opened files in a log, and the go command caches no result if that log is empty. The
// function therefore makes the name of the log a link to the null device. Unlike removing the file, that also works
// before package testing creates it, for a program that is built in TestMain. For the same reason, the name comes from
// the arguments and not from package flag. Go documents none of this, so TestBuildPreventsACachedResult checks it.
var preventCachedResult = sync.OnceValue(func() error {
	for _, arg := range os.Args[1:] {
		log, _ := strings.CutPrefix(arg, "-test.testlogfile=")
		if log == arg || log == "" {
			continue
		}
		if info, err := os.Lstat(log); err == nil && !info.Mode().IsRegular() {
			continue // it keeps nothing already
		}
		_ = os.Remove(log) // it may not exist yet
		if err := os.Symlink(os.DevNull, log); err != nil {
			return fmt.Errorf("the go command might cache the result of this test; pass -count=1: %w", err)
		}
	}
	return nil
})
