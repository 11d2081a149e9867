package command

import (
	"errors"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"schism/checker/reference"
	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/sim/printable"
)

func (p *program) newExplain() *cobra.Command {
	var seed uint64
	var shrink bool
	var o scenarios.ExplainOptions
	c := &cobra.Command{
		Use:   "explain SCENARIO --seed N | FILE | LINK | VIOLATION",
		Short: "Show the causes of a violation, and when it became inevitable",
		Long: "Explain prints three things about a failing run:\n" +
			"- the events that led to the violation, with the reason of each decision\n" +
			"- the smallest change of the faults or operations that avoids the violation\n" +
			"- the point of no return: the time from which the run fails with nearly all\n" +
			"  other seeds, even if no further fault happens.\n" +
			"With --shrink, it makes the run smaller first, so that there is less to explain.\n" +
			"If you name the ID of a violation, explain prints its rule and its usual causes, and exits with 0.\n" +
			"Exit code: 1 done, since the run fails, 2 the run does not fail, 4 the case is stale,\n" +
			"130 interrupted.",
		Example: p.example("explain raft/kv/canary --seed 1 --shrink", "explain raft-kv-canary-1.txtar",
			"explain dual-commit"),
		Args: takes(1, 1),
		RunE: func(c *cobra.Command, args []string) error {
			if o.Workers < 0 || o.Prefixes < 1 || o.Continuations < 1 {
				return errors.New("--prefixes and --runs must be positive, and --workers not negative")
			}
			kept, err := p.caseOf(c, args[0], seed)
			if _, missing := os.Stat(args[0]); err != nil && missing != nil && !namesLink(args[0]) {
				return explainID(c.OutOrStdout(), args[0], err)
			}
			if err == nil && shrink && namesCase(args[0]) {
				_, _, err = staleCase(args[0], kept)
			}
			remark := ""
			if err == nil && shrink {
				var small *scenarios.Shrunk
				by := scenarios.ShrinkOptions{Workers: o.Workers}
				if small, err = p.makeSmaller(c.Context(), c.ErrOrStderr(), kept, by); err == nil {
					remark = ", after shrinking"
					kept = small.Case
				}
			}
			if err != nil {
				return err
			}
			return p.explain(c, harness.Hushed(kept), remark, o)
		},
	}
	c.Flags().Uint64Var(&seed, "seed", 1, "the seed of the run")
	c.Flags().BoolVar(&shrink, "shrink", false, "make the run smaller first")
	c.Flags().IntVar(&o.Prefixes, "prefixes", 16, "the number of points in the run at which to try other seeds")
	c.Flags().IntVar(&o.Continuations, "runs", 40, "the number of other seeds at each point")
	c.Flags().IntVar(&o.Workers, "workers", 0, "the number of runs at once; 0 is one for each processor")
	return c
}

// explainID prints the reference for a violation ID. If there is none, it returns noRun, the error for id as the name
// of a run, with any similar ID.
func explainID(out io.Writer, id string, noRun error) error {
	entry, found := reference.Find(id)
	if !found {
		if similar := printable.Suggest(id, reference.IDs()); similar != "" && !strings.ContainsAny(id, "/.") {
			return fmt.Errorf("%s is no scenario, file or violation%s", printable.Excerpt(id), similar)
		}
		return noRun
	}
	_, err := fmt.Fprintf(forPeople(out), "%s\nrule     %s\n%s", printable.Text(id), entry.Rule, entry.Advice())
	return err
}

// explain explains a case. It prints each part as soon as it is found. remark follows the seed in the heading.
func (p *program) explain(c *cobra.Command, kept *scenarios.Case, remark string, o scenarios.ExplainOptions) error {
	out := c.OutOrStdout()
	_, end := p.report(c.ErrOrStderr(), "the causes", 0)
	report, slice, err := kept.Explain()
	end()
	if errors.Is(err, scenarios.ErrClean) {
		_, stale, err := staleCase(kept.Scenario.Name, kept)
		if err != nil {
			return err
		}
		if stale != "" {
			fmt.Fprintf(c.ErrOrStderr(), "%s: this case is stale: %s\n", p.name, stale)
			return exitStale
		}
	}
	if err != nil {
		return err
	}
	slice.Passing = nil // the full search follows
	slice = slice.Within(columns(out))
	text := fmt.Sprintf("%s\nWhat led to it\n%s", report.Opening(slice), slice)
	printForPeople(out, fmt.Sprintf("%s%s\n%s\n", kept.Name(), remark,
		printable.Text(text+slice.Wrap(kept.Scenario.System.Protocol.Guide(text)))))
	printPart := func(text string) error {
		if err := printForPeople(out, text); err != nil {
			return afterVerdict(exitViolation, err)
		}
		return nil
	}
	err = p.analyze(c, kept, o, func(title, text string) error { return printPart(title + "\n" + text + "\n") })
	if err != nil {
		return err
	}
	if err := printPart(report.WayPast(nil)); err != nil {
		return err
	}
	if doubts := harness.SimulatorDoubt(kept, report); doubts != nil {
		fmt.Fprintf(c.ErrOrStderr(), "%s: this case is explained as it is now: %s\n", p.name, doubts[0])
	} else if mismatches := kept.Drift(report); len(mismatches) > 0 {
		fmt.Fprintf(c.ErrOrStderr(), "%s: this case is stale: %s; it is explained as it is now\n", p.name,
			mismatches[0])
		return exitStale
	}
	return exitViolation
}

// analyze makes the searches around a failing case, and passes each result to emit as soon as it is found.
func (p *program) analyze(c *cobra.Command, kept *scenarios.Case, o scenarios.ExplainOptions,
	emit func(title, text string) error) error {
	ctx := c.Context()
	parts := []struct {
		title string
		find  func() (fmt.Stringer, error)
	}{
		{"The nearest passing run", func() (fmt.Stringer, error) { return scenarios.NearestPassing(ctx, kept, o) }},
		{"The point of no return", func() (fmt.Stringer, error) { return scenarios.NoReturn(ctx, kept, o) }},
	}
	for _, part := range parts {
		if ctx.Err() != nil {
			return exitInterrupted
		}
		s, end := p.report(c.ErrOrStderr(), part.title, 0)
		o.Progress = func(done, all int) { s.set(done, all-done, "") }
		found, err := part.find()
		end()
		if err != nil {
			return err
		}
		if err := emit(part.title, found.String()); err != nil {
			return err
		}
	}
	if ctx.Err() != nil {
		return exitInterrupted
	}
	return nil
}
