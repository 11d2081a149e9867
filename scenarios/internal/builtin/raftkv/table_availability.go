package raftkv

import (
	"fmt"
	"strings"
	"time"

	"schism/nemesis"
	"schism/raft/kvserver"
	"schism/scenarios/harness"
	"schism/scenarios/internal/plans/faultplan"
)

// AvailabilityScenarios are the scenarios in which a healthy quorum must serve beside servers that disturb it.
var AvailabilityScenarios = []*harness.Scenario{
	{
		Name: "raft/kv/rejoin", Servers: 3, Clients: 1,
		Doc:    "A server with a complete log is cut off and rejoins, again and again: the leader must stay",
		Plan:   faultplan.Script(rejoins(12)),
		Budget: faultplan.Partitions,
		HealAt: 14 * time.Second, Settle: time.Minute, Network: faultplan.LAN, Disk: faultplan.SSD,
		Want: []string{"pre-vote-refused"},
		System: NewRaftKV(RaftSetup{SnapshotEvery: 50, Workload: kvserver.Workload{
			Ops: 13, Keys: 1, Mix: kvserver.Mix{Get: 1}, ThinkMin: time.Second, ThinkMax: time.Second}}),
	},
	{
		Name: "raft/kv/deaf-candidate", Servers: 5, Clients: 2,
		Doc:    "A server that hears nothing keeps campaigning while the others must replace their leader",
		Plan:   faultplan.Script("1s isolate n1\n3s heal\n3s cut all -> n1\n4s crash leader\n9s recover"),
		Budget: nemesis.Budget{Takes: nemesis.TakesDelivery | nemesis.TakesProcesses},
		HealAt: 9 * time.Second, Settle: time.Minute, Network: faultplan.LAN, Disk: faultplan.SSD,
		Want:   []string{"leader-elected"},
		System: NewRaftKV(RaftSetup{Workload: Revisions(15), varied: true, SnapshotEvery: 20, Sessions: true}),
	},
	faultplan.Rare(&raftRare, time.Minute).
		Named("survivors", "Random faults in which servers fail for good, also while followers forward writes").
		On("raft/kv", NewRaftKV(RaftSetup{Workload: anything(40), varied: true, SnapshotEvery: 20, Sessions: true}),
			harness.MarkMajorityAcked),
}

// rejoins returns a schedule that isolates n3 the given number of times, each for longer than an election timeout.
func rejoins(times int) string {
	var b strings.Builder
	for second := 2; second < 2+times; second++ {
		fmt.Fprintf(&b, "%ds isolate n3\n%d.8s recover\n", second, second)
	}
	return b.String()
}
