package workload_test

import (
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"schism/checker"
	"schism/checker/model"
	"schism/scenarios/programs/internal/maelstrom/protocol"
	"schism/scenarios/programs/internal/maelstrom/workload"
	"schism/sim"
)

func named(t *testing.T, name string) *workload.Workload {
	t.Helper()
	o := workload.Options{Levels: []string{"serializable"}, Keys: 2, MaxTxnLength: 3, MaxWritesPerKey: 4}
	w, err := workload.New(name, o)
	if err != nil {
		t.Fatal(err)
	}
	return w
}

func parse(t *testing.T, w *workload.Workload, text string) model.Request {
	t.Helper()
	op, err := w.Parse(text)
	if err != nil {
		t.Fatal(err)
	}
	return op
}

func TestRequestsHaveMaelstromsFields(t *testing.T) {
	for _, c := range [][3]string{
		{"echo", "echo 7", `{"echo":"Please echo 7","type":"echo"}`},
		{"unique-ids", "generate", `{"type":"generate"}`},
		{"broadcast", "add messages 7", `{"message":7,"type":"broadcast"}`},
		{"broadcast", "read messages", `{"type":"read"}`},
		{"g-set", "add set 7", `{"element":7,"type":"add"}`},
		{"pn-counter", "add counter -2", `{"delta":-2,"type":"add"}`},
		{"lin-kv", "read 0", `{"key":0,"type":"read"}`},
		{"lin-kv", "write 0 7", `{"key":0,"type":"write","value":7}`},
		{"lin-kv", "cas 0 7 8", `{"from":7,"key":0,"to":8,"type":"cas"}`},
		{"txn-rw-register", "txn read 1 write 2 7", `{"txn":[["r",1,null],["w",2,7]],"type":"txn"}`},
		{"kafka", "append 2 7", `{"key":"2","msg":7,"type":"send"}`},
		{"kafka", "assign 2,3", `{"keys":["2","3"],"type":"list_committed_offsets"}`},
		{"txn-list-append", "txn append 2 7", `{"txn":[["append",2,7]],"type":"txn"}`},
	} {
		w := named(t, c[0])
		if got := protocol.New("c1", "n0", w.Request(parse(t, w, c[1]))).JSON(); got != c[2] {
			t.Errorf("%s, %s: got %s, want %s", c[0], c[1], got, c[2])
		}
	}
}

func TestCasesCannotHaveOtherOperations(t *testing.T) {
	for _, c := range [][2]string{
		{"echo", "generate"}, {"echo", "echo x"}, {"unique-ids", "read"}, {"broadcast", "add messages 1.5"},
		{"broadcast", "add set 1"}, {"broadcast", "read messages at n1"}, {"g-counter", "write counter 1"},
		{"lin-kv", "write x 1"}, {"lin-kv", "cas 0 +1 2"}, {"lin-kv", "delete 0"}, {"lin-kv", ""},
		{"txn-rw-register", "txn append 1 2"}, {"txn-list-append", "txn write 1 2"}, {"txn-list-append", "txn read x"},
		{"kafka", "commit"}, {"kafka", "poll unread"}, {"kafka", "poll 1 at n0"}, {"kafka", "append 1,2 3"},
	} {
		if op, err := named(t, c[0]).Parse(c[1]); err == nil {
			t.Errorf("%s accepts %v", c[0], op)
		}
	}
}

