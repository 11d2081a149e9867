//go:build expensive && nightly

package mvcc

import "testing"

// TestManyListsAgree repeats the comparisons with the model and the specifications on ten times as many lists.
func TestManyListsAgree(t *testing.T) {
	compareLists(t, 10_000, func(g *generated) error { return history(g, nil, 50) })
	compareLists(t, 10_000, func(g *generated) error { return specified(g, nil, 50) })
	compareLists(t, 10_000, func(g *generated) error { return streamed(g, nil, 50) })
}
