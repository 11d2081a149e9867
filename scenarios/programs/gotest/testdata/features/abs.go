// Package features has tests that pass, and use the features of the package testing.
package features

func abs(n int) int {
	if n < 0 {
		return -n
	}
	return n
}

func unused() {
	println()
}
