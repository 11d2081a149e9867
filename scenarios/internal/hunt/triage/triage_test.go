package triage_test

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"schism/checker"
	"schism/nemesis"
	"schism/scenarios/harness"
	"schism/scenarios/internal/cases/brief"
	"schism/scenarios/internal/failure/shrink"
	"schism/scenarios/internal/hunt/result"
	"schism/scenarios/internal/hunt/triage"
	"schism/scenarios/internal/plans/usual"
	"schism/sim"
)

// fake stands for the system, the shrinker and the files. The runs are real, but have no events to speak of.
type fake struct {
	*triage.Triage
	// outcome is the result of every run: "valid", or the ID of a violation, which a subkind may follow.
	outcome string
	// needs holds the faults that the searches leave, in turn. The last stands for all further searches.
	needs []result.Faults
	// bounds holds the time limit of each search, and saved counts the cases.
	bounds  []time.Duration
	saved   int
	saveErr error
	// runs counts the runs of each scenario.
	runs       map[string]int
	onDescribe func(scenario string)
}

// newFake returns the triage of ci for a result in which the given number of scenarios have the violation "bug".
func newFake(t *testing.T, scenarios int) *fake {
	f := &fake{outcome: "bug", needs: []result.Faults{0}, runs: map[string]int{}}
	f.Triage = &triage.Triage{Result: &result.Result{IsCI: true}, Keeper: f, Watcher: f, Scenario: f.scenario,
		Budget: triage.Budget{Dir: filepath.Join(t.TempDir(), "new"), Shrinks: 10, ShrinkTime: time.Hour}}
	for i := range scenarios {
		c := &result.Check{Scenario: fmt.Sprint("s", i), Runs: 1}
		c.Fail(result.Failure{Status: result.Failed, Kind: result.Kind{ID: "bug"}, Runs: 1, HasSeed: true,
			Run: result.Run{Seed: 1, Headline: "A bug", Violations: []string{"bug: in " + c.Scenario}}})
		f.Result.Checks = append(f.Result.Checks, c)
	}
	return f
}

func (f *fake) first() result.Located {
	return result.Located{Check: f.Result.Checks[0], Failure: f.Result.Checks[0].Failures[0]}
}

func (f *fake) Step(sim.Time, sim.Event, *sim.Effects) {}

func (f *fake) scenario(name string) *harness.Scenario {
	y := harness.System{Server: func(sim.NodeID, []sim.NodeID) sim.Machine { return f }, SafetyOnly: true, Cost: 100}
	y.Judge = func([]sim.Op, checker.Budget) []checker.Report {
		f.runs[name]++
		id, subkind, _ := strings.Cut(f.outcome, " ")
		r := checker.Passed(id, 1)
		if id != "valid" {
			r.Verdict = checker.Invalid
			r.Subkind = subkind
		}
		return []checker.Report{r}
	}
	known := []harness.KnownFinding{{ID: "known", Reason: "open"}}
	return usual.Hosting(harness.Scenario{Name: name, Servers: 1, Settle: time.Second, Known: known}, y)
}

func (f *fake) Describe(in *result.Failure, r *harness.Report, _ *shrink.Shrunk) {
	in.Report = r.ID()
	if f.onDescribe != nil {
		f.onDescribe(r.Scenario.Name)
	}
}

func (f *fake) Replay(file string) string { return "replay " + file }

func (f *fake) Save(_ context.Context, in *result.Failure, _ *harness.Case, r *harness.Report,
	o triage.SaveOptions) error {
	if f.saveErr != nil {
		return f.saveErr
	}
	f.saved++
	f.Describe(in, r, nil)
	in.Account = brief.Report{Headline: in.Headline, Violations: in.Violations}
	in.Case = o.Name
	in.Command = ""
	if o.Shrink != nil {
		in.Shrunk = &result.Shrunk{Needs: f.needs[min(len(f.bounds), len(f.needs)-1)], HasRestart: true}
		f.bounds = append(f.bounds, o.Shrink.Time)
	}
	return nil
}

