package scenarios

import (
	"slices"
	"time"

	"schism/checker"
	"schism/nemesis"
	"schism/scenarios/harness"
	"schism/scenarios/internal/failure/caseedit"
	"schism/scenarios/internal/failure/cost"
	"schism/scenarios/internal/result"
	"schism/sim"
)

// This file collects the facts about a shrunk run by which a result groups failures into findings.

// shrunkOf describes the result of shrinking, whose run with its story is r. causes may be nil.
func shrunkOf(s *Shrunk, r *Report, causes *harness.Slice) *result.Shrunk {
	isExit := func(m harness.TimelineEvent) bool { return m.Kind == harness.MomentExit }
	shrunk := &result.Shrunk{Faults: s.To.Faults, Events: s.To.Events, IsAborted: s.Aborted,
		HasExit: slices.ContainsFunc(r.Moments, isExit), HasRestart: r.Restarts > 0}
	if causes != nil {
		shrunk.IsOverwritten = causes.Overwritten
		shrunk.NeedsLoss = causes.NeedsLoss
	}
	shrunk.IsTransient = !shrunk.IsOverwritten && isTransient(s.Case, r)
	shrunk.Further = furtherViolations(s.Case, r)
	shrunk.Avoidable = avoidableFaults(s.Case, r)
	for _, e := range r.Schedule {
		shrunk.Needs |= result.FaultsOf(e.Do.Takes()).MostSpecific()
	}
	if shrunk.Needs == 0 && len(s.Case.Interruptions) > 0 {
		shrunk.Needs = result.Interruption
		shrunk.Settings = slices.Clone(r.Scenario.System.Protocol.Deployment.Timing.Goroutines)
		return shrunk
	}
	for _, setting := range r.Settings {
		if setting != setting.Usual() {
			shrunk.Settings = append(shrunk.Settings, setting.Name)
		}
	}
	return shrunk
}

// kindOf returns the properties by which a run with the violation v is grouped with other runs.
func kindOf(v *sim.Violation) result.Kind {
	return result.Kind{ID: v.ID, Subkind: v.Subkind, Place: v.Place}
}

// furtherViolations returns the other violations of r, the run of c. They include those that clients see if no
// invariant stops the run, and if it ends with final reads, which the shrinker may have removed.
func furtherViolations(c *Case, r *Report) (kinds []result.Kind) {
	if len(r.Violations) == 0 {
		return nil
	}
	violations := r.Violations
	whole := caseedit.Inputs(c)
	caseedit.RestoreFinalReads(whole)
	if caseedit.Recovers(whole) { // otherwise even a correct system may fail the checks at the end
		continued, err := whole.Run(Options{Outside: true, NoDigest: true, Budget: harness.QuickBudget})
		if err == nil {
			violations = slices.Concat(violations, continued.Violations)
		}
	}
	for _, v := range violations {
		if kind := kindOf(v); kind != kindOf(violations[0]) && !slices.Contains(kinds, kind) {
			kinds = append(kinds, kind)
		}
	}
	return kinds
}

// isTransient reports whether r, the run of c, has a wrong answer that is right if its operation comes well after the
// last fault. That holds for a stale read, but not if a write has damaged the state.
func isTransient(c *Case, r *Report) bool {
	const settling = 2 * time.Second
	if r.Violation != nil || len(r.Violations) == 0 {
		return false
	}
	judged := r.Judged()
	if judged.Blocked < 0 || judged.Blocked >= len(judged.Core) {
		return false
	}
	wrong := judged.Core[judged.Blocked]
	last := harness.LastInstant(c.Schedule)
	line := 0
	for _, op := range r.History {
		if op.Client == wrong.Client && op.CallSeq < wrong.CallSeq {
			line++
		}
	}
	client := wrong.Client.Number() - 1
	if client < 0 || client >= len(c.Workload) || line >= len(c.Workload[client]) { // as for a final read
		return false
	}
	later := caseedit.Inputs(c)
	caseedit.RemoveEnding(later)
	later.Workload[client][line] = harness.WithPause(c.Workload[client][line], max(0, last.Sub(wrong.Call))+settling)
	again, err := later.Run(Options{NoDigest: true, Budget: harness.QuickBudget})
	return err == nil && again.Verdict == checker.Valid
}

// avoidableFaults reports which of the power losses and crashes of c can be replaced by a milder fault, so that the
// first violation of its run r stays.
//
// The shrinker removes faults, but does not replace a crash by another kind of fault. A stale read, for example, needs
// a server that misses a write. A crash does that as well as a partition, although the bug has nothing to do with
// restarts. And if the budget of the shrinker ends early, it leaves a power loss where a plain crash would do.
func avoidableFaults(c *Case, r *Report) (avoidable result.Faults) {
	var kinds result.Faults
	for _, e := range c.Schedule {
		if !isLateStart(e) {
			kinds |= result.FaultsOf(e.Do.Takes())
		}
	}
	if len(r.Violations) == 0 || r.Restarts == 0 {
		return 0
	}
	isSilenceEnough := slices.ContainsFunc(c.Schedule, isLateStart)
	if kinds&result.Crash != 0 {
		isSilenceEnough = anyFailsAs(r, caseedit.Silenced(c)...)
	}
	if isSilenceEnough {
		return result.PowerLoss | result.Crash
	}
	powered := caseedit.Inputs(c)
	powered.Schedule = result.PowerLoss.RemoveFrom(c.Schedule)
	if kinds&result.PowerLoss != 0 && anyFailsAs(r, powered) {
		return result.PowerLoss
	}
	return 0
}

// isLateStart reports whether e is a plain crash at the first instant of a run, when a server has nothing to forget.
func isLateStart(e nemesis.Entry) bool {
	crash, isCrash := e.Do.(nemesis.Crash)
	return isCrash && crash.Loss == sim.PowerLoss{} && e.When == sim.Trigger{}
}

// anyFailsAs reports whether one of some changed copies of a case has the first violation of r, the run of that case.
//
// Other faults change the timing, so small cases are also tried with other seeds. Large ones are not, since they would
// then meet the other bugs of the system too.
func anyFailsAs(r *Report, cases ...*Case) bool {
	const smallCase, typicalSeeds = 20, 20
	seeds := 1
	if cases[0].Things() <= smallCase {
		seeds = cost.Runs(r.Scenario, typicalSeeds, 1)
	}
	runner := cases[0].Runner()
	for n := range uint64(seeds) {
		for _, c := range cases {
			c = caseedit.Inputs(c)
			c.Seed += n
			again, err := runner.RunCase(c, Options{NoDigest: true, Budget: harness.QuickBudget})
			if err == nil && again.Verdict == checker.Invalid && again.Known == nil &&
				kindOf(again.Violations[0]) == kindOf(r.Violations[0]) {
				return true
			}
		}
	}
	return false
}
