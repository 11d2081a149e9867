package explain

import (
	"strings"
	"testing"

	"schism/checker"
	"schism/scenarios/harness"
	"schism/sim"
)

// word is a message without fields.
type word string

func (w word) Kind() string                 { return string(w) }
func (word) String() string                 { return "" }
func (w word) Fold(d sim.Digest) sim.Digest { return d.MixString(string(w)) }

// The server n1 counts the vote of n2 twice. Neither copy is the message after which it answers.
func TestADuplicateAnswerIsShown(t *testing.T) {
	c1, n1, n2, n3 := sim.Client(1), sim.Server(1), sim.Server(2), sim.Server(3)
	trace := newCausalTrace(words{system: new(harness.System)})
	step := func(n sim.NodeID, sentBy uint64, m word, effects ...sim.Effect) uint64 {
		seq, ev := uint64(len(trace.Events)), &sim.Event{Kind: sim.Timeout}
		if sentBy != 0 {
			ev = &sim.Event{Kind: sim.Receive, From: trace.Events[sentBy].Node, Msg: m}
		}
		info := &sim.StepInfo{Seq: seq, Node: n, Event: ev, Effects: effects}
		trace.Trace(&sim.Record{SentBy: sentBy, StepInfo: info})
		return seq
	}
	var ops []sim.Op
	for i, grant := range []word{"Accept", "Grant"} {
		call := step(c1, 0, "", sim.Effect{Kind: sim.EffectInvoke, Value: "take"})
		asks := step(n1, call, "Request")
		votes := step(n2, asks, "Claim")
		for range 1 + i {
			step(n1, votes, grant)
		}
		answers := step(n1, step(n3, asks, "Claim"), grant)
		end := step(c1, answers, "Reply", sim.Effect{Kind: sim.EffectReturn, Outcome: sim.OK, Value: 1})
		ops = append(ops, sim.Op{Client: c1, Input: "take", CallSeq: call, ReturnSeq: end})
	}
	v := &sim.Violation{ID: "linearizability", Seq: ops[1].ReturnSeq}
	judged := checker.Report{Check: v.ID, Verdict: checker.Invalid, Core: ops, Blocked: 1, Seen: v.Seq}
	s := trace.investigate(nil, &harness.Report{Scenario: &harness.Scenario{},
		Result: &sim.Result{History: ops}, Violations: []*sim.Violation{v},
		Judgements: []harness.Judgement{{Report: judged}},
	}).slice().String()
	if !strings.Contains(s, "<- n2 Grant (a duplicate)") || strings.Count(s, "duplicate") != 1 {
		t.Errorf("want one duplicate of n2 in:\n%s", s)
	}
}
