package record

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"regexp"
	"strings"
	"testing"
	"testing/iotest"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"schism/checker"
	"schism/checker/model"
)

// drawnOp is an operation of a drawn history. A read of the value 0 has found nothing.
type drawnOp struct {
	client, key, old, value int
	do                      string
	refused, lost           bool
}

// drawOps returns a history in which each field has a value other than zero in some line, as a long history has.
func drawOps(t *rapid.T) []drawnOp {
	small := rapid.IntRange(0, 2)
	ops := rapid.SliceOfN(rapid.Custom(func(t *rapid.T) drawnOp {
		return drawnOp{small.Draw(t, "client"), small.Draw(t, "key"), small.Draw(t, "old"), small.Draw(t, "value"),
			rapid.SampledFrom([]string{"get", "put", "cas"}).Draw(t, "do"), rapid.Bool().Draw(t, "refused"),
			small.Draw(t, "lost") == 0}
	}), 0, 8).Draw(t, "operations")
	for _, do := range []string{"get", "put", "cas"} {
		ops = append(ops, drawnOp{client: 1, key: 1, old: 1, value: 2, do: do})
	}
	return rapid.Permutation(ops).Draw(t, "order")
}

// plainFile returns the history with the fields of JSON Lines.
func plainFile(ops []drawnOp) string {
	var file strings.Builder
	for i, op := range ops {
		line := map[string]any{"client": op.client, "call": 2 * i, "return": 2*i + 1, "op": op.do, "key": op.key}
		switch {
		case op.do == "cas":
			line["value"] = []int{op.old, op.value}
			line["output"] = !op.refused
		case op.do == "put":
			line["value"] = op.value
		case op.value != 0:
			line["output"] = op.value
		}
		if op.lost {
			line["outcome"] = "unknown"
		}
		json.NewEncoder(&file).Encode(line)
	}
	return file.String()
}

// goLayout is a way in which a Go program may write a history.
type goLayout struct {
	// names maps each part of an operation to its name. The names of request and reply are "" if their fields stand in
	// the line itself.
	names map[string]string
	// notFound is the error of a read that finds nothing, or "" if a flag says so. opFormat formats the operation.
	notFound, timeout, opFormat string
	omitEmpty, halves           bool
}

func drawLayout(t *rapid.T) goLayout {
	oneOf := func(texts ...string) string { return rapid.SampledFrom(texts).Draw(t, texts[0]) }
	l := goLayout{names: map[string]string{
		"client": oneOf("client", "ClientId", "worker_id", "proc"), "op": oneOf("op", "Kind", "op_type", "method"),
		"call": oneOf("call", "call_ns", "StartTime", "invoked_at"), "key": oneOf("key", "Key", "k"),
		"return": oneOf("return", "ret", "return_ns", "EndTime"), "value": oneOf("value", "Val", "input_value"),
		"old": oneOf("old", "Expected", "from"), "request": oneOf("input", "Req", "args", ""),
		"reply": oneOf("output", "Resp", "result", ""), "swapped": oneOf("swapped", "CasOK"),
		"error": oneOf("error", "Err", "error_message"), "found": oneOf("found", "Exists"),
		"type": oneOf("type", "event", "phase"), "result": oneOf("value", "Val", "data")},
		notFound: oneOf("ErrNoKey", "key not found", "rpc error: code = NotFound desc = no such key", ""),
		timeout:  oneOf("context deadline exceeded", "ErrWrongLeader", "EOF"), opFormat: oneOf("%s", "Op%s", "kv.%s"),
		omitEmpty: rapid.Bool().Draw(t, "omitempty"), halves: rapid.Bool().Draw(t, "halves")}
	if l.names["reply"] == "" {
		l.names["result"] = oneOf("output", "read_value", "got")
	}
	return l
}

// fields returns a struct with some parts of an operation, as the layout writes it. If the struct has a name, the
// result has only that field.
func (l goLayout) fields(name string, parts map[string]any) map[string]any {
	fields := make(map[string]any)
	for part, v := range parts {
		if !l.omitEmpty || v != 0 && v != "" && v != false {
			fields[l.names[part]] = v
		}
	}
	if name != "" {
		return map[string]any{name: fields}
	}
	return fields
}

// file returns the history in the layout.
func (l goLayout) file(ops []drawnOp) string {
	var file strings.Builder
	write := func(parts ...map[string]any) {
		line := make(map[string]any)
		for _, part := range parts {
			maps.Copy(line, part)
		}
		json.NewEncoder(&file).Encode(line)
	}
	for i, op := range ops {
		in := map[string]any{"op": fmt.Sprintf(l.opFormat, op.do), "key": op.key, "value": 0, "old": 0}
		out := map[string]any{"result": 0, "swapped": false, "error": ""}
		if op.do != "get" {
			in["value"] = op.value
		}
		if op.do == "cas" {
			in["old"] = op.old
		}
		if l.notFound == "" {
			out["found"] = op.do == "get" && !op.lost && op.value != 0
		}
		switch {
		case op.lost:
			out["error"] = l.timeout
		case op.do == "cas":
			out["swapped"] = !op.refused
		case op.do == "get" && op.value == 0:
			out["error"] = l.notFound
		case op.do == "get":
			out["result"] = op.value
		}
		request, reply := l.fields(l.names["request"], in), l.fields(l.names["reply"], out)
		if l.halves {
			write(l.fields("", map[string]any{"client": op.client, "type": "invoke"}), request)
			write(l.fields("", map[string]any{"client": op.client, "type": "return"}), reply)
		} else {
			write(l.fields("", map[string]any{"client": op.client, "call": 2 * i, "return": 2*i + 1}), request, reply)
		}
	}
	return file.String()
}

