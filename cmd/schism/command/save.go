package command

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"schism/checker/reference"
	"schism/checker/textfile"
	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/tool"
	"schism/sim/printable"
)

// saveOptions holds the flags of save.
type saveOptions struct {
	seed           uint64
	output, guards string
	workers        int
}

func (p *program) newSave() *cobra.Command {
	var o saveOptions
	c := &cobra.Command{
		Use:   "save SCENARIO --seed N | LINK | FILE -o FILE | FILE|DIR... -o DIR",
		Short: "Save a run as a case file",
		Long: "Save writes one run of a scenario to a case file. The file is text, and holds the settings, the\n" +
			"operations, the faults and the expected result.\n\n" +
			linkHelp +
			"If you give it a case file, save runs the case and records its current result. Your comments in\n" +
			"the file are kept. If the case used to fail and now passes, it becomes a regression case. To make\n" +
			"a regression case from a run that never failed, name a violation with --guards.\n\n" +
			"Save replaces a file if --output names that file. In a directory, it replaces only an earlier\n" +
			"copy of the same case, and otherwise adds a number to the name. It creates the directory of\n" +
			"a file, and one whose name ends in a slash. It leaves a regression case that fails as it is.\n" +
			"It refuses a weakened one, and names the edit that ends the weakness.\n\n" +
			"If another release of schism has saved the case, save only refreshes its run, and keeps what it\n" +
			"expects, guards and needs. If its result has changed, save needs --guards.\n\n" +
			"Exit code: 0 each run has a verdict, even if it fails, 2 a run has no verdict, or a case would\n" +
			"lose its point, 3 a case of another release is not saved. A regression case that does not pass\n" +
			"has the exit code of replay, 1 or 3.",
		Example: p.example("save raft/kv/canary --seed 1", "save my.txtar -o my.txtar", "save cases -o cases"),
		Args:    takesSome,
		RunE: func(c *cobra.Command, args []string) error {
			if o.workers < 0 {
				return errors.New("--workers must not be negative")
			}
			if strings.HasSuffix(o.output, "/") || namesCase(o.output) {
				if err := os.MkdirAll(filepath.Dir(o.output), 0o777); err != nil {
					return fmt.Errorf("--output: %w", err)
				}
			}
			if o.output != "" && o.output != "-" && !namesCase(o.output) && !isDir(o.output) {
				return fmt.Errorf("--output %s is not a directory: want a name that ends in %s",
					printable.Excerpt(o.output), caseExtension)
			}
			if p.namesScenario(args) {
				return p.save(c, args[0], o)
			}
			files, err := p.namedCases(c, args)
			if err == nil {
				err = o.checkOutput(files)
			}
			if err == nil && len(files) > 1 && c.Flags().Changed("guards") {
				err = errors.New("--guards changes what a case tests, so name only one case file")
			}
			if err != nil {
				return err
			}
			return p.eachFile(c, files, func(file string) error { return p.save(c, file, o) })
		},
	}
	c.Flags().Uint64Var(&o.seed, "seed", 1, "the seed of the run")
	c.Flags().StringVarP(&o.output, "output", "o", "",
		"the `file`, a directory, or - for standard output; by default a new file named after scenario and seed")
	c.Flags().StringVar(&o.guards, "guards", "", "make a regression case against the violation with this `ID`")
	c.Flags().IntVar(&o.workers, "workers", 0, "the number of runs at once; 0 is one for each processor")
	c.RegisterFlagCompletionFunc("guards", cobra.FixedCompletions(reference.IDs(), cobra.ShellCompDirectiveNoFileComp))
	return c
}

// checkOutput returns an error unless each of the files has a destination of its own.
func (o *saveOptions) checkOutput(files []string) error {
	switch {
	case len(files) > 1 && !isDir(o.output):
		return errors.New("to save several case files again, name a directory with --output; it may be their own")
	case o.output == "":
		return errors.New("to save a case file again, name the new file with --output; it may be the same file")
	}
	for i, file := range files {
		same := func(other string) bool { return strings.EqualFold(filepath.Base(other), filepath.Base(file)) }
		if j := slices.IndexFunc(files[:i], same); j >= 0 {
			return fmt.Errorf("%s and %s would be written to the same file", files[j], file)
		}
	}
	return nil
}

