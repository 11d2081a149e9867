package systemtest

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"testing"

	"schism/checker"
	"schism/checker/files"
	"schism/nemesis"
	"schism/raft"
	"schism/raft/kvserver"
	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/internal/builtin/raftkv"
	"schism/scenarios/internal/builtin/variant"
	"schism/scenarios/internal/cases/declared"
	"schism/scenarios/tool/lesson"
	"schism/sim"
)

const figure8 = "n1 log 1 2:x=2 4; n2 n3 log 1 2; n4 log 1; n5 log 1 3:x=3"

func wantValidHistory(t *testing.T, r *scenarios.Report) {
	t.Helper()
	var saved bytes.Buffer
	if err := r.WriteHistory(&saved); err != nil {
		t.Fatal(err)
	}
	if f, err := files.JudgeReader(&saved, "history", files.Options{}); err != nil || f.Verdict != "valid" {
		t.Errorf("the history of %s, seed %d: %v %+v", r.Scenario.Name, r.Seed, err, f)
	}
}

func TestStoryBeginsWithTheState(t *testing.T) {
	s := scenarios.Must("raft/kv/calm").WithFaults("0s links all loss 0%; 0s provoke n5 timeout").WithState(figure8)
	r := s.Run(1, scenarios.Options{Story: true})
	story := r.Story()
	for _, want := range []string{
		"\n\n  t=0.000000s   n1 starts with the log 1 2:x=2 4, in term 4, having voted for n1\n",
		"n2 and n3 start with the log 1 2:x=2, in term 4, having voted for n1\n",
		"n5 starts with the log 1 3:x=3, in term 4, not having voted\n",
		"t=0.0", "n5 leads term 5", "the log 1 3:x=3 survives", "verdict VALID",
	} {
		if !strings.Contains(story, want) {
			t.Errorf("the story lacks %q:\n%s", want, story)
		}
	}
	wantValidHistory(t, r)

	short := scenarios.Must("raft/kv/update-delete").WithState(figure8).Run(1, scenarios.Options{Story: true}).Story()
	if !strings.Contains(short, "n4 starts with the log 1,") {
		t.Error(short)
	}
}

func TestWithFaultsKeepsTheState(t *testing.T) {
	s := scenarios.Must("raft/kv/calm").WithState("all log 1:x=old commit 1").WithFaults("1s call get x")
	if story := s.Run(1, scenarios.Options{Story: true}).Story(); !strings.Contains(story, "x=old") ||
		!strings.Contains(story, "verdict VALID") {
		t.Error(story)
	}
}

func TestStatesThatARunCannotHave(t *testing.T) {
	onRaft, onZAB := scenarios.Must("raft/kv/calm"), scenarios.Must("zab/zk/calm")
	own := *onRaft
	own.System = scenarios.System{Server: func(sim.NodeID, []sim.NodeID) sim.Machine { return nil }}
	tests := []struct {
		name string
		s    *scenarios.Scenario
		want string
	}{
		{"an illegal one", onRaft.WithState("n1 log 2 1"), `the rule "order"`},
		{"under a larger quorum", onRaft.WithState("n1 n2 n3 log 1 commit 1").WithSetting("commit-quorum", "4"),
			"only on n1, n2 and n3"},
		{"with a learner", onRaft.WithState("all log 1").WithSetting("members", "n1,n2,n3"), "all servers as voters"},
		{"with an observer", onZAB.WithState("all log 1").WithSetting("members", "n1,n2,n3"), "all servers as voters"},
		{"with a forced list", onZAB.WithState("all log 1").WithFaults("1s crash n1; 2s restart n1 with members=n1"),
			"forced member list"},
		{"on another system", own.WithState("all log 1"), "only the built-in Raft and ZAB"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			if err := harness.CheckBuiltInPlan(tt.s); err == nil || !strings.Contains(err.Error(), tt.want) {
				t.Errorf("before the runs: %v", err)
			}
			if r := tt.s.Run(1, scenarios.Options{}); r.Verdict != checker.Unknown {
				t.Errorf("a single run is %v", r.Verdict)
			}
		})
	}
}

// The largest states must meet the usual deadlines, and the limit on the growth of a log.
func TestLargestStatesAreValid(t *testing.T) {
	const (
		raft = "n1 n2 n3 log 1 99999x999:x=a commit 500; n4 log 1x1000:y=b"
		zab  = "n1 n2 n3 log 1 99999x999 commit 500; n4 log 1x1000; n5 accepted 100000"
	)
	for name, state := range map[string]string{"raft/kv/calm": raft, "etcd/defaults": raft, "zab/zk/calm": zab,
		"zookeeper/defaults": zab} {
		r := scenarios.Must(name).WithServers(5).WithState(state).Run(1, scenarios.Options{})
		if r.Verdict != checker.Valid {
			t.Errorf("%s: %v %v %v", name, r.Verdict, r.Violations, r.Reasons())
		}
	}
}

