package resp

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"
)

func TestParse(t *testing.T) {
	for data, want := range map[string]string{
		"+OK\r\n": "+OK", "-ERR x\r\n": "-ERR x", ":5\r\n": ":5", "$-1\r\n": "(nil)", "*-1\r\n": "(nil)",
		"$0\r\n\r\n": "", "*2\r\n$4\r\na\r\nb\r\n*1\r\n:1\r\n": "[a\r\nb [:1]]",
	} {
		if v, rest, err := Parse([]byte(data + "+")); err != nil || v.String() != want || string(rest) != "+" {
			t.Errorf("%q: %q, %q, %v", data, v, rest, err)
		}
	}
	for _, data := range []string{"HTTP/1.1", "\r\n", "$x\r\n", "$-2\r\n", "$1\r\nab\r\n",
		strings.Repeat("*1\r\n", 99)} {
		if _, _, err := Parse([]byte(data)); err == nil || errors.Is(err, ErrIncomplete) {
			t.Errorf("%q: %v", data, err)
		}
	}
}

func TestCommandsReadBack(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		words := rapid.SliceOf(rapid.String()).Draw(t, "words")
		data := AppendCommand(nil, words...)
		v, _, err := Parse(data)
		if err != nil || len(v.Items) != len(words) || len(words) > 0 && v.Items[0].Text != words[0] {
			t.Fatalf("%q, %v", v, err)
		}
		if _, _, err := Parse(data[:rapid.IntRange(0, len(data)-1).Draw(t, "cut")]); !errors.Is(err, ErrIncomplete) {
			t.Fatal(err)
		}
	})
}

func TestVersion3IsParsedOnlyOnRequest(t *testing.T) {
	for data, want := range map[string]string{
		"_\r\n":                              "(nil)",
		"#f\r\n":                             "#f",
		",-1.5e3\r\n":                        ",-1.5e3",
		"(18446744073709551616\r\n":          "(18446744073709551616",
		"!6\r\nERR\r\nx\r\n":                 "!ERR\r\nx",
		"=7\r\ntxt:a:b\r\n":                  "=a:b",
		"%1\r\n+a\r\n~1\r\n:1\r\n":           "%[+a ~[:1]]",
		">2\r\n+invalidate\r\n_\r\n":         ">[+invalidate (nil)]",
		"|1\r\n+age\r\n:9\r\n+OK\r\n":        "+OK",
		"*1\r\n|1\r\n+a\r\n_\r\n:2\r\n":      "[:2]",
		"$?\r\n;1\r\na\r\n;1\r\nb\r\n;0\r\n": "ab",
		"%?\r\n+a\r\n*?\r\n.\r\n.\r\n":       "%[+a []]",
	} {
		if v, rest, err := ParseVersion3([]byte(data + "+")); err != nil || v.String() != want || string(rest) != "+" {
			t.Errorf("%q: %q, %q, %v", data, v, rest, err)
		}
		if _, _, err := Parse([]byte(data)); err == nil || errors.Is(err, ErrIncomplete) {
			t.Errorf("%q in version 2: %v", data, err)
		}
	}
	for _, data := range []string{"_x\r\n", "#1\r\n", "=3\r\ntxt\r\n", "%-1\r\n", ">?\r\n", "$?\r\n+a\r\n",
		"%?\r\n+a\r\n.\r\n", ".\r\n", ";0\r\n", strings.Repeat("|1\r\n", 99), strings.Repeat("~?\r\n", 99)} {
		if _, _, err := ParseVersion3([]byte(data)); err == nil || errors.Is(err, ErrIncomplete) {
			t.Errorf("%q: %v", data, err)
		}
	}
}

// drawValue returns a value of version 3 and one of its encodings.
func drawValue(t *rapid.T, depth int) (v Value, data string) {
	kinds := []Kind{Simple, Error, Integer, Double, BigNumber, Null, Boolean, Bulk, BulkError, Verbatim}
	if depth > 0 {
		kinds = append(kinds, Array, Set, Map, Push)
		if rapid.Bool().Draw(t, "attribute") {
			_, remark := drawValue(t, depth-1)
			data = "|1\r\n+remark\r\n" + remark
		}
	}
	v.Kind = rapid.SampledFrom(kinds).Draw(t, "kind")
	data += string(rune(v.Kind))
	switch v.Kind {
	case Null:
		v.Null = true
		return v, data + "\r\n"
	case Boolean:
		v.Text = rapid.SampledFrom([]string{"t", "f"}).Draw(t, "truth")
	case Simple, Error, Integer, Double, BigNumber:
		v.Text = fmt.Sprint(rapid.Int().Draw(t, "number"))
	case Bulk, BulkError:
		v.Text = rapid.String().Draw(t, "text")
		data += fmt.Sprintf("%d\r\n", len(v.Text))
	case Verbatim:
		v.Text = rapid.String().Draw(t, "text")
		data += fmt.Sprintf("%d\r\ntxt:", len("txt:"+v.Text))
	default:
		return drawItems(t, v, data, depth-1)
	}
	return v, data + v.Text + "\r\n"
}

// drawItems completes an aggregate, of whose encoding data has the first byte.
func drawItems(t *rapid.T, v Value, data string, depth int) (Value, string) {
	length := rapid.IntRange(0, 3).Draw(t, "length")
	count := length
	if v.Kind == Map {
		count *= 2
	}
	var items string
	for range count {
		item, encoded := drawValue(t, depth)
		v.Items = append(v.Items, item)
		items += encoded
	}
	if v.Kind != Push && rapid.Bool().Draw(t, "streamed") {
		return v, data + "?\r\n" + items + ".\r\n"
	}
	return v, fmt.Sprintf("%s%d\r\n%s", data, length, items)
}

func TestValuesOfVersion3ReadBack(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		want, data := drawValue(t, 3)
		got, rest, err := ParseVersion3([]byte(data))
		if diff := cmp.Diff(want, got); err != nil || len(rest) > 0 || diff != "" {
			t.Fatalf("%q: %v, with the rest %q\n%s", data, err, rest, diff)
		}
		cut := data[:rapid.IntRange(0, len(data)-1).Draw(t, "cut")]
		if _, _, err := ParseVersion3([]byte(cut)); !errors.Is(err, ErrIncomplete) {
			t.Fatalf("%q: %v", cut, err)
		}
	})
}

func FuzzParse(f *testing.F) {
	f.Add([]byte("*2\r\n$1\r\na\r\n$9223372036854775807\r\n"))
	f.Add([]byte("*2\r\n$1\r\na\r\n:1\r\n"))
	f.Add([]byte("|1\r\n+a\r\n#t\r\n%?\r\n=5\r\ntxt:a\r\n$?\r\n;1\r\nb\r\n;0\r\n.\r\n"))
	f.Fuzz(func(t *testing.T, data []byte) {
		v3, rest3, err3 := ParseVersion3(data)
		if err3 == nil && len(rest3) >= len(data) {
			t.Errorf("%q: nothing was read", data)
		}
		if v2, rest2, err := Parse(data); err == nil && (!cmp.Equal(v2, v3) || len(rest2) != len(rest3)) {
			t.Errorf("%q is %q in version 2, but %q in version 3", data, v2, v3)
		}
	})
}
