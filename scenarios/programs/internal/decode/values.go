package decode

import (
	"cmp"
	"fmt"
	"strings"
)

// codec decodes the next value of one direction of a connection. name is that of its type, if the format has one. ok is
// false if the bytes define a type, or only separate values.
type codec func(r *reader) (v value, name string, ok bool)

// valueFormats returns new decoders for sequences of values, the most distinctive first, and nextFramed last.
func (c *Conn) valueFormats() []Format {
	stateless := func(decode codec) Format { return &sequence{conn: c, codecs: [2]codec{decode, decode}} }
	return []Format{
		&sequence{conn: c, codecs: [2]codec{new(gobStream).next, new(gobStream).next}},
		&hashicorp{conn: c},
		stateless(nextJSON), stateless(nextMsgpack), stateless(nextFramed),
	}
}

// sequence is a format in which one value follows the other. It recognizes the calls of net/rpc, in which a header
// precedes each body, and of JSON-RPC.
type sequence struct {
	conn   *Conn
	codecs [2]codec
	// headers holds the header of each side whose body is next, or nil.
	headers [2]record
	// started is set once a record or list has shown that this is the format. A number or string could be anything.
	started bool
	calls   map[callID]openCall
}

// openCall holds the unanswered calls with one ID.
type openCall struct {
	count int
	// request is nil once two calls have had the ID at the same time, since a reply may then answer either.
	request *Message
}

// callID identifies a call by its sender and its number or name.
type callID struct {
	from Side
	id   value
}

// Next implements [Format].
func (s *sequence) Next(from Side, data []byte) (int, []*Message, error) {
	r := &reader{data: data, schema: s.conn.schemas[from]}
	v, name, ok := s.codecs[from](r)
	if r.err != nil {
		return 0, nil, r.err
	}
	fields, _ := v.(record)
	if elements, _ := v.(list); !s.started && name == "" && len(fields) == 0 && len(elements) < 2 {
		return 0, nil, errFormat
	}
	s.started = true
	size := len(data) - len(r.data)
	header := s.headers[from]
	switch {
	case !ok:
		return size, nil, nil
	case header != nil:
		s.headers[from] = nil
		return size, []*Message{s.rpc(from, header, v)}, nil
	case fields.get("ServiceMethod") != nil && fields.get("Seq") != nil:
		s.headers[from] = fields
		return size, nil, nil
	}
	return size, []*Message{cmp.Or(s.jsonRPC(from, fields), s.conn.message(from, name, v))}, nil
}

// rpc returns a request or a response of net/rpc. Only the header of a response has the field Error.
func (s *sequence) rpc(from Side, header record, body value) *Message {
	switch problem, isResponse := header.get("Error").(string); {
	case !isResponse:
		method, _ := header.get("ServiceMethod").(string)
		return s.call(from, header.get("Seq"), method, body)
	case problem != "":
		return asError(s.reply(from, header.get("Seq"), record{{"error", problem}}))
	}
	return s.reply(from, header.get("Seq"), body)
}

// jsonRPC returns a request or a response of JSON-RPC, or nil if r is neither.
func (s *sequence) jsonRPC(from Side, r record) *Message {
	if method, ok := r.get("method").(string); ok && r.get("params") != nil {
		params := r.get("params")
		if l, ok := params.(list); ok && len(l) == 1 {
			params = l[0]
		}
		return s.call(from, r.get("id"), method, params)
	}
	switch {
	case !isID(r.get("id")) || s.calls[callID{from.other(), r.get("id")}].count == 0:
		return nil
	case r.get("error") != nil:
		return asError(s.reply(from, r.get("id"), record{{"error", r.get("error")}}))
	}
	return s.reply(from, r.get("id"), r.get("result"))
}

func isID(v value) bool {
	switch v.(type) {
	case number, string:
		return true
	}
	return false
}

// call returns a request, and remembers it for its reply. The method loses the name of its service.
func (s *sequence) call(from Side, id value, method string, body value) *Message {
	m := s.conn.message(from, method[strings.LastIndexByte(method, '.')+1:], body)
	m.Target = method
	if s.calls == nil || len(s.calls) == maxOpen {
		s.calls = map[callID]openCall{}
	}
	if isID(id) {
		call := openCall{count: s.calls[callID{from, id}].count + 1}
		if call.count == 1 {
			call.request = m
		}
		s.calls[callID{from, id}] = call
	}
	return m
}

func (s *sequence) reply(from Side, id, body value) *Message {
	m := s.conn.message(from, "", body)
	if !isID(id) {
		return m
	}
	key := callID{from.other(), id}
	call := s.calls[key]
	m.Request = call.request
	if call.count > 1 {
		s.calls[key] = openCall{count: call.count - 1}
	} else {
		delete(s.calls, key)
	}
	return m
}

// nextFramed decodes a value after its length, which has 8, 4 or 2 bytes in either order, or is a varint. One byte for
// the kind of the message may come first, as in the streams of etcd.
func nextFramed(r *reader) (v value, name string, ok bool) {
	err := errFormat
	for kindSize := range uint64(2) {
		if kindSize > 0 {
			name = fmt.Sprint("kind-", r.data[0])
		}
		for _, length := range lengths {
			try := reader{data: r.data[kindSize:]}
			payload := try.take(length(&try))
			if try.err == ErrShort {
				err = ErrShort
			} else if v, ok := whole(payload, r.schema); ok {
				r.data = try.data
				return v, name, true
			}
		}
	}
	r.fail(err)
	return nil, "", false
}

var lengths = []func(*reader) uint64{
	func(r *reader) uint64 { return r.uint(8) },
	func(r *reader) uint64 { return r.uint(4) },
	func(r *reader) uint64 { return r.littleEndian(8) },
	func(r *reader) uint64 { return r.littleEndian(4) },
	func(r *reader) uint64 { return r.uint(2) },
	(*reader).varint,
}

// only decodes data that holds exactly one value.
func only(decode codec, data []byte) (v value, ok bool) {
	r := &reader{data: data}
	found := 0
	for len(r.data) > 0 && found < 2 {
		if next, _, ok := decode(r); ok {
			v = next
			found++
		}
	}
	return v, r.err == nil && found == 1
}

// whole decodes data that holds exactly one record in JSON, gob, msgpack or protobuf.
func whole(data []byte, schema SchemaFunc) (v value, ok bool) {
	for _, decode := range []codec{nextJSON, new(gobStream).next, nextMsgpack} {
		v, ok := only(decode, data)
		if fields, _ := v.(record); ok && len(fields) > 0 {
			return v, true
		}
	}
	if isLines(string(data)) { // much text is valid protobuf by chance
		return nil, false
	}
	return schema.protobuf(data)
}
