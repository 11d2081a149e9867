package model

import (
	"errors"
	"slices"
	"strconv"

	"schism/checker"
	"schism/checker/internal/literal"
	"schism/sim"
)

var errOnlyEmpty = errors.New("this model has no other initial state than the empty one")

// of returns the judge of a specification that has one initial state only.
func of[S any](spec func() *checker.Spec[S, Request, Reply]) judge {
	return func(history []sim.Op, initial string, o checker.Options) (checker.Report, error) {
		if initial != "" {
			return checker.Report{}, errOnlyEmpty
		}
		return checker.JudgeWith(spec(), history, o), nil
	}
}

// requestOf returns the input of op, or an empty request if it has another type.
func requestOf(op *sim.Op) *Request {
	switch in := op.Input.(type) {
	case *Request:
		return in
	case Request:
		return &in
	}
	return &Request{}
}

// replyOf returns the output of op, or an empty reply if it has none, or one of another type.
func replyOf(op *sim.Op) *Reply {
	switch out := op.Output.(type) {
	case *Reply:
		if out != nil {
			return out
		}
	case Reply:
		return &out
	}
	return &Reply{}
}

// ofRegisters returns the judge of the specifications whose state is one value.
func ofRegisters(shows func(seen, written string) bool) judge {
	return func(history []sim.Op, initial string, o checker.Options) (checker.Report, error) {
		state, err := initialValues(history, initial)
		if err != nil {
			return checker.Report{}, err
		}
		spec := registers(state.Default, shows)
		if state.Keys != nil {
			startEachKey(spec, state)
		}
		return checker.JudgeWith(spec, history, o), nil
	}
}

// initialValues parses the initial values of registers. In a history without keys, the whole text is one value.
func initialValues(history []sim.Op, initial string) (literal.State, error) {
	if initial != "" && slices.ContainsFunc(history, func(op sim.Op) bool { return requestOf(&op).Key != "" }) {
		return literal.ParseState(initial)
	}
	return literal.State{Default: literal.Value(initial)}, nil
}

// startEachKey gives each register of spec its own initial value. Spec.Init has no key, so a placeholder stands for it.
func startEachKey(spec *checker.Spec[string, Request, Reply], state literal.State) {
	const placeholder = "\x00initial"
	spec.Init = func() string { return placeholder }
	spec.Step = func(value string, in *Request, out *Reply) (string, bool) {
		if value != placeholder {
			return stepRegister(value, in, out)
		}
		next, allowed := stepRegister(state.Of(in.Key), in, out)
		if next == state.Of(in.Key) {
			next = placeholder
		}
		return next, allowed
	}
	spec.Access = func(in *Request, out *Reply) (checker.RegisterAccess, bool) {
		return access(state.Of(in.Key), in, out)
	}
	describe := spec.DescribeState
	spec.DescribeState = func(value string) string {
		if value == placeholder {
			return "the initial value"
		}
		return describe(value)
	}
}

// ofMultiRegister is the judge of [MultiRegister]. Each group has its own registers, which all begin with initial.
func ofMultiRegister(history []sim.Op, initial string, o checker.Options) (checker.Report, error) {
	state, err := literal.ParseState(initial)
	if err != nil {
		return checker.Report{}, err
	}
	table := make(map[string]string)
	for i := range history {
		for _, a := range accessesOf(requestOf(&history[i])) {
			if value := state.Of(a.Key); value != "" {
				table[a.Key] = value
			}
		}
	}
	spec := MultiRegister()
	spec.Init = func() map[string]string { return table }
	if slices.ContainsFunc(history, func(op sim.Op) bool { return groupOf(requestOf(&op)) != "" }) {
		spec.Key = groupOf
	}
	return checker.JudgeWith(spec, history, o), nil
}

// groupOf returns the independent group of registers on which in acts. That is the key of a transaction.
func groupOf(in *Request) string {
	if in.Do != "txn" {
		return ""
	}
	return in.Key
}

// ofCounter is the judge of [Counter].
func ofCounter(history []sim.Op, initial string, o checker.Options) (checker.Report, error) {
	n, err := literal.ParseCount(initial)
	if err != nil {
		return checker.Report{}, err
	}
	spec := Counter()
	spec.Init = func() int64 { return n }
	return checker.JudgeWith(spec, history, o), nil
}

// ofBank is the judge of [Bank].
func ofBank(history []sim.Op, initial string, o checker.Options) (checker.Report, error) {
	accounts, err := literal.ParseBalances(initial)
	if err != nil {
		return checker.Report{}, err
	}
	balances := make(map[string]string)
	for _, a := range accounts {
		balances[a.Name] = strconv.FormatInt(a.Balance, 10)
	}
	spec := Bank(balances)
	spec.Key = keyOf
	return checker.JudgeWith(spec, history, o), nil
}
