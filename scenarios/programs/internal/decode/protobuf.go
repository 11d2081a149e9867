package decode

import (
	"encoding/binary"
	"fmt"
	"math"
	"strconv"
)

// wireType is the encoding of a field of a protocol buffer; see protobuf.dev/programming-guides/encoding.
type wireType uint8

// The wire types, except those of groups, which are obsolete.
const (
	wireVarint    wireType = 0
	wireFixed64   wireType = 1
	wireDelimited wireType = 2
	wireFixed32   wireType = 5
)

// wireField is an encoded field. A delimited field has data, and any other an integer.
type wireField struct {
	number  uint64
	wire    wireType
	integer uint64
	data    []byte
}

// wireFields lists the fields of one message, in the order of their encoding.
type wireFields []wireField

// parseFields splits a protocol buffer into its fields.
func parseFields(data []byte) (fields wireFields, ok bool) {
	r := reader{data: data}
	for len(r.data) > 0 && r.enter(0) {
		fields = append(fields, r.wireField())
	}
	if r.err != nil {
		return nil, false
	}
	return fields, true
}

// wireField reads a tag and its value.
func (r *reader) wireField() wireField {
	tag := r.varint()
	if tag>>3 == 0 {
		r.fail(errFormat)
	}
	return r.wireValue(tag>>3, wireType(tag&7))
}

// wireValue reads the value of a field.
func (r *reader) wireValue(number uint64, wire wireType) wireField {
	f := wireField{number: number, wire: wire}
	switch wire {
	case wireVarint:
		f.integer = r.varint()
	case wireFixed64:
		f.integer = r.littleEndian(8)
	case wireFixed32:
		f.integer = r.littleEndian(4)
	case wireDelimited:
		f.data = r.take(r.varint())
	default:
		r.fail(errFormat)
	}
	return f
}

// nested returns the fields of the message in f, or nil if f holds none.
func (f wireField) nested() wireFields {
	fields, _ := parseFields(f.data)
	return fields
}

// all returns the fields with a number.
func (fields wireFields) all(number uint64) (found wireFields) {
	for _, f := range fields {
		if f.number == number {
			found = append(found, f)
		}
	}
	return found
}

// last returns the last field with a number, which is the one that counts, or else the zero value.
func (fields wireFields) last(number uint64) (found wireField) {
	for _, f := range fields {
		if f.number == number {
			found = f
		}
	}
	return found
}

func (fields wireFields) text(number uint64) string { return string(fields.last(number).data) }

func (fields wireFields) integer(number uint64) uint64 { return fields.last(number).integer }

// messages returns the elements of a repeated field of messages.
func (fields wireFields) messages(number uint64) (all []wireFields) {
	for _, f := range fields.all(number) {
		all = append(all, f.nested())
	}
	return all
}

// maxFieldNumber is far less than protobuf allows, so that few other bytes pass as a message of an unknown type.
const maxFieldNumber = 2047

// numbered decodes a protocol buffer of an unknown type. Its fields have their numbers as names. r only counts values.
func numbered(r *reader, data []byte, depth int) (decoded record, ok bool) {
	fields, ok := parseFields(data)
	for _, f := range fields {
		if !r.enter(depth) || f.number > maxFieldNumber {
			return nil, false
		}
		decoded = addNumbered(r, decoded, f, depth)
	}
	return decoded, ok
}

// addNumbered adds a field of an unknown type. Consecutive fields with one number become a list.
func addNumbered(r *reader, fields record, f wireField, depth int) record {
	name := strconv.FormatUint(f.number, 10)
	v := untyped(r, f, depth)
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

// untyped returns the value of a field of an unknown type. A delimited field is text if it is printable, or else a
// message if it can be one.
func untyped(r *reader, f wireField, depth int) value {
	switch {
	case f.wire == wireVarint:
		return abridged(int64(f.integer))
	case f.wire == wireFixed64:
		return floatOrInteger(math.Float64frombits(f.integer), 64, f.integer)
	case f.wire == wireFixed32:
		return floatOrInteger(float64(math.Float32frombits(uint32(f.integer))), 32, f.integer)
	case isText(string(f.data)):
		return string(f.data)
	}
	inner := reader{values: r.values} // an error in the attempt is none of the outer message
	nested, ok := numbered(&inner, f.data, depth+1)
	r.values = inner.values
	if !ok {
		return string(f.data)
	}
	return nested
}

// floatOrInteger returns one of the two readings of a field with 32 or 64 bits. It is a float if that has a moderate
// size and few digits, such as 1.5. Counters and times read as tiny floats, and IDs and checksums have many digits.
func floatOrInteger(float float64, bits int, integer uint64) number {
	maxDigits := bits / 8
	rounded, _ := strconv.ParseFloat(strconv.FormatFloat(float, 'g', maxDigits, bits), bits)
	if size := math.Abs(float); 1e-6 <= size && size < 1e15 && rounded == float {
		return floatNumber(float, bits)
	}
	return numberOf(integer)
}

func floatNumber(float float64, bits int) number {
	return number(strconv.FormatFloat(float, 'g', -1, bits))
}

// abridged returns an integer. One of more than 15 digits is an ID or a time, of which the last six suffice.
func abridged[T int64 | uint64](n T) number {
	if math.Abs(float64(n)) < 1e15 {
		return numberOf(n)
	}
	return number(fmt.Sprintf("…%06d", uint64(n)%1e6))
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
