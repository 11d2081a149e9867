package command

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"schism/scenarios"
	"schism/scenarios/tool"
)

// replayCase checks the case in a file, and prints the result.
func (p *program) replayCase(c *cobra.Command, file string, o replayOptions) error {
	kept, err := p.readCase(c, file)
	if err != nil {
		return err
	}

	review := (&scenarios.CorpusCase{File: file, Case: kept}).Review()
	review.Strict = o.strict
	review.Aligned = o.aligned
	review.Concludes = true
	review.KeepsLogs = !o.brief
	review.Workers = func() int { return tool.WorkerCount(o.workers) }
	review.Replay = func(file string) string { return p.again("replay", file) }
	review.Triage.Workers = o.workers
	if isArtifact(file) && !o.brief { // a folder must not grow with each of its replays
		review.Triage.Dir = filepath.Dir(file)
	}
	if o.brief && kept.Regression() { // one bug may fail a variant of every case
		review.Triage.Shrinks = 0
	}
	progress, end := p.report(c.ErrOrStderr(), "replay", 0)
	review.Progress = func(runs int) { progress.set(runs, -1, "") }
	review.OnRuleKept = func(sentence string) {
		defer progress.pause()()
		fmt.Fprintf(c.ErrOrStderr(), "%s: %s: %s\n", p.name, file, sentence)
	}
	r, err := review.Check(c.Context())
	var further []*failure
	if err == nil {
		further = review.Keep(c.Context(), r)
	}
	end()
	if err != nil {
		return err
	}

	out := forPeople(c.OutOrStdout())
	code := exitCode(r.Effects().Replay.ExitCode())
	if !o.brief || r.Status == scenarios.CaseRegressed {
		if err := p.printReplayed(c.OutOrStdout(), r, further, o); err != nil {
			return afterVerdict(code, err)
		}
	}
	if len(further) == 0 || o.details { // the report of a further failure names its own logs
		if logs, err := review.WriteLogs(r.Report); err != nil {
			p.warn(c, file, "the logs were not written: "+err.Error())
		} else if logs != "" {
			fmt.Fprintf(out, "logs     %s\n", logs)
		}
	}

	// The timeline of a single passing run ends with all that there is to say.
	if code == exitValid && !o.brief && !kept.Regression() && len(r.Caveats)+len(r.Mismatches) == 0 {
		return code
	}
	style := tool.CaseStyle{Replay: p.again("replay", file), Save: p.again("save", file, "-o", file), IsBrief: o.brief,
		ShowsMismatches: o.details && !o.brief}
	if kept.Expect != scenarios.Clean && kept.Expect != "" {
		style.Save = p.again("save", file, "-o", p.placeInCorpus(file))
	}
	io.WriteString(out, style.Lines(r))
	return code
}

// printReplayed prints the run that r shows, and the further failures. After an edit, a user needs the steps of each
// failure, and the timeline would bury them.
func (p *program) printReplayed(w io.Writer, r *scenarios.CaseResult, further []*failure, o replayOptions) error {
	r.Report.Replay = p.again("replay", r.File)
	hasChanged := len(r.Report.Violations) > 0 && r.Status == scenarios.CaseStale && r.Run.Expect != ""

	text := ""
	switch {
	case o.details || len(further) == 0 && !hasChanged:
		if err := p.printStory(w, r.Report, o.details); err != nil {
			return err
		}
	case len(further) == 0:
		text = r.Report.Opening(r.Report.Causes().Within(columns(w))) + "timeline " + p.again("run", r.File) + "\n"
	}
	for _, f := range further {
		report := f.Account
		report.Notes += f.Text
		text += report.String() + "\n"
	}
	return printForPeople(w, text)
}

// placeInCorpus returns the value of --output with which save puts the case in file where ci replays it. A file in
// testdata stays where it is, and so does a case for which there is no corpus, unless Git ignores its folder.
func (p *program) placeInCorpus(file string) string {
	corpus := p.corpusDir()
	absolute, _ := filepath.Abs(file)
	isInTestdata := slices.Contains(strings.Split(filepath.ToSlash(absolute), "/"), "testdata")
	hasNoCorpus := p.parent != nil || (p.table.BuiltIn() && !isDir(corpus))
	switch {
	case isArtifact(file) && hasNoCorpus:
		corpus = scenarios.CasesDir
	case !isArtifact(file) && (isInTestdata || hasNoCorpus):
		return file
	}
	return corpus + "/"
}

// isArtifact reports whether a file lies in a folder of artifacts, which Git ignores.
func isArtifact(file string) bool {
	ignored, _ := os.ReadFile(filepath.Join(filepath.Dir(file), ".gitignore"))
	return string(ignored) == "*\n"
}
