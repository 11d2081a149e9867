package model

import (
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"

	"schism/checker"
	"schism/sim"
)

// object is a plain program that does what a model describes, written without it. It returns the reply to in.
type object func(in *Request) Reply

// objects has a new object for each model, and requests returns random ones with few different values.
var objects = map[string]func() object{
	"register":     newStore,
	"cas-register": newStore,
	"kv":           newStore,
	"multi-register": func() object {
		values := map[string]string{}
		return func(in *Request) (out Reply) {
			for _, a := range in.Txn {
				if a.Write {
					values[a.Key] = a.Value
				}
				out.Values = append(out.Values, values[a.Key])
			}
			return out
		}
	},
	"mutex": func() object {
		holder, token := "", 0
		return func(in *Request) Reply {
			if in.Do == "release" {
				held := holder == in.Client
				if held {
					holder = ""
				}
				return Reply{No: !held}
			}
			if holder != "" {
				return Reply{No: true}
			}
			holder = in.Client
			token = token + 1
			return Reply{Value: strconv.Itoa(token)}
		}
	},
	"queue": func() object {
		var queue []string
		return func(in *Request) (out Reply) {
			if in.Do == "enqueue" {
				queue = append(queue, in.Value)
			} else if in.Do == "drain" {
				out.Values = queue
				queue = nil
			} else if len(queue) > 0 {
				out.Value = queue[0]
				queue = queue[1:]
			}
			return out
		}
	},
	"set": func() object {
		var set []string
		return func(in *Request) (out Reply) {
			if in.Do == "read" {
				return Reply{Values: slices.Clone(set)}
			}
			set = slices.DeleteFunc(set, func(v string) bool { return v == in.Value })
			if in.Do == "add" {
				set = append(set, in.Value)
			}
			return out
		}
	},
	"counter": func() object {
		sum := 0
		return func(in *Request) Reply {
			n, _ := strconv.Atoi(in.Value)
			sum += n
			return Reply{Value: strconv.Itoa(sum)}
		}
	},
	"log": func() object {
		var log []string
		return func(in *Request) Reply {
			if in.Do == "read" {
				return Reply{Values: slices.Clone(log)}
			}
			log = append(log, in.Value)
			return Reply{Value: strconv.Itoa(len(log) - 1)}
		}
	},
	"bank": func() object {
		balances := map[string]int{"1": 2, "2": 1}
		return func(in *Request) Reply {
			if in.Do == "read" {
				return Reply{Values: []string{"1", strconv.Itoa(balances["1"]), "2", strconv.Itoa(balances["2"])}}
			}
			amount, _ := strconv.Atoi(in.Value)
			if balances[in.From] < amount {
				return Reply{No: true}
			}
			balances[in.From] -= amount
			balances[in.To] += amount
			return Reply{}
		}
	},
}

// newStore returns a register.
func newStore() object {
	value := ""
	return func(in *Request) Reply {
		switch in.Do {
		case "read":
			return Reply{Value: value}
		case "cas":
			if value != in.Old {
				return Reply{No: true, Value: value}
			}
			value = in.Value
		case "append":
			value += in.Value
		default:
			value = in.Value
		}
		return Reply{}
	}
}

// randomRequest returns a request of the model m by a client.
func randomRequest(r *rand.Rand, m Model, client int) *Request {
	few := func() string { return strconv.Itoa(1 + r.IntN(2)) }
	in := &Request{Do: m.Operations[r.IntN(len(m.Operations))], Client: strconv.Itoa(client)}
	switch {
	case m.Name == "multi-register":
		in.Do = "txn"
		in.Txn = []Access{{r.IntN(2) == 0, few(), few()}, {r.IntN(2) == 0, few(), few()}}
	case in.Do == "transfer":
		in.From = "1"
		in.To = "2"
		in.Value = few()
		if r.IntN(2) == 0 {
			in.From = "2"
			in.To = "1"
		}
	case in.Do == "cas":
		in.Old = few()
		in.Value = few()
	case len(SignatureOf(in.Do).Arguments) > 0:
		in.Value = few()
		if m.Name == "register" && r.IntN(3) > 0 {
			in.Value = strconv.Itoa(r.IntN(1000)) // most histories have different values, which need no search
		}
	}
	return in
}

