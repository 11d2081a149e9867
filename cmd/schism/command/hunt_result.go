package command

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/exp/stats"

	"schism/cmd/internal/rate"
	"schism/scenarios"
	"schism/scenarios/tool"
	"schism/scenarios/tool/wholefile"
	"schism/sim/printable"
)

// resultOf returns the result of the report of a subcommand, with the speed of its runs.
func (p *program) resultOf(r *scenarios.HuntReport, subcommand string) *scenarios.Result {
	result := r.Result(tool.ResultOptions{Command: p.again})
	p.addFigures(result, r, subcommand)
	return result
}

// addFigures adds the name of the subcommand and the speed of its runs to the result of the report r.
func (p *program) addFigures(result *scenarios.Result, r *scenarios.HuntReport, subcommand string) {
	result.Title = subcommand
	seconds := max(r.Wall, 1).Seconds()
	millions := float64(r.Events) / seconds / 1e6
	statistics := []string{fmt.Sprintf("%.3g million events/s, %.0f s of virtual time", millions, r.Virtual.Seconds())}
	if len(r.EventsPerRun) > 1 {
		q := stats.Quantiles(r.EventsPerRun, 0, 0.5, 1)
		statistics = append(statistics,
			fmt.Sprintf("events in a run: least %.0f, median %.0f, most %.0f", q[0], q[1], q[2]))
	}

	result.Figures = slices.Concat(result.Figures, []string{speed(r.Runs, seconds)}, statistics)
	result.Statistics = append(result.Statistics, statistics...)
}

// nameHunt gives a result the call that repeats it.
func (p *program) nameHunt(result *scenarios.Result, c call) {
	result.Call = p.spell(c.typed())
	result.IsExperiment = p.experiment.isSet()
}

// resultText returns the text of a result. It has the statistics and the unclaimed checks only with details.
func resultText(result *scenarios.Result, details bool) string {
	if details {
		return result.Text()
	}
	return result.ShortText()
}

// replayCommand returns the command that replays a case which a hunt has saved.
func (p *program) replayCommand(file string) string { return cmp.Or(p.parent, p).again("replay", file) }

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

// write prints the result of the report r as the flags ask. The tables that they ask for precede the text.
func (o huntOutput) write(w io.Writer, r *scenarios.HuntReport, result *scenarios.Result, shard *shardJSON) error {
	if o.asJSON {
		object := huntObject(r, result)
		object.Shard = shard
		return json.NewEncoder(w).Encode(object)
	}
	if r.Coverage != nil {
		if err := writeCoverage(forPeople(w), r.Coverage, columns(w)); err != nil {
			return err
		}
	}
	if o.margins {
		if err := writeMargins(w, r); err != nil {
			return err
		}
	}
	return printForPeople(w, resultText(result, o.details))
}

// checkArtifacts fails if the directory dir, which may be "" for none, takes no files. It is called before the first
// run, so that no long hunt ends without its cases.
func checkArtifacts(dir string) error {
	if dir == "" {
		return nil
	}
	tool.MakeArtifactsDir(dir)
	return wholefile.CheckBeside(filepath.Join(dir, "index.html"))
}

// savePage writes the page of the result, if the flags name a directory for it.
func (o huntOutput) savePage(result *scenarios.Result) {
	if o.artifacts != "" {
		noteOlderCases(result, o.artifacts)
		savePage(result, o.artifacts)
	}
}

// savePage writes the page of a result into dir. An error becomes a remark, so the exit code remains the verdict.
func savePage(result *scenarios.Result, dir string) {
	if err := tool.SaveIndex(result, dir); err != nil {
		result.Remarks = append(result.Remarks, "no page was kept: "+err.Error())
	}
}

// noteOlderCases adds a figure that names the cases of the result, if the directory dir also holds others. The user may
// still need those, so they are not deleted. But a pattern such as *.txtar would take them, too.
func noteOlderCases(result *scenarios.Result, dir string) {
	const mostNames = 5
	isNew := make(map[string]bool)
	for _, c := range result.Checks {
		for _, f := range c.Failures {
			isNew[path.Base(f.Case)] = true
		}
	}
	files, _ := scenarios.CaseFiles(dir) // a directory that cannot be read has no cases
	var names []string
	for _, file := range files {
		if name := filepath.Base(file); isNew[name] {
			names = append(names, name)
		}
	}
	older := len(files) - len(names)
	if older == 0 {
		return
	}
	text := fmt.Sprintf("cases   %s still holds %s from before this run", dir, printable.Count(older, "case"))
	if more := len(names) - mostNames; more > 0 {
		names = append(names[:mostNames], fmt.Sprintf("and %d more", more))
	}
	if len(names) > 0 {
		text += "; this run wrote " + strings.Join(names, ", ")
	}
	result.Figures = append(result.Figures, text)
}