// lineNumbers matches the lines of the operations in the result of textOf.
var lineNumbers = regexp.MustCompile(`:\d+ `)

// TestGoLayoutsNeedNoMapping writes a history with the default fields, and again as a Go program may. Both are the same
// history, and the guessed mapping is complete.
func TestGoLayoutsNeedNoMapping(t *testing.T) {
	kv, _ := model.Find("kv")
	rapid.Check(t, func(t *rapid.T) {
		ops := drawOps(t)
		file := drawLayout(t).file(ops)
		read := func(f Fields, file string) (*History, string) {
			h, err := f.ReadModel(strings.NewReader(file), kv)
			if err != nil {
				t.Fatalf("%v\n%s", err, file)
			}
			return h, lineNumbers.ReplaceAllString(textOf(h), " ")
		}
		_, want := read(Fields{}, plainFile(ops))
		h, got := read(Fields{}, file)
		if diff := cmp.Diff(want, got); diff != "" {
			t.Fatalf("%s%v\n(-want +got):\n%s", file, h.Guessed, diff)
		}
		given, err := ParseFields(h.Guessed.String())
		if err != nil {
			t.Fatal(err)
		}
		if again, got := read(given, file); got != want || again.Guessed.String() != "" {
			t.Fatalf("%s\nwith %v, it guesses %v, and reads\n%s", file, given, again.Guessed, got)
		}
	})
}

// lateFlag returns a long file whose last line shows that the first one has omitted a flag.
func lateFlag() io.Reader {
	const line = `{"client":1,"call":3,"return":4,"op":"put","value":1}`
	return io.MultiReader(
		strings.NewReader(`{"client":1,"call":1,"return":2,"op":"cas","old":5,"value":6,"output":{}}`),
		strings.NewReader(strings.Repeat(line+"\n", 2*prefixEntries)),
		strings.NewReader(`{"client":1,"call":5,"return":6,"op":"cas","old":1,"value":2,"output":{"swapped":true}}`))
}

func TestTheLastLineChangesTheFirst(t *testing.T) {
	file, _ := io.ReadAll(lateFlag())
	seeker := bytes.NewReader(append([]byte("{{{"), file...))
	seeker.Seek(3, io.SeekStart)
	for name, r := range map[string]io.Reader{"a file": seeker, "a stream": iotest.HalfReader(lateFlag())} {
		h, err := Read(r)
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		if first, _, _ := strings.Cut(textOf(h), "\n"); first != "1:1 cas 5 6 -> no ok [1 2]" ||
			len(h.Ops) != 2*prefixEntries+2 {
			t.Errorf("%s: got %d operations, the first of which is %s", name, len(h.Ops), first)
		}
	}
}

func TestALongStreamIsNotKept(t *testing.T) {
	r := newRewinder(io.MultiReader(bytes.NewReader(make([]byte, maxRewind)), strings.NewReader("x")))
	io.CopyN(io.Discard, r, maxRewind)
	if err := r.rewind(); err != nil {
		t.Fatal(err)
	}
	if n, _ := io.Copy(io.Discard, r); n != maxRewind+1 || r.kept != nil || r.rewind() == nil {
		t.Errorf("after %d bytes, it keeps %d parts, and rewinds with the error %v", n, len(r.kept), r.rewind())
	}
}

func TestErrorTextsHaveTheirClasses(t *testing.T) {
	for want, texts := range map[errorClass][]string{
		surelyMissing: {"ErrNoKey", "key not found", "Key Not Found.", "not_found", "NotFound", "NOTFOUND", "404",
			"redis: nil", "sql: no rows in result set", "rpc error: code = NotFound desc = not found", "ENOENT",
			"the key k7 does not exist", "pebble: key not found", "NoSuchKey", "queue is empty", "HTTP 404"},
		perhapsMissing: {"table not found", "session does not exist", "missing key", "key is empty",
			"404 page not found", "timeout: key not found", "open data/7: no such file or directory",
			"zk: node does not exist"},
		transient: {"context deadline exceeded", "context canceled", "ErrWrongLeader", "leader not found", "EOF",
			"dial tcp: lookup n1: no such host", "etcdserver: request timed out", "connection refused", "HTTP 503",
			"rpc error: code = Unavailable desc = transport is closing", "ErrMaybe"},
		unclear: {"E17", "{}", "2", "rpc error: code = Unknown desc = oops", "没有"},
	} {
		for _, text := range texts {
			if got := classify(text); got != want {
				t.Errorf("%q has the class %d, want %d", text, got, want)
			}
		}
	}
}

