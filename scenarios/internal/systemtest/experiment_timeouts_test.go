package systemtest

import (
	"testing"

	"schism/scenarios"
)

func TestExperimentsWithTimeouts(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		store, settings, faults string
		want                    []string
	}{
		{"raft/kv", "", "2s isolate leader",
			[]string{`timing +election timeout 300ms, heartbeat 100ms\n`, `2s to 7s .* \d+ms +isolate leader`,
				"!notice"}},
		{"zab/zk", "", "2s isolate leader", []string{"timing +tick 100ms, sync limit 500ms, session timeout 2s\n"}},
		{"zab/zk", "tick=2s", "0s links all latency 150ms; 30s reset links all",
			[]string{`outage: \d\.\d+s`, "tick 2s, sync limit 10s, session timeout 28s\n", "!notice"}},
		{"zab/zk", "tick=2s", "5s isolate leader; 30s heal", []string{`outage: (9|1\d)\.\d+s`}},
		{"raft/kv", "election-timeout=5s", "2s isolate leader", []string{"notice +a fault came before the first"}},
		{"raft/kv", "election-timeout=10s heartbeat=1s", "30s crash follower",
			[]string{`outage: \d+ms, from 3\d\.`, "!notice"}},
	} {
		t.Run(tt.store+" "+tt.settings, func(t *testing.T) {
			wantValidStory(t, tunedCalm(tt.store, 3, tt.settings).WithFaults(tt.faults), tt.want...)
		})
	}
}

func TestPlanThatIsTooShortForItsTimeoutsHasANotice(t *testing.T) {
	t.Parallel()
	s := scenarios.Must("zab/zk/split-2-3")
	wantValidStory(t, s, "!timing|notice")
	wantValidStory(t, s.WithSetting("tick", "3s"), "tested no failover")
}
