package result

import (
	"math/bits"
	"strings"

	"schism/nemesis"
)

// Faults is a set of kinds of fault. The kinds are coarse, since one bug must not become several findings merely
// because one run has reached it by a partition, and another one by lost messages.
type Faults uint16

// The kinds of fault, from the most to the least specific. The farm stores their values.
const (
	damage Faults = 1 << iota
	diskError
	clock
	provocation
	duplicates
	powerLoss
	crash
	network
	delay
	// Interruption is a switch or a delay of a goroutine. It is no fault of the schedule, and nearly every run has
	// some. So it counts only for a shrunk run that needs nothing else.
	Interruption
)

// timing holds the kinds that only decide when a message arrives, or whether it does. They can mostly replace each
// other.
const timing = network | delay

// faultKinds has a row for each kind, in the order of the constants.
var faultKinds = [...]struct {
	takes nemesis.Takes
	name  string
}{
	{nemesis.TakesDurable, "a damaged disk"},
	{nemesis.TakesDiskSuccess, "a disk error"},
	{nemesis.TakesWall | nemesis.TakesRate | nemesis.TakesRunning, "a wrong clock"},
	{nemesis.TakesCause, "a provoked action"},
	{nemesis.TakesOnce, "duplicate messages"},
	{nemesis.TakesUnsynced, "a power loss"},
	{nemesis.TakesProcesses | nemesis.TakesSteps, "a crash"},
	{nemesis.TakesDelivery | nemesis.TakesStreams, "a network fault"},
	{nemesis.TakesLatency | nemesis.TakesOrder | nemesis.TakesSpeed | nemesis.TakesDiskSpeed, "a delay"},
	{0, "an interruption of a goroutine"},
}

// FaultsOf returns all kinds to which faults that take t belong. A power loss, for example, is also a crash.
func FaultsOf(t nemesis.Takes) (all Faults) {
	for i, kind := range faultKinds {
		if t&kind.takes != 0 {
			all |= 1 << i
		}
	}
	return all
}

// RemoveFrom returns a schedule without the faults of the kinds in f. A power loss becomes a plain crash, unless f has
// crashes too, so that the run stays as near to the original as possible.
func (f Faults) RemoveFrom(s nemesis.Schedule) (rest nemesis.Schedule) {
	for _, e := range s {
		if f&powerLoss != 0 {
			e.Do = withPower(e.Do)
		}
		if FaultsOf(e.Do.Takes())&f == 0 {
			rest = append(rest, e)
		}
	}
	return rest
}

// withPower returns a crash that loses no writes in place of one that does. It returns other faults as they are.
func withPower(fault nemesis.Fault) nemesis.Fault {
	switch f := fault.(type) {
	case nemesis.Before:
		return nemesis.Before{At: f.At, Do: withPower(f.Do)}
	case nemesis.Crash:
		return nemesis.Crash{Target: f.Target}
	case nemesis.CrashMidway:
		return nemesis.CrashMidway{Target: f.Target}
	case nemesis.CrashForever:
		return nemesis.CrashForever{Target: f.Target}
	}
	return fault
}

// MostSpecific returns the first kind in f, or 0 if there is none.
func (f Faults) MostSpecific() Faults { return f & -f }

func (f Faults) count() int { return bits.OnesCount16(uint16(f)) }

// names returns the names of the kinds in f.
func (f Faults) names() []string {
	names := []string{}
	for i, kind := range faultKinds {
		if f&(1<<i) != 0 {
			names = append(names, kind.name)
		}
	}
	return names
}

// String returns "no fault", or the kinds as a list: "a power loss and a delay".
func (f Faults) String() string {
	if f == 0 {
		return "no fault"
	}
	return listOf(f.names())
}

// listOf returns "a", "a and b", or "a, b and c".
func listOf(names []string) string {
	last := len(names) - 1
	if last < 1 {
		return strings.Join(names, "")
	}
	return strings.Join(names[:last], ", ") + " and " + names[last]
}
