package hashicorpraft

import (
	"slices"
	"strings"
	"time"

	"schism/checker"
	"schism/checker/model"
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

// isTask reports whether op is a task. Its whole text is in Do.
func isTask(op model.Request) bool { return strings.HasPrefix(op.Do, "raft ") }

// operated returns the service, with a task in the place of one in four operations. Its judge does not see the tasks.
func operated(tasks []string, servers []sim.NodeID) scenarios.ServiceOf[model.Request, model.Reply] {
	y := service
	y.GiveUp = 5 * time.Second // a leader that removes itself causes an election
	if len(tasks) == 0 {
		return y
	}
	y.Op = func(pick func(n int) int, unique string) model.Request {
		if pick(4) < 3 {
			return service.Op(pick, unique)
		}
		task, node := tasks[pick(len(tasks))], servers[pick(len(servers))]
		return model.Request{Do: strings.Replace(task, "NODE", node.String(), 1)}
	}
	y.Parse = func(text string) (model.Request, error) {
		if task := (model.Request{Do: text}); isTask(task) {
			return task, nil
		}
		return service.Parse(text)
	}
	y.ReadOnly = func(op model.Request) bool { return isTask(op) || service.ReadOnly(op) } // a task may be sent twice
	y.Disrupts = func(op model.Request) bool { return isTask(op) && op.Do != "raft snapshot" }
	y.Judge = func(history []sim.Op, budget checker.Budget) []checker.Report {
		return service.Judge(withoutTasks(history), budget)
	}
	if final := service.Final; final.Reads != nil {
		y.Final.Reads = func(history []sim.Op, server sim.NodeID) []model.Request {
			return final.Reads(withoutTasks(history), server)
		}
	}
	if settled := service.Final.Settled; settled != nil {
		y.Final.Settled = func(history []sim.Op) bool { return settled(withoutTasks(history)) }
	}
	return y
}

func withoutTasks(history []sim.Op) []sim.Op {
	return slices.DeleteFunc(slices.Clone(history), func(op sim.Op) bool { return isTask(op.Input.(model.Request)) })
}
