package harness

import (
	"strings"

	"schism/nemesis"
	"schism/scenarios/internal/cases/recorded"
	"schism/scenarios/internal/clients/calls"
	"schism/scenarios/internal/faults/classify"
)

// This file lets the checks of the built-in systems follow the operations that a user has written.

// NeedsOf returns the checks that the run r needs besides those of its scenario. It is exported for schism's own
// packages only.
func NeedsOf(r *Run) calls.Needs { return r.needs }

// needsOfCalls returns the further checks that the calls of a schedule need.
func (d *Deployment) needsOfCalls(schedule nemesis.Schedule) (needs calls.Needs) {
	if d.Needs == nil {
		return 0
	}
	for _, e := range schedule {
		if call := classify.CallOf(e.Do); call != nil {
			operation, _, _ := call.Call()
			needs |= d.Needs(calls.Operation{Text: operation}.WithLowerVerb())
		}
	}
	return needs
}

// needsOfWorkload is needsOfCalls for the workload of a case. Most drawn workloads have leases, and do without the
// checks of their ends. known holds the needs of earlier operations, and gets those of w.
func (d *Deployment) needsOfWorkload(w Workload, known map[string]calls.Needs) (needs calls.Needs) {
	if d.Needs == nil {
		return 0
	}
	for _, lines := range w {
		for _, line := range lines {
			_, operation, _ := strings.Cut(line, " ") // the line begins with a pause
			need, isKnown := known[operation]
			if !isKnown {
				need = d.Needs(operation)
				known[operation] = need
			}
			needs |= need
		}
	}
	return needs &^ calls.Leases
}

// chooseNeeds applies recorded.FollowingChecks. of is the case of the run, or nil.
func (h *host) chooseNeeds(of *Case) {
	needs := h.needs
	if of != nil {
		needs |= h.system.Protocol.Deployment.needsOfWorkload(of.Workload, h.knownNeeds)
	}
	if !h.Run.isTurnedOff(recorded.FollowingChecks) {
		h.Run.needs = needs
	}
}
