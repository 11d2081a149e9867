package rapidtest_test

import (
	"errors"
	"flag"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime/debug"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"schism/scenarios"
	"schism/scenarios/internal/hunt/rapidcheck"
	"schism/scenarios/rapidtest"
	"schism/scenarios/tool"
)

// TestMain fixes rapid's seed unless one is given: the suite must make the same runs each time.
func TestMain(m *testing.M) {
	flag.Parse()
	if flag.Lookup("rapid.seed").Value.String() == "0" {
		flag.Set("rapid.seed", "1")
	}
	debug.SetGCPercent(tool.HuntGCPercent)
	os.Exit(m.Run())
}

func TestSwarmsAreSurvived(t *testing.T) {
	checkFewCases(t)
	testSwarms(t)
}

func testSwarms(t *testing.T) {
	for _, name := range []string{"raft/kv/swarm", "zab/zk/swarm"} {
		t.Run(name, func(t *testing.T) { rapidtest.Check(t, scenarios.Must(name)) })
	}
}

func FuzzSwarm(f *testing.F) { rapidtest.Fuzz(f, scenarios.Must("raft/kv/swarm")) }

// failing skips a test that must fail, unless a parent test has started it. It returns a scenario that fails in each
// run with a fault.
func failing(t testing.TB) *scenarios.Scenario {
	if os.Getenv("RAPIDTEST_CHILD") == "" {
		t.Skip("TestFailuresAreShrunkAndReplay runs this")
	}
	return scenarios.Must("raft/kv/split-2-3").WithProperty("no-fault", func(r *scenarios.Report) error {
		if r.Schedule.Takes() != 0 {
			return errors.New("there is a fault")
		}
		return nil
	})
}

var quickly = scenarios.WithShrinking(60)

func TestChildCheck(t *testing.T) { rapidtest.Check(t, failing(t), quickly) }
func FuzzChild(f *testing.F)      { rapidtest.Fuzz(f, failing(f), quickly) }
func TestChildCases(t *testing.T) {
	s := failing(t)
	rapidtest.CheckCases(t, s, partitions(s), quickly)
}

func TestChildOtherScenario(t *testing.T) {
	rapidtest.CheckCases(t, failing(t), rapid.Just(rapidtest.Case(scenarios.Must("raft/kv/calm")).Example(1)))
}

func TestChildFailsFirst(t *testing.T) {
	failing(t)
	t.Run("row", func(t *testing.T) { t.Error("an unrelated failure") })
	rapidtest.Check(t, scenarios.Must("raft/kv/calm").WithServers(3))
}

func TestChildBrokenGenerator(t *testing.T) {
	s := failing(t)
	rapidtest.CheckCases(t, s, rapid.Custom(func(*rapid.T) *scenarios.Case { panic("there is no case") }))
}

// deadWipe returns a scenario with a line that never has an effect.
func deadWipe(t *testing.T) *scenarios.Scenario {
	failing(t)
	return scenarios.Must("raft/kv/calm").WithServers(3).WithFaults("1s crash n1; 2s wipe n2")
}

func TestChildDeadLine(t *testing.T) { rapidtest.Check(t, deadWipe(t)) }
func TestChildDeadLineInCases(t *testing.T) {
	s := deadWipe(t)
	rapidtest.CheckCases(t, s, rapidtest.Case(s))
}

// TestChildNearItsTimeout has a clock by which each run takes 20 minutes.
func TestChildNearItsTimeout(t *testing.T) {
	failing(t)
	now := time.Now().Add(-20 * time.Minute)
	rapidcheck.Clock = func() time.Time {
		now = now.Add(20 * time.Minute)
		return now
	}
	rapidtest.Check(t, scenarios.Must("raft/kv/calm"))
}

// child runs a test of this binary in dir. Arguments with "SCHISM_" before them are variables.
func child(t *testing.T, dir, test string, args ...string) (out string, passed bool) {
	binary, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	c := exec.Command(binary, "-test.run=^"+test+"$")
	c.Dir = dir
	c.Env = []string{"RAPIDTEST_CHILD=1", "SCHISM_ARTIFACTS=" + dir}
	for _, arg := range args {
		if strings.HasPrefix(arg, "SCHISM_") {
			c.Env = append(c.Env, arg)
		} else {
			c.Args = append(c.Args, arg)
		}
	}
	text, err := c.CombinedOutput()
	return string(text), err == nil
}

