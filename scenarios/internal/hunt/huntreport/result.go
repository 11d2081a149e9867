package huntreport

import (
	"fmt"
	"slices"
	"strings"

	"schism/scenarios/harness"
	"schism/scenarios/internal/faults/classify"
	"schism/scenarios/internal/hunt/result"
	"schism/scenarios/tool/ending"
	"schism/sim"
	"schism/sim/printable"
)

// ResultOptions configures [HuntReport.Result]. It is exported for schism's own packages only.
type ResultOptions struct {
	// Command returns the command line for a subcommand. If it is nil, the result has no commands.
	Command func(subcommand string, args ...string) string
	// ListMarks lists the marks that no run has reached, even after few runs.
	ListMarks bool
	// OwesSeeds is set if the time limit does not excuse seeds that were not run.
	OwesSeeds bool
	// ForShrinking makes the first run of each failure its example, in place of the shortest, and lists other runs that
	// may be worth shrinking. It needs a report of [schism/scenarios.HuntAll].
	ForShrinking bool
}

// Result returns the result of the hunt, with a check for each of Tallies. It is exported for schism's own packages
// only.
func (r *HuntReport) Result(o ResultOptions) *result.Result {
	if o.Command == nil {
		o.Command = NoCommand
	}
	figures := r.figures()
	res := &result.Result{End: r.End, Wall: r.Wall, KnownRuns: r.Known, Notices: slices.Clone(r.Notices),
		Figures: figures.all, Statistics: figures.statistics, NotTested: r.notTested(&o), Claims: r.claims(),
		Charts: r.distributions(), Rows: r.experiments(), OwesRuns: r.owesRuns()}
	if len(r.ChecksOff) > 0 { // a caller may have removed them
		res.ChecksOff = checksOff(r.systems())
	}
	res.Include(r.plantedLosses())
	for i := range r.Tallies {
		t := &r.Tallies[i]
		c := &result.Check{Scenario: harness.KeyOf(t.Scenario), Runs: t.Runs, Spent: t.Spent,
			IsUnfinished: t.Runs == 0}
		if i < len(r.Summaries) {
			c.Spread = r.Summaries[i].spread()
			c.Sequels = slices.Clone(r.Summaries[i].Raft.Sequels)
			r.addFailingRuns(c, t.Scenario, r.Summaries[i].Groups, &o)
			r.addSweeps(res, c, i, &o)
			r.addUnrun(c, i, &o)
		}
		if t.Runs > 0 {
			c.Seeds = t.Seeds.String()
		}
		r.addProblems(c, t, &o)
		res.Checks = append(res.Checks, c)
	}
	for _, g := range r.Groups() {
		if g.Best.Known {
			line := g.Best.line(r.nameOf(&g.Best))
			res.Known = append(res.Known, fmt.Sprintf("%s (%s)", line, printable.Count(g.Runs, "run")))
		}
	}
	if r.hasNoShare() {
		res.HasNoShare = true
		res.NotTested = append(res.NotTested, "the other shards have all the runs, so only merge has a result")
	}
	res.Verdict = res.VerdictWord()
	return res
}

// hasNoShare reports whether r is that of a shard for which no run was planned, as when a sweep has fewer runs than
// there are shards.
func (r *HuntReport) hasNoShare() bool {
	hasUnrun := slices.ContainsFunc(r.Summaries, func(s HuntSummary) bool { return s.Unrun > 0 })
	return r.IsShard && r.Runs == 0 && r.End == ending.Complete && !hasUnrun
}

// NoCommand is the ResultOptions.Command of a result without commands.
func NoCommand(string, ...string) string { return "" }

// addFailingRuns adds a failure to c for each group of runs that have a new violation, or no verdict.
func (r *HuntReport) addFailingRuns(c *result.Check, s *harness.Scenario, groups []FindingGroup, o *ResultOptions) {
	for _, g := range groups {
		if g.Best.Expected || g.Best.Known {
			continue
		}
		f := FailureOfFinding(&g.Best, s, o.Command)
		f.Runs = g.Runs
		f.RunName = r.nameOf(&g.Best)
		var runs []result.Run
		for _, sample := range r.Samples {
			if sample.Scenario == harness.KeyOf(s) && KindOfFinding(&sample.Finding) == f.Kind &&
				(o.ForShrinking || sample.Seed == f.Seed && sample.Line == f.Line) {
				runs = append(runs, FailureWithRun(sample, s, o.Command).Run)
			}
		}
		switch {
		case len(runs) == 0:
		case o.ForShrinking:
			f.Run = runs[0]
			f.Others = runs[1:]
		default:
			f.Violations = runs[0].Violations
		}
		c.Fail(f)
	}
}

