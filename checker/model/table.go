package model

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"schism/checker"
	"schism/sim"
)

// Model is a specification that is chosen by name.
type Model struct {
	Name string
	// Operations lists the values of Request.Do that it has.
	Operations []string
	judge      judge
	// details is set by WithDetails.
	details Details
}

// judge judges a history that begins with the state initial, "" for the default.
type judge func(history []sim.Op, initial string, o checker.Options) (checker.Report, error)

// The models whose specifications check their own requests, without the judges that use these specifications.
var (
	queueModel   = Model{Name: "queue", Operations: []string{"enqueue", "dequeue", "drain"}}
	setModel     = Model{Name: "set", Operations: []string{"add", "remove", "read"}}
	counterModel = Model{Name: "counter", Operations: []string{"add", "read"}}
	logModel     = Model{Name: "log", Operations: []string{"append", "read"}}
	bankModel    = Model{Name: "bank", Operations: []string{"transfer", "read"}}
)

// with returns m with a judge.
func (m Model) with(j judge) Model {
	m.judge = j
	return m
}

// models is the table of all models.
var models = []Model{
	{Name: "register", Operations: []string{"read", "write"}, judge: ofRegisters(equal)},
	{Name: "cas-register", Operations: []string{"read", "write", "cas"}, judge: ofRegisters(equal)},
	{Name: "kv", Operations: []string{"read", "write", "cas", "append", "delete"},
		judge: ofRegisters(strings.Contains)},
	{Name: "multi-register", Operations: []string{"txn", "read", "write"}, judge: ofMultiRegister},
	{Name: "mutex", Operations: []string{"acquire", "release"}, judge: of(Mutex)},
	queueModel.with(of(Queue)),
	setModel.with(of(Set)),
	counterModel.with(ofCounter),
	logModel.with(of(Log)),
	bankModel.with(ofBank),
	{Name: "etcd", Operations: []string{"etcd"}, judge: of(Etcd)},
}

// Names returns the names of all models.
func Names() []string {
	var names []string
	for _, m := range models {
		names = append(names, m.Name)
	}
	return names
}

// Find returns the model with the given name, false if there is none.
func Find(name string) (Model, bool) {
	for _, m := range models {
		if m.Name == name {
			return m, true
		}
	}
	return Model{}, false
}

// Check returns an error if the model does not have the operation of r, or if a value of r has a wrong form.
func (m Model) Check(r *Request) error {
	if !slices.Contains(m.Operations, r.Do) {
		return fmt.Errorf("the model %s has no operation %.40q; want %s", m.Name, r.Do,
			strings.Join(m.Operations, ", "))
	}
	if r.Appends {
		return fmt.Errorf("the model %s has no append in a transaction; want the model list-append", m.Name)
	}
	if r.Do == "transfer" || m.Name == "counter" && r.Do == "add" && r.Value != "" {
		if _, err := strconv.ParseInt(r.Value, 10, 64); err != nil {
			return fmt.Errorf("want an integer of at most 64 bits as the amount of %s, not %.40q", r.Do, r.Value)
		}
	}
	return nil
}

// Judge reports whether a history is linearizable. Its inputs are of the type *Request, and its outputs of the type
// *Reply. initial is the state before the first operation, as text; "" is the usual one. Judge returns an error if the
// model cannot begin with initial.
func (m Model) Judge(history []sim.Op, initial string, budget checker.Budget) (checker.Report, error) {
	return m.judge(history, initial, checker.Options{Budget: budget})
}
