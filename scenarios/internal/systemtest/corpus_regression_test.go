//go:build expensive

package systemtest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/sim"
)

// release is one version of a server that opens a window of 50 ms some time after its start. With the bug, it panics
// if it restarts after a crash in that window.
type release struct {
	buggy bool
	opens time.Duration
	mark  string
}

func (v release) Step(_ sim.Time, ev sim.Event, out *sim.Effects) {
	switch {
	case ev.Kind == sim.Start && v.buggy && len(ev.Disk.Files()) > 0:
		panic("the window is open")
	case ev.Kind == sim.Start:
		out.SetTimer(0, v.opens, v.opens)
	case ev.Kind == sim.Timeout && ev.Timer == 0:
		out.Mark(v.mark)
		out.Replace("open", nil)
		out.SetTimer(1, 50*time.Millisecond, 50*time.Millisecond)
	case ev.Kind == sim.Timeout:
		out.Remove("open")
	}
}

func (v release) table() scenarios.Table {
	return scenarios.Table{scenarios.Hosting(scenarios.Scenario{Name: "window", Servers: 1, HealAt: 9 * time.Second,
		Settle: time.Second, Plan: scenarios.Scripted("1020ms crash n1\n2s restart n1\n3s pause n1\n9s recover")},
		scenarios.System{Server: func(sim.NodeID, []sim.NodeID) sim.Machine { return v }, Build: v.opens.String()})}
}

var (
	broken = release{true, time.Second, "opened"}
	fixed  = release{false, time.Second, "opened"}
)

// failureAndRegression returns the text of a shrunk failure, and that text after the fix and a save.
func failureAndRegression(t *testing.T) (failure, regression []byte) {
	large := must(scenarios.CaseOf(broken.table()[0], 1))
	failure = must(scenarios.Shrink(t.Context(), large, scenarios.ShrinkOptions{})).Case.Text()
	k := scenarios.CorpusCase{Case: must(fixed.table().ParseCase(failure))}
	if r := must(k.Accept(t.Context())); r.Status != scenarios.CasePassed {
		t.Fatalf("after the fix: %s\n%s", r.Summary(), failure)
	}
	return failure, k.Case.Rewrite(failure)
}

func TestRegressionCaseKeepsTheFailure(t *testing.T) {
	failure, regression := failureAndRegression(t)
	before, after := must(fixed.table().ParseCase(failure)), must(fixed.table().ParseCase(regression))
	g := after.Guard
	if !after.Regression() || g.Violation != before.Expect || g.Story != before.Story || g.Faults != 1 ||
		!slices.Equal(g.Marks, []string{"opened"}) || after.Schedule.String() != before.Schedule.String() ||
		g.Original.Schedule.String() != broken.table()[0].Schedule(1).String() {
		t.Errorf("before:\n%s\nafter:\n%s", failure, regression)
	}
	// Saving it again is refused if the case is weakened by then.
	k := scenarios.CorpusCase{Case: must(release{false, time.Second, "renamed"}.table().ParseCase(regression))}
	_, err := k.Accept(t.Context())
	if err == nil || !strings.Contains(err.Error(), "never reaches the mark") || k.Case.Guard.Story != before.Story {
		t.Errorf("%v\n%s", err, k.Case.Text())
	}
}

func TestResultsOfRegressionCases(t *testing.T) {
	_, text := failureAndRegression(t)
	const later = 1120 * time.Millisecond
	for _, test := range []struct {
		code          release
		old, new      string
		plain, strict scenarios.CaseStatus
		says          string
	}{
		{fixed, "", "", scenarios.CasePassed, scenarios.CasePassed, "302 runs are valid"},
		{broken, "", "", scenarios.CaseRegressed, scenarios.CaseRegressed, "is back"},
		{release{false, later, "opened"}, "", "", scenarios.CasePassed, scenarios.CaseStale, `the build "1s"`},
		{release{true, later, "opened"}, "", "", scenarios.CaseRegressed, scenarios.CaseRegressed,
			"but not in the case itself; this may be another bug"},
		{release{false, time.Second, "x"}, "", "", scenarios.CaseWeakened, scenarios.CaseStale, "the mark opened"},
		{fixed, " crash n1", " after never crash n1", scenarios.CaseWeakened, scenarios.CaseStale, "never hits"},
		{broken, " crash n1", " pause n1", scenarios.CaseRegressed, scenarios.CaseRegressed,
			"may be another bug"}, // the original run fails
	} {
		edited := strings.Replace(string(text), test.old, test.new, 1)
		k := scenarios.CorpusCase{Case: must(test.code.table().ParseCase([]byte(edited)))}
		r, strict := must(k.Check(t.Context(), false)), must(k.Check(t.Context(), true))
		said := fmt.Sprint(r.Summary(), r.Doubts, r.Mismatches)
		if r.Status != test.plain || strict.Status != test.strict || !strings.Contains(said, test.says) {
			t.Errorf("%+v: %s, strictly %s: %s", test, r.Status, strict.Status, said)
		}
	}
}

