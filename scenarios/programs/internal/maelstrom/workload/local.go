package workload

import (
	"fmt"
	"strconv"

	"schism/checker"
	"schism/checker/model"
	"schism/scenarios/programs/internal/maelstrom/protocol"
	"schism/sim"
)

// This file has the workloads whose nodes need no messages to each other.

// newEcho returns the workload echo. The key of an operation is the number in its payload.
func newEcho() *Workload {
	return &Workload{
		NeedsAllAnswers: true,
		NewGenerator: func(func(int) int, int) Generator {
			next := values()
			return func(int) model.Request { return model.Request{Do: "echo", Key: next()} }
		},
		Request: func(op model.Request) protocol.Body { return protocol.Body{"type": "echo", "echo": payload(op)} },
		Judge:   judgeEchoes,
		check:   func(op model.Request) error { return oneOf(op, []string{"echo"}, op.Key) },
		result:  func(model.Request) string { return "echo" },
		decode:  decodeAnyValue,
	}
}

func payload(op model.Request) string { return "Please echo " + op.Key }

// decodeAnyValue is a Workload.decode for which null is a value like any other.
func decodeAnyValue(_ model.Request, result []byte) (model.Reply, error) {
	return model.Reply{Value: protocol.Canonical(result)}, nil
}

func judgeEchoes(history []sim.Op, _ checker.Budget) []checker.Report {
	answers := succeeded(history)
	r := checker.Passed("maelstrom-echo", len(answers))
	for _, op := range answers {
		want := strconv.Quote(payload(op.Input.(model.Request)))
		if op.Output.(model.Reply).Value != want {
			r.Verdict = checker.Invalid
			r.Reason = fmt.Sprintf("%s has sent %s, and got another value back", op.Client, want)
			r.Core = []sim.Op{op}
			r.Blocked = 0
			break
		}
	}
	return []checker.Report{r}
}

// succeeded returns the operations whose outcome is sim.OK.
func succeeded(history []sim.Op) (ops []sim.Op) {
	for _, op := range history {
		if op.Outcome == sim.OK {
			ops = append(ops, op)
		}
	}
	return ops
}

func newUniqueIDs() *Workload {
	return &Workload{
		NewGenerator: func(func(int) int, int) Generator {
			return func(int) model.Request { return model.Request{Do: "generate"} }
		},
		Request: func(model.Request) protocol.Body { return protocol.Body{"type": "generate"} },
		Judge:   judgeIDs,
		check:   func(op model.Request) error { return oneOf(op, []string{"generate"}) },
		result:  func(model.Request) string { return "id" },
		decode:  decodeAnyValue,
	}
}

func judgeIDs(history []sim.Op, _ checker.Budget) []checker.Report {
	answers := succeeded(history)
	r := checker.Passed("maelstrom-unique-ids", len(answers))
	first := make(map[string]*sim.Op, len(answers))
	for i := range answers {
		op := &answers[i]
		id := op.Output.(model.Reply).Value
		if other := first[id]; other != nil {
			r.Contradict(other, op, fmt.Sprintf("%s got the ID %.100s, which %s got too", op.Client, id, other.Client))
			break
		}
		first[id] = op
	}
	return []checker.Report{r}
}
