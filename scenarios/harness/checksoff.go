package harness

import (
	"slices"

	"schism/checker"
	"schism/scenarios/internal/clients/checklist"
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

// The texts of the checks that depend on optional parts of a [System].
const (
	recoveryOff     = "recovery after the last fault: unset System.SafetyOnly"
	insideOff       = "the invariants of the servers, such as one leader and a quorum for each commit: unset Outside"
	leadersOff      = "one leader at a time, and faults aimed at it: implement sim.Leader"
	viewsOff        = "equal replicas: set System.Replica, Decisions or Eventual"
	positionsOff    = "the positions of answers in the log: set System.Replica or Decisions"
	availabilityOff = "service during faults: set System.Availability"
	failoverOff     = "writes while a server is down: set System.Availability.MayBeDown"
)

// listChecksOff records the checks that the system of the run leaves out. Whole programs have their own fields for the
// checks of a cluster, so package programs lists those.
func (h *host) listChecksOff() {
	y := &h.y
	if y.Protocol.Deployment.FromFlags || y.Protocol.Deployment.IsBuiltIn { // their users cannot set these parts
		return
	}
	if y.SafetyOnly {
		h.Run.CheckOff(recoveryOff)
	}
	if y.Protocol.Deployment.NoClients {
		return
	}
	// The promise must be known before Setup, for the plans.
	if a := h.system.Availability; h.scenario.mostServers() > 1 && a.MayBeDown == 0 && !a.BareQuorum && !y.SafetyOnly {
		h.Run.CheckOff(failoverOff)
	}
	if y.isWholeProgram() || h.scenario.mostServers() < 2 {
		return
	}
	if y.Replica == nil && y.Eventual.State == nil { // an eventually consistent system needs no leader
		h.Run.CheckOff(leadersOff)
	}
	if y.Replica == nil && y.Decisions.Of == nil && y.Eventual.State == nil {
		h.Run.CheckOff(viewsOff)
	}
	if !y.Availability.Promises() {
		h.Run.CheckOff(availabilityOff)
	}
}

// newServer returns a new machine for the server id. The methods of the machine can turn checks on.
func (h *host) newServer(id sim.NodeID) sim.Machine {
	if h.stage.reprobes && h.stage.view != (sim.View{}) {
		h.stage.late.startedAt = h.stage.view.Now()
	}
	m := h.y.Server(id, h.Run.Servers)
	switch m.(type) {
	case checker.Replica:
		h.Run.showsLog = h.Run.showsLog || h.y.Replica == nil
		h.Run.CheckOn(leadersOff)
		h.Run.CheckOn(viewsOff)
		h.Run.checklist.Declare(checklist.Replica, 0)
		h.Run.checklist.Declare(checklist.Leaders, 0)
	case sim.Leader:
		h.Run.CheckOn(leadersOff)
		h.Run.checklist.Declare(checklist.Leaders, 0)
	}
	return m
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
