package gotest

import (
	"cmp"
	"errors"
	"flag"
	"fmt"
	"io"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"schism/scenarios/harness"
	"schism/scenarios/programs/internal/build"
	"schism/scenarios/programs/internal/node"
	"schism/scenarios/tool/gotool"
)

// options holds the arguments of the command.
type options struct {
	patterns  []string
	run, skip pattern
	// listPattern is the value of -list, or nil.
	listPattern *regexp.Regexp
	tags        string
	buildFlags  build.Flags
	// childPackages maps the names of programs to their packages.
	childPackages map[string]string
	// own holds the arguments for the test binary that the command does not interpret.
	own, env []string
	// unknown is the first flag among them that does not follow -args, or "".
	unknown string

	verbose, json, failFast, short, race, plain, cover, debug bool
	coverPackages, coverProfile, coverMode, vet               string

	runRules
	save bool
	// isReplay is set if -seed has chosen the seed.
	isReplay bool
	// caseName is the value of -case. caseFlags holds the flags that a saved failure may need, as a case lists them.
	caseName  string
	caseFlags []string
	// caseBuild holds the flags of a case for which its variants need a [caseBuild], or is "".
	caseBuild string

	// date is zero unless it is given.
	date time.Time
	// plainIsExplicit is set if -plain is given.
	plainIsExplicit bool

	seeds                           harness.Seeds
	shard                           harness.Shard
	time, cpuTime                   time.Duration
	workers, shrinkRuns, seedsCount int

	// fewSeeds is a warning that a pass has had fewer seeds than the user may think, or "".
	fewSeeds string
	// repeated holds the flags that a command must repeat to get the same runs.
	repeated []string
}

// runRules holds the options that a case brings along; see [broughtFlags].
type runRules struct {
	timeout, delay, pointTime time.Duration
	// delaysCount is set if -delay is given.
	delaysCount bool
	parallel    int
	leakRule    leakRule
	together    bool
}

// The flags that can change a run, beside -run and -skip, and the flags of go test that cannot be simulated.
var (
	changeRuns = strings.Fields("tags short race cover coverpkg parallel env delay timeout cputime shrink " +
		"leaks together ldflags gcflags mod modfile pointtime childpkg")
	refused = strings.Fields("bench benchmem benchtime fuzz fuzztime cpu cpuprofile memprofile blockprofile " +
		"mutexprofile trace exec c o msan asan overlay toolexec C a n x work " +
		"pgo outputdir artifacts asmflags buildmode compiler gccgoflags installsuffix linkshared pkgdir " +
		"blockprofilerate memprofilerate mutexprofilefraction fuzzminimizetime")
	// controlRuns lists the flags of the package testing whose job the command does itself. With the prefix "test.",
	// they also count after -args. In the binary, -test.run would select the same test for every run.
	controlRuns = strings.Fields("run skip list count timeout parallel short failfast shuffle v")
)

// maxPointTime bounds -pointtime. A real scheduling point takes less than a microsecond.
const maxPointTime = time.Millisecond

// defaultCPUTime is the default of -cputime.
const defaultCPUTime = time.Minute

// manySeeds is the number of seeds that -time may use if -seeds is not given.
const manySeeds = 1 << 30

