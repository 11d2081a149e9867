package decode

import (
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestJSONIsShortUntilItsEnd(t *testing.T) {
	const text = `{"b": [-1.50e+3, true, null, {}, []], "a" : "\u00e9\n", "b":"` + "\xff" + `"}`
	for n := 1; n < len(text); n++ {
		r := reader{data: []byte(text[:n])}
		nextJSON(&r)
		if r.err != ErrShort {
			t.Errorf("%q: got %v, want %v", text[:n], r.err, ErrShort)
		}
	}

	r := reader{data: []byte(text + " {")}
	got, _, _ := nextJSON(&r)
	want := record{{"b", list{number("-1.50e+3"), true, nil, record(nil), list(nil)}}, {"a", "\u00e9\n"},
		{"b", "\ufffd"}}
	if diff := cmp.Diff(want, got, cmp.AllowUnexported(field{})); diff != "" || string(r.data) != " {" {
		t.Errorf("the rest is %q, the error %v\n%s", r.data, r.err, diff)
	}
}

func TestBadJSONIsRefused(t *testing.T) {
	for _, text := range []string{`[1,]`, `[1 2]`, `[}`, `{1:2}`, `{"a"}`, `{"a":}`, `{"a":1,}`, `{"a":1]`, `[x`} {
		r := reader{data: []byte(text)}
		nextJSON(&r)
		if r.err != errFormat {
			t.Errorf("%s: got %v, want %v", text, r.err, errFormat)
		}
	}
}
