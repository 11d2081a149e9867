package services

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"schism/checker"
	"schism/checker/model"
	"schism/scenarios/harness"
	"schism/scenarios/internal/clients/promise"
	"schism/sim"
)

// These tests are about single rules, and need no run.

func serviceOf(t *testing.T, w Workload) *service {
	t.Helper()
	s, err := w.complete()
	if err != nil {
		t.Fatal(err)
	}
	s.given.Judge = s.judge
	s.given.Final.Settled = s.hasConverged
	return s
}

func requestOf(t *testing.T, text string) model.Request {
	t.Helper()
	r, err := model.ParseRequest(text)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// historyOf returns the operations of a text such as "write x a; read x -> a", one after the other. The answers
// "failed" and "?" stand for the other outcomes.
func historyOf(t *testing.T, text string) (history []sim.Op) {
	t.Helper()
	for i, line := range strings.Split(text, "; ") {
		request, answer, _ := strings.Cut(line, " -> ")
		op := sim.Op{Process: i, Client: sim.Client(1), Input: requestOf(t, request), Outcome: sim.OK,
			CallSeq: uint64(2*i + 1), ReturnSeq: uint64(2*i + 2)}
		switch answer {
		case "failed":
			op.Outcome = sim.Failed
		case "?":
			op.Outcome = sim.Unknown
			op.ReturnSeq = sim.StillOpen
		default:
			op.Output = &model.Reply{Value: answer}
		}
		history = append(history, op)
	}
	return history
}

func TestQueueIsDrainedOfAllThatItMayHold(t *testing.T) {
	const twice = "enqueue x a; enqueue x b; dequeue x -> a; dequeue x -> a; "
	for _, tt := range []struct {
		history      string
		plain, fully int
		isDrained    bool
	}{
		{"enqueue x a; enqueue x b -> ?", 3, 3, true},
		{"enqueue x a; enqueue x b -> failed", 2, 2, true},
		{"enqueue x a -> 1; enqueue x b; dequeue x -> a", 2, 2, true},
		{"enqueue x a; dequeue x", 2, 2, true},
		{"enqueue x a; read x -> a", 2, 2, true},
		{"enqueue x a; dequeue x at n1", 1, 1, true},
		{"enqueue x a; dequeue x at n1 -> ?", 2, 2, true},
		{"enqueue x a; dequeue x at n1 -> a", 1, 1, false},
		{"enqueue x a; dequeue x at n1 -> a; dequeue x at n1 -> ?", 1, 1, false},
		{twice + "dequeue x -> b", 1, 1, true},
		{twice + "dequeue x at n1 -> b", 1, 3, false},
		{twice + "enqueue x c -> failed; dequeue x at n1 -> b", 1, 3, false},
		{twice + "dequeue x at n1 -> b; read x -> b", 1, 3, false},
		{twice + "dequeue x at n1 -> b; dequeue x at n1 -> ?", 1, 3, false},
		{twice + "dequeue x at n1 -> b; dequeue x at n1", 1, 1, true},
	} {
		history := historyOf(t, tt.history)
		plain, fully := len(drain(history, sim.Server(1))), len(drainFully(history, sim.Server(1)))
		if plain != tt.plain || fully != tt.fully || isDrained(history) != tt.isDrained {
			t.Errorf("%s: %d and %d dequeues, drained: %t", tt.history, plain, fully, isDrained(history))
		}
	}
}

func TestFinalReadsCoverTheUpdatedKeys(t *testing.T) {
	history := historyOf(t, "read a; write b 1; txn read c append d 2; write b 3")
	if got := fmt.Sprintf("%q", updatedKeys(history)); got != `["b" "d"]` {
		t.Error(got)
	}
}

func TestRequestsOfALockNameTheirClient(t *testing.T) {
	for i, op := range typed(historyOf(t, "acquire x; release x; read x")) {
		if got := op.Input.(model.Request).Client; (got == "c1") != (i < 2) {
			t.Errorf("%v has the client %q", op.Input, got)
		}
	}
}

func TestReportHasTheLevelAsItsTitle(t *testing.T) {
	history := historyOf(t, "write x a; read x -> a")
	for level, want := range map[string]string{"linearizable": "", "eventual": "eventual"} {
		s := serviceOf(t, Workload{Level: level})
		own := s.judgeAt(level, history, checker.DefaultBudget).Title
		if own != "" {
			want = own
		}
		if got := s.judge(history, checker.DefaultBudget)[0].Title; got != want {
			t.Errorf("%s: got %q, want %q", level, got, want)
		}
	}
}

func TestOnlyTimedRunsFollowTheirTrouble(t *testing.T) {
	window := Workload{Promises: []Promise{{UpTo: Crashes, MayLose: time.Second}}}
	for _, tt := range []struct {
		workload, lender Workload
		isSurvey, want   bool
	}{
		{Workload{}, Workload{}, false, false},
		{Workload{}, Workload{}, true, true},
		{window, Workload{}, false, true},
		{Workload{}, window, false, true},
	} {
		run := &promise.Run{IsSurvey: tt.isSurvey}
		y := harness.ServiceOf[model.Request, model.Reply]{Judge: tt.lender.Service().Judge}
		serviceOf(t, tt.workload).bind(run, &y)
		if run.IsTimed != tt.want {
			t.Errorf("%+v: got %t", tt, run.IsTimed)
		}
	}
}

func TestRunIsPassedToItsJudgeAndToSettled(t *testing.T) {
	// The write is lost, which only the level convergent allows.
	history := historyOf(t, "write x a; read x at n1")
	weak := promise.Promise{UpTo: DiskErrors, Level: promise.Convergent}
	stated := []Promise{{UpTo: NoFaults}, {UpTo: DiskErrors, Level: weak.Level}}
	for _, tt := range []struct {
		promises []Promise
		run      promise.Run
		want     bool
	}{
		{nil, promise.Run{Least: Crashes}, false},
		{stated, promise.Run{Least: Crashes}, true},
		{nil, promise.Run{IsSurvey: true, Imposed: &weak}, true},
	} {
		s := serviceOf(t, Workload{Level: "eventual", Promises: tt.promises})
		y := s.given
		s.bind(&tt.run, &y)
		if got := y.Judge(history, checker.DefaultBudget)[0].Verdict == checker.Valid; got != tt.want {
			t.Errorf("%v: the history is valid: %t", tt.promises, got)
		}
		if got := y.Final.Settled(history); got != (tt.promises != nil) {
			t.Errorf("%v: the history is settled: %t", tt.promises, got)
		}
		y = s.given
		y.Final.Settled = func([]sim.Op) bool { return false }
		s.bind(&tt.run, &y)
		if y.Final.Settled(history) {
			t.Errorf("%v: the user's Settled was dropped", tt.promises)
		}
	}
}

func TestOnlyOperationsOfTheModelAreParsed(t *testing.T) {
	s := serviceOf(t, Workload{Model: "list-append"})
	for text, want := range map[string]bool{
		"txn read x": true, "txn read x append y 1": true, "txn write x 1": false, "read x": false,
	} {
		if _, err := s.parse(text); (err == nil) != want {
			t.Errorf("%s: %v", text, err)
		}
	}
}

func TestWorkloadsAtTheEdgeOfTheRules(t *testing.T) {
	levels := func(name, milder, harsher string) Workload {
		return Workload{Model: name,
			Promises: []Promise{{UpTo: Network, Level: milder}, {UpTo: Crashes, Level: harsher}}}
	}
	for _, tt := range []struct {
		workload Workload
		want     string
	}{
		{Workload{Model: "counter"}, ""},
		{Workload{ValueSize: []int{16}}, ""},
		{Workload{Model: "counter", ValueSize: []int{16}}, "writes no values"},
		{Workload{Keys: []int{0}}, "want Workload.Keys"},
		{Workload{Keys: []int{maxKeys + 1}}, "want Workload.Keys"},
		{levels("kv", "linearizable", "linearizable"), ""},
		{levels("kv", "local-reads", "eventual"), ""},
		{levels("kv", "eventual", "sequential"), ""}, // the two are not comparable
		{Workload{Promises: []Promise{{UpTo: Crashes, DirtyReads: true}}}, ""},
		{Workload{Promises: []Promise{{UpTo: Crashes, MayLose: time.Second},
			{UpTo: DiskErrors, Level: promise.Convergent}}}, ""},
		{Workload{Promises: []Promise{{UpTo: Network}, {UpTo: Crashes, MayLose: time.Hour}}}, "want MayLose from"},
	} {
		err := tt.workload.Check()
		if (err == nil) != (tt.want == "") || err != nil && !strings.Contains(err.Error(), tt.want) {
			t.Errorf("%+v: got %v, want %q", tt.workload, err, tt.want)
		}
	}
}

func TestNumberOfKeysSuitsTheLevelAndTheSurvey(t *testing.T) {
	for _, tt := range []struct {
		workload Workload
		isSurvey bool
		want     string
	}{
		{Workload{}, false, "[3]"},
		{Workload{Level: "eventual"}, false, "[100 100 3]"},
		{Workload{Model: "set", Level: "eventual"}, false, "[1]"},
		{Workload{}, true, "[3 100]"},
		{Workload{Model: "set"}, true, "[1]"},
		{Workload{Keys: []int{7}}, true, "[7]"},
	} {
		s := serviceOf(t, tt.workload)
		if got := fmt.Sprint(s.keysOf(&promise.Run{Workload: s.ready, IsSurvey: tt.isSurvey})); got != tt.want {
			t.Errorf("%+v: got %s", tt, got)
		}
	}
}

func TestDrawnOperationsFitTheEarlierOnes(t *testing.T) {
	for _, tt := range []struct {
		model, operations string
		valueSize, client int
		// choice is the answer to each choice other than that of the operation.
		choice int
		want   string
	}{
		{"kv", "write cas", 0, 1, 0, "write x 1.1; cas x 1.1 1.2"},
		{"kv", "cas write", 0, 1, 0, "write x 1.1; write x 1.2"},
		{"kv", "cas cas", 0, 1, 0, `cas x "" 1.1; cas x 1.1 1.2`},
		{"kv", "read write", 0, 1, 0, "read x; write x 1.2"},
		{"kv", "write read", 0, 1, 1, "write y 1.1; read y"},
		{"kv", "write", 0, 0, 0, "write probe 0.1"},
		{"kv", "append", 0, 1, 0, "append x 1.1_"},
		{"kv", "append", 16, 1, 0, "append x 1.1~16B"},
		{"log", "append", 0, 0, 0, "append x 0.1"},
		{"set", "add", 0, 1, 0, "add x 1.1"},
		{"counter", "add read", 0, 1, 0, "add x 1; read x"},
		{"bank", "transfer read", 0, 1, 0, "transfer a b 1; read"},
		{"mutex", "acquire acquire acquire", 0, 1, 1, "acquire y; release y; acquire y"},
		{"mutex", "acquire acquire", 0, 1, 0, "acquire x; acquire x"},
	} {
		operations := strings.Fields(tt.operations)
		d := serviceOf(t, Workload{Model: tt.model, Operations: operations}).newDrawer(2, tt.valueSize)
		var got []string
		for i := range operations {
			next := i
			pick := func(int) int {
				choice := next
				next = tt.choice
				return choice
			}
			r := d.draw(pick, fmt.Sprint(tt.client, ".", i+1))
			if r.Do == "read" && r.Value != "" {
				t.Errorf("%v has the value %s", r, r.Value)
			}
			got = append(got, r.String())
		}
		if strings.Join(got, "; ") != tt.want {
			t.Errorf("%s, %s: got %q, want %q", tt.model, tt.operations, got, tt.want)
		}
	}
}

func TestSimplerOperationsStayInTheWorkload(t *testing.T) {
	for _, tt := range []struct{ model, operations, op, want string }{
		{"kv", "cas write", "cas x a b", "[write x b]"},
		{"kv", "cas", "cas x a b", "[]"},
		{"kv", "read write", "read x", "[]"},
		{"bank", "transfer", "transfer a b 5", "[transfer a b 1]"},
		{"counter", "add", "add x 5", "[add x 1]"},
		{"counter", "read", "read x", "[]"},
		{"set", "add", "add x 5", "[]"},
		{"kv", "write", "write x 1.1~16B", "[write x 1.1]"},
		{"kv", "write", "write x 1.10~16B", "[]"},
		{"kv", "append", "append x 1.1~16B", "[]"},
		{"log", "append", "append x 1.1~16B", "[append x 1.1]"},
	} {
		s := serviceOf(t, Workload{Model: tt.model, Operations: strings.Fields(tt.operations)})
		if got := fmt.Sprint(s.simpler(requestOf(t, tt.op))); got != tt.want {
			t.Errorf("%s in %s: got %s, want %s", tt.op, tt.model, got, tt.want)
		}
	}
}
