package model

import (
	"fmt"
	"math/big"
	"slices"
	"strings"

	"schism/checker"
	"schism/checker/internal/direct"
	"schism/checker/internal/literal"
	"schism/sim"
	"schism/sim/printable"
)

// level is a guarantee of a model that is no [checker.Ordering].
type level struct {
	name  string
	judge judge
}

// weakLevels maps the name of a model to such levels. Most are the meanings of the model in Jepsen and Maelstrom.
var weakLevels = map[string][]level{
	"mutex": {{"unowned", unownedMutex}},
	"log":   {{"gaps", of(logWithGaps)}},
	"queue": {directLevel("total-queue", fixed(direct.TotalQueue))},
	"set": {
		directLevel("set-full", fixed(direct.SetFull)),
		directLevel("final-read", fixed(direct.SetFinalRead)),
	},
	"counter": {directLevel("bounds", counterBounds), directLevel("eventual", counterEventual)},
	"bank":    {directLevel("total", bankTotal(false)), directLevel("total-overdraft", bankTotal(true))},
}

// Levels returns the names of the guarantees by which m can judge a history: "linearizable", "osc", "sequential", and
// the weaker ones of this model. docs/reference/judging.md defines them.
func (m Model) Levels() (names []string) {
	for ordering := range checker.Sequential + 1 {
		names = append(names, ordering.String())
	}
	for _, l := range weakLevels[m.Name] {
		names = append(names, l.name)
	}
	return append(names, m.finalLevels()...)
}

// JudgeLevel is [Model.Judge] for one of [Model.Levels], which replaces o.Ordering. It is the judge of the command
// schism check. Unlike [Queue], it takes a drain as a series of dequeues. It returns an error if m does not have the
// level, or if the amounts in the history add up to more than 63 bits.
//
// If the history has final reads, see [Request].Server, then every level but "convergent" includes "eventual".
//
// At the levels that come from Jepsen, the verdict is unknown if there is an object that no client reads. It is also
// unknown if a queue lacks elements that timed-out dequeues could have taken. A queue with a drain is hard to judge if
// a value is enqueued more than once, or if the level is "osc" or "sequential".
//
// Only the orderings and the levels "gaps" and "unowned" use o.Callers.
func (m Model) JudgeLevel(history []sim.Op, initial, level string, o checker.Options) (checker.Report, error) {
	hasFinals := m.hasFinalReads(history)
	if slices.Contains(m.finalLevels(), level) || level == eventual && m.Name == "counter" && hasFinals {
		return m.judgeFinal(history, initial, level, o)
	}
	r, err := m.judgeLevel(history, initial, level, o)
	if err != nil || r.Verdict == checker.Invalid || !hasFinals || level == checker.Linearizable.String() {
		return r, err
	}
	final, err := m.judgeFinal(history, initial, eventual, o)
	if final.Verdict != checker.Valid {
		return final, err
	}
	return r, nil
}

// judgeLevel is JudgeLevel for the levels that need no final reads.
func (m Model) judgeLevel(history []sim.Op, initial, level string, o checker.Options) (checker.Report, error) {
	var isOrdering bool
	if o.Ordering, isOrdering = checker.OrderingNamed(level); isOrdering {
		return m.judgeOrdering(history, initial, o)
	}
	for _, l := range weakLevels[m.Name] {
		if l.name == level {
			return l.judge(history, initial, o)
		}
	}
	return checker.Report{}, fmt.Errorf("unknown level %s for the model %s%s; want one of %s", printable.Excerpt(level),
		m.Name, printable.Suggest(level, m.Levels()), strings.Join(m.Levels(), ", "))
}

// judgeOrdering is JudgeLevel for o.Ordering.
func (m Model) judgeOrdering(history []sim.Op, initial string, o checker.Options) (_ checker.Report, err error) {
	switch m.Name {
	case "counter":
		_, err = countInRange(initial, directOps(history))
	case "bank":
		err = balancesInRange(initial, directOps(history))
	case "queue":
		if initial == "" && slices.ContainsFunc(history, drains) {
			return judgeDrains(history, o), nil
		}
	}
	if err != nil {
		return checker.Report{}, err
	}
	return m.judge(history, initial, o)
}

// drains reports whether op is a drain that may have taken effect.
func drains(op sim.Op) bool { return op.Outcome != sim.Failed && requestOf(&op).Do == "drain" }

// judgeDrains judges a queue whose drains are series of dequeues. The search takes a drain as one step, so it can only
// accept. A linearizable history has the weaker orderings, too, unless its clients order more than its times do.
func judgeDrains(history []sim.Op, o checker.Options) checker.Report {
	r, rest := judgeDirectly(direct.Queue, history, o.Ordering.String(), o)
	if r.Check = o.Ordering.String(); o.Ordering == checker.Linearizable {
		r.Check = checker.Linearizability
	}
	switch {
	case o.Ordering != checker.Linearizable && (r.Verdict != checker.Valid || o.Sessions != nil),
		o.Callers != nil && r.Verdict != checker.Invalid:
		rest = history
	case r.Verdict != checker.Unknown || rest == nil:
		return r
	}
	searched := checker.JudgeWith(Queue(), rest, o)
	if searched.Verdict == checker.Invalid && slices.ContainsFunc(rest, drains) {
		searched = checker.NotTold(r.Check, "no order exists with atomic drains; record their dequeues one by one")
	}
	searched.Effort.Operations, searched.Effort.Keys = r.Effort.Operations, r.Effort.Keys
	return searched
}

