package replicated_test

import (
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/anishathalye/porcupine"

	"schism/checker"
	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/internal/failure/corpus"
	"schism/scenarios/replicated"
	"schism/sim"
)

// This file tests the bugs that belong to the machine alone, and the reports about them.

func calm(a app) *scenarios.Scenario {
	return scenarios.Table(scenarios.Usual("app", a.OnRaft(nil))).Must("app/calm")
}

// caseToShrink is like [scenarios.CaseOf], but does not explain the long run. Shrink explains the short one.
func caseToShrink(s *scenarios.Scenario, seed uint64) *scenarios.Case {
	c := scenarios.DrawCase(s, seed, sim.NewSeeded(seed))
	must(harness.SettleByOneRun(c))
	return c
}

// shrunkFailure returns the shrunk case of the first of five seeds that fails, after a replay, and its report as a test
// prints it.
func shrunkFailure(t *testing.T, s *scenarios.Scenario) (*scenarios.Case, string) {
	t.Helper()
	for seed := range uint64(5) {
		if s.Run(seed+1, scenarios.Options{}).Verdict != checker.Invalid {
			continue
		}
		shrunk, err := scenarios.Shrink(t.Context(), caseToShrink(s, seed+1),
			scenarios.ShrinkOptions{Runs: 150, Workers: 1})
		must(err)
		c, err := scenarios.Table{s}.ParseCase(shrunk.Case.Text())
		must(err)
		r, err := c.Run(scenarios.Options{Story: true})
		must(err)
		must(c.Repeats(r))
		return c, corpus.FailureOf(r)
	}
	t.Fatal("5 seeds pass")
	return nil, ""
}

func TestClassicBugsNeedNoFault(t *testing.T) {
	panics := counter(correct)
	panics.New = machineOf(correct, func(n *int, amount int) int {
		*n += amount + 0/(amount-7)
		return *n
	})
	refuses := counter(correct)
	refuses.New = machineOf(correct, func(n *int, amount int) int {
		*n += amount
		if amount == 7 {
			*n++
			return *n - 1
		}
		return *n
	})

	stripped := counter(correct)
	stripped.New = refuses.New
	stripped.Model.Step = func(sum, in, out any) (bool, any) { return adder.Model.Step(sum, in.([1]int)[0], out) }
	stripped.Model.Partition = func(ops []porcupine.Operation) [][]porcupine.Operation {
		for i := range ops {
			ops[i].Input = [1]int{ops[i].Input.(int)}
		}
		return [][]porcupine.Operation{ops}
	}

	for row, tt := range []struct {
		name string
		app  app
		want string
	}{
		{string(comparesEqual), counter(comparesEqual), `applied more than once.*or set App.NoRetries.*a late copy of`},
		{string(repliesBlank), counter(repliesBlank), `^A retry got another reply than the first attempt`},
		{string(omitsData), counter(omitsData), `state-divergence.*restores the snapshot of position`},
		{string(mergesOnRestore), bank(mergesOnRestore), `state-divergence.*which is at position \d+, restores`},
		{string(gobOmitsData), bank(gobOmitsData), `state-divergence.*has the reply`},
		{string(gobWithoutSessions), counter(gobWithoutSessions), `^A request was applied more than once`},
		{string(countsBlank), counter(countsBlank), `^A retry got another reply than the first attempt`},
		{string(panicsInSnapshot), counter(panicsInSnapshot), `panics in Snapshot at position`},
		{"the partition replaces inputs", stripped, `the model rejects this reply`},
		{"a panic", panics, `the machine panics in Apply of c\d's 7 at position`},
		{"an effect shows later", refuses, `'s 7 -> \d+.*the model rejects this reply in its state \d+`},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			onEither(t, row, tt.app, func(t *testing.T, table scenarios.Table) {
				c, report := shrunkFailure(t, table.Must("app/calm"))
				wantMatch(t, strings.Join(strings.Fields(report), " "), tt.want)
				if c.Servers != 1 || strings.Contains(report, "random loss") || strings.Contains(report, "usually") {
					t.Errorf("%d servers:\n%s", c.Servers, report)
				}
			})
		})
	}
}

// The files come from an earlier simulator, and must not be saved again.
func TestStoredCasesStillFindTheirBugs(t *testing.T) {
	for name, b := range map[string]bug{"retry": noDeduplication, "restore": mergesOnRestore} {
		c, err := scenarios.Table(scenarios.Usual("app", bank(b).OnRaft(nil))).ReadCase(
			"testdata/06d9734f/" + name + ".txtar")
		must(err)
		r, err := c.Run(scenarios.Options{})
		must(err)
		if r.ID() != c.Expect {
			t.Errorf("%s: got %v, want %s", name, findingsOf(r), c.Expect)
		}
	}
}

func TestVaryingSnapshotsAreValidWithARemark(t *testing.T) {
	onBoth(t, bank(usesGob), func(t *testing.T, table scenarios.Table) {
		r := table.Must("app/crash-storm").Run(1, scenarios.Options{})
		wantMatch(t, r.ChecksOff, "call App.CheckClock.*only replies test Restore")
		if r.Verdict != checker.Valid {
			t.Error(findingsOf(r))
		}
	})
	if off := fmt.Sprint(calm(bank(correct)).Run(1, scenarios.Options{}).ChecksOff); strings.Contains(off, "Restore") {
		t.Error(off)
	}
}