func TestRepliesMeanWhatTheyDoInMaelstrom(t *testing.T) {
	for _, c := range [][4]string{
		{"lin-kv", "read 0", `{"type":"read_ok","value":7,"msg_id":1,"in_reply_to":2}`, "read 0 -> 7"},
		{"lin-kv", "read 0", `{"type":"read_ok","value":null}`, "read 0 -> nothing"},
		{"lin-kv", "read 0", `{"type":"error","code":20}`, "read 0 -> nothing"},
		{"lin-kv", "cas 0 1 2", `{"type":"error","code":20}`, "-> no"},
		{"lin-kv", "cas 0 1 2", `{"type":"error","code":22,"text":"","more":1}`, "-> no"},
		{"lin-kv", "write 0 1", `{"type":"error","code":20}`, "failed"},
		{"lin-kv", "write 0 1", `{"type":"error","code":11}`, "failed"},
		{"lin-kv", "write 0 1", `{"type":"error","code":13}`, "unknown"},
		{"lin-kv", "write 0 1", `{"type":"error"}`, "unknown"},
		{"lin-kv", "write 0 1", `{"type":"read_ok"}`, `unknown: has the type "read_ok" instead of "write_ok"`},
		{"lin-kv", "write 0 1", `{"type":"write_ok","key":0}`, `unknown: has the field "key"`},
		{"lin-kv", "read 0", `{"type":"read_ok"}`, `unknown: lacks the field "value"`},
		{"broadcast", "read messages", `{"type":"read_ok","messages":[2,1,2]}`, "-> [1 2]"},
		{"broadcast", "read messages", `{"type":"read_ok","messages":null}`, "-> nothing"},
		{"broadcast", "read messages", `{"type":"read_ok","messages":{}}`, "unknown: has another value"},
		{"broadcast", "add messages 1", `{"type":"error","code":11}`, "failed"},
		{"g-set", "add set 1", `{"type":"error","code":11}`, "unknown"},
		{"g-counter", "add counter 1", `{"type":"error","code":22}`, "unknown"},
		{"pn-counter", "read counter", `{"type":"read_ok","value":-3}`, "-> -3"},
		{"g-counter", "read counter", `{"type":"read_ok","value":1.5}`, "unknown: has no integer"},
		{"unique-ids", "generate", `{"type":"generate_ok","id":[1, 2]}`, "-> [1,2]"},
		{"txn-rw-register", "txn read 1 write 2 7", `{"type":"txn_ok","txn":[["r",1,3],["w",2,7]]}`, "-> [3 ]"},
		{"txn-rw-register", "txn write 2 7", `{"type":"txn_ok","txn":[["w",2,8]]}`, "unknown: does not repeat"},
		{"txn-rw-register", "txn read 1", `{"type":"txn_ok","txn":[["r",1]]}`, "unknown: does not repeat"},
		{"txn-rw-register", "txn read 1", `{"type":"txn_ok","txn":[]}`, "unknown: does not have one array"},
		{"txn-list-append", "txn read 1", `{"type":"txn_ok","txn":[["r",1,[4,3]]]}`, "-> [4 3]"},
		{"txn-list-append", "txn read 1", `{"type":"txn_ok","txn":[["r",1,4]]}`, "unknown: has another value"},
		{"txn-list-append", "txn read 1", `{"type":"error","code":30}`, "failed"},
		{"kafka", "append 1 7", `{"type":"send_ok","offset":0}`, "-> @0"},
		{"kafka", "append 1 7", `{"type":"send_ok","offset":"0"}`, "unknown: has an offset"},
		{"kafka", "poll 1,2", `{"type":"poll_ok","msgs":{"2":[[ 0, 7],[5,8]],"1":null}}`, "-> [2: 7@0 8@5]"},
		{"kafka", "poll", `{"type":"poll_ok","msgs":null}`, "unknown: has no object"},
		{"kafka", "poll 1", `{"type":"poll_ok","msgs":{"1":[7]}}`, "unknown: has no object"},
		{"kafka", "poll 1", `{"type":"poll_ok","msgs":{"1":[null]}}`, "unknown: has another value"},
		{"kafka", "assign 1", `{"type":"list_committed_offsets_ok","offsets":{"1":4}}`, "-> [1: @4]"},
		{"kafka", "assign 1", `{"type":"list_committed_offsets_ok","offsets":{"1":null}}`, "unknown: has an offset"},
	} {
		w := named(t, c[0])
		op := parse(t, w, c[1])
		messages, err := new(protocol.Reader).Read([]byte(`{"src":"n0","dest":"c1","body":` + c[2] + "}\n"))
		if err != nil {
			t.Fatal(err)
		}
		reply, outcome, mistake := w.Decode(op, messages[0])
		got := outcome.String()
		if outcome == sim.OK {
			got = model.Describe(&op, &reply)
		} else if mistake != nil {
			got += ": " + mistake.Error()
		}
		if !strings.Contains(got, c[3]) || mistake != nil && c[3] == "unknown" {
			t.Errorf("%s, %s: got %s, want %s", c[1], c[2], got, c[3])
		}
	}
}

func TestGeneratedOperationsReadBackAndWriteUniqueValues(t *testing.T) {
	for _, name := range workload.Names {
		w := named(t, name)
		chooser := sim.NewSeeded(1)
		generate := w.NewGenerator(func(n int) int { return chooser.Index(sim.Key{}, n) }, 3)
		written := map[string]int{}
		writesOfKey := map[string]int{}
		fresh := 0
		for i := range 300 {
			op := generate(i % 3)
			if back := parse(t, w, op.String()); back.String() != op.String() {
				t.Fatalf("%s: %v is read as %v", name, op, back)
			}
			again := w.Renew(op, func() string { fresh++; return fmt.Sprint(fresh) })
			if op.Value == "0" { // each key may have it once
				op.Value += " to " + op.Key
			}
			written[op.Value]++
			written[again.Value]++
			for i, a := range op.Txn {
				written[a.Value]++
				written[again.Txn[i].Value]++
				writesOfKey[a.Key] += int(sim.Bit(a.Write))
			}
		}
		for value, n := range written {
			repeats := value != "" && n > 1 && !strings.HasSuffix(name, "counter")
			if repeats || name == "g-counter" && strings.HasPrefix(value, "-") {
				t.Errorf("%s writes %s %d times", name, value, n)
			}
		}
		for key, n := range writesOfKey {
			if n > 4 {
				t.Errorf("%s writes the key %s %d times", name, key, n)
			}
		}
	}
}

