package huntreport

import (
	"fmt"
	"slices"

	"schism/checker"
	"schism/scenarios/internal/observe/writegap"
	"schism/sim/printable"
)

// This file words the figures of a result, and decides which of them ci prints by default: the amount of work, the
// figures that the user has asked for, and those whose values show that a pass means less than usual.

// figureList holds Result.Figures and Result.Statistics.
type figureList struct{ all, statistics []string }

// add adds lines that every result shows.
func (l *figureList) add(lines ...string) { l.addShownIf(true, lines...) }

// addStatistics adds lines that a short result leaves out.
func (l *figureList) addStatistics(lines ...string) { l.addShownIf(false, lines...) }

// addShownIf adds lines that a short result shows only if they matter.
func (l *figureList) addShownIf(matters bool, lines ...string) {
	l.all = append(l.all, lines...)
	if !matters {
		l.statistics = append(l.statistics, lines...)
	}
}

// figures returns the lines on the work of the hunt.
func (r *HuntReport) figures() (l figureList) {
	const mostMutants = 20
	for _, g := range r.Groups() {
		if g.Best.Expected && len(l.all) < mostMutants {
			l.addStatistics(g.Best.line(r.nameOf(&g.Best)))
		}
	}
	if r.Mutants > 0 {
		l.add(printable.Count(r.Mutants, "mutant") + " found, as expected")
	}

	r.addWork(&l)
	r.addWriteGaps(&l)
	if e := r.Elections; e.Count() > 1 {
		l.addStatistics(fmt.Sprintf("a new leader: half of %s within %v, 99 %% within %v, all within %v "+
			"(counting only time with a working quorum)",
			printable.Count(e.Count(), "election"), e.Within(0.5), e.Within(0.99), e.Within(1)))
	}
	r.addDeadlines(&l)
	return l
}

// addWriteGaps adds the worst run of each scenario of an experiment.
func (r *HuntReport) addWriteGaps(l *figureList) {
	isShown := len(r.Summaries) <= mostCompared
	for i := range r.Summaries {
		s := &r.Summaries[i]
		if s.WriteGaps.Runs == 0 {
			continue
		}

		if n := s.WriteGaps.Bounded; n > 0 {
			line := fmt.Sprintf("%s: in %s, the outage is an upper bound, since no client was writing steadily",
				s.Scenario, printable.Count(n, "run"))
			if s.WriteGaps.CanBeSharpened {
				line += "; " + writegap.Sharpening
			}
			l.addShownIf(isShown || r.comparesRows(), line)
		}
		l.addShownIf(isShown, fmt.Sprintf("%s: longest outage: %v", s.Scenario, s.WriteGaps))
		if timing := s.WriteGaps.Timing.String(); timing != "" {
			l.addShownIf(isShown, fmt.Sprintf("%s: timing of seed %d: %s", s.Scenario, s.WriteGaps.Seed, timing))
		}
	}
}

// addWork adds the figures on the operations, the activity and the code of the runs.
func (r *HuntReport) addWork(l *figureList) {
	if r.Operations.Called > 0 {
		l.add(r.Operations.String())
	}
	if updates := r.updatesOfProgramRun(); updates > 0 {
		line := "an average run completed " + printable.Count(updates, "update")
		isAdvised := slices.ContainsFunc(r.Tallies, func(t Tally) bool { return mayMissSnapshots(t.Scenario, updates) })
		if isAdvised {
			line += ": in Settings, draw both the usual snapshot limit and one well below that"
		}
		l.addShownIf(isAdvised && r.Violations == 0, line)
	}
	if r.Runs > 0 && r.Activity.Runs == r.Runs {
		// For workers, this line has the amount of work, and the time in which two holders would have passed.
		l.addShownIf(r.Activity.Watched > 0, r.Activity.String())
	}
	if r.Audits.Histories > 0 {
		l.add(r.Audits.String())
	}

	// The verdict names a time scale above 1, and the gaps of the lines and of Raft's rules are listed as not tested.
	needsLeader := slices.ContainsFunc(r.Tallies, func(t Tally) bool { return !isEventual(t.Scenario) })
	weak := r.bySystem(func(sum *HuntSummary) []string {
		a := sum.Activity
		mayElect := needsLeader || a.RunsWithLeader > 0
		if mayElect && 2*a.IsolationsWithElection < a.Isolations { // the faults may be too short
			return []string{sum.TimeScale, a.isolations()}
		}
		if sum.scale().IsUnmeasured { // isolations are counted only if the leader is known
			return []string{sum.TimeScale}
		}
		return nil
	})
	ofSystems := r.bySystem(func(sum *HuntSummary) []string {
		longest := sum.Activity.LeaderOverlap
		overlap := longest.Figure(r.nameOf(&Finding{Scenario: longest.Scenario, Seed: longest.Seed}))
		return []string{sum.TimeScale, sum.Activity.isolations(), overlap, sum.Lines.Figure(), sum.Raft.figure()}
	})
	for _, line := range ofSystems {
		l.addShownIf(slices.Contains(weak, line), line)
	}
	if r.Code != nil {
		l.add(r.Code.summary())
	}
}

// updatesOfProgramRun returns the mean number of successful updates in a run of a whole program, or 0 if the hunt has
// none.
func (r *HuntReport) updatesOfProgramRun() int {
	var updates, runs int
	for _, t := range r.Tallies {
		if p := &t.Scenario.System.Protocol; p.Goroutines && !p.Deployment.FromFlags {
			updates += t.Operations.UpdatesSucceeded
			runs += t.Runs
		}
	}
	return updates / max(1, runs)
}

// addDeadlines adds the figures on the obligations of the valid runs.
func (r *HuntReport) addDeadlines(l *figureList) {
	var sum checker.Obligations
	for _, t := range r.Tallies {
		for _, o := range t.Obligations {
			sum.Add(o.Obligations)
		}
	}
	sum.Waivers = nil

	areMostWaived := sum.Waived > sum.Met+sum.Missed
	if sum.Met+sum.Waived+sum.Missed > 0 {
		l.addShownIf(areMostWaived || sum.Missed > 0,
			fmt.Sprintf("obligations (deadlines for progress) in valid runs: %v", sum))
	}
	if sum.Waived > 0 {
		l.addShownIf(areMostWaived,
			"a deadline is waived if the servers have an excuse, such as a fault or a lost message")
	}
	if sum.Missed > 0 {
		l.add("a missed deadline fails a hunt only if the system never recovers, or misses it too often")
	}
}
