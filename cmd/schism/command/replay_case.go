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
)

// replayCase checks the case in a file, and prints the result.
func (p *program) replayCase(c *cobra.Command, file string, o replayOptions) error {
	kept, err := p.readCase(c, file)
	if err != nil {
		return err
	}

	review := (&scenarios.CorpusCase{File: file, Case: kept}).Review()
	review.Strict = o.strict
	review.Concludes = !o.brief
	review.KeepsLogs = !o.brief
	progress, end := p.report(c.ErrOrStderr(), "replay", 0)
	review.Progress = func(runs int) { progress.set(runs, -1, "") }
	r, err := review.Check(c.Context())
	end()
	if err != nil {
		return err
	}

	// If only a variant fails, its story is of more use than that of the case's own run.
	shown := r
	if review.Variant != nil {
		shown = review.Variant
	}
	out := forPeople(c.OutOrStdout())
	if !o.brief || r.Status == scenarios.CaseRegressed {
		shown.Report.Replay = p.again("replay", file)
		if shown.Run != kept && len(shown.Report.Violations) > 0 {
			shown.Report.Replay = p.again("replay", p.keepVariant(c, file, shown.Run))
		}
		if err := p.printStory(c.OutOrStdout(), shown.Report, o.details); err != nil {
			return err
		}
	}
	if logs, err := review.WriteLogs(shown.Report); err != nil {
		p.warn(c, file, "the logs were not written: "+err.Error())
	} else if logs != "" {
		fmt.Fprintf(out, "logs     %s\n", logs)
	}
	if r.Status == scenarios.CaseStale && o.details && !o.brief {
		io.WriteString(out, mismatchLines(r.Mismatches))
	}

	switch {
	case review.Conclusion == "":
		return p.summarizeCase(c, file, kept, r, o)
	case review.IsFixed:
		fmt.Fprintf(out, "%s: %s; to keep it as a regression case, run %s\n", file, review.Conclusion,
			p.again("save", file, "-o", p.placeInCorpus(file)))
	default:
		fmt.Fprintf(out, "%s: %s\n", file, review.Conclusion)
	}
	if o.isStale(kept, r) {
		return exitStale
	}
	return verdictCode(r.Report.Verdict)
}

// isStale reports whether the run of a case has changed in a way that the options do not accept.
func (o replayOptions) isStale(kept *scenarios.Case, r *scenarios.CaseResult) bool {
	isAccepted := o.aligned && r.Report.ID() == kept.Expect
	return r.Status == scenarios.CaseStale && !isAccepted
}

// summarizeCase prints the result of a case that has no conclusion about a fix, and returns its exit code. The summary
// names the first weakness, and comes last.
func (p *program) summarizeCase(c *cobra.Command, file string, kept *scenarios.Case, r *scenarios.CaseResult,
	o replayOptions) error {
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
	if o.brief || kept.Regression() || r.Status == scenarios.CaseRegressed {
		fmt.Fprintf(out, "%s: %s\n", file, summary)
	}

	switch {
	case r.Status == scenarios.CasePassed || r.Status == scenarios.CaseWeakened: // its run may have a known finding
		return nil
	case !o.isStale(kept, r):
		return verdictCode(r.Report.Verdict)
	case o.brief || len(r.Weaknesses) > 0: // saving a weakened case again would not repair it
		return exitStale
	}
	return p.stale(c, file, strings.TrimPrefix(summary, "stale: "))
}

// placeInCorpus returns the value of --output with which save puts the case in file where ci replays it. A file in
// testdata stays where it is, and so does a case for which there is no corpus, unless Git ignores its folder.
func (p *program) placeInCorpus(file string) string {
	corpus := p.corpusDir()
	absolute, _ := filepath.Abs(file)
	isInTestdata := slices.Contains(strings.Split(filepath.ToSlash(absolute), "/"), "testdata")
	hasNoCorpus := p.parent != nil || (p.table.BuiltIn() && !isDir(corpus))
	ignored, _ := os.ReadFile(filepath.Join(filepath.Dir(file), ".gitignore"))
	isArtifact := string(ignored) == "*\n"
	switch {
	case isArtifact && hasNoCorpus:
		corpus = scenarios.CasesDir
	case !isArtifact && (isInTestdata || hasNoCorpus):
		return file
	}
	return corpus + "/"
}

// keepVariant writes a failing variant of the case in file to a temporary file, and returns its name, so that the user
// can shrink and explain the variant. If that fails, it returns file.
func (p *program) keepVariant(c *cobra.Command, file string, variant *scenarios.Case) string {
	name, err := "", variant.Settle()
	if err == nil {
		name, err = scenarios.KeepFailure(variant, os.TempDir(), variant.RunName())
	}
	if err != nil {
		p.warn(c, file, "the variant was not saved: "+err.Error())
		return file
	}
	return name
}

// mismatchLines returns a line for each mismatch of a stale case.
func mismatchLines(mismatches []string) string {
	text := ""
	for _, m := range mismatches {
		text += "mismatch " + m + "\n"
	}
	return text
}
