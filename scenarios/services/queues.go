package services

import (
	"fmt"
	"slices"

	"schism/checker"
	"schism/checker/model"
	"schism/scenarios/harness"
	"schism/scenarios/internal/cases/recorded"
	"schism/scenarios/internal/clients/promise"
	"schism/sim"
	"schism/sim/printable"
)

// This file has the operations and the verdicts that only a queue has. A dequeue without an answer may have taken an
// element that no client has seen, so it can hide a loss.

const totalQueue = "total-queue"

// dequeueMixes maps the values of the setting workload.dequeues to the operations of a run at the level total-queue.
// Runs without dequeues show every loss, and those with as many dequeues as enqueues often find the queue empty.
var dequeueMixes = map[string][]string{
	"none": {"enqueue"},
	"some": {"enqueue", "enqueue", "dequeue"},
	"many": {"enqueue", "dequeue"},
}

// setUpQueue prepares a run of a queue, whose operations d draws.
func (s *service) setUpQueue(r *harness.Run, d *drawer) {
	run := harness.PromisesOf(r)
	if s.ready.Last().Level != totalQueue || run.IsSurvey {
		return
	}
	run.BlamesDequeues = true
	if s.hasDefaultOperations {
		mixed := *s
		mixed.Operations = dequeueMixes[harness.Vary(r, recorded.Dequeues, "none", "some", "many")]
		if mixed.Operations != nil {
			d.service = &mixed
		}
	}
}

// isUnansweredDequeue reports whether op is a dequeue with an unknown outcome.
func isUnansweredDequeue(op sim.Op) bool {
	return op.Outcome == sim.Unknown && op.Input.(model.Request).Do == "dequeue"
}

// withLateAnswers returns the history of a queue that redelivers, in which each dequeue has the element that its client
// program has returned after the dequeue was given up. The program may have confirmed that element, so the server need
// not deliver it again.
func (s *service) withLateAnswers(run *promise.Run, history []sim.Op) []sim.Op {
	if !s.Redelivers || len(run.Late) == 0 {
		return history
	}
	history = slices.Clone(history)
	for _, late := range run.Late {
		var op *sim.Op
		for i := range history {
			if history[i].Client == late.Client && history[i].CallSeq <= late.Begun {
				op = &history[i]
			}
		}
		if reply, _ := late.Output.(model.Reply); reply.Value != "" && op != nil && isUnansweredDequeue(*op) {
			op.Outcome = sim.OK
			op.Output = reply
			op.Return = late.At
			op.ReturnSeq = late.Seq
		}
	}
	return history
}

// undelivered returns the acknowledged enqueues whose elements no dequeue has returned. The history must be typed.
func undelivered(history []sim.Op) (enqueues []model.Request) {
	isDelivered := map[[2]string]bool{}
	for _, op := range history {
		if in := op.Input.(model.Request); in.Do == "dequeue" && op.Outcome == sim.OK {
			out, _ := op.Output.(model.Reply)
			isDelivered[[2]string{in.Key, out.Value}] = true
		}
	}
	for _, op := range history {
		in := op.Input.(model.Request)
		if in.Do == "enqueue" && op.Outcome == sim.OK && !isDelivered[[2]string{in.Key, in.Value}] {
			enqueues = append(enqueues, in)
		}
	}
	return enqueues
}

// blameDequeues judges a history without a verdict at the level total-queue again. It leaves out each missing
// element together with an unanswered dequeue of its queue. If there are enough of these, a correct queue can have
// produced the history, and no other level asks more of operations with unknown outcomes. Otherwise the result is the
// given inconclusive report.
func (s *service) blameDequeues(run *promise.Run, history []sim.Op, budget checker.Budget,
	inconclusive checker.Report) checker.Report {
	if checker.EachTyped(history, func(*sim.Op, *model.Request, *model.Reply) {}) != nil {
		return inconclusive
	}
	history = typed(history)
	missing := undelivered(history)
	for _, enqueue := range missing {
		i := slices.IndexFunc(history, func(op sim.Op) bool {
			return isUnansweredDequeue(op) && op.Input.(model.Request).Key == enqueue.Key
		})
		if i < 0 || s.Redelivers {
			return inconclusive
		}
		history = slices.DeleteFunc(slices.Delete(history, i, i+1), func(op sim.Op) bool {
			in := op.Input.(model.Request)
			return in.Do == "enqueue" && in.Key == enqueue.Key && in.Value == enqueue.Value
		})
	}
	r := s.judgeAt(totalQueue, history, budget)
	if r.Verdict != checker.Valid {
		return inconclusive
	}
	run.Blamed = len(missing)
	r.Reason += fmt.Sprintf(", if dequeues without an answer have taken %s; Workload.Redelivers rules that out",
		printable.Count(len(missing), "missing element"))
	return r
}

// drainRedelivered is drainFully for a queue that redelivers. An element that a client has never confirmed returns
// only after a timeout, so each round asks again for all elements that are missing.
func drainRedelivered(history []sim.Op, server sim.NodeID) []model.Request {
	dequeues := drainFully(history, server)
	planned := map[string]int{}
	for _, r := range dequeues {
		planned[r.Key]++
	}
	for _, enqueue := range undelivered(typed(history)) {
		planned[enqueue.Key]--
		if planned[enqueue.Key] <= 0 { // one more must find the queue empty
			dequeues = append(dequeues, model.Request{Do: "dequeue", Key: enqueue.Key, Server: server.String()})
		}
	}
	return dequeues
}

// drainRefilled is drainFully for a queue that may call itself empty too early, for example while it loads. Once it has
// delivered an element after that, a round asks for all that are missing. With one element in each round, the time
// would end before the queue is empty, and the run would have no verdict.
func drainRefilled(history []sim.Op, server sim.NodeID) []model.Request {
	wasEmpty := map[string]bool{}
	for _, op := range typed(history) {
		key := op.Input.(model.Request).Key
		switch out, _ := op.Output.(model.Reply); {
		case !isFinalRead(op) || op.Outcome != sim.OK:
		case out.Value == "":
			wasEmpty[key] = true
		case wasEmpty[key]:
			return drainRedelivered(history, server)
		}
	}
	return drainFully(history, server)
}

// onceDrained adds isDrained to a FinalReads.Settled, which may be nil. That of a run with promises accepts any history
// without a violation, and so also one that has no verdict because the queue still delivers.
func onceDrained(isSettled func([]sim.Op) bool) func([]sim.Op) bool {
	if isSettled == nil {
		return nil
	}
	return func(history []sim.Op) bool { return isDrained(history) && isSettled(history) }
}

// isRedelivered implements FinalReads.Settled for a queue that redelivers.
func isRedelivered(history []sim.Op) bool {
	return isDrained(history) && len(undelivered(typed(history))) == 0
}

// blamesDequeues reports whether a report on a run, which may be nil, needs blameDequeues.
func blamesDequeues(run *promise.Run, level string, r checker.Report) bool {
	return run != nil && run.BlamesDequeues && level == totalQueue && r.Verdict == checker.Unknown
}