// In each cell, the first candidate wins if and only if a majority on its side has logs that are not ahead of its own.
// Otherwise the winner is another server of which that holds. The winner's log survives, and nothing else.
func TestTableFollowsTheElectionRule(t *testing.T) {
	figures := map[string][][]int{
		"figure 7": {{1, 1, 1, 4, 4, 5, 5, 6, 6, 6}, {1, 1, 1, 4, 4, 5, 5, 6, 6}, {1, 1, 1, 4},
			{1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 6}, {1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 7, 7}, {1, 1, 1, 4, 4, 4, 4},
			{1, 1, 1, 2, 2, 2, 3, 3, 3, 3, 3}},
		"figure 8": {{1, 2, 4}, {1, 2}, {1, 2}, {1}, {1, 3}},
	}
	for name, logs := range figures {
		t.Run(name, func(t *testing.T) {
			state := ""
			for i, log := range logs {
				state += fmt.Sprintf("n%d log %s;", i+1, strings.Trim(fmt.Sprint(log), "[]"))
			}
			s := scenarios.Must("raft/kv/calm").WithServers(len(logs)).WithState(state)

			for first := range logs {
				if len(logs) > 5 && first != *statesFirst%len(logs) && !statesAreThorough {
					continue // 63 splits for each of seven candidates are for the night
				}
				script := fmt.Sprintf("0s links all loss 0%%; 0s provoke n%d timeout; 0s split any for 2s", first+1)
				table, _ := sweepOf(t, s.WithFaults(script))
				if len(table.Rows) != 1<<(len(logs)-1)-1 {
					t.Fatalf("%d rows", len(table.Rows))
				}
				for _, row := range table.Rows {
					left, _, _ := strings.Cut(row.Fault, "|")
					winner := row.Cells[0].Leader.Number() - 1
					if winner < 0 || !canWin(logs, left, winner) || canWin(logs, left, first) != (winner == first) ||
						row.Cells[0].Sign() != fmt.Sprintf("n%d %v", winner+1, logs[winner]) {
						t.Errorf("n%d first, %s: %s", first+1, row.Fault, row.Cells[0].Sign())
					}
				}
			}
		})
	}
}

// canWin is the election rule of Raft §5.4.1. left is the text of one side of the split.
func canWin(logs [][]int, left string, candidate int) bool {
	isLeft := func(i int) bool { return strings.Contains(left, fmt.Sprint("n", i+1)) }
	end := func(log []int) []int { return []int{log[len(log)-1], len(log)} }
	votes := 0
	for i, log := range logs {
		if isLeft(i) == isLeft(candidate) && slices.Compare(end(log), end(logs[candidate])) <= 0 {
			votes++
		}
	}
	return 2*votes > len(logs)
}

// The planted bug lets n3 win with a log that lacks a committed entry, so the failure needs a part of the state.
func TestShrinkerKeepsTheStateLegal(t *testing.T) {
	s := *scenarios.Must("raft/kv/calm").WithServers(3).WithFaults("0s provoke n3 timeout; 1s crash n1 for 1s").
		WithState("n1 n2 log 1 2:x=1 2x8 commit 2; n3 log 1x40")
	s.System = variant.SystemWith(&s, func(setup *raftkv.RaftSetup) {
		setup.Mutate = func(c *kvserver.Config) {
			c.Raft.Rules = &raft.Rules{UpToDate: func(a, own raft.Position) bool { return a.Index >= own.Index }}
		}
	})
	c, err := scenarios.CaseOf(&s, 1)
	if err != nil {
		t.Fatal(err)
	}
	small, err := scenarios.Shrink(t.Context(), c, scenarios.ShrinkOptions{Runs: 2_000})
	if err != nil {
		t.Fatal(err)
	}

	lines := nemesis.Schedule(declared.Lines(small.Case.Schedule))
	state, err := declared.Parse(lines, small.Case.Servers)
	if err != nil || lines == nil || checkState(state, false) != nil || strings.Contains(lines.String(), "1x40") ||
		!strings.Contains(small.String(), "of a state") {
		t.Errorf("%v: %v\n%v", small, err, lines)
	}
}

// The declared writes are all concurrent. A search over their orders would use up the budget of any judge.
func TestManyDeclaredWritesNeedNoLongSearch(t *testing.T) {
	log := "log"
	for i := range 60 {
		log += fmt.Sprintf(" 1:x=v%d", i)
	}
	s := scenarios.Must("raft/kv/calm").WithState("all commit 30 " + log)
	wantValidHistory(t, s.WithFaults("1s call get x").Run(1, scenarios.Options{}))

	stale := s.WithSetting("unchecked-reads", "true").WithSetting("no-check-quorum", "true").
		WithFaults("0s provoke n1 timeout; 1s isolate n1; 3s call put x new; 5s call get x at n1")
	r := stale.Run(1, scenarios.Options{Outside: true})
	isRefuted := func(j harness.Judgement) bool {
		return j.Check == checker.Linearizability && j.Verdict == checker.Invalid
	}
	if !slices.ContainsFunc(r.Judgements, isRefuted) {
		t.Error(r.Story())
	}
}

func TestLargestLeadOfAnAcceptedEpochIsValid(t *testing.T) {
	state := fmt.Sprintf("n1 log 1 accepted %d; n2 n3 log 1", 1+declared.MaxLead)
	for _, name := range []string{"zab/zk/calm", "zookeeper/defaults"} {
		s := scenarios.Must(name).WithServers(3).WithState(state).WithFaults("0s crash n1 for 2s")
		if r := s.Run(1, scenarios.Options{}); r.Verdict != checker.Valid {
			t.Errorf("%s: %v %v %v", name, r.Verdict, r.Violations, r.Reasons())
		}
	}
}

func TestFilmBeginsWithTheState(t *testing.T) {
	states := map[string]string{"raft/kv/calm": figure8 + " snapshot 1", "zab/zk/calm": "all log 1 1 2"}
	for name, state := range states {
		c, err := scenarios.CaseOf(scenarios.Must(name).WithState(state), 1)
		if err != nil {
			t.Fatal(err)
		}
		w, err := lesson.Watch(c, harness.Options{})
		if err != nil {
			t.Fatal(err)
		}
		text := fmt.Sprint(w.Film.Beats)
		if !strings.Contains(text, " with the log 1 ") || strings.Contains(text, "A fault is injected") {
			t.Errorf("%s: %.2000s", name, text)
		}
		if first := w.Film.Servers[0].At(0); len(first.Log) != 3 {
			t.Errorf("%s: n1 begins as %+v", name, first)
		}
	}
}
