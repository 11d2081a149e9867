package command

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"schism/checker"
	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/tool/wholefile"
	"schism/sim"
)

func (p *program) newRun() *cobra.Command {
	var seed uint64
	var show display
	side := ""
	if len(p.table.Comparisons()) > 0 {
		side = "A name such as " + p.table.Comparisons()[0].Name + " shows the runs of two protocols side by side.\n"
	}
	c := &cobra.Command{
		Use:   "run SCENARIO... | FILE | LINK",
		Short: "Run a scenario once, and print its timeline and verdict",
		Long: "Run runs a scenario with one seed, or a case file, and prints a timeline of faults, leaders and\n" +
			"operations, and then the verdict. With the same code, the same seed gives the same run.\n\n" +
			experimentHelp + linkHelp +
			"If you name several scenarios, run prints only the timeline and the verdict of each. In that\n" +
			"form, finding a scenario's planted bug does not count as a failure.\n" +
			side + "\n" +
			"Exit code: 0 valid, 1 violation, 3 no verdict, 4 the result differs from the one in the case.",
		Example: p.example("run raft/kv/update-delete --seed 7", "run raft-kv-canary-1.txtar --trace",
			"run raft/kv/split-2-3 --servers 4 --faults '2s split 2|2 for 7s'"),
		Args: takesSome,
		RunE: func(c *cobra.Command, args []string) error {
			if len(args) > 1 {
				return p.runSeveral(c, args, seed, show)
			}
			if both, ok := p.comparison(args[0]); ok {
				return p.compare(c, both, seed, show)
			}
			if namesLink(args[0]) {
				return p.runLink(c, args[0], show)
			}
			if namesCase(args[0]) {
				if c.Flags().Changed("seed") {
					return errors.New("a case file has its own seed: leave out --seed")
				}
				return p.runCase(c, args[0], show)
			}
			return p.runScenario(c, args[0], seed, show)
		},
	}
	c.Flags().Uint64Var(&seed, "seed", 1, "the seed of the run")
	c.Flags().BoolVar(&show.past, "past-violations", false, pastUsage)
	c.Flags().BoolVar(&show.json, "json", false,
		"print the result as a JSON object; with --trace, print each event as one, too")
	c.Flags().BoolVar(&show.details, "details", false, detailsUsage)
	c.Flags().BoolVar(&show.trace, "trace", false, "print each event, with the decisions and effects that follow")
	c.Flags().StringVar(&show.traceFile, "trace-file", "", "write the trace to this `file` instead")
	c.Flags().StringVar(&show.historyFile, "history", "",
		"write the operations of the clients to this `file`, as JSON Lines, which check reads")
	return c
}

// runScenario makes and prints the run of a seed, or its sweep.
func (p *program) runScenario(c *cobra.Command, name string, seed uint64, show display) error {
	s, err := p.lookUp(name)
	if err == nil {
		s, err = p.experiment.apply(s)
	}
	if err != nil {
		return err
	}
	if harness.IsSwept(s) {
		return p.runSweep(c, s, seed, show)
	}

	report, err := p.show(c, show, func(o scenarios.Options) (*scenarios.Report, error) {
		r := s.Run(seed, o)
		r.Replay = p.again("run", show.withFlags(s.Name, "--seed", fmt.Sprint(seed))...)
		if missesBug(r) && !show.json {
			r.Notices = append(r.Notices, p.adviceOnMissedBug(s, show))
		}
		return r, nil
	})
	if err != nil {
		return err
	}
	return verdictCode(report.Verdict)
}

// display is the form in which a run is printed: as a story, or as JSON, with or without a trace of its events.
type display struct {
	json, trace bool
	// details makes a story list the checks that passed.
	details bool
	// past makes the run go on after a broken invariant of a server. Its result is not compared with that of a case.
	past bool
	// traceFile is the file for the trace; "" is none.
	traceFile string
	// historyFile is the file for the history; "" is none.
	historyFile string
}

// options returns the options of a run that is shown in the form d, without a tracer.
func (d display) options() scenarios.Options {
	return scenarios.Options{Story: true, Audit: true, PastViolations: d.past}
}

// withFlags returns the arguments of the subcommand run, followed by the flags of d that change the run.
func (d display) withFlags(args ...string) []string {
	if d.past {
		return append(args, "--past-violations")
	}
	return args
}

// outputFlags returns the flags of d that ask for a trace, JSON or a history.
func (d display) outputFlags() (flags []string) {
	if d.json {
		flags = append(flags, "--json")
	}
	if d.trace {
		flags = append(flags, "--trace")
	}
	if d.traceFile != "" {
		flags = append(flags, "--trace-file", d.traceFile)
	}
	if d.historyFile != "" {
		flags = append(flags, "--history", d.historyFile)
	}
	return flags
}

