package record

import (
	"strconv"
	"unicode/utf16"
	"unicode/utf8"
)

// text returns the text up to the next quotation mark. In a raw text, backslashes stay as they are.
func (s *scanner) text(raw bool) (string, error) {
	s.token = s.token[:0]
	for {
		if err := s.collect(&endsText); err != nil {
			return "", err
		}
		c, err := s.read()
		switch {
		case err != nil:
		case c == '"':
			return s.intern(), nil
		case c != '\\':
			s.token = append(s.token, c)
		case raw:
			c, err = s.read()
			s.token = append(s.token, '\\', c)
		default:
			s.token, err = s.escape(s.token)
		}
		if err != nil {
			return "", err
		}
	}
}

// escapes has the characters that stand for others behind a backslash.
var escapes = map[byte]byte{'n': '\n', 't': '\t', 'r': '\r', 'b': '\b', 'f': '\f', '"': '"', '\\': '\\', '/': '/'}

// escape appends the character that follows a backslash.
func (s *scanner) escape(text []byte) ([]byte, error) {
	c, err := s.read()
	if err != nil {
		return nil, err
	}
	if c != 'u' {
		if plain, ok := escapes[c]; ok {
			return append(text, plain), nil
		}
		return nil, wrong(s.line, "unknown escape \\%c in a text", c)
	}
	r, err := s.unit()
	if err != nil {
		return nil, err
	}
	if utf16.IsSurrogate(r) && string(s.peek(2)) == `\u` {
		s.read()
		s.read()
		second, err := s.unit()
		if err != nil {
			return nil, err
		}
		r = utf16.DecodeRune(r, second)
	}
	return utf8.AppendRune(text, r), nil
}

// unit returns the number of four hexadecimal digits.
func (s *scanner) unit() (rune, error) {
	var digits [4]byte
	for i := range digits {
		c, err := s.read()
		if err != nil {
			return 0, err
		}
		digits[i] = c
	}
	n, err := strconv.ParseUint(string(digits[:]), 16, 16)
	if err != nil {
		return 0, wrong(s.line, "want four hexadecimal digits behind \\u, not %q", digits)
	}
	return rune(n), nil
}
