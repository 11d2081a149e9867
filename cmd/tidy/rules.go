package main

import (
	"fmt"
	"path"
	"strings"
)

// rule names a law in findings and exceptions.
type rule string

// The rules, by the file that checks them.
const (
	// determinism.go
	ruleGoroutine   rule = "goroutine"
	ruleChannel     rule = "channel"
	ruleImport      rule = "import"
	ruleClock       rule = "clock"
	ruleFloat       rule = "float"
	ruleOrder       rule = "order"
	ruleStaleOrder  rule = "stale-order"
	rulePointerText rule = "pointer-text"
	// imports.go
	ruleLayer      rule = "layer"
	ruleEngine     rule = "engine"
	ruleThirdParty rule = "third-party"
	ruleOneFile    rule = "one-file"
	ruleDotImport  rule = "dot-import"
	// observers.go
	ruleObserver rule = "observer"
	// verdicts.go
	ruleVerdict rule = "verdict"
	// style.go and docs.go
	ruleDoc         rule = "doc"
	rulePackageDoc  rule = "package-doc"
	rulePackageName rule = "package-name"
	ruleFunction    rule = "function"
	ruleParameters  rule = "parameters"
	ruleFileLength  rule = "file-length"
	ruleLineWidth   rule = "line-width"
	ruleInit        rule = "init"
	rulePanic       rule = "panic"
	ruleFormat      rule = "gofmt"
	// header.go
	ruleHeader rule = "if-header"
	// text.go
	ruleTopLevel   rule = "top-level"
	ruleUnfinished rule = "unfinished"
	rulePath       rule = "path"
	// module.go and exceptions
	ruleTypes     rule = "types"
	ruleException rule = "exception"
)

// law is a rule with its text and its reason.
type law struct {
	rule      rule
	says, why string
}

// laws is the table of all rules.
var laws = []law{
	{ruleGoroutine, "no go statement, and no iter.Pull",
		"the order of goroutines does not follow from the seed; concurrency is modelled by events"},
	{ruleChannel, "no channel type, send, receive, close, range or select, also not by reflection",
		"channels belong to goroutines, and select chooses at random"},
	{ruleImport, "no import of packages with threads, clocks, randomness, the environment or addresses",
		"a run is determined by its configuration and its choices alone"},
	{ruleClock, "no wall clock, sleep, timer or local time zone",
		"time is virtual: a machine gets it from the world"},
	{ruleFloat, "no floating point in decisions",
		"some architectures fuse multiply and add, so equal expressions differ in the last bit"},
	{ruleOrder, "no iteration over a map without a comment \"// order: why the order has no effect\"",
		"the order of a map differs from run to run"},
	{ruleStaleOrder, "no order comment without an iteration over a map",
		"an unneeded comment would hide the next iteration"},
	{rulePointerText, "no text or number made of an address: %p, or a printed pointer, function or channel",
		"addresses differ from run to run, and texts are folded into digests"},

	{ruleLayer, "imports within the module follow the layers and fences in cmd/tidy/layers.go",
		"an oracle shares no code with what it judges, and a protocol knows nothing of what tests it"},
	{ruleEngine, "raft and zab use the words of sim, never its engine",
		"a machine that can run a world is more than a machine"},
	{ruleThirdParty, "packages of other modules only in the directories that the table lists",
		"the library stays light, and each dependency has one place"},
	{ruleOneFile, "each package of x/exp in one file only",
		"it promises no compatibility, so that a change must be one edit"},
	{ruleDotImport, "no dot import",
		"readers see from which package a name comes"},

	{ruleObserver, "an observer decides nothing by a function of what it judges, and only reads its state",
		"it would agree with every mistake in that function"},
	{ruleVerdict, "only " + verdictFile + " sets the verdict of a run, its violations and its judgements",
		"each other writer would have to restore the order and the known findings"},

	{ruleDoc, "every exported name has a comment that starts with it",
		"what is exported is promised, and a promise is written down"},
	{rulePackageDoc, "every package has a comment that says what it is",
		"the first paragraph says what a package does and does not do"},
	{rulePackageName, "no package has a name that fits any content, such as util",
		"a package is one idea, and its name is the idea"},
	{ruleFunction, "a function has at most 70 lines of code",
		"it must fit on a screen to be understood at once"},
	{ruleParameters, "a function has at most 5 parameters",
		"a longer list should be a struct"},
	{ruleFileLength, "a file has at most 600 lines",
		"a longer file mixes several concepts"},
	{ruleLineWidth, "a line has at most 120 columns, a tab being 4",
		"two files fit side by side"},
	{ruleInit, "no init function outside cmd",
		"importing a package must do nothing"},
	{rulePanic, "no panic with a bare error",
		"a panic says which invariant broke and where"},
	{ruleFormat, "files are as gofmt writes them",
		"changes have no differences in format"},
	{ruleHeader, "an if header only declares or assigns a value that its condition tests",
		"readers miss a statement that hides in a header"},

	{ruleTopLevel, "the top level has only the files and directories of the table",
		"the tree is the architecture, and its first level is fixed"},
	{ruleUnfinished, "no marks of unfinished work",
		"open work belongs in issues"},
	{rulePath, "no absolute path of one machine",
		"the project works in any directory"},

	{ruleTypes, "packages type-check",
		"some rules need types"},
	{ruleException, "every exception is needed",
		"an unneeded exception would hide the next finding"},
}

