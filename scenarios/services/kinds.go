package services

import (
	"slices"

	"schism/checker/model"
	"schism/checker/txn"
	"schism/scenarios/internal/clients/promise"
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
	// ladder lists the levels that a survey tries, the strongest first. It lacks the levels sequential and osc, whose
	// searches can take half a minute for one history, and which are not comparable with local-reads.
	ladder string
}

var kinds = []kind{
	{"kv", []string{"write", "read", "cas", "delete", "append"}, 3, maxKeys, maxValueSize, "",
		"linearizable local-reads eventual convergent"},
	{"log", []string{"append", "read"}, 1, maxKeys, maxValueSize, "",
		"linearizable gaps local-reads eventual convergent"},
	{"counter", []string{"add", "read", "increment"}, 1, maxKeys, 0, "",
		"linearizable local-reads eventual convergent"},
	{"set", []string{"add", "read"}, 1, maxKeys, maxValueSize, "", "linearizable local-reads eventual convergent"},
	{"queue", []string{"enqueue", "dequeue"}, 1, maxKeys, maxValueSize, "", "linearizable total-queue"},
	{"bank", []string{"transfer", "read"}, 1, 1, 0, "a=100 b=100 c=100 d=100", "linearizable local-reads total"},
	{"mutex", []string{"acquire", "release"}, 1, maxKeys, 0, "", "linearizable"},
	{"list-append", []string{"txn"}, 3, maxKeys, maxValueSize, "",
		"strict-serializable serializable snapshot-isolation read-committed"},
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

// defaultOperations returns the operations that are drawn by default at a level, the simplest first.
func (s *service) defaultOperations(level string) []string {
	if level == totalQueue {
		return []string{"enqueue"} // setUpQueue may add dequeues
	}
	names := slices.Clone(s.operations[:min(2, len(s.operations))])
	if names[len(names)-1] == "read" {
		slices.Reverse(names)
	}
	return names
}

// manyKeys is the number of registers among which few lost writes are overwritten before the final reads.
const manyKeys = 100

// enoughKeys is the number of registers below which the about 60 writes of a run overwrite most of their values.
const enoughKeys = 32

// keysAt returns the numbers of keys for a run at the given level.
func (s *service) keysAt(level string) []int {
	switch {
	case len(s.Keys) > 0:
		return s.Keys
	case s.Model == "kv" && slices.Contains(finalLevels, level):
		return []int{manyKeys, manyKeys, s.keys}
	}
	return []int{s.keys}
}

// keysOf returns the numbers of keys for a run. A survey needs few keys to see stale reads, and many to see losses.
func (s *service) keysOf(run *promise.Run) []int {
	if run.IsSurvey && s.Model == "kv" && len(s.Keys) == 0 {
		return []int{s.keys, manyKeys}
	}
	return s.keysAt(run.Expected().Level)
}

// finalLevels lists the levels that rest on final reads, the strongest first.
var finalLevels = []string{localReads, "eventual", promise.Convergent}

const localReads = "local-reads"
