package decode

import (
	"bytes"
	"encoding/base64"
	"strconv"

	"schism/sim/lazyregexp"
)

// NewExactConn returns a decoder for checks, and not for reports. Its messages have a [Value] in place of a text. A
// protocol buffer has all fields that its type declares, and an HTTP message includes its body even if that is chunked.
// A message without a method and without a request is one whose purpose is unknown.
func NewExactConn() *Conn {
	c := NewConn([2][]string{}, func() Format { return nil })
	c.isExact = true
	return c
}

// HasGap reports whether a side may have sent a message that Write has not returned.
func (c *Conn) HasGap() bool {
	if c.skipped > maxPrefix {
		return true
	}
	return c.format == nil &&
		(!isKnownBeginning(c.sides[Dialer].pending) || !isKnownBeginning(c.sides[Listener].pending))
}

// HasLargeMessage reports whether c has given up a message for its size.
func (c *Conn) HasLargeMessage() bool { return c.hasLargeMessage }

// textBeginning matches the beginning of HTTP, of JSON, and of net/rpc with gob, after an optional prefix.
var textBeginning = lazyregexp.New(`^(?s:.?([A-Z]{3,16} [/*h]|\{")|.{0,32}ServiceMethod)`)

// isKnownBeginning reports whether the first bytes of a connection belong to a message that later writes will complete.
// That some format needs more bytes proves nothing, since almost any bytes can be a length.
func isKnownBeginning(data []byte) bool {
	if len(data) <= maxPrefix {
		return true
	}
	isHashicorp := func(b []byte) bool { // a method, a short map and a short key
		return len(b) > 2 && int(b[0]) < len(hashicorpMethods) && b[1]&0xf0 == 0x80 && b[2]&0xe0 == 0xa0
	}
	return isHashicorp(data) || isHashicorp(data[maxPrefix:]) || textBeginning.Match(data[:min(len(data), 64)])
}

// Value is a decoded value of any format. The zero Value stands for an absent one.
type Value struct{ v value }

// ValueOf returns the body of a message from [NewExactConn].
func ValueOf(m *Message) Value { return Value{m.Body} }

// JSON returns the object or the array in data, or else data as a text.
func JSON(data []byte) Value {
	if v, ok := only(nextJSON, data); ok {
		return Value{v}
	}
	return Value{string(data)}
}

// Fields yields the fields of a record, and nothing for other values.
func (v Value) Fields(yield func(string, Value) bool) {
	fields, _ := v.v.(record)
	for _, f := range fields {
		if !yield(f.name, Value{f.value}) {
			return
		}
	}
}

// Elements yields the elements of a list, and nothing for other values.
func (v Value) Elements(yield func(Value) bool) {
	elements, _ := v.v.(list)
	for _, element := range elements {
		if !yield(Value{element}) {
			return
		}
	}
}

// IsRecord reports whether v is a struct, an object or a map.
func (v Value) IsRecord() bool {
	_, ok := v.v.(record)
	return ok
}

// IsList reports whether v is a list.
func (v Value) IsList() bool {
	_, ok := v.v.(list)
	return ok
}

// IsString reports whether v is a string of any bytes.
func (v Value) IsString() bool {
	_, ok := v.v.(string)
	return ok
}

// IsBinary reports whether v is a string of bytes that are no text.
func (v Value) IsBinary() bool {
	s, ok := v.v.(string)
	return ok && !isLines(s)
}

// IsZero reports whether v is absent, false, 0 or empty, or is a record of such values.
func (v Value) IsZero() bool {
	switch v := v.v.(type) {
	case bool:
		return !v
	case number:
		return v == "0"
	case string:
		return v == ""
	case list:
		return len(v) == 0
	}
	for _, f := range v.Fields {
		if !f.IsZero() {
			return false
		}
	}
	return true
}

// Text returns a string, the digits of a number, or the name of an enum's value. It returns "" for other values.
func (v Value) Text() string {
	if n, ok := v.v.(number); ok {
		return string(n)
	}
	s, _ := v.v.(string)
	return s
}

// Int returns an integer, which may be written as a string or as a float. An absent value is 0.
func (v Value) Int() (n int64, ok bool) {
	if v.v == nil {
		return 0, true
	}
	if n, err := strconv.ParseInt(v.Text(), 10, 64); err == nil {
		return n, true
	}
	const maxExact = 1 << 53
	f, err := strconv.ParseFloat(v.Text(), 64)
	if err != nil || !(-maxExact < f && f < maxExact) {
		return 0, false
	}
	return int64(f), f == float64(int64(f))
}

// Bool returns a boolean. An absent value is false.
func (v Value) Bool() (b, ok bool) {
	b, ok = v.v.(bool)
	return b, ok || v.v == nil
}

// Unpack returns the value that a string encodes in JSON, gob, msgpack or protobuf, perhaps within base64.
func (v Value) Unpack() (Value, bool) {
	s, _ := v.v.(string)
	data, err := base64.StdEncoding.DecodeString(s)
	if err != nil {
		data = []byte(s)
	}
	if inner, ok := only(new(gobStream).next, data); ok {
		return Value{inner}, true
	}
	inner, ok := whole(data, nil)
	return Value{inner}, ok
}

// heldBody is an HTTP/1 message of an exact decoder whose body has no announced length.
type heldBody struct {
	// message is nil once it has been returned.
	message *Message
	data    []byte
}

// collect adds a part of a body, and returns the message as soon as its receiver can act on it. That is at the end of
// the first value, since a program need not wait for the end of the body.
func (h *http1) collect(from Side, data []byte, isLast bool) []*Message {
	held := &h.held[from]
	m := held.message
	if m == nil {
		h.conn.skipped += len(bytes.TrimSpace(data))
		return nil
	}

	held.data = append(held.data, data...)
	start := reader{data: held.data}
	if len(held.data) > 0 {
		nextJSON(&start)
	}
	if !isLast && start.err == ErrShort && len(held.data) < maxHeld {
		return nil
	}
	m.Body = h.conn.bodyValue(from, held.data)
	*held = heldBody{}
	return []*Message{m}
}

// maxHeld bounds the size of a [heldBody], which is examined again after each part.
const maxHeld = 256 << 10
