package usual

const MaxSweepFactor = maxSweepFactor

var (
	SweepFactor = sweepFactor
	Weights     = weights
)
