// Package workload holds the workloads of Maelstrom: their requests, the replies that they accept, and their judges.
// Operations are those of package model, so that schism's own judges, shrinker and reports understand them. The
// package sends no messages.
package workload

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"schism/checker"
	"schism/checker/model"
	"schism/checker/txn"
	"schism/scenarios/programs/internal/maelstrom/protocol"
	"schism/sim"
	"schism/sim/printable"
)

// Options holds the flags that shape a workload.
type Options struct {
	// Latency is the mean latency between nodes.
	Latency time.Duration
	// Levels lists the consistency models of a transactional workload, by Elle's names.
	Levels []string
	// Keys is the number of keys that transactions use at one time, MaxTxnLength the greatest number of reads and
	// writes in a transaction, and MaxWritesPerKey the number of writes after which a new key replaces one.
	Keys, MaxTxnLength, MaxWritesPerKey int
}

// Workload is one of Maelstrom's workloads. It has no state, so that all runs can share it.
type Workload struct {
	Name string
	// ClientsPerNode is the default concurrency.
	ClientsPerNode int
	// Timeout is the time for which a client waits for a reply.
	Timeout time.Duration
	// HasTopology is set if each node gets a topology before the first request.
	HasTopology bool
	// NeedsAllAnswers is set if every request must succeed, whatever the flag --availability says.
	NeedsAllAnswers bool
	// IsKafka is set if package kafka takes the place of FinalRead and Judge.
	IsKafka bool
	// FinalRead is the operation that reads the whole state of a node at the end of a run, or nil if there is none.
	FinalRead *model.Request
	// Model is harness.ServiceOf.Model.
	Model string

	// NewGenerator returns the source of the operations of one run on the given number of nodes. pick(n) chooses a
	// number from 0 to n-1.
	NewGenerator func(pick func(n int) int, nodes int) Generator
	// Request returns the body of the message for an operation, without its msg_id.
	Request func(op model.Request) protocol.Body
	// Chain returns operations of all types, in an order in which a healthy node lets each succeed. Their written
	// values come from fresh. Chain is nil if every operation can succeed by itself.
	Chain func(fresh func() string) []model.Request
	// Simpler is harness.ServiceOf.Plainer. It may be nil.
	Simpler func(op model.Request) []model.Request
	// Judge returns the reports on a history whose outputs have the type model.Reply.
	Judge func(history []sim.Op, budget checker.Budget) []checker.Report

	// check returns an error if the workload has no such operation.
	check func(op model.Request) error
	// result returns the name of the member that holds the result of an operation, or "" if it has none. decode reads
	// that member. The text of its error continues the words "a reply that".
	result func(op model.Request) string
	decode func(op model.Request, result []byte) (model.Reply, error)
	// refusal, if not nil, returns the answer that an error code stands for, or false if it stands for none.
	refusal func(op model.Request, code protocol.Code) (model.Reply, bool)
	// ignoresCodes makes the outcome of every error unknown, as Maelstrom does for sets and counters.
	ignoresCodes bool
}

// Generator returns the next operation of a run. node is the index of the node that will get it, from 0.
type Generator func(node int) model.Request

// defaultTimeout is Workload.Timeout for all workloads but lin-kv.
const defaultTimeout = 5 * time.Second

// Names lists the supported workloads.
var Names = []string{"echo", "unique-ids", "broadcast", "g-set", "g-counter", "pn-counter", "lin-kv",
	"txn-rw-register", "txn-list-append", "kafka"}

// New returns the workload with the given name.
func New(name string, o Options) (w *Workload, err error) {
	switch name {
	case "echo":
		w = newEcho()
	case "unique-ids":
		w = newUniqueIDs()
	case "broadcast":
		w = newBroadcast()
	case "g-set":
		w = newGrowOnlySet()
	case "g-counter":
		w = newCounter(0)
	case "pn-counter":
		w = newCounter(minDelta)
	case "lin-kv":
		w = newLinearizableKV(o)
	case "txn-rw-register":
		w, err = newTransactions(txn.Registers, o)
	case "txn-list-append":
		w, err = newTransactions(txn.Lists, o)
	case "kafka":
		w = newKafka(o)
	default:
		err = fmt.Errorf("unknown workload %s%s; want one of %s", printable.Excerpt(name),
			printable.Suggest(name, Names), strings.Join(Names, ", "))
	}
	if err != nil {
		return nil, err
	}
	w.Name = name
	w.ClientsPerNode = cmp.Or(w.ClientsPerNode, 1)
	w.Timeout = cmp.Or(w.Timeout, defaultTimeout)
	return w, nil
}

