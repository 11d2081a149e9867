package decode

import (
	"fmt"
	"math"
	"strconv"
)

// nextMsgpack is the [codec] of msgpack.
func nextMsgpack(r *reader) (v value, name string, ok bool) { return msgpack(r, 0), "", true }

// msgpack decodes a value; see github.com/msgpack/msgpack/blob/master/spec.md. Extensions, such as times, are nil.
func msgpack(r *reader, depth int) value {
	if !r.enter(depth) {
		return nil
	}
	switch b := r.uint(1); {
	case b <= 0x7f || b >= 0xe0:
		return numberOf(int64(int8(b)))
	case b <= 0x8f:
		return msgpackMap(r, b-0x80, depth)
	case b <= 0x9f:
		return msgpackArray(r, b-0x90, depth)
	case b <= 0xbf:
		return string(r.take(b - 0xa0))
	case b == 0xc0:
	case b == 0xc1:
		r.fail(errFormat)
	case b <= 0xc3:
		return b == 0xc3
	case b <= 0xc6:
		return string(r.take(r.uint(1 << (b - 0xc4))))
	case b <= 0xc9:
		r.take(r.uint(1<<(b-0xc7)) + 1)
	case b == 0xca:
		return numberOf(float64(math.Float32frombits(uint32(r.uint(4)))))
	case b == 0xcb:
		return numberOf(math.Float64frombits(r.uint(8)))
	case b <= 0xcf:
		return numberOf(r.uint(1 << (b - 0xcc)))
	case b <= 0xd3:
		size := uint64(1) << (b - 0xd0)
		return numberOf(int64(r.uint(size)) << (64 - 8*size) >> (64 - 8*size))
	case b <= 0xd8:
		r.take(1<<(b-0xd4) + 1)
	case b <= 0xdb:
		return string(r.take(r.uint(1 << (b - 0xd9))))
	case b <= 0xdd:
		return msgpackArray(r, r.uint(2<<(b-0xdc)), depth)
	default:
		return msgpackMap(r, r.uint(2<<(b-0xde)), depth)
	}
	return nil
}

func msgpackArray(r *reader, n uint64, depth int) (elements list) {
	for ; n > 0 && r.err == nil; n-- {
		elements = append(elements, msgpack(r, depth+1))
	}
	return elements
}

func msgpackMap(r *reader, n uint64, depth int) (fields record) {
	for ; n > 0 && r.err == nil; n-- {
		fields = append(fields, field{keyName(msgpack(r, depth+1)), msgpack(r, depth+1)})
	}
	return fields
}

// keyName returns the key of a map as the name of a field.
func keyName(key value) string {
	switch key := key.(type) {
	case string:
		return key
	case list, record, dictionary:
		return "…"
	}
	return fmt.Sprint(key)
}

// hashicorp is the transport of github.com/hashicorp/raft. A request is the number of its method and a map in msgpack,
// and a response a text for the error and a map. The bytes of a snapshot follow their request.
type hashicorp struct {
	conn *Conn
	queue
	// started is set once a request has shown that this is the format.
	started bool
	// snapshot is the number of bytes of a snapshot that are still to come.
	snapshot int
}

var hashicorpMethods = []string{"AppendEntries", "RequestVote", "InstallSnapshot", "TimeoutNow", "RequestPreVote"}

// Next implements [Format].
func (h *hashicorp) Next(from Side, data []byte) (int, []*Message, error) {
	if size := min(h.snapshot, len(data)); from == Dialer && size > 0 {
		h.snapshot -= size
		return size, nil, nil
	}
	if from == Dialer && int(data[0]) >= len(hashicorpMethods) || from == Listener && !h.started {
		return 0, nil, errFormat
	}
	r := &reader{data: data}
	head := msgpack(r, 0)
	body, _ := msgpack(r, 0).(record)
	if r.err != nil {
		return 0, nil, r.err
	}
	var m *Message
	if from == Listener {
		problem, _ := head.(string)
		if problem != "" {
			body = record{{"error", problem}}
		}
		m = h.conn.message(from, "", body)
		m.IsError = problem != ""
		m.Request = h.pop(from)
	} else if body.get("ProtocolVersion") != nil {
		m = h.conn.message(from, hashicorpMethods[data[0]], body)
		h.started = true
		h.push(from, m)
		size, _ := body.get("Size").(number)
		h.snapshot, _ = strconv.Atoi(string(size))
	} else {
		return 0, nil, errFormat
	}
	return len(data) - len(r.data), []*Message{m}, nil
}
