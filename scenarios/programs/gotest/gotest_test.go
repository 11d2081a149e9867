//go:build expensive && linux

package gotest

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"schism/checker"
	"schism/scenarios/programs/internal/build"
)

// run runs the command, which must have the given verdict, and returns its output.
func run(t testing.TB, want checker.Verdict, args string) string {
	t.Helper()
	var out strings.Builder
	if got, err := command(&out).Run(t.Context(), strings.Fields(args)); got != want || err != nil {
		t.Fatalf("%s: got %v, %v, want %v:\n%s", args, got, err, want, &out)
	}
	return out.String()
}

// note returns the text of the first note with a label.
func note(out, label string) string {
	_, rest, _ := strings.Cut(out, indent+label+" ")
	text, _, _ := strings.Cut(rest, "\n")
	return strings.TrimSpace(text)
}

// place returns an expression for the line of the package bugs that has a label.
func place(t *testing.T, label string) string { return placeIn(t, "bugs", label) }

func placeIn(t *testing.T, pkg, label string) string {
	source, err := os.ReadFile("testdata/" + pkg + "/" + pkg + "_test.go")
	before, _, found := strings.Cut(string(source), "// line: "+label+"\n")
	if !found {
		t.Fatal(label, err)
	}
	return pkg + `_test.go:` + strconv.Itoa(1+strings.Count(before, "\n")) + `\b`
}

// mustRepeat checks that the first replay command in out gives the same report, also with a busy garbage collector.
func mustRepeat(t *testing.T, out, flags string) (again string) {
	t.Helper()
	t.Setenv("GOGC", "5")
	t.Setenv("GOMAXPROCS", "2")
	sums := regexp.MustCompile(`(?m)^( +(seeds|shown|also|debug) |FAIL\t|warning: ).*\n`)
	again = run(t, checker.Invalid, note(out, "replay")+flags)
	if diff := cmp.Diff(sums.ReplaceAllString(out, ""), sums.ReplaceAllString(again, "")); diff != "" {
		t.Error(diff)
	}
	return again
}

func TestBugsAreFoundShrunkAndRepeated(t *testing.T) {
	minimal := []string{`\[rapid\] failed after`, `draw amounts: \[\]int64\{1, 1\}$`}
	for name, want := range map[string][]string{
		"TestLostWakeup": {`deadlock: all goroutines`, `\[sync.Cond.Wait\]:\n +` + place(t, "wait"),
			`needs .* goroutine 2 lets all others run first at ` + place(t, "wakeup") + ` in TestLostWakeup\n +replay`},
		"TestOvertaken": {`came before`, `\(0 of the \d+ without delays\)`,
			`needs .*started at ` + place(t, "send") + `\) is delayed by 3(\.\d+)?ms at ` +
				place(t, "send") + ` in TestOvertaken\n +delay `, `\t1 failed after a delay;`},
		"TestDeadlock": {`(goroutine \d \[sync.Mutex.Lock\]:\n +` + place(t, "second") +
			`.*\n.*\n +the lock is held by goroutine .*\n +){2}`,
			// Which kind of switch the first shrunk seed has depends on the seeds, but it must lie between the locks.
			`needs .* (is preempted|lets all others run first) at ` + place(t, "second") + ` in \S+\n +replay`},
		"TestImpatient":           {`is delayed by 2\d(\.\d+)?ms .*\n +timeout `, `\t1 failed by a timeout;`},
		"TestPropertyInBubble":    minimal,
		"TestPropertyWithRestart": minimal,
	} {
		t.Run(name, func(t *testing.T) {
			seeds := map[bool]string{false: "1-50", true: "1-10"}[strings.Contains(name, "Property")]
			args := "./testdata/bugs -run " + name + " -seeds " + seeds
			if name == "TestImpatient" {
				args += " -delay 2s"
			}
			out := run(t, checker.Invalid, args)
			mustMatch(t, out, want...)
			run(t, checker.Valid, args+" -fixed")

			again := mustRepeat(t, out, " -debug")
			debug := strings.Fields(note(again, "debug"))
			if out, err := exec.Command(debug[4], debug[5]).CombinedOutput(); err != nil ||
				!strings.Contains(string(out), "=== RUN   "+name) {
				t.Errorf("%v: %v\n%s", debug, err, out)
			}
		})
	}
}

func TestFailuresAreListedByStatus(t *testing.T) {
	out := run(t, checker.Invalid, "./testdata/bugs -run Masked|Impatient -seeds 1-100 -delay 2s")
	mustMatch(t, out, `^failed by a timeout: TestImpatient\nfailed: TestMasked\nFAIL$`)
}