func TestFailuresAreShrunkAndReplay(t *testing.T) {
	for _, args := range [][]string{
		{"TestChildCheck"}, {"TestChildCases"}, {"TestChildCases", "SCHISM_SEEDS=5-9"}, {"FuzzChild"},
	} {
		dir := t.TempDir()
		out, passed := child(t, dir, args[0], args[1:]...)
		out = regexp.MustCompile(` -tags expensive\S*`).ReplaceAllString(out, "") // the tags of this binary
		for _, want := range []string{"VIOLATION no-fault: ", " -> 1 fault", "SCHISM_CASE=" + dir,
			"go test schism/scenarios/rapidtest -count=1 -run '^" + args[0] + "$'"} {
			if passed || !strings.Contains(out, want) || strings.Contains(out, "] draw") {
				t.Fatalf("%v: want a failure with %q and without draws:\n%s", args, want, out)
			}
		}
		if !regexp.MustCompile(`check_test.go:\d+: *\n`).MatchString(out) {
			t.Errorf("%v: want the report at the line of the test:\n%s", args, out)
		}
		ways := regexp.MustCompile(`SCHISM_\w+=\S+|-rapid\.failfile=\S+`).FindAllString(out, -1)
		if len(ways) != 1 || strings.Count(out, " go test ") != 1 || !strings.Contains(out, "replay   SCHISM_CASE=") {
			t.Fatalf("%v: want one command that repeats the failure:\n%s", args, out)
		}
		if args[0] != "FuzzChild" && !regexp.MustCompile(`replay .*\n +1 finding in 1 of .*\nFAIL`).MatchString(out) {
			t.Errorf("%v: want the verdict after the command, and nothing after that:\n%s", args, out)
		}
		if again, passed := child(t, t.TempDir(), args[0], ways[0]); passed ||
			!strings.Contains(again, "fails as saved: no-fault") {
			t.Errorf("%v with %s: want the same failure:\n%s", args, ways[0], again)
		}
		seed := regexp.MustCompile(`fails with (?:seed |-rapid.seed=)\d+`).FindString(out)
		if seed == "" {
			t.Fatalf("%v: want a seed:\n%s", args, out)
		}
		seed = strings.Replace(strings.TrimPrefix(seed, "fails with "), "seed ", "SCHISM_SEED=", 1)
		want := regexp.MustCompile(`(?s)VIOLATION .*shrunk [^(]*`).FindString(out)
		if again, passed := child(t, t.TempDir(), args[0], seed); passed || !strings.Contains(again, want) {
			t.Errorf("%v with %s: want a failure with %q:\n%s", args, seed, want, again)
		}
	}
}

func TestFailureHasOneSeedAndNamesRapidsFile(t *testing.T) {
	dir := t.TempDir()
	out, _ := child(t, dir, "TestChildCheck")
	files, _ := filepath.Glob(filepath.Join(dir, "testdata", "rapid", "*", "*.fail"))
	if len(files) != 1 || !strings.Contains(out, filepath.Base(files[0])) {
		t.Errorf("want the name of rapid's one file, %q:\n%s", files, out)
	}
	seeds := slices.Compact(regexp.MustCompile(`(?i)seed[= ]\d+`).FindAllString(out, -1))
	if len(seeds) != 1 {
		t.Fatalf("want one seed, got %q:\n%s", seeds, out)
	}
	if again, _ := child(t, dir, "TestChildCheck", "-rapid.seed=99"); !strings.Contains(again, seeds[0]) {
		t.Errorf("want %s again, from rapid's file:\n%s", seeds[0], again)
	}
}

func TestFlagsAndVariablesAreObeyed(t *testing.T) {
	const deadLine = `has no verdict: "2s wipe n2" has had no effect in 20 tries`
	for _, test := range []struct {
		name, arg, want string
		passes          bool
	}{
		{"TestSwarmsAreSurvived", "-rapid.checks=3", "passed 3 tests", true},
		{"TestSwarmsAreSurvived", "SCHISM_TIME=1ns", "has ended the search after 1 run", true},
		{"TestSwarmsAreSurvived", "-rapid.checks=0", "SKIP: TestSwarmsAreSurvived/raft", true},
		{"TestChildNearItsTimeout", "-test.timeout=1h", "has ended the search after 1 run", true},
		{"TestSwarmsAreSurvived", "SCHISM_RUNS=many", "want a number from 1", false},
		{"TestSwarmsAreSurvived", "SCHISM_CASE=../testdata/cases/zab-zk-swarm-7.txtar",
			"SKIP: TestSwarmsAreSurvived/raft", true},
		{"FuzzSwarm", "SCHISM_RUNS=12", "FuzzSwarm/seed#11", true},
		{"TestChildFailsFirst", "-rapid.checks=3", "passed 3 tests", false},
		{"TestChildBrokenGenerator", "-rapid.nofailfile", "panic after 0 tests: there is no case", false},
		{"TestChildDeadLine", "SCHISM_RUNS=20", deadLine, false},
		{"TestChildDeadLine", "-rapid.checks=20", deadLine, false},
		{"TestChildDeadLineInCases", "-rapid.checks=20", deadLine, false},
		{"TestChildOtherScenario", "-rapid.nofailfile", "must draw cases of the test's scenario", false},
	} {
		if out, passed := child(t, ".", test.name, "-test.v", test.arg); passed != test.passes ||
			!strings.Contains(out, test.want) {
			t.Errorf("%s with %s: passed %v, want %q:\n%s", test.name, test.arg, passed, test.want, out)
		}
	}
}

// checkFewCases lowers rapid's default number of cases until the end of t, which must not be parallel.
func checkFewCases(t *testing.T) {
	checks := flag.Lookup("rapid.checks")
	if checks.Value.String() == checks.DefValue {
		checks.Value.Set("15")
		t.Cleanup(func() { checks.Value.Set(checks.DefValue) })
	}
}
