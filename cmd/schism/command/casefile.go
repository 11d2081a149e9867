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

	"schism/checker"
	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/tool/wholefile"
	"schism/sim"
	"schism/sim/printable"
)

// caseExtension ends the names of the files of cases.
const caseExtension = ".txtar"

// namesCase reports whether an argument names the file of a case, and not a scenario or a link.
func namesCase(arg string) bool { return hasCaseExtension(arg) && !namesLink(arg) }

func hasCaseExtension(name string) bool { return strings.EqualFold(filepath.Ext(name), caseExtension) }

// unsettledCases returns the case in the file arg, or else the runs of the link arg, or that of the scenario arg with
// the given seed, as cases. It runs none of them.
func (p *program) unsettledCases(c *cobra.Command, arg string, seed uint64) ([]*scenarios.Case, error) {
	if namesLink(arg) {
		return p.linkedCases(c, arg)
	}
	if namesCase(arg) {
		if c.Flags().Changed("seed") {
			return nil, errors.New("a case file has its own seed: leave out --seed")
		}
		kept, err := p.readCase(c, arg)
		return []*scenarios.Case{kept}, err
	}

	s, err := p.find(arg)
	if err != nil {
		return nil, err
	}
	return []*scenarios.Case{harness.DrawCase(s, seed, sim.NewSeeded(seed))}, nil
}

// casesOf is unsettledCases, but the case of a link or a seed expects the result of its run.
func (p *program) casesOf(c *cobra.Command, arg string, seed uint64) ([]*scenarios.Case, error) {
	all, err := p.unsettledCases(c, arg, seed)
	if err != nil || namesCase(arg) {
		return all, err
	}

	for _, drawn := range all {
		if err := drawn.Settle(); err != nil {
			return nil, err
		}
	}
	return all, nil
}

// caseOf is casesOf for a subcommand that takes only one run.
func (p *program) caseOf(c *cobra.Command, arg string, seed uint64) (*scenarios.Case, error) {
	all, err := p.casesOf(c, arg, seed)
	switch {
	case err != nil:
		return nil, err
	case len(all) > 1:
		return nil, errTwoRuns("save them as case files, and name one")
	}
	return all[0], nil
}

// find returns the scenario with the given name, with the servers and faults of the flags.
func (p *program) find(name string) (*scenarios.Scenario, error) {
	s, err := p.lookUp(name)
	if err != nil {
		return nil, err
	}
	if s, err = p.experiment.apply(s); err == nil && harness.IsSwept(s) {
		return nil, errSwept
	}
	return s, err
}

var errSwept = errors.New("a line with a range or with split any stands for many runs, so only hunt, and run with " +
	"one scenario, take it; hunt --artifacts writes a page with the command of each run")

// lookUp returns the scenario of the table with the given name. If that is a file, or a pattern, the error explains
// where these are allowed.
func (p *program) lookUp(name string) (*scenarios.Scenario, error) {
	s, err := p.table.Find(name)
	if err == nil {
		return s, nil
	}
	file, missing := os.Stat(name)
	switch {
	case namesLink(name):
		return nil, errLinkNotTaken
	case namesCase(name):
		return nil, fmt.Errorf("%s is a case file: run, replay, save, shrink and explain take it; to try its "+
			"faults with many seeds, use hunt SCENARIO --faults TEXT", name)
	case missing == nil && !file.IsDir():
		return nil, fmt.Errorf("%s: want a name that ends in %s", name, caseExtension)
	case name != "" && strings.Trim(name, "0123456789") == "":
		return nil, fmt.Errorf("unknown scenario %s; a seed follows its scenario: SCENARIO --seed N",
			printable.Excerpt(name))
	case p.firstScenarioOf(name) != "":
		return nil, p.adviseFirstScenario(name)
	case name == "all" || slices.Contains(p.groups(), strings.TrimSuffix(name, "...")+"..."):
		return nil, fmt.Errorf("%s stands for several scenarios, which only list, hunt and ci take", name)
	case slices.Contains(p.groups(), strings.TrimSuffix(name, "/")+"/..."):
		return nil, fmt.Errorf("unknown scenario %s; %s lists those whose names begin so", printable.Excerpt(name),
			p.again("list", strings.TrimSuffix(name, "/")+"/..."))
	}
	return nil, err
}

// staleCase runs a case. It returns the report, and the first difference between this run and the one that was kept, ""
// if there is none. It fails if the run has no verdict: a search for a smaller case would end with nothing.
func staleCase(file string, kept *scenarios.Case) (*scenarios.Report, string, error) {
	report, err := kept.Run(scenarios.Options{Story: true})
	if err == nil && len(kept.Drift(report)) > 0 && harness.ConstantsOf(report).Open != nil {
		_, _, _ = (&scenarios.CorpusCase{Case: kept}).Replay() // it completes the settings; the next run has any error
		report, err = kept.Run(scenarios.Options{Story: true})
	}
	switch {
	case err != nil:
		return nil, "", fmt.Errorf("%s: %w", file, err)
	case report.Verdict == checker.Unknown:
		return nil, "", fmt.Errorf("%s: the run has no verdict: %s", file, report.Reasons())
	}
	if mismatches := harness.Mismatches(kept, report); len(mismatches) > 0 && kept.Expect != "" && !kept.Regression() {
		return report, mismatches[0], kept.Repeats(report)
	}
	return report, "", nil
}

// caseTarget is the destination of a case: a file, or stdout.
type caseTarget struct {
	// name is the file, "-" for stdout.
	name string
	// named is set if the user has named the file, or if it holds the same case. Then it may be replaced. Otherwise a
	// number is added to the name if it is taken.
	named  bool
	stdout io.Writer
}

// targetOf returns the target that the flag --output names, or a file with the usual name.
func targetOf(output, usual string, stdout io.Writer) caseTarget {
	if output == "" {
		return caseTarget{name: usual, stdout: stdout}
	}
	return caseTarget{name: output, named: true, stdout: stdout}
}

// check fails if the file cannot be written. It is called before a long search, so that its result is not lost.
func (t caseTarget) check() error {
	switch {
	case t.name == "-":
		return nil
	case t.named:
		return wholefile.Check(t.name)
	}
	return wholefile.CheckBeside(t.name)
}

// write writes the text of a case and returns the name of the file. If that fails the text goes to stdout.
func (t caseTarget) write(text []byte) (string, error) {
	if t.name == "-" {
		_, err := t.stdout.Write(text)
		return t.name, err
	}
	name, err := t.name, error(nil)
	if t.named {
		err = wholefile.Replace(t.name, text)
	} else {
		extension := filepath.Ext(t.name)
		stem := strings.TrimSuffix(filepath.Base(t.name), extension)
		name, err = wholefile.Create(filepath.Dir(t.name), stem, extension, text)
	}
	if err != nil {
		t.stdout.Write(text)
	}
	return name, err
}

// outputFlag adds the flag --output for a case file to c.
func outputFlag(c *cobra.Command, output *string) {
	const usage = "the `file`, or - for standard output; by default a new file with the names of scenario and seed"
	c.Flags().FuncP("output", "o", usage, func(name string) error {
		if name != "-" && !namesCase(name) {
			return fmt.Errorf("want a name that ends in %s", caseExtension)
		}
		*output = name
		return nil
	})
}
