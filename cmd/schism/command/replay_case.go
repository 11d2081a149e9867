package command

import (
	"cmp"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"schism/scenarios"
	"schism/scenarios/harness"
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
	review.Workers = func() int { return workersOf(o.workers) }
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
	if err == nil && r.Run != kept && len(r.Report.Violations) > 0 {
		further = append(further, review.Keep(c.Context(), r.Run, r.Report))
	}
	end()
	if err != nil {
		return err
	}
	for _, f := range review.Further {
		further = append(further, f.ResultFailure)
	}

	shown := cmp.Or(review.Variant, r)
	out := forPeople(c.OutOrStdout())
	code := exitCode(review.Effects().Replay.ExitCode())
	if !o.brief || r.Status == scenarios.CaseRegressed {
		if err := p.printReplayed(c.OutOrStdout(), file, shown, further, o); err != nil {
			return afterVerdict(code, err)
		}
	}
	if len(further) == 0 || o.details { // the report of a further failure names its own logs
		if logs, err := review.WriteLogs(shown.Report); err != nil {
			p.warn(c, file, "the logs were not written: "+err.Error())
		} else if logs != "" {
			fmt.Fprintf(out, "logs     %s\n", logs)
		}
	}
	if r.Status == scenarios.CaseStale && o.details && !o.brief {
		io.WriteString(out, mismatchLines(r.Mismatches))
	}

	if review.Conclusion == "" || o.brief && code == exitViolation {
		p.summarizeCase(c, file, kept, r, o)
		return code
	}
	save := p.again("save", file, "-o", p.placeInCorpus(file))
	if review.IsFixed {
		io.WriteString(out, fixedLines(file, review.Conclusion, save, o.brief))
		return code
	}
	fmt.Fprintf(out, "%s: %s\n", file, review.WithAdvice(save))
	return code
}

// fixedLines returns the conclusion on a fixed failure, with the command that keeps its case. The advice comes first,
// since scripts read the conclusion from the last line.
func fixedLines(file, conclusion, save string, brief bool) string {
	const warning = "an incomplete fix can pass it, so also test with new seeds"
	if brief { // each case of a folder has one line
		return fmt.Sprintf("%s: %s; to keep it as a regression case, run %s; %s\n", file, conclusion, save, warning)
	}
	return "save     " + save + "\n" +
		"note     this saves a regression case; " + warning + "\n" +
		file + ": " + conclusion + "\n"
}

// printReplayed prints the run r of the case in file, and the further failures. After an edit, a user needs the steps
// of each failure, and the timeline would bury them.
func (p *program) printReplayed(w io.Writer, file string, r *scenarios.CaseResult, further []*failure,
	o replayOptions) error {
	r.Report.Replay = p.again("replay", file)
	hasChanged := len(r.Report.Violations) > 0 && o.isStale(r.Run, r) && r.Run.Expect != ""

	text := ""
	switch {
	case o.details || len(further) == 0 && !hasChanged:
		if err := p.printStory(w, r.Report, o.details); err != nil {
			return err
		}
	case len(further) == 0:
		text = r.Report.Opening(r.Report.Causes().Within(columns(w))) + "timeline " + p.again("run", file) + "\n"
	}
	for _, f := range further {
		report := f.Account
		report.Notes += f.Text
		text += report.String() + "\n"
	}
	return printForPeople(w, text)
}

// isStale reports whether the run of a case has changed in a way that the options do not accept.
func (o replayOptions) isStale(kept *scenarios.Case, r *scenarios.CaseResult) bool {
	isAccepted := o.aligned && r.Report.ID() == kept.Expect
	return r.Status == scenarios.CaseStale && !isAccepted
}

// summarizeCase prints the result of a case that has no conclusion about a fix. The summary names the first
// weakness, and comes last.
func (p *program) summarizeCase(c *cobra.Command, file string, kept *scenarios.Case, r *scenarios.CaseResult,
	o replayOptions) {
	summary := r.Summary(kept)
	if r.Status == scenarios.CaseStale && !o.isStale(kept, r) {
		summary = "another run with the same result: " + kept.Expect
	}

	out := forPeople(c.OutOrStdout())
	for _, weakness := range r.Weaknesses {
		if !strings.Contains(summary, weakness) {
			fmt.Fprintf(out, "%s: weakened: %s\n", file, weakness)
		}
	}
	isOfOtherSimulator := harness.SimulatorRemark(kept, r.Report) != ""
	if o.brief || kept.Regression() || r.Status == scenarios.CaseRegressed || isOfOtherSimulator {
		fmt.Fprintf(out, "%s: %s\n", file, summary)
	}

	if o.isStale(kept, r) && !o.brief && len(r.Weaknesses) == 0 { // saving a weakened case would not repair it
		_ = p.stale(c, file, strings.TrimPrefix(summary, "stale: "))
	}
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

// mismatchLines returns a line for each mismatch of a stale case.
func mismatchLines(mismatches []string) string {
	text := ""
	for _, m := range mismatches {
		text += "mismatch " + m + "\n"
	}
	return text
}
