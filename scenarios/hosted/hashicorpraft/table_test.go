//go:build expensive && linux

package hashicorpraft

import (
	"flag"
	"fmt"
	"os"
	"slices"
	"testing"

	"schism/checker"
	"schism/scenarios"
	"schism/sim"
)

func table(t *testing.T, reads string) scenarios.Table {
	t.Helper()
	all, err := Table(reads)
	if err != nil {
		t.Fatal(err)
	}
	return all
}

var (
	first = flag.Int("schism.first", 1, "the first seed of TestRunsAreValidAndRepeat")
	runs  = flag.Int("schism.runs", 3, "its number of seeds, which take the scenarios in turn")
)

// repeatEvery is the distance between the seeds that are run a second time. The build tag nightly lowers it.
var repeatEvery = 4

func TestRunsAreValidAndRepeat(t *testing.T) {
	all := table(t, "")
	for seed := *first; seed < *first+*runs; seed++ {
		s := all[seed%len(all)]
		t.Run(fmt.Sprint(s.Name, "/", seed), func(t *testing.T) {
			r := s.Run(uint64(seed), scenarios.Options{Story: true})
			if r.Known != nil {
				t.Log("known:", r.Known.Reason)
			} else if r.Verdict != checker.Valid {
				t.Error(r.Story())
			}
			if (seed-*first)%repeatEvery != 0 {
				return
			}

			t.Setenv("GOGC", "30")
			if again := s.Run(uint64(seed), scenarios.Options{}); again.Digest != r.Digest {
				t.Errorf("digest %s, then %s", r.Digest, again.Digest)
			}
		})
	}
}

func TestReadsFromMemoryAreFound(t *testing.T) {
	s := table(t, "memory").Must("hashicorp/crash-storm")
	for seed := uint64(1); seed <= 50; seed++ {
		if s.Run(seed, scenarios.Options{}).ID() == checker.Linearizability {
			t.Log("found by seed", seed)
			return
		}
	}
	t.Error("50 seeds have not found the bug")
}

func TestOperatorChangesTheMembership(t *testing.T) {
	all := table(t, "")
	for name, mark := range map[string]string{"transfers": markTransfers, "membership": markReconfigures,
		"membership-elections": markReconfigures} {
		r := all.Must("hashicorp/"+name).Run(1, scenarios.Options{})
		count := len(slices.DeleteFunc(r.Reached, func(m sim.Reached) bool { return m.Mark != mark }))
		if count < 3 {
			t.Errorf("%s has reached %s %d times", name, mark, count)
		}
	}
}

func TestCaseWithTasksAmongItsOperationsReplays(t *testing.T) {
	c, err := table(t, "").ParseCase([]byte("-- case --\nschema 2\nscenario hashicorp/transfers\nseed 1\n" +
		"servers 3\nexpect clean\n" +
		"-- workload --\nc1 3s append x 1.1\nc1 1s raft transfer\nc1 3s read x\n-- schedule --\n10s recover\n"))
	if err != nil {
		t.Fatal(err)
	}
	r, err := c.Run(scenarios.Options{Story: true})
	if err != nil {
		t.Fatal(err)
	}
	isTransfer := func(m sim.Reached) bool { return m.Mark == markTransfers }
	if r.Verdict != checker.Valid || !slices.ContainsFunc(r.Reached, isTransfer) {
		t.Errorf("want a valid run with a transfer, not\n%s", r.Story())
	}
}

// In this case, a heartbeat of term 5 deposes the frozen leader of term 4 just after it has accepted a request. That
// server then appends the request with term 5, which another server leads, and keeps the entry. This is issue 695.
//
// The case is aimed at the bug, so it is no find of a hunt. It needs one order of goroutines, which another release of
// Go may not repeat. To find it again, let a test in steps do this nine times in each run, with a lag of 100ms: freeze
// the leader, hold the messages to it, and deliver its successor's heartbeat while four clients write to it. That takes
// about 100 seeds.
func TestDeposedLeaderAppendsInItsSuccessorsTerm(t *testing.T) {
	text, err := os.ReadFile("testdata/issue-695.txtar")
	if err != nil {
		t.Fatal(err)
	}
	c, err := table(t, "").ParseCase(text)
	if err != nil {
		t.Fatal(err)
	}
	r, err := c.Run(scenarios.Options{Story: true})
	if err != nil {
		t.Fatal(err)
	}
	if !slices.ContainsFunc(r.Violations, func(v *sim.Violation) bool { return v.ID == "agreement" }) {
		t.Errorf("want the violation agreement, not\n%s", r.Story())
	}
}

func TestClientsFindTheLeader(t *testing.T) {
	r := table(t, "").Must("hashicorp/isolate-leader").Run(1, scenarios.Options{Story: true})
	if ok, _, _ := r.Outcomes(); ok < len(r.History)*9/10 || r.CutAcked[0] == 0 {
		t.Error(r.Story())
	}
}
