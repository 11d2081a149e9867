package corpus

import (
	"fmt"
	"slices"
	"time"

	"schism/checker"
	"schism/checker/model"
	"schism/nemesis"
	"schism/scenarios/harness"
	"schism/scenarios/internal/clients/attempts"
	"schism/scenarios/internal/failure/caseedit"
	"schism/scenarios/internal/failure/pool"
	"schism/scenarios/internal/failure/shrink"
	"schism/scenarios/internal/faults/classify"
	"schism/scenarios/internal/hunt/result"
	"schism/sim"
)

// This file collects the facts about a shrunk run by which a result groups failures into findings.

// shrunkOf describes the result of shrinking, whose run with its story is r. causes may be nil. Some facts take
// further runs, which begin only while mayRun allows it. If mayRun is nil, there is no limit.
func shrunkOf(s *shrink.Shrunk, r *harness.Report, causes *harness.Slice, mayRun func() bool) *result.Shrunk {
	if mayRun == nil {
		mayRun = func() bool { return true }
	}
	isExit := func(m harness.TimelineEvent) bool { return m.Kind == harness.MomentExit }
	shrunk := &result.Shrunk{Faults: s.To.Faults, Events: s.To.Events, IsAborted: s.Aborted,
		HasExit: slices.ContainsFunc(r.Moments, isExit), HasRestart: r.Restarts > 0}
	if causes != nil {
		shrunk.IsOverwritten = causes.Overwritten
		shrunk.NeedsLoss = causes.NeedsLoss
	}
	var whole *harness.Report
	if mayRun() {
		whole = wholeRun(s.Case)
	}
	shrunk.IsTransient = !shrunk.IsOverwritten && mayRun() && isTransient(s.Case, r, whole)
	shrunk.Further = FurtherViolations(r, whole)
	shrunk.Avoidable = avoidableFaults(s.Case, r, mayRun)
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

// KindOf returns the properties by which a run with the violation v is grouped with other runs.
func KindOf(v *sim.Violation) result.Kind {
	return result.Kind{ID: v.ID, Subkind: v.Subkind, Place: v.Place}
}

// wholeRun returns the run of c in which no invariant stops the clients, and which ends with final reads, although the
// shrinker may have removed those. It returns nil if c does not end its faults, since even a correct system may then
// fail the checks at the end.
func wholeRun(c *harness.Case) *harness.Report {
	c = caseedit.Inputs(c)
	caseedit.RestoreFinalReads(c)
	if !caseedit.Recovers(c) {
		return nil
	}
	whole, err := c.Run(harness.Options{Outside: true, NoDigest: true, Budget: harness.QuickBudget})
	if err != nil {
		return nil
	}
	return whole
}

// FurtherViolations returns the other violations of the run r, and those of its result of wholeRun.
func FurtherViolations(r, whole *harness.Report) (kinds []result.Kind) {
	if len(r.Violations) == 0 {
		return nil
	}
	violations := r.Violations
	if whole != nil {
		violations = slices.Concat(violations, whole.Violations)
	}
	for _, v := range violations {
		if kind := KindOf(v); kind != KindOf(violations[0]) && !slices.Contains(kinds, kind) {
			kinds = append(kinds, kind)
		}
	}
	return kinds
}

// isTransient reports whether r, the run of c, has a wrong answer that is right if its operation comes well after the
// last fault. That holds for a stale read, but not if a write has damaged the state. whole is the result of wholeRun.
func isTransient(c *harness.Case, r, whole *harness.Report) bool {
	const settling = 2 * time.Second
	if r.Violation != nil || len(r.Violations) == 0 {
		return false
	}
	judged := r.Judged()
	if judged.Blocked < 0 || judged.Blocked >= len(judged.Core) {
		return false
	}
	wrong := judged.Core[judged.Blocked]
	isWrong := func(op sim.Op) bool { return op.CallSeq == wrong.CallSeq }
	at := slices.IndexFunc(r.History, isWrong)
	if at >= 0 && whole != nil && mayHaveLasted(whole.History, r.History[at]) {
		return false
	}
	last := harness.LastInstant(c.Schedule)
	line := lineOfCall(r.History, wrong)
	client := wrong.Client.Number() - 1
	if client < 0 || client >= len(c.Workload) || line >= len(c.Workload[client]) { // as for a final read
		return false
	}
	later := caseedit.Inputs(c)
	caseedit.RemoveEnding(later)
	later.Workload[client][line] = harness.WithPause(c.Workload[client][line], max(0, last.Sub(wrong.Call))+settling)
	again, err := later.Run(harness.Options{NoDigest: true, Budget: harness.QuickBudget})
	return err == nil && again.Verdict == checker.Valid
}

// lineOfCall returns the index of the call of op among those of its client. All attempts of a call have the same index.
func lineOfCall(history []sim.Op, op sim.Op) (line int) {
	for _, other := range history {
		if other.Client == op.Client && other.CallSeq < op.CallSeq && !attempts.IsSuperseded(other) {
			line++
		}
	}
	return line
}

// mayHaveLasted reports whether the wrong answer of op may show lasting damage. That is so if a final read of the
// history has the same answer for the same key, or if a later update may have repaired that key.
//
// A read that goes through a log can itself take part in the race that damages the state. Moving it to a later time
// then makes the run pass, and only the final reads show that the damage was lasting.
func mayHaveLasted(history []sim.Op, op sim.Op) bool {
	asked, isOfModel := op.Input.(model.Request)
	return isOfModel && slices.ContainsFunc(history, func(other sim.Op) bool {
		in, _ := other.Input.(model.Request)
		isRepeated := in.Server != "" && other.Outcome == sim.OK && fmt.Sprint(other.Output) == fmt.Sprint(op.Output)
		isLaterUpdate := in.Do != "read" && other.ReturnSeq > op.CallSeq
		return in.Key == asked.Key && (isRepeated || isLaterUpdate)
	})
}

// avoidableFaults reports which of the power losses and crashes of c can be replaced by a milder fault, so that the
// first violation of its run r stays.
//
// The shrinker removes faults, but does not replace a crash by another kind of fault. A stale read, for example, needs
// a server that misses a write. A crash does that as well as a partition, although the bug has nothing to do with
// restarts. And if the budget of the shrinker ends early, it leaves a power loss where a plain crash would do.
func avoidableFaults(c *harness.Case, r *harness.Report, mayRun func() bool) (avoidable result.Faults) {
	if len(r.Violations) == 0 || r.Restarts == 0 {
		return 0
	}
	var kinds result.Faults
	for _, e := range c.Schedule {
		if !isLateStart(e) {
			kinds |= result.FaultsOf(e.Do.Takes())
		}
	}
	isSilenceEnough := slices.ContainsFunc(c.Schedule, isLateStart)
	if kinds&result.Crash != 0 {
		isSilenceEnough = anyFailsAs(r, mayRun, caseedit.Silenced(c)...)
	}
	if isSilenceEnough {
		return result.PowerLoss | result.Crash
	}
	powered := caseedit.Inputs(c)
	powered.Schedule = result.PowerLoss.RemoveFrom(c.Schedule)
	if kinds&result.PowerLoss != 0 && anyFailsAs(r, mayRun, powered) {
		return result.PowerLoss
	}
	return 0
}

// isLateStart reports whether e is a plain crash at the first instant of a run, when a server has nothing to forget.
func isLateStart(e nemesis.Entry) bool {
	fault, _ := classify.Fault(e.Do)
	crash, isCrash := fault.(nemesis.Crash)
	return isCrash && crash.Loss == sim.PowerLoss{} && e.When == sim.Trigger{}
}

// anyFailsAs reports whether one of some changed copies of a case has the first violation of r, the run of that case.
//
// Other faults change the timing, so small cases are also tried with other seeds. Large ones are not, since they would
// then meet the other bugs of the system too.
func anyFailsAs(r *harness.Report, mayRun func() bool, cases ...*harness.Case) bool {
	const smallCase, typicalSeeds = 20, 20
	seeds := 1
	if cases[0].Things() <= smallCase {
		seeds = pool.ScaledRuns(r.Scenario, typicalSeeds, 1)
	}
	runner := cases[0].Runner()
	for n := range uint64(seeds) {
		for _, c := range cases {
			if !mayRun() {
				return false
			}
			c = caseedit.Inputs(c)
			c.Seed += n
			again, err := runner.RunCase(c, harness.Options{NoDigest: true, Budget: harness.QuickBudget})
			if err == nil && harness.AnswerOf(again) == harness.NewViolation &&
				KindOf(again.Violations[0]) == KindOf(r.Violations[0]) {
				return true
			}
		}
	}
	return false
}
