package classify

import "schism/nemesis"

// Kinds is a set of kinds of fault. A kind describes what a fault does, whereas a [Class] ranks it by its harshness.
type Kinds uint16

// The kinds of fault, from the most to the least specific. The farm stores their values.
const (
	Damage Kinds = 1 << iota
	DiskError
	WrongClock
	Provocation
	Duplicates
	PowerLoss
	Crash
	NetworkFault
	Delay
)

// assumptions gives the kind and the class of the faults that violate an assumption. Each assumption is in one row.
var assumptions = []struct {
	takes nemesis.Takes
	kind  Kinds
	class Class
}{
	{nemesis.TakesDelivery | nemesis.TakesStreams, NetworkFault, Network},
	{nemesis.TakesLatency | nemesis.TakesOrder, Delay, Network},
	{nemesis.TakesOnce, Duplicates, Network},
	{nemesis.TakesSpeed | nemesis.TakesDiskSpeed, Delay, Pauses},
	{nemesis.TakesWall | nemesis.TakesRate | nemesis.TakesRunning, WrongClock, Pauses},
	// A provoked server acts before its timer has run out, as it would with a fast clock. See also ClassOf.
	{nemesis.TakesCause, Provocation, Pauses},
	{nemesis.TakesProcesses | nemesis.TakesSteps, Crash, Crashes},
	{nemesis.TakesUnsynced, PowerLoss, PowerLosses},
	{nemesis.TakesDiskSuccess, DiskError, DiskErrors},
	{nemesis.TakesDurable, Damage, DiskErrors},
}

// KindsOf returns all kinds of the faults that violate the assumptions t. A power loss, for example, is also a crash.
func KindsOf(t nemesis.Takes) (all Kinds) {
	for _, row := range assumptions {
		if t&row.takes != 0 {
			all |= row.kind
		}
	}
	return all
}

// ClassOf returns the highest class of the faults that violate the assumptions t. The provocations of whole programs
// (sigterm, upgrade and rollback) all end the process. So stopsAreCrashes is set for programs, unless the promise for
// pauses has GracefulRestarts. The caller leaves an operator's requests out of t.
func ClassOf(t nemesis.Takes, stopsAreCrashes bool) Class {
	if stopsAreCrashes && t&nemesis.TakesCause != 0 {
		t |= nemesis.TakesProcesses
	}
	class := NoFaults
	for _, row := range assumptions {
		if t&row.takes != 0 {
			class = max(class, row.class)
		}
	}
	return class
}

// adds returns the assumptions that the faults of c violate beyond those of the classes before it.
func (c Class) adds() (t nemesis.Takes) {
	for _, row := range assumptions {
		if row.class == c {
			t |= row.takes
		}
	}
	return t
}