// randomHistory returns a history of n operations whose replies come from an object. It is linearizable, unless some
// replies are exchanged.
func randomHistory(r *rand.Rand, m Model, n int, exchange bool) []sim.Op {
	type moment struct{ call, effect, ret int }
	history, moments := make([]sim.Op, n), make([]moment, n)
	order := make([]int, n)
	for i := range history {
		at := []int{3*i + r.IntN(5), 3*i + r.IntN(5), 3*i + r.IntN(5)}
		slices.Sort(at)
		moments[i] = moment{at[0], at[1], at[2]}
		order[i] = i
		history[i] = sim.Op{Client: sim.Client(i + 1), Process: i, Input: randomRequest(r, m, i%3), Outcome: sim.OK,
			CallSeq: uint64(at[0]*n+i) + 1, ReturnSeq: uint64((at[2]+1)*n+i) + 1}
	}
	slices.SortStableFunc(order, func(i, j int) int { return moments[i].effect - moments[j].effect })
	do := objects[m.Name]()
	for _, i := range order {
		op := &history[i]
		if unknown := r.IntN(4) == 0; unknown {
			op.Outcome = sim.Unknown
			op.ReturnSeq = sim.StillOpen
			if r.IntN(2) == 0 {
				continue
			}
		}
		out := do(op.Input.(*Request))
		if op.Outcome == sim.OK {
			op.Output = &out
		}
	}
	for range 6 {
		a, b := &history[r.IntN(n)], &history[r.IntN(n)]
		if exchange && a.Outcome == sim.OK && b.Outcome == sim.OK && a.Input.(*Request).Do == b.Input.(*Request).Do {
			a.Output, b.Output = b.Output, a.Output
		}
	}
	return history
}

// TestModelsAgreeWithEveryOrder judges random histories by each model. Those of a correct object must be valid, and all
// verdicts must be those of a search that tries every order.
func TestModelsAgreeWithEveryOrder(t *testing.T) {
	number := 2000
	if n, err := strconv.Atoi(os.Getenv("DIFFERENTIAL")); err == nil {
		number = n
	}
	orders := map[string]func([]sim.Op) bool{
		"register": ordered(Register()), "cas-register": ordered(CASRegister()),
		"kv":             ordered(registers("", strings.Contains)),
		"multi-register": ordered(MultiRegister()), "mutex": ordered(Mutex()), "queue": ordered(Queue()),
		"set": ordered(Set()), "counter": ordered(Counter()), "log": ordered(Log()),
		"bank": ordered(Bank(map[string]string{"1": "2", "2": "1"})),
	}
	for _, m := range models {
		if m.Name == "etcd" {
			continue // its requests are judged in package etcdreport
		}
		t.Run(m.Name, func(t *testing.T) {
			invalid := 0
			for seed := range uint64(number) {
				r := rand.New(rand.NewPCG(seed, 1))
				history := randomHistory(r, m, 3+r.IntN(4), seed%2 == 0)
				initial := ""
				if m.Name == "bank" {
					initial = "1=2 2=1"
				}
				report, err := m.Judge(history, initial, checker.DefaultBudget)
				if err != nil {
					t.Fatal(err)
				}
				want := checker.Invalid
				if orders[m.Name](history) {
					want = checker.Valid
				} else {
					invalid++
				}
				if report.Verdict != want || want == checker.Invalid && seed%2 != 0 {
					t.Fatalf("seed %d: the verdict is %s, want %s\n%s", seed, report.Verdict, want, textOf(history))
				}
			}
			if invalid < number/100 {
				t.Errorf("only %d of %d histories are invalid", invalid, number)
			}
		})
	}
}

// textOf returns a history as text.
func textOf(history []sim.Op) string {
	var b strings.Builder
	for i := range history {
		out, _ := history[i].Output.(*Reply)
		fmt.Fprintf(&b, "[%d %d] %s\n", history[i].CallSeq, int64(history[i].ReturnSeq),
			Describe(history[i].Input.(*Request), out))
	}
	return b.String()
}

// ordered returns a function that reports whether some order explains a history. It tries all, with no help but Step.
func ordered[S any](spec *checker.Spec[S, Request, Reply]) func([]sim.Op) bool {
	var explains func(state S, rest []sim.Op) bool
	explains = func(state S, rest []sim.Op) bool {
		done := true
		for i := range rest {
			done = done && rest[i].Outcome != sim.OK
		}
		if done {
			return true
		}
		for i := range rest {
			op := rest[i]
			if slices.ContainsFunc(rest, func(o sim.Op) bool { return o.ReturnSeq < op.CallSeq }) {
				continue
			}
			out, _ := op.Output.(*Reply)
			next, allowed := spec.Step(state, op.Input.(*Request), out)
			if allowed && explains(next, slices.Delete(slices.Clone(rest), i, i+1)) {
				return true
			}
		}
		return false
	}
	return func(history []sim.Op) bool { return explains(spec.Init(), history) }
}

// TestRequestsPrintAsTheyAreRead: a case of a hosted system has its operations as text.
func TestRequestsPrintAsTheyAreRead(t *testing.T) {
	for _, text := range []string{
		"read", "read x", "write 5", `write x "a b"`, `write x ""`, "cas 1 2", "cas x 1 2", "append x 1",
		"acquire lock", "transfer a b 10", "txn read x write y 1", "enqueue 1", "dequeue", "add 1", "remove 1",
		"delete x",
	} {
		if r, err := ParseRequest(text); err != nil || r.String() != text {
			t.Errorf("%s is read as %s, with the error %v", text, r, err)
		}
	}
	for _, text := range []string{"", "dance", "write", "read x y", "txn read", `write "x`} {
		if r, err := ParseRequest(text); err == nil {
			t.Errorf("%q is read as %s", text, r)
		}
	}
}
