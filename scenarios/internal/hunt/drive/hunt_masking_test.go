package drive_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/internal/hunt/drive"
	"schism/scenarios/internal/systemtest/toys"
	"schism/scenarios/tool"
	"schism/scenarios/tool/ending"
	"schism/sim"
)

// fragile is a server that panics when it restarts.
type fragile struct{}

func (fragile) Step(sim.Time, sim.Event, *sim.Effects) { panic("no restart") }

// masked returns a default scenario in which a panic after each crash hides the violation "hidden".
func masked() *scenarios.Scenario {
	s := toys.Dictated("s/a", new("hidden"))
	y := s.System
	s.System.Setup = func(*scenarios.Run) scenarios.System {
		own := y
		starts := 0
		own.Server = func(sim.NodeID, []sim.NodeID) sim.Machine {
			starts++
			if starts > 1 {
				return fragile{}
			}
			return toys.Answering{}
		}
		return own
	}
	s.Plan = scenarios.Scripted("1ms crash n1\n2ms restart n1\n3ms recover")
	s.HealAt = time.Second
	tools := harness.ToolsOf(s)
	tools.IsDefault = true
	s.Equip(tools, false)
	return s
}

// timedPlan returns the plan of a ci that shares its time. It ends after 40 seeds, so that no test depends on speed.
func timedPlan(t *testing.T, table ...*scenarios.Scenario) *drive.Plan {
	plan := drive.PlanFor(t, table...)
	plan.OwesSeeds = false
	plan.Hunt.Seeds.Last = 40
	plan.Hunt.ShareTime = true
	plan.Hunt.ExpectMutants = true
	plan.Command = func(subcommand string, args ...string) string { return subcommand + " " + strings.Join(args, " ") }
	return plan
}

func TestTimedHuntLooksBehindAFrequentBug(t *testing.T) {
	for _, isKnown := range []bool{false, true} {
		table := scenarios.Table{masked()}
		if isKnown {
			table = table.WithKnown(scenarios.KnownFinding{ID: masked().Run(1, scenarios.Options{}).ID(),
				Reason: "listed"})
		}
		plan := timedPlan(t, table...)
		text := ""
		plan.OnReport = func() { text = plan.Result.Text() }
		r := tool.Drive(t.Context(), table, plan)
		for _, want := range []string{"run s/a --seed 6 --without power-losses,crashes\n",
			"27 runs left out power losses and crashes; 13 kept all faults\n"} {
			if !strings.Contains(text, want) {
				t.Fatalf("want %q in\n%s", want, text)
			}
		}
		if strings.Contains(r.Sentence(), "crashes") || !strings.Contains(r.Text(), "\n    past it  ") {
			t.Errorf("want a way past, and no claim under crashes:\n%s", r.Text())
		}

		failures := r.Checks[0].Failures
		hidden := failures[slices.IndexFunc(failures,
			func(f *scenarios.ResultFailure) bool { return f.ID == "hidden" })]
		c, err := table.ReadCase(hidden.Case)
		if err != nil {
			t.Fatal(err)
		}
		again, err := c.Run(scenarios.Options{})
		if err != nil || again.ID() != "hidden" || c.Drift(again) != nil {
			t.Errorf("%v: the case does not repeat its run:\n%s", err, c.Text())
		}
	}
}

func TestOtherHuntsKeepAllFaults(t *testing.T) {
	own := masked()
	own.Equip(harness.ToolsOf(toys.Dictated("own", nil)), false)
	for s, owesSeeds := range map[*scenarios.Scenario]bool{masked(): true, own: false} {
		plan := timedPlan(t, s)
		plan.OwesSeeds = owesSeeds
		r := tool.Drive(t.Context(), scenarios.Table{s}, plan)
		if !strings.HasPrefix(r.Sentence(), "1 finding in 40 of 40 runs") {
			t.Error(r.Text())
		}
	}
}

func TestTimedHuntEndsEarlyOnlyIfItCanFindNothingMore(t *testing.T) {
	broken := func() *scenarios.Scenario { return toys.Dictated("s/a", new("bug")) }
	planted := broken()
	planted.Finds = []string{"bug"}
	for _, tt := range []struct {
		name       string
		table      scenarios.Table
		runs, code int
		end        ending.Reason
	}{
		{"new", scenarios.Table{broken()}, 9, 1, ending.Failure},
		{"known", scenarios.Table{broken()}.WithKnown(scenarios.KnownFinding{ID: "bug", Reason: "listed"}), 40, 0,
			ending.Complete},
		{"planted", scenarios.Table{planted, toys.Dictated("s/b", new("valid"))}, 41, 0, ending.Complete},
		{"another system", scenarios.Table{broken(), toys.Dictated("s/b", new("valid"))}, 80, 1, ending.Complete},
	} {
		t.Run(tt.name, func(t *testing.T) {
			r := tool.Drive(t.Context(), tt.table, timedPlan(t, tt.table...))
			saysSo := strings.Contains(r.Text(), "the hunt ended early")
			if r.Runs() != tt.runs || r.ExitCode() != tt.code || r.End != tt.end ||
				saysSo != (r.End == ending.Failure) {
				t.Errorf("the end is %v:\n%s", r.End, r.Text())
			}
		})
	}
}

// A replay would otherwise advise the user to leave out settings that the shrinker has never tried to reset.
func TestCaseRecordsThatItsShrinkingEndedEarly(t *testing.T) {
	var outcome string
	s := toys.Dictated("a", &outcome)
	c := toys.SavedAs(t, s, &outcome, "bug")
	c.Guard.Aborted = true
	if read, err := (scenarios.Table{s}).ParseCase(c.Text()); err != nil || !read.Guard.Aborted {
		t.Errorf("%v:\n%s", err, c.Text())
	}
}
