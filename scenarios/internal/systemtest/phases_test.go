package systemtest

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"schism/scenarios"
	"schism/scenarios/harness"
)

func TestPhasesListTheFaultsThatStillAct(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct{ faults, want string }{
		{"2s crash n1 for 1s", "0s; 2s crash n1; 3s"},
		{"0s pause n1; 1s resume n1", "0s pause n1; 1s"},
		{"2s fill disk n1 4096 in 250ms; 5s reset disk n1", "0s; 2s fill disk n1 4096 in 250ms; 5s"},
		{"2s crash n1 forever", "0s; 2s crash n1 forever"},
		{"2s crash n1 for 9s; 3s restart n1", "0s; 2s crash n1; 3s"},
		{"2s crash {n1 n2}; 3s restart n1; 4s restart all", "0s; 2s crash {n1 n2}; 3s crash {n1 n2}, restart n1; 4s"},
		{"2s crash {n1 n2}; 3s restart n1; 4s crash n1; 6s restart all",
			"0s; 2s crash {n1 n2}; 3s crash {n1 n2}, restart n1; 4s crash {n1 n2}, crash n1; 6s"},
		{"2s isolate n1; 3s crash n2; 4s heal", "0s; 2s isolate n1; 3s isolate n1, crash n2; 4s crash n2; 9s"},
		{"2s clog n1 -> n2 for 1s", "0s; 2s clog n1 -> n2 for 1s; 3s"},
		{"2s isolate n1 for 2s; 3s isolate n1; 5s pause n2; 6s recover",
			"0s; 2s isolate n1; 3s isolate n1; 5s isolate n1, pause n2; 6s"},
		{"2s links all loss 10%; 2s links all latency 50ms; 3s heal; 4s reset links all",
			"0s; 2s links all latency 50ms; 4s"},
		{"2s drift n1 10%; 2s disk n1 sync 1s; 3s undrift all",
			"0s; 2s drift n1 100000ppm, disk n1 sync 1s; 3s disk n1 sync 1s; 8s"},
		{"1s call put x 1; 2s call get x", "0s"},
		{"0s sites n1 <-> rest latency 20ms; 2s crash n1 for 1s", "0s; 2s crash n1; 3s"},
		{"1s call get x; 2s crash all; 3s restart n1 with members=n1",
			"0s; 2s crash all; 3s crash all, restart n1 with members=n1; 8s restart n1 with members=n1"},
		{"2s crash n2; 2s wipe n2; 3s restart n2", "0s; 2s crash n2, wipe n2"},
		{"2s links all loss 10% for 2s; 3s links all latency 100ms for 5s",
			"0s; 2s links all loss 10%; 3s links all latency 100ms; 8s"},
		{"2s disk n1 sync 1s; 3s drift n1 10%; 5s reset disk n1",
			"0s; 2s disk n1 sync 1s; 3s disk n1 sync 1s, drift n1 100000ppm; 5s drift n1 100000ppm; 10s"},
		{"2s crash n1; 2s crash n2; 4s crash n1; 5s restart n1; 8s restart n2",
			"0s; 2s crash n1, crash n2; 5s crash n2; 8s"},
		{"2s links n5 -> all latency 100ms; 5s links all loss 5%; 10s reset links all",
			"0s; 2s links n5 -> all latency 100ms; 5s links all loss 5%; 10s"},
		{"2s disk {n1 n2 n3} sync 500ms; 5s disk all sync 10ms; 10s reset disk all",
			"0s; 2s disk {n1 n2 n3} sync 500ms; 5s disk all sync 10ms; 10s"},
		{"2s freeze n1; 3s drag n1 1ms..5ms; 5s thaw n1; 8s undrag n1",
			"0s; 2s freeze n1; 3s freeze n1, drag n1 1ms..5ms; 5s drag n1 1ms..5ms; 8s"},
		{"2s links all loss 10%; 3s rule drop * from n1 to n2; 5s clear rules; 8s reset links all",
			"0s; 2s links all loss 10%; 3s links all loss 10%, rule drop * from n1 to n2; 5s links all loss 10%; 8s"},
		{"2s links all loss 30% for 6s; 3s links n1 -> n2 latency 100ms; 12s reset links all",
			"0s; 2s links all loss 30%; 3s links all loss 30%, links n1 -> n2 latency 100ms; " +
				"8s links n1 -> n2 latency 100ms; 12s"},
		{"2s links all loss 10%; 3s links all latency 100ms for 1s; 5s recover",
			"0s; 2s links all loss 10%; 3s links all latency 100ms; 4s links all loss 10%; 5s"},
	} {
		t.Run(tt.faults, func(t *testing.T) {
			r := scenarios.Must("raft/kv/calm").WithFaults(tt.faults).Run(1, scenarios.Options{Story: true})
			var rows []string
			for _, p := range r.JSON().Phases {
				rows = append(rows, strings.TrimSpace(fmt.Sprint(p.From, " ", strings.Join(p.Faults, ", "))))
			}
			if diff := cmp.Diff(tt.want, strings.Join(rows, "; ")); diff != "" {
				t.Error(diff)
			}
		})
	}
}

