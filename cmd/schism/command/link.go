package command

// This file lets a link of the teaching page stand for a run.

import (
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"schism/checker"
	"schism/scenarios"
	"schism/scenarios/tool/lesson"
	"schism/sim/lazyregexp"
)

// linkHelp is the paragraph on links in the help of the subcommands that take one.
const linkHelp = "" +
	"A LINK from \"Share\" on the teaching page, in single quotes, gives the run that the page shows. The\n" +
	"link is never fetched. Its run continues after a broken invariant, as with --past-violations.\n\n"

var (
	// linkStart matches the first field of a link as the page writes it.
	linkStart = lazyregexp.New(`(^|#)v=\d+&`)
	// linkPart matches the parts of a link that no name of a scenario has.
	linkPart = lazyregexp.New(`#|://|(^|&)(v|protocol|chapter)=`)
)

// namesLink reports whether an argument is meant as a link of the teaching page, which may be damaged. The name of a
// case file may contain "#", and a link may end in a value such as "a.txtar".
func namesLink(arg string) bool {
	looksLikeLink := linkStart.MatchString(arg) || linkPart.MatchString(arg) && !hasCaseExtension(arg)
	return looksLikeLink && !exists(arg)
}

// isOfPage reports whether s is the scenario of an experiment of the teaching page. No table lists it.
func isOfPage(s *scenarios.Scenario) bool {
	return s.System.Protocol.Deployment.IsBuiltIn && strings.HasPrefix(s.Name, "page/")
}

// linkedCases returns the cases of a link: two if it compares Raft and ZAB, and otherwise one. They are not settled.
func (p *program) linkedCases(c *cobra.Command, link string) ([]*scenarios.Case, error) {
	if c.Flags().Changed("seed") || p.experiment.isSet() {
		return nil, errors.New("a link has its own seed, servers, faults and settings: change them on the page, " +
			"or save the link as a case file and edit that")
	}
	experiments, notice, err := lesson.ParseLink(link)
	if err != nil {
		return nil, fmt.Errorf("this link cannot be opened: %w", err)
	}
	if notice != "" {
		fmt.Fprintf(c.ErrOrStderr(), "%s: %s\n", p.name, notice)
	}

	var all []*scenarios.Case
	for _, x := range experiments {
		linked, err := x.Case()
		if err != nil {
			return nil, err
		}
		// Only the scenario that the table finds for a saved case can explain a violation.
		saved, err := p.table.ParseCase(linked.Text())
		if err != nil {
			return nil, err
		}
		linked.Scenario = saved.Scenario
		all = append(all, linked)
	}
	return all, nil
}

// errLinkNotTaken is the error for a link in the place of a scenario or a file.
var errLinkNotTaken = errors.New("a link of the teaching page must be the only argument of run, save, show, shrink " +
	"or explain")

// errTwoRuns returns the error for a link with both protocols, where only one run is possible.
func errTwoRuns(advice string) error {
	return errors.New("this link has two runs, one of Raft and one of ZAB: " + advice)
}

// runLink prints the runs of a link in the form d.
func (p *program) runLink(c *cobra.Command, link string, d display) error {
	all, err := p.linkedCases(c, link)
	if err != nil {
		return err
	}
	if len(all) > 1 && (d.traceFile != "" || d.historyFile != "") {
		return errTwoRuns("for --trace-file or --history, save them as case files, and run one")
	}

	verdict := checker.Valid
	for i, linked := range all {
		if i > 0 && !d.json {
			fmt.Fprintln(c.OutOrStdout())
		}
		report, err := p.show(c, d, func(o scenarios.Options) (*scenarios.Report, error) {
			r, err := linked.Run(o)
			if err == nil {
				r.Replay = p.again("run", link)
			}
			return r, err
		})
		if err != nil {
			return err
		}
		verdict = verdict.And(report.Verdict)
	}
	return verdictCode(verdict)
}