// TestTimeoutDoesNotHideWrongResult has two failing seeds with equal delays, of which the first only breaks a timeout.
func TestTimeoutDoesNotHideWrongResult(t *testing.T) {
	o, _ := command(nil).parseFlags([]string{"-delay=5ms", "-plain=false"})
	packages, err := build.Packages([]string{"./testdata/bugs"}, build.Source{})
	if err != nil {
		t.Fatal(err)
	}
	s := &suite{session: &session{Command: command(nil), options: o}, pkg: packages[0]}
	if err := s.prepare(); err != nil {
		t.Fatal(err)
	}
	defer s.pool.Close()
	masked := &test{name: "TestMasked", run: "Masked"}
	for _, step := range []struct {
		output string
		want   status
	}{{"expired", delayed}, {"early", failed}} {
		for seed := uint64(1); ; seed++ {
			a, err := s.attempt(t.Context(), masked, seed, "")
			if err != nil || seed > 1000 {
				t.Fatal(seed, err)
			}
			if o := a.runs[0]; o.delay() > 0 && strings.Contains(o.Output, step.output) {
				masked.add(a)
				break
			}
		}
		v := s.conclude(t.Context(), masked, masked.tops[0])
		if v.status != step.want || !strings.Contains(v.shown.run.Output, step.output) {
			t.Errorf("got %v, want %v:\n%s%q", v.status, step.want, v.shown.run.Output, v.notes)
		}
	}
}

func TestDelaysCanBeTurnedOff(t *testing.T) {
	run(t, checker.Valid, "./testdata/bugs -run Impatient|Overtaken -seeds 1-200 -delay 0")
}

func TestFailFastStopsAtTheFirstFailure(t *testing.T) {
	out := run(t, checker.Invalid, "./testdata/bugs ./testdata/features -failfast -seeds 1-1000000")
	mustMatch(t, out, `seeds +1 of \d+ failed`, `\t1 failed;`)
	if strings.Contains(out, "features") {
		t.Error(out)
	}
}

func TestDataRace(t *testing.T) {
	// With -cover, the build shares its standard library with the tests of the package solo.
	out := run(t, checker.Invalid, "./testdata/racy -race -cover -seeds 1-3")
	mustMatch(t, out, `^--- FAIL: TestRacy`, `WARNING: DATA RACE`, `racy_test.go:17`,
		`shown .* a data race at racy_test.go:\d+$`, `replay .* -race`, `\t1 passed, 1 failed;`)
}

func TestFeaturesOfGoTest(t *testing.T) {
	profile := filepath.Join(t.TempDir(), "cover.out")
	out := run(t, checker.Valid, "-v -short -env VARIABLE=set -coverprofile "+profile+
		" ./testdata/features -word hello")
	mustMatch(t, out, `main true, word "hello", short true, variable "set"`, `^    --- PASS: TestSubtests/b \(6\d\.`,
		`^--- PASS: Example `, `^--- SKIP: TestSkipped `, `^    --- PASS: FuzzAbs/seed#0 `,
		`\t1 skipped, 10 passed; 220 runs and .*\tcoverage: 75.0% of statements$`)
	text, _ := os.ReadFile(profile)
	mustMatch(t, string(text), `features/abs.go:\S+ 1 40$`)
	if _, err := os.Stat("testdata/features/testdata/in.txt"); err != nil {
		t.Error(err)
	}
	out = run(t, checker.Valid, "-v -run Subtests|Files -skip Subtests/a|Files ./testdata/features")
	mustMatch(t, out, `PASS: TestSubtests/b`, `\t1 passed`)
	if strings.Contains(out, "TestSubtests/a") {
		t.Error(out)
	}
	out = run(t, checker.Invalid, "./testdata/features -unknown")
	mustMatch(t, out, `not defined: -unknown\n.* lists the flags\n.*\[setup failed\]`)
}

func TestRunDependsOnlyOnTestAndSeed(t *testing.T) {
	drawn := func(args string) string {
		return regexp.MustCompile(`drawn:[ \d]+`).FindString(run(t, checker.Valid, "./testdata/features "+args))
	}
	alone := drawn("-v -run Random -seed 7")
	if all, next := drawn("-json -seeds 7-9 -skip Files -p 3"), drawn("-v -run Random -seed 8"); all != alone ||
		next == alone {
		t.Errorf("seed 7 has %q alone and %q among others; seed 8 has %q", alone, all, next)
	}
}

func TestShardsAddUp(t *testing.T) {
	seeds := func(args string) []string {
		out := run(t, checker.Invalid, "./testdata/limits -run Broken -seeds 1-4 -shrink 0 "+args)
		_, list, _ := strings.Cut(note(out, "seeds"), ": ")
		return strings.Fields(list)
	}
	if got := slices.Concat(seeds("-shard 1/2"), seeds("-shard 2/2 -time 1h")); strings.Join(got, " ") != "1 3 2 4" {
		t.Error(got)
	}
}

