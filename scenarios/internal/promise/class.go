package promise

import (
	"fmt"
	"strings"

	"schism/nemesis"
	"schism/sim"
)

// Class is a step on the ladder of faults. Each class also has the faults of the classes before it, and a run belongs
// to the highest class that has struck in it.
type Class uint8

// The classes, from the mildest to the harshest.
const (
	NoFaults Class = iota + 1
	Network
	Pauses
	Crashes
	PowerLosses
	DiskErrors
)

// classes describes each class.
var classes = [...]struct {
	// name is for people, and constant is the name in package services.
	name, constant string
	// adds lists the assumptions that the class violates beyond those of the classes before it. needs lists those
	// among them, or among the earlier ones, that nearly all its runs violate.
	adds, needs nemesis.Takes
	// assumption names the one assumption that leaves out the class, if there is one.
	assumption string
}{
	NoFaults: {name: "no faults", constant: "NoFaults"},
	Network: {name: "network", constant: "Network",
		adds: nemesis.TakesDelivery | nemesis.TakesLatency | nemesis.TakesOrder | nemesis.TakesOnce |
			nemesis.TakesStreams},
	Pauses: {name: "pauses and clocks", constant: "Pauses",
		adds: nemesis.TakesSpeed | nemesis.TakesDiskSpeed | nemesis.TakesWall | nemesis.TakesRate |
			nemesis.TakesRunning},
	Crashes: {name: "crashes", constant: "Crashes",
		adds:  nemesis.TakesProcesses | nemesis.TakesSteps | nemesis.TakesCause,
		needs: nemesis.TakesProcesses, assumption: "nemesis.TakesProcesses"},
	PowerLosses: {name: "power losses", constant: "PowerLosses",
		adds:  nemesis.TakesUnsynced,
		needs: nemesis.TakesProcesses | nemesis.TakesUnsynced, assumption: "nemesis.TakesUnsynced"},
	DiskErrors: {name: "disk errors", constant: "DiskErrors",
		adds:  nemesis.TakesDiskSuccess | nemesis.TakesDurable,
		needs: nemesis.TakesDiskSuccess, assumption: "nemesis.TakesDiskSuccess"},
}

// Classes returns all classes, from the mildest to the harshest.
func Classes() []Class { return []Class{NoFaults, Network, Pauses, Crashes, PowerLosses, DiskErrors} }

// IsValid reports whether c is one of [Classes].
func (c Class) IsValid() bool { return NoFaults <= c && c <= DiskErrors }

// String returns the name of c for people, such as "power losses".
func (c Class) String() string {
	if !c.IsValid() {
		return fmt.Sprintf("Class(%d)", c)
	}
	return classes[c].name
}

// Word returns the name of c in cases, commands and JSON, such as "power-losses".
func (c Class) Word() string { return strings.ReplaceAll(c.String(), " ", "-") }

// ParseClass returns the class with the given [Class.Word].
func ParseClass(word string) (Class, error) {
	var words []string
	for _, c := range Classes() {
		if c.Word() == word {
			return c, nil
		}
		words = append(words, c.Word())
	}
	return 0, fmt.Errorf("want a class of faults, one of %s, not %.40q", strings.Join(words, ", "), word)
}

// MarshalText implements [encoding.TextMarshaler].
func (c Class) MarshalText() ([]byte, error) { return []byte(c.Word()), nil }

// UnmarshalText implements [encoding.TextUnmarshaler].
func (c *Class) UnmarshalText(text []byte) (err error) {
	*c, err = ParseClass(string(text))
	return err
}

// Above returns the assumptions that only the classes after c violate. A system that assumes them stays within c.
func (c Class) Above() (t nemesis.Takes) {
	for _, higher := range classes[c+1:] {
		t |= higher.adds
	}
	return t
}

// Needs returns the assumptions that nearly every run of c violates. It is 0 for a class with several unrelated kinds
// of faults: a run of the class Pauses may have a pause, a slow disk or a wrong clock.
func (c Class) Needs() nemesis.Takes { return classes[c].needs }

// Assumption returns the constant for System.Assumes that leaves out the faults of c, or "" if that needs several.
func (c Class) Assumption() string { return classes[c].assumption }

// IsAssumedAway reports whether the default scenarios of a system with the given assumptions lack the faults of c.
func (c Class) IsAssumedAway(assumes nemesis.Takes) bool {
	return c != NoFaults && (classes[c].needs&assumes != 0 || classes[c].adds&^assumes == 0)
}

// ClassOf returns the highest class that has faults which violate the assumptions t.
func ClassOf(t nemesis.Takes) Class {
	class := NoFaults
	for _, c := range Classes() {
		if t&classes[c].adds != 0 {
			class = c
		}
	}
	return class
}

// classOfAction returns the class of an action that the world has applied at the given time. The world also reports
// the faults whose time limit had passed, although they have done nothing.
func classOfAction(a sim.Action, at sim.Time) Class {
	if limited, ok := a.(nemesis.Before); ok && at >= sim.Time(limited.At) {
		return NoFaults
	}
	if f, ok := a.(nemesis.Fault); ok {
		return ClassOf(f.Takes())
	}
	return NoFaults
}
