package result

import (
	"slices"
	"strings"

	"schism/scenarios/internal/clients/promise"
)

// This file compares a saved failure with one that its runs meet after a fix. The code of the saved failure is gone, so
// only its violation and its faults are known. In doubt the two are alike, since an unfixed bug must not seem fixed.

// Likeness is the degree to which a failure resembles a saved one.
type Likeness uint8

const (
	// Distinct failures need different faults.
	Distinct Likeness = iota
	// SameFaults is for unrelated violations that may need the same faults.
	SameFaults
	// Related failures differ, but one bug often causes both.
	Related
	// Alike failures cannot be told apart.
	Alike
)

// IsSameSymptom reports whether two IDs stand for the same harm. The name of a wrong answer depends on the promise of
// its run, and a stuck system misses whichever deadline comes first.
func IsSameSymptom(a, b string) bool {
	return a == b || areStuck(Kind{ID: a}, Kind{ID: b}) || promise.IsWrongAnswer(a) && promise.IsWrongAnswer(b)
}

// HasOtherMessage reports whether found is an exit like the saved one, but with another message. Hunts take these for
// two bugs, since many programs pass all errors of their start to one call of log.Fatal. The subkind of saved is its
// message, and is "" for any other violation. A message within the other one is the same, since an edit often only
// wraps an error.
func HasOtherMessage(saved, found Kind) bool {
	isWithin := strings.Contains(found.Subkind, saved.Subkind) || strings.Contains(saved.Subkind, found.Subkind)
	return found.ID == saved.ID && !isWithin
}

// ShowsSymptom reports whether found does the same harm as the saved failure.
func ShowsSymptom(saved, found Kind) bool {
	return IsSameSymptom(saved.ID, found.ID) && !HasOtherMessage(saved, found)
}

// Contrast is the difference between a failure and a saved one.
type Contrast struct {
	Likeness
	// Added holds faults that only the new failure needs, and Spared faults that only the saved one needs. At most one
	// of them is set. A run without these faults shows to which of the two a further run belongs.
	Added, Spared Faults
}

// ContrastOf compares found with a saved failure that has the given kind and needs.
func ContrastOf(kind Kind, saved *Shrunk, found *Failure) Contrast {
	c := Contrast{Likeness: Alike}
	if found.Shrunk != nil {
		c = contrastOfNeeds(saved, found.Shrunk)
	}
	if c.Likeness == Distinct || ShowsSymptom(kind, found.Kind) {
		return c
	}

	mayLoseState := mayHaveLostState(kind, found.Kind, saved.triggers()[0])
	// The ID of a panic names its function, so an edit can give the same bug another ID.
	mayHaveMoved := kind.hasPlace() && found.hasPlace()
	isSaved := func(k Kind) bool { return k.ID == kind.ID && !HasOtherMessage(kind, k) }
	switch s := found.Shrunk; {
	case s != nil && slices.ContainsFunc(s.Further, isSaved):
		c.Likeness = Related
	case c.Likeness == Alike && (mayLoseState || mayHaveMoved) && !HasOtherMessage(kind, found.Kind):
		c.Likeness = Related
	case s == nil || !saved.isExact() || s.Needs&saved.Needs != 0,
		s.HasRestart && saved.HasRestart, s.needsNoFault() && saved.needsNoFault():
		c.Likeness = SameFaults
	default:
		c.Likeness = Distinct
	}
	return c
}

// contrastOfNeeds compares two shrunk runs as if they had the same violation.
func contrastOfNeeds(saved, found *Shrunk) Contrast {
	const disk = damage | diskError
	// A server may exit after a disk error or a signal, so these can stand in for a crash, as a power loss can.
	const restarts = disk | provocation | PowerLoss | Crash

	triggers := found.triggers()
	isCertain := len(triggers) == 1
	switch {
	case isCertain && triggers[0] == byDiskFault && saved.Needs&disk == 0:
		return Contrast{Added: disk}
	case isCertain && triggers[0] == byPowerLoss && saved.Needs&(disk|PowerLoss) == 0:
		return Contrast{Added: PowerLoss}
	case !slices.Contains(triggers, byTiming) && triggers[0].needsRestart() && saved.Needs&restarts == 0:
		return Contrast{Added: restarts}
	case saved.Needs == 0 && !saved.NeedsLoss && found.isExact() && found.Needs&^(delay|Interruption) != 0:
		return Contrast{Likeness: Related, Added: found.Needs}
	case !saved.isExact(): // it may not need the faults that it has
	case saved.Needs&disk != 0 && found.Needs&disk == 0 && !found.HasRestart:
		return Contrast{Spared: disk}
	case saved.Needs&PowerLoss != 0 && found.Needs&(disk|PowerLoss) == 0:
		return Contrast{Likeness: likenessToCrash(found), Spared: PowerLoss}
	case saved.Needs&Crash != 0 && found.Needs&(PowerLoss|Crash) == 0 && !found.HasRestart:
		return Contrast{Likeness: likenessToCrash(found), Spared: Crash}
	}
	return Contrast{Likeness: Alike}
}

// likenessToCrash compares a run with a saved one whose crash or power loss it does not need. That crash may only have
// made a server miss a message, and a search that ends early leaves a power loss where a plain crash would do.
func likenessToCrash(found *Shrunk) Likeness {
	if found.HasRestart || found.Needs&(timing|Crash) != 0 || found.NeedsLoss {
		return Related
	}
	return Distinct
}
