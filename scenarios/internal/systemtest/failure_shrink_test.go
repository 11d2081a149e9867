//go:build expensive

package systemtest

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"schism/scenarios"
	"schism/sim"
)

// failing returns a case of the named scenario that fails.
func failing(t *testing.T, name string) *scenarios.Case {
	t.Helper()
	for seed := uint64(1); seed < 50; seed++ {
		if c, err := scenarios.CaseOf(scenarios.Must(name), seed); err == nil && c.Expect != scenarios.Clean {
			return c
		}
	}
	t.Fatalf("no run of %s fails", name)
	return nil
}

func TestCanariesShrinkToOneFault(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"raft/kv/canary", "zab/zk/canary"} {
		c := failing(t, name)
		small, err := scenarios.Shrink(context.Background(), c, scenarios.ShrinkOptions{})
		if err != nil {
			t.Fatal(err)
		}
		if small.To.Faults > 1 || small.To.Ops > 1 || !small.Done {
			t.Errorf("%s: %v, done %v\n%s", name, small, small.Done, small.Case.Text())
		}
		if small.Case.Expect != c.Expect {
			t.Errorf("%s was %s and has become %s", name, c.Expect, small.Case.Expect)
		}
	}
}

func TestShrinkingDoesNotDependOnWorkers(t *testing.T) {
	t.Parallel()
	c := failing(t, "raft/kv/canary")
	for _, o := range []scenarios.ShrinkOptions{{}, {Runs: 20}, {Runs: 100}, {Events: 5000}, {Events: 20_000}} {
		var texts []string
		for workers := 1; workers <= 3; workers++ {
			o.Workers = workers
			o.Time = time.Duration(workers-1) * time.Hour
			small, err := scenarios.Shrink(context.Background(), c, o)
			if err != nil {
				t.Fatal(err)
			}
			texts = append(texts, fmt.Sprintf("%d runs\n%s", small.Runs, small.Case.Text()))
		}
		for _, text := range texts[1:] {
			if diff := cmp.Diff(texts[0], text); diff != "" {
				t.Error(diff)
			}
		}
	}
}

func TestCleanCasesDoNotShrink(t *testing.T) {
	c, err := scenarios.CaseOf(scenarios.Must("raft/kv/calm"), 1)
	if err != nil {
		t.Fatal(err)
	}
	_, err = scenarios.Shrink(context.Background(), c, scenarios.ShrinkOptions{})
	if !errors.Is(err, scenarios.ErrClean) {
		t.Errorf("the error is %v", err)
	}
}

// TestTimeOnlyAbortsShrinking suspends a search, on a fake clock, for most of its time and for more than its time.
func TestTimeOnlyAbortsShrinking(t *testing.T) {
	c := failing(t, "raft/kv/canary")
	synctest.Test(t, func(t *testing.T) {
		suspended := func(d time.Duration) *scenarios.Shrunk {
			o := scenarios.ShrinkOptions{Time: 30 * time.Second, Progress: func(*scenarios.Shrunk) {
				time.Sleep(d)
				d = 0
			}}
			return must(scenarios.Shrink(t.Context(), c, o))
		}
		want := suspended(0)
		slow := suspended(29 * time.Second)
		late := suspended(31 * time.Second)
		if diff := cmp.Diff(want.Case.Text(), slow.Case.Text()); diff != "" || slow.Runs != want.Runs || !slow.Done {
			t.Errorf("%v, want %v\n%s", slow, want, diff)
		}
		if late.Done || !strings.Contains(late.Note(), "out of time") {
			t.Errorf("done %v: %s", late.Done, late.Note())
		}
	})
}

// needsThree is a server that panics in a cluster of fewer than three, and, which is its bug, after a restart.
type needsThree int

func (servers needsThree) Step(_ sim.Time, ev sim.Event, out *sim.Effects) {
	if servers < 3 || len(ev.Disk.Files()) > 0 {
		panic("cannot start")
	}
	out.Replace("started", nil)
}

func TestShrinkingKeepsTheServersThatACorrectSystemNeeds(t *testing.T) {
	for _, cost := range []int{0, 100} {
		s := scenarios.Hosting(scenarios.Scenario{Name: "three", Servers: 5, HealAt: 2 * time.Second,
			Settle: time.Second, Plan: scenarios.Scripted("1s crash all\n1500ms restart all\n2s recover")},
			scenarios.System{Cost: cost,
				Server: func(_ sim.NodeID, servers []sim.NodeID) sim.Machine { return needsThree(len(servers)) }})
		small := must(scenarios.Shrink(t.Context(), must(scenarios.CaseOf(s, 1)), scenarios.ShrinkBudget(s)))
		if small.To.Servers != 3 || small.To.Faults != 1 {
			t.Errorf("cost %d: %v", cost, small)
		}
	}
}

