package harness

import (
	"schism/checker"
	"schism/scenarios/internal/clients/checklist"
)

// finalReadsCheck judges the last round of the default client's final reads; see [FinalReads].
type finalReadsCheck struct{ checkBase }

func startFinalReads(h *host, _ *Options) check {
	if h.stage.window == 0 {
		return nil
	}
	return &finalReadsCheck{checkBase{h}}
}

func (c *finalReadsCheck) judge(finished) []Judgement {
	if c.host.stage.final == nil || c.host.Run.live != checker.Valid && !c.refusesForEver() {
		return nil
	}
	return judgements(*c.host.stage.final)
}

func (*finalReadsCheck) declare(log *checklist.Log, _ *Report) { log.Declare(checklist.FinalReads, 0) }

// refusesForEver reports whether the servers have answered no round of final reads, although no fault has been active
// since before the first. The check of liveness has no verdict on that if each operation was refused, since it takes a
// refusal for an answer.
func (c *finalReadsCheck) refusesForEver() bool {
	s := &c.host.stage
	if c.host.Run.live != checker.Unknown || !s.isFinalOver || s.final.Check == checker.ConvergenceCheck {
		return false
	}
	servers := s.view.Servers()
	return len(c.host.remaining(s.view)) == len(servers) && s.view.Timeliness(servers...).Healthy <= s.healed
}
