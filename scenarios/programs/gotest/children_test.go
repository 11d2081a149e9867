//go:build expensive && linux

package gotest

import (
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"schism/checker"
	"schism/scenarios/programs/internal/build"
)

// childrenModule returns the files of the module whose tests start programs. It has no go.mod in the repository, since
// CI would then build and test it, and some of its programs and tests are wrong on purpose.
func childrenModule(t *testing.T) map[string]string {
	files := map[string]string{"go.mod": "module example.org/children\n\ngo 1.27\n"}
	folder := os.DirFS("testdata/children")
	must(t, fs.WalkDir(folder, ".", func(name string, e fs.DirEntry, err error) error {
		if err != nil || e.IsDir() {
			return err
		}
		text, err := fs.ReadFile(folder, name)
		files[name] = string(text)
		return err
	}))
	return files
}

// enterChildren enters a copy of that module which the tests share, so that its binaries are linked only once.
func enterChildren(t *testing.T) {
	dir, err := build.WriteModule(childrenModule(t))
	must(t, err)
	t.Chdir(dir)
	t.Setenv("GOWORK", "off")
}

func TestChildProcessesBehaveAsOnLinux(t *testing.T) {
	enterChildren(t)
	if out, err := exec.Command("go", "test", "-vet=off", "-run", "Works").CombinedOutput(); err != nil {
		t.Fatalf("on the real machine: %v\n%s", err, out)
	}
	mustMatch(t, run(t, checker.Valid, "-plain=false -seeds 1-10 -run Works"),
		`\Aok .*\t14 passed; 140 runs and \d+ repeats, .*; -v lists 2 warnings\n\z`)
}

func TestProgramsAreFoundByTheirNames(t *testing.T) {
	enterChildren(t)
	mustMatch(t, run(t, checker.Valid, "-plain=false -seeds 1-5 -run Named"), `\t5 passed;`,
		`\Awarning: a child process has crashed at main.go:\d+, although TestNamedPanic \(seed 1\) passed\n`+
			` +the child process notary \(101\) has ended with panic: out of ink\n`)
	run(t, checker.Valid, "-seed 1 -run LimitTwin -childpkg twin=./a/twin")
	mustMatch(t, run(t, checker.Invalid, "-seed 1 -run Broken -childpkg broken.exe=./broken"),
		`undefined: missing\nFAIL\t.* \[build failed\]\n\z`)
}

func TestLimitsOfChildProcessesAreNamed(t *testing.T) {
	enterChildren(t)
	const inChild = ` at named_test.go:\d+ in the child process children.test \(101\)$`
	mustMatch(t, run(t, checker.Unknown, "-seed 1 -run Limit"), `\t10 not simulated;`,
		`it starts the child process /bin/true at`, `that may be a/twin or b/twin; -childpkg twin=PACKAGE`,
		`it starts go env at`, `it starts the script notary at`, `with SysProcAttr.Credential at`,
		`kill with a signal that stops the process at`, `the folder of another process in /proc at`,
		`mmap with a file`+inChild, `with syscall.Exec`+inChild, `/dev/stdout for a pipe or a file`+inChild)
	mustMatch(t, run(t, checker.Unknown, "-seed 1 -run Computes -cputime 200ms"),
		`no verdict: it was stopped after 200ms of real CPU time(.*\n)+ +that was in the child process children.test `)
}

