package result

import (
	"math/bits"

	"schism/nemesis"
	"schism/scenarios/internal/faults/classify"
	"schism/sim/printable"
)

// Faults is a set of kinds of fault. The kinds are coarse, since one bug must not become several findings merely
// because one run has reached it by a partition, and another one by lost messages.
type Faults uint16

// The kinds of fault, from the most to the least specific. The farm stores their values.
const (
	damage      = Faults(classify.Damage)
	diskError   = Faults(classify.DiskError)
	clock       = Faults(classify.WrongClock)
	provocation = Faults(classify.Provocation)
	duplicates  = Faults(classify.Duplicates)
	PowerLoss   = Faults(classify.PowerLoss)
	Crash       = Faults(classify.Crash)
	network     = Faults(classify.NetworkFault)
	delay       = Faults(classify.Delay)
	// Interruption is a switch or a delay of a goroutine. It is no fault of the schedule, and nearly every run has
	// some. So it counts only for a shrunk run that needs nothing else.
	Interruption = delay << 1
)

// timing holds the kinds that only decide when a message arrives, or whether it does. They can mostly replace each
// other.
const timing = network | delay

// faultNames lists the kinds in the order of the constants.
var faultNames = []struct {
	kind Faults
	name string
}{
	{damage, "a damaged disk"},
	{diskError, "a disk error"},
	{clock, "a wrong clock"},
	{provocation, "a provoked action"},
	{duplicates, "duplicate messages"},
	{PowerLoss, "a power loss"},
	{Crash, "a crash"},
	{network, "a network fault"},
	{delay, "a delay"},
	{Interruption, "an interruption of a goroutine"},
}

// FaultsOf returns all kinds to which faults that take t belong. A power loss, for example, is also a crash.
func FaultsOf(t nemesis.Takes) Faults { return Faults(classify.KindsOf(t)) }

// RemoveFrom returns a schedule without the faults of the kinds in f; see [classify.Kinds.RemoveFrom].
func (f Faults) RemoveFrom(s nemesis.Schedule) nemesis.Schedule {
	return classify.Kinds(f).RemoveFrom(s)
}

// MostSpecific returns the first kind in f, or 0 if there is none.
func (f Faults) MostSpecific() Faults { return f & -f }

func (f Faults) count() int { return bits.OnesCount16(uint16(f)) }

// names returns the names of the kinds in f.
func (f Faults) names() []string {
	names := []string{}
	for _, row := range faultNames {
		if f&row.kind != 0 {
			names = append(names, row.name)
		}
	}
	return names
}

// String returns "no fault", or the kinds as a list: "a power loss and a delay".
func (f Faults) String() string {
	if f == 0 {
		return "no fault"
	}
	return printable.List(f.names())
}
