//go:build expensive && nightly

package nemesis_test

func init() { waitingEvery = 1 }

var _ = TestTypingErrorsAreNoticedInFaultsThatWait
