package record

import (
	"bytes"
	goflag "flag"
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"schism/checker"
	"schism/checker/model"
)

// TestMain seeds the properties, unless -rapid.seed does.
func TestMain(m *testing.M) {
	goflag.Parse()
	if goflag.Lookup("rapid.seed").Value.String() == "0" {
		goflag.Set("rapid.seed", "1")
	}
	m.Run()
}

// textOf returns a history as text: each operation with its client and its line, when it was called and when it ended.
func textOf(h *History) string {
	var b strings.Builder
	for i := range h.Ops {
		op := &h.Ops[i]
		out, _ := op.Output.(*model.Reply)
		fmt.Fprintf(&b, "%s:%d %s %s [%d %d]\n", h.Clients[op.Process], h.Lines[i],
			model.Describe(op.Input.(*model.Request), out), op.Outcome, op.CallSeq, int64(op.ReturnSeq))
	}
	return b.String()
}

const (
	edn = `{:process 0, :type :invoke, :f :write, :value 1}
{:process 1, :type :invoke, :f :read, :value nil}
{:process 0, :type :info, :f :write, :value 1}
{:process 0, :type :invoke, :f :cas, :value [1 2]}
{:process 1, :type :ok, :f :read, :value 1}
{:process 0, :type :fail, :f :cas, :value [1 2]}
`
	ednText = `0:1 write 1 -> ? unknown [1 -1]
1:2 read -> 1 ok [2 5]
0:4 cas 1 2 -> ? failed [4 6]
`
)

func TestReadTakesEachFormat(t *testing.T) {
	for name, test := range map[string]struct{ file, want string }{
		"a map in each line": {edn, ednText},
		"a vector":           {"[" + edn + "]", ednText},
		"a title": {"results of 2026-01-02 (2 nodes)\n\n" + edn,
			strings.NewReplacer(":1 ", ":3 ", ":2 ", ":4 ", ":4 ", ":6 ").Replace(ednText)},
		"tags and comments": {`; a comment {:process
[#jepsen.history.Op{:process 3 :type :invoke :f :write :value #{1} :jepsen/error #_[a] nil} #_ {:hidden 1}
{:process :nemesis, :type :info, :f :kill}
{:process 3, :type :ok, :f :write, :value #{1}, :time 1e9,},]`, "3:2 write #{1} -> ok ok [1 3]\n"},
		"keys in the value": {`{:process 0 :type :invoke :f :read :value [x nil]}
{:process 0 :type :ok :f :read :value [x 3]}
{:process 0 :type :invoke :f :cas :value [x [3 4]]}`, "0:1 read x -> 3 ok [1 2]\n" +
			"0:3 cas x 3 4 -> ? unknown [3 -1]\n"},
		"transactions": {`{:process 0 :type :invoke :f :txn :value [[:r x nil] [:w y 1]]}
{:process 0 :type :ok :f :txn :value [[:r x 5] [:w y 1]]}`, "0:1 txn read x write y 1 -> [5 1] ok [1 2]\n"},
		"a log": {"INFO starting up\nINFO  jepsen.util - 4\t:invoke\t:cas\t[1 2]\n" +
			"INFO  jepsen.util - 4\t:fail\t:cas\t[1 2]\r\n" +
			"INFO  jepsen.util - 4\t:invoke\t:read\tnil\rINFO  jepsen.util - 4\t:fail\t:read\t:timed-out\n",
			"4:2 cas 1 2 -> no ok [1 2]\n4:4 read -> ? failed [3 4]\n"},
		"lines of JSON": {`{"client": "b", "call": 2.5, "return": 4, "input": "get x", "output": "1"}
{"client": "a", "call": 1, "return": 2.75, "input": {"op": "put", "key": "x", "value": 1}, "outcome": "ok"}
{"client": "a", "call": 3, "input": "cas x 1 \"a b\""}
{"client": "a", "call": 5, "return": 6, "input": "cas x 1 2", "output": {"ok": false, "value": 3}}`,
			"a:2 write x 1 -> ok ok [1 3]\nb:1 read x -> 1 ok [2 5]\na:3 cas x 1 \"a b\" -> ? unknown [4 -1]\n" +
				"a:4 cas x 1 2 -> no, 3 ok [6 7]\n"},
		"0 for no return": {`{"client": "a", "call": 0, "return": 0, "input": "get x", "output": "1"}
{"client": "a", "call": 3, "return": 0, "input": "put x 2"}`,
			"a:1 read x -> 1 ok [1 2]\na:2 write x 2 -> ? unknown [3 -1]\n"},
		"an array of JSON": {`[
  {"client": 1, "call": "2026-01-31T12:00:00Z", "return": "2026-01-31T12:00:00.5Z", "input": "read",
   "output": ["a", "\u00e9\ud83d\ude00\n"]},
]`, `1:2 read -> [a "é😀\n"] ok [1 2]` + "\n"},
		"nothing": {" \n", ""},
	} {
		t.Run(name, func(t *testing.T) {
			h, err := Read(strings.NewReader(test.file))
			if err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff(test.want, textOf(h)); diff != "" {
				t.Errorf("wrong history (-want +got):\n%s", diff)
			}
		})
	}
}

