package direct

import (
	"fmt"
	"strings"
	"testing"

	"schism/checker"
	"schism/sim"
)

// parse returns the history of a text such as "add a; 2-9 read = a b". A reply follows "=", and "no" is a refusal. An
// operation runs after its predecessor, unless it begins with the events of its call and return. "read@n1" is a final
// read from n1.
func parse(t *testing.T, text string) (history []Op) {
	var seq uint64
	for line := range strings.SplitSeq(text, "; ") {
		o := Op{Op: &sim.Op{Process: len(history), Outcome: sim.OK, CallSeq: seq + 1, ReturnSeq: seq + 2}}
		if events, rest, _ := strings.Cut(line, " "); strings.Contains(events, "-") {
			if _, err := fmt.Sscanf(events, "%d-%d", &o.CallSeq, &o.ReturnSeq); err != nil {
				t.Fatalf("%s: %v", line, err)
			}
			line = rest
		}
		seq = o.ReturnSeq

		request, reply, _ := strings.Cut(line, " = ")
		request, o.In.Server, _ = strings.Cut(request, "@")
		o.In.Do, o.In.Value, _ = strings.Cut(request, " ")
		o.Out = Reply{No: reply == "no", Value: reply, Values: strings.Fields(reply)}
		history = append(history, o)
	}
	return history
}

// violationExamples has a history for each rule. cause is a part of the message, which identifies the rule.
var violationExamples = []struct {
	check          Check
	cause, history string
}{
	{Set, "no operation had added", "read = a"},
	{Set, "shows a twice", "add a; read = a a"},
	{Set, "was removed before", "add a; remove a; read = a"},
	{Set, "was in the set before", "add a; read"},
	{Set, "that the other lacks", "1-9 add a; 2-9 add b; 3-9 read = a; 4-9 read = b"},
	{Set, "shows b but lacks a", "1-9 read = b; 2-3 add a; add b"},
	{SetFull, "no operation added", "read = a"},
	{SetFinalRead, "final read and lacks a", "add a; read"},

	{Queue, "no operation had enqueued", "dequeue = a"},
	{Queue, "delivered more often", "enqueue a; dequeue = a; dequeue = a"},
	{Queue, "b overtakes a", "enqueue a; enqueue b; dequeue = b"},
	{Queue, "a was in it", "enqueue a; dequeue"},
	{Queue, "at each moment", "enqueue a; 3-9 dequeue; 4-5 enqueue b; dequeue = a"},
	{TotalQueue, "no operation enqueued", "dequeue = a"},
	{TotalQueue, "never delivered", "enqueue a; drain"},

	{Counter(0), "no sum of the amounts", "read = x"},
	{Counter(0), "at least 1", "add 1; read = 0"},
	{Counter(0), "at most 1", "add 1; read = 2"},
	{Counter(0), "no add is negative", "1-9 add 1; 2-3 read = 1; read = 0"},
	{Counter(0), "no order", "1-4 add 2; 2-5 read = 1" + strings.Repeat("; read = 2", shortPart)},
	{Bank(nil), "without a balance", "read = a"},
	{Bank(nil), "the account a twice", "read = a 0 a 0"},
	{totals(nil, false), "shows account a twice", "read = a 0 a 0"},
	{BankTotal(nil, false), "the balance -1", "read = a -1"},
	{BankTotal(nil, false), "total is 2, not 1", "read = a 1; read = a 2"},

	{Log(0, false), "refuses no append", "append a = no"},
	{Log(0, false), "x is no position", "append a = x"},
	{Log(0, false), "a and b at the index 0", "append a; append b; read = a; read = b"},
	{Log(0, false), "no operation appended", "read = a"},
	{Log(0, false), "it shows a twice", "append a; read = a a"},
	{Log(0, false), "appended only after", "read = a; append a"},
	{Log(0, false), "b without a before it", "append a; append b; read = b"},
	{Log(0, false), "an earlier read showed", "1-9 append a; 2-3 read = a; read"},
	{Log(0, false), "appended before it was called", "append a; read"},
	{Log(0, true), "not above that of a", "append a = 1; append b = 1"},
	{Log(0, false), "its index in the log is 0", "append a = 1; read = a"},
	{Log(0, false), "no room for a", "append a; append b = 0"},
	{Log(0, false), "can precede it", "append a = 1"},

	{Convergent(LastValue, empty), "no operation had written", "read@n1 = a"},
	{Convergent(Sequence, empty), "more often than it was written", "append a; read@n1 = a a"},
	{Convergent(LastValue, empty), "not converged", "write a; read@n1 = a; read@n2"},
	{Eventual(Elements, empty), "lacks the acknowledged add a", "add a; read@n1"},
	{Eventual(Sum, empty), "the acknowledged adds give 1", "add 1; read@n1 = 0"},
}

// empty returns the initial value of every key.
func empty(string) string { return "" }

func TestViolationsFire(t *testing.T) {
	for _, example := range violationExamples {
		t.Run(example.cause, func(t *testing.T) {
			report, _ := Judge(example.check, parse(t, example.history), checker.Options{Budget: checker.DefaultBudget})
			if report.Verdict != checker.Invalid || !strings.Contains(report.Cause, example.cause) {
				t.Errorf("got %v", report)
			}
		})
	}
}
