package main

import (
	"bufio"
	"fmt"
	"io"
	"strconv"
	"strings"
)

// value is a request or a reply in RESP. The parser of miniredis drops the types, which a corrected reply must keep.
type value struct {
	// kind is the first byte, such as '$' or '*'.
	kind     byte
	text     string
	elements []value
	isNull   bool
	// deferred, in an element of the reply to EXEC, is a request whose reply belongs here; see session.write.
	deferred []string
}

var (
	ok        = value{kind: '+', text: "OK"}
	nullText  = value{kind: '$', isNull: true}
	nullArray = value{kind: '*', isNull: true}
)

func text(s string) value           { return value{kind: '$', text: s} }
func number(n int) value            { return value{kind: ':', text: strconv.Itoa(n)} }
func failure(s string) value        { return value{kind: '-', text: s} }
func array(elements ...value) value { return value{kind: '*', elements: elements} }

func boolean(b bool) value {
	if b {
		return number(1)
	}
	return number(0)
}

func (v value) isError() bool     { return v.kind == '-' }
func (v value) isAggregate() bool { return strings.IndexByte("*%~>", v.kind) >= 0 }

// number returns v as an integer, or 0.
func (v value) number() int {
	n, _ := strconv.Atoi(v.text)
	return n
}

// texts returns the elements of v as strings.
func (v value) texts() (all []string) {
	for _, e := range v.elements {
		all = append(all, e.text)
	}
	return all
}

func readValue(r *bufio.Reader) (value, error) {
	line, err := r.ReadString('\n')
	if err != nil {
		return value{}, err
	}
	v := value{kind: line[0]}
	rest := strings.TrimSuffix(line[1:], "\r\n")
	if v.kind != '$' && !v.isAggregate() {
		v.text = rest
		return v, nil
	}
	size, err := strconv.Atoi(rest)
	switch {
	case size < 0:
		v.isNull = true
	case v.kind == '$':
		var body strings.Builder
		_, err = io.CopyN(&body, r, int64(size)+2)
		v.text = strings.TrimSuffix(body.String(), "\r\n")
		return v, err
	case v.kind == '%':
		size *= 2
	}
	for i := 0; i < size && err == nil; i++ {
		var element value
		element, err = readValue(r)
		v.elements = append(v.elements, element)
	}
	return v, err
}

// encode appends v to b. RESP3 has one null for all types.
func (v value) encode(b []byte, isResp3 bool) []byte {
	size := len(v.elements)
	switch {
	case v.isNull && isResp3:
		return append(b, "_\r\n"...)
	case v.isNull:
		size = -1
	case v.kind == '$':
		return fmt.Appendf(b, "$%d\r\n%s\r\n", len(v.text), v.text)
	case !v.isAggregate():
		return fmt.Appendf(b, "%c%s\r\n", v.kind, v.text)
	case v.kind == '%':
		size /= 2
	}
	b = fmt.Appendf(b, "%c%d\r\n", v.kind, size)
	for _, e := range v.elements {
		b = e.encode(b, isResp3)
	}
	return b
}
