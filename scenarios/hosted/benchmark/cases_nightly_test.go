//go:build expensive && nightly && linux

package main

var _ = TestCasesProveTheHarm

func init() { checksAllVariants = true }
