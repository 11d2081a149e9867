package values

import (
	"errors"
	"math/rand/v2"
	"reflect"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"
)

type inner struct {
	N uint8
	S string
}

type drawn struct {
	Text  string
	Flag  bool
	Small int16
	Real  float32
	Data  []byte
	List  []inner
	Pair  [2]string
	Table map[string][]int
	Next  *inner
}

type private struct {
	text  string
	value any
	when  time.Time
	list  []int
	table map[any]int
	next  *private
	err   error
	pair  [2]int8
}

var privateCodec = NewCodec(reflect.TypeFor[private](), []any{private{value: &inner{}}, private{value: []int{}}})

// These texts are in users' cases.
var stored = []struct {
	text  string
	value private
}{
	{`{}`, private{}},
	{`{text:a.1 value:int(7)}`, private{text: "a.1", value: 7}},
	{`{text:"nil" value:*inner({S:"a b"})}`, private{text: "nil", value: &inner{S: "a b"}}},
	{`{when:"1970-01-01T00:00:01Z" list:[]}`, private{when: time.Unix(1, 0).UTC(), list: []int{}}},
	{`{table:{bool(true):1 string(""):2}}`, private{table: map[any]int{true: 1, "": 2}}},
	{`{next:{pair:[1 -2]}}`, private{next: &private{pair: [2]int8{1, -2}}}},
}

func TestTextsAreStable(t *testing.T) {
	for _, tt := range stored {
		t.Run(tt.text, func(t *testing.T) {
			back, err := privateCodec.Parse(tt.text)
			if text := privateCodec.Format(tt.value); text != tt.text || !reflect.DeepEqual(back, tt.value) {
				t.Errorf("Format returns %s, and Parse %v, %v", text, back, err)
			}
		})
	}
}

func TestValuesAreReadBack(t *testing.T) {
	c := NewCodec(reflect.TypeFor[drawn](), nil)
	values := rapid.Make[drawn]()
	for seed := range 300 {
		want := values.Example(seed)
		if got, err := c.Parse(c.Format(want)); !reflect.DeepEqual(got, want) || !reflect.DeepEqual(Clone(want), want) {
			t.Fatalf("%s: got %v, %v", c.Format(want), got, err)
		}
	}
}

func TestBadTextsAreRefused(t *testing.T) {
	for _, tt := range []struct{ text, want string }{
		{``, `want "{" at the end`},
		{`{} x`, "want the end"},
		{`{text:a`, `want "}" at the end`},
		{`{text:"a}`, "want a value"},
		{`{txet:a}`, `has no field "txet"`},
		{`{text:a text:b}`, "given twice"},
		{`{value:7}`, "no known type"},
		{`{err:int(1)}`, "no known type"},
		{`{pair:[1]}`, "want 2 elements"},
		{`{pair:[1 300]}`, "no value of the type int8"},
		{`{when:now}`, "cannot parse"},
		{`{table:{"[]int"([]):1}}`, "comparable"},
		{strings.Repeat("{next:", 1000), "levels"},
	} {
		t.Run(tt.want, func(t *testing.T) {
			if _, err := privateCodec.Parse(tt.text); err == nil || !strings.Contains(err.Error(), tt.want) {
				t.Errorf("got %v", err)
			}
		})
	}
}

func FuzzParse(f *testing.F) {
	random := rand.New(rand.NewPCG(1, 1))
	for _, a := range stored {
		f.Add(a.text)
		for _, b := range stored {
			f.Add(a.text[:random.IntN(len(a.text))] + b.text[random.IntN(len(b.text)):])
		}
	}
	f.Fuzz(func(t *testing.T, text string) {
		value, err := privateCodec.Parse(text)
		if err != nil {
			return
		}
		text = privateCodec.Format(value)
		if back, err := privateCodec.Parse(text); err != nil || privateCodec.Format(back) != text {
			t.Errorf("%s: got %v, %v", text, back, err)
		}
	})
}

func TestCloneSharesOnlyErrors(t *testing.T) {
	original := &private{value: []int{1}, list: []int{2}, table: map[any]int{0: 3}, err: errors.ErrUnsupported}
	original.next = original
	want := Format(original)

	c := Clone(original).(*private)
	original.value.([]int)[0]++
	original.list[0]++
	original.table[0]++
	if got := Format(c); got != want || c.next != c || c.err != errors.ErrUnsupported {
		t.Errorf("got %s, want %s", got, want)
	}
}