// KindOfFinding returns the properties by which f is grouped with other runs.
func KindOfFinding(f *Finding) result.Kind {
	return result.Kind{ID: f.ID, Subkind: f.Subkind, Place: f.Place}
}

// status returns the status that the run of f gives its scenario.
func (f *Finding) status() result.Status {
	switch {
	case f.Unknown():
		return result.Unknown
	case f.Expected || f.Known:
		return result.Passed
	}
	return result.Failed
}

// FailureOfFinding returns the run of f, which belongs to s, as a failure.
func FailureOfFinding(f *Finding, s *harness.Scenario, command func(string, ...string) string) result.Failure {
	subcommand := "run"
	if f.ID == harness.NotDeterministic {
		subcommand = "diverge"
	}
	failure := result.Failure{Status: f.status(), Kind: KindOfFinding(f), Runs: 1, HasSeed: true,
		Run: result.Run{Seed: f.Seed, Line: f.Line, Command: command(subcommand, f.arguments(s)...)}}
	failure.RunName = NameIn(s, f)
	if kinds, err := classify.ParseKinds(f.Without); err == nil {
		failure.Omitted = result.Faults(kinds)
	}
	if f.Unknown() {
		failure.Headline = f.Reason
	} else {
		run := harness.Report{Scenario: s, Violations: []*sim.Violation{{ID: f.ID, Subkind: f.Subkind, Place: f.Place}}}
		failure.Headline = run.Headline(nil)
	}
	return failure
}

// FailureWithRun is [FailureOfFinding] with the faults and the violations of the sample.
func FailureWithRun(run Sample, s *harness.Scenario, command func(string, ...string) string) result.Failure {
	f := FailureOfFinding(&run.Finding, s, command)
	f.Faults = run.Faults
	f.Violations = run.Violations
	return f
}

// NewProblem returns a failure that is not one of a seed. The command repeats it.
func NewProblem(status result.Status, id, headline, command string) result.Failure {
	run := result.Run{Headline: headline, Command: command}
	return result.Failure{Status: status, Kind: result.Kind{ID: id}, Run: run}
}

// addUnrun takes the verdict from the scenario with an index, if it lacks planned seeds without a reason. This is the
// gate before any pass: a part of a hunt that has ended for an unknown cause cannot count as done.
func (r *HuntReport) addUnrun(c *result.Check, index int, o *ResultOptions) {
	t := &r.Tallies[index]
	sum := &r.Summaries[index]
	hasReason := r.Violations+r.Unknown > 0 || r.TrialError != nil || t.NoVerdict != "" || r.End.IsPremature()
	isExcused := r.Interrupted && (!o.OwesSeeds || t.Runs == 0 || t.Scenario.Mutant()) || !r.Interrupted && hasReason
	if sum.Unrun == 0 || isExcused || sum.Refusal != "" {
		return
	}

	done := t.Runs
	if harness.IsSwept(t.Scenario) {
		done = len(sum.Sweeps) + sum.Folded.Seeds
	}
	id := "seeds not run"
	if r.Interrupted {
		id = "out of time"
	}
	headline := fmt.Sprintf("%d of %s were run", done, printable.Count(done+sum.Unrun, "seed"))
	all := t.Seeds.After(0, done+sum.Unrun)
	c.Fail(NewProblem(result.Unknown, id, headline, o.Command("hunt", c.Scenario, "--seeds", all.String())))
}

// addProblems adds the failures of a scenario that none of its runs shows alone.
func (r *HuntReport) addProblems(c *result.Check, t *Tally, o *ResultOptions) {
	s := t.Scenario
	add := func(status result.Status, id, headline, command string) *result.Failure {
		c.Fail(NewProblem(status, id, headline, command))
		return c.Failures[len(c.Failures)-1]
	}
	key := harness.KeyOf(s)
	run := func(seed uint64) string { return o.Command("run", key, "--seed", fmt.Sprint(seed)) }
	if r.TrialError != nil && t.NoVerdict == r.TrialError.Error() {
		f := add(result.Failed, result.TrialID, "The trial run has failed", "")
		f.Text = strings.TrimSuffix(t.NoVerdict, "\n") + "\n"
		return
	}
	for _, slow := range t.Slow() {
		f := add(result.Failed, "slow: "+slow.ID, strings.TrimPrefix(slow.String(), key+": "), run(slow.Seed))
		f.Label = "SLOW"
		f.Title = slow.ID
		f.Runs = slow.SlowRuns
	}
	if slices.Contains(r.Missed, key) {
		headline := fmt.Sprintf("%d or more runs did not find the known bug of the scenario: %s", MutantRuns,
			strings.Join(s.Finds, " or "))
		// A hunt of one name would not expect the bug, and so would pass.
		command := o.Command("ci", append([]string{key}, ciFlags(t.Seeds)...)...)
		f := add(result.Failed, "mutant missed", headline, command)
		f.Label = "MISSED"
	}
	if t.Vacuous() {
		id := "the runs prove nothing"
		if t.Operations.noneSucceeded() {
			id = "no operation succeeded"
		}
		add(result.Unknown, id, t.NoVerdict, run(t.Seeds.First))
	}
	for _, mark := range s.Want {
		if r.owesMark(t, mark) && slices.Contains(r.Unreached, key+": "+mark) {
			headline := fmt.Sprintf("%s did not reach the mark %s", printable.Count(t.Runs, "run"), mark)
			add(result.Unknown, "mark not reached", headline, o.Command("hunt", key, "--seeds", c.Seeds))
		}
	}
}