func TestInterruptedRegressionCaseDoesNotPass(t *testing.T) {
	_, text := failureAndRegression(t)
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	k := scenarios.CorpusCase{Case: must(fixed.table().ParseCase(text))}
	if _, err := k.Check(ctx, false); !errors.Is(err, context.Canceled) {
		t.Errorf("the error is %v", err)
	}
}

// spy is a test that records how it ends.
type spy struct {
	*testing.T
	end      string
	cleanups []func()
}

func (s *spy) Cleanup(f func())                  { s.cleanups = append(s.cleanups, f) }
func (s *spy) Errorf(format string, args ...any) { s.end += "\nFAIL " + fmt.Sprintf(format, args...) }

func (s *spy) Fatalf(format string, args ...any) { s.stop("FAIL " + fmt.Sprintf(format, args...)) }
func (s *spy) Skipf(format string, args ...any)  { s.stop("SKIP " + fmt.Sprintf(format, args...)) }
func (s *spy) stop(end string) {
	s.end += end
	runtime.Goexit()
}

func spyOn(t *testing.T, test func(*spy)) string {
	s, done := &spy{T: t}, make(chan bool)
	go func() {
		defer close(done)
		test(s)
	}()
	<-done
	for _, cleanup := range slices.Backward(s.cleanups) {
		cleanup()
	}
	return cmp.Or(s.end, "PASS")
}

func TestCasesInTests(t *testing.T) {
	_, text := failureAndRegression(t)
	dir := t.TempDir()
	file := filepath.Join(dir, "window.txtar")
	if err := os.WriteFile(file, text, 0o644); err != nil {
		t.Fatal(err)
	}
	expect := func(want string, test func(*spy)) {
		t.Helper()
		if got := spyOn(t, test); !strings.Contains(got, want) || strings.Contains(got, "save it") {
			t.Errorf("want %q and no advice to save:\n%s", want, got)
		}
	}
	slower := release{false, 990 * time.Millisecond, "opened"}.table()
	expect("PASS", func(s *spy) { slower.Replay(s, dir) })
	expect("FAIL there is no case", func(s *spy) { slower.Replay(s, t.TempDir()) })
	expect("\n"+file+": regression: ", func(s *spy) { broken.table().Replay(s, dir) })
	expect("shrinking used up its budget", func(s *spy) {
		scenarios.Hunt(s, broken.table()[0], scenarios.WithShrinking(3), scenarios.WithArtifacts(t.TempDir()))
	})
	t.Setenv("SCHISM_CASE", file)
	expect("SKIP", func(s *spy) { scenarios.Hunt(s, scenarios.Must("raft/kv/calm")) })
	expect("the window is open", func(s *spy) { scenarios.Hunt(s, broken.table()[0]) })
	expect("the window is open", func(s *spy) { scenarios.TellLast(s, scenarios.WithScenarios(broken.table()...)) })
	t.Setenv("SCHISM_STRICT", "1")
	expect(": stale: ", func(s *spy) { slower.Replay(s, dir) })
}

// TestOldShrunkCasesBecomeRegressionCases runs the released failures of the canaries, which end without a recovery,
// with correct servers.
func TestOldShrunkCasesBecomeRegressionCases(t *testing.T) {
	for file, healthy := range map[string]string{"raft-kv-canary-1": "raft/kv/split-2-3",
		"zab-zk-canary-1": "zab/zk/split-2-3"} {
		k := scenarios.CorpusCase{Case: must(scenarios.ReadCase("../../testdata/_schema1/" + file + ".txtar"))}
		before := *k.Case
		k.Case.Scenario = scenarios.Must(healthy)
		if _, err := k.Accept(t.Context()); !errors.Is(err, harness.ErrOtherResult) {
			t.Errorf("a failure of another simulator has been taken for fixed: %v", err)
		}
		review := k.Review()
		if err := review.SetGuard(before.Expect); err != nil {
			t.Fatal(err)
		}
		r := must(review.Accept(t.Context()))
		if r.Status != scenarios.CasePassed || k.Case.Guard.Story != before.Story {
			t.Errorf("%s\n%s", r.Summary(), k.Case.Text())
		}
		k.Case.Scenario = before.Scenario
		if r := must(k.Check(t.Context(), false)); r.Summary() != "regression: "+before.Expect+" is back" {
			t.Error(r.Summary())
		}
	}
}
