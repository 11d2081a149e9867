// Package txn judges histories of transactions on lists and registers. It finds the order in which transactions must
// have happened: one read the value of another, overwrote it, or missed it. If these orders form a cycle, no serial
// order exists, and the cycle shows why. The method is that of Elle (Kingsbury and Alvaro, 2020), with the names of
// anomalies by Adya (1999):
//
//	report, err := txn.Judge(txn.Lists, txn.StrictSerializable, history, checker.DefaultBudget)
//
// All values that are written to a key must differ. A list shows its whole past with each read, so that the verdict on
// lists is exact. Registers show less: for them, Judge also looks for a serial order, and is unknown if it finds
// neither an order nor a cycle.
//
// Reads of ranges and predicates are no part of the package.
package txn

import (
	"fmt"
	"strings"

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
	// Process calls one transaction after the other, and none after one with an unknown outcome.
	Process int
	// CallSeq and ReturnSeq order all calls and returns of a history. An unknown outcome has the ReturnSeq
	// [sim.StillOpen].
	CallSeq, ReturnSeq uint64
	// Outcome is sim.Failed if the transaction surely was aborted. Reads count if it is sim.OK.
	Outcome sim.Outcome
	Ops     []Op
}

// Anomaly is a contradiction between transactions.
type Anomaly struct {
	// Name is the name in the literature: "G0", "G1a", "G1b", "G1c", "G-single", "G-nonadjacent" or "G2". A cycle that
	// needs the order within processes has the suffix "-process", and one that needs the order in time "-realtime".
	// Other names are "internal", "lost-update", "incompatible-order", "duplicate-element", "unwritten-value" and
	// "no-order".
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
	if stronger, ok := level.proof(); ok && objects == Registers {
		report, err := Judge(objects, stronger, history, budget)
		if err != nil || report.Verdict == checker.Valid {
			report.Reason = strings.Replace(report.Reason, stronger.Name, level.Name, 1)
			return report, err
		}
	}
	a, err := analyse(objects, level, history)
	if err != nil {
		return Report{}, err
	}
	switch {
	case len(a.found) > 0:
		return Report{Verdict: checker.Invalid, Reason: a.reason(), Anomalies: a.found}, nil
	case objects == Registers && level.shapes > 2:
		return a.judgeOrder(budget), nil
	}
	return a.valid(), nil
}

// analyse finds the anomalies of a history.
func analyse(objects Object, level Level, history []Txn) (*analysis, error) {
	a := &analysis{txns: history, level: level, happened: make([]bool, len(history)), names: make(map[string]int32)}
	if err := a.findWrites(); err != nil {
		return nil, err
	}
	a.graph.txns = int32(len(history))
	a.graph.size = a.graph.txns
	if objects == Lists {
		a.readLists()
	} else if err := a.readRegisters(); err != nil {
		return nil, err
	}
	a.orderProcesses()
	a.orderTimes()
	a.findCycles()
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

// judgeOrder judges transactions on registers that have no anomaly. Their dependencies are known in parts only, so that
// this is no proof: a serial order is. An order that also keeps that in time is the quickest to find.
func (a *analysis) judgeOrder(budget checker.Budget) Report {
	verdict := checker.Unknown
	if a.level.shapes == len(shapes) {
		verdict = newSchedule(a).search(int(budget) + orderSteps*len(a.txns))
	}
	switch verdict {
	case checker.Valid:
		return a.valid()
	case checker.Invalid:
		a.found = []Anomaly{a.core()}
		return Report{Verdict: checker.Invalid, Reason: a.reason(), Anomalies: a.found}
	}
	return Report{Reason: fmt.Sprintf("no anomaly was found, but no proof that %d transactions on registers are %s; "+
		"lists show more", len(a.txns), a.level.Name)}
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