// ciFlags returns the flags with which ci gives a planted bug the first seeds of a range, as far as a commit can name
// them.
func ciFlags(seeds harness.Seeds) []string {
	step := max(1, seeds.Step)
	flags := []string{"--seeds-per-scenario", fmt.Sprint(MutantRuns * step), "--corpus="}
	if step > 1 {
		flags = append(flags, "--shard", fmt.Sprint("1/", step))
	}
	return append(flags, "--commit", fmt.Sprintf("%012x", seeds.First))
}

// owesMark reports whether the runs of t must have reached a mark of their scenario. A correct system may miss one in a
// few runs, and in one shard. Some marks of the built-in scenarios are rare, and no user can change these. A finding
// ends the runs early, so a scenario with one owes its marks as late as those.
func (r *HuntReport) owesMark(t *Tally, mark string) bool {
	runs := runsForMarks
	if harness.IsBuiltInMark(t.Scenario, mark) || r.Violations+t.Mutants > 0 {
		runs = runsForOwnMarks
	}
	return t.Runs >= runs && !r.IsShard && !r.HasOtherFaults
}

// These are the numbers of runs of a scenario from which a mark that none has reached is no longer chance.
const (
	runsForMarks    = 30
	runsForOwnMarks = 200
)

// maxMarks is the number of marks, and of faults that never fired, that are listed without a table of coverage.
const maxMarks = 5

// notTested returns the lines on the gaps of the hunt.
func (r *HuntReport) notTested(o *ResultOptions) []string {
	lines := r.withoutRuns()
	endedEarly := r.Interrupted || r.End == ending.Failure
	for _, t := range r.Tallies {
		if slices.Contains(r.Pending, harness.KeyOf(t.Scenario)) && !endedEarly {
			lines = append(lines, fmt.Sprintf("not found yet: the known bug of %s (%s; a rare bug takes up to %d)",
				harness.KeyOf(t.Scenario), printable.Count(t.Runs, "seed"), MutantRuns))
		}
	}
	lines = append(lines, r.unexercised()...)
	lines = append(lines, r.bySystem(func(sum *HuntSummary) []string { return sum.Excuses.Lines() })...)
	lines = append(lines, r.bySystem(func(sum *HuntSummary) []string { return sum.Raft.gapLines() })...)
	lines = append(lines, r.bySystem(func(sum *HuntSummary) []string { return sum.Operations.droppedLines() })...)
	lines = append(lines, r.bySystem((*HuntSummary).silentLines)...)
	list := func(label string, items []string) {
		for i, item := range items {
			if left := len(items) - i; i == maxMarks && left > 1 && r.Coverage == nil {
				lines = append(lines, fmt.Sprintf("and %d more, which hunt --coverage lists", left))
				return
			}
			lines = append(lines, label+": "+item)
		}
	}
	if o.ListMarks || r.Coverage != nil || r.Runs >= runsForMarks*len(r.Tallies) {
		list("not reached by any run", r.Unreached)
	}
	list("never fired", r.NeverFired)
	return slices.Concat(lines, r.linesLeft(), r.Code.neverRan())
}

// withoutRuns returns a line with the scenarios that have had no run, or nil if there are none.
func (r *HuntReport) withoutRuns() []string {
	const mostNames = 10
	var names []string
	for _, t := range r.Tallies {
		if t.Runs == 0 {
			names = append(names, harness.KeyOf(t.Scenario))
		}
	}
	count := len(names)
	if count == 0 {
		return nil
	}

	line := fmt.Sprintf("%d of %s had no run", count, printable.Count(len(r.Tallies), "scenario"))
	if r.End == ending.Failure { // the reader has come for the finding
		return []string{line + " before the failure"}
	}
	if count > mostNames {
		names = append(names[:mostNames], "…")
	}
	return []string{line + ": " + strings.Join(names, ", ")}
}
