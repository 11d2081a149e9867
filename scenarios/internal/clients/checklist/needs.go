package checklist

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"schism/checker"
	"schism/scenarios/internal/cases/doubt"
	"schism/scenarios/internal/clients/promise"
)

// Needs returns the checks that can have found the violation of the run of l. isJudged is set if a judge has found it
// after the run.
func (l Log) Needs(id string, isJudged bool) []Check {
	return append(l.finders(id, isJudged), l.exercised(isAdded)...)
}

// finders is Needs without the added checks.
func (l Log) finders(id string, isJudged bool) []Check {
	if own := l.exercised(func(name string) bool { return rowOf(name).canReport(id) }); own != nil {
		return own
	}

	levels := l.exercised(isLevel)
	switch {
	case levels != nil && promise.IsWrongAnswer(id):
		return levels[:1] // the first is that of the test, and implies the others
	case isJudged:
		return l.exercised(isJudge)
	case isAlwaysChecked(id):
		return nil
	}
	// The run does not show which of the user's observers has reported the violation.
	return l.exercised(func(name string) bool { return name == Observers || name == Conformance })
}

// exercised returns the exercised checks whose names satisfy keep.
func (l Log) exercised(keep func(name string) bool) (checks []Check) {
	for _, u := range l.uses {
		if u.isExercised && keep(u.Name) {
			checks = append(checks, u.Check)
		}
	}
	return checks
}

// Refine returns the needs of a case whose violation is fixed, given the log of its passing runs. One judge often
// returns the reports of several checks. If the passing runs have a report with the violation's ID, the case needs that
// report from now on. That cannot be known earlier, since a judge may also return its report only if it fails.
//
// If that report is the one of a built-in workload, the case needs its level instead. A failure of an older release
// lacks the level, and so does a case that has never failed.
func (l Log) Refine(id string, needs []Check) []Check {
	added, others := splitAdded(needs)
	report := Check{Name: id}
	needsJudge := slices.ContainsFunc(needs, func(c Check) bool { return isJudge(c.Name) })
	levels := l.exercised(isLevel)

	switch {
	case !l.meets(report):
		return needs
	case levels != nil && promise.IsWrongAnswer(id) && (needsJudge || others == nil):
		return append(levels[:1], added...)
	case needsJudge:
		return append([]Check{report}, added...)
	}
	return needs
}

// Lacks returns a doubt for each of the needs that the runs of l have not met. id is the violation of the case.
func (l Log) Lacks(id string, needs []Check) (doubts []doubt.Doubt) {
	for _, w := range l.waivers {
		if w.id == id || strings.HasSuffix(w.id, ":") && strings.HasPrefix(id, w.id) {
			return []doubt.Doubt{{Kind: doubt.Excused, Subject: w.field, Detail: id}}
		}
	}

	implied := l.impliedBy(id)
	kind := doubt.LostCheck
	if slices.ContainsFunc(implied, func(need Check) bool { return !l.meets(need) }) {
		kind = doubt.ImpliedCheck
	}
	if len(needs) == 0 {
		needs = implied
	}
	for _, need := range needs {
		if !l.meets(need) {
			doubts = append(doubts, doubt.Doubt{Kind: kind, Subject: describe(need.Name), Detail: l.shortfall(need)})
		}
	}
	return doubts
}

// impliedBy returns the needs of a case that records none, as older cases do. Their tolerances are not known.
func (l Log) impliedBy(id string) (needs []Check) {
	isBuiltIn := len(l.uses) == len(l.exercised(isAdded)) // their runs list no other checks
	if isBuiltIn || l.meets(Check{Name: id}) {
		return nil
	}
	for _, r := range table {
		if r.IsSole && r.canReport(id) {
			needs = append(needs, Check{r.Name, math.MaxInt64})
		}
	}
	if id == checker.Linearizability && l.exercised(isLevel) != nil {
		needs = append(needs, Check{Level(checker.Linearizable.String()), math.MaxInt64})
	}
	return needs
}

func (l Log) meets(need Check) bool {
	return slices.ContainsFunc(l.uses, func(u use) bool {
		isStrictEnough := u.Name == need.Name || isLevel(need.Name) && isStrongestLevel(u.Name)
		return isStrictEnough && u.Allows <= need.Allows && (u.isExercised || rowOf(u.Name).IsWitnessOptional)
	})
}

// isStrongestLevel reports whether a check is a level that implies every other level of its model.
func isStrongestLevel(name string) bool {
	return name == Level(checker.Linearizable.String()) || name == Level("strict-serializable")
}

// shortfall returns the reason why the runs of l do not meet a need, as a clause.
func (l Log) shortfall(need Check) string {
	i := slices.IndexFunc(l.uses, func(u use) bool { return u.Name == need.Name })
	switch {
	case i < 0:
		return "which none of its runs has"
	case l.uses[i].Allows > need.Allows && isLevel(need.Name):
		return "under which a crash may now lose more"
	case l.uses[i].Allows > need.Allows:
		return fmt.Sprintf("which now allows %v instead of %v", l.uses[i].Allows, need.Allows)
	case rowOf(need.Name).Idle != "":
		return "but " + rowOf(need.Name).Idle
	}
	return "whose pattern has matched no line"
}

// describe returns the name of a check as a noun.
func describe(name string) string {
	if level, ok := strings.CutPrefix(name, levelPrefix); ok {
		return "the level " + level
	}
	if field, ok := strings.CutPrefix(name, addedPrefix); ok {
		return "the " + field + " that its test has added"
	}
	if noun := rowOf(name).Noun; noun != "" {
		return noun
	}
	return "the check " + name
}
