package harness

import (
	"fmt"
	"strings"

	"schism/checker"
	"schism/sim"
	"schism/sim/printable"
)

// KVOp is an operation of [KV]: "put x 1.2" or "get x". A server answers a get with the value as a string, or with ""
// if the key has none. The answer to a put is ignored.
type KVOp struct {
	Put        bool
	Key, Value string
}

// String returns the operation as it stands in a case.
func (o KVOp) String() string {
	if o.Put {
		return "put " + o.Key + " " + o.Value
	}
	return "get " + o.Key
}

// maxKVKeys bounds the keys of [KV], each of which is named by one letter.
const maxKVKeys = 26

// KV returns a built-in service: clients put and get the values of keys, and the answers must be linearizable. keys is
// the number of keys, from 1 to 26; KV panics if it is out of this range. All drawn values differ, so the judge needs
// no search and always reaches a verdict.
func KV(keys int) ServiceOf[KVOp, string] {
	if keys < 1 || keys > maxKVKeys {
		panic(fmt.Sprintf("harness: KV of %d keys: want 1 to %d", keys, maxKVKeys))
	}
	return ServiceOf[KVOp, string]{
		Op: func(pick func(n int) int, unique string) KVOp {
			op := KVOp{Key: string(rune('a' + ('x'-'a'+pick(keys))%maxKVKeys))}
			if pick(2) == 1 {
				op.Put, op.Value = true, unique
			}
			return op
		},
		Parse:    parseKV,
		Plainer:  plainerKV,
		ReadOnly: func(op KVOp) bool { return !op.Put },
		Judge:    judgeKV,
	}
}

// judgeKV is the judge of [KV]. It searches only if a handwritten test has written a value twice.
func judgeKV(history []sim.Op, budget checker.Budget) []checker.Report {
	r := checker.JudgeRegisters(history, accessOfKV)
	if r.Verdict == checker.Unknown && repeatsValue(history) {
		return []checker.Report{checker.Judge(specOfKV, withAnswersOfKV(history), budget)}
	}
	if budget.Audits(history) {
		checker.AuditRegisters(&r, history, accessOfKV)
	}
	if budget%checker.VisualBudget == 0 { // the runs of a hunt do not pay for the copy
		checker.OfferVisualization(&r, specOfKV, withAnswersOfKV(history), budget)
	}
	return []checker.Report{r}
}

// repeatsValue reports whether two puts have the same key and value.
func repeatsValue(history []sim.Op) bool {
	written := map[KVOp]bool{}
	for _, op := range history {
		in, _ := op.Input.(KVOp)
		if written[in] {
			return true
		}
		written[in] = in.Put
	}
	return false
}

// withAnswersOfKV returns a history in which every answer is a string. As in accessOfKV, a put may have any answer, and
// a get without a string says nothing.
func withAnswersOfKV(history []sim.Op) (typed []sim.Op) {
	for _, op := range history {
		if a, ok := accessOfKV(&op); ok {
			if a.Write && op.Outcome == sim.OK {
				op.Output = "ok"
			}
			typed = append(typed, op)
		}
	}
	return typed
}

var specOfKV = &checker.Spec[string, KVOp, string]{
	Init: func() string { return "" },
	Step: func(value string, in *KVOp, out *string) (string, bool) {
		if in.Put {
			return in.Value, true
		}
		return value, out == nil || *out == value
	},
	Key:      func(in *KVOp) string { return in.Key },
	ReadOnly: func(in *KVOp) bool { return !in.Put },

	Describe:      describeKV,
	DescribeState: printable.Word,
}

// parseKV parses an operation that KVOp.String has printed.
func parseKV(text string) (KVOp, error) {
	switch f := strings.Fields(text); {
	case len(f) == 2 && f[0] == "get":
		return KVOp{Key: f[1]}, nil
	case len(f) == 3 && f[0] == "put":
		return KVOp{Put: true, Key: f[1], Value: f[2]}, nil
	}
	return KVOp{}, fmt.Errorf("want an operation such as \"put x 1.2\" or \"get x\", not %s", printable.Excerpt(text))
}

// plainerKV returns the same operation on the first key.
func plainerKV(op KVOp) []KVOp {
	if op.Key == "x" {
		return nil
	}
	op.Key = "x"
	return []KVOp{op}
}

// accessOfKV returns the operation as a read or write of a register, for the judge.
func accessOfKV(op *sim.Op) (checker.RegisterAccess, bool) {
	in, ok := op.Input.(KVOp)
	if in.Put || !ok {
		return checker.RegisterAccess{Register: in.Key, Write: true, Value: in.Value}, ok
	}
	value, ok := op.Output.(string)
	return checker.RegisterAccess{Register: in.Key, Value: value}, ok
}