// unownedMutex judges a mutex that any client may release, as Knossos does.
func unownedMutex(history []sim.Op, initial string, o checker.Options) (checker.Report, error) {
	history = slices.Clone(history)
	for i := range history {
		in := *requestOf(&history[i])
		in.Client, history[i].Input = "a client", &in
	}
	return of(Mutex)(history, initial, o)
}

// checkFor returns the direct check of a level for an initial state and a whole history.
type checkFor func(initial string, ops []direct.Op) (direct.Check, error)

// directLevel returns a level that a direct check decides alone.
func directLevel(name string, newCheck checkFor) level {
	return level{name, func(history []sim.Op, initial string, o checker.Options) (checker.Report, error) {
		check, err := newCheck(initial, directOps(withSessions(history, o.Sessions)))
		if err != nil {
			return checker.Report{}, err
		}
		report, _ := judgeDirectly(check, history, name, o)
		return report, nil
	}}
}

// withSessions returns the history with sessions, if there are any, in place of its processes.
func withSessions(history []sim.Op, sessions []int) []sim.Op {
	if sessions == nil {
		return history
	}
	history = slices.Clone(history)
	for i := range history {
		history[i].Process = sessions[i]
	}
	return history
}

// judgeDirectly applies the direct check of a level to each key. rest holds the operations on the undecided keys.
func judgeDirectly(check direct.Check, history []sim.Op, level string, o checker.Options) (
	r checker.Report, rest []sim.Op) {

	return judgeOps(check, history, directOps(history), level, o)
}

// judgeOps is judgeDirectly for a history that has been converted to ops.
func judgeOps(check direct.Check, history []sim.Op, ops []direct.Op, level string, o checker.Options) (
	r checker.Report, rest []sim.Op) {

	id := checker.LevelCheck(level)
	if err := checker.EachTyped(history, func(*sim.Op, *Request, *Reply) {}); err != nil {
		return checker.NotTold(id, err.Error()), nil
	}
	r, rest = direct.Judge(check, ops, o)
	r.Check, r.By = id, checker.ByDirect
	switch r.Verdict {
	case checker.Valid:
		r.Reason = validAt(level, r.Effort.Operations)
	case checker.Invalid:
		op, out := &r.Core[r.Blocked], (*Reply)(nil)
		if op.Outcome == sim.OK {
			out = replyOf(op)
		}
		r.Answer = Describe(requestOf(op), out) + " by " + op.Client.String()
		r.Reason = fmt.Sprintf("%s violates the level %s: %s", r.Answer, level, r.Cause)
	}
	return r, rest
}

// validAt returns the reason of a valid history with n operations.
func validAt(level string, n int) string {
	return fmt.Sprintf("%s %s valid at the level %s", printable.Count(n, "operation"), printable.Plural(n, "is", "are"),
		level)
}

// fixed returns a check that begins with the empty state.
func fixed(check direct.Check) checkFor {
	return func(initial string, _ []direct.Op) (direct.Check, error) {
		if initial != "" {
			return nil, errOnlyEmpty
		}
		return check, nil
	}
}

// counterBounds returns the check of Jepsen's counters.
func counterBounds(initial string, ops []direct.Op) (direct.Check, error) {
	n, err := countInRange(initial, ops)
	return direct.CounterBounds(n), err
}

// counterEventual returns the check of Maelstrom's counters.
func counterEventual(initial string, ops []direct.Op) (direct.Check, error) {
	n, err := countInRange(initial, ops)
	return direct.CounterEventual(n, ops), err
}

// countInRange returns the initial value of a counter, and an error if a sum in the history may overflow.
func countInRange(initial string, ops []direct.Op) (int64, error) {
	n, err := literal.ParseCount(initial)
	if err == nil && direct.Overflows(big.NewInt(n), ops) {
		err = direct.ErrOverflow
	}
	return n, err
}

// balancesInRange returns an error if initial is no state of a bank, or if a sum in the history may overflow.
func balancesInRange(initial string, ops []direct.Op) error {
	accounts, err := literal.ParseBalances(initial)
	if err == nil && direct.Overflows(direct.Total(accounts), ops) {
		err = direct.ErrOverflow
	}
	return err
}

// bankTotal returns Jepsen's check of a bank. The initial state is the total, the balances, or unknown.
func bankTotal(overdraft bool) checkFor {
	return func(initial string, _ []direct.Op) (direct.Check, error) {
		total, isTotal := new(big.Int).SetString(initial, 10)
		if !isTotal && initial != "" {
			accounts, err := literal.ParseBalances(initial)
			if err != nil {
				return nil, err
			}
			total = direct.Total(accounts)
		}
		return direct.BankTotal(total, overdraft), nil
	}
}
