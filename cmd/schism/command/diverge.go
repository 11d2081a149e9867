package command

import (
	"fmt"

	"github.com/spf13/cobra"

	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/sim"
)

func (p *program) newDiverge() *cobra.Command {
	var seed, other uint64
	var otherScenario string
	c := &cobra.Command{
		Use:   "diverge SCENARIO",
		Short: "Run a seed twice, and show the first difference",
		Long: "Diverge runs a seed twice, and prints the first event in which the two runs differ. They differ\n" +
			"if the code is not deterministic. With --other or --with, the second run has another seed or\n" +
			"scenario. Exit code: 0 the runs are equal, 4 they differ.",
		Args: takes(1, 1),
		RunE: func(c *cobra.Command, args []string) error {
			left, err := p.find(args[0])
			if err != nil {
				return err
			}
			right := left
			if otherScenario != "" {
				if right, err = p.find(otherScenario); err != nil {
					return err
				}
			}
			if !c.Flags().Changed("other") {
				other = seed
			}
			d := sim.Diverge(
				func(t sim.Tracer) { left.Run(seed, scenarios.Options{Trace: t}) },
				func(t sim.Tracer) { right.Run(other, scenarios.Options{Trace: t}) })
			if d == nil {
				_, err := fmt.Fprintf(c.OutOrStdout(), "%s: both runs are equal\n", harness.NameOfSeed(left, seed))
				return err
			}
			if _, err := fmt.Fprint(forPeople(c.OutOrStdout()), d); err != nil {
				return err
			}
			return exitStale
		},
	}
	c.Flags().Uint64Var(&seed, "seed", 1, "the seed of the runs")
	c.Flags().Uint64Var(&other, "other", 0, "another seed for the second run")
	c.Flags().StringVar(&otherScenario, "with", "", "another `scenario` for the second run")
	c.RegisterFlagCompletionFunc("with",
		func(c *cobra.Command, _ []string, begun string) ([]string, cobra.ShellCompDirective) {
			return p.complete(c, nil, begun)
		})
	return c
}