// why returns the reason of r.
func (r rule) why() string {
	for _, l := range laws {
		if l.rule == r {
			return l.why
		}
	}
	panic("tidy: no law for the rule " + string(r))
}

// finding is one breach of a rule.
type finding struct {
	file string
	line int
	rule rule
	what string
}

// String prints f on one line.
func (f finding) String() string {
	return fmt.Sprintf("%s:%d: %s: %s (%s)", f.file, f.line, f.rule, f.what, f.rule.why())
}

// exception allows one thing in one place.
type exception struct {
	// file is a file, a directory with a slash at its end, which stands for all below it, or one with "/*" at its end,
	// which stands for the files in it.
	file string
	rule rule
	// what is the text of the allowed finding.
	what string
	why  string
}

// allows reports whether e is about f.
func (e *exception) allows(f *finding) bool {
	dir, all := strings.CutSuffix(e.file, "/*")
	inside := f.file == e.file || all && path.Dir(f.file) == dir ||
		strings.HasSuffix(e.file, "/") && strings.HasPrefix(f.file, e.file)
	return inside && e.rule == f.rule && e.what == f.what
}

// exceptions is the table of everything that is allowed against a rule.
var exceptions = []exception{
	{"sim/step.go", ruleImport, "runtime", "the functions of a panic name the violation; no addresses"},
	{"sim/time.go", ruleFloat, "float64", "Ratio.String prints a percentage; it decides nothing"},
	{"checker/porcupine.go", ruleImport, "context", "a model's StepContext gets a context that never ends"},
	{"checker/model/*", rulePointerText, "(reflect.Value).Pointer", "compares two functions; prints nothing"},
	{internal + "clients/values/clone.go", rulePointerText, "(reflect.Value).UnsafePointer",
		"sets unexported fields, and compares two machines; prints nothing"},
	{internal + "clients/values/*", ruleOrder, "(reflect.Value).MapRange", "copies a map, or sorts its entries"},
	{"scenarios/replicated/replicated.go", ruleThirdParty, "pgregory.net/rapid", "a generator draws the operations"},
	{"scenarios/replicated/clock.go", ruleImport, "testing", "CheckClock is a test, and makes no run"},
	{"scenarios/replicated/clock.go", ruleImport, "testing/synctest", "CheckClock is a test, and makes no run"},
	{"scenarios/replicated/clock.go", ruleImport, "sync", "parallel tests keep the machines of their bubbles"},
	{"scenarios/replicated/clock.go", ruleImport, "runtime/metrics", "it counts the wake-ups in a bubble"},
	{"scenarios/programs/localread.go", ruleImport, "sync/atomic", "runs list what a trial has left unproven"},
	{"scenarios/replicated/clock.go", ruleClock, "time.Sleep", "it advances the clock of a bubble"},
	{internal + "builtin/application/system.go", ruleImport, "sync", "the runs of a system examine its snapshots once"},
	{internal + "builtin/application/system.go", ruleImport, "sync/atomic", "runs list what a trial has left off"},
	{"scenarios/services/bind.go", rulePointerText, "(reflect.Value).Pointer", "recognises the judge of a workload"},
	{"scenarios/harness/provided.go", rulePointerText, "(reflect.Value).Pointer", "recognises a user's function"},

	{"sim/simtest/golden.go", ruleImport, "os", "golden files are read and written by tests, not by runs"},
	{"sim/simtest/golden.go", ruleImport, "path/filepath", "golden files are read and written by tests, not by runs"},
	{"sim/simtest/golden.go", ruleInit, "init function", "a flag must exist before the test binary parses them"},
	{"sim/simtest/golden.go", ruleImport, "testing", "what is for tests takes a *testing.T"},
	{"sim/simtest/machine.go", ruleImport, "testing", "what is for tests takes a *testing.T"},
	{"sim/simtest/walk.go", ruleImport, "unsafe", "tests change fields that are not exported"},
	{"sim/simtest/walk.go", rulePointerText, "(reflect.Value).UnsafePointer", "finds out what clones share"},
	{"sim/simtest/walk.go", rulePointerText, "(reflect.Value).UnsafeAddr", "tests change fields that are not exported"},
	{"sim/simtest/walk.go", ruleFloat, "(reflect.Value).Float", "walks any value there is; decides nothing"},
	{"sim/simtest/walk.go", ruleFloat, "(reflect.Value).Complex", "walks any value there is; decides nothing"},
	{"sim/simtest/walk.go", ruleFloat, "float64", "walks any value there is; decides nothing"},
	{"sim/simtest/diff.go", ruleFloat, "float64", "compares any two values, without arithmetic"},
	{"sim/simtest/diff.go", ruleFloat, "(reflect.Value).Float", "compares any two values, without arithmetic"},
	{"sim/simtest/diff.go", ruleFloat, "(reflect.Value).Complex", "compares any two values, without arithmetic"},
	{"sim/simtest/diff.go", rulePointerText, "(reflect.Value).Pointer", "compares two functions of one process"},

	{"scenarios/*", ruleImport, "context", "hunts and searches can be interrupted; a run cannot"},
	{"scenarios/*", ruleImport, "os", "cases are files, and the environment names what a test runs"},
	{"scenarios/*", ruleImport, "path/filepath", "cases are files; the text in them makes the run"},
	{"scenarios/*", ruleImport, "sync", "the workers of a hunt share its counters; runs share nothing"},
	{"scenarios/*", ruleImport, "testing", "functions for tests take a *testing.T"},
	{"scenarios/*", ruleClock, "time.Now", "a hunt measures its own speed"},
	{"scenarios/internal/hunt/drive/cases.go", ruleClock, "time.Since",
		"the result has the real time of each saved case"},
	{"scenarios/internal/hunt/drive/sweep.go", ruleClock, "time.Since",
		"the base runs of sweeps count towards the time limit of a hunt"},
	{"scenarios/internal/hunt/drive/hunt.go", ruleClock, "time.Since",
		"the real time of a failing run shows whether it is too slow to shrink"},
	{"scenarios/*", ruleClock, "time.Until", "a test may end at some time"},
	{internal + "failure/corpus/", ruleImport, "context", "a search can be interrupted; a run cannot"},
	{internal + "failure/corpus/", ruleImport, "os", "cases are files; the text in them makes the run"},
	{internal + "failure/corpus/", ruleImport, "path/filepath", "cases are files; the text in them makes the run"},
	{internal + "hunt/drive/", ruleImport, "context", "a hunt can be interrupted; a run cannot"},
	{internal + "hunt/drive/", ruleImport, "os", "the records of earlier failures are files"},
	{internal + "hunt/drive/", ruleImport, "path/filepath", "the records of earlier failures are files"},
	{internal + "hunt/drive/", ruleImport, "sync", "the workers of a hunt share its counters; runs share nothing"},
	{internal + "hunt/drive/", ruleImport, "sync/atomic", "the workers of a hunt share its counters"},
	{internal + "hunt/drive/", ruleClock, "time.Now", "a hunt measures its own speed"},
	{internal + "plans/usual/", ruleImport, "sync", "a system is measured once for all workers"},
	{internal + "systemtest/contract/", ruleImport, "testing", "functions for tests take a *testing.T"},
	{internal + "systemtest/toys/", ruleImport, "testing", "functions for tests take a *testing.T"},
	{"scenarios/internal/oracle/*", ruleImport, "context", "a comparison with a real server can be interrupted"},
	{"scenarios/internal/oracle/*", ruleImport, "sync", "real servers play many lists at once"},
	{"scenarios/internal/oracle/*", ruleImport, "sync/atomic", "real servers play many lists at once"},
	{"scenarios/internal/oracle/*", ruleImport, "math/rand/v2", "a list is drawn from its seed"},
	{"scenarios/internal/oracle/internal/script/draw.go", ruleImport, "math/rand/v2",
		"a script is drawn from its seed"},
	{"scenarios/internal/observe/proofs/", ruleImport, "sync",
		"workers share results that follow from their keys alone"},
	{"sim/lazyregexp/", ruleImport, "sync", "an expression is compiled once for all workers"},
	{"sim/lazyregexp/", ruleImport, "os", "the name of the program decides only when an expression is compiled"},
	{"scenarios/internal/cases/sites/", ruleImport, "sync", "each package of a program is parsed once for all workers"},
	{"scenarios/programs/*", ruleImport, "os", "builds and logs are printed"},
	{"scenarios/programs/*", ruleImport, "sync", "binaries and certificates are made once for all workers"},
	{"scenarios/programs/program.go", ruleImport, "path/filepath", "programs are built in a directory"},
	{"scenarios/programs/certificates.go", ruleImport, "net", "certificates name addresses; no socket is opened"},
	{"scenarios/programs/", ruleImport, "net/http", "parses responses; no socket is opened"},
	{"scenarios/programs/", ruleImport, "net/url", "parses redirects; no socket is opened"},
	{"scenarios/programs/serve.go", ruleImport, "context", "runs inside a simulated program"},
	{"scenarios/hosted/etcd/client/watch.go", ruleParameters, "6 parameters", "gRPC defines this signature"},
	{"scenarios/harness/", ruleImport, "math/rand/v2", "a source of random numbers with a seed that the run draws"},
	{"scenarios/internal/failure/pool/", ruleImport, "context", "a search can be interrupted; a run cannot"},
	{"scenarios/internal/failure/pool/", ruleImport, "runtime",
		"a search uses every processor; a run is one goroutine"},
	{"scenarios/internal/failure/pool/", ruleImport, "sync", "the workers of a search share nothing but their jobs"},
	{"scenarios/internal/failure/shrink/", ruleImport, "context", "a search can be interrupted; a run cannot"},
	{"scenarios/internal/failure/shrink/", ruleClock, "time.Now", "a search measures its own speed"},
	{"scenarios/internal/failure/shrink/", ruleClock, "time.Since", "a search measures its own speed"},
	{"scenarios/internal/hunt/survey/", ruleImport, "context",
		"a survey can be interrupted, and drops its unfinished runs"},
	{"scenarios/services/bind.go", ruleImport, "sync", "the runs of a service take turns in a judge that they share"},
	{"scenarios/services/bind.go", ruleImport, "sync/atomic", "a caller may use that judge outside of any run"},
	{"scenarios/internal/failure/explain/", ruleImport, "context", "a search can be interrupted; a run cannot"},
	{"scenarios/internal/failure/regression/", ruleImport, "context", "a search can be interrupted; a run cannot"},
	{"scenarios/testing_runs.go", ruleClock, "time.Since", "the time limit of a test ends its hunt"},
	{"scenarios/internal/hunt/testconfig/", ruleImport, "os", "the environment selects the runs of a test"},
	{"scenarios/internal/hunt/testconfig/", ruleImport, "runtime", "replay commands name the package of the test"},
	{"scenarios/internal/hunt/testconfig/", ruleImport, "runtime/debug",
		"replay commands name the package of the test"},
	{"scenarios/internal/hunt/testconfig/subtest.go", ruleImport, "sync", "tests run in parallel"},
	{"scenarios/internal/hunt/testconfig/subtest.go", ruleImport, "testing", "a case fails in a subtest"},
	{"scenarios/internal/hunt/testconfig/", ruleClock, "time.Now", "the timeout of a test aborts shrinking"},
	{"scenarios/internal/hunt/rapidcheck/", ruleImport, "testing", "rapid checks a property in a test"},
	{"scenarios/internal/hunt/rapidcheck/countdown.go", ruleClock, "time.Now", "the timeout of a test ends a search"},
	{"scenarios/tool/inflight/child.go", ruleInit, "init function",
		"acts only in a process that this package has started"},
	{"scenarios/steps/", ruleImport, "testing", "functions for tests take a *testing.T"},
	{"scenarios/steps/tasks.go", ruleGoroutine, "go statement", "the test and its tasks take turns in a fixed order"},
	{"scenarios/steps/tasks.go", ruleChannel, "channel type", "the test and its tasks take turns in a fixed order"},
	{"scenarios/steps/tasks.go", ruleChannel, "send", "the test and its tasks take turns in a fixed order"},
	{"scenarios/steps/tasks.go", ruleChannel, "receive", "the test and its tasks take turns in a fixed order"},
	{"scenarios/steps/tasks.go", ruleImport, "runtime/debug", "a task that crashes logs its stack"},
	{"scenarios/steps/check.go", ruleImport, "runtime/debug", "only the goroutine of the test recovers a panic"},
	{"scenarios/steps/", ruleImport, "runtime", "a task ends with its test, and a test with its task"},
	{"scenarios/steps/", ruleImport, "os", "warnings go to standard error, and pictures to the artifacts"},
	{"scenarios/steps/passed.go", ruleImport, "path/filepath", "a passing seed can be saved as a case"},
	{"scenarios/steps/report.go", ruleImport, "path/filepath", "a failed assertion gets a picture"},
	{"scenarios/steps/report.go", ruleImport, "sync", "parallel tests share one list of the checks that were off"},
	{"scenarios/steps/run.go", ruleImport, "sync", "it detects a step beside another one"},
	{"scenarios/steps/caller.go", ruleClock, "time.AfterFunc", "a test that seems blocked gets a hint"},
	{"scenarios/steps/session.go", ruleImport, "sync", "the subtests of seeds may run in parallel"},
	{"scenarios/steps/session.go", ruleClock, "time.Now", "a time limit aborts the search"},
	{"scenarios/steps/session.go", ruleClock, "time.Since", "a time limit aborts the search"},
	{"scenarios/rapidtest/", ruleImport, "testing", "functions for tests take a *testing.T"},
	{"scenarios/rapidtest/fuzz.go", ruleImport, "os", "fuzz workers pass failing seeds to the main process"},
	{"scenarios/rapidtest/fuzz.go", ruleImport, "path/filepath", "fuzz workers pass failing seeds to the main process"},
	{"scenarios/rapidtest/check.go", ruleClock, "time.Now", "a time limit aborts the search"},
	{"scenarios/rapidtest/check.go", ruleClock, "time.Since", "a time limit aborts the search"},
	{"scenarios/internal/process/checkout/", ruleImport, "os", "commands are printed after a run"},
	{"scenarios/internal/process/checkout/", ruleImport, "path/filepath", "commands are printed after a run"},
	{"scenarios/internal/cases/casefiles/", ruleImport, "os", "cases are listed before a run"},
	{"scenarios/internal/cases/casefiles/", ruleImport, "path/filepath", "cases are listed before a run"},
	{"scenarios/tool/wholefile/", ruleImport, "math/rand/v2",
		"names of temporary files differ; what is in a file does not"},
	{"scenarios/tool/wholefile/", ruleImport, "os", "files are written after a run"},
	{"scenarios/tool/wholefile/", ruleImport, "path/filepath", "files are written after a run"},
	{"scenarios/tool/wholefile/", ruleImport, "sync/atomic", "several files can be written at once"},
	{"scenarios/tool/wholefile/", ruleImport, "syscall", "a process may have been killed while it wrote"},
}
