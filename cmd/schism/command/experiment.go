package command

import (
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"schism/checker/textfile"
	"schism/nemesis"
	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/tool"
	"schism/scenarios/tool/inflight"
	"schism/sim/printable"
)

// The flags with which a user changes a scenario.
const (
	serversFlag = "servers"
	faultsFlag  = "faults"
	setFlag     = "set"
	withoutFlag = "without"
	pastFlag    = "past-violations"
)

// experimentHelp is the paragraph on these flags in the help of run.
const experimentHelp = "" +
	"With --servers and --faults, the scenario runs your own experiment. Its usual workload continues\n" +
	"through the faults, and all nodes recover 5 s after the last one. A newline or a semicolon ends\n" +
	"each fault. \"help faults\" lists them all.\n" +
	"--set chooses a setting of the system, such as no-pre-vote=true. A wrong name prints the list.\n\n"

// experiment holds the values of these flags.
type experiment struct {
	// servers, faults and without are nil if their flag is not given.
	servers, faults, without *string
	// settings holds the values of --set, each as NAME=VALUE.
	settings []string
	// isPast is the value of --past-violations, except in run and show, which also apply it to a case.
	isPast bool
	// text holds the faults once their file has been read. A pipe can be read only once.
	text *string
	// changed lists the scenarios to which the flags have been applied.
	changed scenarios.Table
}

// takeExperiments lists the subcommands with the flags. These include all that a printed command can name with a seed.
var takeExperiments = []string{"run", "hunt", "save", "show", "replay", "shrink", "explain", "diverge"}

// addExperimentFlags adds the flags to a subcommand.
func (p *program) addExperimentFlags(c *cobra.Command) {
	add := func(name, usage string, to **string) {
		if name != p.flag.name { // the user's program may have its own flag with this name
			addOnceFlag(c.Flags(), name, usage, to)
		}
	}
	add(serversFlag, "run the scenario with `N` servers", &p.experiment.servers)
	add(faultsFlag, "replace the scenario's faults by this `text`, or by those in @FILE", &p.experiment.faults)
	if c.Name() != "hunt" { // the flag repeats one run of ci; a test that claims less states that in System.Assumes
		add(withoutFlag, "leave these `kinds` of fault out of the run, such as power-losses", &p.experiment.without)
	}
	if p.flag.name != setFlag {
		c.Flags().Func(setFlag, "choose a setting of the system, as `NAME=VALUE`; may be repeated",
			p.experiment.addSetting)
	}
	if c.Flags().Lookup(pastFlag) == nil {
		c.Flags().BoolVar(&p.experiment.isPast, pastFlag, false, pastUsage)
	}

	checkCount := c.Args
	c.Args = func(c *cobra.Command, args []string) error {
		namesCases := func(arg string) bool { return namesCase(arg) || (isDir(arg) && strings.Contains(c.Use, "DIR")) }
		if p.experiment.isSet() && slices.ContainsFunc(args, namesCases) && !p.namesScenario(args) {
			if p.experiment.isPast {
				return fmt.Errorf("instead of --%s, add the line %[1]s to the head of the case file", pastFlag)
			}
			return errors.New("a case file has its own servers, faults and settings: edit it, or name a scenario")
		}
		return checkCount(c, args)
	}
}

// addOnceFlag adds a flag that may be given only once. Until then, *to is nil.
func addOnceFlag(f *pflag.FlagSet, name, usage string, to **string) {
	f.Func(name, usage, func(value string) error {
		if *to != nil {
			return errors.New("the flag is given twice")
		}
		*to = &value
		return nil
	})
}

// isSet reports whether one of the flags is given.
func (e *experiment) isSet() bool {
	return e.servers != nil || e.faults != nil || e.settings != nil || e.without != nil || e.isPast
}

// apply returns s with the servers, faults and settings of the flags.
func (e *experiment) apply(s *scenarios.Scenario) (changed *scenarios.Scenario, err error) {
	if !e.isSet() {
		return s, nil
	}

	changed = s
	if e.servers != nil {
		if changed, err = withServers(changed, *e.servers); err != nil {
			return nil, fmt.Errorf("--%s for %s: %w", serversFlag, s.Name, err)
		}
	}
	if e.faults != nil {
		if changed, err = e.withFaults(changed); err != nil {
			return nil, fmt.Errorf("--%s for %s: %w", faultsFlag, s.Name, err)
		}
	} else if err := harness.CheckPlan(changed, "--"+faultsFlag); err != nil {
		return nil, fmt.Errorf("--%s for %s: %w", serversFlag, s.Name, err)
	}
	if changed, err = withSettings(changed, e.settings); err != nil {
		return nil, fmt.Errorf("--%s for %s: %w", setFlag, s.Name, err)
	}
	if e.without != nil {
		if changed, err = harness.ParseWithout(changed, *e.without); err != nil {
			return nil, fmt.Errorf("--%s: %w", withoutFlag, err)
		}
	}
	if e.isPast {
		changed = harness.PastViolations(changed)
	}
	e.changed = append(e.changed, changed)
	return changed, nil
}

// applyToAll is apply for the scenarios that patterns have selected. It skips those that cannot run the experiment,
// with a warning, unless the user has named them or none is left.
func (e *experiment) applyToAll(chosen scenarios.Table, patterns []string, warn io.Writer) (scenarios.Table, error) {
	var all scenarios.Table
	var refusals []error
	for _, s := range chosen {
		changed, err := e.apply(s)
		switch {
		case err == nil:
			all = append(all, changed)
		case slices.Contains(patterns, s.Name):
			return nil, err
		default:
			refusals = append(refusals, err)
		}
	}

	if len(all) == 0 && len(refusals) > 0 {
		return nil, refusals[0]
	}
	for _, err := range refusals {
		fmt.Fprintf(warn, "skipped: %v\n", err)
	}
	return all, nil
}