// Type returns the type of the message for an operation.
func (w *Workload) Type(op model.Request) string { return w.Request(op)["type"].(string) }

// ownOperations lists the operations that package model lacks.
var ownOperations = []string{"echo", "generate", Poll, Assign}

// Parse reads an operation of a case.
func (w *Workload) Parse(text string) (model.Request, error) {
	op, err := model.ParseRequest(text)
	if do, key, _ := strings.Cut(text, " "); slices.Contains(ownOperations, do) {
		op, err = model.Request{Do: do, Key: key}, nil
	}
	if err == nil {
		err = w.check(op)
	}
	if err == nil && op.Server != "" {
		err = errors.New("a run adds its final reads by itself")
	}
	if err != nil {
		return op, fmt.Errorf("%s is no operation of the workload %s: %w", printable.Excerpt(text), w.Name, err)
	}
	return op, nil
}

// oneOf returns an error unless op has one of the given names, and integers in all of the given places.
func oneOf(op model.Request, names []string, integers ...string) error {
	if !slices.Contains(names, op.Do) {
		return errors.New("want " + strings.Join(names, " or "))
	}
	for _, text := range integers {
		if n, err := strconv.ParseInt(text, 10, 64); err != nil || strconv.FormatInt(n, 10) != text {
			return fmt.Errorf("want an integer, not %s", printable.Excerpt(text))
		}
	}
	return nil
}

// IsRead reports whether an operation changes nothing that is judged.
func IsRead(op model.Request) bool {
	writes := slices.ContainsFunc(op.Txn, func(a model.Access) bool { return a.Write })
	return op.Do == "read" || op.Do == Poll || op.Do == Assign || (op.Do == "txn" && !writes)
}

// Apart from 0, the written values of a run count up from firstValue. They have four digits or more, so that a report
// which follows a value through the messages does not mistake a term or an index for it.
const firstValue = 1001

// values returns a source of values that no other operation of the run writes.
func values() func() string {
	next := firstValue
	return func() string {
		next++
		return strconv.Itoa(next - 1)
	}
}

// writesZero draws whether a run writes the value 0, which a node may mistake for the absence of a value. Some runs
// must not, because a node may also invent a 0 for a value that is absent.
func writesZero(pick func(int) int) bool { return pick(3) > 0 }

// HighestValue returns a number above which a history has no written value.
func HighestValue(history []sim.Op) int {
	highest := firstValue - 1
	note := func(value string) {
		if n, err := strconv.Atoi(value); err == nil {
			highest = max(highest, n)
		}
	}

	for _, op := range history {
		in := op.Input.(model.Request)
		note(in.Value)
		for _, a := range in.Txn {
			note(a.Value)
		}
	}
	return highest
}

// Renew returns an operation of the same kind as op that may follow it in the same run, because its written values
// come from fresh. The amount that is added to a counter need not be unique, and stays.
func (w *Workload) Renew(op model.Request, fresh func() string) model.Request {
	if op.Value != "" && op.Key != counterKey {
		op.Value = fresh()
	}
	op.Txn = slices.Clone(op.Txn)
	for i := range op.Txn {
		if op.Txn[i].Write {
			op.Txn[i].Value = fresh()
		}
	}
	return op
}

// judgeBy returns the judge for one of the levels of package model.
func judgeBy(name, level string) func([]sim.Op, checker.Budget) []checker.Report {
	m, _ := model.Find(name)
	return func(history []sim.Op, budget checker.Budget) []checker.Report {
		r, err := m.JudgeLevel(history, "", level, checker.Options{Budget: budget})
		if err != nil {
			r = checker.NotTold(checker.LevelCheck(level), err.Error())
		}
		return []checker.Report{r}
	}
}
