package command

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"schism/cmd/internal/container"
	"schism/scenarios"
	"schism/scenarios/programs/maelstrom"
	"schism/scenarios/tool"
)

func (p *program) newMaelstrom() *cobra.Command {
	c := &cobra.Command{
		Use:   "maelstrom [test] [FLAG ...] [FOLDER] [SUBCOMMAND ...]",
		Short: "Test a Go node for Jepsen's Maelstrom by seed, in virtual time",
		Long: "Maelstrom tests an unmodified Go node with the flags of \"maelstrom test\". It compiles the main\n" +
			"package in FOLDER, or the one that --bin stands for, and runs it with many seeds. It needs no JVM.\n" +
			"The first failure is shrunk and saved, and comes with a command that replays it.\n\n" +
			"Beside partitions, --nemesis has faults that Maelstrom lacks. The result lists those that you\n" +
			"have not asked for. It also has the messages per operation, and the stable latencies.\n\n" +
			"The flags may be followed by a subcommand, such as run, ci or explain, which then works on the\n" +
			"scenario maelstrom/WORKLOAD.\n\n" +
			"Exit code: 0 valid, 1 violation, 3 no verdict, 130 interrupted.",
		Example: p.example("maelstrom -w echo --node-count 1 --time-limit 10",
			"maelstrom test -w lin-kv --bin ./raft --node-count 3 --time-limit 20 --nemesis partition",
			"maelstrom -w broadcast --node-count 5 ./gossip run maelstrom/broadcast --seed 7"),
		DisableFlagParsing:    true, // those after a subcommand are its own
		DisableFlagsInUseLine: true,
	}
	call := newMaelstromCall(c.Flags())
	c.RunE = func(c *cobra.Command, args []string) error {
		err := call.parse(args)
		switch help, _ := c.Flags().GetBool("help"); {
		case help:
			return c.Help()
		case err != nil:
			return maelstromFlagError(c, err)
		}
		return p.withTimeout(c.Context(), call.subcommand, c.ErrOrStderr(), func(ctx context.Context) error {
			c.SetContext(ctx)
			if container.Needed() {
				return p.runInContainer(c, append([]string{builtInName, c.Name()}, args...))
			}
			return p.runMaelstrom(c, call)
		})
	}
	return c
}

// maelstromCall holds the arguments of the subcommand maelstrom.
type maelstromCall struct {
	flags *pflag.FlagSet
	// test holds the flags in ofTest, which determine the runs.
	test   *maelstrom.Test
	ofTest *flag.FlagSet
	// bin is the folder, or else the value of --bin.
	bin string
	// subcommand begins with the name of another subcommand, or is nil.
	subcommand []string
	// warnings lists the likely mistakes in the arguments.
	warnings []string
	clock    virtualClock

	// These flags are for the hunt that takes place without another subcommand.
	seeds, artifacts string
	experiment       experiment
	count            int
	shrinkTime       time.Duration
	hunt             scenarios.HuntOptions
	asJSON           bool
}

// newMaelstromCall returns a call whose flags are in f.
func newMaelstromCall(f *pflag.FlagSet) *maelstromCall {
	m := &maelstromCall{flags: f, ofTest: flag.NewFlagSet("maelstrom", flag.ContinueOnError)}
	m.test = maelstrom.NewTest(m.ofTest)
	shorthands := map[string]string{"workload": "w", "node": "n"}
	m.ofTest.VisitAll(func(of *flag.Flag) {
		converted := pflag.PFlagFromGoFlag(of)
		converted.Shorthand = shorthands[of.Name]
		f.AddFlag(converted)
	})
	f.StringVar(&m.bin, "bin", "",
		"the `path` of the node's folder, of its Go file, or of its binary, which need not exist")
	f.IntVar(&m.count, "test-count", 0, "run this `number` of seeds; by default 50, and down to 3 for a large test")
	f.StringVar(&m.seeds, "seeds", "", "run the seeds from A to B, `A-B`")
	f.DurationVar(&m.hunt.Time, "time", 0, "start no further seed after this real time, such as 10m")
	f.IntVar(&m.hunt.Workers, "workers", 0, "the number of runs at once; 0 is one for each processor")
	f.DurationVar(&m.shrinkTime, "shrink-time", 2*time.Minute, "end the search for a smaller case after this real time")
	f.StringVar(&m.artifacts, "artifacts", "schism-artifacts", "the `directory` for the case of a failure")
	f.BoolVar(&m.asJSON, "json", false, "print the result as a JSON object")
	f.Func(faultsFlag, "replace the faults of --nemesis by this `text`, or by those in @FILE", m.experiment.addFaults)
	f.SetInterspersed(false)
	return m
}

// huntFlags lists the flags that only the default hunt reads.
var huntFlags = []string{"test-count", "seeds", "time", "workers", "shrink-time", "artifacts", "json", faultsFlag}

// afterMaelstrom lists the subcommands that may follow the flags.
var afterMaelstrom = []string{"list", "run", "hunt", "ci", "merge", "replay", "save", "shrink", "explain", "show",
	"diverge"}

