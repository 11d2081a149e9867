package result

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"schism/scenarios/internal/faults/classify"
	"schism/sim"
	"schism/sim/printable"
)

// Located is a failure with the check that has it.
type Located struct {
	Check *Check
	*Failure
}

// Finding is a group of failures that look alike; groups.go has the rules. It may hold several bugs, and one bug may be
// in several findings. The failures of saved cases form findings of their own.
//
// A run that was not shrunk is not known to need any fault. It counts for the finding of its kind if there is only one.
// If there are several, it counts for none of them, and is part of a [Rest].
type Finding struct {
	// Located is the example: the smallest shrunk failure, if there is one.
	Located
	// Members lists all failures of the finding.
	Members []Located
	// isFrequent is set if ci has lost so many runs to the finding that the user should know a way past it.
	isFrequent bool
}

// Rest counts the runs that were not shrunk, of a kind that has several findings.
type Rest struct {
	Kind
	Runs int `json:"runs"`
}

// String returns "not shrunk: 98 more runs with linearizability".
func (r Rest) String() string {
	return fmt.Sprintf("not shrunk: %s with %v", printable.Count(r.Runs, "more run"), r.Kind)
}

// failures returns all failures, in the order of the checks.
func (r *Result) failures() (all []Located) {
	for _, c := range r.Checks {
		for _, f := range c.Failures {
			all = append(all, Located{c, f})
		}
	}
	return all
}

// isViolation reports whether l stands for runs of a scenario that have a violation.
func (l Located) isViolation() bool { return l.Check.File == "" && l.Status == Failed && l.HasSeed }

// isRegression reports whether l is a saved case whose own run has a violation that it does not expect.
func (l Located) isRegression() bool {
	return l.Check.File != "" && l.Status == Failed && !l.IsOfVariant
}

// byKind divides failures into those of single saved cases, and those of scenarios with equal kinds and statuses.
func byKind(failures []Located) (groups [][]Located) {
	type key struct {
		Kind
		Status
	}
	places := make(map[key]int)
	for _, l := range failures {
		if l.Check.File != "" {
			groups = append(groups, []Located{l})
			continue
		}
		k := key{l.Kind, l.Status}
		if _, found := places[k]; !found {
			places[k] = len(groups)
			groups = append(groups, nil)
		}
		groups[places[k]] = append(groups[places[k]], l)
	}
	return groups
}

// Findings returns the findings, with the regressions first, and the runs that count for none of them.
func (r *Result) Findings() (findings []*Finding, rests []Rest) {
	failures := r.failures()
	ofShrunk := groupShrunk(slices.DeleteFunc(slices.Clone(failures), func(l Located) bool { return !l.isViolation() }))
	for _, group := range byKind(failures) {
		kind := group[0].Kind
		var owners []*Finding
		if group[0].isViolation() {
			owners = slices.DeleteFunc(slices.Clone(ofShrunk), func(f *Finding) bool { return !f.hasKind(kind) })
		}
		switch len(owners) {
		case 0:
			example := slices.IndexFunc(group, func(l Located) bool { return l.Case != "" })
			if example < 0 {
				example = max(0, slices.IndexFunc(group, func(l Located) bool { return l.Account.Steps != nil }))
			}
			owners = []*Finding{{Located: group[example], Members: group}}
		case 1:
			others := slices.DeleteFunc(owners[0].Members, func(l Located) bool { return l.Kind == kind })
			owners[0].Members = append(others, group...)
		default:
			if runs := runsOf(group) - shrunkRunsOf(group); runs > 0 {
				rests = append(rests, Rest{Kind: kind, Runs: runs})
			}
		}
		for _, f := range owners {
			findings = appendNew(findings, f)
		}
	}
	findings = joinRegressions(r.joinSequels(joinRoots(findings)))
	r.markFrequent(findings)
	slices.SortStableFunc(findings, func(a, b *Finding) int { return cmp.Compare(a.rank(), b.rank()) })
	return findings, rests
}

// AreOneFinding reports whether two violations of scenarios look alike.
func AreOneFinding(a, b *Failure) bool {
	both := Result{Checks: []*Check{{Failures: []*Failure{a, b}}}}
	findings, _ := both.Findings()
	return len(findings) == 1
}

// trueFirst compares two conditions.
func trueFirst(a, b bool) int { return cmp.Compare(sim.Bit(b), sim.Bit(a)) }

func runsOf(failures []Located) (runs int) {
	for _, l := range failures {
		runs += l.Runs
	}
	return runs
}

// rank is the place of a failure in reports: regressions, violations, and then the other problems by their severity.
func (l Located) rank() int {
	switch {
	case l.isRegression():
		return 0
	case l.isViolation():
		return 1
	}
	return 2 + int(Failed-l.Status)
}

