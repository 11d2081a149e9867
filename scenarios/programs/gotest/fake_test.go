package gotest

import (
	"context"
	"flag"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/fstest"

	"pgregory.net/rapid"

	"schism/checker"
	"schism/scenarios/programs/internal/build"
	"schism/scenarios/programs/internal/guest/wire"
	"schism/scenarios/programs/internal/node"
	"schism/scenarios/programs/internal/solo"
)

// TestMain seeds the properties, unless -rapid.seed does.
func TestMain(m *testing.M) {
	flag.Parse()
	if flag.Lookup("rapid.seed").Value.String() == "0" {
		flag.Set("rapid.seed", "1")
	}
	m.Run()
}

// fakePackage stands for a package and its binary. It writes the source of its tests, and answers each run as the
// kernel would, so that the command can be called thousands of times. Only its cases are real files.
type fakePackage struct {
	dir string
	// file is the name of the source, which begins with margin empty lines.
	file   string
	margin int
	tests  []*fakeTest

	// mu serializes the runs of tests, since a report shrinks a failure while the hunt runs the next test.
	mu sync.Mutex
	// beforeRun, if not nil, is called before each run of a test.
	beforeRun func()
	// args holds the arguments of the latest one.
	args []string
	// builds holds the options of the further builds of the latest call. If buildError is not nil, they fail.
	builds     []*options
	buildError error
}

// fakeTest is a test whose steps each call a method, and check its error.
type fakeTest struct {
	name  string
	steps []*fakeStep
	// If end is not 0, the test ends its process in that way at once. If skips is set, it skips itself.
	end   solo.End
	skips bool
	// If isTagged is set, the binary lacks it.
	isTagged bool
}

type fakeStep struct {
	method string
	// check is the statement that follows an error: fatal, continues, exits or leaks.
	check string
	// If logs is 0, the call is in the guard. Otherwise logs-1 statements stand between the two.
	logs int
	// errors holds the message for each slot in which the step fails. %d is a random number, and %s a random word.
	errors [slots]string
	// If only is not nil, the step fails in no other runs than those for which it is true.
	only func(plan) bool
	// line is that of the check.
	line int
}

const fatal, continues, exits, leaks = "t.Fatal(err)", "t.Error(err)", "log.Fatal(err)", "go s.mu.Lock()"

// Each run falls into one slot. Two of the seeds 1 to 6 have each slot, one in each of two shards, and the seeds 7 and
// 8 have none. Variants with other random numbers have any.
const slots = 3

var slotsOfSeeds = func() map[int64]int {
	all := map[int64]int{}
	for seed := range uint64(9) {
		kernelSeed, _ := draw(seed, 0)
		all[kernelSeed] = (int(seed)+1)/2 - 1
	}
	return all
}()

// newFakePackage returns a package whose folder is below the given one.
func newFakePackage(t rapid.TB, parent string, tests ...*fakeTest) *fakePackage {
	dir, err := os.MkdirTemp(parent, "")
	if err != nil {
		t.Fatal(err)
	}
	return &fakePackage{dir: dir, file: "a_test.go", tests: tests}
}

// source returns the text of the tests, and sets the lines of their steps.
func (p *fakePackage) source() []byte {
	lines := append(make([]string, p.margin), "package m")
	for _, t := range p.tests {
		lines = append(lines, "func "+t.name+"(t *testing.T) {")
		for _, s := range t.steps {
			call := "err = s." + s.method + "()"
			if s.logs == 0 {
				lines = append(lines, "if "+call+"; err != nil {")
			} else {
				lines = append(lines, call)
				lines = append(lines, []string{"t.Log(s)", "steps++"}[:s.logs-1]...)
				lines = append(lines, "if err != nil {")
			}
			lines = append(lines, s.check)
			s.line = len(lines)
			lines = append(lines, "}")
		}
		lines = append(lines, "}")
	}
	return []byte(strings.Join(lines, "\n"))
}

// call runs the command, and returns its verdict and output.
func (p *fakePackage) call(t rapid.TB, args string) (checker.Verdict, string) {
	t.Helper()
	verdict, out, err := p.callWithContext(context.Background(), args)
	if err != nil {
		t.Fatalf("%s: %v\n%s", args, err, out)
	}
	return verdict, out
}

