package testconfig

import (
	"fmt"
	"os"
	"sync"
	"testing"
)

// onlyCases has a key for each test in which a case has failed. Its value is true if the test's own code has not.
var onlyCases sync.Map

// FailCase fails the subtest of a case with a message, but only after the function of its parent has returned. So the
// parent's own steps run as if the case had passed: rapid, for example, refuses a test that has already failed.
//
// The subtest is parallel for that purpose. If a cleanup of its parent then ends the goroutine, as Skip and Fatal do,
// package testing still exits with 1, but prints the log of the parent only with -v. So the name of the subtest
// also goes to standard error.
func FailCase(parent, subtest *testing.T, message string) {
	subtest.Helper()
	if !testing.Verbose() {
		fmt.Fprintf(os.Stderr, "schism: %s fails; if no report follows, add -v\n", subtest.Name())
	}
	subtest.Parallel()
	onlyCases.LoadOrStore(parent, !parent.Failed())
	subtest.Error(message)
}

// HasFailed reports whether t has failed by anything but [FailCase].
func HasFailed(t testing.TB) bool {
	if isOnlyByCases, hasFailedCase := onlyCases.Load(t); hasFailedCase {
		return !isOnlyByCases.(bool)
	}
	return t.Failed()
}
