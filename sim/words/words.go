// Package words is the text form in which operations are written down: words with spaces between them, quoted as in Go
// where they could be misread, and the marks { } and ; that group them.
//
//	p := words.NewParser(`put x "a b"`)
//	fmt.Println(p.Take("put"), p.Word("a key"), p.Word("a value"), p.End()) // true x a b <nil>
package words

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"schism/sim/printable"
)

// marks are the characters that stand for themselves, special those that a word has only in quotes. spaces are between
// words: a tab and a no-break space, too, which editors put there.
const (
	marks   = "{};"
	special = `"#\` + marks
	spaces  = " \t\u00a0"
)

// Quote returns s as it is if it stands for itself between spaces, and quoted otherwise.
func Quote(s string) string {
	if s == "" {
		return `""`
	}
	for _, c := range []byte(s) {
		if c <= ' ' || c >= 0x7f || strings.IndexByte(special, c) >= 0 {
			return strconv.QuoteToASCII(s)
		}
	}
	return s
}

// Append appends a space and s, quoted where it has to be.
func Append(b []byte, s string) []byte { return append(append(b, ' '), Quote(s)...) }

// token is a word, or a mark.
type token struct {
	text         string
	mark, quoted bool
	// at is the offset of a word without quotes in the whole text.
	at int
}

// Parser reads words and marks off the front of a text. After the first thing that does not fit nothing is left, every
// word reads as empty, and End tells what it was.
type Parser struct {
	text string
	rest []token
	err  error
}

// NewParser returns a parser of s.
func NewParser(s string) *Parser {
	p := &Parser{text: s, rest: make([]token, 0, min(strings.Count(s, " ")+1, 64))}
	for s = strings.TrimLeftFunc(s, isSpace); s != "" && p.err == nil; s = strings.TrimLeftFunc(s, isSpace) {
		s = p.next(s)
	}
	return p
}

// isSpace reports whether c is one of spaces, and endsWord whether it is one of spaces or marks. They are several times
// as fast as a search in these constants, and each run of a case parses its whole workload.
func isSpace(c rune) bool  { return c == ' ' || c == '\t' || c == '\u00a0' }
func endsWord(c rune) bool { return isSpace(c) || c == '{' || c == '}' || c == ';' }

// next reads the token at the beginning of s, and returns what follows it.
func (p *Parser) next(s string) string {
	if strings.IndexByte(marks, s[0]) >= 0 {
		p.rest = append(p.rest, token{text: s[:1], mark: true})
		return s[1:]
	}
	if s[0] == '"' {
		return p.quoted(s)
	}
	n := strings.IndexFunc(s, endsWord)
	if n < 0 {
		n = len(s)
	}
	if w := s[:n]; Quote(w) != w {
		p.Fail("quotes are missing around %s", printable.Excerpt(w))
		return ""
	}
	p.rest = append(p.rest, token{text: s[:n], at: len(p.text) - len(s)})
	return s[n:]
}

// quoted reads the quoted word at the beginning of s, and returns what follows it.
func (p *Parser) quoted(s string) string {
	q, err := strconv.QuotedPrefix(s)
	if err != nil {
		p.Fail("bad quotes at %s", printable.Excerpt(s))
		return ""
	}
	s = s[len(q):]
	w, err := strconv.Unquote(q)
	if err != nil || s != "" && strings.IndexAny(s, spaces+"};") != 0 {
		p.Fail("bad quotes at %s", printable.Excerpt(q))
		return ""
	}
	p.rest = append(p.rest, token{text: w, quoted: true})
	return s
}

// Fail records an error, unless there is an earlier one, and skips the rest of the text.
func (p *Parser) Fail(format string, args ...any) {
	if p.err == nil {
		p.err = fmt.Errorf(format, args...)
	}
	p.rest = nil
}

// Failed reports whether there was an error.
func (p *Parser) Failed() bool { return p.err != nil }

// End returns the error, if any, or an error if a part of the text is left.
func (p *Parser) End() error {
	if p.err == nil && len(p.rest) > 0 {
		p.Fail("unexpected %s", printable.Excerpt(p.rest[0].text))
	}
	return p.err
}

// Peek returns the word that comes next, false if none does.
func (p *Parser) Peek() (string, bool) {
	if len(p.rest) == 0 || p.rest[0].mark {
		return "", false
	}
	return p.rest[0].text, true
}

// Word reads a word; what says what it should be.
func (p *Parser) Word(what string) string {
	w, ok := p.Peek()
	if !ok {
		p.Fail("want %s", what)
		return ""
	}
	p.rest = p.rest[1:]
	return w
}

// OneOf reads one of names, and returns which.
func (p *Parser) OneOf(names []string, what string) int {
	w := p.Word(what)
	if i := slices.Index(names, w); i >= 0 && w != "" {
		return i
	}

	choices := ""
	if len(w) <= printable.MaxExcerpt { // a longer word is no attempt at a name
		listed := slices.DeleteFunc(slices.Clone(names), func(name string) bool { return name == "" })
		choices = " (there are " + strings.Join(listed, ", ") + ")"
	}
	p.Fail("want %s, not %s%s", what, printable.Excerpt(w), choices)
	return 0
}

// Take reads the word w if it comes next and is not quoted.
func (p *Parser) Take(w string) bool { return p.take(w, false) }

// TakeOption is Take for the name of an option, of which a text may have several in any order. It stores the name in
// earlier, and fails if that already has one. So options that exclude each other share their variable.
func (p *Parser) TakeOption(name string, earlier *string) bool {
	before := p.rest
	if !p.Take(name) {
		return false
	}

	if *earlier != "" {
		column := utf8.RuneCountInString(p.text[:before[0].at]) + 1
		if *earlier == name {
			p.Fail("a second %q at column %d", name, column)
		} else {
			p.Fail("%q contradicts %q at column %d", name, *earlier, column)
		}
	}
	*earlier = name
	return true
}

// TakeMark reads the mark m if it comes next.
func (p *Parser) TakeMark(m string) bool { return p.take(m, true) }

func (p *Parser) take(text string, isMark bool) bool {
	if len(p.rest) == 0 || p.rest[0].text != text || p.rest[0].mark != isMark || p.rest[0].quoted {
		return false
	}
	p.rest = p.rest[1:]
	return true
}

// List reads what stands between { and }, with ; between, at most limit of them, one by one.
func (p *Parser) List(limit int, one func()) {
	if !p.TakeMark("{") {
		p.Fail("want {")
		return
	}
	for n := 0; p.err == nil && !p.TakeMark("}"); n++ {
		if n > 0 && !p.TakeMark(";") {
			p.Fail("want ; or }")
		}
		if n >= limit {
			p.Fail("more than %d in a list", limit)
			return
		}
		one()
	}
}
