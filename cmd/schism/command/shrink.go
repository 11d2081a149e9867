package command

import (
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"schism/scenarios"
	"schism/sim/printable"
)

func (p *program) newShrink() *cobra.Command {
	var seed uint64
	var output string
	var o scenarios.ShrinkOptions
	c := &cobra.Command{
		Use:   "shrink SCENARIO --seed N | FILE | LINK",
		Short: "Make a failing run smaller",
		Long: "Shrink searches for a smaller run with the same violation. It removes faults, operations, clients\n" +
			"and servers, and then simplifies the network, the disks and the times. The seed may change.\n" +
			"Shrink writes the smallest run and the original run to a case file, and prints the command that\n" +
			"replays the case.\n\n" +
			"If you limit the search with --runs or --events, the result is the same on every machine. If\n" +
			"--time ends the search, the result depends on the speed of the machine. A search that is stopped\n" +
			"early still writes the smallest case so far.\n\n" +
			"Exit code: 1 done, since the run still fails, 2 the run does not fail or has no verdict, 3\n" +
			"stopped by a limit, 130 interrupted.",
		Example: p.example("shrink raft/kv/canary --seed 1", "shrink my.txtar -o small.txtar --runs 3000"),
		Args:    takes(1, 1),
		RunE: func(c *cobra.Command, args []string) error {
			if o.Workers < 0 || o.Time < 0 || o.Runs < 0 {
				return errors.New("--workers, --time and --runs must not be negative")
			}
			var large *scenarios.Case
			var original *scenarios.Report
			err := p.interruptible(c.Context(), func() (err error) { // there is nothing to save yet
				large, err = p.caseOf(c, args[0], seed)
				if err == nil {
					original, err = p.originalRun(c.ErrOrStderr(), args[0], large)
				}
				return err
			})
			if err != nil {
				return err
			}
			target := targetOf(output, smallName(args[0], large), c.OutOrStdout())
			if err := target.check(); err != nil {
				return err
			}
			ignoreBrokenPipe()
			small, err := p.makeSmaller(c.Context(), c.ErrOrStderr(), large, o)
			if err != nil {
				return err
			}
			verdict := exitViolation
			switch {
			case c.Context().Err() != nil:
				verdict = exitInterrupted
			case !small.Done:
				verdict = exitUnknown
			}

			file, err := target.write(small.Case.Text())
			if err == nil && file != "-" {
				err = p.writeShrunk(c.OutOrStdout(), original, small, file)
			}
			return afterVerdict(verdict, err)
		},
	}
	c.Flags().Uint64Var(&seed, "seed", 1, "the seed of the run")
	outputFlag(c, &output)
	c.Flags().DurationVar(&o.Time, "time", time.Minute, "abort after this real time; 0 is no bound")
	c.Flags().IntVar(&o.Runs, "runs", 0, "stop after this number of runs; 0 is no bound")
	c.Flags().Uint64Var(&o.Events, "events", 0, "stop after this number of events in all runs; 0 is no bound")
	c.Flags().IntVar(&o.Workers, "workers", 0, "the number of runs at once; 0 is one for each processor")
	return c
}

// originalRun returns the report of the case that arg names. If that is a stale file, it warns on stderr.
func (p *program) originalRun(stderr io.Writer, arg string, large *scenarios.Case) (*scenarios.Report, error) {
	if !namesCase(arg) {
		return large.Settled, nil
	}
	report, stale, err := staleCase(arg, large)
	if err == nil && stale != "" {
		fmt.Fprintf(stderr, "%s: %s is stale: %s; it is made smaller as it is now\n", p.name, arg, stale)
	}
	return report, err
}

// smallName returns the name of the file for the smaller case: that of the large one with "-small" at its end.
func smallName(arg string, large *scenarios.Case) string {
	if !namesCase(arg) {
		arg = large.FileName()
	}
	return strings.TrimSuffix(arg, filepath.Ext(arg)) + "-small" + caseExtension
}

// makeSmaller makes a case smaller, and reports its progress on stderr.
func (p *program) makeSmaller(ctx context.Context, stderr io.Writer, large *scenarios.Case,
	o scenarios.ShrinkOptions) (*scenarios.Shrunk, error) {
	defer p.reportShrinking(ctx, stderr, &o)()
	return scenarios.Shrink(ctx, large, o)
}

// reportShrinking sets o.Tried and o.Progress so that shrinking reports its progress on stderr, until end is called.
func (p *program) reportShrinking(ctx context.Context, stderr io.Writer, o *scenarios.ShrinkOptions) (end func()) {
	s, end := p.report(stderr, "shrink", o.Time)
	s.afterwards(ctx, "the search has ended; checking, explaining and saving its result")
	s.set(0, -1, "repeating the failing run before the search")
	size := ""
	o.Tried = func(runs int) {
		left := -1
		if o.Runs > 0 {
			left = max(0, o.Runs-runs)
		}
		s.set(runs, left, size)
	}
	o.Progress = func(small *scenarios.Shrunk) {
		size = fmt.Sprintf("%s, %s, %s", printable.Count(small.To.Faults, "fault"),
			printable.Count(small.Case.Workload.Ops(), "planned operation"),
			printable.Count(int(small.To.Events), "event"))
		o.Tried(small.Runs)
	}
	return end
}

// writeShrunk prints the command that repeats a smaller case, its differences from the original run, a test if the case
// is of a scenario that tests find by its name, the story, and the name of its file.
func (p *program) writeShrunk(w io.Writer, original *scenarios.Report, s *scenarios.Shrunk, file string) error {
	bound := ""
	if !s.Done {
		bound = ", stopped before the end\n        " + s.Note()
	}
	text := fmt.Sprintf("replay  %s\nshrunk  %s%s\n", p.again("replay", file), s, bound)
	ok, failed, unknown := original.Outcomes()
	if started := ok + failed + unknown; started < s.From.Ops {
		text += fmt.Sprintf("        this counts planned operations; the original run started only %d of them\n",
			started)
	}
	if s.Case.Seed != original.Seed {
		text += fmt.Sprintf("seed    %d -> %d: shrinking found a smaller run with another seed\n",
			original.Seed, s.Case.Seed)
	}
	isBuiltIn := s.Case.Scenario.System.Protocol.Deployment.IsBuiltIn
	if _, err := scenarios.Find(s.Case.Scenario.Name); err == nil && isBuiltIn {
		text += "test    " + s.Case.TestSnippet(file) + "\n"
	}
	story := s.Case.Story
	if c := s.Case; c.Needed != nil && c.Settled != nil && columns(w) > 0 {
		story = c.Settled.Explained(c.Needed.Within(columns(w)))
	}
	if r := s.Case.Settled; r != nil {
		story += r.WayPast(nil)
	}
	return printForPeople(w, text+"\n"+story+"wrote   "+file+"\n")
}
