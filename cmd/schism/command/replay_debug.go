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
	"schism/scenarios/debugger"
	"schism/scenarios/harness"
	"schism/sim/printable"
)

// debuggedVariable is set in a process that runs machines under a debugger. It holds [debugger.Event.Records].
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
		return p.debugCase(c, args[0], *step, debugger.Debugger(*name))
	}
	return replay
}

// debugCase opens a debugger at a numbered step of the failure in a file. wanted may be "".
func (p *program) debugCase(c *cobra.Command, file string, step int, wanted debugger.Debugger) error {
	kept, err := p.readCase(c, file) // this comes first, since it may forward the call into a container
	if err != nil {
		return err
	}
	if records, err := strconv.Atoi(os.Getenv(debuggedVariable)); err == nil {
		_, err := kept.Run(scenarios.Options{Trace: debugger.Countdown(records), Repeats: true})
		return err
	}
	d, err := findDebugger(wanted)
	if err != nil {
		return err
	}

	// The debugger needs the same build as the report, which is a special one after new log statements.
	steps, err := p.numberedSteps(c, &scenarios.CorpusCase{File: file, Case: harness.Hushed(kept)})
	if err != nil {
		return err
	}
	if err := checkStep(steps, step); err != nil {
		return fmt.Errorf("%s: %w", file, err)
	}
	s := steps[step-1]

	target, err := p.debugTarget(s.Event)
	if err != nil {
		return fmt.Errorf("%s: step %d: %w", file, step, err)
	}

	out := forPeople(c.OutOrStdout())
	fmt.Fprintf(out, "%3d. %s\n%s runs incarnation %d of %s up to this step\n", step, s.text, d, s.Incarnation, s.Node)
	if len(target.Lines) == 0 {
		fmt.Fprintln(out, "no line of your code was seen in it, so the debugger stops just before it")
	}
	return runDebugger(c, d, target)
}

// findDebugger returns the wanted debugger if that is installed. For "", it returns the first one that is.
func findDebugger(wanted debugger.Debugger) (debugger.Debugger, error) {
	candidates := []debugger.Debugger{debugger.Delve, debugger.GDB}
	missing := "neither dlv nor gdb is"
	if wanted != "" {
		if !slices.Contains(candidates, wanted) {
			return "", fmt.Errorf("--debugger: want dlv or gdb, not %s", printable.Excerpt(string(wanted)))
		}
		candidates = []debugger.Debugger{wanted}
		missing = string(wanted) + " is not"
	}
	for _, d := range candidates {
		if _, err := exec.LookPath(string(d)); err == nil {
			return d, nil
		}
	}

	where := "in your PATH"
	remedy := "install the package gdb of your system"
	if container.HostStart() != "" {
		where = "in the container"
		remedy = "set SCHISM_IMAGE to an image that has both Go and gdb"
	}
	if wanted != debugger.GDB { // in the container, this installs into the volume, which later calls keep
		remedy = "to add Delve, run: " + fromHost("go install github.com/go-delve/delve/cmd/dlv@latest")
	}
	return "", fmt.Errorf("%s %s; %s", missing, where, remedy)
}

// numberedStep is a step of a report. Its Machine is nil unless the step runs code of the system under test.
type numberedStep struct {
	debugger.Event
	text string
}

// numberedSteps replays a case, and returns the steps of its report.
func (p *program) numberedSteps(c *cobra.Command, saved *scenarios.CorpusCase) ([]numberedStep, error) {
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

	var events []uint64
	for _, cause := range causes.Cause {
		events = append(events, cause.Seq)
	}
	finder := debugger.NewFinder(events)
	again, err := saved.Case.Run(scenarios.Options{Trace: finder, Attachments: true, Repeats: true})
	if err != nil {
		return nil, err
	}
	if again.Digest != report.Digest {
		p.warn(c, saved.File, "two runs of the case differ, so a debugger would not show the run of the report")
		return nil, exitStale
	}

	var steps []numberedStep
	for _, cause := range causes.Cause {
		s := numberedStep{finder.Events[cause.Seq], fmt.Sprintf("at %s %s", cause.At, cause.Text)}
		if _, isProcess := s.Machine.(debugger.Process); finder.HasProcesses && !isProcess {
			s.Machine = nil // it is a built-in client
		}
		steps = append(steps, s)
	}
	return steps, nil
}

// checkStep returns an error unless a debugger can stop at the step with the given number.
func checkStep(steps []numberedStep, number int) error {
	if number < 1 || number > len(steps) {
		return fmt.Errorf("there is no step %d; the report has %s", number, printable.Count(len(steps), "step"))
	}
	if steps[number-1].Machine != nil {
		return nil
	}

	var others []string
	for i, s := range steps {
		if s.Machine != nil {
			others = append(others, strconv.Itoa(i+1))
		}
	}
	advice := "nor does any other step"
	if others != nil {
		advice = "these steps do: " + strings.Join(others, ", ")
	}
	return fmt.Errorf("step %d (%s) runs none of your code; %s", number, steps[number-1].text, advice)
}

// debugTarget returns the process that repeats e. Machines have no process of their own, so for them the debugger
// starts this command again.
func (p *program) debugTarget(e debugger.Event) (debugger.Target, error) {
	if process, isProcess := e.Machine.(debugger.Process); isProcess {
		return process.DebugTarget(e.Offset)
	}
	if p.worker == nil {
		return debugger.Target{}, errors.New("to debug machines, the program must call command.Main or command.Test")
	}

	self, err := os.Executable()
	if err != nil {
		return debugger.Target{}, err
	}
	if forward.Received != nil { // the test accepts the request only under this name, which may have symbolic links
		self = forward.Received.Binary
	}
	if debugger.IsStripped(self) {
		return debugger.Target{}, errors.New("this binary has no debug information, as under go run and go test; " +
			"use a command from go build or go install")
	}

	t := debugger.MachineTarget(e.Machine)
	t.Args = append([]string{self}, p.worker...)
	t.Dir = startDir
	// A run that waits at a breakpoint must not count as hung.
	t.Env = []string{fmt.Sprint(debuggedVariable, "=", e.Records), "SCHISM_HANG=0"}
	return t, nil
}

// runDebugger hands the terminal to d until that exits.
func runDebugger(c *cobra.Command, d debugger.Debugger, t debugger.Target) error {
	dir, err := os.MkdirTemp("", "schism-debug-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)

	cmd, err := d.Command(t, dir)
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
