package request

import (
	"encoding/json"
	"fmt"
	"net/url"
	"strings"
	"testing"

	"schism/checker/model"
)

func TestFill(t *testing.T) {
	const template = "{key} {key:number} {client:number} {value:base64} {txn} {Other}"
	r := model.Request{Key: "y", Client: "c12", Value: "1.2", Txn: []model.Access{{Key: "x"},
		{Write: true, Key: "y", Value: "3"}}}
	if got, want := Fill(template, r, nil), `y 2 12 MS4y [["r","x",null],["append","y","3"]] {Other}`; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
	if got := Fill("{value:base64}", model.Request{Value: "1"}, url.QueryEscape); got != "MQ%3D%3D" {
		t.Errorf("got %s", got)
	}
}

func TestPathReadsTheValue(t *testing.T) {
	r := model.Request{Do: "read", Key: "x"}
	for _, tt := range []struct {
		body, path string
		shape      Shape
	}{
		{`"1.2"`, ".", Single},
		{`{"x": "1.2"}`, "{key}", Single},
		{`[{"Value": "MS4y"}]`, "0.Value:base64", Single},
		{`{"items": ["1.2"]}`, "items", List},
		{`{"items": [{"at": 1, "v": 1.2}]}`, "items.*.v", List},
		{`{"text": "1.2"}`, "*.text", List},
		{`{"streams": [{"lines": [[17, "1.2"]]}]}`, "streams.*.lines.*.1", List},
	} {
		out, err := FromBody(tt.shape, r, []byte(tt.body), tt.path)
		if err != nil || out.Value+strings.Join(out.Values, " ") != "1.2" {
			t.Errorf("%s -> %s: got %+v, %v", tt.body, tt.path, out, err)
		}
	}
}

func TestListHasAllElementsOfAReply(t *testing.T) {
	const unknown = "unknown"
	r := model.Request{Do: "read", Key: "x"}
	for _, tt := range []struct{ path, body, want string }{
		{`/t":"([\w.]+)/`, `{"t":"1.1"}` + "\n" + `{"t":"1.10"}`, "[1.1 1.10]"},
		{`/page: (.*)/`, "page: 1.1, 1.2\npage: 1.3", "[1.1 1.2 1.3]"},
		{`/all=(.*)/`, `all=["1.1","1.2"]`, "[1.1 1.2]"},
		{`/t":"([\w.]+)/`, "", "[]"},
		{`/t":"([\w.]+)/`, "busy", unknown},
		{"*.t", "", "[]"},
		{"*.t", `{"t":"1.1"}`, "[1.1]"},
		{"*.t", `{"t":"1.1"}` + "\r\n" + `{"t":1.10}` + "\n", "[1.1 1.10]"},
		{"*.t", `{"t":"1.1"}{"t":"1.2"}{"took":3}`, "[1.1 1.2]"},
		{"*.t", `{"t":"1.1"} {"error":"shard is down"}`, unknown},
		{"*.t", `{"t":"1.1"} {"t":`, unknown},
		{"*.t", `{"error":"busy"}`, unknown},
		{"*.t", `{"state":"starting"}`, unknown},
		{"*.t", `[{"t":"1.1"},{"t":null}]`, "[1.1 ]"},
		{"*.items.*", `[{"items":["1.1","1.2"]},{},{"items":["1.3"]}]`, "[1.1 1.2 1.3]"},
		{"", "1.1 1.10", "[1.1 1.10]"},
		{"", "1.1.2 2027-10-15", "[1.1.2 2027-10-15]"},
		{"", "2027-10-15", "[2027-10-15]"},
	} {
		out, err := FromBody(List, r, []byte(tt.body), tt.path)
		got := fmt.Sprint(out.Values)
		if err != nil || Recognize(List, r, []byte(tt.body), tt.path, out) != nil {
			got = unknown
		}
		if got != tt.want {
			t.Errorf("%s in %q: got %s, want %s", tt.path, tt.body, got, tt.want)
		}
	}
}

func FuzzParseJSONAgreesOnSingleValues(f *testing.F) {
	for _, text := range []string{"", "1.10", `{"a":1}{"a":2}`, "[1] x", "1-2", ` "a" `} {
		f.Add([]byte(text))
	}
	f.Fuzz(func(t *testing.T, text []byte) {
		doc, err := ParseJSON(text)
		_, isSequence := doc.(sequence)
		if isSingle := err == nil && !isSequence; isSingle != json.Valid(text) {
			t.Errorf("%q: got %v, %v", text, doc, err)
		}
	})
}

func TestPathsLeadToAllScalars(t *testing.T) {
	doc, _ := ParseJSON([]byte(`{"kvs": [{"value": "MS4x"}, {"other": 1}], "x": 2}`))
	for shape, want := range map[Shape]string{
		Single: "kvs.0.value kvs.0.value:base64 {key} {key}:base64",
		List:   "kvs.*.value kvs.*.value:base64 kvs.*.other kvs.*.other:base64 {key} {key}:base64",
	} {
		if got := strings.Join(Paths(doc, shape, model.Request{Key: "x"}), " "); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}
