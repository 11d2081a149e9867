//go:build expensive

// Package outside tests schism in other programs: in a module of its users, with the race detector, and in WebAssembly.
// Building them takes minutes, so the tests have the build tag expensive.
package outside

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"sync"
	"testing"

	"schism/scenarios"
)

// printDigests is the environment variable that makes TestPrintDigests print the digests of a sample. Its value holds
// the two numbers of that sample. The other tests set it in the processes that they start.
const printDigests = "SCHISM_PRINT_DIGESTS"

// sample selects the first seeds of every nth scenario.
type sample struct {
	seeds uint64
	nth   int
}

// These are the runs that are compared within this process, and with other processes. The build tag nightly adds more.
var (
	localSample = sample{seeds: 2, nth: 1}
	childSample = sample{seeds: 1, nth: 5}
)

// digestTable returns one line with the digest for each run of a sample. If again is true, all runs of a scenario
// use the same runner and its memory; else each has a new one.
func digestTable(of sample, again bool) string {
	var b strings.Builder
	for i := 0; i < len(scenarios.All); i += of.nth {
		s := scenarios.All[i]
		runner := scenarios.NewRunner(s)
		for seed := uint64(1); seed <= of.seeds; seed++ {
			if !again {
				runner = scenarios.NewRunner(s)
			}
			r := runner.Run(seed, scenarios.Options{})
			fmt.Fprintf(&b, "digest %s %d %s %d %s\n", s.Name, seed, r.Digest, r.Events, r.Verdict)
		}
	}
	return b.String()
}

// batchTable returns the table with which those of other processes are compared.
var batchTable = sync.OnceValue(func() string { return digestTable(childSample, true) })

func TestPrintDigests(t *testing.T) {
	if os.Getenv(printDigests) == "" {
		t.Skip("for other processes: " + printDigests + " is not set")
	}

	var of sample
	if _, err := fmt.Sscan(os.Getenv(printDigests), &of.seeds, &of.nth); err != nil {
		t.Fatal(err)
	}
	fmt.Print(digestTable(of, true))
}

func TestEqualDigestsAloneAndInABatch(t *testing.T) {
	t.Parallel()
	compareTables(t, digestTable(localSample, false), digestTable(localSample, true))
}

func TestEqualDigestsInOtherProcesses(t *testing.T) {
	t.Parallel()
	if runtime.GOOS == "js" {
		t.Skip("there are no processes")
	}
	want := batchTable()
	for _, procs := range []string{"1", "2"} {
		t.Run("GOMAXPROCS="+procs, func(t *testing.T) {
			compareTables(t, want, digestsOf(t, exec.Command(os.Args[0]), "GOMAXPROCS="+procs))
		})
	}
}

func TestEqualDigestsWithTheRaceDetector(t *testing.T) {
	t.Parallel()
	binary := filepath.Join(t.TempDir(), "race.test")
	// With the flags of the stage race in .ci/run, the two builds share their compiled packages.
	args := []string{"test", "-tags", "expensive", "-vet=off", "-race", "-c", "-o", binary, "-gcflags=all=-dwarf=false"}
	for _, dir := range []string{"cmd", "scenarios", "checker"} {
		args = append(args, "-gcflags=schism/"+dir+"/...=-dwarf=false -l")
	}
	if out, err := goTool(args...); err != nil {
		t.Fatalf("building with the race detector: %v\n%s", err, out)
	}
	compareTables(t, batchTable(), digestsOf(t, exec.Command(binary)))
}

func TestEqualDigestsInWebAssembly(t *testing.T) {
	t.Parallel()
	if _, err := exec.LookPath("node"); err != nil {
		t.Fatalf("this test needs Node.js: %v", err)
	}
	root, err := goTool("env", "GOROOT")
	if err != nil {
		t.Fatal(err)
	}
	binary := filepath.Join(t.TempDir(), "wasm.test")
	// With the flags of the teaching page's engine, the two builds share their compiled packages.
	build := exec.Command("go", "test", "-tags", "expensive", "-vet=off", "-trimpath", "-gcflags=all=-l",
		"-c", "-o", binary, ".")
	build.Env = append(os.Environ(), "GOOS=js", "GOARCH=wasm", "GOEXPERIMENT=nojsonv2")
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("building for js/wasm: %v\n%s", err, out)
	}
	runner := filepath.Join(strings.TrimSpace(string(root)), "lib", "wasm", "go_js_wasm_exec")
	compareTables(t, batchTable(), digestsOf(t, exec.Command(runner, binary)))
}

// goTool runs the go command and returns its output.
func goTool(args ...string) ([]byte, error) { return exec.Command("go", args...).CombinedOutput() }

// digestsOf runs cmd, a test binary of this package, and returns the table that it prints.
func digestsOf(t *testing.T, cmd *exec.Cmd, env ...string) string {
	t.Helper()
	cmd.Args = append(cmd.Args, "-test.run=^TestPrintDigests$")
	cmd.Env = append(os.Environ(), fmt.Sprintf("%s=%d %d", printDigests, childSample.seeds, childSample.nth))
	cmd.Env = append(cmd.Env, env...)
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%v: %v\n%s", cmd.Args, err, out)
	}
	var table strings.Builder
	for line := range strings.Lines(string(out)) {
		if strings.HasPrefix(line, "digest ") {
			table.WriteString(line)
		}
	}
	return table.String()
}

// compareTables reports the first line that differs.
func compareTables(t *testing.T, want, got string) {
	t.Helper()
	w, g := strings.Split(want, "\n"), strings.Split(got, "\n")
	if len(w) < 2 || len(g) != len(w) {
		t.Fatalf("%d digests, want %d", len(g)-1, len(w)-1)
	}
	for i := range w {
		if w[i] != g[i] {
			t.Fatalf("the first difference:\n  here  %s\n  there %s", w[i], g[i])
		}
	}
}
