// Package children has tests that start programs.
package children

import "sync/atomic"

// Counter loses an update if two goroutines add at once.
type Counter struct{ n atomic.Int64 }

// Add adds 1, and returns the sum.
func (c *Counter) Add() int64 {
	n := c.n.Load()
	c.n.Store(n + 1)
	return n + 1
}