func (c Command) newFlagSet(o *options) *flag.FlagSet {
	f := flag.NewFlagSet("test", flag.ContinueOnError)
	f.SetOutput(io.Discard)
	seeds := func(s string) (err error) { o.seeds, err = harness.ParseSeeds(s); return err }
	f.Func("seeds", "run each test with the seeds `A-B` (default 1-20)", func(s string) error {
		if n, err := strconv.ParseUint(s, 10, 64); err == nil && n > 1 {
			o.fewSeeds = fmt.Sprintf("-seeds %d is one seed; for %[1]d seeds, write -seeds 1-%[1]d", n)
		}
		return seeds(s)
	})
	f.Func("seed", "run each test with the seed `N` only", seeds)
	f.IntVar(&o.seedsCount, "count", 0, "the same as -seeds 1-`N`, if N is more than 1")
	f.DurationVar(&o.time, "time", 0, "start new seeds for this `duration` of real time")
	f.Func("shard", "do only one of n equal parts of the runs, `i/n`; use auto in Kubernetes or Slurm",
		func(s string) (err error) { o.shard, err = c.ParseShard(s); return err })
	f.IntVar(&o.workers, "p", 0, "the `number` of runs at once; 0 is one for each processor")
	f.DurationVar(&o.delay, "delay", 0, "delay goroutines by up to this `duration`; 0 is no delay.\n"+
		"Without this flag, delays last up to 2s, but a failure is only a warning\n"+
		"if it needs a delay of 100ms or more, or if the test's own timeout caused it")
	f.Func("leaks", "the `rule` for which leaked goroutines fail a test: likely (default), all or none",
		o.leakRule.set)
	f.Func("date", "the `day` on which the runs begin, such as 2027-01-15 (default: the day after the last commit)",
		func(s string) (err error) { o.date, err = node.ParseDate(s); return err })
	f.BoolVar(&o.save, "save", false, "record failing tests, and those that cannot be simulated, in testdata/schism,\n"+
		"so that later calls tolerate them. Recorded failures that you have\nfixed become regression cases")
	f.StringVar(&o.caseName, "case", "", "run only the saved case in this `file`, and report its failure in full;\n"+
		"-seed then selects one of the case's variants")
	f.BoolVar(&o.together, "together", false, "run all tests of a package in one process, to find bugs between them")
	f.DurationVar(&o.timeout, "timeout", 10*time.Minute, "fail a run after this `duration` of virtual time; 0 is never")
	f.DurationVar(&o.cpuTime, "cputime", defaultCPUTime,
		"end a run without a verdict after this `duration` of CPU time")
	f.DurationVar(&o.pointTime, "pointtime", 0, "let each lock, channel operation or other scheduling point take\n"+
		"this `duration` of virtual time, such as 300ns. Tests that work for a fixed time\n"+
		"then end sooner. A failed check that occurs only with this flag gives no verdict")
	f.Func("childpkg", "build the program that tests start under a name from a main package, `NAME=PACKAGE`\n"+
		"(default: the module's main package or file of that name)", o.setChildPackage)
	f.IntVar(&o.shrinkRuns, "shrink", 200, "the most `runs` for shrinking a failure")
	f.BoolVar(&o.plain, "plain", true, "run a test once under the real go test if it fails in every seed\n"+
		"or keeps hanging, or if the simulation may have kept it from failing. A test that\n"+
		"looks for real files, programs or servers is run in this way only if you pass the\n"+
		"flag yourself")
	f.BoolVar(&o.debug, "debug", false, "save each shrunk run, and print the command that opens it in a debugger")
	f.Func("env", "set a variable for the tests, `NAME=VALUE`; they see no others", func(s string) error {
		o.env = append(o.env, s)
		if strings.Index(s, "=") < 1 {
			return errors.New("want NAME=VALUE")
		}
		return nil
	})

	addGoFlags(f, o)
	return f
}

// addGoFlags adds the flags that go test has too.
func addGoFlags(f *flag.FlagSet, o *options) {
	f.Func("list", "print the names of the tests that match the `regexp`, and run none",
		func(s string) (err error) { o.listPattern, err = regexp.Compile(s); return err })
	f.StringVar(&o.buildFlags.LDFlags, "ldflags", "", "`arguments` for the linker")
	f.StringVar(&o.buildFlags.GCFlags, "gcflags", "", "`arguments` for the compiler, outside the standard library")
	f.StringVar(&o.buildFlags.Mod, "mod", "", "the `mode` for modules: readonly, vendor or mod")
	f.StringVar(&o.buildFlags.ModFile, "modfile", "", "read this `file` in place of go.mod")
	f.Func("run", "run only the tests that match the `regexp`", o.run.set)
	f.Func("skip", "do not run the tests that match the `regexp`", o.skip.set)
	f.StringVar(&o.tags, "tags", "", "a `list` of build tags")
	f.BoolVar(&o.verbose, "v", false, "print the output of one run of each test")
	f.BoolVar(&o.json, "json", false, "print the events of go test -json")
	f.BoolVar(&o.failFast, "failfast", false, "stop at the first run that fails")
	f.BoolVar(&o.short, "short", false, "set testing.Short")
	f.IntVar(&o.parallel, "parallel", 0, "the `number` of parallel subtests at once; 0 is the default, 2")
	f.BoolVar(&o.race, "race", false, "turn on the race detector")
	f.BoolVar(&o.cover, "cover", false, "print the coverage of all runs together")
	f.StringVar(&o.coverPackages, "coverpkg", "", "measure the coverage of these `packages`")
	f.StringVar(&o.coverProfile, "coverprofile", "", "write the coverage to this `file`")
	f.StringVar(&o.coverMode, "covermode", "count", "the `mode` of -coverprofile: set, count or atomic")
	f.StringVar(&o.vet, "vet", "off", "run these `checks` of go vet first, such as all or atomic,printf")
	f.String("shuffle", "", "this `value` is ignored; the flag exists for compatibility with go test")
	for _, name := range []string{"buildvcs", "fullpath", "modcacherw", "trimpath"} {
		f.BoolFunc(name, "this flag is ignored; it exists for compatibility with go test",
			func(string) error { return nil })
	}
}

