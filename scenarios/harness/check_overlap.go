package harness

import (
	"schism/checker"
	"schism/scenarios/internal/clients/checklist"
	"schism/scenarios/internal/observe/overlap"
	"schism/sim"
)

// overlapCheck measures how long two whole programs lead at once, and bounds that by Cluster.LeaderOverlap.
type overlapCheck struct {
	checkBase
	monitor overlap.Monitor
}

const overlapWitness = "second leader"

var overlapName = checklist.Define(checklist.Row{Name: "Cluster.LeaderOverlap", Reports: overlap.ID, IsSole: true,
	Witness: overlapWitness, IsWitnessOptional: true, Idle: "no run has had a second leader"})

func startOverlap(h *host, o *Options) check {
	if !h.system.isWholeProgram() || o.Outside {
		return nil
	}
	bound := h.system.Protocol.Deployment.LeaderOverlap
	h.stage.epilogue += bound // the run waits for the end of an overlap
	return &overlapCheck{checkBase{h}, overlap.Monitor{From: sim.Time(h.system.Startup), Bound: bound}}
}

func (c *overlapCheck) observers() []sim.Observer { return []sim.Observer{&c.monitor} }

func (c *overlapCheck) pending(sim.View) string {
	if c.monitor.IsUndecided() {
		return "two servers still claim to lead"
	}
	return ""
}

func (c *overlapCheck) measure(r *Report) { r.LeaderOverlap = c.monitor.Longest }

// judge reports an overlap that lasts for ever, since the run has no further event.
func (c *overlapCheck) judge(f finished) []Judgement {
	if f.result.Stop != sim.StopQuiet || !c.monitor.IsUndecided() {
		return nil
	}
	return judgements(checker.Report{Check: overlap.ID, Verdict: checker.Invalid, Blocked: -1,
		Reason: "two servers claim to lead, and nothing will ever happen that could change that"})
}

func (c *overlapCheck) examines(r *Report) subject {
	return subject{states: c.monitor.Bound > 0 && !r.Leaderless}
}

func (c *overlapCheck) declare(log *checklist.Log, r *Report) {
	if c.monitor.Bound > 0 {
		log.Declare(overlapName, c.monitor.Bound)
	}
	if r.Leaders > 1 || r.LeaderOverlap > 0 {
		log.Witness(overlapWitness)
	}
}
