package command

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"schism/cmd/internal/child"
	"schism/cmd/internal/container"
	"schism/cmd/internal/forward"
	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/sim"
	"schism/sim/printable"
)

// debuggedVariable is set in a process that runs machines under a debugger. It holds the number of trace records
// before the step.
const debuggedVariable = "SCHISM_INTERNAL_DEBUGGED"

// startDir is the folder in which this process has started. A forwarded test leaves it for that of its caller.
var startDir, _ = os.Getwd()

// withDebugger adds the flags --debug and --debugger to the subcommand replay, and returns that subcommand.
func (p *program) withDebugger(replay *cobra.Command) *cobra.Command {
	flags := replay.Flags()
	step := flags.Int("debug", 0, "open a debugger at the step with this `number` in the report of the failure")
	name := flags.String("debugger", "", "the `debugger` for --debug, dlv or gdb (default: the first installed)")

	plain := replay.RunE
	replay.RunE = func(c *cobra.Command, args []string) error {
		switch {
		case !flags.Changed("debug") && flags.Changed("debugger"):
			return errors.New("--debugger needs --debug, with the number of a step in the report")
		case !flags.Changed("debug"):
			return plain(c, args)
		case len(args) != 1 || isDir(args[0]) || isStream(args[0]) || p.namesScenario(args):
			return errors.New("--debug takes one case file; the subcommand save writes the case of a seed")
		case slices.ContainsFunc([]string{"seed", "digest", "aligned", "strict", "details"}, flags.Changed):
			return errors.New("--debug takes no other flag than --debugger")
		}
		return p.debugCase(c, args[0], *step, *name)
	}
	return replay
}

// debugCase opens a debugger at a numbered step of the failure in a file. wanted may be "".
func (p *program) debugCase(c *cobra.Command, file string, step int, wanted string) error {
	kept, err := p.readCase(c, file) // this comes first, since it may forward the call into a container
	if err != nil {
		return err
	}
	saved := &scenarios.CorpusCase{File: file, Case: kept}
	if records, err := strconv.Atoi(os.Getenv(debuggedVariable)); err == nil {
		_, err := kept.Run(scenarios.Options{Trace: saved.NewFinder().Countdown(records), Repeats: true})
		return err
	}
	d, err := findDebugger(wanted)
	if err != nil {
		return err
	}

	// The debugger needs the same build as the report, which is a special one after new log statements.
	saved.Case = harness.Hushed(kept)
	return p.debugStep(c, saved, step, d)
}

// debugStep opens the debugger d at a numbered step of a saved failure.
func (p *program) debugStep(c *cobra.Command, saved *scenarios.CorpusCase, step int, d string) error {
	steps, err := p.numberedSteps(c, saved)
	if err != nil {
		return err
	}
	finder := saved.NewFinder(steps.events...)
	again, err := saved.Case.Run(scenarios.Options{Trace: finder, Attachments: true, Repeats: true})
	if err != nil {
		return err
	}
	if again.Digest != steps.digest {
		p.warn(c, saved.File, "two runs of the case differ, so a debugger would not show the run of the report")
		return exitStale
	}

	if err := steps.check(step, finder.RunsCode); err != nil {
		return fmt.Errorf("%s: %w", saved.File, err)
	}
	seq := steps.events[step-1]
	target, err := finder.Target(seq, p.debuggedCommand)
	if err != nil {
		return fmt.Errorf("%s: step %d: %w", saved.File, step, err)
	}

	out := forPeople(c.OutOrStdout())
	e := finder.Events[seq]
	fmt.Fprintf(out, "%3d. %s\n", step, steps.texts[step-1])
	fmt.Fprintf(out, "%s runs incarnation %d of %s up to this step\n", d, e.Incarnation, e.Node)
	if len(target.Lines) == 0 {
		fmt.Fprintln(out, "no line of your code was seen in it, so the debugger stops just before it")
	}
	return runDebugger(c, d, target.Command)
}

