//go:build expensive && nightly

package lesson

func init() { manyPlays = 1000 }

var _ = TestManyPlaysAreDescribedTruly
