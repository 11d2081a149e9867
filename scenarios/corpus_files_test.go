package scenarios_test

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"schism/checker"
	"schism/nemesis"
	"schism/scenarios"
	"schism/sim"
)

var builtIn = scenarios.Table(scenarios.All)

func calmCase() *scenarios.Case {
	return scenarios.DrawCase(builtIn.Must("raft/kv/calm"), 1, sim.NewSeeded(1))
}

func TestCaseSpellsMicrosecondsInASCII(t *testing.T) {
	c := calmCase()
	c.Workload = scenarios.Workload{{"5µs put k 7µs"}}
	var err error
	if c.Schedule, err = nemesis.ParseSchedule("20µs pause n1 for 30µs\n40µs call put k 8µs"); err != nil {
		t.Fatal(err)
	}

	text := c.Text()
	if got := bytes.Count(text, []byte("µ")); got != 2 {
		t.Errorf("want µ only in the two values:\n%s", text)
	}
	again, err := builtIn.ParseCase(text)
	if err != nil {
		t.Fatal(err)
	}
	if again.Workload.String() != c.Workload.String() || again.Schedule.String() != c.Schedule.String() {
		t.Errorf("the inputs have changed to\n%s", again.Text())
	}

	older := bytes.Replace(text, []byte("sync 100us"), []byte("sync 100µs"), 1)
	if again, err := builtIn.ParseCase(older); err != nil || again.Disk != c.Disk {
		t.Errorf("µs is not read: %v", err)
	}
	_, err = builtIn.ParseCase(bytes.ReplaceAll(older, []byte("µ"), []byte("\xb5")))
	if err == nil || !strings.Contains(err.Error(), "not UTF-8") {
		t.Errorf("got %v, want the encoding as the cause", err)
	}
}

func TestStaleCaseNamesItsEncoding(t *testing.T) {
	c := calmCase()
	c.Workload = scenarios.Workload{{`1s put k "café"`}}
	if err := c.Settle(); err != nil {
		t.Fatal(err)
	}

	saved, err := builtIn.ParseCase(bytes.ReplaceAll(c.Text(), []byte("é"), []byte("\xe9")))
	if err != nil {
		t.Fatal(err)
	}
	r, err := saved.Run(scenarios.Options{})
	if err != nil {
		t.Fatal(err)
	}
	if drift := saved.Drift(r); len(drift) == 0 || !strings.Contains(drift[0], "not UTF-8") {
		t.Errorf("got %q, want the encoding first", drift)
	}
}

func TestOlderCaseOfAFailedAssertionHasNoVerdict(t *testing.T) {
	c := calmCase()
	c.Story = "notice   the case has the steps, but not the assertions, so only the test guards against this failure\n"
	older, err := builtIn.ParseCase(c.Text())
	if err != nil {
		t.Fatal(err)
	}
	if r, err := older.Run(scenarios.Options{}); err != nil || r.Verdict != checker.Unknown {
		t.Errorf("the run has a verdict, or the error %v", err)
	}
}

func TestEndlessCaseIsRefused(t *testing.T) {
	if _, err := os.Stat("/dev/zero"); err != nil {
		t.Skip(err)
	}
	if _, err := builtIn.ReadCase("/dev/zero"); err == nil || !strings.Contains(err.Error(), "more than") {
		t.Errorf("got %v, want an error about the size", err)
	}
}

// The go command caches no result if the log of the opened files is empty; see TestBuildPreventsACachedResult.
func TestCaseOutsideTheModulePreventsACachedResult(t *testing.T) {
	const variable = "READS_CASES_IN"
	if path := os.Getenv(variable); path != "" {
		_, _ = scenarios.CaseFiles(path) // a missing folder may get a case later
		return
	}

	self, err := os.Executable()
	if err != nil {
		t.Skip(err)
	}
	for _, tt := range []struct {
		path     string
		isCached bool
	}{{"testdata/absent", true}, {t.TempDir(), false}} {
		log := filepath.Join(t.TempDir(), "log")
		child := exec.Command(self, "-test.run=^"+t.Name()+"$", "-test.testlogfile="+log)
		child.Env = append(child.Environ(), variable+"="+tt.path)
		if out, err := child.CombinedOutput(); err != nil {
			t.Fatalf("%v\n%s", err, out)
		}
		if text, _ := os.ReadFile(log); bytes.HasSuffix(text, []byte("\n")) != tt.isCached {
			t.Errorf("%s: the log has %d bytes, want cached: %v", tt.path, len(text), tt.isCached)
		}
	}
}
