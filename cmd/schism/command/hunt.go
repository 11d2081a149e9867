package command

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/tool"
	"schism/scenarios/tool/ending"
	"schism/scenarios/tool/inflight"
)

func (p *program) newHunt() *cobra.Command {
	var seeds, shard string
	var o scenarios.HuntOptions
	var out huntOutput
	c := &cobra.Command{
		Use:   "hunt SCENARIO|PATTERN|all ... --seeds A-B",
		Short: "Run scenarios with many seeds, and stop at a violation",
		Long: "Hunt runs scenarios with each seed of a range, and stops at the first violation. Violations that\n" +
			"you have listed as known findings are counted, and do not fail the hunt.\n\n" +
			"You can name several scenarios, or use patterns. The pattern raft/kv/split-* selects the names\n" +
			"that begin with split- in the group raft/kv. The patterns raft/... and raft/* select everything\n" +
			"below raft.\n\n" +
			"To compare deployments, list several sizes in --servers, repeat --faults, or give --set several\n" +
			"values of one setting. Each combination is a row of the result, and all rows use the same seeds.\n\n" +
			"Some scenarios contain a planted bug, to show that hunts find it. When you hunt in several\n" +
			"scenarios, such a bug is expected, and the hunt fails if 200 runs do not find it.\n\n" +
			timeoutHelp +
			"With --time, each scenario gets a share of the time, so fast scenarios run more seeds. With\n" +
			"--shard 1/4 --json, hunt does a quarter of the work, and prints a result for the subcommand\n" +
			"merge.\n\n" +
			"Exit code: 0 no violation, 1 violation or too many slow runs, 3 no verdict, 130 interrupted.",
		Example: p.example("hunt raft/kv/split-2-3 --seeds 1-10000",
			"hunt raft/... --seeds 1-1000000 --time 10m --json"),
		Args: takesSome,
		RunE: func(c *cobra.Command, args []string) error {
			// The flags come first, since a scenario that is not built in starts the build of the user's test.
			var err error
			o.ShareTime = o.Time > 0
			if o.Seeds, err = scenarios.ParseSeeds(seeds); err != nil {
				return err
			}
			if o.Workers < 0 || o.Time < 0 {
				return fmt.Errorf("--workers and --time must not be negative")
			}
			if err := out.checkShrinkTime(); err != nil {
				return err
			}
			if c.Flags().Changed("shard") {
				if o.Shard, err = parseShard(shard, os.Getenv); err != nil {
					return err
				}
			}
			out.countLike = strings.Trim(seeds, "0123456789") == "" && o.Seeds.First > 1 && o.Seeds.First <= maxCount

			chosen, several, err := p.chooseForHunt(args...)
			if err != nil {
				return err
			}
			o.ExpectMutants = several
			return p.hunt(c, chosen, o, out)
		},
	}
	c.Flags().StringVar(&seeds, "seeds", "1-100", "the seeds from A to B, `A-B`; A-B/4 is every fourth of them")
	c.Flags().StringVar(&shard, "shard", "", shardHelp)
	c.Flags().DurationVar(&o.Time, "time", 0, "start no further seed after this time, such as 10m")
	c.Flags().IntVar(&o.Workers, "workers", 0, "the number of runs at once; 0 is one for each processor")
	c.Flags().BoolVar(&o.KeepGoing, "keep-going", false, "do not stop at a violation")
	c.Flags().BoolVar(&o.Coverage, "coverage", false, "print how often each fault hit each state of the cluster")
	c.Flags().BoolVar(&out.margins, "margins", false, "print how near each scenario came to its bounds of availability")
	c.Flags().DurationVar(&out.shrinkTime, "shrink-time", 0,
		"with --artifacts, search for a smaller case of each finding for this real time")
	out.addFlags(c)
	p.addTimeoutFlag(c)
	return c
}

// maxCount is the largest single seed that may be meant as a number of seeds. Those that ci prints are far larger.
const maxCount = 1_000_000_000

// huntOutput holds the flags of hunt and merge that shape the result.
type huntOutput struct {
	// countLike is set if --seeds is one number, which the user may have meant as a count.
	countLike       bool
	asJSON, margins bool
	// details adds the statistics to the printed result.
	details bool
	profile coverProfile
	// artifacts is the directory for the page of the result, "" if there is none.
	artifacts string
	// shrinkTime bounds the search for each smaller case in that directory. With 0, the runs are saved as they are.
	shrinkTime time.Duration
}

// checkShrinkTime returns an error if --shrink-time cannot have its effect.
func (o *huntOutput) checkShrinkTime() error {
	switch {
	case o.shrinkTime < 0:
		return errors.New("--shrink-time must not be negative")
	case o.shrinkTime > 0 && o.artifacts == "":
		return errors.New("--shrink-time needs --artifacts, the directory for the shrunk cases")
	}
	return nil
}

const statisticsUsage = "also print statistics, such as those on restarts, and further checks to turn on"

