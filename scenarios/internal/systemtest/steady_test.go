package systemtest

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"schism/checker"
	"schism/nemesis"
	"schism/scenarios"
	"schism/scenarios/examples/paxos"
	"schism/scenarios/harness"
	"schism/scenarios/internal/faults/ranges"
	"schism/scenarios/internal/observe/writegap"
	"schism/scenarios/tool"
)

func TestOutageIsMeasuredWithSteadyWrites(t *testing.T) {
	t.Parallel()
	const s = time.Second
	etcd := scenarios.Must("etcd/defaults").WithServers(3)
	for _, tt := range []struct {
		faults      string
		seed        uint64
		least, most time.Duration
	}{
		{"10s cut {c1 c2 c3} <-> all for 5s", 1, 0, s / 5},
		{"10s crash leader for 10s", 31, s, 2 * s},
		{"4s call move-leader node follower; 5s crash leader for 5s", 1, s, 3 * s},
		{"4s call member-remove node leader", 1, s, 3 * s},
		{"1s call put x 1; 3s crash {n1 n2} for 20s; 5s call put x 2 at n3", 1, 20 * s, 23 * s},
	} {
		r := etcd.WithFaults(tt.faults).Run(tt.seed, scenarios.Options{})
		gap := r.WriteGap
		if r.Verdict != checker.Valid || gap.Length < tt.least || gap.Length > tt.most || gap.IsBound {
			t.Errorf("%s: %v with the outage %v", tt.faults, r.Verdict, gap)
		}
	}
}

func TestOnlyExperimentsWriteSteadilyByDefault(t *testing.T) {
	t.Parallel()
	const crash, removal = "2s crash leader for 1s", "2s call member-remove node n3"
	calm := scenarios.Must("zab/zk/calm").WithServers(3)
	users := paxos.Table.Must("paxos/calm").WithFaults(crash)
	for i, tt := range []struct {
		s                   *scenarios.Scenario
		isSteady, isOffered bool
	}{
		{calm.WithFaults(crash), true, false},
		{calm.WithFaults(removal), true, false},
		{calm, false, true},
		{calm.WithFaults(crash).WithSetting("write-every", "0s"), false, true},
		{calm.WithFaults(removal).WithSetting("write-every", "0s"), false, false},
		{calm.WithFaults(crash + "; 1s call put x 1"), false, false},
		{scenarios.Must("zab/zk/split-2-3").WithFaults(crash), false, true},
		{scenarios.Must("zab/zk/lock"), false, false},
		{users, false, true},
		{users.WithSetting("write-every", "100ms"), true, false},
	} {
		r := tt.s.Run(1, scenarios.Options{Story: true})
		isSteady := strings.Contains(fmt.Sprint(inputsOf(r)), "steady-c1")
		isOffered := strings.Contains(r.Story(), "--set write-every=100ms measures")
		if r.Verdict != checker.Valid || isSteady != tt.isSteady || isOffered != tt.isOffered {
			t.Errorf("row %d: steady writes %v:\n%s", i, isSteady, r.Story())
		}
	}
}

func inputsOf(r *scenarios.Report) (all []any) {
	for _, op := range r.History {
		all = append(all, op.Input)
	}
	return all
}

// A stored case from before the setting has no steady writes, and its operator's call replaces the workload.
func TestCaseHasSteadyWritesOnlyByItsSetting(t *testing.T) {
	t.Parallel()
	s := scenarios.Must("raft/kv/calm").WithServers(3).WithFaults("2s call member-remove node n3")
	c, err := scenarios.CaseOf(s, 1)
	if err != nil || c.Digest != s.Run(1, scenarios.Options{}).Digest {
		t.Fatal("the case has another run than its seed", err)
	}

	c.Settings = nil
	c.Workload = make(scenarios.Workload, len(c.Workload))
	r, err := c.Run(scenarios.Options{})
	if want := s.WithSetting("write-every", "0s").Run(1, scenarios.Options{}); err != nil || r.Digest != want.Digest {
		t.Error("without the setting, the case does not have the run of an idle cluster", err)
	}
}

