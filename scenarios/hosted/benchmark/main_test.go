//go:build linux

package main

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"schism/cmd/schism/command"
)

// projectVariable holds the name of a target, a space, and a directory with a copy of its subject.
const projectVariable = "SCHISM_BENCHMARK_PROJECT"

// TestMain lets the test binary serve as a worker, or as the command schism for a project.
func TestMain(m *testing.M) {
	if os.Getenv(jobVariable) != "" {
		main()
		return
	}
	if name, dir, isSet := strings.Cut(os.Getenv(projectVariable), " "); isSet {
		fmt.Fprintln(os.Stderr, serveProject(name, dir))
		os.Exit(2)
	}
	m.Run()
}

// serveProject performs the subcommand in the arguments of the process. It returns only if the build fails.
func serveProject(name, dir string) error {
	planted, err := findTarget(name)
	if err != nil {
		return err
	}
	table, err := planted.tableIn(dir, initAlone)
	if err == nil {
		command.Main(table...)
	}
	return err
}

func caseFile(t target) string { return "testdata/cases/" + t.String() + ".txtar" }

func TestCasesAndMistakesCorrespond(t *testing.T) {
	var want []string
	for _, planted := range slices.DeleteFunc(allTargets(), target.isControl) {
		want = append(want, caseFile(planted))
	}
	slices.Sort(want)
	if got, _ := filepath.Glob("testdata/cases/*/*"); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestArgumentsSelectTargetsOrAreRefused(t *testing.T) {
	for args, want := range map[string]string{
		"slow-raft":              "[slow-raft/healthy slow-raft/length-outranks-term]",
		"*/short-* */*-batch":    "[raft/short-batch counter/short-read]",
		"kv figure-9":            `no mistake matches "figure-9"; -list prints all`,
		"[":                      `no mistake matches "["; -list prints all`,
		"-ranges 0":              "-cpu, -ranges and -first must be positive",
		"-setups init,patterns,": `-setups: want one of init, patterns, learned, rules, not ""`,
	} {
		o, err := parseOptions(strings.Fields(args))
		got := fmt.Sprint(o.targets)
		if err != nil {
			got = err.Error()
		}
		if got != want {
			t.Errorf("%s: got %s, want %s", args, got, want)
		}
	}
}

func TestEditNeedsExactlyOneAnchor(t *testing.T) {
	for text, want := range map[string]string{
		"if a < b {":     `if a < b || planted("m") {`,
		"if a > b {":     `m: f.go has "a < b" 0 times, want once`,
		"a < b && a < b": `m: f.go has "a < b" 2 times, want once`,
	} {
		files := sources{"f.go": text}
		err := files.apply("m", []edit{{"f.go", "a < b", "ANCHOR || PLANTED"}})
		got := files["f.go"]
		if err != nil {
			got = err.Error()
		}
		if got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestTableChargesMissesAndListsAlarmsOnce(t *testing.T) {
	found := outcome{Find: "a run", Runs: 3, CPU: 2 * time.Second}
	missed := outcome{Runs: 20, CPU: 9 * time.Second}
	alarmed := outcome{Runs: 20, CPU: 9 * time.Second, Alarms: []string{"init/dense seed 2: agreement"}}
	r := results{
		limit:   10 * time.Second,
		columns: []column{{initAlone, worker{commit: "main"}}, {initAlone, worker{commit: workingTree}}},
		rows: []row{
			{exampleKV.control(), [][]outcome{{missed, missed}, {missed, alarmed}}},
			{target{exampleKV, mistake{name: "m"}}, [][]outcome{{found, found}, {found, alarmed}}},
		},
	}
	const want = `CPU seconds to the first find in each range of seeds; - is no find within 10s

mistake                        init at main          init
kv/healthy                     0 alarms in 40 runs   1 alarm in 40 runs
kv/m                            2.0  2.0              2.0    -
hunts with a find              2 of 2                1 of 2
CPU seconds, misses included   4                     12

These runs fail without a mistake:
  kv/healthy, init: init/dense seed 2: agreement
`
	var got strings.Builder
	if err := r.write(&got); err != nil || got.String() != want {
		t.Errorf("error %v, and\n%s", err, &got)
	}
}
