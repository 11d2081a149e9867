package harness

import (
	"fmt"
	"slices"

	"schism/checker"
	"schism/scenarios/internal/cases/remark"
	"schism/scenarios/internal/clients/checklist"
	"schism/sim"
)

// liveAgain is the name of the judgement on liveness.
const liveAgain = "live again"

var recoveryOff = remark.Remark{Subject: "recovery after the last fault", Remedy: "unset System.SafetyOnly"}

// recoveryCheck requires that the system is live again after the last fault. A cluster that never writes again fails,
// whatever excuses its single writes.
type recoveryCheck struct {
	checkBase
	// lastWrite is the result of [checker.Liveness.RetryLastWrite] for the finished run.
	lastWrite checker.Report
}

func startRecovery(h *host, _ *Options) check {
	if h.y.SafetyOnly {
		h.offer(recoveryOff)
	}
	if !h.revives {
		return nil
	}

	h.live.Among(h.tale.membership)
	h.live.BoundBy(h.blocking)
	if h.core != 0 || h.mortal {
		h.exempt(0)
	}
	h.live.DisruptedBy(h.Run.disrupts)
	h.live.NeedsWrite(nil)
	if h.probe && !h.scenario.Whole && h.clients.probe(h.healed, h.healed.Add(h.bounds.Leader)) {
		h.live.NeedsWrite(h.clients.isWrite)
		h.stage.late.needsWrite = true
	}
	return &recoveryCheck{checkBase: checkBase{h}}
}

func (c *recoveryCheck) observers() []sim.Observer { return []sim.Observer{c.host.live} }

// The bounds usually follow from the system's timeouts, which a fix may change, so they are not declared as tolerances.
func (c *recoveryCheck) declare(log *checklist.Log, _ *Report) {
	log.Declare(checklist.Recovery, 0)
	log.DeclareIf(c.host.bounds.Reigns > 0, checklist.Reigns)
}

func (c *recoveryCheck) judge(f finished) []Judgement {
	live := c.report(f.view, f.result.Stop)
	c.host.Run.live = live.Verdict // later checks rest on it
	return []Judgement{{liveAgain, live}}
}

// report returns the report on the progress of a finished run.
func (c *recoveryCheck) report(v sim.View, stop sim.Stop) checker.Report {
	if c.host.forced.Doubt() == "" {
		live := c.cannotStart(v, c.host.live.Report(v, stop))
		if live.Verdict != checker.Invalid || !c.host.forced.Excuses() {
			return live
		}
	}
	return checker.NotTold(checker.LivenessCheck, "no progress is owed, since "+c.host.forced.Doubt())
}

// cannotStart returns live, the report on liveness. If live has no verdict because a server has stopped by itself, and
// is down after the last fault, the result is a violation instead.
func (c *recoveryCheck) cannotStart(v sim.View, live checker.Report) checker.Report {
	if live.Verdict != checker.Unknown || v.Now() < c.host.healed {
		return live
	}
	for _, n := range v.Servers() {
		if c.host.isDown(v, n) && !v.DownByFault(n) {
			live.Check = LivenessDown
			live.Verdict = checker.Invalid
			live.Reason = fmt.Sprintf("%s is down after the last fault, at %s: it has stopped by itself", n,
				c.host.healed)
			return live
		}
	}
	return live
}

// retryLastWrite sets recoveryCheck.lastWrite if the run with the given result is over. It precedes the other
// judgements, since its rerun needs the meter, and may be aborted.
func (r *Runner) retryLastWrite(result *sim.Result, o *Options) {
	h := r.Host
	c := checkOf[*recoveryCheck](h)
	isCutShort := result.Violation != nil || result.Stop == sim.StopEvents || r.meter.Reason() != ""
	if o.NoChecks || c == nil || isCutShort || h.stage.turns.failure != nil || h.forced.Doubt() != "" {
		return
	}

	report := h.live.RetryLastWrite(r.world.View())
	if report.Verdict != checker.Invalid || !h.forced.Excuses() {
		c.lastWrite = report
	}
}

// withLastWrite returns the judgements on a run whose rerun has never written again. That violation comes last, since
// one that the run itself shows is easier to examine.
func (c *recoveryCheck) withLastWrite(all []Judgement) []Judgement {
	all = slices.DeleteFunc(all, func(j Judgement) bool { return j.Name == liveAgain && j.Verdict != checker.Invalid })
	isReported := func(j Judgement) bool {
		return j.Verdict == checker.Invalid && (j.Name == liveAgain || j.Check == c.lastWrite.Check)
	}
	if slices.ContainsFunc(all, isReported) {
		return all
	}
	return append(all, Judgement{liveAgain, c.lastWrite})
}

// allDoneCheck gives its verdict to a run that owes no recovery. Servers without clients must ask for that with
// SafetyOnly, since their run could otherwise pass without any check.
type allDoneCheck struct{ checkBase }

func startAllDone(h *host, _ *Options) check {
	if h.revives || h.y.Protocol.Deployment.NoClients && !h.y.SafetyOnly {
		return nil
	}
	return &allDoneCheck{checkBase{h}}
}

func (*allDoneCheck) judge(f finished) []Judgement {
	return judgements(checker.Passed("all done", max(1, len(f.history))))
}
