package gotest

import (
	"fmt"
	"io"
	"strings"
	"testing"
	"time"

	"schism/scenarios/harness"
	"schism/scenarios/tool/gotool"
)

// command returns a command whose printed commands have no quotes.
func command(stdout io.Writer) Command {
	return Command{Stdout: stdout, Stderr: io.Discard, ParseShard: harness.ParseShard,
		Format: func(args ...string) string { return strings.Join(args, " ") },
		Quote:  func(word string) string { return word }}
}

func TestFlagsAreReadAsByGoTest(t *testing.T) {
	for args, want := range map[string]string{
		"":                                 "[] [] 1-20 []",
		"./a -v ./b --count=1":             "[./a ./b] [] 1-20 []",
		"-count 50 -test.short ./...":      "[./...] [] 1-50 [-short]",
		"-seed 0 -race=false -delay=5ms":   "[] [] 0 [-race=false -delay 5ms]",
		"-time 1s -coverprofile c.out":     "[] [] 1-1073741824 [-cover]",
		". -size 3 -seeds 4-8 -rapid.v":    "[.] [-size 3 -rapid.v] 4-8 []",
		"-tags true . -args -seed 3 -list": "[.] [-seed 3 -list] 1-20 [-tags true]",
		"-run":                             "-run needs a value",
		"-run a/(":                         `invalid value "a/(" for -run: error parsing regexp`,
		"-env A":                           `invalid value "A" for -env: want NAME=VALUE`,
		"-delay 5":                         `invalid value "5" for -delay: want a duration with a unit`,
		"-count many":                      `invalid value "many" for -count: want a whole number`,
		"-p -1":                            "numbers and durations must not be negative",
		"-pointtime 1s":                    "-pointtime must be at most 1ms",
		"-pointtime 1us -childpkg a=./b":   "[] [] 1-20 [-pointtime 1us -childpkg a=./b]",
		"-childpkg ./b":                    `invalid value "./b" for -childpkg: want NAME=PACKAGE`,
		"-cputime 0":                       "-cputime must be positive",
		"-race=1 -short":                   "[] [] 1-20 [-race=1 -short]",
		"-trimpath ./...":                  "[./...] [] 1-20 []",
		"-modcacherw ./p -buildvcs=false":  "[./p] [] 1-20 []",
		"-covermode=atomic":                "[] [] 1-20 [-cover]",
		"-buildmode=pie":                   "-buildmode is not supported",
		". -args -v -test.count 3 test.v":  "[.] [-v test.v] 1-3 []",
		". -args -test.run=a/(":            `invalid value "a/(" for -run`,
		"-leaks some":                      `invalid value "some" for -leaks: want likely, all or none`,
		"-date 15.1.2027":                  `invalid value "15.1.2027" for -date: want a date`,
		"-date 2300-01-01":                 `invalid value "2300-01-01" for -date: want a date from 1970 to 2200`,
		"-list (":                          `invalid value "(" for -list`,
		"-leaks all -together -ldflags=-s -mod vendor": "[] [] 1-20 [-leaks all -together -ldflags -s -mod vendor]",
		"-bench .": "-bench is not supported",
	} {
		o, err := command(nil).parseFlags(strings.Fields(args))
		got := fmt.Sprint(err)
		if err == nil {
			got = fmt.Sprint(o.patterns, o.own, o.seeds, o.repeated)
		}
		if !strings.HasPrefix(got, want) {
			t.Errorf("%s: got %s, want %s", args, got, want)
		}
	}
}

func TestFewSeedsGetAWarningUnlessTheyWereAskedFor(t *testing.T) {
	for args, want := range map[string]string{
		"": "", "-seeds 100": "write -seeds 1-100",
		"-seed 100": "", "-seeds 1": "", "-seeds 1-20": "", "-count 20": "", "-time 1s": "",
	} {
		o, err := command(nil).parseFlags(strings.Fields(args))
		if err != nil || !strings.Contains(o.fewSeeds, want) || want == "" && o.fewSeeds != "" {
			t.Errorf("%s: got %q, %v, want %q", args, o.fewSeeds, err, want)
		}
	}
}

