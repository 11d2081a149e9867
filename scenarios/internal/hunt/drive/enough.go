package drive

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"
	"time"

	"schism/scenarios/harness"
	"schism/scenarios/internal/hunt"
	"schism/scenarios/internal/plans/usual"
	"schism/sim/printable"
)

// This file estimates the time that ci needs to be more than a smoke test.

// A pass gets advice if most scenarios have had less than fewRuns. The advice aims at enoughRuns, which is twice as
// many, so that it does not return once the user has followed it.
const (
	fewRuns    = 10
	enoughRuns = 20
)

// pace holds the measured cost of one scenario in a hunt that has shared its time. It has had at least one run.
type pace struct {
	runs int
	// spent is the time of those runs. perRun is their mean without preparations and repetitions, which make up much of
	// a short hunt, but little of a long one.
	spent, perRun time.Duration
	// weight and weightAfter are those of its hunt.Entry. The weight is at least 1.
	weight      int
	weightAfter func(runs int) int
}

// adviseOnTime adds a gap to the result of a passing ci whose time has allowed only a few runs.
func (d *driver) adviseOnTime(ctx context.Context) {
	// With a number of seeds, the user has chosen the runs, and more time would add none.
	isBoundByTime := d.Result.IsCI && d.Report != nil && d.Hunt.ShareTime
	if !isBoundByTime || ctx.Err() != nil || d.Result.VerdictWord() != "valid" {
		return
	}

	var paces []pace
	for _, t := range d.Report.Tallies {
		s := t.Scenario
		// The runs of a planted bug end at its first finding, and ci sweeps only one seed.
		if t.Runs == 0 || s.Mutant() || harness.IsSwept(s) {
			continue
		}
		perRun := d.netTimes[s.Name] / time.Duration(t.Runs)
		paces = append(paces, pace{runs: t.Runs, spent: t.Spent, perRun: perRun, weight: max(1, s.Weight),
			weightAfter: usual.WeightOfLines(s)})
	}

	workers := hunt.WorkerCount(d.Hunt.Workers)
	if advice := timeAdvice(paces, workers, max(1, d.Shard.Of)); advice != "" {
		d.Result.NotTested = append(d.Result.NotTested, advice)
	}
}

// timeAdvice returns the line with the advice, or "" if most scenarios have had more than a few runs. It assumes that
// the other shards are as fast as this one.
func timeAdvice(paces []pace, workers, shards int) string {
	if len(paces) == 0 {
		return ""
	}
	slices.SortFunc(paces, func(a, b pace) int { return cmp.Compare(a.runs, b.runs) })
	median := paces[len(paces)/2].runs
	if median*shards >= fewRuns {
		return ""
	}

	ownRuns := (enoughRuns + shards - 1) / shards
	work := workFor(paces, ownRuns)
	work += work / 4 // a short hunt tends to miss the rare runs that cost the most
	needed := roundUp(work / time.Duration(workers))

	format := "rare bugs: most scenarios had at most %s; about --time %s would give each of them %d"
	if len(paces) == 1 {
		format = "rare bugs: the scenario had only %s; about --time %s would give it %d"
	}
	advice := fmt.Sprintf(format, printable.Count(median, "run"), needed, enoughRuns)
	if shards > 1 {
		advice += fmt.Sprintf(" over the %d shards", shards)
	}
	return advice
}

// workFor returns the time of all workers together after which each scenario has had the given number of runs.
//
// A hunt gives each unit of weight the same share of time. So the scenario that is slowest for its weight decides that
// share, and all others make more runs meanwhile.
func workFor(paces []pace, runs int) time.Duration {
	mean := meanRun(paces)
	var share time.Duration
	for _, p := range paces {
		if p.runs < fewRuns { // its runs may have been cheap by chance
			p.perRun = max(p.perRun, mean)
		}
		needed := p.spent + time.Duration(runs-p.runs)*p.perRun
		share = max(share, needed/time.Duration(p.weight))
	}

	var work time.Duration
	for _, p := range paces {
		work += p.workAt(share)
	}
	return work
}

// meanRun returns the mean time of the runs of all scenarios.
func meanRun(paces []pace) time.Duration {
	var total time.Duration
	runs := 0
	for _, p := range paces {
		total += time.Duration(p.runs) * p.perRun
		runs += p.runs
	}
	return total / time.Duration(runs)
}

// workAt returns the time that the scenario has used once each unit of weight has had the given share.
func (p pace) workAt(share time.Duration) time.Duration {
	var early time.Duration
	// The first runs of every-line have a higher weight, so they use up less of its share.
	for run := 0; p.weightAfter != nil && p.weightAfter(run) > p.weight && share > 0; run++ {
		early += p.perRun
		share -= p.perRun / time.Duration(p.weightAfter(run))
	}
	return early + max(0, share)*time.Duration(p.weight)
}

// roundUp returns an estimate as the value of a flag, in whole seconds, minutes or hours.
func roundUp(d time.Duration) string {
	switch {
	case d <= 2*time.Minute:
		return fmt.Sprintf("%.0fs", max(1, math.Ceil(d.Seconds())))
	case d <= 3*time.Hour:
		return fmt.Sprintf("%.0fm", math.Ceil(d.Minutes()))
	}
	return fmt.Sprintf("%.0fh", math.Ceil(d.Hours()))
}
