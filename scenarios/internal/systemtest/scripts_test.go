//go:build expensive

// Package systemtest has tests of the whole system, which use it as a program of a user would.
package systemtest

import (
	"flag"
	"fmt"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"schism/checker"
	"schism/nemesis"
	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/sim"
)

// usualScripts is a sample that has each kind of experiment.
const usualScripts = 60

var (
	firstScript = flag.Int("schism.first", 1, "the number of the first experiment of TestScripts")
	scriptRuns  = flag.Int("schism.runs", usualScripts, "the number of experiments of TestScripts")
)

// TestScripts checks a fixed sample of experiments.
//
// No script may pass a write that lacked a quorum or was lost, or a split-brain after edited member lists, and none may
// blame correct servers. The test decides that from the disks and the final state. -schism.runs sets the number of
// scripts.
func TestScripts(t *testing.T) {
	var seen coverage
	for n := *firstScript; n < *firstScript+*scriptRuns; n++ {
		x := experiments.Example(n)
		if err := x.check(&seen); err != nil {
			t.Errorf("experiment %d: %#v\n%v", n, x, err)
		}
	}

	t.Logf("%+v", seen)
	rarest := min(seen.Harmful, seen.Correct, seen.Changed, seen.Recovered, seen.Edited, seen.Split)
	if *scriptRuns >= usualScripts && rarest == 0 {
		t.Error("the sample lacks a kind of experiment")
	}
}

// FuzzScripts checks further experiments, and shrinks one that fails.
func FuzzScripts(f *testing.F) {
	f.Fuzz(rapid.MakeFuzz(func(t *rapid.T) {
		if err := experiments.Draw(t, "experiment").check(new(coverage)); err != nil {
			t.Fatal(err)
		}
	}))
}

// coverage counts the experiments to which each part of the property has applied.
type coverage struct {
	// Harmful ones have acknowledged a write without a quorum, or lost one. Correct ones have correct servers and
	// tolerated faults, and Changed ones also a change of the membership.
	Harmful, Correct, Changed int
	// Recovered ones are correct, and have a forced restart.
	Recovered int
	// Edited ones have correct servers with arbitrary lists. In Split ones, two sides have acknowledged writes.
	Edited, Split int
}

// check returns an error if a verdict of the experiment is wrong.
func (x experiment) check(seen *coverage) error {
	w := newWitness(x)
	o := x.options()
	o.Watch = w
	o.Story = x.hasEdits || x.hasRivals // only a story has the line split-brain
	r := x.scenario.WithFaults(x.script()).Run(x.seed, o)

	if harm := w.harm(x, r); harm != "" {
		seen.Harmful++
		if r.Verdict == checker.Valid && !admitsUnreadKeys(r) {
			return fmt.Errorf("false pass: %s", harm)
		}
	}
	isCorrect := !x.isBroken && x.isTolerated(r)
	if isCorrect && !x.hasEdits && (x.forced == nil || !x.hasRivals && w.isSurvivorComplete) {
		seen.Correct++
		seen.Recovered += min(1, len(x.forced))
		seen.Changed += min(1, x.count("member-", "reconfig"))
		mayBeUnfinished := r.Verdict == checker.Unknown && x.count(minute) > 0
		if r.Verdict != checker.Valid && !mayBeUnfinished {
			return fmt.Errorf("false alarm: %v %s", r.Violations, r.Reasons())
		}
	}
	if r.ID() == "forced-split-brain" && !x.hasRivals && !x.hasEdits {
		return fmt.Errorf("a split-brain without a second side: %v", r.Violations)
	}
	if isCorrect && (x.hasEdits || x.forced != nil) {
		seen.Edited += int(sim.Bit(x.hasEdits))
		seen.Split += min(1, len(w.split))
		if err := w.checkLists(r); err != nil {
			return err
		}
	}
	return x.checkAsSteps()
}

// checkLists returns an error if the result for correct servers with forced lists contradicts the facts.
func (w *witness) checkLists(r *scenarios.Report) error {
	if w.split != "" && (r.Verdict != checker.Invalid || !strings.HasPrefix(r.SplitBrain, "invalid")) {
		return fmt.Errorf("missed split-brain: %s, but the result is %s with %q", w.split, r.ID(), r.SplitBrain)
	}

	isNamed := func(v *sim.Violation) bool { return strings.HasPrefix(v.ID, "forced-") }
	if fork := w.fork(r.History); fork != "" && !slices.ContainsFunc(r.Violations, isNamed) {
		return fmt.Errorf("missed harm: %s, but the result is %s", fork, r.ID())
	}

	for _, v := range r.Violations {
		values := scriptValue.FindAllString(v.Detail, -1)
		namesAll := len(values) == 1+strings.Count(v.Detail, "has both") // a delete has no value
		switch {
		case strings.HasPrefix(v.ID, "liveness-"):
			return fmt.Errorf("false alarm after a forced list: %v", v)
		case v.ID == "forced-lost-write" && namesAll && w.isServed(values...):
			return fmt.Errorf("false loss: %v", v)
		}
	}
	return nil
}

// admitsUnreadKeys reports whether a run says that it has not read the written keys.
func admitsUnreadKeys(r *scenarios.Report) bool {
	return slices.ContainsFunc(r.Notices, func(text string) bool { return strings.Contains(text, "not read") })
}

// isTolerated reports whether the system claims to survive the script. Nothing survives the loss of its disks, and
// leases need clocks that run.
func (x experiment) isTolerated(r *scenarios.Report) bool {
	isWarning := func(text string) bool {
		return strings.Contains(text, "a violation need not be a bug") && !strings.Contains(text, `tolerate "restart`)
	}
	return x.count("wipe") == 0 && !slices.ContainsFunc(r.Notices, isWarning)
}

// checkAsSteps takes the lines as steps. The script that they leave must have the same run, and so must its case.
func (x experiment) checkAsSteps() error {
	var steps []stepLine
	for _, l := range x.lines {
		steps = append(steps, stepLine(l))
	}
	if c, r, err := judgeSteps(x.scenario, x.seed, true, steps); err == nil && hasShortWait(c) {
		if err := compareWithCase(c, r); err != nil {
			return err
		}
	}
	c, stepped, err := judgeSteps(x.scenario, x.seed, false, steps)
	if err != nil {
		return fmt.Errorf("in steps: %w", err)
	}

	var lines []string
	for _, e := range c.Schedule {
		if _, isRecovery := e.Do.(nemesis.Recover); !isRecovery {
			lines = append(lines, e.String())
		}
	}
	scripted := x.scenario.WithFaults(strings.Join(lines, "; ")).Run(x.seed, harness.Options{})

	parsed, err := scenarios.Table{x.scenario}.ParseCase(c.Text())
	if err != nil {
		return err
	}
	replayed, err := parsed.Run(harness.Options{})
	if err != nil {
		return err
	}

	describe := func(r *scenarios.Report) string { return r.ID() + " " + r.Digest.String() }
	if want := describe(stepped); describe(scripted) != want || describe(replayed) != want {
		return fmt.Errorf("the steps give %s, their script %s, and their case %s", want, describe(scripted),
			describe(replayed))
	}
	return nil
}