func TestPackageAfterUnknownFlagGetsAWarning(t *testing.T) {
	for args, want := range map[string]string{
		"-runs 5 ./...": "-runs is no flag of schism test, so it and ./... go", "--update=1 -v a/...": "-update is no",
		"./... -runs 5": "", ". -golden ./testdata": "", "-size 3": "", "-args -golden ./testdata": "",
	} {
		o, err := command(nil).parseFlags(strings.Fields(args))
		if err != nil {
			t.Fatal(err)
		}
		if got := o.misplacedPackage(); !strings.HasPrefix(got, want) || want == "" && got != "" {
			t.Errorf("%s: got %q, want %q", args, got, want)
		}
	}
}

func TestGoFlagsThatSelectTestsAreInherited(t *testing.T) {
	goFlags := gotool.ParseFlags("-mod=vendor -tags=a,b --race -count=5 '-ldflags=-X a=b' -skip=A")
	got := fmt.Sprintf("%q", inherited(goFlags))
	if got != `["-tags=a,b" "--race" "-ldflags=-X a=b" "-skip=A"]` {
		t.Error(got)
	}
}

func TestPatternIsRestrictedToOneTest(t *testing.T) {
	for text, want := range map[string]string{
		"A":                 "^TestA$ true",
		"B":                 " false",
		"B/x|A":             "^TestA$ true",
		"(A|B)/x/y|C|A/z":   "^TestA$/x/y|^TestA$/z false",
		"[/|A]$/(x|y)":      "^TestA$/(x|y) false",
		`A\|B`:              " false",
		"/x":                "^TestA$/x false",
		"[(]?A/x|[)]?B/y|C": "^TestA$/x false",
	} {
		var p pattern
		err := p.set(text)
		if text, whole := p.restrict("TestA"); err != nil || fmt.Sprint(text, " ", whole) != want {
			t.Errorf("%v: got %q, %v, %v, want %s", p, text, whole, err, want)
		}
	}
}

func TestSkippedSubtestsAreNamedExactly(t *testing.T) {
	const want = `^TestA$/^b$|^TestA$/^b$/^\(c\|d\)$|^TestA$/x`
	got := skipping([]string{"TestA/b/(c|d)", "TestA/b"}, "^TestA$/x")
	var p pattern
	err := p.set(got)
	if again, _ := p.restrict("TestA"); got != want || again != want || err != nil {
		t.Errorf("got %s, and in a replay %s, %v", got, again, err)
	}
}

func TestDefaultSeedsDrawEachSetting(t *testing.T) {
	seen := map[string]bool{}
	for seed := range uint64(20) {
		_, s := draw(seed+1, longestDelay)
		for _, setting := range []string{fmt.Sprint("policy ", s.Policy), fmt.Sprint("yield ", s.Yield),
			fmt.Sprint("delay ", s.LongestDelay())} {
			seen[setting] = true
		}
		for _, limit := range []time.Duration{0, time.Millisecond} {
			if _, s := draw(seed+1, limit); s.LongestDelay() > limit || limit == 0 && s.Stalls != nil {
				t.Errorf("seed %d has %+v under -delay %v", seed+1, s, limit)
			}
		}
	}
	if len(seen) != 3+3+5 {
		t.Errorf("got only %v", seen)
	}
}

func TestVariablesOfGoTestGetAWarning(t *testing.T) {
	set := map[string]string{"SCHISM_SEED": "6", "SCHISM_CACHE": "/cache"}
	got := ignoredVariables(func(name string) string { return set[name] })
	if want := "[SCHISM_SEED has no effect on schism test; use -seed]"; fmt.Sprint(got) != want {
		t.Errorf("got %v, want %s", got, want)
	}
}
