package record

import (
	"bytes"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"schism/checker/txn"
)

// textOfTransactions returns a history as text.
func textOfTransactions(h *Transactions) string {
	var b strings.Builder
	for i, t := range h.Txns {
		fmt.Fprintf(&b, "%s:%d", h.Clients[t.Process], h.Lines[i])
		for _, op := range t.Ops {
			do := "read"
			if op.Write {
				do = "write"
			}
			fmt.Fprintf(&b, " %s %s %s%v", do, op.Key, op.Value, op.List)
		}
		fmt.Fprintf(&b, " %s [%d %d]\n", t.Outcome, t.CallSeq, int64(t.ReturnSeq))
	}
	return b.String()
}

func TestReadTransactionsTakesEachFormat(t *testing.T) {
	for name, test := range map[string]struct {
		objects    txn.Object
		file, want string
	}{
		"EDN": {txn.Lists, `{:process 0, :type :invoke, :f :txn, :value [[:append :x 1] [:r :y nil]]}
{:process 1, :type :invoke, :f :txn, :value [[:append :y 2]]}
{:process 0, :type :ok, :f :txn, :value [[:append :x 1] [:r :y [2 3]]]}
{:process 1, :type :info, :f :txn, :value [[:append :y 2]]}`,
			"0:1 write x 1[] read y [2 3] ok [1 3]\n1:2 write y 2[] unknown [2 -1]\n"},
		"JSON": {txn.Registers, `[{"type":"invoke","value":[["w","x",2]]},{"type":"fail","value":[["w","x",2]]},
{"type":"invoke","value":[["r","x",null]]},{"type":"ok","value":[["r","x",3]]}]`,
			"0:1 write x 2[] failed [1 2]\n0:2 read x 3[] ok [3 4]\n"},
		"ends only": {txn.Lists, `{:process 0, :type :ok, :value [[:append :x 1]]}
{:process 1, :type :ok, :value [[:r :x [1]]]}`, "0:1 write x 1[] ok [0 1]\n1:2 read x [1] ok [0 2]\n"},
		"lines of JSON": {txn.Lists, `{"client": "a", "call": 2, "return": 5,
 "input": [["append", "x", 1], ["r", "x", null]], "output": [["append", "x", 1], ["r", "x", [1]]]}
{"client": "b", "call": 1, "return": 3, "input": [["r", "x", null]], "outcome": "failed"}`,
			"b:3 read x [] failed [1 3]\na:1 write x 1[] read x [1] ok [2 4]\n"},
		"a log": {txn.Registers,
			"INFO jepsen.util - 0 :invoke :txn [[:w 1 2]]\nINFO jepsen.util - 0 :ok :txn [[:w 1 2]]",
			"0:1 write 1 2[] ok [1 2]\n"},
	} {
		t.Run(name, func(t *testing.T) {
			h, err := new(Fields).ReadTransactions(strings.NewReader(test.file), test.objects)
			if err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff(test.want, textOfTransactions(h)); diff != "" {
				t.Errorf("wrong history (-want +got):\n%s", diff)
			}
		})
	}
}

func TestReadTransactionsExplainsErrors(t *testing.T) {
	for _, test := range []struct{ file, want string }{
		{`{:type :invoke :value 1}`, `1: want a transaction such as [:append KEY VALUE] or [:r KEY nil], not "1"`},
		{`{:type :invoke :value [[:w x 1]]}`,
			`1: want [:append KEY VALUE] or [:r KEY nil] in a transaction, not "[:w x 1]"`},
		{`{:type :invoke :value []} {:type :invoke :value []}`,
			"1: process 0 calls a transaction before the one in line 1 has ended"},
		{`{:type :ok :value [[:r x 1]]}`, `1: want a list as the value that was read, not "1"`},
	} {
		_, err := new(Fields).ReadTransactions(strings.NewReader(test.file), txn.Lists)
		if err == nil || err.Error() != test.want {
			t.Errorf("%q: got the error %v, want %s", test.file, err, test.want)
		}
	}
}

// FuzzReadTransactions: whatever the file, ReadTransactions returns a history that can be judged, or an error.
func FuzzReadTransactions(f *testing.F) {
	for _, file := range []string{
		"{:process 0, :type :invoke, :value [[:append :x 1] [:r :y nil]]}\n" +
			"{:process 0, :type :ok, :value [[:append :x 1] [:r :y [2]]]}",
		`[{"type":"invoke","value":[["w","x",2]]},{"type":"ok","value":[["w","x",2]]}]`,
		`{"client": "a", "call": 2, "return": 5, "input": [["append", "x", 1]], "output": [["append", "x", 1]]}`,
		"{:type :ok, :value [[:r x [1 2]] [:append x 3]]} {:type :info, :value [[:append x 1]]}",
	} {
		f.Add([]byte(file), false)
		f.Add([]byte(file), true)
	}
	f.Fuzz(func(t *testing.T, file []byte, registers bool) {
		objects := txn.Lists
		if registers {
			objects = txn.Registers
		}
		h, err := new(Fields).ReadTransactions(bytes.NewReader(file), objects)
		if err != nil {
			return
		}
		for _, level := range txn.Levels() {
			var repeated *txn.RepeatedWriteError
			_, err := txn.Judge(objects, level, h.Txns, 1000)
			if err != nil && !errors.As(err, &repeated) && !errors.Is(err, txn.ErrEmptyValue) {
				t.Errorf("%s: %v\n%s", level.Name, err, textOfTransactions(h))
			}
		}
	})
}
