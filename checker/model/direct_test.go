package model

import (
	"math/rand/v2"
	"os"
	"strconv"
	"strings"
	"testing"

	"schism/checker"
	"schism/sim"
)

// serial returns a history without concurrency. Each line is a request, " -> " and a reply: "ok", "no", a value, or
// values in brackets.
func serial(t *testing.T, lines ...string) (history []sim.Op) {
	for i, line := range lines {
		request, reply, _ := strings.Cut(line, " -> ")
		in, err := ParseRequest(request)
		if err != nil {
			t.Fatal(err)
		}
		out := Reply{No: reply == "no"}
		if reply[0] == '[' {
			out.Values = strings.Fields(strings.Trim(reply, "[]"))
		} else if reply != "ok" && reply != "no" {
			out.Value = reply
		}
		history = append(history, sim.Op{Client: sim.Client(1), Input: in, Output: out, Outcome: sim.OK,
			CallSeq: uint64(2*i + 1), ReturnSeq: uint64(2*i + 2)})
	}
	return history
}

// judgeOf returns the judge of a specification after a change.
func judgeOf[S any](spec *checker.Spec[S, Request, Reply],
	change func(*checker.Spec[S, Request, Reply])) func([]sim.Op) checker.Report {

	if change != nil {
		change(spec)
	}
	return func(history []sim.Op) checker.Report { return checker.Judge(spec, history, checker.DefaultBudget) }
}

func TestDirectChecksRespectAChangedSpecification(t *testing.T) {
	type listSpec = checker.Spec[[]string, Request, Reply]
	const valid, invalid = checker.Valid, checker.Invalid
	stack := func(s *listSpec) {
		step := s.Step
		s.Step = func(list []string, in *Request, out *Reply) ([]string, bool) {
			if in.Do == "enqueue" {
				return append([]string{in.Value}, list...), true
			}
			return step(list, in, out)
		}
	}
	for _, c := range []struct {
		name    string
		judge   func([]sim.Op) checker.Report
		history string
		want    checker.Verdict
		direct  bool
	}{
		{"unchanged", judgeOf(Queue(), nil), "enqueue 1 -> ok, enqueue 2 -> ok, dequeue -> 2", invalid, true},
		{"Step", judgeOf(Queue(), stack), "enqueue 1 -> ok, enqueue 2 -> ok, dequeue -> 2", valid, false},
		{"Init of a queue", judgeOf(Queue(), func(s *listSpec) { s.Init = func() []string { return []string{"0"} } }),
			"dequeue -> 0", valid, false},
		{"Key", judgeOf(Queue(), func(s *listSpec) { s.Key = nil }), "enqueue x 1 -> ok, dequeue y -> 1", valid, true},
		{"Init of a counter", judgeOf(Counter(), func(s *checker.Spec[int64, Request, Reply]) {
			s.Init = func() int64 { return 5 }
		}), "add 1 -> 6, read -> 6", valid, true},
		{"Init of a set", judgeOf(Set(), func(s *checker.Spec[map[string]string, Request, Reply]) {
			s.Init = func() map[string]string { return map[string]string{"0": ""} }
		}), "read -> [0]", valid, false},
		{"debts", judgeOf(Bank(map[string]string{"a": "-1"}), nil), "read -> [a -1]", valid, false},
		{"an account twice", judgeOf(Bank(map[string]string{"a": "1"}), nil), "read -> [a 1 a 1]", invalid, true},
		{"no balance", judgeOf(Bank(map[string]string{"a": "1"}), nil), "read -> [a]", invalid, true},
		{"another operation", judgeOf(Counter(), nil), "add 1 -> 1, dequeue -> 1", valid, false},
		{"overflow", judgeOf(Counter(), nil), "add 9223372036854775807 -> ok, add -9223372036854775807 -> 0", valid,
			false},
	} {
		r := c.judge(serial(t, strings.Split(c.history, ", ")...))
		if r.Verdict != c.want || (r.By == checker.ByDirect) != c.direct {
			t.Errorf("%s: %v by %v, want %v; direct: %t", c.name, r, r.By, c.want, c.direct)
		}
	}
}

func TestReportsOfDirectChecks(t *testing.T) {
	queue, _ := Find("queue")
	history := serial(t, "enqueue x 1 -> ok", "enqueue x 2 -> ok", "dequeue x -> 2")
	for level, want := range map[string]string{
		"linearizable": `linearizability: key "x": dequeue x -> 2 by c1 cannot be linearized: 2 overtakes 1, which ` +
			"was enqueued before it",
		"total-queue": "level:total-queue: enqueue x 1 -> ok by c1 violates the level total-queue: its element is " +
			"never delivered; 1 element missing in all",
	} {
		r, err := queue.JudgeLevel(history, "", level, checker.Options{Budget: checker.DefaultBudget})
		if got := r.Check + ": " + r.Reason; err != nil || r.Verdict != checker.Invalid || got != want {
			t.Errorf("%s: %v, %v\n got %s\nwant %s", level, r.Verdict, err, got, want)
		}
	}
	if _, err := queue.JudgeLevel(history, "", "total", checker.Options{}); err == nil {
		t.Error("a queue accepts a level of banks")
	}
}

// rounds returns the number of histories of a differential test.
func rounds(usual uint64) uint64 {
	if n, err := strconv.ParseUint(os.Getenv("DIFFERENTIAL"), 10, 64); err == nil {
		return n
	}
	return usual
}

// compareWithSearch compares the verdicts of a specification with and without its direct check.
func compareWithSearch[S any](t *testing.T, spec *checker.Spec[S, Request, Reply], draw func(*rand.Rand) []sim.Op) {
	plain := *spec
	plain.Decide = nil
	number, direct := rounds(500), make(map[checker.Verdict]uint64)
	for seed := range number {
		history := draw(rand.New(rand.NewPCG(seed, 2)))
		got, want := judgeOf(spec, nil)(history), judgeOf(&plain, nil)(history)
		if got.Verdict != want.Verdict {
			t.Fatalf("seed %d: %v\nthe search: %v\n%s", seed, got, want, textOf(history))
		}
		if got.By == checker.ByDirect {
			direct[got.Verdict]++
		}
	}
	if min(direct[checker.Valid], direct[checker.Invalid]) < number/50 {
		t.Errorf("the direct check decides too few of %d histories: %v", number, direct)
	}
}

func TestDirectChecksAgreeWithTheSearch(t *testing.T) {
	draw := func(m Model) func(*rand.Rand) []sim.Op {
		return func(r *rand.Rand) []sim.Op { return randomHistory(r, m, 5+r.IntN(6), r.IntN(4) > 0) }
	}
	compareWithSearch(t, Queue(), draw(Model{Name: "queue", Operations: []string{"enqueue", "dequeue"}}))
	compareWithSearch(t, Set(), draw(setModel))
	compareWithSearch(t, Counter(), draw(counterModel))
	compareWithSearch(t, Bank(map[string]string{"1": "2", "2": "1"}), draw(bankModel))
}