// target returns the destination of a case, unless a case file is saved into a directory.
func (o *saveOptions) target(c *cobra.Command, kept *scenarios.Case) caseTarget {
	if o.namesDirectory() {
		return targetOf("", filepath.Join(o.output, kept.FileName()), c.OutOrStdout())
	}
	return targetOf(o.output, kept.FileName(), c.OutOrStdout())
}

func (o *saveOptions) namesDirectory() bool { return o.output != "-" && isDir(o.output) }

// save saves the case in the file arg, a run of the scenario arg, or each run of the link arg.
func (p *program) save(c *cobra.Command, arg string, o saveOptions) error {
	all, err := p.casesOf(c, arg, o.seed)
	if err != nil {
		return err
	}
	if len(all) > 1 && o.output != "" && !o.namesDirectory() {
		return errTwoRuns("name a directory with --output, or leave out that flag")
	}

	for _, kept := range all {
		if err := p.saveCase(c, kept, arg, o); err != nil {
			return err
		}
	}
	return nil
}

// saveCase saves a case that arg names.
func (p *program) saveCase(c *cobra.Command, kept *scenarios.Case, arg string, o saveOptions) (err error) {
	var old []byte
	if namesCase(arg) {
		old, err = os.ReadFile(arg)
	}
	if err != nil {
		return err
	}
	review := (&scenarios.CorpusCase{File: arg, Case: kept}).Review()
	if c.Flags().Changed("guards") {
		if err := review.SetGuard(o.guards); err != nil {
			return fmt.Errorf("--guards: %w", err)
		}
	}

	guarded := kept.Regression()
	review.Workers = func() int { return tool.WorkerCount(o.workers) }
	progress, end := p.report(c.ErrOrStderr(), "save", 0)
	review.Progress = func(runs int) { progress.set(runs, -1, "") }
	result, err := review.Accept(c.Context())
	end()
	style := tool.CaseStyle{Save: p.again("save", arg, "-o", o.output), IsBrief: true}
	if errors.Is(err, harness.ErrOtherResult) {
		p.warn(c, arg, style.NotSaved(result, err))
		return exitUnknown
	}
	if err != nil {
		return err
	}

	target := o.target(c, kept)
	if namesCase(arg) && o.namesDirectory() {
		target.name, target.named = review.FileIn(o.output, p.table)
	}
	if namesCase(arg) && p.wouldDropGuard(target, kept) {
		p.warn(c, target.name, "is not saved, and stays a regression case: its run fails with "+kept.Expect+"; see "+
			p.again("replay", target.name))
		return exitViolation
	}
	file, err := target.write(kept.Rewrite(textfile.Decode(old)))
	if err != nil {
		return err
	}

	for _, line := range style.Warnings(result) {
		p.warn(c, file, line)
	}
	if guarded && !kept.Regression() {
		p.warn(c, file, "the regression case fails, and now expects "+kept.Expect)
	}
	if err := printSaved(c.OutOrStdout(), file, kept); err != nil || !kept.Regression() {
		return err
	}

	// The file stays even if replay rejects it: the bug in its variants may be another one.
	code := exitCode(result.Effects().Replay.ExitCode())
	if code == exitValid {
		return nil
	}
	text := "is saved, but does not pass: " + result.Summary()
	if file != "-" {
		text += "; see " + p.again("replay", file)
	}
	p.warn(c, file, text)
	return code
}

// printSaved prints the expected result of a case that was saved in a file.
func printSaved(w io.Writer, file string, kept *scenarios.Case) (err error) {
	expected := kept.Expect
	if kept.Regression() {
		expected += "; as a regression case, it guards against " + kept.Guard.Violation
	}
	if file != "-" {
		_, err = fmt.Fprintf(w, "%s: %s\n", file, expected)
	}
	return err
}

// wouldDropGuard reports whether kept fails, and would replace its own regression case. The case would lose its
// variants, and a known finding could then excuse its bug.
func (p *program) wouldDropGuard(target caseTarget, kept *scenarios.Case) bool {
	if kept.Expect == scenarios.Clean || !target.named || target.name == "-" {
		return false
	}
	old, err := p.table.ReadCase(target.name)
	return err == nil && old.Regression() && old.RunName() == kept.RunName()
}