func TestBugsInChildProcessesAreReportedAndRepeat(t *testing.T) {
	enterChildren(t)
	const stuck = `\n +goroutine 1 \[chan send\]:\n.*\n.*\n +goroutine \d \[sync.Mutex.Lock\]:\n.*\n` +
		` +the lock is held by goroutine 1 since named_test.go:\d+\n`
	for name, want := range map[string]string{
		"Lazy":      `a number was given twice`,
		"Panic":     `the child process notary \(101\) has ended with panic: out of ink\n.*\n +main.go:\d+ main.main$`,
		"Waits":     `deadlock: all goroutines(.*\n)+ +in the child process children.test \(101\):` + stuck,
		"LockedOut": `children.test \(101\) had waited for a lock for more than 1s:` + stuck,
	} {
		t.Run(name, func(t *testing.T) {
			out := run(t, checker.Invalid, "-plain=false -seeds 1-2 -run Bug"+name)
			mustMatch(t, out, want)
			mustRepeat(t, out, "")
		})
	}
	mustMatch(t, run(t, checker.Invalid, "-seeds 1-5 -run BugLazy"),
		`plain +go test was not tried, since it would not build notary`)
}

func TestRunWithChildProcessesDoesNotDependOnTheCollector(t *testing.T) {
	enterChildren(t)
	output := func(gc string) string {
		t.Setenv("GOGC", gc)
		out := run(t, checker.Invalid, "-plain=false -v -seed 2 -run Lazy|Locks|Crashes|Listener")
		return regexp.MustCompile(`\t[\d.]+s\t`).ReplaceAllString(out, "")
	}
	if calm, busy := output("600"), output("5"); calm != busy {
		t.Errorf("got\n%s\nand\n%s", calm, busy)
	}
}

func TestCaseReachesAChildProcess(t *testing.T) {
	enterModule(t, childrenModule(t))
	const args = "-plain=false -run BugCount "
	mustMatch(t, run(t, checker.Invalid, args+"-seeds 1-40 -save"),
		`needs .* at count.go:\d+ in Counter.Add in the child process notary \(101\)$`)
	file := savedFiles("")[0]
	text, err := os.ReadFile(file)
	must(t, err)
	mustMatch(t, string(text), `^needs .* in Counter.Add at c.n.Store\(n \+ 1\)$`)

	// Variant 2 has no switches, and so can fail only by its stall in the child.
	mustMatch(t, run(t, checker.Invalid, "-plain=false -seed 2 -case "+file), `got 2, want 3`)
}

func TestRaceDetectorAndCoverageReachChildProcesses(t *testing.T) {
	enterChildren(t)
	// With -race, the build shares its standard library with the tests of the package solo.
	profile := filepath.Join(t.TempDir(), "cover.out")
	out := run(t, checker.Invalid, "-plain=false -race -seed 1 -run Race|BugCount -coverprofile "+profile)
	mustMatch(t, out, `^--- FAIL: TestRace`, `a data race at main.go:\d+$`)
	text, err := os.ReadFile(profile)
	must(t, err)
	mustMatch(t, string(text), `^example.org/children/count.go:\S+ 3 [1-9]`) // only the child calls Add
}

func TestPointTimeShortensWorkAndFailsNoTest(t *testing.T) {
	enterChildren(t)
	const args = "-seed 1 -delay 0 -v -run Pace "
	mustMatch(t, run(t, checker.Valid, args), `rounds: 1\d\d\d$`)
	mustMatch(t, run(t, checker.Unknown, args+"-pointtime 1us"), `rounds: [3-5]\d\d$`,
		`\t2 passed, 1 without a verdict;`)
}

func TestLongLogIsSavedWithTheFilesOfItsRun(t *testing.T) {
	enterChildren(t)
	out := run(t, checker.Invalid, "-plain=false -seed 1 -run LongLog")
	mustMatch(t, out, `\Aline 900\n`, `long_test.go:\d+: wrong$`)
	_, log, _ := strings.Cut(note(out, "log"), "900 earlier lines left out; all are in ")
	text, err := os.ReadFile(log)
	must(t, err)
	mustMatch(t, string(text), `wrong\nline 0\n`, `^line 999\n--- FAIL: TestLongLog`)
	page := filepath.Join(filepath.Dir(log), "files", "tmp", "timeline.html")
	if text, err := os.ReadFile(page); string(text) != "<p>" || note(out, "files") != "the run wrote "+page {
		t.Errorf("got %q, %v:\n%s", text, err, out)
	}
}
