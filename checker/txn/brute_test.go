package txn

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"

	"schism/checker"
	"schism/sim"
)

// store is a state: the elements of each list, or the value of each register as the only element.
type store map[string][]string

// run executes a transaction, and reports whether its reads are right. Reads without a known value always are.
func (s store) run(t *Txn, objects Object) bool {
	for _, op := range t.Ops {
		switch {
		case op.Write && objects == Lists:
			s[op.Key] = append(slices.Clip(s[op.Key]), op.Value)
		case op.Write:
			s[op.Key] = []string{op.Value}
		case t.Outcome != sim.OK:
		case objects == Lists && !slices.Equal(s[op.Key], op.List):
			return false
		case objects == Registers && strings.Join(s[op.Key], "") != op.Value:
			return false
		}
	}
	return true
}

// ordered reports whether a level requires t to come before u.
func ordered(t, u *Txn, level Level) bool {
	return level.orders > 2 && t.ReturnSeq < u.CallSeq || level.orders > 1 && t.Process == u.Process &&
		t.CallSeq < u.CallSeq
}

// judgement is the question that a brute-force search answers.
type judgement struct {
	objects Object
	level   Level
}

// waits reports whether the transaction i must follow one that is not done.
func (j judgement) waits(txns []Txn, i int, done func(int) bool) bool {
	for k := range txns {
		if !done(k) && txns[k].Outcome == sim.OK && ordered(&txns[k], &txns[i], j.level) {
			return true
		}
	}
	return false
}

// serial reports whether some order of the transactions explains their reads, by trying each. Transactions with an
// unknown outcome may be left out.
func serial(txns []Txn, done []bool, state store, level Level, objects Object) bool {
	over := true
	for i := range txns {
		if done[i] || txns[i].Outcome == sim.Failed {
			continue
		}
		over = over && txns[i].Outcome == sim.Unknown
		free := true
		for k := range txns {
			free = free && (done[k] || txns[k].Outcome != sim.OK || !ordered(&txns[k], &txns[i], level))
		}
		next := make(store)
		for key, list := range state {
			next[key] = list
		}
		if !free || !next.run(&txns[i], objects) {
			continue
		}
		done[i] = true
		if serial(txns, done, next, level, objects) {
			done[i] = false
			return true
		}
		done[i] = false
	}
	return over
}

// snapshots reports whether the transactions can have run under snapshot isolation, by trying each order of their
// starts and commits. begun has the snapshot of each transaction that has started.
func snapshots(txns []Txn, begun []store, commits []int, state store, j judgement) bool {
	over := true
	for i := range txns {
		t := &txns[i]
		if t.Outcome == sim.Failed || commits[i] > 0 {
			continue
		}
		over = over && t.Outcome == sim.Unknown && begun[i] == nil
		if begun[i] == nil {
			if j.waits(txns, i, func(k int) bool { return commits[k] > 0 }) {
				continue
			}
			begun[i] = store{"": {strconv.Itoa(slices.Max(commits))}}
			for key, list := range state {
				begun[i][key] = list
			}
			if maps.Clone(state).run(t, j.objects) && snapshots(txns, begun, commits, state, j) {
				begun[i] = nil
				return true
			}
			begun[i] = nil
			continue
		}
		start, _ := strconv.Atoi(begun[i][""][0])
		view, next := make(store), make(store)
		for key, list := range begun[i] {
			view[key] = list
		}
		for key, list := range state {
			next[key] = list
		}
		if !view.run(t, j.objects) || conflicts(txns, commits, i, start) {
			continue
		}
		for _, op := range t.Ops {
			if op.Write {
				next[op.Key] = view[op.Key]
			}
		}
		commits[i] = slices.Max(commits) + 1
		found := snapshots(txns, begun, commits, next, j)
		commits[i] = 0
		if found {
			return true
		}
	}
	return over
}

// conflicts reports whether a transaction that committed after start wrote a key that the transaction i writes.
func conflicts(txns []Txn, commits []int, i, start int) bool {
	for k := range txns {
		if commits[k] <= start {
			continue
		}
		for _, op := range txns[k].Ops {
			if op.Write && slices.ContainsFunc(txns[i].Ops, func(o Op) bool { return o.Write && o.Key == op.Key }) {
				return true
			}
		}
	}
	return false
}

