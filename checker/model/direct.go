package model

import (
	"maps"
	"math/big"
	"reflect"
	"slices"
	"strconv"

	"schism/checker"
	"schism/checker/internal/direct"
	"schism/checker/internal/literal"
	"schism/sim"
)

// withDirect sets spec.Decide to a check of package direct, and returns spec. checkFor returns the check for an initial
// state and the operations on one key, or nil if there is none.
//
// Programs may change a specification, and the check holds only for the original Step. So it is left out if Step has
// been replaced. Step must be a declared function, since closures of one literal cannot be told apart.
func withDirect[S any](spec *checker.Spec[S, Request, Reply], m Model,
	checkFor func(initial S, ops []direct.Op) direct.Check) *checker.Spec[S, Request, Reply] {

	original := reflect.ValueOf(spec.Step).Pointer()
	spec.Decide = func(s *checker.Spec[S, Request, Reply], history []sim.Op, o checker.Options) checker.Report {
		if reflect.ValueOf(s.Step).Pointer() != original || !m.isRegular(history) {
			return checker.Report{}
		}
		ops := directOps(history)
		check := checkFor(s.Init(), ops)
		if check == nil {
			return checker.Report{}
		}
		return direct.JudgeObject(check, ops, o)
	}
	return spec
}

// isRegular reports whether a history has only the requests of m, and no refused read. The direct checks assume both.
func (m Model) isRegular(history []sim.Op) bool {
	for i := range history {
		if in := requestOf(&history[i]); m.Check(in) != nil || in.Do == "read" && replyOf(&history[i]).No {
			return false
		}
	}
	return true
}

// directOps returns a history as package direct takes it.
func directOps(history []sim.Op) []direct.Op {
	ops := make([]direct.Op, len(history))
	for i := range history {
		in, out := requestOf(&history[i]), replyOf(&history[i])
		ops[i] = direct.Op{Op: &history[i],
			In:  direct.Request{Do: in.Do, Key: in.Key, Value: in.Value, From: in.From, To: in.To, Server: in.Server},
			Out: direct.Reply{No: out.No, Value: out.Value, Values: out.Values}}
	}
	return ops
}

// queueCheck returns the direct check of [Queue], unless a drain is among ops: the check does not take it as atomic.
func queueCheck(initial []string, ops []direct.Op) direct.Check {
	if len(initial) > 0 || slices.ContainsFunc(ops, func(o direct.Op) bool { return o.In.Do == "drain" }) {
		return nil
	}
	return direct.Queue
}

// setCheck returns the direct check of [Set].
func setCheck(initial map[string]string, _ []direct.Op) direct.Check {
	if len(initial) > 0 {
		return nil
	}
	return direct.Set
}

// counterCheck returns the direct check of [Counter].
func counterCheck(initial int64, ops []direct.Op) direct.Check {
	if direct.Overflows(big.NewInt(initial), ops) {
		return nil
	}
	return direct.Counter(initial)
}

// bankCheck returns the direct check of [Bank].
func bankCheck(initial map[string]string, ops []direct.Op) direct.Check {
	var accounts []literal.Account
	for _, name := range slices.Sorted(maps.Keys(initial)) {
		balance, err := strconv.ParseInt(initial[name], 10, 64)
		if err != nil || balance < 0 {
			return nil
		}
		accounts = append(accounts, literal.Account{Name: name, Balance: balance})
	}
	if direct.Overflows(direct.Total(accounts), ops) {
		return nil
	}
	return direct.Bank(accounts)
}