// PrintFlags describes the flags on c.Stdout. It needs no other field.
func (c Command) PrintFlags() {
	f := c.newFlagSet(new(options))
	f.SetOutput(c.Stdout)
	f.PrintDefaults()
}

// parseFlags reads arguments as go test does: flags may follow the packages, and unknown ones go to the test binary.
func (c Command) parseFlags(args []string) (*options, error) {
	o := &options{shard: harness.Whole, seeds: harness.Seeds{First: 1}} // no seeds
	o.leakRule = likelyLeaks
	f := c.newFlagSet(o)
	followsArgs := false
	for len(args) > 0 {
		arg := args[0]
		name, value, hasValue := strings.Cut(strings.TrimPrefix(strings.TrimLeft(arg, "-"), "test."), "=")
		known := f.Lookup(name)
		args = args[1:]
		isControl := slices.Contains(controlRuns, name) &&
			(strings.HasPrefix(arg, "-test.") || strings.HasPrefix(arg, "--test."))
		switch {
		case followsArgs && !isControl:
			o.own = append(o.own, arg)
		case arg == "-args" || arg == "--args" || arg == "--":
			followsArgs = true
		case !strings.HasPrefix(arg, "-") && o.own == nil:
			o.patterns = append(o.patterns, arg)
		case !strings.HasPrefix(arg, "-"):
			o.own = append(o.own, arg)
		case name == "h" || name == "help":
			return nil, flag.ErrHelp
		case slices.Contains(refused, name):
			return nil, fmt.Errorf("-%s is not supported; a flag of the tests with this name can follow -args", name)
		case known == nil:
			o.own = append(o.own, arg)
			o.unknown = cmp.Or(o.unknown, "-"+name)
		default:
			switch {
			case hasValue:
			case isBool(known):
				value = "true"
			case len(args) == 0:
				return nil, fmt.Errorf("-%s needs a value", name)
			default:
				value = args[0]
				args = args[1:]
			}
			if err := o.set(known, value); err != nil {
				return nil, err
			}
		}
	}
	return o, o.complete()
}

// misplacedPackage returns a warning if no package is named, and an argument for the test binary looks like one.
func (o *options) misplacedPackage() string {
	i := slices.IndexFunc(o.own, func(arg string) bool {
		return strings.HasPrefix(arg, "./") || strings.HasSuffix(arg, "/...")
	})
	if i < 1 || len(o.patterns) > 0 || o.unknown == "" {
		return ""
	}
	return fmt.Sprintf("%s is no flag of schism test, so it and %s go to the tests of this folder; name packages first",
		o.unknown, o.own[i])
}

// ignoredVariables returns a warning for each variable that is set, and chooses the runs only under go test.
func ignoredVariables(getenv func(string) string) (warnings []string) {
	for _, v := range []struct{ name, flag string }{
		{"SCHISM_SEED", "-seed"}, {"SCHISM_SEEDS", "-seeds"}, {"SCHISM_RUNS", "-count"},
		{"SCHISM_SHARD", "-shard"}, {"SCHISM_TIME", "-time"},
	} {
		if getenv(v.name) != "" {
			warnings = append(warnings, fmt.Sprintf("%s has no effect on schism test; use %s", v.name, v.flag))
		}
	}
	return warnings
}

