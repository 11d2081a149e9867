package resp

import (
	"errors"
	"strings"
	"testing"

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

func FuzzParse(f *testing.F) {
	f.Add([]byte("*2\r\n$1\r\na\r\n$9223372036854775807\r\n"))
	f.Fuzz(func(t *testing.T, data []byte) {
		if _, rest, err := Parse(data); err == nil && len(rest) >= len(data) {
			t.Errorf("%q: nothing was read", data)
		}
	})
}
