package replicated_test

import (
	"bytes"
	"encoding/gob"
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/anishathalye/porcupine"
	"pgregory.net/rapid"

	"schism/raft"
	"schism/scenarios"
	"schism/scenarios/replicated"
	"schism/zab"
)

// bug is a mistake in a store.
type bug string

const (
	correct          bug = ""
	noDeduplication  bug = "no deduplication"
	omitsSessions    bug = "the snapshot omits the sessions"
	omitsData        bug = "the snapshot omits the data"
	mergesOnRestore  bug = "Restore keeps old keys"
	countsEntries    bug = "it counts the retries too, which is no mistake"
	usesGob          bug = "the snapshot is a gob"
	comparesEqual    bug = "only the last request is a retry"
	repliesBlank     bug = "a retry gets no reply"
	countsBlank      bug = "it counts a retry, which gets no reply"
	panicsInSnapshot bug = "Snapshot panics"

	gobOmitsData       bug = "a gob omits the data"
	gobWithoutSessions bug = "a gob has the data of a machine without sessions"
)

// store is a machine that deduplicates the requests for a function on data of the type D.
type store[D, I, O any] struct {
	Data     D
	Sessions map[int]session[O]
	Entries  int `json:",omitempty"`
	apply    func(*D, I) O
	bug      bug
}

type session[O any] struct {
	Number uint64
	Reply  O
}

func machineOf[D, I, O any](b bug, apply func(*D, I) O) func() replicated.Machine[I, O] {
	return func() replicated.Machine[I, O] { return &store[D, I, O]{apply: apply, bug: b} }
}

func (s *store[D, I, O]) Apply(r replicated.Request, op I) O {
	if s.bug == noDeduplication || s.bug == gobWithoutSessions {
		return s.apply(&s.Data, op)
	}
	if s.bug == countsEntries || s.bug == countsBlank {
		s.Entries++
	}
	if s.Sessions == nil {
		s.Sessions = map[int]session[O]{}
	}
	switch last := s.Sessions[r.Client].Number; {
	case r.Number > last, r.Number < last && s.bug == comparesEqual:
		s.Sessions[r.Client] = session[O]{r.Number, s.apply(&s.Data, op)}
	case s.bug == repliesBlank, s.bug == countsBlank:
		return *new(O)
	}
	return s.Sessions[r.Client].Reply
}

func (s *store[D, I, O]) Snapshot() []byte {
	saved := *s
	switch s.bug {
	case panicsInSnapshot:
		if len(s.Sessions) > 1 {
			panic("too many sessions")
		}
	case omitsSessions:
		saved.Sessions = nil
	case omitsData, gobOmitsData:
		saved.Data = *new(D)
	}
	if strings.Contains(string(s.bug), "gob") {
		var b bytes.Buffer
		must(gob.NewEncoder(&b).Encode(saved))
		return b.Bytes()
	}
	data, err := json.Marshal(saved)
	must(err)
	return data
}

func (s *store[D, I, O]) Restore(snapshot []byte) {
	if s.bug != mergesOnRestore {
		*s = store[D, I, O]{apply: s.apply, bug: s.bug}
	}
	if strings.Contains(string(s.bug), "gob") {
		must(gob.NewDecoder(bytes.NewReader(snapshot)).Decode(s))
		return
	}
	must(json.Unmarshal(snapshot, s))
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}

// transfer moves money unless the first account lacks it. Each account begins with 10.
type transfer struct{ from, to, amount int }

type receipt struct {
	OK      bool
	Balance int
}

// bank keeps the changes of the balances, without those that are 0.
func bank(b bug) replicated.App[transfer, receipt] {
	return replicated.App[transfer, receipt]{
		New: machineOf(b, func(data *map[int]int, op transfer) receipt {
			if *data == nil {
				*data = map[int]int{}
			}
			changes := *data
			ok := 10+changes[op.from] >= op.amount
			if ok {
				changes[op.from] -= op.amount
				changes[op.to] += op.amount
				maps.DeleteFunc(changes, func(_, change int) bool { return change == 0 })
			}
			return receipt{ok, 10 + changes[op.from]}
		}),
		Op: func(pick func(int) int, _ string) transfer { return transfer{pick(3), pick(3), 1 + pick(9)} },
		Model: porcupine.Model{
			Init: func() any { return [3]int{10, 10, 10} },
			Step: func(state, input, output any) (bool, any) {
				balances, op := state.([3]int), input.(transfer)
				if balances[op.from] < op.amount {
					return output.(receipt) == receipt{false, balances[op.from]}, balances
				}
				balances[op.from] -= op.amount
				balances[op.to] += op.amount
				return output.(receipt) == receipt{true, balances[op.from]}, balances
			},
		},
	}
}

