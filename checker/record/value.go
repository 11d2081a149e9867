package record

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"schism/checker/internal/literal"
)

// kind is the type of a value.
type kind uint8

// The kinds of values. Lists and vectors are one kind, as they are equal in Clojure.
const (
	kindNil kind = iota
	kindNumber
	kindBool
	kindSymbol
	kindKeyword
	kindText
	kindList
	kindSet
	kindMap
)

// String returns the name of the kind.
func (k kind) String() string {
	return [...]string{"nil", "number", "boolean", "symbol", "keyword", "text", "list", "set", "map"}[k]
}

// value is a value of EDN or JSON. The methods that test or print it accept nil, which stands for an absent field.
type value struct {
	kind kind
	// text is the content of a text, the name of a keyword, or the spelling of another scalar.
	text string
	// items holds the elements of a list or a set, or the keys and values of a map in turn.
	items []value
	// line is the line in which it begins, from 1.
	line int
}

// is reports whether v is present and of the kind k.
func (v *value) is(k kind) bool { return v != nil && v.kind == k }

// empty reports whether v is absent, nil or the empty text.
func (v *value) empty() bool { return v == nil || v.kind < kindList && v.text == "" }

// isPair reports whether v is a list of two elements.
func (v *value) isPair() bool { return v.is(kindList) && len(v.items) == 2 }

// isZero reports whether v is a value that Go's omitempty leaves out: empty, 0 or false.
func (v *value) isZero() bool {
	return v.empty() || v.kind == kindNumber && v.text == "0" || v.kind == kindBool && v.text == "false"
}

// word returns a scalar in lower case and without punctuation around it, for comparisons with the words of a format.
func (v *value) word() string {
	if v == nil {
		return ""
	}
	return wordOf(v.text)
}

// wordOf is value.word for a text.
func wordOf(text string) string {
	if isWord(text) {
		return text
	}
	return strings.ToLower(strings.TrimFunc(text, func(r rune) bool {
		return r <= ' ' || r == ':' || r == '.' || r == '\u00a0'
	}))
}

// isWord reports whether text has only digits and lower-case letters of ASCII, as most words do.
func isWord(text string) bool {
	for i := range len(text) {
		if c := text[i]; (c < 'a' || c > 'z') && (c < '0' || c > '9') {
			return false
		}
	}
	return true
}

// add appends a field to the map v.
func (v *value) add(name string, field value) {
	v.items = append(v.items, value{kind: kindText, text: name, line: v.line}, field)
}

// field returns the value of the first of the names that is a key of v, in any case. It returns nil if there is none.
func (v *value) field(names ...string) *value {
	for _, name := range names {
		for i := 0; v.is(kindMap) && i+1 < len(v.items); i += 2 {
			if key := v.items[i].text; len(key) == len(name) && strings.EqualFold(key, name) {
				return &v.items[i+1]
			}
		}
	}
	return nil
}

// clone returns a copy of v that shares no memory with the scanner.
func (v *value) clone() *value {
	if v == nil {
		return nil
	}
	c := *v
	c.items = slices.Clone(v.items)
	for i := range c.items {
		if len(c.items[i].items) > 0 {
			c.items[i] = *c.items[i].clone()
		}
	}
	return &c
}

// String returns a text that is equal for two values of one kind exactly if they are equal. A text is its content, a
// keyword its name, and nil "". Collections are in canonical EDN.
func (v *value) String() string {
	switch {
	case v == nil:
		return ""
	case v.kind == kindNumber || v.kind >= kindList:
		return v.edn(true)
	}
	return v.text
}

// edn returns v as EDN. In the canonical form, numbers have one spelling, and maps and sets are sorted.
func (v *value) edn(canonical bool) string {
	switch {
	case v == nil || v.kind == kindNil:
		return "nil"
	case v.kind == kindNumber && canonical:
		number, _ := literal.Number(v.text)
		return number
	case v.kind == kindKeyword:
		return ":" + v.text
	case v.kind == kindText:
		return strconv.Quote(v.text)
	case v.kind < kindList:
		return v.text
	}
	var parts []string
	for i := range v.items {
		part := v.items[i].edn(canonical)
		if v.kind == kindMap && i%2 == 1 {
			parts[len(parts)-1] += " " + part
		} else {
			parts = append(parts, part)
		}
	}
	if v.kind == kindList {
		return "[" + strings.Join(parts, " ") + "]"
	}
	if canonical {
		slices.Sort(parts)
	}
	if v.kind == kindSet {
		return "#{" + strings.Join(parts, " ") + "}"
	}
	return "{" + strings.Join(parts, " ") + "}"
}

// excerpt returns the beginning of v in quotes.
func (v *value) excerpt() string {
	if v.is(kindText) {
		return quote(v.text)
	}
	return quote(strings.ReplaceAll(v.edn(false), `"`, ""))
}

// quote returns the beginning of text in quotes.
func quote(text string) string {
	if utf8.RuneCountInString(text) > 40 {
		text = string([]rune(text)[:40]) + "…"
	}
	return strconv.Quote(text)
}

// wrong returns an error in a line.
func wrong(line int, format string, args ...any) error {
	return fmt.Errorf("%d: %s", line, fmt.Sprintf(format, args...))
}
