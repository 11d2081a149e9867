package harness

import (
	"cmp"

	"schism/scenarios/internal/observe/expense"
	"schism/sim"
)

// This file ends a run that could not test what its user has written. Such a run has no verdict, so every entrance
// prints the reason, and none saves a case.

// refusedCheck is the name of the only judgement on a refused run.
const refusedCheck = "refused"

// refuse records why the run cannot be made, unless err is nil. The first reason counts.
func (r *Run) refuse(err error) { r.refusal = cmp.Or(r.refusal, err) }

// configured is a built-in system whose checks of conformance need the configuration of a server that it has made.
type configured interface {
	// LacksConfig reports whether these checks need it for a step, although the run has no such server.
	LacksConfig(s *sim.StepInfo) bool
}

// configCheck ends a run without a verdict if the system lacks its configuration.
type configCheck struct{ system configured }

// Observe implements [sim.Observer].
func (c configCheck) Observe(_ sim.View, s *sim.StepInfo) error {
	if !c.system.LacksConfig(s) {
		return nil
	}
	return expense.Abort("Setup has replaced the built-in servers, whose configuration the checks of conformance " +
		"need; set HarmOnly beside Server")
}
