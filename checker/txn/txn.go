// Package txn judges histories of transactions on lists and registers. It finds the order in which transactions must
// have happened: one read the value of another, overwrote it, or missed it. If these orders form a cycle, no serial
// order exists, and the cycle shows why. The method is that of Elle (Kingsbury and Alvaro, 2020), with the names of
// anomalies by Adya (1999):
//
//	report, err := txn.Judge(txn.Lists, txn.StrictSerializable, history, checker.DefaultBudget)
//
// All values that are written to a key must differ, except those of aborted transactions. A list shows the order of its
// writes with each read. Registers show less: for them, and for unread appends under snapshot isolation, Judge also
// searches for an order. The verdict is unknown if that search reaches its bound.
//
// Reads of ranges and predicates are no part of the package.
package txn

import (
	"fmt"

	"schism/checker"
	"schism/sim"
	"schism/sim/printable"
)

// Object is the kind of the objects that transactions use.
type Object uint8

// The kinds of objects.
const (
	// Lists are read as a whole, and written by appending an element.
	Lists Object = iota
	// Registers have one value.
	Registers
)

// Op is a read or a write in a transaction.
type Op struct {
	Write bool
	Key   string
	// Value is the value that is written or appended, or that was read from a register; "" is no value.
	Value string
	// List has the elements that were read from a list. It must not be changed.
	List []string
}

// Txn is a transaction.
type Txn struct {
	// Process calls one transaction after the other, even if a coarse clock makes them overlap. One with an unknown
	// outcome may take effect after the later ones.
	Process int
	// CallSeq and ReturnSeq order all calls and returns of a history. An unknown outcome has the ReturnSeq
	// [sim.StillOpen].
	CallSeq, ReturnSeq uint64
	// Outcome is sim.Failed if the transaction surely was aborted. Reads count if it is sim.OK.
	Outcome sim.Outcome
	Ops     []Op
	// Server is set in a final read of lists. It names the server that is asked after all other transactions have
	// ended.
	Server string
}

// Anomaly is a contradiction between transactions.
//
// Every level forbids these anomalies:
//   - unwritten-value, duplicate-element, incompatible-order and reordered-appends: no order of the writes could have
//     produced the result of a read.
//   - divergence and lost-append: the final reads differ between servers, or lack an acknowledged append.
//   - G0: transactions overwrite each other's writes in a cycle. For example, T1 overwrites T2 on one key, and T2
//     overwrites T1 on another key.
//
// [ReadCommitted] also forbids these:
//   - G1a: a transaction read a value from a transaction that aborted.
//   - G1b: a transaction read a value from a transaction that went on to overwrite the value.
//   - G1c: transactions read or overwrite each other's writes in a cycle.
//   - future-read: a transaction read a value that it wrote only later.
//
// [SnapshotIsolation] also forbids these:
//   - internal: a read contradicts an earlier step of its own transaction, for example by missing a write.
//   - lost-update: T1 read a key, T2 changed the key, and T1 then overwrote that change.
//   - G-single and G-nonadjacent: a transaction did not read from a single snapshot.
//   - no-order: no order of the writes explains all the reads together.
//
// [Serializable] also forbids G2, a cycle that snapshot isolation allows. For example, each of two transactions misses
// the other's write.
//
// The suffix "-process" means that one client's transactions took effect out of order. The suffix "-realtime" means
// that T1 ended before T2 began, but T2 took effect first. [NamedLevels] has the levels that forbid these anomalies.
//
// As in Elle, a transaction with an unknown outcome counts as committed once a read shows one of its writes.
type Anomaly struct {
	// Name is the name in the literature: "G0", "G1a", "G1b", "G1c", "G-single", "G-nonadjacent" or "G2". A cycle that
	// needs the order within processes has the suffix "-process", and one that needs the order in time "-realtime".
	// Other names are "internal", "lost-update", "incompatible-order", "duplicate-element", "unwritten-value",
	// "reordered-appends", "future-read", "no-order", and for final reads "divergence" and "lost-append".
	Name string
	// Txns has the transactions, by their index in the history. In a cycle, each must come before the next one, and the
	// last before the first.
	Txns []int
	// Why has the reasons, in which T1 is the first of Txns. In a cycle, there is one for each of Txns.
	Why []string
}

// Report is the verdict on a history.
type Report struct {
	Verdict checker.Verdict
	// Reason is one line for people.
	Reason string
	// Anomalies has contradictions that the level forbids, the worst ones first. There are at most 10.
	Anomalies []Anomaly
}

