package hashicorpraft

import (
	"strings"

	"schism/checker"
	"schism/scenarios"
	"schism/sim"
)

// Replace this file with the operations and the judge of your own state machine. For most, the judge is
// scenarios.Linearizable with a checker.Spec.

// output is the type of the results of Apply and Query.
type output = string

// service puts and gets three keys.
var service = scenarios.ServiceOf[string, output]{
	Op: func(pick func(n int) int, unique string) string {
		key := [...]string{"x", "y", "z"}[pick(3)]
		return [...]string{"get " + key, "put " + key + " " + unique}[pick(2)]
	},
	ReadOnly: func(op string) bool { return strings.HasPrefix(op, "get ") },
	Judge: func(history []sim.Op, _ checker.Budget) []checker.Report {
		return []checker.Report{checker.JudgeRegisters(history, access)}
	},
}

func access(op *sim.Op) (checker.RegisterAccess, bool) {
	verb, rest, _ := strings.Cut(op.Input.(string), " ")
	key, value, _ := strings.Cut(rest, " ")
	if verb == "get" {
		value, _ = op.Output.(output)
	}
	return checker.RegisterAccess{Register: key, Write: verb == "put", Value: value}, verb == "get" || verb == "put"
}
