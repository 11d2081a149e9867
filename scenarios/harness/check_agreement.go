package harness

import (
	"slices"

	"schism/checker"
	"schism/scenarios/internal/clients/checklist"
	"schism/sim"
)

// agreementCheck requires that all servers make the same decisions; see System.Decisions.
type agreementCheck struct {
	checkBase
	monitor *checker.Agreement
}

func startAgreement(h *host, o *Options) check {
	if h.y.Decisions.Of == nil || o.Outside {
		return nil
	}
	h.ledger.Agreement = checker.NewAgreement(h.y.Decisions, h.y.reply)
	return &agreementCheck{checkBase{h}, h.ledger.Agreement}
}

func (c *agreementCheck) observers() []sim.Observer { return []sim.Observer{c.monitor} }

// judge gives no verdict if the view is evidently not connected.
func (c *agreementCheck) judge(f finished) []Judgement {
	r := c.monitor.Report()
	isAcknowledged := func(op sim.Op) bool { return op.Outcome == sim.OK && c.host.clients.isWrite(op.Input) }
	isBlind := r.Effort.Operations == 0 && !c.host.y.Decisions.Partial
	if isBlind && slices.ContainsFunc(f.result.History, isAcknowledged) {
		r = checker.NotTold(r.Check, "writes were acknowledged, but no server has reported a decision")
	}
	return judgements(r)
}

func (*agreementCheck) examines(*Report) subject { return subject{states: true} }

func (c *agreementCheck) declare(log *checklist.Log, _ *Report) {
	log.Declare(checklist.Decisions, 0)
	log.DeclareIf(!c.host.y.Decisions.Partial, checklist.AllDecisions)
}
