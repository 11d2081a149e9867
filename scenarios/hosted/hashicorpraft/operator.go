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

// operator describes the tasks among the operations of the clients.
type operator struct {
	// tasks are drawn with equal chances. Each NODE stands for a server, and "and" joins steps that begin at once.
	tasks []string
	// every is the mean number of operations for each task.
	every int
}

var (
	maintenance = operator{[]string{"raft snapshot", "raft transfer"}, 4}
	// Voters are added more often than removed, so that clusters stay large enough to be split. The next change would
	// repair a wrong membership, so changes are few, and some come in pairs.
	membership = operator{[]string{"raft add-voter NODE", "raft add-voter NODE and add-voter NODE",
		"raft add-voter NODE and add-voter NODE and add-voter NODE", "raft add-nonvoter NODE and add-voter NODE",
		"raft demote NODE", "raft remove NODE and snapshot", "raft remove NODE and demote NODE",
		"raft transfer and add-voter NODE", "raft transfer", "raft transfer"}, 7}
)

// isTask reports whether op is a task. Its whole text is in Do.
func isTask(op model.Request) bool { return strings.HasPrefix(op.Do, "raft ") }

// service returns the service with the tasks of o. Its judge does not see them.
func (o operator) service(servers []sim.NodeID) scenarios.ServiceOf[model.Request, model.Reply] {
	y := service
	y.GiveUp = 5 * time.Second // a leader that removes itself causes an election
	if len(o.tasks) == 0 {
		return y
	}
	y.Op = func(pick func(n int) int, unique string) model.Request {
		if pick(o.every) < o.every-1 {
			return service.Op(pick, unique)
		}
		task := o.tasks[pick(len(o.tasks))]
		for strings.Contains(task, "NODE") {
			task = strings.Replace(task, "NODE", servers[pick(len(servers))].String(), 1)
		}
		return model.Request{Do: task}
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