// forgetful is a server that panics at its third start.
type forgetful struct{}

func (forgetful) Step(_ sim.Time, ev sim.Event, out *sim.Effects) {
	if ev.Kind != sim.Start {
		return
	}
	starts := len(ev.Disk.Files())
	if starts == 2 {
		panic("third start")
	}
	out.Replace(fmt.Sprint("start", starts), nil)
}

// storm returns a scenario of forgetful servers in which two crashes among 60 faults cause the violation.
func storm(y scenarios.System) *scenarios.Scenario {
	var plan strings.Builder
	for i := 1; i <= 60; i++ {
		do, undo := "isolate n2", "heal"
		if i == 17 || i == 44 {
			do, undo = "crash n1", "restart n1"
		}
		fmt.Fprintf(&plan, "%dms %s\n%dms %s\n", 100*i, do, 100*i+50, undo)
	}
	y.Server = func(sim.NodeID, []sim.NodeID) sim.Machine { return forgetful{} }
	return scenarios.Hosting(scenarios.Scenario{Name: "storm", Servers: 5, HealAt: 7 * time.Second,
		Settle: time.Second, Plan: scenarios.Scripted(plan.String() + "7s recover")}, y)
}

func TestShrinkingStaysWithinSizes(t *testing.T) {
	for _, cost := range []int{0, 100} {
		for want, sizes := range map[int][]int{1: nil, 3: {5, 3}, 5: {5}} {
			s := storm(scenarios.System{Cost: cost, Sizes: sizes})
			c := scenarios.DrawCase(s, 1, sim.NewSeeded(1))
			c.Servers = 5
			if small := must(scenarios.Shrink(t.Context(), c, scenarios.ShrinkBudget(s))); small.To.Servers != want {
				t.Errorf("cost %d, sizes %v: %v", cost, sizes, small)
			}
		}
	}
}

func TestExpensiveRunsShrinkInGroupsWithAnyNumberOfWorkers(t *testing.T) {
	c := must(scenarios.CaseOf(storm(scenarios.System{Cost: 100, Sizes: []int{5}}), 1))
	var first string
	for workers := 1; workers <= 3; workers++ {
		runs := 0 // until the two faults are left
		small := must(scenarios.Shrink(t.Context(), c, scenarios.ShrinkOptions{Workers: workers,
			Progress: func(s *scenarios.Shrunk) {
				if s.To.Faults == 2 && runs == 0 {
					runs = s.Runs
				}
			}}))
		text := fmt.Sprintf("%d runs\n%s", small.Runs, small.Case.Text())
		if first == "" {
			first = text
		}
		if diff := cmp.Diff(first, text); diff != "" || !small.Done || small.To.Faults != 2 || runs > 30 {
			t.Errorf("%d workers: %v, two faults after %d runs, done %v\n%s", workers, small, runs, small.Done, diff)
		}
	}
}

// The budget may end at any step, also at one that has left pins for later steps to remove.
func TestShrunkCasesAreNotStale(t *testing.T) {
	c := failing(t, "raft/kv/canary")
	c.Pins = []sim.Pin{{Decision: sim.DecideLoss, Since: sim.Time(time.Hour), Times: 1, Value: 1}}
	for _, runs := range []int{1, 3, 30} {
		small := must(scenarios.Shrink(t.Context(), c, scenarios.ShrinkOptions{Runs: runs}))
		saved := must(scenarios.ParseCase(small.Case.Text()))
		if drift := saved.Drift(must(saved.Run(scenarios.Options{}))); drift != nil {
			t.Errorf("%d runs: %q", runs, drift)
		}
	}
}

func TestShrinkingReportsTriesThatGainNothing(t *testing.T) {
	c := must(scenarios.CaseOf(storm(scenarios.System{Cost: 100, Sizes: []int{5}}), 1))
	var tried, improved int
	must(scenarios.Shrink(t.Context(), c, scenarios.ShrinkOptions{
		Tried:    func(runs int) { tried = runs },
		Progress: func(s *scenarios.Shrunk) { improved = s.Runs },
	}))
	if improved == 0 || tried <= improved {
		t.Errorf("the last try was run %d, and the last improvement run %d", tried, improved)
	}
}
