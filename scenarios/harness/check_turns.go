package harness

import (
	"slices"

	"schism/checker"
	"schism/nemesis"
	"schism/scenarios/internal/cases/remark"
	"schism/scenarios/internal/clients/checklist"
	"schism/sim"
)

var failoverOff = remark.Offer("writes while a server is down", "set System.Availability.MayBeDown")

// turnsCheck requires writes while servers are down in turn. The default client takes the turns; see client_turns.go.
type turnsCheck struct{ checkBase }

func startTurns(h *host, _ *Options) check {
	// The promise must be known before Setup, for the plans.
	promise := h.system.Availability
	mayPromise := !h.y.SafetyOnly && !h.y.Protocol.Deployment.NoClients && h.scenario.mostServers() > 1
	if mayPromise && promise.MayBeDown == 0 && !promise.BareQuorum {
		h.offer(failoverOff)
	}
	// The turns of a case are in its schedule, so they can happen without the promise.
	if h.stage.turns.count == 0 && promise.MayBeDown == 0 {
		return nil
	}
	return &turnsCheck{checkBase{h}}
}

// judge gives no verdict if no client could check the promise of the system.
func (c *turnsCheck) judge(finished) []Judgement {
	switch t := &c.host.stage.turns; {
	case t.areSkipped:
		return judgements(checker.NotTold(livenessWrite,
			"no probe succeeded in time after the recovery; if the servers need that long, raise Bounds"))
	case t.count == 0 || t.isTaken || c.host.system.Availability.MayBeDown == 0:
		return nil
	}
	return judgements(checker.NotTold(livenessWrite,
		"Availability.MayBeDown needs the default client of a ServiceOf whose Op draws writes"))
}

// judgeFailure returns all judgements on a run that has ended in a turn. The answers before the turns come first,
// since a wrong one is the better clue. The later ones are left out: their final reads are incomplete.
func (c *turnsCheck) judgeFailure(history []sim.Op) []Judgement {
	t := &c.host.stage.turns
	answers := checkOf[*answersCheck](c.host).judgeAnswers(history[:t.before], c.host.budget)
	return judgements(append(answers, *t.failure)...)
}

func (c *turnsCheck) declare(log *checklist.Log, r *Report) {
	hasTurn := slices.ContainsFunc(r.Reached, func(m sim.Reached) bool { return m.Mark == nemesis.MarkTurn })
	log.DeclareIf(hasTurn || c.host.system.Availability.MayBeDown > 0, checklist.MayBeDown)
}