// maxAnomalies bounds the anomalies in a report.
const maxAnomalies = 10

// Judge reports whether a history has the given level of isolation. The transactions are in the order of their calls.
// budget bounds the search for a serial order of transactions on registers.
//
// Judge returns an error if the history is no history, or if two writes to one key have the same value. A register must
// not be written with an empty value, which is the first one.
func Judge(objects Object, level Level, history []Txn, budget checker.Budget) (Report, error) {
	return JudgeUntil(objects, level, history, budget, func() bool { return false })
}

// JudgeUntil is like [Judge], but calls stop between its phases and during searches. Once stop returns true, it must
// keep doing so, and the verdict is unknown unless an anomaly has been found.
func JudgeUntil(objects Object, level Level, history []Txn, budget checker.Budget, stop func() bool) (Report, error) {
	steps := int(budget) + orderSteps*len(history)
	for _, stronger := range level.proofs(objects) {
		a, err := analyse(objects, stronger, history, stop)
		if err != nil {
			return Report{}, err
		}
		if a.verdict(steps) == checker.Valid {
			a.level = level
			return a.valid(), nil
		}
	}
	a, err := analyse(objects, level, history, stop)
	if err != nil {
		return Report{}, err
	}
	switch a.verdict(steps) {
	case checker.Valid:
		return a.valid(), nil
	case checker.Unknown:
		return Report{Reason: fmt.Sprintf("no anomaly was found, but no proof that %d transactions are %s",
			len(history), level.Name)}, nil
	}
	if level.dirty && a.retried != nil {
		return Report{}, a.retried // a read may show either write
	}
	if len(a.found) == 0 {
		a.found = []Anomaly{a.core()}
	}
	return Report{Verdict: checker.Invalid, Reason: a.reason(), Anomalies: a.found}, nil
}

// analyse finds the anomalies of a history.
func analyse(objects Object, level Level, history []Txn, stop func() bool) (*analysis, error) {
	a := &analysis{txns: history, kind: objects, level: level, stop: stop, happened: make([]bool, len(history)),
		names: make(map[string]int32)}
	if err := a.findWrites(); err != nil {
		return nil, err
	}
	a.graph.txns = int32(len(history))
	a.graph.size = a.graph.txns
	read := a.readLists
	if objects == Registers {
		read = a.readRegisters
	}
	for _, phase := range []func(){read, a.orderProcesses, a.orderTimes, a.findCycles, a.checkFinalReads} {
		if !stop() {
			phase()
		}
	}
	return a, nil
}

// valid returns the report on a history that has the level.
func (a *analysis) valid() Report {
	return Report{Verdict: checker.Valid,
		Reason: fmt.Sprintf("%s on %s %s %s", printable.Count(len(a.txns), "transaction"),
			printable.Count(len(a.objects), "key"), printable.Plural(len(a.txns), "is", "are"), a.level.Name)}
}

// orderSteps is the number of steps for each transaction that the search for an order always has.
const orderSteps = 100

// verdict returns the verdict on the history. Where the order of writes is known in parts only, the absence of
// anomalies is no proof, and a search of at most the given steps decides.
func (a *analysis) verdict(steps int) checker.Verdict {
	serial := a.level.shapes == len(shapes)
	switch {
	case len(a.found) > 0:
		return checker.Invalid
	case a.stop():
		return checker.Unknown
	case a.level.unrepeatable || a.kind == Lists && serial:
		return checker.Valid
	case serial:
		return newSchedule(a).search(steps)
	case a.kind == Registers:
		return newSchedule(a.split(a.registerRivals())).search(steps)
	}
	if rivals := a.listRivals(); len(rivals) > 0 {
		return newSchedule(a.split(rivals)).search(steps)
	}
	return checker.Valid
}

// reason returns the names of the anomalies that were found.
func (a *analysis) reason() string {
	var names []string
	counts := make(map[string]int)
	for i := range a.found {
		if name := a.found[i].Name; counts[name] == 0 {
			names = append(names, name)
		}
		counts[a.found[i].Name]++
	}
	text := "not " + a.level.Name + ":"
	for i, name := range names {
		if i > 0 {
			text += ","
		}
		text += " " + name
		if counts[name] > 1 {
			text += fmt.Sprintf(" (%d times)", counts[name])
		}
	}
	return text
}
