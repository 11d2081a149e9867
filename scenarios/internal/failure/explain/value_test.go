package explain

import (
	"fmt"
	"testing"

	"schism/checker"
	"schism/scenarios/harness"
	"schism/sim"
)

// inquiryInto returns an inquiry into a history, all of which is the counterexample. Its last operation is blocked.
func inquiryInto(history ...sim.Op) *inquiry {
	v := &sim.Violation{ID: checker.Linearizability}
	judged := checker.Report{Check: v.ID, Verdict: checker.Invalid, Core: history, Blocked: len(history) - 1}
	r := &harness.Report{Result: &sim.Result{History: history}, Violations: []*sim.Violation{v},
		Judgements: []harness.Judgement{{Report: judged}}}
	return &inquiry{report: r, violation: v}
}

func answered(input, output string, call, ret uint64) sim.Op {
	return sim.Op{Input: input, Output: output, Outcome: sim.OK, CallSeq: call, ReturnSeq: ret}
}

func TestValueIsFollowedFromItsCallOn(t *testing.T) {
	q := inquiryInto(answered("write x 14.6", "ok", 3, 4), answered("write x 4.6", "ok", 9, 10))
	v := q.valuesIn("4.6")[0]
	for _, test := range []struct {
		data string
		seq  uint64
		want bool
	}{{"\x034.6\x00", 9, true}, {"\x034.6\x00", 8, false}, {"\x0414.6\x00", 9, false}, {`"NC42"`, 9, true}} {
		w := &fileWrite{seq: test.seq}
		w.Data = []byte(test.data)
		if got := v.isWrittenBy(w); got != test.want {
			t.Errorf("%q at event %d: got %v", test.data, test.seq, got)
		}
	}
}

func TestValuesIdentifyOneOperation(t *testing.T) {
	var history []sim.Op
	for _, input := range []string{"write x 1.1", "cas x 1.1 1.2", "txn write x 2.1 write y 2.2", "put x v17",
		"put x 100", "put y 100", "put x 7", "put x 22", "put x abc", "get x"} {
		history = append(history, sim.Op{Input: input})
	}
	if got, want := fmt.Sprint(writtenValues(history)), `["1.1" "1.2" "2.1" "2.2" "v17" "22"]`; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestAWriteIsMissedOnlyIfNothingElseExplainsTheAnswer(t *testing.T) {
	first := answered("put x 1.1", "ok", 1, 2)
	second := answered("put x 1.2", "ok", 3, 4)
	concurrent := answered("put x 2.1", "ok", 1, 4)
	open := sim.Op{Input: "put x 1.2", Outcome: sim.Unknown, CallSeq: 3, ReturnSeq: sim.StillOpen}
	read := func(output string) sim.Op { return answered("get x", output, 7, 8) }
	for name, test := range map[string]struct {
		history []sim.Op
		want    string
	}{
		"an empty answer":     {[]sim.Op{first, read("")}, "1.1"},
		"an older value":      {[]sim.Op{first, second, read("1.1")}, "1.2"},
		"a concurrent value":  {[]sim.Op{concurrent, second, read("2.1")}, ""},
		"no acknowledgement":  {[]sim.Op{open, answered("get x", "1.2", 5, 6), read("")}, ""},
		"a delete":            {[]sim.Op{first, answered("delete x", "ok", 3, 4), read("")}, ""},
		"a value of no write": {[]sim.Op{first, read("9.9")}, ""},
		"a refusal":           {[]sim.Op{answered("cas x 1.1 1.3", "no", 1, 2), read("")}, ""},
		"a removal":           {[]sim.Op{first, answered("remove x 1.1", "ok", 3, 4), read("1.1")}, ""},
		"a set": {[]sim.Op{answered("add 1.1", "ok", 1, 2), answered("add 1.2", "ok", 3, 4),
			answered("read at n2", "[1.2]", 7, 8)}, "1.1"},
		"another key":     {[]sim.Op{first, answered("get y", "", 7, 8)}, ""},
		"a blocked write": {[]sim.Op{first, answered("cas x 1.1 1.3", "no", 7, 8)}, ""},
	} {
		got := ""
		if v := inquiryInto(test.history...).missedWrite(); v != nil {
			got = v.text
		}
		if got != test.want {
			t.Errorf("%s: got %q, want %q", name, got, test.want)
		}
	}
}