func (f *fake) Counting(string, string) (func(int, int), func())        { return func(int, int) {}, func() {} }
func (f *fake) Shrinking(context.Context, *shrink.ShrinkOptions) func() { return func() {} }
func (f *fake) Described(func(int) string, time.Duration)               {}
func (f *fake) Changed()                                                {}

func cancelled() context.Context {
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	return ctx
}

func TestWhichFailuresAreShrunkAndSaved(t *testing.T) {
	for _, tt := range []struct {
		name            string
		change          func(*fake)
		isInterrupted   bool
		searches, saved int
		hasReport       bool
		text            string
	}{
		{name: "a violation", change: func(*fake) {}, searches: 1, saved: 1, hasReport: true},
		{name: "no searches left", change: func(f *fake) { f.Shrinks = 0 }, saved: 1, hasReport: true},
		{name: "no time", change: func(f *fake) { f.ShrinkTime = 0 }, saved: 1, hasReport: true},
		{name: "the zero budget", change: func(f *fake) { f.Budget = triage.Budget{} }, hasReport: true},
		{name: "an interrupt", change: func(*fake) {}, isInterrupted: true},
		{name: "an interrupt of ci", change: func(f *fake) { f.SavesAfterInterrupt = true }, isInterrupted: true,
			saved: 1, hasReport: true},
		{name: "a problem of many runs", change: func(f *fake) { f.first().HasSeed = false }},
		{name: "no verdict", change: func(f *fake) { f.first().Status = result.Unknown }},
		{name: "a case without a verdict", change: func(f *fake) {
			f.first().Status = result.Unknown
			f.first().Check.File = "a.txtar"
		}},
		{name: "a full disk", change: func(f *fake) { f.saveErr = errors.New("full") }, hasReport: true,
			text: "only a draft of the case was kept: full"},
		{name: "a full disk without a search", change: func(f *fake) {
			f.saveErr = errors.New("full")
			f.Shrinks = 0
		}, hasReport: true, text: "no case was kept: full"},
		{name: "a violation that does not repeat", change: func(f *fake) { f.outcome = "valid" },
			text: "the run ended with bug, and its repetition with clean"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			f := newFake(t, 1)
			tt.change(f)
			ctx := t.Context()
			if tt.isInterrupted {
				ctx = cancelled()
			}
			code := f.Result.ExitCode()
			f.Run(ctx)

			l := f.first()
			if len(f.bounds) != tt.searches || f.saved != tt.saved || (l.Report != "") != tt.hasReport ||
				!strings.Contains(l.Text, tt.text) || (l.Text == "") != (tt.text == "") || f.Result.ExitCode() != code {
				t.Errorf("%d searches and %d cases:\n%s", len(f.bounds), f.saved, f.Result.Text())
			}
		})
	}
}

func TestShrinkingEndsAfterTwoSearchesWithoutANewFinding(t *testing.T) {
	crash := result.FaultsOf(nemesis.TakesProcesses)
	for _, tt := range []struct {
		name  string
		needs []result.Faults
		want  int
	}{
		{"one bug", []result.Faults{0}, 3},
		{"a second bug in the third search", []result.Faults{0, 0, crash, 0}, 5},
		{"runs that lack the needed crash", []result.Faults{crash}, 10},
	} {
		t.Run(tt.name, func(t *testing.T) {
			f := newFake(t, 16)
			f.needs = tt.needs
			f.First(t.Context(), f.first())
			f.Run(t.Context())
			if len(f.bounds) != tt.want || f.saved != tt.want {
				t.Errorf("%d searches and %d cases, want %d", len(f.bounds), f.saved, tt.want)
			}
		})
	}
}

