package harness

import (
	"slices"

	"schism/nemesis"
	"schism/scenarios/internal/cases/experiment"
	"schism/scenarios/internal/faults/classify"
)

// This file reports whether the faults that a user has asked for have had an effect.

// missedLines returns, for each entry of the schedule, the reason why it had no effect, or "". All are "" if the run
// has not watched its faults.
func (r *Report) missedLines() []string {
	missed := make([]string, len(r.Schedule))
	for _, effect := range r.effects() {
		missed[effect.Step] = effect.Missed
	}
	return missed
}

// effects returns the effects of the faults in r.Schedule, with their positions there as Step. It leaves out the calls,
// and the faults whose time the run has not reached. It returns none if the run has not watched its faults.
func (r *Report) effects() (all []experiment.Effect) {
	if len(r.Hits) == 0 {
		return nil
	}
	hits := make(map[int]Hit, len(r.Hits))
	for _, h := range r.Hits {
		hits[h.index] = h
	}

	for i, e := range r.Schedule {
		hit, hasHappened := hits[i]
		if classify.IsCall(e) || !hasHappened && !e.When.Waits() {
			continue
		}
		if !hasHappened {
			hit.Missed = "it waited in vain"
		}

		awaitsSuspicion := e.When.Mark == nemesis.MarkFewCopies // a correct system never raises it
		all = append(all, experiment.Effect{Step: i, Line: experiment.StepText(e), Kind: kindOfEffect(e.Do),
			Missed: hit.Missed, MayMiss: e.Do.Takes() == 0 || hit.awaitsMessages || awaitsSuspicion,
			IsLeaderless: hit.hasStandIn})
	}
	return all
}

// kindOfEffect is [FaultKind], but tells provocations apart: a leader takes a snapshot, and ignores timeout-now.
func kindOfEffect(f nemesis.Fault) string {
	fault, _ := classify.Fault(f)
	if p, provokes := fault.(nemesis.Provoke); provokes {
		return "provoke " + p.What
	}
	return FaultKind(fault.String())
}

// EffectsOfScript returns the effects of the lines of [Scenario.WithFaults] in r, except for repairs. Each Line has its
// time. A case has effects only with Options.Coverage, and only for the lines that it has kept. EffectsOfScript is
// exported for schism's own packages only.
func EffectsOfScript(r *Report) (all []experiment.Effect) {
	if r.Scenario == nil || r.Scenario.changes.Script == nil {
		return nil
	}
	isWritten := map[string]bool{}
	for _, e := range r.Scenario.Postpone(r.Scenario.changes.Script.Schedule()) {
		if e.Do.Takes() != 0 {
			isWritten[e.String()] = true
		}
	}
	if len(isWritten) == 0 {
		return nil
	}

	for _, effect := range r.effects() {
		effect.Line = r.Schedule[effect.Step].String()
		if isWritten[effect.Line] {
			all = append(all, effect)
		}
	}
	return all
}

// FilesToDamage returns the files that the plan of s must hit, or nil. It is exported for schism's own packages only.
func FilesToDamage(s *Scenario) []string {
	if s.changes.Script != nil {
		return nil
	}
	return s.System.Protocol.Deployment.DamagedFiles
}

// HasIdleFaults reports whether r is a seeded run of a script with faults, none of which has had an effect. Repairs and
// calls are no faults. With [FilesToDamage], it reports the same of the damage in the plan. It is exported for schism's
// own packages only.
func HasIdleFaults(r *Report) bool {
	if !r.Seeded {
		return false
	}
	damages := FilesToDamage(r.Scenario) != nil
	if r.Scenario.changes.Script == nil && !damages {
		return false
	}

	isFault := func(e nemesis.Entry) bool {
		if damages {
			return e.Do.Takes()&nemesis.TakesDurable != 0
		}
		return e.Do.Takes() != 0
	}
	hasHit := func(h Hit) bool { return h.Missed == "" && h.index < len(r.Schedule) && isFault(r.Schedule[h.index]) }
	return slices.ContainsFunc(r.Schedule, isFault) && !slices.ContainsFunc(r.Hits, hasHit)
}
