package harness

import (
	"schism/checker"
	"schism/scenarios/internal/clients/checklist"
)

// This file fills in Report.Checklist.

// ChecklistOf returns the log in which the parts of the run r record their optional checks. It is exported for schism's
// own packages only.
func ChecklistOf(r *Run) *checklist.Log { return &r.checklist }

// addChecklist sets r.Checklist for a run that has its verdict. The checks of the built-in systems belong to schism and
// not to a user's test, so their runs list only those that a test has added.
func (h *host) addChecklist(r *Report) {
	if h.system.Protocol.Deployment.IsBuiltIn {
		r.Checklist = h.Run.checklist.OnlyAdded()
		return
	}
	log := &h.Run.checklist
	for _, c := range h.checks {
		c.declare(log, r)
	}
	log.DropPartsOfMissing()

	for _, j := range r.Judgements {
		if j.Verdict != checker.Unknown {
			log.Declare(j.Check, 0)
			log.Witness(j.Check)
			log.Witness(j.Name)
		}
	}
	for _, o := range r.Obligations {
		if o.Met+o.Missed > 0 {
			log.Witness(o.ID)
		}
	}
	for _, m := range r.Reached {
		log.Witness(m.Mark)
	}
	if r.Violation != nil {
		log.EndedBy(r.Violation.ID)
	}
	r.Checklist = *log
}