// randomHistory returns a history of at most n transactions. They run one after the other, but some reads come from the
// state before another transaction.
func randomHistory(r *rand.Rand, n int, objects Object) []Txn {
	n = 2 + r.IntN(n-1)
	txns := make([]Txn, n)
	var ends []*uint64
	keys, staleness := 1+r.IntN(3), 2+r.IntN(8)
	for i := range txns {
		t := &txns[i]
		t.Process = i
		for range 1 + r.IntN(4) {
			t.Ops = append(t.Ops, Op{Key: []string{"x", "y", "z"}[r.IntN(keys)], Write: r.IntN(2) == 0})
		}
		ends = append(ends, &t.CallSeq, &t.ReturnSeq)
	}
	if r.IntN(3) > 0 { // mostly in the order in which they run, with some overlaps
		for range r.IntN(2 * n) {
			at := r.IntN(len(ends) - 1)
			ends[at], ends[at+1] = ends[at+1], ends[at]
		}
	} else {
		r.Shuffle(len(ends), func(i, k int) { ends[i], ends[k] = ends[k], ends[i] })
	}
	for seq, end := range ends {
		*end = uint64(seq + 1)
	}
	states := []store{{}}
	value := 0
	for i := range txns {
		t := &txns[i]
		if t.CallSeq > t.ReturnSeq {
			t.CallSeq, t.ReturnSeq = t.ReturnSeq, t.CallSeq
		}
		switch r.IntN(12) {
		case 0:
			t.Outcome = sim.Failed
		case 1:
			t.Outcome, t.ReturnSeq = sim.Unknown, sim.StillOpen
		default:
			t.Outcome = sim.OK
		}
		state := make(store)
		for key, list := range states[len(states)-1] {
			state[key] = list
		}
		seen := state
		for k := range t.Ops {
			op := &t.Ops[k]
			if r.IntN(staleness) == 0 {
				seen = states[r.IntN(len(states))]
			} else if r.IntN(3) == 0 {
				seen = state
			}
			if op.Write {
				value++
				op.Value = strconv.Itoa(value)
				if state[op.Key] = append(slices.Clip(state[op.Key]), op.Value); objects == Registers {
					state[op.Key] = []string{op.Value}
				}
			} else if op.List = slices.Clone(seen[op.Key]); objects == Registers {
				op.Value, op.List = strings.Join(op.List, ""), nil
			}
		}
		if t.Outcome == sim.OK || r.IntN(4) == 0 {
			states = append(states, state)
		}
	}
	slices.SortFunc(txns, func(a, b Txn) int { return int(a.CallSeq) - int(b.CallSeq) })
	for i := range txns { // some processes call several
		for k := range i {
			if process := txns[k].Process; r.IntN(2) == 0 && !busy(txns[:i], process, txns[i].CallSeq) {
				txns[i].Process = process
			}
		}
	}
	return txns
}

// busy reports whether a process has not ended a transaction at an event.
func busy(txns []Txn, process int, seq uint64) bool {
	return slices.ContainsFunc(txns, func(t Txn) bool { return t.Process == process && t.ReturnSeq > seq })
}

// textOf returns a history as text.
func textOf(txns []Txn) string {
	var b strings.Builder
	for _, t := range txns {
		fmt.Fprintf(&b, "%d [%d %d] %s %+v\n", t.Process, t.CallSeq, int64(t.ReturnSeq), t.Outcome, t.Ops)
	}
	return b.String()
}

// differential returns the number of histories that are compared: usual, or that in the variable DIFFERENTIAL.
func differential(usual int) int {
	if n, err := strconv.Atoi(os.Getenv("DIFFERENTIAL")); err == nil {
		return n
	}
	return usual
}

// allows reports whether some order of the transactions gives them the level, by trying each.
func allows(objects Object, level Level, history []Txn) bool {
	j := judgement{objects, level}
	if level.unrepeatable {
		return j.weak(history, nil)
	}
	if level.shapes < len(shapes) {
		return snapshots(history, make([]store, len(history)), make([]int, len(history)), store{}, j)
	}
	return serial(history, make([]bool, len(history)), store{}, level, objects)
}

// TestVerdictsAgreeWithAllOrders compares the verdicts on small histories with a program that tries all orders.
func TestVerdictsAgreeWithAllOrders(t *testing.T) {
	for objects, name := range map[Object]string{Lists: "lists", Registers: "registers"} {
		t.Run(name, func(t *testing.T) {
			counts := make(map[string]int)
			for seed := range differential(1000) {
				r := rand.New(rand.NewPCG(uint64(seed), 1))
				history := randomHistory(r, 4, objects)
				if seed%2 == 0 {
					damage(r, history, objects)
				}
				for _, level := range NamedLevels() {
					report, err := Judge(objects, level, history, checker.DefaultBudget)
					if err != nil {
						t.Fatal(err)
					}
					counts[level.Name+" "+report.Verdict.String()]++
					for _, anomaly := range report.Anomalies {
						counts[anomaly.Name]++
					}
					want := checker.Invalid
					if allows(objects, level, history) {
						want = checker.Valid
					}
					if report.Verdict != want {
						t.Fatalf("seed %d: %s is %s, want %s\n%s\n%+v", seed, level.Name, report.Verdict, want,
							textOf(history), report)
					}
				}
			}
			t.Log(counts)
		})
	}
}
