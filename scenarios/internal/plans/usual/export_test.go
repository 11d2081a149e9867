//go:build expensive

package usual

const MaxSweepFactor = maxSweepFactor

var (
	SweepFactor = sweepFactor
	Weights     = weights
)