func TestOtherSavedRunsHaveALine(t *testing.T) {
	f := newFake(t, 2)
	f.Run(t.Context())
	if text := f.Result.Text(); !strings.Contains(text, "\n    also     bug: in s1 (needs no fault): s1-1\n") {
		t.Errorf("got\n%s", text)
	}
}

func TestOnlyANewFolderIsIgnored(t *testing.T) {
	t.Chdir(t.TempDir())
	for dir, want := range map[string]string{".": "", "a/b/": "*\n", "testdata/cases": ""} {
		triage.MakeDir(dir)
		if got, _ := os.ReadFile(filepath.Join(dir, ".gitignore")); string(got) != want {
			t.Errorf("%s: got %q, want %q", dir, got, want)
		}
	}
}

func TestTimeOfTheSearchesOfASlowSystem(t *testing.T) {
	const h = time.Hour
	for _, tt := range []struct {
		name      string
		poolsTime bool
		run       time.Duration
		want      []time.Duration
	}{
		{"a given bound", false, 7 * h, []time.Duration{10 * h, 10 * h}},
		{"too slow for a given bound", false, 13 * h, nil},
		{"fast runs", true, h / 10, []time.Duration{10 * h, 10 * h}},
		{"slow runs", true, 2 * h, []time.Duration{100 * h, 10 * h}},
		{"within the total", true, 13 * h, []time.Duration{109 * h, 10 * h}},
		{"too slow for the total", true, 30 * h, nil},
	} {
		t.Run(tt.name, func(t *testing.T) {
			f := newFake(t, 2)
			f.ShrinkTime = 10 * h
			f.PoolsTime = tt.poolsTime
			f.PretendRunTime(f.first(), tt.run)
			f.Run(t.Context())
			hasNote := strings.Contains(f.first().Text, "not shrunk: one run takes about "+tt.run.String())
			if !slices.Equal(f.bounds, tt.want) || hasNote != (tt.want == nil) || f.first().Case == "" {
				t.Errorf("the bounds are %v, want %v:\n%s", f.bounds, tt.want, f.Result.Text())
			}
		})
	}
}

func TestChangedRunMustFailAsBefore(t *testing.T) {
	lost := result.Kind{ID: "bug", Subkind: "lost"}
	for _, tt := range []struct {
		now    string
		before result.Kind
		want   bool
	}{
		{"bug lost", lost, true},
		{"valid", result.Kind{ID: harness.Clean}, false},
		{"other lost", lost, false},
		{"bug order", lost, false},
		{"bug lost", result.Kind{ID: "bug", Subkind: "lost", Place: "main.go:7"}, false},
		{"known", result.Kind{ID: "known"}, false},
	} {
		f := newFake(t, 1)
		f.outcome = tt.now
		if got := f.StillFails(t.Context())(f.first().Check, &result.Failure{Kind: tt.before}); got != tt.want {
			t.Errorf("%s after %v: got %t", tt.now, tt.before, got)
		}
	}
}

func TestChangedRunsHaveABudget(t *testing.T) {
	f := newFake(t, 1)
	l := f.first()
	if f.StillFails(cancelled())(l.Check, l.Failure) {
		t.Error("a run was made after an interrupt")
	}
	stillFails := f.StillFails(t.Context())
	for range shrink.Budget(f.scenario("a")).Runs / 5 {
		stillFails(l.Check, l.Failure)
	}
	if stillFails(l.Check, l.Failure) {
		t.Error("a run was made beyond the budget")
	}
	f.ShrinkTime = 0
	if f.StillFails(t.Context())(l.Check, l.Failure) {
		t.Error("a run was made without any time for shrinking")
	}
}

func TestRunThatDoesNotRepeatLeavesTheSearchToAnother(t *testing.T) {
	f := newFake(t, 1)
	f.first().Failure.Runs = 2
	f.first().Others = []result.Run{{Seed: 2}}
	f.outcome = "valid"
	f.First(t.Context(), f.first())

	f.outcome = "bug"
	f.Run(t.Context())
	if findings, _ := f.Result.Findings(); len(f.bounds) != 1 || findings[0].Case == "" {
		t.Errorf("%d searches:\n%s", len(f.bounds), f.Result.Text())
	}
}