func TestTimeGivesEachTestARun(t *testing.T) {
	mustMatch(t, run(t, checker.Valid, "./testdata/features -time 1ns"), `10 passed; 11 runs`)
}

func TestLimitsAreNeverPasses(t *testing.T) {
	out := run(t, checker.Unknown, "./testdata/limits ./testdata/cgo ./testdata/cgoonly -seed 1 -cputime 1s "+
		"-run Child|Program|Optional|Cgo|Name|Host|Computes|Finalizer|Trace|OneAllocation|FewAllocations")
	mustMatch(t, out,
		`TestChild .*\n +not simulated: it starts the child process git at limits_test.go:\d+; the module`,
		`not simulated: it looks for the program git`,
		`not simulated: it looks for a DNS server`, `not simulated: it looks for the host 192.0.2.1:80`,
		`SKIP: TestProgramInSubtest .*\n.*SKIP: .*\n.*not found.*\n +not simulated`,
		`TestFinalizer .*\n.*no cleanup\n +not simulated: it calls the garbage collector`,
		`TestTrace .*\n +not simulated: it needs the execution tracer at limits_test.go`,
		`TestOneAllocation .*\n.*not one\n +not simulated: it reads the statistics of memory`,
		`; -v lists 1 warning$`,
		`SKIP: TestCgo .*\n +not simulated: cgo_test.go needs cgo`, `^\? .*cgoonly \[not simulated: `,
		`no verdict: it was stopped after 1s of real CPU time\n.*\n.*TestComputes`,
		`^\? .*\t2 passed, 9 not simulated, 2 without a verdict;`,
		`^\? .*cgo \[not simulated: it does not build without cgo\]`)

	mustMatch(t, run(t, checker.Valid, "./testdata/limits -seed 1 -v -run Optional"),
		`PASS: TestOptional .*\n +outside +it looked for`)

	out = run(t, checker.Invalid, "./testdata/limits -run RealProcess|Panic|Leak|Example")
	mustMatch(t, out, `plain +it fails in every seed but passes under go test.*\n.*TestRealProcess`,
		`plain +it fails under go test too, when it runs alone\n.*TestPanic`,
		`^panic: assignment to entry in nil map\n.*\n.*TestPanic.func1`,
		`blocked goroutines remain\n.*select \(no cases\)`, `^got:\nthis\nwant:\nthat$`)

	out = run(t, checker.Invalid, "./testdata/limits -run Forever -timeout 100ms")
	mustMatch(t, out, `not ended within 100ms of virtual time\n.*\[sleep\]:\n.*TestForever\n +seeds +3 of 3 `,
		`plain +under go test it has not ended within 100ms`)
}

func TestRealRunFailsOnlyTheTestThatAllocatesTooMuch(t *testing.T) {
	mustMatch(t, run(t, checker.Invalid, "./testdata/limits -seeds 1-2 -run Allocations"),
		`\A--- FAIL: TestNoAllocations .*\n.* fails under go test:\n +limits_test.go:\d+: it allocates\n +reason .*\n`+
			` +replay +go test .*\nFAIL\nFAIL\t.*\t1 passed, 1 failed;`)
}

func TestOnlyAnExplicitFlagLetsATestReachTheRealMachine(t *testing.T) {
	file := filepath.Join(t.TempDir(), "precious")
	if err := os.WriteFile(file, nil, 0o666); err != nil {
		t.Fatal(err)
	}
	args := "./testdata/limits -run RealFile -seeds 1-5 -env FILE=" + file
	mustMatch(t, run(t, checker.Invalid, args), `plain +go test was not tried`)
	if _, err := os.Stat(file); err != nil {
		t.Fatal(err)
	}
	mustMatch(t, run(t, checker.Invalid, args+" -plain"), `plain +it fails in every seed but passes under go test`)
}

func TestInterruptEndsARunThatComputes(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	out := cancelling{cancel: cancel}
	args := strings.Fields("./testdata/limits -run Child|Optional|Computes$ -cputime 24h -p 2")
	_, err := command(&out).Run(ctx, args)
	mustMatch(t, out.String(), `^\? .*\[interrupted\]$`)
	if err != context.Canceled {
		t.Error(err)
	}
}

// cancelling is a writer whose first write cancels a context.
type cancelling struct {
	strings.Builder
	cancel func()
}

func (c *cancelling) Write(b []byte) (int, error) {
	c.cancel()
	return c.Builder.Write(b)
}