// label returns the word with which the entry of a failure begins.
func (l Located) label() string {
	switch {
	case l.Label != "":
		return l.Label
	case l.isRegression():
		return "REGRESSION"
	case l.isViolation() || l.IsOfVariant:
		return "VIOLATION"
	case l.Status == Unknown:
		return "no verdict"
	}
	return l.Status.String()
}

// subject names the saved case or the run: "store/dense seed 7".
func (l Located) subject() string {
	if l.Check.File == "" && l.HasSeed {
		return cmp.Or(l.RunName, fmt.Sprintf("%s seed %d", l.Check.Name(), l.Seed))
	}
	return l.Check.Name()
}

// Heading returns the line that names a failure: "VIOLATION: store/dense seed 7: linearizability".
func (l Located) Heading() string {
	text := l.label() + ": " + l.subject()
	if name := cmp.Or(l.Title, l.ID); name != Unknown.String() {
		text += ": " + name
	}
	return oneLine(text)
}

// titles returns the title of a failure in a document, and a remark below it, which may be "". The headline of a
// violation can stand alone. That of another problem, such as "40 of 50 seeds were run", needs a title above it.
func (l Located) titles() (title, remark string) {
	if l.HasSeed && l.Status >= Open && l.Headline != "" {
		return l.Headline, ""
	}
	name := cmp.Or(l.Title, l.ID)
	if name == Unknown.String() {
		name = "a run has no verdict"
	}
	return l.Check.Name() + ": " + name, l.Headline
}

// scenarios returns the names of the scenarios in which the finding has occurred.
func (f *Finding) scenarios() (names []string) {
	for _, l := range f.Members {
		names = appendNew(names, l.Check.Scenario)
	}
	return names
}

// hasKind reports whether a failure of the finding has the given kind.
func (f *Finding) hasKind(kind Kind) bool {
	return slices.ContainsFunc(f.Members, func(l Located) bool { return l.Kind == kind })
}

// otherKinds returns the violations that the runs of the finding have in place of that of its example.
func (f *Finding) otherKinds() (kinds []Kind) {
	for _, l := range f.Members {
		if l.Kind != f.Kind {
			kinds = appendNew(kinds, l.Kind)
		}
	}
	return kinds
}

// shrunkRunsOf returns the number of the runs of failures that were shrunk.
func shrunkRunsOf(failures []Located) (runs int) {
	for _, l := range failures {
		if l.Shrunk != nil {
			runs++
		}
	}
	return runs
}

// count returns the extent of the finding, such as "86 runs, 4 shrunk". It returns "" if the example is all of it.
func (f *Finding) count() string {
	const mostNames = 3
	runs, shrunk := runsOf(f.Members), shrunkRunsOf(f.Members)
	switch {
	case f.IsOfVariant:
		return onlyVariant
	case f.Check.File != "":
		return ""
	case runs == shrunk && runs > 0:
		return printable.Count(runs, "shrunk run")
	case shrunk > 0:
		return fmt.Sprintf("%s, %d shrunk", printable.Count(runs, "run"), shrunk)
	case runs > 1:
		return printable.Count(runs, "run")
	}
	others := slices.DeleteFunc(f.scenarios(), func(name string) bool { return name == f.Check.Scenario })
	switch {
	case len(others) == 0:
		return ""
	case len(others) > mostNames:
		return "also in " + printable.Count(len(others), "other scenario")
	}
	return "also in " + printable.List(others)
}

// needs describes the faults that the example needs. It returns "" if the example was not shrunk.
func (f *Failure) needs() string {
	switch s := f.Shrunk; {
	case s == nil:
		return ""
	case s.IsAborted && s.Needs != 0:
		return fmt.Sprintf("shrinking ended early, and left %v", s.Needs)
	case s.Needs == 0 && s.NeedsLoss:
		return "needs a lost message"
	}
	return "needs " + f.Shrunk.Needs.String()
}

// facts returns the subkind, the count, the needs and the other violations of the finding, as far as it has them.
func (f *Finding) facts() string {
	facts := []string{f.shownSubkind(), f.count(), f.needs()}
	facts = slices.DeleteFunc(facts, func(fact string) bool { return fact == "" })
	if f.Omitted != 0 {
		facts = append(facts, "found without "+classify.Kinds(f.Omitted).InWords())
	}
	var others []string
	for _, kind := range f.otherKinds() {
		others = appendNew(others, kind.String())
	}
	if others != nil {
		facts = append(facts, "other runs have "+printable.List(others))
	}
	return oneLine(strings.Join(facts, "; "))
}
