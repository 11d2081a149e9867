package files

import (
	"fmt"
	"math/big"
	"slices"

	"schism/checker"
	"schism/checker/internal/direct"
	"schism/checker/internal/literal"
	"schism/checker/model"
	"schism/checker/record"
	"schism/sim"
)

// checkFor returns a direct check for the initial state of a job.
type checkFor func(*job, []sim.Op) (direct.Check, error)

// fixed returns a check that has no initial state.
func fixed(check direct.Check) checkFor {
	return func(*job, []sim.Op) (direct.Check, error) { return check, nil }
}

// directOnly returns the decider that applies a direct check.
func directOnly(newCheck checkFor) decider {
	return func(j *job, h *record.History) (decision, error) {
		check, err := newCheck(j, h.Ops)
		if err != nil {
			return decision{}, err
		}
		report, _ := direct.Judge(check, h.Ops, j.searchOptions(h))
		return decision{Report: report, by: "direct"}, nil
	}
}

// directFirst returns the decider that applies a direct check of linearizability, and leaves the rest to fallback. A
// linearizable history has the weaker orderings, too, unless its sessions order more than its times do.
func directFirst(newCheck checkFor, fallback decider) decider {
	return func(j *job, h *record.History) (decision, error) {
		check, err := newCheck(j, h.Ops)
		if err != nil {
			return decision{}, err
		}
		o := j.searchOptions(h)
		report, rest := direct.Judge(check, h.Ops, o)
		switch {
		case o.Ordering != checker.Linearizable && (report.Verdict != checker.Valid || h.Sessions != nil):
			return fallback(j, h)
		case report.Verdict != checker.Unknown:
			return decision{Report: report, by: "direct"}, nil
		}
		d, err := fallback(j, &record.History{Ops: rest})
		d.Effort.Operations, d.Effort.Keys = report.Effort.Operations, report.Effort.Keys
		return d, err
	}
}

// searchQueue is search for a queue. The search takes a drain as one step, so with drains it can only accept.
func searchQueue(j *job, h *record.History) (decision, error) {
	d, err := search(j, h)
	if d.Verdict == checker.Invalid && slices.ContainsFunc(h.Ops, func(op sim.Op) bool {
		return op.Outcome != sim.Failed && op.Input.(*model.Request).Do == "drain"
	}) {
		d.Report = checker.Report{Reason: "no order exists with atomic drains; record their dequeues one by one"}
	}
	return d, err
}

// unownedMutex judges a mutex that any client may release, as Knossos does.
func unownedMutex(j *job, h *record.History) (decision, error) {
	ops := slices.Clone(h.Ops)
	for i := range ops {
		in := *ops[i].Input.(*model.Request)
		in.Client, ops[i].Input = "a client", &in
	}
	return search(j, &record.History{Ops: ops})
}

// counter returns a check of a counter.
func counter(newCheck func(initial int64) direct.Check) checkFor {
	return func(j *job, history []sim.Op) (direct.Check, error) {
		initial, err := literal.ParseCount(j.Initial)
		if err != nil {
			return nil, fmt.Errorf("--init: %w", err)
		}
		return newCheck(initial), j.checkRange(big.NewInt(initial), history)
	}
}

// eventualCounter returns the check of Maelstrom's counters.
func eventualCounter(j *job, history []sim.Op) (direct.Check, error) {
	return counter(func(initial int64) direct.Check { return direct.CounterEventual(initial, history) })(j, history)
}

// checkRange returns an error if the sums in a history may overflow.
func (j *job) checkRange(initial *big.Int, history []sim.Op) error {
	if direct.Overflows(initial, history) {
		return fmt.Errorf("%s: the amounts add up to more than 63 bits; test with smaller ones", j.source)
	}
	return nil
}

// judgeBank judges a bank by an ordering. Without an initial state, a violation only shows that the bank was not empty.
func judgeBank(j *job, h *record.History) (decision, error) {
	accounts, err := literal.ParseBalances(j.Initial)
	if err != nil {
		return decision{}, fmt.Errorf("--init: %w", err)
	}
	if err := j.checkRange(direct.Total(accounts), h.Ops); err != nil {
		return decision{}, err
	}
	d, err := directFirst(fixed(direct.Bank(accounts)), search)(j, h)
	if err == nil && j.Initial == "" && d.Verdict != checker.Valid {
		err = fmt.Errorf("%s: the initial balances are unknown; use --init 'a=10 b=20', or --level total",
			j.source)
	}
	return d, err
}

// bankTotal returns Jepsen's check of a bank. The initial state is the total, the balances, or unknown.
func bankTotal(overdraft bool) checkFor {
	return func(j *job, _ []sim.Op) (direct.Check, error) {
		total, isTotal := new(big.Int).SetString(j.Initial, 10)
		if !isTotal && j.Initial != "" {
			accounts, err := literal.ParseBalances(j.Initial)
			if err != nil {
				return nil, fmt.Errorf("--init: %w", err)
			}
			total = direct.Total(accounts)
		}
		return direct.BankTotal(total, overdraft), nil
	}
}
