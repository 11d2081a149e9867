package promise

import "schism/scenarios/internal/faults/classify"

// Class is the step on the ladder of faults up to which a promise holds.
type Class = classify.Class

// The classes, from the mildest to the harshest.
const (
	NoFaults    = classify.NoFaults
	Network     = classify.Network
	Pauses      = classify.Pauses
	Crashes     = classify.Crashes
	PowerLosses = classify.PowerLosses
	DiskErrors  = classify.DiskErrors
)
