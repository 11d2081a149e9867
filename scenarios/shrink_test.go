package scenarios_test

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
	c := failing(t, "raft/kv/canary")
	for _, o := range []scenarios.ShrinkOptions{{}, {Runs: 20}, {Runs: 100}, {Events: 5000}, {Events: 20_000}} {
		var texts []string
		for workers := 1; workers <= 3; workers++ {
			o.Workers, o.Time = workers, time.Duration(workers-1)*time.Hour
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
		want, slow, late := suspended(0), suspended(29*time.Second), suspended(31*time.Second)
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
