package command

import (
	"cmp"
	"context"
	"io"
	"time"

	"schism/scenarios"
	"schism/scenarios/tool"
	"schism/scenarios/tool/inflight"
)

const (
	// maxShrunk is the number of failures that ci makes smaller.
	maxShrunk = 10
	// defaultShrinkTime is the default of --shrink-time. The flag bounds the search for a smaller case, and once more
	// each of the two groups of optional runs after it: for the explanation, and for the page and the grouping.
	defaultShrinkTime = 10 * time.Second
	// leastOptionalTime is the bound on those optional runs if --shrink-time is shorter.
	leastOptionalTime = 2 * time.Second
	// earlierTime bounds the work on the failures of earlier calls. It is generous, since an unfinished one leaves a
	// correct system without a verdict.
	earlierTime = 5 * time.Minute
)

// drive states the policy of ci, and has the driver carry it out.
func (g *guard) drive(ctx context.Context, stdout, stderr io.Writer) {
	plan := tool.NewPlan(g.table)
	plan.Result = &g.Result
	plan.Strict = g.strict
	plan.Command = g.again
	plan.Replay = g.replayCommand

	plan.Hunt = &scenarios.HuntOptions{Seeds: g.seeds, Workers: g.workers, KeepGoing: true, ExpectMutants: true,
		ShareTime: g.seedless, CodeCoverage: g.profile != "", Warnings: stderr}
	if g.bounded {
		plan.Hunt.Time = g.time
	}
	plan.OwesSeeds = !g.seedless
	plan.ChoosesSeeds = true
	plan.Shard = g.shard

	plan.Triage.Dir = cmp.Or(g.artifacts, ".")
	plan.Triage.Shrinks = maxShrunk
	plan.Triage.ShrinkTime = g.shrink
	plan.Triage.PoolsTime = g.poolsTime
	plan.Triage.OptionalTime = max(g.shrink, leastOptionalTime)
	plan.Triage.Workers = g.workers
	plan.Triage.SavesAfterInterrupt = true

	plan.Earlier.Records = true
	plan.Earlier.Selects = g.selects
	plan.Earlier.Test = g.testDir
	plan.Earlier.Corpus = cmp.Or(g.corpus, g.missing)
	if plan.Earlier.Corpus != "" {
		plan.Earlier.Time = earlierTime
	}

	// If stdout is broken, the final result reports that.
	plan.Earlier.OnConclusion = func(line string) { _ = printForPeople(stdout, line+"\n") }
	plan.OnFirst = func(report string) { _ = printForPeople(stdout, report) }
	plan.OnReport = func() {
		g.code = plan.Report.Code
		g.Again = g.repeatCommand()
	}
	plan.Watcher = &watcher{program: g.program, stderr: stderr, checkpoint: func() {
		inflight.Checkpoint(workerState{Result: &g.Result, HasFresh: plan.Report != nil, First: &plan.First,
			Drafted: plan.Drafted})
	}}

	tool.Drive(ctx, withoutRepeats(g.chosen, g.patterns), plan)
	g.shrunk = plan.Searches
	g.saving = plan.TriageTime
}