func TestRunThatWasSlowInTheHuntIsNamedAndNotRepeated(t *testing.T) {
	for _, tt := range []struct {
		name, id  string
		spent     time.Duration
		isTooSlow bool
	}{
		{"a slow run", "bug", 2 * time.Hour, true},
		{"a fast run", "bug", time.Minute, false},
		{"a slow run that will be cut", "raft:one-vote", 2 * time.Hour, false},
	} {
		t.Run(tt.name, func(t *testing.T) {
			f := newFake(t, 2)
			f.outcome = tt.id
			f.needs = []result.Faults{result.FaultsOf(nemesis.TakesProcesses)}
			f.first().ID = tt.id
			second := f.Result.Checks[1].Failures[0]
			second.ID = tt.id
			f.RunTimes = map[triage.RunKey]time.Duration{{Scenario: "s1", Seed: 1}: tt.spent}
			second.Faults = f.needs[0] // the triage would try the run without them
			f.Run(t.Context())

			text := f.Result.Text()
			isNamed := strings.Contains(text, "bug: in s1 (too slow to shrink): s1 seed 1\n")
			if isNamed != tt.isTooSlow || (f.runs["s1"] == 0) != tt.isTooSlow {
				t.Errorf("%d runs:\n%s", f.runs["s1"], text)
			}
		})
	}
}

func TestEveryFindingHasACaseBeforeALongDescription(t *testing.T) {
	for _, shrinks := range []int{0, 10} {
		t.Run(fmt.Sprint(shrinks, " searches"), func(t *testing.T) {
			f := newFake(t, 3)
			f.Shrinks = shrinks
			f.RunTimes = map[triage.RunKey]time.Duration{}
			for i, spent := range []time.Duration{time.Minute, 5 * time.Second, time.Millisecond} {
				c := f.Result.Checks[i]
				c.Failures[0].Subkind = c.Scenario
				f.RunTimes[triage.RunKey{Scenario: c.Scenario, Seed: 1}] = spent
			}

			var order []string
			f.onDescribe = func(scenario string) {
				order = append(order, scenario)
				for _, c := range f.Result.Checks {
					_, err := os.Stat(c.Failures[0].Case)
					if err != nil && scenario != "s2" && !c.Failures[0].IsTriaged {
						t.Errorf("%s is described, and %s has no case", scenario, c.Scenario)
					}
				}
			}
			f.Run(t.Context())

			if got := slices.Compact(order)[:3]; !slices.Equal(got, []string{"s2", "s1", "s0"}) {
				t.Errorf("the order is %q", got)
			}
			if drafts, _ := fs.Glob(os.DirFS(f.Dir), "*.txtar"); drafts != nil {
				t.Errorf("the drafts %q are left", drafts)
			}
		})
	}
}

func TestDraftOutlastsAnInterruptAndReplays(t *testing.T) {
	f := newFake(t, 1)
	f.RunTimes = map[triage.RunKey]time.Duration{{Scenario: "s0", Seed: 1}: time.Minute}
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	f.onDescribe = func(string) { interrupt() }
	f.Run(ctx)

	text, err := os.ReadFile(strings.TrimPrefix(f.first().Command, "replay "))
	if err != nil {
		t.Fatal(err)
	}
	c, err := harness.ParseCase(text, func(name string) (*harness.Scenario, error) { return f.scenario(name), nil })
	if err != nil {
		t.Fatal(err)
	}
	if _, err := triage.Repeat(c, c.Expect, c.Digest); err != nil || c.Expect != "bug" || c.Digest == 0 {
		t.Errorf("got %v for\n%s", err, text)
	}
}
