package model

import (
	"slices"

	"schism/checker"
	"schism/checker/internal/direct"
	"schism/checker/internal/literal"
	"schism/sim"
)

// The levels that rest on final reads.
const (
	localReads = "local-reads"
	eventual   = "eventual"
	convergent = "convergent"
)

// contents lists the models that have final reads.
var contents = map[string]direct.Contents{
	"register": direct.LastValue, "cas-register": direct.LastValue, "kv": direct.LastValue,
	"set": direct.Elements, "log": direct.Sequence, "counter": direct.Sum, "bank": direct.Balances,
}

// finalLevels returns the levels of m that rest on final reads, and that weakLevels does not list.
func (m Model) finalLevels() []string {
	switch c, ok := contents[m.Name]; {
	case !ok:
		return nil
	case c >= direct.Sum: // a counter has Maelstrom's level eventual, and a bank's final reads show no single transfer
		return []string{localReads, convergent}
	}
	return []string{localReads, eventual, convergent}
}

// hasFinalReads reports whether m judges final reads, and the history has some.
func (m Model) hasFinalReads(history []sim.Op) bool {
	_, ok := contents[m.Name]
	return ok && slices.ContainsFunc(history, func(op sim.Op) bool { return requestOf(&op).Server != "" })
}

// judgeFinal judges a history at one of the levels that rest on final reads.
func (m Model) judgeFinal(history []sim.Op, initial, level string, o checker.Options) (checker.Report, error) {
	c := contents[m.Name]
	check := direct.Convergent
	if level != convergent {
		check = direct.Eventual
	}
	first := func(string) string { return initial }
	if c == direct.LastValue {
		state, err := literal.ParseState(initial)
		if err != nil {
			return checker.Report{}, err
		}
		first = state.Of
	}
	final := lastAnswers(history)
	ops := directOps(history)
	for i := range ops {
		if !final[i] {
			ops[i].In.Server = ""
		}
	}
	if c == direct.Sum {
		if _, err := countInRange(initial, ops); err != nil {
			return checker.Report{}, err
		}
	}
	r, _ := judgeOps(check(c, first), history, ops, level, o)
	if level != localReads || r.Verdict != checker.Valid {
		return r, nil
	}
	return m.judgeLocalReads(history, final, initial, o)
}

// lastAnswers marks the final reads that count: the last one of each key from each server. Earlier ones may have come
// before the servers converged. A server whose last read has no answer does not count at all. For example, a deposed
// leader answers once, and then refuses all reads as a follower. Likewise, a server that has refused its last read of
// a key does not count for that key, which may have moved to another shard.
func lastAnswers(history []sim.Op) []bool {
	type read struct{ server, key string }
	counts := make([]bool, len(history))
	answers := map[string]bool{}
	seen := map[read]bool{}
	for i := range slices.Backward(history) {
		in := requestOf(&history[i])
		ok := history[i].Outcome == sim.OK
		if _, known := answers[in.Server]; !known {
			answers[in.Server] = ok
		}
		r := read{in.Server, in.Key}
		counts[i] = in.Server != "" && answers[in.Server] && ok && !seen[r]
		seen[r] = true
	}
	return counts
}

// judgeLocalReads checks that the history is linearizable if each read that is not final may take effect at any time
// before its return. To that end it moves the calls of these reads to the start.
func (m Model) judgeLocalReads(history []sim.Op, final []bool, initial string, o checker.Options) (
	checker.Report, error) {

	var stale, others []sim.Op
	earliest, calls := map[string]int{}, map[uint64]uint64{}
	for i, op := range history {
		if in := requestOf(&op); in.Do != "read" || final[i] {
			others = append(others, op)
		} else if op.Outcome == sim.OK {
			// Of the reads with one answer, the first to return implies the others, which would only slow a search.
			answer := Describe(&Request{Do: in.Do, Key: in.Key}, replyOf(&op)) + "\n" + m.details.Of[in].Version
			calls[op.ReturnSeq] = op.CallSeq
			op.CallSeq = 0
			if at, ok := earliest[answer]; !ok {
				earliest[answer] = len(stale)
				stale = append(stale, op)
			} else if op.ReturnSeq < stale[at].ReturnSeq {
				stale[at] = op
			}
		}
	}
	moved := append(stale, others...)
	for i := range moved {
		moved[i].Process = i
	}
	o.Ordering = checker.Linearizable
	o.Sessions = nil
	o.Callers = nil
	if o.Budget == checker.AuditBudget { // reads that all begin at once would exhaust the steps of most audits
		o.Budget = checker.DefaultBudget
	}
	r, err := m.judgeOrdering(moved, initial, o)
	for i := range r.Core {
		if op := &r.Core[i]; op.CallSeq == 0 && requestOf(op).Do == "read" {
			op.CallSeq = calls[op.ReturnSeq]
		}
	}
	r.Check = checker.LevelCheck(localReads)
	switch r.Verdict {
	case checker.Valid:
		r.Reason = validAt(localReads, r.Effort.Operations)
	case checker.Invalid:
		r.Reason = "even with stale reads allowed, " + r.Reason
	}
	return r, err
}