// parse reads the arguments. As in Maelstrom, they may begin with "test", and the words that are neither flags nor the
// folder are the node's own arguments.
func (m *maelstromCall) parse(args []string) error {
	if len(args) > 0 && args[0] == "serve" && !exists(args[0]) {
		return errors.New("there is nothing to serve: a test prints its results, and names a page for each failure, " +
			"which a browser opens as a file")
	}
	if len(args) > 0 && args[0] == "test" {
		args = args[1:]
	}
	var operands, afterDashes []string
	for len(args) > 0 {
		if err := m.flags.Parse(args); err != nil {
			return err
		}
		args = m.flags.Args()
		switch {
		case len(args) == 0:
		case m.flags.ArgsLenAtDash() == 0:
			afterDashes = args
			args = nil
		case slices.Contains(afterMaelstrom, args[0]):
			m.subcommand = args
			args = nil
		default:
			operands = append(operands, args[0])
			args = args[1:]
		}
	}

	if m.bin == "" && len(operands) > 0 {
		if mistake := wrongDash(operands[0]); mistake != "" && !exists(operands[0]) {
			return errors.New(mistake)
		}
		if !exists(operands[0]) {
			return fmt.Errorf("there is no folder %s", shellWord(operands[0]))
		}
		m.bin = operands[0]
		operands = operands[1:]
	}

	for _, arg := range operands {
		if mistake := wrongDash(arg); mistake != "" {
			m.warnings = append(m.warnings, mistake+"; as in Maelstrom, it is passed to the node")
		}
	}
	for _, arg := range slices.Concat(operands, afterDashes) {
		_ = m.flags.Set("arg", arg) // any text is a valid argument
	}
	return m.check()
}

// wrongDash describes the mistake in an operand that begins with a typographic dash, as flags that are copied from a
// web page may. It returns "" for any other operand.
func wrongDash(operand string) string {
	name := strings.TrimLeftFunc(operand, func(r rune) bool { return unicode.Is(unicode.Dash, r) })
	if name == operand || name == "" {
		return ""
	}

	hyphens := "--"
	if len(name) == 1 {
		hyphens = "-"
	}
	return fmt.Sprintf("%q begins with a typographic dash, so it is not the flag %s", operand, shellWord(hyphens+name))
}

// check returns an error if flags contradict each other.
func (m *maelstromCall) check() error {
	if i := slices.IndexFunc(huntFlags, m.flags.Changed); i >= 0 && m.subcommand != nil {
		return fmt.Errorf("--%s has no effect before %s; if that subcommand has such a flag, put it after its name",
			huntFlags[i], m.subcommand[0])
	}
	switch {
	case m.hunt.Workers < 0 || m.hunt.Time < 0 || m.shrinkTime < 0:
		return errors.New("--workers, --time and --shrink-time must not be negative")
	case m.flags.Changed("test-count") && (m.count < 1 || m.seeds != ""):
		return errors.New("want either --test-count with a positive number, or --seeds")
	}
	return nil
}

// jepsenFlags lists the flags that Maelstrom inherits from Jepsen, and that schism lacks.
var jepsenFlags = []string{"nodes-file", "username", "password", "strict-host-key-checking", "no-ssh",
	"ssh-private-key", "leave-db-running", "logging-json"}

// maelstromFlagError is flagError for the subcommand maelstrom.
func maelstromFlagError(c *cobra.Command, err error) error {
	unknown, isUnknown := errors.AsType[*pflag.NotExistError](err)
	if isUnknown && slices.Contains(jepsenFlags, unknown.GetSpecifiedName()) {
		return fmt.Errorf("the flag --%s of Maelstrom is not supported", unknown.GetSpecifiedName())
	}
	if isUnknown && unknown.GetSpecifiedName() == serversFlag {
		return fmt.Errorf("%w; did you mean --node-count?", err)
	}
	if isUnknown && unknown.GetSpecifiedName() == timeoutFlag {
		return fmt.Errorf("%w; it must follow the subcommand ci or hunt", err)
	}
	return flagError(c, err)
}

// words returns the arguments that select the same test again, with the given source of the node.
func (m *maelstromCall) words(source string) (words []string) {
	m.ofTest.VisitAll(func(f *flag.Flag) {
		if !m.flags.Changed(f.Name) {
			return
		}
		switch value := f.Value.(flag.Getter).Get().(type) {
		case []string:
			for _, each := range value {
				words = append(words, "--"+f.Name, each)
			}
		case bool:
			if value {
				words = append(words, "--"+f.Name)
			}
		default:
			words = append(words, "--"+f.Name, f.Value.String())
		}
	})
	return append(words, "--bin", source)
}

