//go:build expensive

package lesson

import "testing"

// manyPlays is the number of drawn plays. The build tag nightly raises it.
var manyPlays uint64 = 250

func TestManyPlaysAreDescribedTruly(t *testing.T) { checkPlays(t, manyPlays) }
