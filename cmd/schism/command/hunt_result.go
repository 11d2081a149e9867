package command

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"strings"

	"golang.org/x/exp/stats"

	"schism/cmd/internal/rate"
	"schism/scenarios"
	"schism/sim/printable"
)

// resultOf returns the result of the report of a subcommand, with the speed of its runs.
func (p *program) resultOf(r *scenarios.HuntReport, subcommand string, out huntOutput) *scenarios.Result {
	result := r.Result(scenarios.ResultOptions{Command: p.again, RequireMarks: out.requireMarks})
	result.Title = subcommand
	result.ForOwn = p.forOwn
	seconds := max(r.Wall, 1).Seconds()
	result.Figures = append(result.Figures, fmt.Sprintf("%s, %.3g million events/s, %.0f s of virtual time",
		speed(r.Runs, seconds), float64(r.Events)/seconds/1e6, r.Virtual.Seconds()))
	if len(r.EventsPerRun) > 1 {
		q := stats.Quantiles(r.EventsPerRun, 0, 0.5, 1)
		result.Figures = append(result.Figures,
			fmt.Sprintf("events in a run: least %.0f, median %.0f, most %.0f", q[0], q[1], q[2]))
	}
	return result
}

// exitOf returns the error, and so the exit code, of a subcommand that ends with a result.
func exitOf(result *scenarios.Result) error {
	if code := exitCode(result.ExitCode()); code != exitValid {
		return code
	}
	return nil
}

// speed returns "380 runs in 8.0 s: 48 runs/s".
func speed(runs int, seconds float64) string {
	return fmt.Sprintf("%s in %.1f s: %s", printable.Count(runs, "run"), seconds, rate.Text(float64(runs)/seconds))
}

// write prints the result of the report r as the flags ask. The tables that they ask for follow the text.
func (o huntOutput) write(w io.Writer, r *scenarios.HuntReport, result *scenarios.Result, shard *shardJSON) error {
	if o.asJSON {
		object := huntObject(r, result)
		object.Shard = shard
		return json.NewEncoder(w).Encode(object)
	}
	err := printForPeople(w, result.Summary())
	if err == nil && r.Coverage != nil {
		err = writeCoverage(forPeople(w), r.Coverage, columns(w))
	}
	if err == nil && o.margins {
		err = writeMargins(w, r)
	}
	return err
}

// saveExamples saves the example of each finding as a case in dir, without shrinking it, and writes the page of the
// result. It does nothing if dir is "".
func (p *program) saveExamples(ctx context.Context, result *scenarios.Result, dir string) error {
	if dir == "" {
		return nil
	}
	findings, _ := result.Findings()
	for _, f := range findings[:min(len(findings), maxExamples)] {
		if f.Status == failed && f.HasSeed && ctx.Err() == nil {
			p.saveExample(ctx, f.Check, f.Failure, nil, scenarios.SaveOptions{Dir: dir})
			f.Status = failed // a run that does not repeat, as with another build, has still failed
			if f.Case == "" {
				result.Remarks = append(result.Remarks, f.Check.Scenario+": "+strings.TrimSuffix(f.Text, "\n"))
			}
		}
	}
	return scenarios.SaveIndex(result, dir)
}
