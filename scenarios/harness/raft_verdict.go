package harness

import (
	"schism/checker"
	"schism/sim"
)

// addRaftRules checks the transcript of the run, and puts the broken rules before its other violations.
func (h *host) addRaftRules(r *Report) {
	if h.Run.raft == nil {
		return
	}
	var broken []*sim.Violation
	for _, a := range h.Run.raft.Check().Alarms {
		last := a.Messages[len(a.Messages)-1].Sent
		broken = append(broken, &sim.Violation{ID: a.Rule.ID, Subkind: a.Subkind, Detail: a.Text, Node: a.Server,
			At: last.At, Seq: last.Seq})
		r.Verdict = checker.Invalid
	}
	r.Violations = append(broken, r.Violations...)
}
