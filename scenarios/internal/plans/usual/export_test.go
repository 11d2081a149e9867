//go:build expensive || race

package usual

const MaxSweepFactor = maxSweepFactor

var (
	SweepFactor = sweepFactor
	Weights     = weights
)