// runMaelstrom builds the node, and performs the subcommand of the call on its scenario, or else hunts.
func (p *program) runMaelstrom(c *cobra.Command, call *maelstromCall) error {
	for _, text := range call.warnings {
		if !isWorker() { // its supervisor has printed the warning
			fmt.Fprintf(c.ErrOrStderr(), "%s: warning: %s\n", p.name, text)
		}
	}

	source, err := maelstrom.Source(cmp.Or(call.bin, "."))
	if err != nil {
		return err
	}
	call.adoptBuildFlags()
	words := call.words(source)
	s, y, err := call.test.Build(c.Context(), source, words, c.ErrOrStderr())
	if c.Context().Err() != nil {
		return exitInterrupted
	}
	if err != nil {
		return err
	}
	defer call.test.Close()
	call.clock.watch(&y)

	own := &program{table: scenarios.Table{scenarios.Hosting(s, y)}, name: p.name, start: p.again(c.Name(), words...),
		logEvery: p.logEvery, parent: p}
	// The nodes are processes of their own already. So only a timeout needs a worker, which it can kill in any run.
	if timeoutOf(c.Context()).limit > 0 {
		own.worker = p.worker
	}
	if call.subcommand != nil {
		stdout, stderr := unescaped(c.OutOrStdout()), unescaped(c.ErrOrStderr())
		return exitCode(own.execute(c.Context(), call.subcommand, stdout, stderr))
	}
	return own.huntNode(c, call, source)
}

// maelstromTestOf returns the arguments of the subcommand maelstrom that has saved the first case in a call, or nil if
// the call has no such case.
func maelstromTestOf(c call) []string {
	files, _ := caseFiles(c.operands, casesOrThoseBelow) // the subcommand reports a wrong operand
	if len(files) == 0 || isStream(files[0]) {
		return nil
	}
	text, _ := os.ReadFile(files[0])
	return maelstrom.ArgumentsOf(text)
}

// replayMaelstrom runs the subcommand maelstrom with the given arguments.
func (p *program) replayMaelstrom(root *cobra.Command, args []string) error {
	root.SetArgs(append([]string{"maelstrom"}, args...))
	return root.Execute()
}

// huntNode hunts in the only scenario of p, shrinks and saves the first failure, and prints the result.
func (p *program) huntNode(c *cobra.Command, call *maelstromCall, source string) (err error) {
	// A large test has few seeds by default. Repeating one to check determinism would add much to its time.
	const fewSeeds = 10
	o := call.hunt
	o.NoRepeat = call.test.Seeds() < fewSeeds
	o.Seeds, err = scenarios.ParseSeeds(cmp.Or(call.seeds, "1-"+strconv.Itoa(cmp.Or(call.count, call.test.Seeds()))))
	if err != nil {
		return err
	}

	p.experiment = call.experiment
	s, err := p.experiment.apply(p.table[0])
	if err != nil {
		return err
	}
	p.table = scenarios.Table{s}
	if !call.asJSON {
		fmt.Fprintf(c.OutOrStdout(), "%s with the node in %s, seeds %s\n", s.Name, shellWord(source), o.Seeds)
	}
	if call.test.HasLogs() { // among parallel runs, any seed could be the first
		s.Run(o.Seeds.First, scenarios.Options{})
	}

	plan := tool.NewPlan(p.table)
	plan.Hunt = &o
	plan.Command = p.again
	plan.Replay = p.replayCommand
	plan.Watcher = clockWatcher{&watcher{program: p, stderr: c.ErrOrStderr()}, &call.clock}
	plan.Triage.Dir = cmp.Or(call.artifacts, ".")
	plan.Triage.Shrinks = 1
	plan.Triage.ShrinkTime = call.shrinkTime
	plan.Triage.OptionalTime = call.shrinkTime
	plan.Triage.Workers = o.Workers
	result := tool.Drive(c.Context(), p.table, plan)

	r := plan.Report
	result.Title = c.Name()
	result.Plan = "seeds " + o.Seeds.String()
	graded, gradedJSON, err := call.test.FiguresOf(s, o.Seeds, r.Runs)
	if err != nil {
		return err
	}

	// The other figures count leaders, restarts and power losses, which these runs do not have.
	result.Figures = slices.Concat([]string{r.Operations.String()}, graded,
		[]string{speed(r.Runs, max(r.Wall, 1).Seconds())})
	if hasCases(result) {
		noteOlderCases(result, call.artifacts)
	}
	err = call.writeResult(c.OutOrStdout(), r, result, gradedJSON)
	if c.Context().Err() != nil { // it may have come during the shrinking
		return cmp.Or[error](err, exitInterrupted)
	}
	return cmp.Or(err, exitOf(result))
}

// writeResult prints the result of the hunt. Its JSON form is that of the subcommand hunt, with the graded figures.
func (m *maelstromCall) writeResult(w io.Writer, r *scenarios.HuntReport, result *scenarios.Result,
	graded json.RawMessage) error {
	if !m.asJSON {
		return huntOutput{}.write(w, r, result, nil)
	}

	return json.NewEncoder(w).Encode(struct {
		*huntJSON
		Figures json.RawMessage `json:"maelstrom"`
	}{huntObject(r, result), graded})
}
