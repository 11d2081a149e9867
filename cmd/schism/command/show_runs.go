package command

// This file gives every format of show the run that the subcommand run prints.

import (
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"schism/checker"
	"schism/scenarios"
	"schism/scenarios/harness"
)

// shownRun is a run that show draws. With its options, its case has the digest and the verdict that run prints.
type shownRun struct {
	// kept expects no result unless it is from a file, since the run may have no verdict.
	kept    *scenarios.Case
	options scenarios.Options
	// arg is the scenario, the file or the link. isOneOfTwo is set if that link has another run.
	arg        string
	isOneOfTwo bool
}

// shownRuns returns the runs that an argument names: two for a link that compares Raft and ZAB, and otherwise one.
func (p *program) shownRuns(c *cobra.Command, arg string, seed uint64, d display) ([]shownRun, error) {
	all, err := p.unsettledCases(c, arg, seed)
	if err != nil {
		return nil, err
	}

	var runs []shownRun
	for _, kept := range all {
		runs = append(runs, shownRun{harness.Hushed(kept), d.options(), arg, len(all) > 1})
	}
	return runs, nil
}

// stem returns the beginning of the name of the run's file.
func (r shownRun) stem() string {
	return fmt.Sprintf("%s-%d", strings.ReplaceAll(r.kept.Scenario.Name, "/", "-"), r.kept.Seed)
}

// settle adds the expected result to a case whose text becomes part of a recording. A file stays as it is, and a run
// without a verdict has no result to expect.
func (r shownRun) settle() error {
	if namesCase(r.arg) {
		return nil
	}
	if err := r.kept.Settle(); !errors.Is(err, harness.ErrNoVerdict) {
		return err
	}
	return nil
}

// arguments returns the arguments that name the run, without --past-violations.
func (r shownRun) arguments() []string {
	if namesLink(r.arg) || namesCase(r.arg) {
		return []string{r.arg}
	}
	return []string{r.arg, "--seed", fmt.Sprint(r.kept.Seed)}
}

// repeating returns the command that prints the run in a terminal.
func (p *program) repeating(r shownRun) string {
	d := display{past: r.options.PastViolations}
	if namesCase(r.arg) && !d.past {
		return p.again("replay", r.arg)
	}
	return p.again("run", d.withFlags(r.arguments()...)...)
}

// noticesOn returns the notices that the subcommand run adds to those of the harness.
func (p *program) noticesOn(r shownRun, verdict string) []string {
	isOfSeed := !namesLink(r.arg) && !namesCase(r.arg)
	if !isOfSeed || !r.kept.Scenario.Mutant() || verdict != checker.Valid.String() {
		return nil
	}
	return []string{p.adviceOnMissedBug(r.kept.Scenario, display{past: r.options.PastViolations})}
}

// warnIfStale returns exitStale if the run of a case, which has the given digest, is no longer the one that was saved.
// A run with --past-violations ends at another event, so it is not compared.
func (p *program) warnIfStale(c *cobra.Command, r shownRun, digest string) error {
	if r.kept.Events == 0 || r.options.PastViolations || r.kept.Digest.String() == digest {
		return nil
	}
	fmt.Fprintf(c.ErrOrStderr(), "%s: this case is stale: the run has the digest %s, and had %s; it is shown as it is "+
		"now\n", p.name, digest, r.kept.Digest)
	return exitStale
}
