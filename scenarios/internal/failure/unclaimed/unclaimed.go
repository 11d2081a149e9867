// Package unclaimed takes the faults out of a saved case that its system does not claim to survive. A case names only
// its scenario, so the fast mode of a store also runs the cases of its safe mode, and must not fail by their power
// losses.
package unclaimed

import (
	"slices"

	"schism/nemesis"
	"schism/scenarios/harness"
	"schism/scenarios/internal/cases/places"
)

// Fit returns c within the claim of its system: c itself, or else a copy. removed names the faults that its own run has
// lost, and a size that the test no longer lists. It leaves out the faults of the original run, since the bug did not
// need those.
func Fit(c *harness.Case) (fitted *harness.Case, removed []string) {
	beyond := beyondClaim(c)
	if beyond == 0 && !IsTooLarge(c) {
		return c, nil
	}
	return fit(c, beyond)
}

// fit is Fit for the given assumptions, and always returns a copy.
func fit(c *harness.Case, beyond nemesis.Takes) (fitted *harness.Case, removed []string) {
	fitted, removed = without(c, beyond)
	if c.Guard == nil {
		return fitted, removed
	}

	guard := *c.Guard
	fitted.Guard = &guard
	if guard.Original != nil {
		guard.Original, _ = without(guard.Original, beyond)
	}
	removed = append(removed, resizeRuns(fitted)...)
	if removed != nil { // these needs describe the run with all its faults
		guard.Faults = 0
		guard.Marks = nil
	}
	return fitted, removed
}

// FitOriginal returns the regression case c, or else a copy whose original run has only those unclaimed faults that the
// case's own run has too.
func FitOriginal(c *harness.Case) *harness.Case {
	beyond := beyondClaim(c) &^ harness.TakesOf(c)
	if beyond == 0 {
		return c
	}
	fitted := *c
	fitted.Guard = new(*c.Guard)
	fitted.Guard.Original, _ = without(c.Guard.Original, beyond)
	return &fitted
}

// HasLeftClaim reports whether the regression case c has a fault of [LeftClaim], or a size that the test no longer
// lists.
func HasLeftClaim(c *harness.Case) bool { return LeftClaim(c) != 0 || IsTooLarge(c) }

// LeftClaim returns the assumptions that the own run of the regression case c violates, and that the system has made
// since the case was last saved. If the case records no claim, each assumption counts as new.
func LeftClaim(c *harness.Case) nemesis.Takes {
	left := beyondClaim(c) & harness.TakesOf(c)
	if c.Guard.Assumed != nil {
		left &^= *c.Guard.Assumed
	}
	return left
}

// samples is the number of schedules that are drawn to see whether a plan exceeds the claim of its system.
const samples = 64

// beyondClaim returns the assumptions that the runs of c violate, and that its test keeps.
//
// A test may exceed its own claim: its plan may crash a dependency, although the servers must not crash. Such faults
// stay. A script is no such evidence, since a parsed case has the script of the test that has saved it.
func beyondClaim(c *harness.Case) nemesis.Takes {
	s := c.Scenario
	var takes nemesis.Takes
	for _, run := range harness.RunsOf(c) {
		takes |= harness.TakesOf(run)
	}
	if c.Guard != nil {
		takes &^= c.Guard.Unclaimed
	}

	beyond := takes & harness.AssumptionsOf(s)
	hasPlan := harness.ChangesOf(s).Script == nil
	for seed := uint64(1); hasPlan && beyond != 0 && seed <= samples; seed++ {
		beyond &^= s.Schedule(seed).Takes()
	}
	return beyond
}

// without returns a copy of c that keeps the given assumptions, and the names of the faults that it has lost.
func without(c *harness.Case, assumed nemesis.Takes) (_ *harness.Case, removed []string) {
	rest := *c
	removed = slices.Compact(Remove(&rest, assumed))
	links := &harness.Case{Scenario: c.Scenario, Network: c.Network, Disk: c.Scenario.Disk}
	if harness.TakesOf(links)&assumed != 0 {
		rest.Network = c.Scenario.Network
		removed = append(removed, "the defects of its network")
	}
	disks := &harness.Case{Scenario: c.Scenario, Network: c.Scenario.Network, Disk: c.Disk}
	if harness.TakesOf(disks)&assumed != 0 {
		rest.Disk = c.Scenario.Disk
		removed = append(removed, "the defects of its disks")
	}

	if len(c.Places.Orphans(rest.Schedule)) > len(c.Places.Orphans(c.Schedule)) { // a removed stall is no need
		rest.Places = places.Set{}
	}
	return &rest, removed
}