func TestPhasesShowWhatAFaultCosts(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		name, store, settings, faults string
		want                          []string
	}{
		{"latency", "raft/kv", "", "2s links all latency 100ms for 5s", []string{`2s to 7s +- .* 2\d\dms +links all`}},
		{"lost quorum", "zab/zk", "", "2s crash 2 followers for 6s", []string{`2s to 8s +6s +0 of `}},
		{"paused quorum", "raft/kv", "no-check-quorum=true", "2s pause 2 followers for 3s", []string{`2s to 5s +3s `}},
		{"dead links", "raft/kv", "no-check-quorum=true", "2s links all loss 100% for 3s", []string{`2s to 5s +3s `}},
		{"only probes", "raft/kv", idle + " election-timeout=1s", "5s call move-leader node n1; 6s crash n1 for 5s",
			[]string{`6s to 11s +1\.\d+s +none tried`, `11s to \S+ +- +none tried`, "only the script's writes"}},
		{"probes of ZAB", "zab/zk", "", "1s call get x; 2s crash n1", []string{`7s to \S+ +- +none tried`}},
		{"refused change", "raft/kv", idle, "2s crash n3; 8s call member-remove node n2",
			[]string{"ErrUnhealthy", `2s to 13s +\S+ +none tried`}},
		{"sides", "raft/kv", "", "2s isolate n1; 4s call put x 1 at n1; 8s call put x 2",
			[]string{`1 of 2 .*: \{n1\} acknowledged 0, \{n2 n3\} 1\n`, "!during cuts"}},
		{"call at a fault", "raft/kv", "", "2s call put x 1; 2s pause all for 1s", []string{`2s to 3s +1s +0 of 1`}},
		{"open write", "raft/kv", "", "1s pause all; 2s call put x 1; 3s isolate n1", []string{`3s to 8s .* 1 waiting`,
			"!none succeeded later"}},
		{"put of a new znode", "zab/zk", "", "1s call put x 1", []string{`0s to .* 1 of 1 `}},
		{"sides of a clog", "raft/kv", "", "2s clog n1 for 3s",
			[]string{`\{n1\} acknowledged 0`, `t=5\.\S+ +all servers reach each other again`}},
		{"one lost message", "raft/kv", "", "2s rule drop * from n1 to * count 1",
			[]string{`!\} acknowledged`, `t=2\.\S+ +all servers reach each other again`}},
		{"many phases", "raft/kv", "", "1s pause n3 for 1s; 3s pause n3 for 1s; 5s pause n3 for 1s; " +
			"7s pause n3 for 1s; 9s pause all for 2s", []string{`9s to 11s +2s `, "worst 8 of 11 phases"}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			wantValidStory(t, tunedCalm(tt.store, 3, tt.settings).WithFaults(tt.faults), tt.want...)
		})
	}
}

func TestStoryOfAScenarioHasPhasesIfAWriteWasAnsweredDuringACut(t *testing.T) {
	t.Parallel()
	wantValidStory(t, scenarios.Must("raft/kv/calm"), "!no leader with quorum")
	wantValidStory(t, scenarios.Must("raft/kv/split-2-3"), "no leader with quorum", `\} acknowledged \d`)
}

// A hunt makes its runs without a story.
func TestFiguresOfAHuntCoverTheFaults(t *testing.T) {
	t.Parallel()
	calm := scenarios.Must("raft/kv/calm")
	timing := harness.GapsOf(calm.WithFaults("2s links all latency 100ms for 5s").Run(1, scenarios.Options{}), 1).Timing
	if timing.Median < 200*time.Millisecond || timing.From != 2*time.Second || timing.To != 7*time.Second {
		t.Error(timing)
	}

	// All clients are in reads when the leader crashes, so only the servers' side shows the failover.
	r := calm.WithSetting("election-timeout", "1s").WithFaults("5s crash leader for 10s").Run(28, scenarios.Options{})
	if r.WriteGap.NoLeader < time.Second {
		t.Error(r.WriteGap)
	}
}
