//go:build expensive

package steps_test

import (
	"fmt"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"schism/scenarios"
	"schism/scenarios/internal/cases/experiment"
	"schism/scenarios/steps"
	"schism/sim"
)

// load is a number of writes, each with a value that repeats a letter.
type load struct {
	writes, length int
	letter         string
}

func (l load) value() string { return strings.Repeat(l.letter, l.length) }

// A source makes the case of a load on the register with its bug. It returns an error if the load is refused.
type source func(t *testing.T, l load) (*scenarios.Case, error)

func fromScript(_ *testing.T, l load) (c *scenarios.Case, err error) {
	var script strings.Builder
	for i := range l.writes {
		fmt.Fprintf(&script, "%dms call put k0 %q\n", 1000+20*i, strconv.Itoa(i)+l.value())
	}
	if _, err := experiment.Parse(script.String(), nil); err != nil {
		return nil, err
	}
	return scenarios.CaseOf(registerOf(true, new(int)).WithFaults(script.String()), 1)
}

func fromSteps(t *testing.T, l load) (*scenarios.Case, error) {
	dir := t.TempDir()
	s := registerOf(true, new(int))
	r := record(t, s, func(_ testing.TB, c *steps.Cluster) {
		for i := range l.writes {
			c.Put("k0", strconv.Itoa(i)+l.value())
		}
		c.Fault("crash n1")
		c.Fault("restart n1")
		c.Get("k0")
	}, scenarios.WithArtifacts(dir), scenarios.WithShrinking(0))

	if strings.Contains(r.log, "no case can hold") || strings.Contains(r.log, "the step has") {
		return nil, fmt.Errorf("%.1000s", r.log)
	}
	files, _ := filepath.Glob(filepath.Join(dir, "*.txtar"))
	if len(files) == 0 {
		t.Fatalf("neither a case nor a refusal:\n%.2000s", r.log)
	}
	c, err := scenarios.Table{s}.ReadCase(files[0])
	if err != nil {
		t.Fatal(err)
	}
	return c, nil
}

// fromWorkload gives the writes to the scenario's own workload, which nothing bounds.
func fromWorkload(_ *testing.T, l load) (*scenarios.Case, error) {
	c := scenarios.DrawCase(registerOf(true, new(int)), 1, sim.NewSeeded(1))
	c.Workload = scenarios.Workload{slices.Repeat([]string{"0s put k0 " + l.value()}, l.writes)}
	return c, c.Settle()
}

// reopens reports whether a load is accepted, and fails the test if its case then cannot be read and run.
func reopens(t *testing.T, from source, l load) bool {
	t.Helper()
	c, err := from(t, l)
	if err != nil {
		if !strings.Contains(err.Error(), "more than") && !strings.Contains(err.Error(), "can hold") {
			t.Errorf("the refusal names no limit: %.1000v", err)
		}
		return false
	}

	read, err := scenarios.Table{registerOf(true, new(int))}.ParseCase(c.Text())
	if err != nil {
		t.Fatalf("%d writes of %d times %q: %.1000v", l.writes, l.length, l.letter, err)
	}
	if r, err := read.Run(scenarios.Options{}); err != nil || r.Digest != c.Digest {
		t.Errorf("%d writes of %d times %q: the run does not repeat: %.1000v", l.writes, l.length, l.letter, err)
	}
	return true
}

// mostStepBytes bounds the loads of the tests in steps. The page of a failure takes seconds for each megabyte, so only
// the nightly tests raise it.
var mostStepBytes = 1 << 20

func TestCaseOfAnySizeIsRefusedOrCanBeRead(t *testing.T) {
	const nearStep = experiment.MaxStepBytes - len(`call put k0 0`)
	for _, tt := range []struct {
		name       string
		from       source
		load       load
		isAccepted bool
	}{
		{"a script of 4 MiB", fromScript, load{64, 65536, "v"}, true},
		{"a script beyond the limit", fromScript, load{experiment.MaxBytes>>16 + 1, 65536, "v"}, false},
		{"a line beyond the limit", fromScript, load{1, experiment.MaxLineBytes, "v"}, false},
		{"steps of 4.8 MB", fromSteps, load{80, 60_000, "v"}, true},
		{"the longest step", fromSteps, load{1, nearStep, "v"}, true},
		{"a step beyond the limit", fromSteps, load{1, nearStep + 1, "v"}, false},
		{"steps beyond the limit", fromSteps, load{experiment.MaxBytes/60_000 + 1, 60_000, "v"}, false},
		{"a workload beyond the limit", fromWorkload, load{40, 1 << 20, "v"}, false},
	} {
		t.Run(tt.name, func(t *testing.T) {
			if strings.HasPrefix(tt.name, "steps") && tt.load.writes*tt.load.length > mostStepBytes {
				t.Skip("only with the tag nightly")
			}
			if got := reopens(t, tt.from, tt.load); got != tt.isAccepted {
				t.Errorf("accepted: %t, want %t", got, tt.isAccepted)
			}
		})
	}

	// The printed form of a letter has up to six bytes, so the lengths cross each bound on a line.
	loads := rapid.Custom(func(t *rapid.T) load {
		bound := rapid.SampledFrom([]int{experiment.MaxStepBytes, experiment.MaxLineBytes}).Draw(t, "bound")
		return load{
			writes: rapid.IntRange(1, 3).Draw(t, "writes"),
			length: bound/rapid.IntRange(1, 6).Draw(t, "width") - rapid.IntRange(0, 40).Draw(t, "margin"),
			letter: rapid.SampledFrom([]string{"v", "é", "\x01", "\u200b"}).Draw(t, "letter"),
		}
	})
	for i := range 12 {
		reopens(t, fromScript, loads.Example(i))
		reopens(t, fromSteps, loads.Example(i))
	}
}
