// Package resp writes commands and reads replies in version 2 of the Redis protocol.
package resp

import (
	"bytes"
	"errors"
	"fmt"
	"strconv"
)

// Kind is the type of a value: its first byte.
type Kind byte

// The kinds.
const (
	Simple  Kind = '+'
	Error   Kind = '-'
	Integer Kind = ':'
	Bulk    Kind = '$'
	Array   Kind = '*'
)

// Value is a reply, or a command, which is an array of bulk strings.
type Value struct {
	Kind Kind
	// Null is set for a bulk string or an array of length -1.
	Null  bool
	Text  string
	Items []Value
}

// ErrIncomplete is the error for data that ends within a value.
var ErrIncomplete = errors.New("the value is incomplete")

// maxDepth bounds the nesting of arrays.
const maxDepth = 16

// AppendCommand appends a command with its arguments to b.
func AppendCommand(b []byte, words ...string) []byte {
	b = fmt.Appendf(b, "*%d\r\n", len(words))
	for _, word := range words {
		b = fmt.Appendf(b, "$%d\r\n%s\r\n", len(word), word)
	}
	return b
}

// Parse returns the first value in data, and the data after it.
func Parse(data []byte) (v Value, rest []byte, err error) { return parse(data, maxDepth) }

func parse(data []byte, depth int) (v Value, rest []byte, err error) {
	if len(data) > 0 && !bytes.ContainsRune([]byte("+-:$*"), rune(data[0])) {
		return v, nil, fmt.Errorf("want a value of the Redis protocol, not %.40q", data)
	}
	line, rest, complete := bytes.Cut(data, []byte("\r\n"))
	if !complete {
		return v, nil, ErrIncomplete
	}
	if v.Kind = Kind(line[0]); v.Kind != Bulk && v.Kind != Array {
		v.Text = string(line[1:])
		return v, rest, nil
	}
	switch n, err := strconv.Atoi(string(line[1:])); {
	case err != nil || n < -1:
		return v, nil, fmt.Errorf("want a length, not %.40q", line[1:])
	case n == -1:
		v.Null = true
	case v.Kind == Array && depth == 0:
		return v, nil, fmt.Errorf("arrays are nested more than %d deep", maxDepth)
	case v.Kind == Array:
		for range n {
			var item Value
			if item, rest, err = parse(rest, depth-1); err != nil {
				return v, nil, err
			}
			v.Items = append(v.Items, item)
		}
	case n > len(rest)-2:
		return v, nil, ErrIncomplete
	case string(rest[n:n+2]) != "\r\n":
		return v, nil, fmt.Errorf("a string is longer than its length, %d", n)
	default:
		v.Text, rest = string(rest[:n]), rest[n+2:]
	}
	return v, rest, nil
}

// String returns v on one line: "+OK", "-ERR no leader", ":1", "text", "(nil)" or "[a b]".
func (v Value) String() string {
	switch {
	case v.Null:
		return "(nil)"
	case v.Kind == Array:
		return fmt.Sprint(v.Items)
	case v.Kind == Bulk:
		return v.Text
	}
	return string(rune(v.Kind)) + v.Text
}