func TestSteadyWritesAreRefusedWhereTheyCannotBeMade(t *testing.T) {
	t.Parallel()
	calm := scenarios.Must("raft/kv/calm")
	for want, change := range map[string]func(){ // order: the cases are independent
		"replace that":        func() { calm.WithFaults("1s call put x 1").WithSetting("write-every", "1s") },
		"at least 1ms":        func() { calm.WithSetting("write-every", "-1s") },
		"such as 100ms":       func() { calm.WithSetting("write-every", "often") },
		"there is no setting": func() { scenarios.Must("etcd/lock").WithSetting("write-every", "1s") },
	} {
		func() {
			defer func() {
				if got := fmt.Sprint(recover()); !strings.Contains(got, want) {
					t.Errorf("got %s, want %s", got, want)
				}
			}()
			change()
		}()
	}

	swept := calm.WithSetting("write-every", "1s").WithFaults("2s..2.001s isolate n1")
	if _, err := harness.PlanSweep(swept, 1); err == nil {
		t.Error("a sweep has steady writes")
	}
}

// Steady writes leave a leader that is cut off. The reads of the workload must return to it.
func TestSteadyWritesLeaveStaleReadsToBeFound(t *testing.T) {
	t.Parallel()
	s := scenarios.Must("raft/kv/calm").WithServers(3).WithSetting("unchecked-reads", "true").
		WithFaults("2s isolate leader for 4s")
	o := scenarios.HuntOptions{Seeds: scenarios.Seeds{First: 1, Last: 10}, KeepGoing: true}
	if r := scenarios.HuntAll(t.Context(), scenarios.Table{s}, o); r.Violations < 6 {
		t.Errorf("only %d of 10 runs have found the stale read", r.Violations)
	}
}

func TestLatenciesLeaveOutTheFirstElection(t *testing.T) {
	t.Parallel()
	s := scenarios.Must("etcd/defaults").WithFaults("0s sites {n1 n2} <-> rest latency 10ms")
	if worst := harness.GapsOf(s.Run(1, scenarios.Options{}), 1).Latency.Worst; worst == 0 || worst > time.Second/2 {
		t.Errorf("the worst latency is %v", worst)
	}
}

// sweepOf returns the table of the first seed of a sweep, and the text of its result.
func sweepOf(t *testing.T, s *scenarios.Scenario) (*ranges.Table, string) {
	options := scenarios.HuntOptions{Seeds: scenarios.Seeds{First: 1, Last: 1}}
	r := scenarios.HuntAll(t.Context(), scenarios.Table{s}, options)
	command := func(verb string, args ...string) string { return fmt.Sprint("schism ", verb, args) }
	return &r.Summaries[0].Sweeps[0], r.Result(tool.ResultOptions{Command: command}).Text()
}

func TestSweepShowsTheTimeWithoutALeader(t *testing.T) {
	t.Parallel()
	table, text := sweepOf(t, scenarios.Must("zookeeper/defaults").
		WithFaults("3s call put x 1; 5s crash leader; 5s..5.004s split {n3 n5} | rest for 30s"))
	worst := table.Worst()
	if worst.Sign() != "10+" || worst.Leader == 0 || !strings.Contains(text, "crash leader; "+worst.Line+"]") {
		t.Errorf("the worst run is %+v in\n%s", worst, text)
	}

	for _, row := range table.Rows { // as in an older shard
		for i := range row.Cells {
			row.Cells[i].NoLeader = nil
		}
	}
	if text := table.Text(); strings.Contains(text, "leader") || !strings.Contains(text, " v v ") {
		t.Errorf("the table shows a time that was not measured:\n%s", text)
	}
}