// show makes a run with the given function, prints it in the form d, and returns its report.
func (p *program) show(c *cobra.Command, d display, run func(scenarios.Options) (*scenarios.Report, error)) (
	*scenarios.Report, error) {

	o := d.options()
	finish, err := openTrace(&o, c.OutOrStdout(), d)
	if err != nil {
		return nil, err
	}
	report, err := run(o)
	traceErr := finish()
	if err != nil {
		return nil, errors.Join(err, traceErr)
	}

	historyErr := writeHistory(report, d.historyFile)
	if d.json {
		err = json.NewEncoder(c.OutOrStdout()).Encode(report.JSON())
	} else {
		err = p.printStory(c.OutOrStdout(), report, d.details)
	}
	if err := cmp.Or(traceErr, historyErr, err); err != nil {
		return nil, afterVerdict(verdictCode(report.Verdict), err)
	}
	return report, nil
}

const pastUsage = "continue after a broken invariant, and also report the harm that clients see"

const detailsUsage = "also print passed checks, deadlines for progress, staleness, and all of a forced failure"

// printStory prints the story of a run.
func (p *program) printStory(stdout io.Writer, report *scenarios.Report, details bool) error {
	var story strings.Builder
	report.Brief, report.Columns = !details, columns(stdout)
	if p.start != builtInStart { // the default of the report
		report.Command = p.start
	}
	if err := report.WriteStory(&story); err != nil {
		return err
	}
	return printForPeople(stdout, story.String())
}

// writeHistory writes the history of a run into a file, unless the name is "".
func writeHistory(report *scenarios.Report, file string) error {
	if file == "" {
		return nil
	}
	var text bytes.Buffer
	if err := report.WriteHistory(&text); err != nil {
		return err
	}
	return wholefile.Replace(file, text.Bytes())
}

// comparison returns the comparison with that name, false if the table has none.
func (p *program) comparison(name string) (scenarios.Comparison, bool) {
	for _, c := range p.table.Comparisons() {
		if c.Name == name {
			return c, true
		}
	}
	return scenarios.Comparison{}, false
}

// compare prints the stories of both protocols side by side.
func (p *program) compare(c *cobra.Command, both scenarios.Comparison, seed uint64, d display) (err error) {
	if both.Raft, err = p.find(both.Raft.Name); err != nil {
		return err
	}
	if both.ZAB, err = p.find(both.ZAB.Name); err != nil {
		return err
	}
	alone := func(s *scenarios.Scenario) string {
		return p.again("run", append(d.withFlags(s.Name, "--seed", fmt.Sprint(seed)), d.outputFlags()...)...)
	}
	if d.past {
		return fmt.Errorf("%s does not take --past-violations: use %s or %s", both.Name, alone(both.Raft),
			alone(both.ZAB))
	}
	if d != (display{details: d.details}) {
		return fmt.Errorf("%s has no trace, JSON or history: use %s or %s", both.Name, alone(both.Raft),
			alone(both.ZAB))
	}

	both.Columns = columns(c.OutOrStdout())
	verdict, err := both.Write(forPeople(c.OutOrStdout()), seed)
	if err != nil {
		return err
	}
	if verdict != checker.Valid {
		for _, s := range []*scenarios.Scenario{both.Raft, both.ZAB} {
			fmt.Fprintln(c.OutOrStdout(), "replay   "+alone(s))
		}
	}
	return verdictCode(verdict)
}

// verdictCode returns the error, and so the exit code, of a command that ends with the verdict v.
func verdictCode(v checker.Verdict) error {
	switch v {
	case checker.Valid:
		return nil
	case checker.Invalid:
		return exitViolation
	}
	return exitUnknown
}

// failing is a tracer that can fail.
type failing interface {
	sim.Tracer
	Err() error
}

// openTrace sets the tracer for the display d. The function that it returns must be called after the run.
func openTrace(o *scenarios.Options, stdout io.Writer, d display) (func() error, error) {
	if !d.trace && d.traceFile == "" {
		return func() error { return nil }, nil
	}
	out, closeOut := stdout, func() error { return nil }
	if d.traceFile != "" {
		f, err := os.Create(d.traceFile)
		if err != nil {
			return nil, err
		}
		out, closeOut = f, f.Close
	}
	buffer := bufio.NewWriterSize(out, 1<<16)
	var tracer failing = sim.NewTextTrace(buffer)
	if d.json {
		tracer = sim.NewJSONTrace(buffer)
	}
	o.Trace = tracer
	return func() error {
		if err := cmp.Or(tracer.Err(), buffer.Flush(), closeOut()); err != nil {
			return fmt.Errorf("writing the trace: %w", err)
		}
		return nil
	}, nil
}
