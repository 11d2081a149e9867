package classify

import (
	"fmt"
	"strings"

	"schism/nemesis"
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
	// needs lists the assumptions that nearly all runs of the class violate.
	needs nemesis.Takes
	// assumption is the one assumption that leaves out the class, if there is one.
	assumption nemesis.Takes
}{
	NoFaults: {name: "no faults", constant: "NoFaults"},
	Network:  {name: "network", constant: "Network"},
	Pauses:   {name: "pauses and clocks", constant: "Pauses"},
	Crashes: {name: "crashes", constant: "Crashes",
		needs: nemesis.TakesProcesses, assumption: nemesis.TakesProcesses},
	PowerLosses: {name: "power losses", constant: "PowerLosses",
		needs: nemesis.TakesProcesses | nemesis.TakesUnsynced, assumption: nemesis.TakesUnsynced},
	DiskErrors: {name: "disk errors", constant: "DiskErrors",
		needs: nemesis.TakesDiskSuccess, assumption: nemesis.TakesDiskSuccess},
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

// ConstantOf returns the name of c in package services, such as "PowerLosses".
func ConstantOf(c Class) string { return classes[c].constant }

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
// scenarios.Usual also leaves out the provocations of a whole program that must not crash.
func (c Class) Above() (t nemesis.Takes) {
	for higher := c + 1; higher <= DiskErrors; higher++ {
		t |= higher.adds()
	}
	return t
}

// Needs returns the assumptions that nearly every run of c violates. It is 0 for a class with several unrelated kinds
// of faults: a run of the class Pauses may have a pause, a slow disk or a wrong clock.
func (c Class) Needs() nemesis.Takes { return classes[c].needs }

// AssumptionOf returns the constant for System.Assumes that leaves out the faults of c, or 0 if that needs several.
func AssumptionOf(c Class) nemesis.Takes { return classes[c].assumption }

// TakesSource returns t as an expression of Go: "nemesis.TakesProcesses | nemesis.TakesDiskSpeed". It returns
// "" for 0.
func TakesSource(t nemesis.Takes) string {
	if t == 0 {
		return ""
	}
	var constants []string
	for name := range strings.FieldsSeq(t.String()) {
		constant := "nemesis.Takes"
		for word := range strings.SplitSeq(name, "-") {
			constant += strings.ToUpper(word[:1]) + word[1:]
		}
		constants = append(constants, constant)
	}
	return strings.Join(constants, " | ")
}

// IsAssumedAway reports whether the default scenarios of a system with the given assumptions lack the faults of c.
// Provocations do not count, since most systems have none.
func (c Class) IsAssumedAway(assumes nemesis.Takes) bool {
	left := c.adds() &^ assumes &^ nemesis.TakesCause
	return c != NoFaults && (c.Needs()&assumes != 0 || left == 0)
}