// historyOf returns a history in which each operation takes 1 ms, and begins 10 ms after the previous one. A line is an
// operation, an arrow and its values, or "?" for an unknown outcome.
func historyOf(t *testing.T, lines ...string) (history []sim.Op) {
	t.Helper()
	for i, line := range lines {
		request, result, _ := strings.Cut(line, " -> ")
		in, err := model.ParseRequest(request)
		if err != nil {
			t.Fatal(err)
		}
		call := sim.Time(i) * sim.Time(10*time.Millisecond)
		op := sim.Op{Client: sim.Client(1), Process: i, Input: in, CallSeq: uint64(2*i + 1), ReturnSeq: sim.StillOpen,
			Call: call, Return: call.Add(time.Millisecond)}
		if result != "?" {
			op.Outcome = sim.OK
			op.ReturnSeq = op.CallSeq + 1
			op.Output = model.Reply{Value: result, Values: strings.Fields(result)}
		}
		history = append(history, op)
	}
	return history
}

func TestCounterJudgesEachFinalReadAlone(t *testing.T) {
	for finals, want := range map[[2]string]checker.Verdict{
		{"3", "1"}: checker.Valid, {"?", "3"}: checker.Valid, {"3", "2"}: checker.Invalid, {"0", "3"}: checker.Invalid,
	} {
		history := historyOf(t, "add counter 3", "add counter -2 -> ?", "read counter -> 17",
			"read counter at n1 -> "+finals[0], "read counter at n2 -> "+finals[1])
		if got := named(t, "pn-counter").Judge(history, checker.DefaultBudget); got[0].Verdict != want {
			t.Errorf("the final reads %v: got %v", finals, got)
		}
	}
}

func TestStableLatencyEndsAtTheLastReadThatLacksTheElement(t *testing.T) {
	history := historyOf(t, "add messages 1", "add messages 2 -> ?", "add messages 3", "add messages 4 -> ?",
		"read messages -> 1 2 3", "read messages -> 3", "read messages -> 1 2 3")
	got := named(t, "broadcast").StableLatencies(history)
	if want := []time.Duration{49 * time.Millisecond, 9 * time.Millisecond, 0}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestTopologiesAreThoseOfMaelstrom(t *testing.T) {
	for name, want := range map[string]string{
		"grid":  "map[a:[d b] b:[e c a] c:[b] d:[a e] e:[b d]]",
		"line":  "map[a:[b] b:[a c] c:[b d] d:[c e] e:[d]]",
		"total": "map[a:[b c d e] b:[a c d e] c:[a b d e] d:[a b c e] e:[a b c d]]",
		"tree":  "map[a:[b c] b:[a d e] c:[a] d:[b] e:[b]]",
		"tree3": "map[a:[b c d] b:[a e] c:[a] d:[a] e:[b]]",
		"tree4": "map[a:[b c d e] b:[a] c:[a] d:[a] e:[a]]",
	} {
		topology, err := workload.FindTopology(name)
		if err != nil {
			t.Fatal(err)
		}
		if got := fmt.Sprint(topology.Of(strings.Split("abcde", ""))); got != want {
			t.Errorf("%s: got %s, want %s", name, got, want)
		}
	}
}

func FuzzBatchesReadBack(f *testing.F) {
	for _, msgs := range []string{`{}`, `{"1":[[0,7],[2,{"a":null}]],"":null}`, `{"1":[[1e3,7]]}`, `{"1":[[]]}`} {
		f.Add([]byte(msgs))
	}
	f.Fuzz(func(t *testing.T, msgs []byte) {
		batches, err := workload.BatchesOf(msgs)
		if err != nil {
			return
		}

		pairs := map[string][][2]any{}
		for _, b := range batches {
			pairs[b.Key] = nil
			for _, e := range b.Entries {
				pairs[b.Key] = append(pairs[b.Key], [2]any{e.Offset, json.RawMessage(e.Message)})
			}
		}
		text, _ := json.Marshal(pairs)
		if again, err := workload.BatchesOf(text); err != nil || !reflect.DeepEqual(again, batches) {
			t.Errorf("%s gives %v, and then %v and %v", msgs, batches, again, err)
		}
	})
}
