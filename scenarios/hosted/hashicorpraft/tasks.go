package hashicorpraft

import (
	"slices"
	"strings"
	"time"

	"schism/checker"
	"schism/checker/model"
	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/sim"
)

// A stored case may list the operator's requests as tasks among the operations of the clients, as in
// "c2 20ms raft transfer and add-voter n3". No run draws such tasks. This file lets those cases replay.

// serviceFor returns the service of the run r. It accepts tasks if the scenario has an operator.
func serviceFor(r *scenarios.Run, hasOperator bool) scenarios.ServiceOf[model.Request, model.Reply] {
	y := service
	y.GiveUp = 5 * time.Second // a leader that removes itself causes an election
	if !hasOperator {
		return y
	}

	harness.Opt(r, "operator", "requests", nil) // a stored case may have this line, which has no effect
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
	y.Final.Reads = func(history []sim.Op, server sim.NodeID) []model.Request {
		return service.Final.Reads(withoutTasks(history), server)
	}
	y.Final.Settled = func(history []sim.Op) bool { return service.Final.Settled(withoutTasks(history)) }
	return y
}

// isTask reports whether op is a task. Its whole text is in Do.
func isTask(op model.Request) bool { return strings.HasPrefix(op.Do, "raft ") }

func withoutTasks(history []sim.Op) []sim.Op {
	return slices.DeleteFunc(slices.Clone(history), func(op sim.Op) bool { return isTask(op.Input.(model.Request)) })
}
