package decode

import (
	"encoding/binary"
	"fmt"
	"strconv"
)

// maxFieldNumber is far less than protobuf allows, so that few other bytes pass as a message.
const maxFieldNumber = 2047

// protobuf decodes all bytes of r as a protocol buffer; see protobuf.dev/programming-guides/encoding. Without a schema,
// fields have their numbers as names, and a delimited field is text if it is printable, or else a message if it can be.
func protobuf(r *reader, depth int) (fields record, ok bool) {
	const varint, fixed64, delimited, fixed32 = 0, 1, 2, 5 // wire types
	for len(r.data) > 0 && r.enter(depth) {
		var v value
		tag := r.varint()
		switch tag & 7 {
		case varint:
			v = abridged(r.varint())
		case fixed64:
			v = numberOf(r.littleEndian(8))
		case fixed32:
			v = numberOf(r.littleEndian(4))
		case delimited:
			data := r.take(r.varint())
			if v = string(data); !isText(string(data)) {
				inner := reader{data: data, values: r.values}
				if nested, ok := protobuf(&inner, depth+1); ok {
					v = nested
				}
				r.values = inner.values
			}
		}
		if v == nil || tag>>3 == 0 || tag>>3 > maxFieldNumber {
			return nil, false
		}
		fields = addRepeated(fields, strconv.Itoa(int(tag>>3)), v)
	}
	return fields, r.err == nil
}

// abridged returns a varint. One of more than 15 digits is an ID or a time, of which the last six suffice.
func abridged(u uint64) number {
	if n := int64(u); -1e15 < n && n < 1e15 {
		return numberOf(n)
	}
	return number(fmt.Sprintf("…%06d", u%1e6))
}

// addRepeated adds a field. Consecutive fields with one name become a list.
func addRepeated(fields record, name string, v value) record {
	if len(fields) == 0 || fields[len(fields)-1].name != name {
		return append(fields, field{name, v})
	}
	last := &fields[len(fields)-1]
	elements, ok := last.value.(list)
	if !ok {
		elements = list{last.value}
	}
	last.value = append(elements, v)
	return fields
}

func (r *reader) varint() uint64 {
	u, size := binary.Uvarint(r.data)
	switch {
	case size > 0:
		r.data = r.data[size:]
	case size == 0:
		r.fail(ErrShort)
	default:
		r.fail(errFormat)
	}
	return u
}

func (r *reader) littleEndian(n uint64) (u uint64) {
	for i, b := range r.take(n) {
		u |= uint64(b) << (8 * i)
	}
	return u
}
