//go:build expensive && nightly

package doctest

func init() { nightlyPages = nil }

var _ = TestShellCommandsOfPages
