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
	"A line such as \"2s..2.02s split any\" tries every split at every instant, and prints their table.\n" +
	"--set chooses a setting of the system, such as no-pre-vote=true. A wrong name prints the list.\n\n"

// experiment holds the values of these flags.
type experiment struct {
	// servers and without are nil if their flag is not given.
	servers, without *string
	faults           []*faultsValue
	// settings holds the values of --set, each as NAME=VALUE.
	settings []string
	// isCompared is set for a hunt, which makes a row for each size, each of faults, and each value of a setting.
	isCompared bool
	// isPast is the value of --past-violations, except in run and show, which also apply it to a case.
	isPast bool
	// changed lists the scenarios to which the flags have been applied.
	changed scenarios.Table
	// lacking lists the settings that the latest call of rowsOf has left out.
	lacking []lackingSetting
}

// faultsValue is a value of --faults.
type faultsValue struct {
	given string
	// text holds the faults once their file has been read. A pipe can be read only once.
	text *string
	// normal is their normal form, once a scenario has accepted them.
	normal string
}

// takeExperiments lists the subcommands with the flags. These include all that a printed command can name with a seed.
var takeExperiments = []string{"run", "hunt", "save", "show", "replay", "shrink", "explain", "diverge"}

// addExperimentFlags adds the flags to a subcommand.
func (p *program) addExperimentFlags(c *cobra.Command) {
	e := &p.experiment
	isHunt := c.Name() == "hunt"
	add := func(name, usage string, set func(string) error) {
		if name == p.flag.name { // the user's program may have its own flag with this name
			return
		}
		c.Flags().Func(name, usage, func(value string) error {
			e.isCompared = isHunt
			return set(value)
		})
	}
	add(serversFlag, "run the scenario with `N` servers", setOnce(&e.servers))
	add(faultsFlag, "replace the scenario's faults by this `text`, or by those in @FILE", e.addFaults)
	if !isHunt { // the flag repeats one run of ci; a test that claims less states that in System.Assumes
		add(withoutFlag, "leave these `kinds` of fault out of the run, such as power-losses", setOnce(&e.without))
	}
	add(setFlag, "choose a setting of the system, as `NAME=VALUE`; may be repeated", e.addSetting)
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

var errGivenTwice = errors.New("the flag is given twice")

// setOnce returns the function of a flag that may be given only once. Until then, *to is nil.
func setOnce(to **string) func(string) error {
	return func(value string) error {
		if *to != nil {
			return errGivenTwice
		}
		*to = &value
		return nil
	}
}

// addFaults records one value of --faults.
func (e *experiment) addFaults(value string) error {
	if e.faults != nil && !e.isCompared {
		return fmt.Errorf("%w; only hunt compares several", errGivenTwice)
	}
	if !slices.ContainsFunc(e.faults, func(f *faultsValue) bool { return f.given == value }) {
		e.faults = append(e.faults, &faultsValue{given: value})
	}
	return nil
}

// isSet reports whether one of the flags is given.
func (e *experiment) isSet() bool {
	return e.servers != nil || e.faults != nil || e.settings != nil || e.without != nil || e.isPast
}

// apply returns s with the servers, faults and settings of the flags.
func (e *experiment) apply(s *scenarios.Scenario) (*scenarios.Scenario, error) {
	all, err := e.applyToAll(scenarios.Table{s}, []string{s.Name}, io.Discard)
	if err != nil {
		return nil, err
	}
	return all[0], nil
}

// applyRow returns a copy of s with the values of r. It adds the settings that s does not have to e.lacking.
func (e *experiment) applyRow(s *scenarios.Scenario, r row) (changed *scenarios.Scenario, err error) {
	changed = s
	if r.servers != nil {
		if changed, err = withServers(changed, *r.servers); err != nil {
			return nil, fmt.Errorf("--%s for %s: %w", serversFlag, s.Name, err)
		}
	}
	if r.faults != nil {
		if changed, err = e.withFaults(changed, r.faults); err != nil {
			return nil, fmt.Errorf("--%s for %s: %w", faultsFlag, s.Name, err)
		}
	}
	changed, lacking, err := withSettings(changed, r.settings)
	if err != nil {
		return nil, fmt.Errorf("--%s for %s: %w", setFlag, s.Name, err)
	}
	e.lacking = append(e.lacking, lacking...)

	// The plan and the state depend on both the servers and the settings.
	if err := harness.CheckPlan(changed, "--"+faultsFlag); err != nil {
		return nil, fmt.Errorf("--%s for %s: %w", serversFlag, s.Name, err)
	}
	if err := harness.CheckState(changed); err != nil {
		return nil, fmt.Errorf("the state for %s: %w", s.Name, err)
	}
	if e.without != nil {
		if changed, err = harness.ParseWithout(changed, *e.without); err != nil {
			return nil, fmt.Errorf("--%s: %w", withoutFlag, err)
		}
	}
	if e.isPast {
		changed = harness.PastViolations(changed)
	}
	return changed, nil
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

// withFaults calls WithFaults with a value of the flag, or with the file that it names.
func (e *experiment) withFaults(s *scenarios.Scenario, f *faultsValue) (_ *scenarios.Scenario, err error) {
	if err := e.loadFaults(); err != nil {
		return nil, err
	}

	defer recoverAsError(&err)
	s = s.WithFaults(*f.text)
	changes := harness.ChangesOf(s)
	f.normal = changes.Script.String()
	return s, changes.Err
}

// loadFaults sets the text of each value of --faults. A supervisor must call it before it starts its worker.
func (e *experiment) loadFaults() error {
	for i, f := range e.faults {
		if f.text != nil {
			continue
		}

		text := f.given
		if name, isFile := strings.CutPrefix(text, "@"); isFile {
			read := func() ([]byte, error) { return readFaults(name) }
			data, err := inflight.ReadOnce(faultsFlag+strconv.Itoa(i), isReadOnce(name), read)
			if err != nil {
				return err
			}
			text = string(data)
		} else if exists(text) {
			return fmt.Errorf("to read the faults from a file, write %s", shellWord("@"+text))
		}
		f.text = &text
	}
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

// flagsFor returns the flags that a printed command needs after the given arguments. They spell out the faults of a
// short file, so that the command outlasts an edit of that file, and those of a pipe, which can be read only once.
func (e *experiment) flagsFor(args []string) []string {
	s := e.applied(args[0])
	if s == nil {
		return nil
	}

	flags := harness.ChangesOf(s).Flags()
	if harness.IsSwept(s) && slices.Contains(args, "--"+faultsFlag) { // the arguments name one run of the sweep
		return flags[:len(flags)-2]
	}
	for _, f := range e.faults {
		file, isFile := strings.CutPrefix(f.given, "@")
		if last := len(flags) - 1; isFile && flags[last] == f.normal && len(f.normal) > maxPrintedFaults &&
			!isReadOnce(file) {
			flags[last] = f.given
		}
	}
	return flags
}

// applied returns the changed scenario with a key, or nil.
func (e *experiment) applied(key string) *scenarios.Scenario {
	for _, s := range e.changed {
		if harness.KeyOf(s) == key {
			return s
		}
	}
	return nil
}

// nameFor returns the first operand of a printed command, which may be given as the key of a row.
func (e *experiment) nameFor(operand string) string {
	if s := e.applied(operand); s != nil {
		return s.Name
	}
	return operand
}

// commandOf returns the command that shows the run of a finding.
func (p *program) commandOf(f tool.Finding) string {
	args := []string{f.Scenario, "--seed", fmt.Sprint(f.Seed)}
	if f.Without != "" {
		args = append(args, "--"+withoutFlag, f.Without)
	}
	if f.Line != "" {
		args = append(args, harness.FlagsOfLine(p.changedTable().Must(f.Scenario), f.Line)...)
	}
	return p.again(showing(f), args...)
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
