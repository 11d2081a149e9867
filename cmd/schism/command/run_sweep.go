package command

import (
	"encoding/json"
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/tool"
)

// runSweep sweeps one seed of a scenario whose faults have a range. It prints the whole table, and then the story of
// the first run with a violation.
func (p *program) runSweep(c *cobra.Command, s *scenarios.Scenario, seed uint64, d display) error {
	if d.trace || d.traceFile != "" || d.historyFile != "" {
		return errors.New("a sweep has many runs, and so no trace or history; give the line one time instead")
	}
	if d.past {
		s = harness.PastViolations(s)
	}

	o := scenarios.HuntOptions{Seeds: scenarios.Seeds{First: seed, Last: seed}, KeepGoing: true,
		Warnings: c.ErrOrStderr()}
	end := (&watcher{program: p, stderr: c.ErrOrStderr()}).Hunting("sweep", &o)
	r := scenarios.HuntAll(c.Context(), scenarios.Table{s}, o)
	end()
	if tool.IsRefusedSweep(r.TrialError) {
		return r.TrialError
	}

	result := r.Result(tool.ResultOptions{Command: p.again})
	if d.json {
		return afterVerdict(exitOf(result), json.NewEncoder(c.OutOrStdout()).Encode(huntObject(r, result)))
	}
	var text string
	for _, sweep := range result.Sweeps {
		text += sweep.Text()
	}
	first := r.First()
	if first == nil || first.ID == scenarios.NotDeterministic {
		result.Sweeps = nil
		result.Figures = nil
		return afterVerdict(exitOf(result), printForPeople(c.OutOrStdout(), text+resultText(result, d.details)))
	}

	if err := printForPeople(c.OutOrStdout(), text+"\n"); err != nil {
		return afterVerdict(exitOf(result), err)
	}
	_, err := p.show(c, d, func(o scenarios.Options) (*scenarios.Report, error) {
		one := harness.WithLine(s, first.Line)
		report := one.Run(seed, o)
		args := append([]string{s.Name, "--seed", fmt.Sprint(seed)}, harness.FlagsOfLine(s, first.Line)...)
		report.Replay = p.again("run", d.withFlags(args...)...)
		return report, nil
	})
	return afterVerdict(exitOf(result), err)
}
