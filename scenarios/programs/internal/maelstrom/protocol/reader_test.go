package protocol

import (
	"bytes"
	"encoding/json"
	"flag"
	"reflect"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"
)

func TestLinesThatAreNoMessagesAreQuoted(t *testing.T) {
	for line, want := range map[string]string{
		`{"src":"n0","dest":"n1","body":{"type":"x"}}`:         "",
		` {"id":7, "src":"n0","dest":"n1","body":null}` + "\r": "",
		`{"src":"n0","dest":"n1","body":{"type":5}}`:           "",
		`got an echo`: "logs belong on standard error): got an echo",
		``:            "(empty)",
		`null`:        "not a JSON object",
		`[1]`:         "not a JSON object",
		`{"src":"n0","dest":"n1","body":{}}{"src":"n0"}`:         "not a JSON object",
		`{"Src":"n0","Dest":"n1","Body":{}}`:                     `no string in the field "src"`,
		`{"src":"n0","dest":null,"body":{}}`:                     `no string in the field "dest"`,
		`{"src":"n0","dest":"n1"}`:                               `no object in the field "body"`,
		`{"src":"n0","dest":"n1","body":"e30="}`:                 `no object in the field "body"`,
		`{"src":"n0","dest":"n1","body":{},"in_reply_to":1}`:     `has the field "in_reply_to"`,
		`{"src":"n0","dest":"n1","body":{},"id":"not a number"}`: `has the field "id"`,
	} {
		messages, err := new(Reader).Read([]byte(line + "\n"))
		if want == "" && (err != nil || len(messages) != 1) ||
			want != "" && (err == nil || !strings.Contains(err.Error(), want)) {
			t.Errorf("%s: got %v and %v, want the error %q", line, messages, err, want)
		}
	}
}

func TestLineHasALimit(t *testing.T) {
	var r Reader
	if _, err := r.Read(bytes.Repeat([]byte("x"), MaxLine)); err != nil {
		t.Fatalf("a line at the limit: %v", err)
	}
	_, err := r.Read([]byte("x"))
	if err == nil || !strings.Contains(err.Error(), "longer than 16 MiB: xxx") || len(err.Error()) > 2*maxQuote {
		t.Errorf("a line past the limit: %.1000v", err)
	}
}

// jsonValues generates the values that package json decodes.
func jsonValues(depth int) *rapid.Generator[any] {
	plain := []*rapid.Generator[any]{rapid.Just[any](nil), rapid.Bool().AsAny(), rapid.String().AsAny(),
		rapid.Map(rapid.Int32(), func(n int32) any { return float64(n) })}
	if depth == 0 {
		return rapid.OneOf(plain...)
	}
	inner := jsonValues(depth - 1)
	return rapid.OneOf(append(plain, rapid.SliceOfN(inner, 1, 3).AsAny(),
		rapid.MapOfN(rapid.String(), inner, 1, 3).AsAny())...)
}

func TestMessagesSurviveAnyDivisionIntoWrites(t *testing.T) {
	if seed := flag.Lookup("rapid.seed"); seed.Value.String() == "0" {
		_ = seed.Value.Set("1")
	}
	rapid.Check(t, func(t *rapid.T) {
		bodies := rapid.SliceOfN(rapid.MapOfN(rapid.String(), jsonValues(2), 1, 4), 1, 4).Draw(t, "bodies")
		name := rapid.String().Draw(t, "name")
		var output []byte
		for _, body := range bodies {
			output = New(name, "n1", body).AppendLine(output)
		}
		var r Reader
		var got []map[string]any
		for len(output) > 0 {
			write := slices.Clone(output[:rapid.IntRange(1, len(output)).Draw(t, "size")])
			output = output[len(write):]
			messages, err := r.Read(write)
			if err != nil {
				t.Fatal(err)
			}
			clear(write) // the process uses its buffer again
			for _, m := range messages {
				var body map[string]any
				if err := json.Unmarshal(m.Body, &body); err != nil || m.Src != name || m.Dest != "n1" {
					t.Fatalf("got %+v and %v", m, err)
				}
				got = append(got, body)
			}
		}
		if !reflect.DeepEqual(got, bodies) || r.Unfinished() != "" {
			t.Fatalf("got %v and the rest %q", got, r.Unfinished())
		}
	})
}

// FuzzReader checks that the division into writes has no effect, and that a receiver can read each message again.
func FuzzReader(f *testing.F) {
	f.Add([]byte(`{"src":"n0","dest":"c1","body":{"type":"read_ok","value":[1,"é"],"in_reply_to":2}}`+"\nlog\n"), 9)
	f.Add([]byte(`{"id":1,"src":"\ud800","dest":"","body":null}`+"\r\n{"), 0)
	f.Fuzz(func(t *testing.T, output []byte, cut int) {
		whole, wholeErr := new(Reader).Read(output)
		cut = min(max(cut, 0), len(output))
		var r Reader
		parts, err := r.Read(output[:cut])
		if err == nil {
			var more []*Message
			more, err = r.Read(output[cut:])
			parts = append(parts, more...)
		}
		if !reflect.DeepEqual(parts, whole) || (err == nil) != (wholeErr == nil) {
			t.Fatalf("in two writes %v and %v, in one %v and %v", parts, err, whole, wholeErr)
		}
		for _, m := range whole {
			again, err := new(Reader).Read(m.AppendLine(nil))
			if err != nil || len(again) != 1 || again[0].Fold(0) != m.Fold(0) || again[0].String() != m.String() {
				t.Fatalf("%s is read as %v and %v", m.AppendLine(nil), again, err)
			}
			if text := Canonical(m.Body); Canonical([]byte(text)) != text {
				t.Fatalf("%s is not canonical", text)
			}
		}
	})
}

func TestCanonicalIgnoresOnlyTheSpelling(t *testing.T) {
	for _, c := range []struct {
		a, b    string
		isEqual bool
	}{
		{`{"a": 1, "b": [2]}`, `{"b":[2],"a":1}`, true},
		{`"\u0061"`, `"a"`, true},
		{``, `null`, true},
		{`1`, `"1"`, false},
		{`1`, `1.0`, false},
		{`[9007199254740993]`, `[9007199254740992]`, false},
	} {
		if got := Canonical([]byte(c.a)) == Canonical([]byte(c.b)); got != c.isEqual {
			t.Errorf("%s and %s: equal is %v", c.a, c.b, got)
		}
	}
}

func TestOnlyMaelstromsDefiniteCodesAreDefinite(t *testing.T) {
	var definite []Code
	for code := range Code(1100) {
		if code.IsDefinite() {
			definite = append(definite, code)
		}
	}
	if want := []Code{1, 10, 11, 12, 14, 20, 21, 22, 30}; !slices.Equal(definite, want) {
		t.Errorf("got %v, want %v", definite, want)
	}
}
