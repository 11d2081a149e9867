package harness

import (
	"slices"

	"schism/sim"
)

// CheckOff records that a check is off in this run. The text names the check and the one field that turns it on:
// "equal entries on all servers: set Log.Applied". The summary of a hunt lists the texts that every run of a system has
// recorded, so a text must not contain details of one run. If the remedy begins with "set", "implement" or "give", the
// check belongs to a claim that the test has not made, and a pass lists it only among its details.
func (r *Run) CheckOff(text string) {
	if !slices.Contains(r.checksOff, text) {
		r.checksOff = append(r.checksOff, text)
	}
}

// CheckOn takes back a text of [Run.CheckOff]. Use the two for a check that is off until the run shows that it can
// apply. One run that takes the text back removes it from the summary.
func (r *Run) CheckOn(text string) {
	r.checksOff = slices.DeleteFunc(r.checksOff, func(off string) bool { return off == text })
}

// insideOff names the checks that Outside turns off.
const insideOff = "the invariants of the servers, such as one leader and a quorum for each commit: unset Outside"

// offer records that a check is off, with the part of the System that turns it on, unless its user cannot set parts.
func (h *host) offer(text string) {
	if d := &h.y.Protocol.Deployment; !d.FromFlags && !d.IsBuiltIn {
		h.Run.CheckOff(text)
	}
}

// isClusterOfMachines reports whether the checks of a cluster are parts of the System. Whole programs have their own
// fields for these, so package programs offers them.
func (h *host) isClusterOfMachines() bool {
	return !h.y.Protocol.Deployment.NoClients && !h.y.isWholeProgram() && h.scenario.mostServers() > 1
}

// Doubt sets a function that is called at the end of the run with the ID of each violation. It returns the reason why
// the test, and not the system, may have caused the violation, or "". The reason becomes the last line of the detail.
// Doubt is exported for schism's own packages only.
func (r *Run) Doubt(reason func(id string) string) { r.doubt = reason }

// addDoubts adds the reasons of [Run.Doubt] to violations.
func (r *Run) addDoubts(violations []*sim.Violation) {
	if r.doubt == nil {
		return
	}
	for _, v := range violations {
		if reason := r.doubt(v.ID); reason != "" {
			v.Detail += "\n    " + reason
		}
	}
}

// ChecksNoSafety reports whether the service of the seeded run r has no judge, and its system no other check of safety.
// Any answer then passes. A run of a case is exempt, since a test in steps asserts its own results. ChecksNoSafety is
// exported for schism's own packages only.
func ChecksNoSafety(r *Report) bool { return r.Seeded && r.checksNoSafety }