// inherited returns those flags in a value of GOFLAGS that select code or tests. The build overrides them, and would
// otherwise leave out tests that go test runs.
func inherited(goFlags gotool.Flags) (args []string) {
	for _, arg := range goFlags {
		name, _, _ := strings.Cut(strings.TrimPrefix(strings.TrimLeft(arg, "-"), "test."), "=")
		if slices.Contains(strings.Fields("tags race short run skip ldflags gcflags"), name) {
			args = append(args, arg)
		}
	}
	return args
}

func isBool(f *flag.Flag) bool {
	_, ok := f.Value.(interface{ IsBoolFlag() bool })
	return ok
}

// set sets a flag, and records it for the command that repeats a run.
func (o *options) set(f *flag.Flag, value string) error {
	name := f.Name
	if err := f.Value.Set(value); err != nil {
		if g, ok := f.Value.(flag.Getter); ok {
			switch g.Get().(type) { // the package flag reports only "parse error"
			case time.Duration:
				err = errors.New("want a duration with a unit, such as 5ms or 2m")
			case int:
				err = errors.New("want a whole number")
			}
		}
		return fmt.Errorf("invalid value %q for -%s: %w", value, name, err)
	}
	o.delaysCount = o.delaysCount || name == "delay"
	if name == "seed" || name == "seeds" {
		o.isReplay = name == "seed"
	}
	o.plainIsExplicit = o.plainIsExplicit || name == "plain"
	if slices.Contains(broughtFlags, name) || slices.Contains(requiredFlags, name) {
		o.addCaseFlag(f, value)
	}
	switch {
	case name == "coverprofile" || name == "covermode":
		o.cover = o.cover || value != ""
		o.repeated = append(o.repeated, "-cover") // counters can change inlining, and so the places of delays
	case !slices.Contains(changeRuns, name):
	case !isBool(f):
		o.repeated = append(o.repeated, "-"+name, value)
	case value == "true":
		o.repeated = append(o.repeated, "-"+name)
	default:
		o.repeated = append(o.repeated, "-"+name+"="+value)
	}
	return nil
}

// addCaseFlag records a flag for cases. It leaves out the value of a variable, which may be a secret.
func (o *options) addCaseFlag(f *flag.Flag, value string) {
	switch {
	case f.Name == "env":
		variable, _, _ := strings.Cut(value, "=")
		o.caseFlags = append(o.caseFlags, "-env="+variable)
	case !isBool(f):
		o.caseFlags = append(o.caseFlags, "-"+f.Name+"="+value)
	case f.Value.String() == "true":
		o.caseFlags = append(o.caseFlags, "-"+f.Name)
	}
}

// complete checks the options, and fills in the defaults that depend on other flags.
func (o *options) complete() error {
	if min(o.time, o.timeout, o.delay, o.pointTime) < 0 || min(o.workers, o.shrinkRuns, o.seedsCount, o.parallel) < 0 {
		return errors.New("numbers and durations must not be negative")
	}
	if o.pointTime > maxPointTime {
		return fmt.Errorf("-pointtime must be at most %v", maxPointTime)
	}
	if o.cpuTime <= 0 {
		return errors.New("-cputime must be positive")
	}
	if !slices.Contains([]string{"", "set", "count", "atomic"}, o.coverMode) {
		return errors.New("-covermode must be set, count or atomic")
	}
	if o.save && o.caseName != "" {
		return errors.New("-save and -case exclude each other")
	}
	if o.caseName != "" && o.patterns == nil {
		folder, _ := filepath.Abs(filepath.Join(o.caseName, "..", "..", ".."))
		o.patterns = []string{folder}
	}
	o.caseFlags = append(o.caseFlags, o.own...)
	switch {
	case o.seeds.Count() > 0:
	case o.seedsCount > 1:
		o.seeds = harness.Seeds{First: 1, Last: uint64(o.seedsCount)}
	case o.time > 0:
		o.seeds = harness.Seeds{First: 1, Last: manySeeds}
	case o.caseName != "": // the case has the number
	default:
		o.seeds = harness.Seeds{First: 1, Last: 20}
	}
	if !o.delaysCount {
		o.delay = longestDelay
	}
	o.cover = o.cover || o.coverPackages != "" || o.coverProfile != ""
	return nil
}
