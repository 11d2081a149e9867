package record

import (
	"bytes"
	"errors"
	"io"
	"strings"

	"schism/checker/internal/literal"
)

// scanner parses EDN and JSON. Commas are blanks, as in EDN.
type scanner struct {
	cursor
	// json is set if a colon stands between a key and its value.
	json bool
	// values is the number of values in the current entry. stack holds the items of its unfinished collections, and
	// arena those of the finished ones. The next entry reuses both.
	values       int
	stack, arena []value
	// skipped counts the operations in comments.
	skipped int
	// unwrap, if not nil, is called at each list in a top-level map, with the items before it. It reports whether it
	// has consumed the list.
	unwrap func(before []value) (bool, error)
}

// beginEntry resets the bounds of an entry. It invalidates the collections that were returned before.
func (s *scanner) beginEntry() { s.used, s.values, s.arena = 0, 0, s.arena[:0] }

// reset makes s parse a part of a line.
func (s *scanner) reset(text []byte, line int) {
	s.rest, s.err, s.line, s.stack = text, io.EOF, line, s.stack[:0]
	s.beginEntry()
}

// next returns the next value, or io.EOF.
func (s *scanner) next(depth int) (value, error) {
	c, err := s.significant(depth)
	if err != nil {
		return value{line: s.line}, err
	}
	return s.value(c, depth)
}

// significant returns the next byte that is no blank, comma, comment, discarded value or metadata.
func (s *scanner) significant(depth int) (byte, error) {
	if depth > maxDepth {
		return 0, wrong(s.line, "want lists and maps nested at most %d deep", maxDepth)
	}
	for {
		c, err := s.read()
		switch {
		case err != nil, c <= ' ', c == ',':
		case c == ';', c == '/' && s.followed("/"), c == '#' && (s.json || s.followed(" \t\r\n")):
			err = s.skipLine()
		case c == '#' && s.followed("_"):
			s.read()
			var hidden value
			if hidden, err = s.next(depth + 1); hidden.field("type", "call") != nil {
				s.skipped++
			}
		case c == '^' && !s.json:
			_, err = s.next(depth + 1)
		case c == 0xc2 && s.followed("\xa0"): // a no-break space
			s.read()
		case c == 0xef && string(s.peek(2)) == "\xbb\xbf": // the byte-order mark of a file that was appended
			s.rest = s.rest[2:]
		default:
			return c, nil
		}
		if err != nil {
			return 0, err
		}
	}
}

// skipLine reads the rest of a comment or a title.
func (s *scanner) skipLine() error {
	line, err := s.readLine()
	if bytes.IndexByte(line, '{') >= 0 && operationField.Match(line) {
		s.skipped++
	}
	return err
}

// value returns the value that begins with c.
func (s *scanner) value(c byte, depth int) (value, error) {
	line := s.line
	if s.values++; s.values > maxValues {
		return value{}, wrong(line, "want operations with at most %d values", maxValues)
	}
	switch c {
	case '"':
		text, err := s.text(false)
		return value{kind: kindText, text: text, line: line}, s.within(err, "a text", line)
	case '[', '(':
		return s.collection(kindList, closing(c), depth)
	case '{':
		v, err := s.collection(kindMap, '}', depth)
		if err == nil && len(v.items)%2 != 0 {
			err = wrong(line, "want a value for each key of the map, not %s", v.excerpt())
		}
		return v, err
	case '#':
		v, err := s.tagged(depth)
		return v, s.within(err, "a tag", line)
	case ']', ')', '}':
		return value{}, wrong(line, "want a value, not %q", c)
	}
	return s.word(c)
}

// closing returns the bracket that closes a list.
func closing(opening byte) byte {
	if opening == '(' {
		return ')'
	}
	return ']'
}

// collection reads the items up to the byte end.
func (s *scanner) collection(k kind, end byte, depth int) (value, error) {
	line, base := s.line, len(s.stack)
	for {
		c, err := s.significant(depth + 1)
		afterKey := k == kindMap && (len(s.stack)-base)%2 == 1
		var item value
		consumed := false
		switch {
		case err != nil:
		case c == end:
			first := len(s.arena)
			s.arena, s.stack = append(s.arena, s.stack[base:]...), s.stack[:base]
			return value{kind: k, items: s.arena[first:len(s.arena):len(s.arena)], line: line}, nil
		case afterKey && s.json && c == ':':
			continue
		case afterKey && depth == 0 && c == '[' && s.unwrap != nil:
			consumed, err = s.unwrap(s.stack[base:])
		}
		if err == nil && !consumed {
			item, err = s.value(c, depth+1)
		}
		if err != nil {
			return value{}, s.within(err, "a list or map", line)
		}
		s.stack = append(s.stack, item)
	}
}

// tagged returns the value behind a "#": a set, a regular expression, a symbol, or a value whose tag is ignored.
func (s *scanner) tagged(depth int) (value, error) {
	c, err := s.read()
	switch {
	case err != nil:
		return value{}, err
	case c == '{':
		return s.collection(kindSet, '}', depth)
	case c == '"':
		text, err := s.text(true)
		return value{kind: kindSymbol, text: `#"` + text + `"`, line: s.line}, err
	}
	if tag, err := s.word(c); err != nil || c == '#' || c == '\'' {
		return tag, err
	}
	return s.next(depth + 1)
}

// within turns the end of the file into an error about the unfinished value that begins in a line.
func (s *scanner) within(err error, what string, line int) error {
	if err != nil && errors.Is(err, io.EOF) {
		return wrong(s.line, "the file ends within %s that begins in line %d", what, line)
	}
	return err
}

// word returns the scalar without quotes that begins with c.
func (s *scanner) word(c byte) (value, error) {
	line, ends := s.line, &endsEDNWord
	if s.json {
		ends = &endsJSONWord
	}
	s.token = append(s.token[:0], c)
	if c == '\\' { // a character of EDN, which may be a bracket
		if next, err := s.read(); err == nil {
			s.token = append(s.token, next)
		}
	}
	err := s.collect(ends)
	return scalar(s.intern(), line), err
}

// scalar returns the value of a word. It accepts Python's spelling of constants, too.
func scalar(word string, line int) value {
	if len(word) > 1 && word[0] == ':' {
		return value{kind: kindKeyword, text: word[1:], line: line}
	}

	v := value{kind: kindSymbol, text: word, line: line}
	switch word {
	case "", "nil", "null", "NULL", "None":
		v.kind, v.text = kindNil, ""
	case "true", "True", "TRUE", "false", "False", "FALSE":
		v.kind, v.text = kindBool, strings.ToLower(word)
	default:
		if _, ok := literal.Number(word); ok {
			v.kind = kindNumber
		}
	}
	return v
}
