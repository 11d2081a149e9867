package command

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"time"

	"github.com/spf13/cobra"

	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/tool"
	"schism/scenarios/tool/ending"
)

// ciOptions has the values of the flags of ci.
type ciOptions struct {
	corpus, commit, artifacts, junit, summary string
	perScenario, workers                      int
	time, shrink                              time.Duration
	memoryText, shardText                     string
	profile                                   coverProfile
	// bounded is set if the flags name a time.
	bounded bool
	// poolsTime is set if the flags name no time for shrinking.
	poolsTime bool
	// details adds the statistics to the printed result.
	details bool
	// strict insists on the digests of regression cases.
	strict bool
	// missing is the usual directory of the corpus if that does not exist and the flags name no other; else it is "".
	missing string
	// searchCases is set if the flags name no corpus. Then cases in other directories count as not replayed.
	searchCases bool
}

func (p *program) newCI() *cobra.Command {
	o := ciOptions{corpus: p.corpusDir()}
	c := &cobra.Command{
		Use:   "ci [SCENARIO|PATTERN|all ...]",
		Short: "Test a commit: replay the saved cases, then try new seeds",
		Long: "This subcommand tests one commit. It replays your saved cases, and then runs each scenario with\n" +
			"new seeds. The first seed comes from the first 12 digits of the commit's hash, or is 1 if there\n" +
			"is no commit. Without an argument, ci takes your project's own scenarios if it has a test\n" +
			"TestSchism, and otherwise the built-in ones.\n\n" +
			"Before the new seeds, ci spends up to 5m on the findings that its earlier calls have left in\n" +
			"--artifacts, and says whether each is fixed. One that is not gone, known or excluded fails the\n" +
			"call, or leaves it without a verdict. --corpus '' turns this off.\n\n" +
			"Scenarios that tend to find more bugs get more of --time, and each gets a run. With\n" +
			"--seeds-per-scenario, all get the same number of runs instead.\n\n" +
			"It shrinks, saves and prints the first failure at once, and then continues. At the end it shrinks\n" +
			"further failures, up to 10 in all, and prints a report for each finding. It writes the cases, their\n" +
			"pages and the page index.html into the directory that --artifacts names.\n\n" +
			timeoutHelp +
			"A saved case fails if its bug is still open or has come back. A scenario with a planted bug fails\n" +
			"if 200 runs do not find that bug. If ci notices case files outside the default directory, it ends\n" +
			"without a verdict; name the right directory with --corpus. A chosen case that is weakened or cannot\n" +
			"be replayed also leaves the call without a verdict.\n\n" +
			"Exit code: 0 no failure, 130 interrupted, 1 a violation or a missed planted bug, 4 a stale case,\n" +
			"3 no verdict. If several codes apply, ci returns the first one in this list.",
		Example: p.example("ci --time 5m --junit junit.xml",
			"ci raft/... --commit $(git rev-parse HEAD) --seeds-per-scenario 100 --shard 1/4"),
		Args: cobra.ArbitraryArgs,
		RunE: func(c *cobra.Command, args []string) error {
			o.complete(c)
			if !c.Flags().Changed("corpus") {
				o.allowMissingCorpus()
				o.searchCases = true
			}
			if len(args) == 0 {
				args = []string{"all"}
			}
			g, err := p.newGuard(args, o)
			if err != nil {
				return err
			}
			return runCI(c, g)
		},
	}
	o.addFlags(c)
	p.addTimeoutFlag(c)
	return c
}

// addFlags adds the flags of ci to c.
func (o *ciOptions) addFlags(c *cobra.Command) {
	f := c.Flags()
	f.StringVar(&o.corpus, "corpus", o.corpus,
		"the `directory` with the saved cases; '' is none; by default testdata/cases beside the scenarios")
	f.Lookup("corpus").DefValue = "" // the help of the built-in table also stands for "ci . --help"
	f.StringVar(&o.commit, "commit", "",
		"the `hash` of the commit; by default $GITHUB_SHA, or that of this binary or directory")
	f.DurationVar(&o.time, "time", 2*time.Minute, "the time for new seeds")
	f.IntVar(&o.perScenario, "seeds-per-scenario", 0,
		"run this number of seeds, without a bound on time unless --time is given")
	f.StringVar(&o.shardText, "shard", "1/1", shardHelp)
	f.StringVar(&o.memoryText, "memory", leastMemory,
		"stop, without a verdict, if more memory is in use; by default at least 256MiB for each worker")
	f.DurationVar(&o.shrink, "shrink-time", defaultShrinkTime, "end the search for a smaller case after this real time")
	f.BoolVar(&o.details, "details", false, statisticsUsage)
	f.BoolVar(&o.strict, "strict", false, strictUsage)
	f.IntVar(&o.workers, "workers", 0, "the number of runs at once; 0 is one for each processor")
	f.StringVar(&o.artifacts, "artifacts", defaultArtifacts, "the `directory` for the cases of failures")
	f.StringVar(&o.junit, "junit", "", "write a JUnit report to this `file`")
	f.StringVar(&o.summary, "summary", "",
		"write a summary in Markdown to this `file`; by default to $GITHUB_STEP_SUMMARY")
	o.profile.addFlag(c)
}

