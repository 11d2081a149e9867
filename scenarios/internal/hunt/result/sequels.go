package result

import (
	"cmp"
	"slices"

	"schism/scenarios/internal/observe/raftrules"
)

// This file joins the findings of a bug that breaks several of Raft's rules. A run continues after a broken rule, so
// even the runs that were not shrunk show which violations come together.

// Sequel counts the runs that have broken Rule first, and also have the violation Then.
type Sequel struct {
	Rule Kind `json:"rule"`
	Then Kind `json:"then"`
	Runs int  `json:"runs"`
}

// Sequels is sorted, and has each pair of kinds once.
type Sequels []Sequel

// Add returns s with further runs. It may change s.
func (s Sequels) Add(more ...Sequel) Sequels {
	for _, sequel := range more {
		i, found := slices.BinarySearchFunc(s, sequel, func(a, b Sequel) int {
			return cmp.Or(compareKinds(a.Rule, b.Rule), compareKinds(a.Then, b.Then))
		})
		if found {
			s[i].Runs += sequel.Runs
		} else {
			s = slices.Insert(s, i, sequel)
		}
	}
	return s
}

// isRule reports whether the kind is a broken rule of Raft.
func (k Kind) isRule() bool { return raftrules.IsRule(k.ID) }

// joinSequels moves each finding that a broken rule explains into the finding of that rule.
func (r *Result) joinSequels(findings []*Finding) []*Finding {
	var sequels Sequels
	for _, c := range r.Checks {
		sequels = sequels.Add(c.Sequels...)
	}
	if sequels == nil {
		return findings
	}

	// If two rules follow each other, the earlier finding remains.
	for i := len(findings) - 1; i >= 0; i-- {
		effect := findings[i]
		at := slices.IndexFunc(findings, func(f *Finding) bool { return f != effect && sequels.explains(f, effect) })
		if at < 0 {
			continue
		}
		cause := findings[at]
		cause.Members = slices.Concat(cause.Members, effect.Members)
		if effect.isRule() && effect.Shrunk != nil && cause.Shrunk == nil {
			cause.Located = effect.Located
		}
		findings = slices.Delete(findings, i, i+1)
		i = len(findings) // the larger finding may explain one that was passed over
	}
	return findings
}

// explains reports whether the bug of one finding is the likely cause of another.
//
// The violation of the effect must come after a rule of the cause at least as often as it comes first. An independent
// bug meets that condition only if the cause fails half of all runs. For two rules whose fully shrunk runs have the
// same trigger, one common run is enough. The rules see neither reads nor liveness, and a panic has a place of its own.
func (s Sequels) explains(cause, effect *Finding) bool {
	switch {
	case !cause.isViolation() || !effect.isViolation() || cause.hasKind(effect.Kind):
		return false
	case effect.hasPlace() || effect.isAboutProgress() || effect.Shrunk != nil && effect.Shrunk.IsTransient:
		return false
	}

	together := 0
	for _, sequel := range s {
		if cause.hasKind(sequel.Rule) && sequel.Then == effect.Kind {
			together += sequel.Runs
		}
	}
	isUsual := together >= max(1, runsOf(effect.Members))
	if cause.Shrunk == nil || effect.Shrunk == nil {
		return isUsual
	}

	if effect.isBehind(cause.Located) {
		return false
	}
	isOneEnough := effect.isRule() && !cause.Shrunk.IsAborted && !effect.Shrunk.IsAborted
	isShared := func(t trigger) bool { return slices.Contains(cause.Shrunk.triggers(), t) }
	return slices.ContainsFunc(effect.Shrunk.triggers(), isShared) && (isUsual || isOneEnough && together > 0)
}
