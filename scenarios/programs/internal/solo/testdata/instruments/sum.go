// Package instruments is tested under the race detector, and for coverage.
package instruments

func add(sum *int) { *sum++ }

func unused() int {
	n := 1
	return n
}