func (p *fakePackage) callWithContext(ctx context.Context, args string) (checker.Verdict, string, error) {
	var out strings.Builder
	c := command(&out)
	o, err := c.parseFlags(strings.Fields("-p 1 -plain=false -seeds 1-6 " + args))
	if err != nil {
		return checker.Unknown, "", err
	}
	s := &suite{session: &session{Command: c, options: o}, out: newPrinter(&out, "m", o), start: p.run,
		pkg:     build.Package{ImportPath: "m", Dir: p.dir, TestGoFiles: []string{p.file}},
		binary:  &build.Binary{Name: "m.test"},
		sources: newSources(map[string]fs.FS{"/src/m": fstest.MapFS{p.file: {Data: p.source()}}}, "m"),
		day:     node.EpochDate()}
	p.builds = nil
	s.prepareOther = func(other *suite) error {
		p.builds = append(p.builds, other.options)
		other.binary = &build.Binary{Name: "m.test", Race: other.race}
		other.sources = s.sources
		other.start = p.run
		return p.buildError
	}
	if slices.ContainsFunc(p.tests, func(t *fakeTest) bool { return t.isTagged }) {
		s.pkg.TestGoFiles = nil
	}
	if err := s.readCases(); err != nil {
		return checker.Unknown, "", err
	}
	verdict, err := s.testBinary(ctx, 0)
	return verdict, strings.ReplaceAll(out.String(), p.dir+string(filepath.Separator), ""), err
}

// mustCall checks the verdict of a call, and that each expression matches its output.
func (p *fakePackage) mustCall(t *testing.T, want checker.Verdict, args string, expressions ...string) {
	t.Helper()
	got, out := p.call(t, args)
	if got != want {
		t.Fatalf("%s: got %v, want %v:\n%s", args, got, want, out)
	}
	mustMatch(t, out, expressions...)
}

// mustMatch checks that each expression matches out. A dot matches no newline.
func mustMatch(t *testing.T, out string, expressions ...string) {
	t.Helper()
	for _, e := range expressions {
		if !regexp.MustCompile("(?m)" + e).MatchString(out) {
			t.Errorf("no match for %s in:\n%s", e, out)
		}
	}
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// cases returns the paths of the saved cases.
func (p *fakePackage) cases() []string {
	files, _ := filepath.Glob(filepath.Join(p.dir, "testdata", "schism", "*.txtar"))
	return files
}

// editCases replaces texts in all cases. pairs holds each old text and its replacement.
func (p *fakePackage) editCases(t rapid.TB, pairs ...string) {
	for _, file := range p.cases() {
		text, err := os.ReadFile(file)
		if err == nil {
			err = os.WriteFile(file, []byte(strings.NewReplacer(pairs...).Replace(string(text))), 0o666)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
}

// run returns the result of a run.
func (p *fakePackage) run(ctx context.Context, run plan) (solo.Result, error) {
	p.mu.Lock()
	defer p.mu.Unlock()

	s := &script{solo.Result{End: solo.Succeeded}}
	for _, t := range p.tests {
		if t.isTagged {
			continue
		}
		if slices.Contains(run.config.Args, "-test.list=.") {
			s.add(wire.TestListed, 0, t.name)
		} else if slices.Contains(run.config.Args, "-test.run="+exactly(t.name)) && !run.config.Tests.Surveys {
			if p.beforeRun != nil {
				p.beforeRun()
			}
			p.args = run.config.Args
			p.runTest(s, t, run)
		}
	}
	return s.Result, ctx.Err()
}

func (p *fakePackage) runTest(s *script, t *fakeTest, run plan) {
	s.start(1, 0, t.name)
	if t.end != 0 {
		s.End = t.end
		s.Reason = "it starts the child process git"
		return
	}
	if t.skips {
		s.add(wire.TestSkipped, 1, "")
		return
	}
	seed := run.config.Seed
	r := rand.New(rand.NewPCG(uint64(seed), 0))
	slot, ok := slotsOfSeeds[seed]
	if !ok {
		slot = r.IntN(slots)
	}
	for _, step := range t.steps {
		if slot < 0 || slot >= slots || step.errors[slot] == "" || step.only != nil && !step.only(run) {
			continue
		}
		word := []byte{'a' + byte(r.IntN(26)), 'a' + byte(r.IntN(26)), 'a' + byte(r.IntN(26))}
		message := strings.NewReplacer("%d", fmt.Sprint(r.IntN(1000)), "%s", string(word)).Replace(step.errors[slot])
		place := fmt.Sprint(p.file, ":", step.line)
		stack := fmt.Sprintf("goroutine 3 [running]:\nm.%s()\n\t/src/m/%s\n", t.name, place)
		switch step.check {
		case exits:
			s.print("2027/01/15 10:00:00 " + message + "\n")
			s.End = solo.Failed
			s.Reason = "exit status 1"
			s.Stack = stack
			return
		case leaks:
			s.Stacks = strings.Replace(stack, "running", "sync.Mutex.Lock", 1)
			s.Waiters = []wire.Waiter{{Goroutine: 3, Test: 1, ForLock: true, Leaked: true}}
		default:
			s.print(indent + place + ": " + message + "\n")
			e := s.add(wire.TestFailing, 1, place)
			e.File = "/src/m/" + p.file
			e.Logged = message
			e.Stops = step.check != continues
			s.End = solo.Failed
		}
		if step.check == fatal {
			break
		}
	}
	if s.End == solo.Failed {
		s.add(wire.TestFailed, 1, "")
		return
	}
	s.add(wire.TestPassed, 1, "")
}