// withServers calls WithServers with the value of the flag, such as "4" or "3,5".
func withServers(s *scenarios.Scenario, value string) (_ *scenarios.Scenario, err error) {
	var sizes []int
	for word := range strings.SplitSeq(value, ",") {
		n, err := strconv.Atoi(word)
		if err != nil {
			return nil, fmt.Errorf("want a number such as 4, not %s", printable.Excerpt(value))
		}
		sizes = append(sizes, n)
	}

	defer recoverAsError(&err)
	return s.WithServers(sizes[0], sizes[1:]...), nil
}

// withFaults calls WithFaults with the value of the flag, or with the file that it names.
func (e *experiment) withFaults(s *scenarios.Scenario) (_ *scenarios.Scenario, err error) {
	if err := e.loadFaults(); err != nil {
		return nil, err
	}

	defer recoverAsError(&err)
	s = s.WithFaults(*e.text)
	return s, harness.ChangesOf(s).Err
}

// loadFaults sets e.text, if --faults is given. A supervisor must call it before it starts its worker.
func (e *experiment) loadFaults() error {
	if e.faults == nil || e.text != nil {
		return nil
	}

	text := *e.faults
	if name, isFile := strings.CutPrefix(text, "@"); isFile {
		data, err := inflight.ReadOnce(faultsFlag, isReadOnce(name), func() ([]byte, error) { return readFaults(name) })
		if err != nil {
			return err
		}
		text = string(data)
	} else if exists(text) {
		return fmt.Errorf("to read the faults from a file, write %s", shellWord("@"+text))
	}
	e.text = &text
	return nil
}

// readFaults reads a file of faults. The name "-" stands for the standard input.
func readFaults(name string) (_ []byte, err error) {
	f := os.Stdin
	if name != "-" {
		if f, err = os.Open(name); err != nil {
			return nil, err
		}
		defer f.Close()
	}
	return io.ReadAll(io.LimitReader(textfile.NewReader(f), nemesis.MaxScheduleBytes+1))
}

// isReadOnce reports whether another process cannot read a file again under its name. The standard input may be a
// regular file, but each process has its own.
func isReadOnce(name string) bool {
	return name == "-" || name == "/dev/stdin" || strings.HasPrefix(name, "/dev/fd/") || isStream(name)
}

// recoverAsError sets err to the reason why a method such as WithFaults has panicked. It must be deferred.
func recoverAsError(err *error) {
	switch value := recover().(type) {
	case nil:
	case interface{ Unwrap() error }:
		*err = value.Unwrap()
	default:
		*err = fmt.Errorf("%v", value)
	}
}

// maxPrintedFaults is the length of the longest file of faults that a printed command spells out, in bytes.
const maxPrintedFaults = 300

// flagsFor returns the flags that a printed command needs if its first operand is name. They spell out the faults of a
// short file, so that the command outlasts an edit of that file, and those of a pipe, which can be read only once.
func (e *experiment) flagsFor(name string) []string {
	i := slices.IndexFunc(e.changed, func(s *scenarios.Scenario) bool { return s.Name == name })
	if i < 0 {
		return nil
	}

	flags := harness.ChangesOf(e.changed[i]).Flags()
	if last := len(flags) - 1; e.faults != nil && strings.HasPrefix(*e.faults, "@") &&
		len(flags[last]) > maxPrintedFaults && !isReadOnce((*e.faults)[1:]) {
		flags[last] = *e.faults
	}
	return flags
}

// commandOf returns the command that shows the run of a finding.
func (p *program) commandOf(f tool.Finding) string {
	args := []string{f.Scenario, "--seed", fmt.Sprint(f.Seed)}
	if f.Without != "" {
		args = append(args, "--"+withoutFlag, f.Without)
	}
	return p.again(showing(f), args...)
}

// describe returns the values of the flags in a normal form. The value of a flag that is not given is "".
func (e *experiment) describe() (servers, faults string) {
	if e.servers != nil {
		servers = harness.ChangesOf(e.changed[0]).Sizes.String()
	}
	if e.faults != nil {
		faults = harness.ChangesOf(e.changed[0]).Script.String()
	}
	return servers, faults
}

// restore sets the flags to the results of describe. It never reads a file.
func (e *experiment) restore(servers, faults string) {
	if servers != "" {
		e.servers = &servers
	}
	if faults != "" {
		e.faults = &faults
		e.text = &faults
	}
}

// changedTable returns the table in which the name of a changed scenario means that copy.
func (p *program) changedTable() scenarios.Table { return slices.Concat(p.experiment.changed, p.table) }

// experimentIn returns the flags of a command line that change a scenario, in the form of flagsIn.
func experimentIn(args []string) string {
	text := flagsIn(args, experimentFlags)
	if slices.Contains(args, "--"+pastFlag) || slices.Contains(args, "--"+pastFlag+"=true") {
		text += " --" + pastFlag
	}
	return text
}

// experimentFlags lists the flags with a value by which a user changes a scenario.
var experimentFlags = []string{serversFlag, faultsFlag, withoutFlag, setFlag}

// flagsIn returns the named flags of a command line as the end of another command, with a space before each. Each of
// these flags must take a value.
func flagsIn(args, names []string) (text string) {
	for _, name := range names {
		for value, rest := cutFlag(name, args); value != ""; value, rest = cutFlag(name, rest) {
			text += " --" + name + " " + shellWord(value)
		}
	}
	return text
}
