// Package printable makes text of unknown origin fit to be shown. An error quotes an Excerpt of the text
// that it refuses, and Suggest names those that may have been meant. All output to terminals and reports goes through
// Text, so that no character acts on them.
//
// This package serves schism's other packages, and is not stable API.
package printable

import (
	"fmt"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf16"
	"unicode/utf8"
)

// MaxExcerpt is the largest number of characters that Excerpt shows of a text. Errors quote at most two texts, an
// operation and one of its words for instance, and so show at most 200 characters of their input.
const MaxExcerpt = 100

// Excerpt returns s in quotes, for an error that refuses it. Control characters and invalid UTF-8 are escaped as in Go.
// Of a longer text it returns the first MaxExcerpt characters and the length: "abc…" (15728640 bytes).
//
// The reason of an error comes before the excerpt: `want a duration, not "abc"`.
func Excerpt(s string) string {
	var b strings.Builder
	b.WriteByte('"')
	shown := 0
	for rest := s; rest != ""; {
		_, size := utf8.DecodeRuneInString(rest)
		quoted := strconv.Quote(rest[:size])
		escaped := quoted[1 : len(quoted)-1]
		if shown += utf8.RuneCountInString(escaped); shown > MaxExcerpt {
			fmt.Fprintf(&b, `…" (%d bytes)`, len(s))
			return b.String()
		}
		b.WriteString(escaped)
		rest = rest[size:]
	}
	b.WriteByte('"')
	return b.String()
}

// Text returns s with an escape for each character that a terminal might obey instead of printing it: control and
// format characters, such as \u001b, and bytes that are not UTF-8, such as \xff. Tabs and the
// ends of lines, \n and \r\n, stay. Escapes of characters are those of JSON, so that JSON stays valid.
func Text(s string) string {
	i := 0
	for i < len(s) && (s[i] >= ' ' && s[i] < 0x7f || s[i] == '\n' || s[i] == '\t') {
		i++
	}
	if i == len(s) {
		return s
	}
	var b strings.Builder
	b.WriteString(s[:i])
	for i < len(s) {
		r, size := utf8.DecodeRuneInString(s[i:])
		switch {
		case r == utf8.RuneError && size == 1:
			fmt.Fprintf(&b, `\x%02x`, s[i])
		case r == '\n' || r == '\t' || unicode.IsPrint(r) || strings.HasPrefix(s[i:], "\r\n"):
			b.WriteString(s[i : i+size])
		case r > 0xffff:
			high, low := utf16.EncodeRune(r)
			fmt.Fprintf(&b, `\u%04x\u%04x`, high, low)
		default:
			fmt.Fprintf(&b, `\u%04x`, r)
		}
		i += size
	}
	return b.String()
}
