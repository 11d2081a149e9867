//go:build expensive

package systemtest

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"schism/checker"
	"schism/checker/zkspec"
	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/sim"
)

func TestChecksFollowTheScript(t *testing.T) {
	var manyPuts strings.Builder
	for i := range 60 {
		fmt.Fprintf(&manyPuts, "%dms call put k %d; ", 1000+50*i, i)
	}
	tests := []struct {
		name, scenario, script string
		// check is one that the run must have, or "".
		check string
	}{
		{"a removal", "raft/kv/calm", "1s call member-remove node n1", "members"},
		{"a removal in etcd's words", "zab/zk/calm",
			"1s call member-remove node n1; 2s call member-remove node n2; 3s crash {n1 n2 n3}; 4s call put x 1", ""},
		{"two of three voters", "raft/kv/calm",
			"1s call member-remove node n1; 2s call member-remove node n2; 3s crash n3; 4s call put x 1", "members"},
		{"a reconfig", "zab/zk/calm", "1s call reconfig members n3,n4,n5; 2s crash {n1 n2 n3}; 4s call put x 1",
			"reconfig-arguments"},
		{"a removal in upper case", "raft/kv/calm", "1s call MEMBER-REMOVE node n1", "members"},
		{"a reconfig in upper case", "zab/zk/calm", "1s call Reconfig members n3,n4,n5", "reconfig-arguments"},
		{"a replacement", "raft/kv/calm", "1s call member-remove node n5; 2s call member-replace node n4 by n5",
			"members"},
		{"a replacement by c2", "raft/kv/calm", "1s call member-replace node n4 by n5 at leader by c2", "members"},
		{"servers that do not exist", "raft/kv/calm",
			"1s call member-add node n6; 2s call member-replace node n4 by n6; 3s call member-remove node n7",
			"members"},
		{"a server that does not exist joins", "zab/zk/calm", "1s call reconfig joining n6; 2s call put x 1", ""},
		{"a server that does not exist shall lead", "raft/kv/calm", "1s call move-leader node n6", ""},
		{"transfers", "raft/kv/calm", "3s call move-leader node n1; 6s call move-leader node n2", ""},
		{"a watch", "raft/kv/calm", "1s call watch a id 1 by c2; 2s call put a 1", "watches"},
		{"a lease that outlasts the run", "etcd/watch", "1s call lease-grant lease 4d2 ttl 3600", ""},
		{"no client asks for the lock", "etcd/lock", manyPuts.String(), ""},
		{"no client opens the bank", "etcd/bank", "1s call put a 1", ""},
		{"a long log without snapshots", "zab/zk/update-delete", manyPuts.String(), ""},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			r := scenarios.Must(tt.scenario).WithFaults(tt.script).Run(1, harness.Options{})
			if r.Verdict != checker.Valid {
				t.Fatalf("correct servers have the result %v %s", r.Violations, r.Reasons())
			}
			isWanted := func(j harness.Judgement) bool { return j.Check == tt.check }
			if tt.check != "" && !slices.ContainsFunc(r.Judgements, isWanted) {
				t.Errorf("the run lacks the check %s: %v", tt.check, r.Judgements)
			}
		})
	}
}

// Under this loss, the closing of a session waits for seconds in the queue of the leader.
func TestQueuedExpiryIsNotLate(t *testing.T) {
	s := scenarios.Must("zab/zk/aimed").WithServers(4).WithSetting("quorum-sync", "true").WithFaults(`
		2s call reconfig leaving n1; 2.001s call reconfig leaving n1; 2.301s call reconfig leaving n1
		3.301s call delete a at n4; 6.301s call put x val_1_ at n3; 6.302s call delete b
		6.322s links * loss 20%; 9.322s call delete a at n2`)
	queue := new(longestQueue)
	if r := s.Run(945, harness.Options{Watch: queue}); r.Verdict != checker.Valid {
		t.Errorf("correct servers have the result %v %s", r.Violations, r.Reasons())
	}
	if queue.longest < 2*time.Second {
		t.Errorf("requests have waited for only %v after an expiry; choose another seed", queue.longest)
	}
}

// longestQueue measures how long the queue of a leader lasts after a session has expired there.
type longestQueue struct {
	leader  sim.NodeID
	since   sim.Time
	longest time.Duration
}

func (q *longestQueue) Observe(_ sim.View, s *sim.StepInfo) error {
	server, isServer := s.Machine.(zkspec.Queueing)
	isExpiry := func(e sim.Effect) bool { return e.Kind == sim.EffectMark && e.Name == "session-expired" }
	switch {
	case !isServer:
	case q.leader == 0 && server.Queues() && slices.ContainsFunc(s.Effects, isExpiry):
		q.leader = s.Node
		q.since = s.At
	case q.leader == s.Node && server.Queues():
		q.longest = max(q.longest, s.At.Sub(q.since))
	case q.leader == s.Node:
		q.leader = 0
	}
	return nil
}

func TestChecksFollowTheWorkloadOfAHandwrittenCase(t *testing.T) {
	const text = "-- case --\nschema 2\nscenario raft/kv/calm\nseed 1\n-- workload --\n" +
		"c1 1s member-remove node n1\nc1 1s put a 1\nc1 5s put a 2\n-- schedule --\n"
	c, err := scenarios.Table(scenarios.All).ParseCase([]byte(text))
	if err != nil {
		t.Fatal(err)
	}
	if err := c.Settle(); err != nil || c.Expect != scenarios.Clean {
		t.Errorf("the case has the result %q and the error %v:\n%s", c.Expect, err, c.Story)
	}
}

func TestTimelineCountsTheVoters(t *testing.T) {
	s := scenarios.Must("zab/zk/calm").
		WithFaults("1s call reconfig leaving n1,n2; 2s crash {n1 n2 n3}; 4s call put x 1")
	story := s.Run(1, harness.Options{Story: true}).Story()
	if !strings.Contains(story, "n4 and n5 reach 2 of 3 voters, which is a quorum") ||
		strings.Contains(story, "majority") {
		t.Errorf("the story counts other servers:\n%s", story)
	}
}