// askedItems matches the items that an error asks for, which may stand in quotes.
var askedItems = regexp.MustCompile(`.*; add --fields (?:'(.*)'|(.*))$`)

// itemsOf returns the items that err asks for, or "".
func itemsOf(err error) string {
	m := askedItems.FindStringSubmatch(err.Error())
	if m == nil {
		return ""
	}
	return strings.ReplaceAll(m[1], `'\''`, "'") + m[2]
}

// TestAnyErrorOfAReadIsUnderstoodOrAsked checks that the item which a question proposes answers it, whatever the text.
func TestAnyErrorOfAReadIsUnderstoodOrAsked(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		part := rapid.OneOf(rapid.String(), rapid.SampledFrom([]string{" ", ",", "=", "*", "'", ".", "x", "not found"}))
		text := "E" + strings.Join(rapid.SliceOfN(part, 0, 6).Draw(t, "text"), "")
		file, _ := json.Marshal(map[string]any{"client": 1, "call": 1, "return": 2, "input": "get x", "error": text})
		h, err := Read(bytes.NewReader(file))
		if err == nil {
			if class := classify(h.Errors[0].Text); class != transient && class != surelyMissing {
				t.Fatalf("%s is read as %v", file, h.Errors)
			}
			return
		}
		answer, parseErr := ParseFields(strings.ReplaceAll(itemsOf(err), "=MEANING", "=missing"))
		h, again := answer.ReadModel(bytes.NewReader(file), model.Model{})
		if parseErr != nil || again != nil || h.Errors[0].Meaning != "missing" {
			t.Fatalf("%v\nafter the answer: %v, %v", err, parseErr, again)
		}
	})
}

func TestDistinctErrorsAreBounded(t *testing.T) {
	var file strings.Builder
	for i := range maxErrorTexts + 5 {
		fmt.Fprintf(&file, `{"client":1,"call":1,"return":2,"input":"get","error":"E%d"}`+"\n", i)
	}
	_, err := Read(strings.NewReader(file.String()))
	if err == nil || strings.Count(itemsOf(err), "=") != maxQuestions || !strings.Contains(err.Error(), "a * in") {
		t.Errorf("got %v", err)
	}
	answer, _ := ParseFields("outcome.e*=unknown")
	h, err := answer.ReadModel(strings.NewReader(file.String()), model.Model{})
	if err != nil {
		t.Fatal(err)
	}
	if want := (ErrorText{"…", "unknown", 5, maxErrorTexts + 1}); h.Errors[len(h.Errors)-1] != want {
		t.Errorf("got %v, want %v", h.Errors[len(h.Errors)-1], want)
	}
}

// FuzzInference checks that any file gives a well-formed history whose guessed mapping parses, or else an error whose
// items parse.
func FuzzInference(f *testing.F) {
	f.Add(`{"proc":0,"event":"call","data":{"Op":"put","K":"x","V":1},"id":1}
{"proc":0,"event":"return","data":{"Ok":false,"Err":"EOF"},"id":1} {"note":"heal"}`)
	f.Add(`{"worker":1,"start":1,"end":2,"req":{"kind":"cas","expect":1,"new":2},"resp":{},"ok":true}
{"start":3,"end":4,"req":{"kind":"get"},"resp":{"data":1,"err":"no such x"},"ok":false} {"event":"heal","time":3}`)
	f.Add("client,req_time,res_time,op_type,key,value,result,success\n1,1,2,get,x,,,false\n1,3,4,get,x,,1,true")
	f.Add(`{"ClientId":0,"Kind":false,"Value":{"Op":0,"Key":"x"},"Id":0} {"Kind":true,"Value":{"Value":""},"Id":0}`)
	f.Add(`{"client":1,"call":1,"return":2,"input":"get x","error":":"}`)
	kv, _ := model.Find("kv")
	f.Fuzz(func(t *testing.T, file string) {
		h, err := ReadModel(strings.NewReader(file), kv)
		if err != nil {
			items := strings.ReplaceAll(itemsOf(err), "=MEANING", "=unknown")
			for item := range strings.SplitSeq(items, ",") {
				if _, parseErr := ParseFields(item); parseErr != nil && !strings.Contains(parseErr.Error(), "meaning") {
					t.Errorf("%v\n%v", err, parseErr)
				}
			}
			return
		}
		if again, err := ParseFields(h.Guessed.String()); err != nil || again.String() != h.Guessed.String() {
			t.Errorf("the guess %v parses as %v, %v", h.Guessed, again, err)
		}
		lenient, _ := h.Lenient()
		for _, h := range []*History{h, lenient} {
			if h != nil && checker.WellFormed(h.Ops) != nil {
				t.Error(checker.WellFormed(h.Ops))
			}
		}
	})
}