func TestReadKeepsValuesInLatin1Apart(t *testing.T) {
	h, err := Read(strings.NewReader("client,call,return,op,value\na,1,2,write,\xe9\na,3,4,write,\xe8\n"))
	if err != nil || requestOf(&h.Ops[0]).Value != "\xe9" || requestOf(&h.Ops[1]).Value != "\xe8" {
		t.Errorf("got %v, %v", h, err)
	}
}

func TestReadSkipsTheMarkOfUTF8(t *testing.T) {
	h, err := Read(strings.NewReader("\ufeffkey,client,call,return,op,value\nx,1,1,2,put,1\n"))
	if err != nil {
		t.Fatal(err)
	}
	if key := requestOf(&h.Ops[0]).Key; key != "x" {
		t.Errorf("the first column gives the key %q, want x", key)
	}
}

func TestReadTakesAnyLineEnds(t *testing.T) {
	for name, file := range map[string][]byte{
		"CRLF": []byte(strings.ReplaceAll(edn, "\n", "\r\n")),
		"CR":   []byte(strings.ReplaceAll(edn, "\n", "\r")),
	} {
		h, err := Read(bytes.NewReader(file))
		if err != nil {
			t.Errorf("%s: %v", name, err)
		} else if diff := cmp.Diff(ednText, textOf(h)); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}

func TestReadExplainsErrors(t *testing.T) {
	for _, test := range []struct{ file, want string }{
		{"hello\nworld", `1: want a history in EDN, JSON or CSV, or a Jepsen log, not "hello"`},
		{edn + "{:process 0, :type :ok, :f :read", "7: the file ends within a list or map that begins in line 7"},
		{"[" + edn, "7: the file ends within the list that begins in line 1"},
		{"{:process 0, :type :ok, :f :read}", "1: process 0 ends an operation that it has not called"},
		{edn + "{:process 1 :type :invoke}", "7: want the name of the operation as :f; add --fields op=NAME"},
		{edn + "{:process 1 :type}", `7: want a value for each key of the map, not "{:process 1 :type}"`},
		{strings.Repeat(edn[:49], 2), "2: process 0 calls an operation before the one in line 1 has ended"},
		{"{:a " + strings.Repeat("[", 1000), "1: want lists and maps nested at most 100 deep"},
		{`{"client": 1, "call": 2, "return": 1, "input": "read"}`,
			"1: the operation returns at 1, before it is called at 2"},
		{`{"client": 1, "call": "soon", "input": "read"}`,
			`1: want a time, as a number or like 2026-01-31T12:00:00.5Z, not "soon"`},
		{`{"client": 1, "call": 1, "input": "dance"}`, `1: unknown operation "dance"`},
		{`{"client": 1, "call": 1, "return": 2, "input": "read", "outcome": "good"}`,
			`1: want the outcome ok, failed or unknown, not "good"; ` +
				"a word of outcome means ok, missing, refused, failed or unknown; add --fields outcome.good=MEANING"},
		{`{"client": 1, "call": 1, "input": "` + strings.Repeat("x", maxEntry), "1: want operations of at most 16 MB"},
	} {
		if _, err := Read(strings.NewReader(test.file)); err == nil || err.Error() != test.want {
			t.Errorf("%.60q: got the error %v, want %s", test.file, err, test.want)
		}
	}
}

// FuzzRead: whatever the file, Read returns a history that is well-formed, or an error.
func FuzzRead(f *testing.F) {
	f.Add([]byte(edn))
	f.Add([]byte("[" + edn + "]"))
	f.Add([]byte("INFO  jepsen.util - 4\t:invoke\t:cas\t[1 2]\nINFO  jepsen.util - 4\t:fail\t:cas\t[1 2]\n"))
	f.Add([]byte(`{"client": "b", "call": 2.5, "return": 4, "input": "get x", "output": {"ok": 1, "value": "\u00e9"}}`))
	f.Add([]byte("\xff\xfe{\x00:\x00"))
	f.Fuzz(func(t *testing.T, file []byte) {
		h, err := Read(bytes.NewReader(file))
		if err != nil {
			return
		}
		if err := checker.WellFormed(h.Ops); err != nil {
			t.Error(err)
		}
		if len(h.Lines) != len(h.Ops) {
			t.Errorf("%d lines for %d operations", len(h.Lines), len(h.Ops))
		}
		textOf(h)
	})
}
