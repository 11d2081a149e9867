package services

import (
	"slices"

	"schism/checker/model"
	"schism/checker/txn"
)

// kind describes a model.
type kind struct {
	name string
	// operations lists all operations. The first is an update, and the first two are drawn by default.
	operations []string
	// keys is the default number of keys.
	keys                  int
	maxKeys, maxValueSize int
	// initial is the state at the start, as the flag --init has it.
	initial string
}

var kinds = []kind{
	{"kv", []string{"write", "read", "cas", "delete", "append"}, 3, maxKeys, maxValueSize, ""},
	{"log", []string{"append", "read"}, 1, maxKeys, maxValueSize, ""},
	{"counter", []string{"add", "read", "increment"}, 1, maxKeys, 0, ""},
	{"set", []string{"add", "read"}, 1, maxKeys, maxValueSize, ""},
	{"queue", []string{"enqueue", "dequeue"}, 1, maxKeys, maxValueSize, ""},
	{"bank", []string{"transfer", "read"}, 1, 1, 0, "a=100 b=100 c=100 d=100"},
	{"mutex", []string{"acquire", "release"}, 1, maxKeys, 0, ""},
	{"list-append", []string{"txn"}, 3, maxKeys, maxValueSize, ""},
}

// accounts holds the names in the initial state of a bank.
var accounts = [...]string{"a", "b", "c", "d"}

func kindNames() (names []string) {
	for _, k := range kinds {
		names = append(names, k.name)
	}
	return names
}

// levels returns the levels of k, the default first.
func (k kind) levels() []string {
	if m, ok := model.Find(k.name); ok {
		return m.Levels()
	}
	names := []string{txn.StrictSerializable.Name}
	for _, l := range txn.NamedLevels() {
		if l != txn.StrictSerializable {
			names = append(names, l.Name)
		}
	}
	return names
}

// defaultOperations returns the operations that are drawn by default, the simplest first.
func (s *service) defaultOperations() []string {
	if s.Level == "total-queue" {
		return []string{"enqueue"} // a dequeue that times out may have taken any element, which leaves no verdict
	}
	names := slices.Clone(s.operations[:min(2, len(s.operations))])
	if names[len(names)-1] == "read" {
		slices.Reverse(names)
	}
	return names
}

func (s *service) defaultKeys() []int {
	if s.Model == "kv" && slices.Contains([]string{"local-reads", "eventual", "convergent"}, s.Level) {
		return []int{100, 100, s.keys}
	}
	return []int{s.keys}
}