func counter(b bug) replicated.App[int, int] {
	return replicated.App[int, int]{
		New: machineOf(b, func(n *int, amount int) int {
			*n += amount
			return *n
		}),
		Generator: rapid.IntRange(0, 9),
		ReadOnly:  func(amount int) bool { return amount == 0 },
		Model:     adder.Model,
	}
}

// queue has the operation "pop". Any other text is pushed.
func queue(b bug) replicated.App[string, string] {
	return replicated.App[string, string]{
		New: machineOf(b, func(items *[]string, op string) (first string) {
			if op != "pop" {
				*items = append(*items, op)
			} else if len(*items) > 0 {
				first, *items = (*items)[0], (*items)[1:]
			}
			return first
		}),
		Op: func(pick func(int) int, unique string) string { return []string{"pop", "push " + unique}[pick(2)] },
		Model: porcupine.Model{
			Init:  func() any { return []string{} },
			Equal: func(a, b any) bool { return slices.Equal(a.([]string), b.([]string)) },
			Step: func(state, input, output any) (bool, any) {
				switch items := state.([]string); {
				case input != "pop":
					return output == "", append(slices.Clip(items), input.(string))
				case len(items) == 0:
					return output == "", items
				default:
					return output == items[0], items[1:]
				}
			},
		},
	}
}

// register has the operation "get", which replies with a string. Any other text is written, and its reply is true.
func register(b bug) replicated.App[string, any] {
	return replicated.App[string, any]{
		New: machineOf(b, func(value *string, op string) any {
			if op == "get" {
				return *value
			}
			*value = op
			return true
		}),
		Op: func(pick func(int) int, unique string) string { return []string{"get", unique}[pick(2)] },
		Model: porcupine.Model{
			Init: func() any { return "" },
			Step: func(state, input, output any) (bool, any) {
				if input == "get" {
					return output.(string) == state, state
				}
				return output.(bool), input
			},
		},
	}
}

// anyKey adds a key to a set, and replies with the first key of an iteration. Its model allows that.
func anyKey() replicated.App[int, int] {
	return replicated.App[int, int]{
		New: machineOf(correct, func(set *map[int]bool, key int) int {
			if *set == nil {
				*set = map[int]bool{}
			}
			(*set)[key] = true
			return slices.Collect(maps.Keys(*set))[0]
		}),
		Op: func(pick func(int) int, _ string) int { return pick(2) },
		Model: porcupine.Model{
			Init: func() any { return 0 },
			Step: func(state, input, output any) (bool, any) {
				set := state.(int) | 1<<input.(int)
				return set&(1<<output.(int)) != 0, set
			},
		},
	}
}

// app is any App.
type app interface {
	OnRaft(*raft.Rules) scenarios.System
	OnZAB(*zab.Rules) scenarios.System
}

var correctApps = []struct {
	name string
	app
}{{"bank", bank(correct)}, {"counter", counter(correct)}, {"queue", queue(correct)}}

// onBoth calls test with the default scenarios of a on each protocol.
func onBoth(t *testing.T, a app, test func(t *testing.T, table scenarios.Table)) {
	t.Helper()
	t.Run("raft", func(t *testing.T) { test(t, scenarios.Usual("app", a.OnRaft(nil))) })
	t.Run("zab", func(t *testing.T) { test(t, scenarios.Usual("app", a.OnZAB(nil))) })
}

// takesTurns makes the rows of a table alternate between the protocols. The build tag nightly clears it.
var takesTurns = true

// onEither is onBoth for a row of a table whose rows differ only in the machine.
func onEither(t *testing.T, row int, a app, test func(t *testing.T, table scenarios.Table)) {
	t.Helper()
	switch {
	case !takesTurns:
		onBoth(t, a, test)
	case row%2 == 0:
		t.Run("raft", func(t *testing.T) { test(t, scenarios.Usual("app", a.OnRaft(nil))) })
	default:
		t.Run("zab", func(t *testing.T) { test(t, scenarios.Usual("app", a.OnZAB(nil))) })
	}
}