// findDebugger returns the wanted debugger if that is installed. For "", it returns the first one that is.
func findDebugger(wanted string) (string, error) {
	candidates := []string{"dlv", "gdb"}
	missing := "neither dlv nor gdb is"
	if wanted != "" {
		if !slices.Contains(candidates, wanted) {
			return "", fmt.Errorf("--debugger: want dlv or gdb, not %s", printable.Excerpt(wanted))
		}
		candidates = []string{wanted}
		missing = wanted + " is not"
	}
	for _, d := range candidates {
		if _, err := exec.LookPath(d); err == nil {
			return d, nil
		}
	}

	where := "in your PATH"
	remedy := "install the package gdb of your system"
	if container.HostStart() != "" {
		where = "in the container"
		remedy = "set SCHISM_IMAGE to an image that has both Go and gdb"
	}
	if wanted != "gdb" { // in the container, this installs into the volume, which later calls keep
		remedy = "to add Delve, run: " + fromHost("go install github.com/go-delve/delve/cmd/dlv@latest")
	}
	return "", fmt.Errorf("%s %s; %s", missing, where, remedy)
}

// stepList holds the event and the text of each numbered step of a report, and the digest of its run.
type stepList struct {
	events []uint64
	texts  []string
	digest sim.Digest
}

// numberedSteps replays a case, and returns the steps of its report.
func (p *program) numberedSteps(c *cobra.Command, saved *scenarios.CorpusCase) (*stepList, error) {
	report, mismatches, err := saved.Replay()
	if err != nil {
		return nil, err
	}
	replay := p.again("replay", saved.File)
	causes := report.Causes()
	switch {
	case len(report.Violations) == 0 && len(mismatches) > 0 && saved.Open():
		p.warn(c, saved.File, "the run has changed, and has no violation to debug; to try its variants, run: "+replay)
		return nil, exitStale
	case len(report.Violations) == 0:
		return nil, fmt.Errorf("%s: the run has no violation, and so no numbered steps", saved.File)
	case causes == nil || len(causes.Cause) == 0:
		return nil, fmt.Errorf("%s: the report of this failure has no numbered steps", saved.File)
	case len(mismatches) > 0:
		p.warn(c, saved.File, "the run has changed since it was saved; for today's steps, run: "+replay)
	}

	steps := &stepList{digest: report.Digest}
	for _, cause := range causes.Cause {
		steps.events = append(steps.events, cause.Seq)
		steps.texts = append(steps.texts, fmt.Sprintf("at %s %s", cause.At, cause.Text))
	}
	return steps, nil
}

// check returns an error unless a debugger can stop at the step with the given number.
func (l *stepList) check(number int, runsCode func(event uint64) bool) error {
	if number < 1 || number > len(l.events) {
		return fmt.Errorf("there is no step %d; the report has %s", number, printable.Count(len(l.events), "step"))
	}
	if runsCode(l.events[number-1]) {
		return nil
	}

	var others []string
	for i, event := range l.events {
		if runsCode(event) {
			others = append(others, strconv.Itoa(i+1))
		}
	}
	advice := "nor does any other step"
	if others != nil {
		advice = "these steps do: " + strings.Join(others, ", ")
	}
	return fmt.Errorf("step %d (%s) runs none of your code; %s", number, l.texts[number-1], advice)
}

// debuggedCommand returns this command again, for a debugger of machines that stops after a number of trace records.
// Its Env holds only the further variables.
func (p *program) debuggedCommand(records int) (*exec.Cmd, error) {
	if p.worker == nil {
		return nil, errors.New("to debug machines, the program must call command.Main or command.Test")
	}

	self, err := os.Executable()
	if err != nil {
		return nil, err
	}
	if forward.Received != nil { // the test accepts the request only under this name, which may have symbolic links
		self = forward.Received.Binary
	}

	cmd := exec.Command(self, p.worker...)
	cmd.Dir = startDir
	// A run that waits at a breakpoint must not count as hung.
	cmd.Env = []string{fmt.Sprint(debuggedVariable, "=", records), "SCHISM_HANG=0"}
	return cmd, nil
}

// runDebugger hands the terminal to the debugger d until that exits. command returns its command line.
func runDebugger(c *cobra.Command, d string, command func(debugger, dir string) (*exec.Cmd, error)) error {
	dir, err := os.MkdirTemp("", "schism-debug-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)

	cmd, err := command(d, dir)
	if err != nil {
		return err
	}
	if c.Context().Err() != nil {
		return exitInterrupted
	}
	cmd.Stdout = unescaped(c.OutOrStdout())
	cmd.Stderr = unescaped(c.ErrOrStderr())

	signal.Reset(os.Interrupt) // from now on, Ctrl-C belongs to the debugger, and must not end this subcommand
	code, err := child.Run(cmd)
	if err == nil && code != 0 {
		err = fmt.Errorf("%s has exited with the code %d", d, code)
	}
	return err
}