func TestSweepShowsTheAnswersOfItsCalls(t *testing.T) {
	t.Parallel()
	calm := scenarios.Must("raft/kv/calm").WithServers(3)
	_, text := sweepOf(t, calm.WithFaults("2s call member-promote node n9; 1.999s..2.02s split any"))
	for _, want := range []string{"call member-promote node n9: ErrMemberNotFound", "--set write-every=0s"} {
		if !strings.Contains(text, want) {
			t.Errorf("want %q in\n%s", want, text)
		}
	}

	_, text = sweepOf(t, calm.WithFaults("1.5s call member-list; 7s call get x serializable at n1; "+sweptWrite))
	if strings.Contains(text, "no read shows") || !strings.Contains(text, "k not acknowledged") {
		t.Errorf("a read has hidden the fate of the write:\n%s", text)
	}
}

func TestOperatorsCallDoesNotWaitForAStuckWorkload(t *testing.T) {
	t.Parallel()
	for scenario, call := range map[string]string{"etcd/defaults": "member-list", "raft/kv/calm": "member-list",
		"zookeeper/defaults": "reconfig leaving n3", "zab/zk/calm": "reconfig leaving n3"} {
		s := tuned(scenario, 3, "").WithFaults("3s pause all for 5s; 4s call " + call + "; 4s call " + call)
		for seed := range uint64(5) {
			r := s.Run(seed, scenarios.Options{Story: true})
			begun := regexp.MustCompile(`t=4\.[01]\d+s +c\d .*`+call).FindAllString(r.Story(), -1)
			if len(begun) != 2 || r.Verdict != checker.Valid {
				t.Fatalf("want two calls within 200 ms:\n%s", r.Story())
			}
		}
	}
}

func TestOperatorsCallBeginsTheOutageOfAScript(t *testing.T) {
	t.Parallel()
	s := scenarios.Must("etcd/defaults").WithFaults("3s call put x 1; 8s call member-remove node leader; " +
		"20s crash follower for 1s; 20.5s call put x 2")
	if gap := s.Run(1, scenarios.Options{}).WriteGap; gap.Length < time.Second || gap.NoLeader < time.Second {
		t.Errorf("the outage lacks the election after the removal: %v", gap)
	}
}

func TestRunsWithoutAnOutageCountInAHunt(t *testing.T) {
	t.Parallel()
	s := scenarios.Must("etcd/defaults").WithFaults("5s crash n1 for 5s; 12s call get x")
	var sum writegap.Tally
	for seed := range uint64(20) {
		sum.Add(harness.GapsOf(s.Run(seed, scenarios.Options{}), seed))
	}
	if sum.Runs != 20 || sum.Outage.Median != 0 || sum.Outage.Worst < time.Second {
		t.Errorf("n1 leads in few runs, but got %+v", sum)
	}
}

func TestRolesInCalls(t *testing.T) {
	t.Parallel()
	wantValidStory(t, tuned("zab/zk/calm", 5, "").WithFaults("3s call reconfig leaving n1,follower"), "leaving n1,n2")
	wantValidStory(t, tuned("zab/zk/calm", 3, "").WithFaults("3s call reconfig members leader,follower"),
		"members n3,n1")
	wantValidStory(t, tuned("etcd/defaults", 1, "").WithFaults("20s call member-remove node follower"),
		`"call member-remove node follower" had no effect`, `outage: \d+ms, from 2\d`)

	_, err := nemesis.ParseFault("call reconfig leaving follower,follower")
	if err == nil || !strings.Contains(err.Error(), "only one") {
		t.Errorf("got %v for two followers", err)
	}
}

func TestLongPauseBetweenSteadyWritesKeepsTheVerdict(t *testing.T) {
	t.Parallel()
	wantValidStory(t, tuned("raft/kv/calm", 3, "write-every=2m").WithFaults("2s crash leader for 1s"))
}

func TestShrinkingDropsSteadyWrites(t *testing.T) {
	t.Parallel()
	s := tuned("raft/kv/calm", 3, "unchecked-reads=true").WithFaults("2s isolate leader for 4s")
	small := must(scenarios.Shrink(t.Context(), must(scenarios.CaseOf(s, 1)), scenarios.ShrinkOptions{Runs: 60}))
	if text := string(small.Case.Text()); !strings.Contains(text, "\nsetting write-every 0s\n") {
		t.Errorf("the case still writes steadily:\n%s", text)
	}
}
