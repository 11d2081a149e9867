package command

import (
	"errors"
	"fmt"
	"os"
	"path"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/tool"
	"schism/sim/printable"
)

// takesSome accepts one or more arguments.
func takesSome(c *cobra.Command, args []string) error {
	if len(args) > 0 {
		return nil
	}
	return fmt.Errorf("%s takes at least 1 argument: %s %s", c.Name(), c.Parent().CommandPath(), c.Use)
}

// isDir reports whether name is a directory.
func isDir(name string) bool {
	info, err := os.Stat(name)
	return err == nil && info.IsDir()
}

// namesScenario reports whether the arguments are meant as one scenario, and not as case files. A scenario has
// precedence over a directory with its name.
func (p *program) namesScenario(args []string) bool {
	_, err := p.table.Find(args[0])
	return len(args) == 1 && !namesCase(args[0]) && (err == nil || !isDir(args[0]))
}

// namedCases is caseFiles with a warning for each case that it leaves out, unless the arguments name that too.
func (p *program) namedCases(c *cobra.Command, args []string) ([]string, error) {
	all, err := caseFiles(args, scenarios.CaseFiles)
	if err != nil {
		return nil, err
	}
	for _, arg := range args {
		for _, skipped := range tool.SkippedCases(arg) {
			if !slices.Contains(all, skipped.File) {
				p.warn(c, printable.Text(skipped.File), "skipped: "+skipped.Reason)
			}
		}
	}
	return all, nil
}

// caseFiles returns the case files that the arguments name, directly or by a directory, which list reads.
func caseFiles(args []string, list func(dir string) ([]string, error)) ([]string, error) {
	var all []string
	for _, arg := range args {
		if namesLink(arg) {
			return nil, errLinkNotTaken
		}
		if !isDir(arg) {
			if !namesCase(arg) {
				return nil, fmt.Errorf("%s: want a directory, or a name that ends in %s", arg, caseExtension)
			}
			all = append(all, arg)
			continue
		}
		files, err := list(arg)
		if err != nil {
			return nil, err
		}
		if len(files) == 0 {
			return nil, fmt.Errorf("there is no case file in the directory %s", arg)
		}
		all = append(all, files...)
	}
	return all, nil
}

// casesOrThoseBelow returns the cases in dir, or else those in its subdirectories. They may be of a project, to which
// only an unknown scenario forwards the call.
func casesOrThoseBelow(dir string) ([]string, error) {
	files, err := scenarios.CaseFiles(dir)
	if len(files) > 0 {
		return files, err
	}
	for _, below := range tool.SkippedCases(dir) {
		if namesCase(below.File) {
			files = append(files, below.File)
		}
	}
	return files, err
}

// bySeverity lists the exit codes for one file, from the least to the most severe.
var bySeverity = []exitCode{exitValid, exitUnknown, exitStale, exitUsage, exitViolation}

// eachFile calls do for each file, also after an error, and returns the most severe exit code.
func (p *program) eachFile(c *cobra.Command, files []string, do func(file string) error) error {
	if p.forwards {
		if err := p.foreignCases(files); err != nil {
			return err
		}
	}
	worst := exitValid
	for _, file := range files {
		err := do(file)
		code, isCode := errors.AsType[exitCode](err)
		switch {
		case c.Context().Err() != nil:
			return exitInterrupted
		case len(files) == 1:
			return err
		case err != nil && !isCode:
			code = exitUsage
			if _, differs := errors.AsType[*harness.Unrepeatable](err); differs {
				code = exitStale
			}
			if late, isLate := errors.AsType[lateError](err); isLate {
				code = late.code
			}
			p.warn(c, file, strings.TrimPrefix(err.Error(), file+": "))
		}
		if slices.Index(bySeverity, code) > slices.Index(bySeverity, worst) {
			worst = code
		}
	}
	return worst
}

// warn prints a message about a file on standard error.
func (p *program) warn(c *cobra.Command, file, message string) {
	fmt.Fprintf(c.ErrOrStderr(), "%s: %s: %s\n", p.name, file, message)
}

// readCase reads a case file. It warns of additional parts that look like input: those without an extension.
func (p *program) readCase(c *cobra.Command, file string) (*scenarios.Case, error) {
	kept, err := p.table.ReadCase(file)
	if err != nil {
		return nil, err
	}
	for _, name := range kept.Unread {
		if path.Ext(name) == "" {
			p.warn(c, file,
				"the part "+printable.Excerpt(name)+" has no effect; name notes with an extension, such as .txt")
		}
	}
	return kept, nil
}
