//go:build expensive

package systemtest

import (
	"runtime"
	"slices"
	"testing"

	"schism/checker"
	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/internal/systemtest/toys"
	"schism/sim"
)

// drawnSchedules is the number of seeds for each scenario. The nightly tests raise it.
var drawnSchedules uint64 = 25

// TestDrawnSchedulesAreAccepted: a run accepts every schedule that its scenario draws.
func TestDrawnSchedulesAreAccepted(t *testing.T) {
	for _, s := range scenarios.All {
		for seed := range drawnSchedules {
			c := harness.DrawCase(s, seed+1, sim.NewSeeded(seed+1))
			if err := c.Names().Check(c.Schedule); err != nil {
				t.Errorf("%s: %v", c.Name(), err)
				break
			}
		}
	}
}

// TestEveryStateIsMet: for each state there is a scenario in which a fault hits a system in this state, for both
// protocols if both have the state. The states are those just before the fault takes effect: a fault that isolates
// the leader still finds one.
func TestEveryStateIsMet(t *testing.T) {
	seen := make(map[string]*harness.Coverage)
	for _, test := range []struct{ scenario, fault, state string }{
		{"raft/kv/split-2-3", "split leader", "one leader"},
		{"raft/kv/split-2-2-1", "recover", "no leader"},
		{"raft/kv/swarm", "crash", "two leaders"},
		{"raft/kv/swarm", "crash", "election"},
		{"raft/kv/swarm", "crash", "uncommitted"},
		{"raft/kv/swarm", "crash", "operation"},
		{"raft/kv/swarm", "crash", "write"},
		{"raft/kv/swarm", "crash", "snapshot"},
		{"etcd/joint-change", "split", "membership"},
		{"zab/zk/split-2-3", "split leader", "one leader"},
		{"zab/zk/swarm", "crash", "no leader"},
		{"zab/zk/swarm", "crash", "two leaders"},
		{"zab/zk/swarm", "crash", "election"},
		{"zab/zk/swarm", "crash", "uncommitted"},
		{"zab/zk/fuzzy-snapshots", "crash", "snapshot"},
		{"zab/zk/swarm", "crash", "write"},
		{"zab/zk/reconfig", "split", "membership"},
	} {
		c := seen[test.scenario]
		if c == nil {
			o := scenarios.HuntOptions{Seeds: harness.Seeds{First: 1, Last: 30}, Coverage: true}
			c = scenarios.HuntAll(t.Context(), []*harness.Scenario{scenarios.Must(test.scenario)}, o).Coverage
			seen[test.scenario] = c
		}
		row := slices.IndexFunc(c.Rows, func(r harness.CoverageRow) bool { return r.Fault == test.fault })
		if row < 0 || c.Rows[row].In[slices.Index(c.States, test.state)] == 0 {
			t.Errorf("%s: no %q met the state %q", test.scenario, test.fault, test.state)
		}
	}
	r := scenarios.Must("raft/kv/split-2-3").Run(1, harness.Options{Coverage: true})
	if hit := r.Hits[0]; hit.Fault != "split leader" ||
		!slices.Contains(hit.States(), "one leader") || slices.Contains(hit.States(), "no leader") {
		t.Errorf("the first fault is a %q in the states %q", hit.Fault, hit.States())
	}
}

// TestHuntKeepsNoRunnerOfEachScenario: a worker keeps the memory of one scenario at a time. Runners of all scenarios
// take more than 50 MB after a single run each.
func TestHuntKeepsNoRunnerOfEachScenario(t *testing.T) {
	const most, every = 16 << 20, 10
	before := liveHeap()
	o := scenarios.HuntOptions{Seeds: harness.Seeds{First: 1, Last: 1}, Workers: 1, KeepGoing: true,
		ExpectMutants: true}
	o.Progress = func(done, all int, _ *scenarios.HuntReport) {
		if done%every != 0 && done != all {
			return
		}
		if now := liveHeap(); now > before+most {
			t.Errorf("%d MB are in use after %d runs, want at most %d", (now-before)>>20, done, most>>20)
		}
	}
	scenarios.HuntAll(t.Context(), scenarios.All, o)
}

// TestHuntKeepsLittleOfARun: a hunt may have millions of runs, so it keeps at most 32 bytes of each.
func TestHuntKeepsLittleOfARun(t *testing.T) {
	const runs, most = 100_000, 32
	before := liveHeap()
	o := scenarios.HuntOptions{Seeds: harness.Seeds{First: 1, Last: runs}, Workers: 2}
	o.Progress = func(done, all int, _ *scenarios.HuntReport) {
		if done < all {
			return
		}
		if now := liveHeap(); now > before+most*runs {
			t.Errorf("%d bytes are in use for each of %d runs, want at most %d", (now-before)/runs, runs, most)
		}
	}
	if r := scenarios.HuntAll(t.Context(), []*harness.Scenario{toys.Dice("never", 1<<30)}, o); r.Runs != runs {
		t.Errorf("%d runs were made: %v", r.Runs, r.First())
	}
}

// TestLongRunsAreValid: a follower that needs a snapshot of thousands of operations gets it in many parts. It is not to
// blame for the time that this takes.
func TestLongRunsAreValid(t *testing.T) {
	c := longCase("raft/kv/swarm", 4000, raftWrite)
	if r, err := c.Run(harness.Options{}); err != nil || r.Verdict != checker.Valid {
		t.Error(err, r.Verdict, r.Violations)
	}
	c.Schedule = harness.DrawCase(c.Scenario, 1, sim.NewSeeded(1)).Schedule
	if r, err := c.Run(harness.Options{}); err != nil || r.Verdict != checker.Valid {
		t.Error(err, r.Verdict, r.Violations)
	}
}

func TestCommitsPlaceHundredsOfUpdatesWithoutAReply(t *testing.T) { testCommitsPlace(t, 12) }

// liveHeap returns the number of bytes in use after a garbage collection.
func liveHeap() uint64 {
	var m runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&m)
	return m.HeapAlloc
}
