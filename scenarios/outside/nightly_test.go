//go:build expensive && nightly

package outside

func init() { printedSeeds = digestSeeds }
