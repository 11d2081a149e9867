package printable_test

import (
	"encoding/json"
	"strings"
	"testing"
	"unicode"
	"unicode/utf8"

	"pgregory.net/rapid"

	"schism/sim/printable"
)

func TestExcerpt(t *testing.T) {
	for text, want := range map[string]string{
		"":                             `""`,
		"put x 1.1":                    `"put x 1.1"`,
		"é…●":                          `"é…●"`,
		"a\"b\\":                       `"a\"b\\"`,
		"\x1b[31m\r\n\u202e\u009b\xff": `"\x1b[31m\r\n\u202e\u009b\xff"`,
		strings.Repeat("x", 100):       `"` + strings.Repeat("x", 100) + `"`,
		strings.Repeat("x", 101):       `"` + strings.Repeat("x", 100) + `…" (101 bytes)`,
		strings.Repeat("é", 1000):      `"` + strings.Repeat("é", 100) + `…" (2000 bytes)`,
		strings.Repeat("\x00", 26):     `"` + strings.Repeat(`\x00`, 25) + `…" (26 bytes)`,
	} {
		if got := printable.Excerpt(text); got != want {
			t.Errorf("%.40q: got %s, want %s", text, got, want)
		}
	}
}

func TestText(t *testing.T) {
	for text, want := range map[string]string{
		"":                        "",
		"one\ttwo\nthree":         "one\ttwo\nthree",
		"a\r\nb\rc\r\r\n\r":       "a\r\nb\\u000dc\\u000d\r\n\\u000d",
		"t=1s … {n1 n5} | ●─●":    "t=1s … {n1 n5} | ●─●",
		"\x1b]0;title\x07\r\x7f":  `\u001b]0;title\u0007\u000d\u007f`,
		"a\u009b2Jb\u202ec\u2028": `a\u009b2Jb\u202ec\u2028`,
		"\U000e0001":              `\udb40\udc01`,
		"\xff\xc3(":               `\xff\xc3(`,
	} {
		if got := printable.Text(text); got != want {
			t.Errorf("%q: got %q, want %q", text, got, want)
		}
	}
}

// TestTextIsPrintable also checks that text which is printable, or valid JSON, stays what it is.
func TestTextIsPrintable(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		text := rapid.OneOf(rapid.String(), rapid.Map(rapid.SliceOf(rapid.Byte()), func(b []byte) string {
			return string(b)
		})).Draw(t, "text")
		got := printable.Text(text)
		for _, r := range strings.ReplaceAll(got, "\r\n", "\n") {
			if r != '\n' && r != '\t' && !unicode.IsPrint(r) {
				t.Fatalf("%q becomes %q", text, got)
			}
		}
		if again := printable.Text(got); !utf8.ValidString(got) || again != got {
			t.Fatalf("%q becomes %q, then %q", text, got, again)
		}
		encoded, err := json.Marshal(text)
		if err != nil {
			t.Fatal(err)
		}
		var before, after string
		if err := json.Unmarshal(encoded, &before); err != nil {
			t.Fatal(err)
		}
		if err := json.Unmarshal([]byte(printable.Text(string(encoded))), &after); err != nil || after != before {
			t.Fatalf("the JSON %s becomes %s: %v", encoded, printable.Text(string(encoded)), err)
		}
	})
}

func TestLogEscapesCommandsOfRunners(t *testing.T) {
	for text, want := range map[string]string{
		"a::b\n: :c\n":              "a::b\n: :c\n",
		"x\n \t:::error::y":         "x\n \t\\u003a::error::y",
		"x\r::error::y":             `x\u000d::error::y`,
		`{"a":"###[error]##vso[b"}`: `{"a":"###\u005berror]##vso\u005bb"}`,
	} {
		if got := printable.Log(text); got != want || printable.Log(got) != got {
			t.Errorf("Log(%q) = %q, want %q", text, got, want)
		}
	}
}
