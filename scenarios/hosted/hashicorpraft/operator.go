package hashicorpraft

import (
	"slices"
	"strings"
	"time"

	"schism/checker"
	"schism/scenarios"
	"schism/sim"
)

// The operator's tasks; NODE stands for a server. Voters are added more often than removed, so that clusters stay
// large enough to be split.
var (
	maintenance = []string{"raft snapshot", "raft transfer"}
	membership  = []string{"raft add-voter NODE", "raft add-voter NODE", "raft add-voter NODE",
		"raft add-nonvoter NODE",
		"raft demote NODE", "raft remove NODE", "raft transfer", "raft snapshot"}
)

func isTask(op string) bool { return strings.HasPrefix(op, "raft ") }

// operated returns the service, with a task in the place of one in six operations. Its judge does not see the tasks.
func operated(tasks []string, servers []sim.NodeID) scenarios.ServiceOf[string, output] {
	y := service
	y.GiveUp = 5 * time.Second // a leader that removes itself causes an election
	y.Op = func(pick func(n int) int, unique string) string {
		if len(tasks) == 0 || pick(6) < 5 {
			return service.Op(pick, unique)
		}
		return strings.Replace(tasks[pick(len(tasks))], "NODE", servers[pick(len(servers))].String(), 1)
	}
	y.ReadOnly = func(op string) bool { return isTask(op) || service.ReadOnly(op) } // a task may be sent twice
	y.Disrupts = func(op string) bool { return isTask(op) && op != "raft snapshot" }
	y.Judge = func(history []sim.Op, budget checker.Budget) []checker.Report {
		own := slices.DeleteFunc(slices.Clone(history), func(op sim.Op) bool { return isTask(op.Input.(string)) })
		return service.Judge(own, budget)
	}
	return y
}