// corpusDir returns the usual directory of the corpus. The built-in table has it from the root of its module, other
// tables from the folder of their test, or else from the current one.
func (p *program) corpusDir() string {
	if p.table.BuiltIn() {
		return "scenarios/" + scenarios.CasesDir
	}
	return cmp.Or(p.testCases, scenarios.CasesDir)
}

// allowMissingCorpus leaves out the corpus if its directory does not exist.
func (o *ciOptions) allowMissingCorpus() {
	if _, err := os.Stat(o.corpus); errors.Is(err, fs.ErrNotExist) {
		o.corpus, o.missing = "", o.corpus
	}
}

// complete sets the options that depend on which flags c was given.
func (o *ciOptions) complete(c *cobra.Command) {
	o.bounded = c.Flags().Changed("time") || o.perScenario == 0
	o.poolsTime = !c.Flags().Changed("shrink-time")
	if !c.Flags().Changed("memory") {
		o.memoryText = defaultMemory(tool.WorkerCount(o.workers))
	}
}

// newGuard checks the options and returns a run of ci that has not started.
func (p *program) newGuard(patterns []string, o ciOptions) (*guard, error) {
	switch {
	case o.workers < 0 || o.time < 0 || o.perScenario < 0 || o.shrink < 0:
		return nil, errors.New("--workers, --time, --seeds-per-scenario and --shrink-time must not be negative")
	case o.time == 0 && o.perScenario == 0:
		return nil, errors.New("--time 0 needs --seeds-per-scenario: nothing else ends the run")
	}
	g := &guard{program: p, ciOptions: o, patterns: patterns, seedless: o.perScenario == 0}
	g.IsCI = true
	var err error
	if g.chosen, _, err = p.choose(patterns...); err != nil {
		return nil, err
	}
	if g.shard, err = parseShard(o.shardText, os.Getenv); err != nil {
		return nil, err
	}
	if g.memory, err = parseMemory(o.memoryText); err != nil {
		return nil, err
	}
	if o.perScenario > 0 && o.perScenario < g.shard.Of {
		return nil, fmt.Errorf("--seeds-per-scenario %d is too small: each of the %d shards needs a seed",
			o.perScenario, g.shard.Of)
	}
	count := uint64(o.perScenario)
	if g.seedless {
		count = endless
	}
	seeds := scenarios.Seeds{First: 1, Last: count}
	g.commit = g.commitOf(o.commit, commitOfBinary())
	if g.commit == "" {
		g.commit = noCommit
	} else if seeds, err = harness.CommitSeeds(g.commit, count); err != nil {
		return nil, err
	}
	// Each shard is judged alone. A shard that misses a planted bug fails, even if another shard finds the bug.
	g.seeds = seeds.Shard(g.shard)
	if err := g.readCorpus(); err != nil {
		return nil, err
	}
	g.findUnread()
	return g, nil
}

const defaultArtifacts = "schism-artifacts"

// noCommit stands in reports for the hash of the commit if there is none.
const noCommit = "none"

// endless is the number of seeds if only the time limit ends the run.
const endless = 1 << 32

// runCI runs g and writes its reports.
func runCI(c *cobra.Command, g *guard) error {
	files, err := reportFiles(g)
	if err != nil {
		return err
	}
	if err := g.profile.prepare(g.chosen); err != nil {
		return err
	}
	defer fitLog(c.OutOrStdout(), c.ErrOrStderr())()
	ignoreBrokenPipe()
	if e := g.supervise(c.Context()); e == nil {
		if err := g.check(c); err != nil {
			return err
		}
	} else if e.Exited {
		return exitCode(e.Code)
	} else {
		g.salvage(e, c.Context().Err() != nil)
	}
	if c.Context().Err() != nil {
		g.End = ending.Interrupt
	}
	g.conclude()
	addTimeout(c.Context(), &g.Result)
	err = writeReports(files, g, c.OutOrStdout())
	if g.died == "" {
		err = cmp.Or(err, g.profile.save(g.code))
	}
	return afterVerdict(exitOf(&g.Result), err)
}

// check replays the corpus, runs the new seeds, and saves the failures.
func (g *guard) check(c *cobra.Command) error {
	if err := g.begin(forPeople(c.OutOrStdout()), timeoutOf(c.Context())); err != nil {
		return err
	}
	ctx, stop := context.WithCancelCause(c.Context())
	defer stop(nil)
	defer limitMemory(g.memory, stop)()
	g.drive(ctx, c.OutOrStdout(), c.ErrOrStderr())
	if context.Cause(ctx) == errMemory || overMemory(g.memory) {
		g.End = ending.Memory
		g.Remarks = append(g.Remarks, fmt.Sprintf("more than %s of memory was in use", g.memoryText))
	}
	return nil
}
