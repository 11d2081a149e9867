package harness

import (
	"schism/scenarios/internal/clients/checklist"
	"schism/sim"
)

// This file runs the checks that a system brings with it.

// ownObservers runs System.Observers.
type ownObservers struct{ checkBase }

func startOwnObservers(h *host, o *Options) check {
	if h.y.Observers == nil || o.Outside {
		return nil
	}
	return &ownObservers{checkBase{h}}
}

func (c *ownObservers) observers() []sim.Observer { return c.host.y.Observers() }

func (*ownObservers) examines(*Report) subject { return subject{states: true} }

func (*ownObservers) declare(log *checklist.Log, _ *Report) { log.Declare(checklist.Observers, 0) }

// conformanceCheck runs System.Conformance, and the rules on quorums that a system can break without any harm.
type conformanceCheck struct{ checkBase }

func startConformance(h *host, o *Options) check {
	if o.Outside || h.isHarmOnly() {
		return nil
	}
	return &conformanceCheck{checkBase{h}}
}

func (c *conformanceCheck) observers() (all []sim.Observer) {
	h := c.host
	if h.y.Conformance != nil {
		// Only the run shows whether a user's Server wraps the built-in servers, which works, or replaces all of them.
		if system, ok := h.Run.Reuse.(configured); ok && !isSame(h.y.Server, h.Run.provider.parts.Server) {
			all = append(all, configCheck{system})
		}
		all = append(all, h.y.Conformance()...)
	}
	if h.judged {
		all = append(all, h.split.Conformance())
	}
	return all
}

func (c *conformanceCheck) examines(*Report) subject {
	return subject{states: c.host.y.Conformance != nil}
}

func (c *conformanceCheck) declare(log *checklist.Log, _ *Report) {
	log.DeclareIf(c.host.y.Conformance != nil, checklist.Conformance)
}

// ownJudge runs System.Judge, after the wait that System.Pending asks for.
type ownJudge struct{ checkBase }

func startOwnJudge(h *host, _ *Options) check {
	if h.y.Judge == nil && h.y.Pending == nil {
		return nil
	}
	return &ownJudge{checkBase{h}}
}

func (c *ownJudge) pending(v sim.View) string {
	if c.host.y.Pending == nil || c.host.forced.HasBegun() { // it relies on the observers
		return ""
	}
	return c.host.y.Pending(v)
}

func (c *ownJudge) judge(f finished) []Judgement {
	if c.host.y.Judge == nil {
		return nil
	}
	return judgements(c.host.y.Judge(f.history, f.budget)...)
}

func (c *ownJudge) examines(*Report) subject { return subject{answers: c.host.y.Judge != nil} }

func (c *ownJudge) declare(log *checklist.Log, _ *Report) {
	log.DeclareIf(c.host.y.Judge != nil, checklist.Judge)
}
