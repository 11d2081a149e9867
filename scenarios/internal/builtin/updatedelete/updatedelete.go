// Package updatedelete has the introductory scenarios: during a 2|3 partition, one client updates a record on the small
// side and another deletes it on the large side. Then both read it.
package updatedelete

import (
	"fmt"
	"strings"
	"time"

	"schism/checker"
	"schism/nemesis"
	"schism/raft"
	"schism/raft/kvapi"
	"schism/raft/kvserver"
	"schism/scenarios/harness"
	"schism/scenarios/internal/builtin/raftkv"
	"schism/scenarios/internal/builtin/splitbrain"
	"schism/scenarios/internal/builtin/zabzk"
	"schism/scenarios/internal/cases/quorums"
	"schism/scenarios/internal/plans/faultplan"
	"schism/sim"
	"schism/zab"
	"schism/zab/zkapi"
	"schism/zab/zkserver"
)

// Raft and ZAB are the example with correct servers.
var (
	Raft = example.On("raft/kv", etcd(nil), harness.MarkMajorityAcked, "log-truncated")
	ZAB  = example.On("zab/zk", zooKeeper(nil), harness.MarkMajorityAcked, "history-truncated")
)

// Scenarios lists the examples and their twins without the quorum rule.
var Scenarios = []*harness.Scenario{
	Raft,
	twin("raft/kv", etcd(func(c *kvserver.Config) {
		c.Raft.Rules, c.Raft.CheckQuorum = &raft.Rules{}, false
		splitbrain.WeakenRaft(c.Raft.Rules)
	}), raft.CommitQuorum, raft.ElectionSafety),
	ZAB,
	twin("zab/zk", zooKeeper(func(c *zkserver.Config) {
		c.Zab.Rules = &zab.Rules{}
		splitbrain.WeakenZAB(c.Zab.Rules)
	}), zab.CommitQuorum, zab.OneLeaderPerEpoch),
}

// giveUp is long enough for a client to try every server. By healAt, c1 has given up on all its operations.
const (
	giveUp = 3 * time.Second
	healAt = 14 * time.Second
)

// splitFault returns the split for a number of servers. Further servers join the small side while it stays a minority.
func splitFault(servers int) string {
	const usual, usualMinority = 5, 2
	small := "n1 n5"
	large := "n2 n3 n4"
	switch servers {
	case 3:
		small, large = "n3", "n1 n2"
	case 4:
		small, large = "n4", "n1 n2 n3"
	}
	for n := usual + 1; n <= servers; n++ {
		if usualMinority+n-usual <= (servers-1)/2 {
			small += fmt.Sprint(" ", sim.Server(n))
		} else {
			large += fmt.Sprint(" ", sim.Server(n))
		}
	}
	return fmt.Sprintf("split {%s c1} | {%s c2}", small, large)
}

func plan(_ sim.Chooser, servers, _ []sim.NodeID) nemesis.Schedule {
	return must(nemesis.ParseSchedule(fmt.Sprintf("2s %s\n%v heal", splitFault(len(servers)), healAt)))
}

// showGap returns the faults under which both groups of a gap decide. The first leader is on the side of c1, which can
// commit. If the gap is only one between two election quorums, they are split before the first term, which each then
// wins.
func showGap(gap quorums.Gap, servers int) nemesis.Schedule {
	small := strings.Split(gap.Others.String(), ", ")
	large := strings.Split(((1<<servers - 1) &^ gap.Others).String(), ", ")
	split := fmt.Sprintf("split {%s c1} | {%s c2}", strings.Join(small, " "), strings.Join(large, " "))
	text := fmt.Sprintf("10ms provoke %v timeout\n2s %s", small[0], split)
	if gap.AreRivals {
		text = fmt.Sprintf("5ms %s\n10ms provoke %v timeout\n20ms provoke %v timeout", split, small[0], large[0])
	}
	return must(nemesis.ParseSchedule(fmt.Sprintf("%s\n%v heal", text, healAt)))
}

var example = faultplan.Template{
	Name: "update-delete", Servers: 5, Clients: 2,
	Doc:    "Partition 2|3: c1 updates a record on the small side, c2 deletes it on the large side",
	Plan:   plan,
	Budget: faultplan.Partitions,
	HealAt: healAt, Settle: 16 * time.Second, Whole: true,
	Network: sim.Link{Min: faultplan.LAN.Min, Max: faultplan.LAN.Max}, Disk: faultplan.SSD,
}

func etcd(mutate func(*kvserver.Config)) harness.System {
	return scripted[kvserver.Operation, kvapi.Op, kvapi.Output](
		raftkv.NewRaftKV(raftkv.RaftSetup{Sessions: true, GiveUp: giveUp, Mutate: mutate}),
		[]string{"1s put color blue", "1.1s put color green", "4s get color"},
		[]string{"4.5s delete color", "1s get color", "11s get color"})
}

func zooKeeper(mutate func(*zkserver.Config)) harness.System {
	return scripted[zkserver.Operation, zkapi.Op, zkapi.Output](
		zabzk.NewZabZK(zabzk.ZabSetup{GiveUp: giveUp, Mutate: mutate}),
		[]string{"1s create /color blue", "1.1s set /color green", "4s sync /color", "0s get /color"},
		[]string{"4.5s delete /color", "1s sync /color", "0s get /color", "11s sync /color", "0s get /color"})
}

// scripted returns y with fixed operations for each client, and a short story.
func scripted[O fmt.Stringer, In, Out any](y harness.System, work ...[]string) harness.System {
	setup := y.Setup
	y.Timeline = timeline
	y.Protocol.Deployment.ShowGap = showGap
	y.Protocol.Deployment.GapDoc = "Partition under other quorums: c1 updates a record on one side, c2 deletes it " +
		"on the other"
	y.Setup = func(r *harness.Run) harness.System {
		parts := setup(r)
		clients := parts.Service.(harness.Clients[O, In, Out])
		clients.Draw = func(ops []O, _ sim.Chooser, id sim.NodeID) []O {
			for _, line := range work[(id.Number()-1)%len(work)] {
				ops = append(ops, must(clients.Parse(line)))
			}
			return ops
		}
		parts.Service = clients
		return parts
	}
	return harness.Provided(y)
}

// twin returns the example with a system that lacks the quorum rule. Its first commit usually breaks an invariant,
// long before the split, so the run continues until the clients have seen the harm. Their answers are judged by the
// values alone, which is easier to follow than the revisions of two logs.
func twin(prefix string, y harness.System, invariants ...string) *harness.Scenario {
	setup := y.Setup
	y.Outside = true
	y.Protocol.Deployment.PastViolations = true
	y.Setup = func(r *harness.Run) harness.System {
		parts := setup(r)
		parts.SafetyOnly, parts.Availability = true, checker.Availability{}
		judgeOfStore := parts.Judge
		parts.Judge = func(history []sim.Op, budget checker.Budget) []checker.Report {
			if !splitbrain.CanJudge(history) {
				return judgeOfStore(history, budget)
			}
			return []checker.Report{splitbrain.Judge(history, budget)}
		}
		return parts
	}
	s := example.On(prefix, harness.Provided(y))
	s.Name = prefix + "/split-brain"
	s.Finds = append([]string{checker.Linearizability}, invariants...)
	s.Doc = "Partition 2|3 without the quorum rule: two of five servers may commit (must be found)"
	return s
}

func must[T any](v T, err error) T {
	if err != nil {
		panic("updatedelete: invalid script: " + err.Error())
	}
	return v
}
