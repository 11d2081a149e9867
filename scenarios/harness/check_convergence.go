package harness

import (
	"fmt"
	"slices"

	"schism/checker"
	"schism/scenarios/internal/clients/checklist"
	"schism/sim"
)

// convergenceCheck compares the servers after the heal, by System.Decisions and by Eventual.State.
type convergenceCheck struct {
	checkBase
	// agreement is nil unless the run follows the decisions.
	agreement *agreementCheck
}

func startConvergence(h *host, _ *Options) check {
	agreement := checkOf[*agreementCheck](h)
	if !h.revives || agreement == nil && h.y.Eventual.State == nil {
		return nil
	}
	return &convergenceCheck{checkBase{h}, agreement}
}

// stuckAfter is the multiple of an estimated bound after which a system is stuck, and not merely slow.
const stuckAfter = 5

// pending continues the run while its servers differ. Unless the system sets a strict bound, they get all the time that
// the scenario has. In a busy scenario an estimate of the system's own ends the wait, too, at the multiple after which
// the other checks call a system stuck.
func (c *convergenceCheck) pending(v sim.View) string {
	h := c.host
	isOpen := func(r checker.Report) bool { return r.Verdict != checker.Valid }
	switch estimate := h.y.Bounds.Converge; {
	case h.bounds.Converge > 0 && h.bounds.Baseline == 0 && c.overdue(v):
	case h.stage.busyUntil > 0 && estimate > 0 && v.Now() > c.idleSince(v).Add(stuckAfter*estimate):
	case slices.ContainsFunc(c.compareServers(v), isOpen):
		return "the servers have not converged"
	}
	return ""
}

func (c *convergenceCheck) judge(f finished) []Judgement {
	if c.host.Run.live != checker.Valid { // the run fails already
		return nil
	}

	reports := c.compareServers(f.view)
	for i := range reports {
		switch report := &reports[i]; {
		case report.Verdict != checker.Invalid:
		case f.result.Stop == sim.StopQuiet || c.overdue(f.view):
			report.Seen = f.result.Events
			report.SeenAt = f.result.End
		default:
			*report = checker.NotTold(report.Check, fmt.Sprintf(
				"the run ended before the servers had %v to converge: %s", c.host.bounds.Converge, report.Reason))
		}
	}
	return judgements(reports...)
}

func (c *convergenceCheck) examines(*Report) subject {
	return subject{states: c.host.y.Eventual.State != nil}
}

func (c *convergenceCheck) declare(log *checklist.Log, _ *Report) {
	log.DeclareIf(c.host.y.Eventual.State != nil, checklist.EventualState)
}

// idleSince returns the time by which the system must have recovered from the last fault, or the end of the last
// operation if that is later.
func (c *convergenceCheck) idleSince(v sim.View) sim.Time {
	since := c.host.healed.Add(c.host.bounds.Leader)
	for _, op := range v.History() {
		if op.Return != sim.Never {
			since = max(since, op.Return)
		}
	}
	return since
}

// overdue reports whether the servers have had the time of Bounds.Converge to become equal.
func (c *convergenceCheck) overdue(v sim.View) bool {
	return v.Now() > c.idleSince(v).Add(c.host.bounds.Converge)
}

// compareServers returns the reports on convergence that would apply if the servers never changed again.
func (c *convergenceCheck) compareServers(v sim.View) []checker.Report {
	servers := c.host.remaining(v)
	var reports []checker.Report
	if c.agreement != nil {
		reports = append(reports, c.agreement.monitor.Converged(servers, c.idleSince(v)))
	}
	if c.host.y.Eventual.State != nil && len(servers) > 0 {
		reports = append(reports, newEventualJudge(c.host, v.History()).states(v, servers)...)
	}
	return reports
}
