package nemesis

import (
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"

	"schism/sim/printable"
)

// word is one word of a line, with its column. Columns are counted in characters, from 1.
type word struct {
	text   string
	column int
}

// apart lists the signs that are words of their own, also without spaces around them.
var apart = []string{"{", "}", "|", "->", "<->", ".."}

// respelled has the characters that editors put in the place of others.
var respelled = map[rune]string{
	'→': "->", '↔': "<->", '…': "..", '\u2010': "-", '\u2011': "-", '−': "-", // typographic forms
	'\ufeff': " ", // a byte-order mark, at the seam of two files
}

// wordsOf divides a line into its words. A # that begins a word, and is not followed by a digit, begins a comment.
func wordsOf(line string) ([]word, error) {
	line = strings.TrimRightFunc(line, unicode.IsSpace)
	var words []word
	var b strings.Builder
	begin, column := 0, 0
	end := func() {
		if b.Len() > 0 {
			words = appendWords(words, word{b.String(), begin})
			b.Reset()
		}
	}
	for i := 0; i < len(line); {
		if quoted := quotedOperand(words, line[i:]); quoted != "" && b.Len() == 0 {
			words = append(words, word{quoted, column + 1})
			i += len(quoted)
			column += utf8.RuneCountInString(quoted)
			continue
		}
		r, size := utf8.DecodeRuneInString(line[i:])
		raw := line[i : i+size]
		i += size
		column++
		text, other := respelled[r]
		switch {
		case r == '#' && b.Len() == 0 && !beginsWithDigit(line[i:]):
			return words, unprintable(words)
		case unicode.IsSpace(r) || text == " ":
			end()
			continue
		case !other:
			text = raw
		}
		if b.Len() == 0 {
			begin = column
		}
		b.WriteString(text)
	}
	end()
	return words, unprintable(words)
}

func beginsWithDigit(s string) bool { return s != "" && s[0] >= '0' && s[0] <= '9' }

// appendWords appends w, divided at the signs that stand apart.
func appendWords(words []word, w word) []word {
	for w.text != "" {
		at, sign := len(w.text), ""
		for _, s := range apart {
			if i := strings.Index(w.text, s); i >= 0 && i < at {
				at, sign = i, s
			}
		}
		if at > 0 {
			words = append(words, word{w.text[:at], w.column})
		}
		w.column += utf8.RuneCountInString(w.text[:at])
		if sign != "" {
			words = append(words, word{sign, w.column})
		}
		w.text = w.text[at+len(sign):]
		w.column += len(sign)
	}
	return words
}

// unprintable returns an error if a word has a character that does not print.
func unprintable(words []word) error {
	for _, w := range words {
		if printable.Text(w.text) != w.text {
			return &placed{w.column, fmt.Errorf("characters that do not print in %s", printable.Excerpt(w.text))}
		}
	}
	return nil
}

// placed is an error with the column at which it was found.
type placed struct {
	column int
	error
}

// Unwrap returns the error without the column.
func (p *placed) Unwrap() error { return p.error }