// addFlags adds the flags that hunt and merge have in common.
func (o *huntOutput) addFlags(c *cobra.Command) {
	c.Flags().BoolVar(&o.asJSON, "json", false, "print the result as a JSON object")
	c.Flags().BoolVar(&o.details, "details", false, statisticsUsage)
	c.Flags().StringVar(&o.artifacts, "artifacts", "",
		"write index.html, and a case and a report for each finding, into this `directory`")
	o.profile.addFlag(c)
}

// hunt hunts in the chosen scenarios, reports its progress, and prints the result, even after an interrupt.
func (p *program) hunt(c *cobra.Command, chosen []*scenarios.Scenario, o scenarios.HuntOptions, out huntOutput) error {
	if out.artifacts != "" {
		ignoreBrokenPipe()
	}
	if err := p.experiment.loadFaults(); err != nil {
		return fmt.Errorf("--%s: %w", faultsFlag, err)
	}
	e := p.supervise(c.Context())
	if e != nil && e.Exited {
		return exitCode(e.Code)
	}
	chosen, err := p.experiment.applyToAll(chosen, c.Flags().Args(), c.ErrOrStderr())
	if err != nil {
		return err
	}
	o.SweepsOneSeed = !c.Flags().Changed("seeds") && slices.ContainsFunc(chosen, harness.IsSwept)
	if o.SweepsOneSeed && !slices.ContainsFunc(chosen, isUnswept) {
		o.Seeds.Last = o.Seeds.First
	}
	shard, err := p.describeShard(chosen, &o)
	if err != nil {
		return err
	}
	if e != nil {
		return p.endHunt(c, chosen, e, out, shard)
	}

	if err := checkArtifacts(out.artifacts); err != nil {
		return err
	}
	if err := out.profile.prepare(chosen); err != nil {
		return err
	}
	o.CodeCoverage = out.profile != ""
	if err := announceHunt(c, chosen, &o, out.asJSON); err != nil {
		return err
	}
	o.Warnings = c.ErrOrStderr()
	return p.driveHunt(c, chosen, o, out, shard)
}

func isUnswept(s *scenarios.Scenario) bool { return !harness.IsSwept(s) }

// driveHunt states the policy of hunt, has the driver carry it out, and prints the result.
func (p *program) driveHunt(c *cobra.Command, chosen []*scenarios.Scenario, o scenarios.HuntOptions, out huntOutput,
	shard *shardJSON) error {
	plan := tool.NewPlan(p.changedTable())
	plan.Hunt = &o
	plan.Command = p.again
	plan.Replay = p.replayCommand
	plan.Triage.Dir = out.artifacts
	plan.Triage.OptionalTime = max(defaultShrinkTime, out.shrinkTime)
	if out.shrinkTime > 0 {
		plan.Triage.Shrinks = maxShrunk
		plan.Triage.ShrinkTime = out.shrinkTime
		plan.Triage.Workers = o.Workers
	}
	plan.Triage.SavesAfterInterrupt = !out.asJSON // a script gets its object at once

	var object *huntJSON
	checkpoint := func() {
		inflight.Checkpoint(workerState{Result: plan.Result, HasFresh: plan.Report != nil, Drafted: plan.Drafted,
			Object: object})
	}
	plan.Watcher = &watcher{program: p, stderr: c.ErrOrStderr(), checkpoint: func() {
		if object == nil { // it can be large, and has no reports
			checkpoint()
		}
	}}
	plan.OnReport = func() {
		p.addFigures(plan.Result, plan.Report, "hunt")
		p.nameHunt(plan.Result, p.huntCall())
		out.describeSeeds(plan.Result, plan.Report, &o, shard)
		if out.asJSON {
			object = huntObject(plan.Report, plan.Result)
			object.Shard = shard
			checkpoint()
		}
	}

	result := tool.Drive(c.Context(), scenarios.Table(chosen), plan)
	addTimeout(c.Context(), result)
	r := plan.Report
	if tool.IsRefusedSweep(r.TrialError) {
		return r.TrialError
	}
	if r.TrialError != nil {
		fmt.Fprintf(c.ErrOrStderr(), "%s: %v\n", p.name, r.TrialError)
		if !out.asJSON && r.Runs == 0 { // a script still gets its object
			return exitOf(result)
		}
	}
	out.savePage(result)
	return afterVerdict(exitOf(result), out.write(c.OutOrStdout(), r, result, shard), out.profile.save(r.Code))
}

// describeSeeds adds the seeds and the shard of a hunt to its result, and its runs to the shard, which may be nil.
func (o huntOutput) describeSeeds(result *scenarios.Result, r *scenarios.HuntReport, hunt *scenarios.HuntOptions,
	shard *shardJSON) {
	result.Plan = "seeds " + hunt.Seeds.String()
	if n := hunt.Seeds.First; o.countLike && r.Runs > 0 {
		result.Remarks = append(result.Remarks,
			fmt.Sprintf("only the seed %d was run; --seeds 1-%[1]d runs %[1]d seeds", n))
	}
	if shard != nil {
		result.Title += " " + hunt.Shard.String()
		shard.Summaries = r.Summaries
		if r.End == ending.Interrupt {
			shard.Aborted = shard.Indexes
		}
	}
}