// No drawn operation fills the map, so only the end of the run can find that its snapshots vary.
func TestSnapshotsMayBeginToVaryWithinARun(t *testing.T) {
	a := replicated.App[int, int]{Model: anything, Op: func(func(int) int, string) int { return 0 }}
	a.New = machineOf(gobWithoutSessions, func(set *map[int]bool, keys int) int {
		if *set == nil {
			*set = map[int]bool{}
		}
		for key := range keys {
			(*set)[key] = true
		}
		return 0
	})
	r := calm(a).WithSetting("snapshot-every", "1000").WithFaults("2s call 20").Run(1, scenarios.Options{})
	wantMatch(t, r.Notices, "snapshots were not compared")
	if r.Verdict != checker.Valid {
		t.Error(findingsOf(r))
	}
}

func TestReportsPrintOperationsAsCasesDo(t *testing.T) {
	a := replicated.App[[]byte, int]{Model: anything, Op: func(func(int) int, string) []byte { return []byte("add") }}
	a.New = machineOf(omitsData, func(n *int, _ []byte) int {
		*n++
		return *n
	})
	c, report := shrunkFailure(t, calm(a))
	r, err := c.Run(scenarios.Options{Story: true, EveryOperation: true})
	must(err)
	for _, text := range []string{string(c.Text()), report, fmt.Sprint(r.Moments)} {
		if !strings.Contains(text, "add") || strings.Contains(text, "97 100") {
			t.Error(text)
		}
	}
}

func TestOpWithItsOwnChoicesIsRefused(t *testing.T) {
	a := adder
	drawn := 0
	a.Op = func(func(int) int, string) int {
		drawn++
		return drawn
	}
	r := calm(a).Run(1, scenarios.Options{})
	wantMatch(t, r.Reasons(), "App.Op must depend only on pick and unique")
	if r.Verdict != checker.Unknown {
		t.Error(r.Verdict)
	}

	c, err := scenarios.CaseOf(calm(adder), 1)
	must(err)
	c, err = scenarios.Table{calm(a)}.ParseCase(c.Text())
	must(err)
	if r, _ := c.Run(scenarios.Options{}); r.Verdict != checker.Valid {
		t.Error("the stored operations:", findingsOf(r))
	}
}

func TestNoRetriesEndsTheCaseOfARetry(t *testing.T) {
	a := counter(noDeduplication)
	c, _ := shrunkFailure(t, calm(a))
	a.NoRetries = true
	c, err := scenarios.Table{calm(a)}.ParseCase(c.Text())
	must(err)
	if r, _ := c.Run(scenarios.Options{}); r.Verdict != checker.Valid {
		t.Error(findingsOf(r))
	}
}

func TestRareSnapshotsSpareAMachineWithoutRestore(t *testing.T) {
	r := calm(counter(omitsData)).WithSetting("snapshot-every", "1000000").Run(1, scenarios.Options{})
	if r.Verdict != checker.Valid {
		t.Error(findingsOf(r))
	}
}

// inChild runs test in another process, and returns the output of that. In that process, it ends t.
func inChild(t *testing.T, test func()) (output string, fails bool) {
	t.Helper()
	if os.Getenv("REPLICATED_CHILD") != "" {
		test()
		t.SkipNow()
	}
	self, err := os.Executable()
	must(err)
	cmd := exec.Command(self, "-test.v", "-test.run=^"+strings.ReplaceAll(t.Name(), "/", "$/^")+"$", "-rapid.seed=1",
		"-rapid.shrinktime=0", "-rapid.nofailfile")
	cmd.Dir = t.TempDir()
	cmd.Env = append(os.Environ(), "REPLICATED_CHILD=1", "SCHISM_ARTIFACTS="+cmd.Dir)
	out, err := cmd.CombinedOutput()
	return string(out), err != nil
}

func TestHuntCountsWhatAPartitionLeavesOut(t *testing.T) {
	a := counter(correct)
	a.Model.Partition = func(ops []porcupine.Operation) [][]porcupine.Operation {
		isRead := func(op porcupine.Operation) bool { return op.Input == 0 }
		return [][]porcupine.Operation{slices.DeleteFunc(ops, isRead)}
	}
	output, _ := inChild(t, func() {
		scenarios.Hunt(t, calm(a), scenarios.WithSeeds(scenarios.Seeds{First: 1, Last: 1}))
	})
	wantMatch(t, output, `not tested:\s+\d+ of 120 operations, which the model's Partition has left out`)
}

func TestLockOfTheExampleIsValid(t *testing.T) {
	t.Setenv("SCHISM_RUNS", "5")
	checkLock(t, func() replicated.Machine[int, int] { return new(lock) })
}

// stickyLock acknowledges a release, but stays taken.
type stickyLock struct{ lock }

func (l *stickyLock) Apply(r replicated.Request, token int) int {
	if token != 0 && token == l.holder {
		return token
	}
	return l.lock.Apply(r, token)
}

func TestExampleFindsABrokenRelease(t *testing.T) {
	output, _ := inChild(t, func() { checkLock(t, func() replicated.Machine[int, int] { return new(stickyLock) }) })
	wantMatch(t, output, "VIOLATION linearizability")
}
