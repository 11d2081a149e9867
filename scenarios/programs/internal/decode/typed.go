package decode

import (
	"math"
	"slices"
	"strings"
	"unicode/utf8"
)

// fieldKind is the type of a field, with the numbers of FieldDescriptorProto.Type.
type fieldKind uint64

const (
	kindDouble fieldKind = iota + 1
	kindFloat
	kindInt64
	kindUint64
	kindInt32
	kindFixed64
	kindFixed32
	kindBool
	kindString
	kindGroup
	kindMessage
	kindBytes
	kindUint32
	kindEnum
	kindSfixed32
	kindSfixed64
	kindSint32
	kindSint64
)

// wire returns the encoding of one value of the kind.
func (k fieldKind) wire() wireType {
	switch k {
	case kindDouble, kindFixed64, kindSfixed64:
		return wireFixed64
	case kindFloat, kindFixed32, kindSfixed32:
		return wireFixed32
	case kindString, kindGroup, kindMessage, kindBytes:
		return wireDelimited
	}
	return wireVarint
}

// values returns the values in an encoded field of the type t. There is one, unless the field is a packed list.
func (t *fieldType) values(f wireField) (values wireFields, ok bool) {
	if f.wire == t.kind.wire() {
		return wireFields{f}, true
	}
	if !t.repeated || f.wire != wireDelimited {
		return nil, false
	}
	r := reader{data: f.data}
	for len(r.data) > 0 && r.enter(0) {
		values = append(values, r.wireValue(f.number, t.kind.wire()))
	}
	return values, r.err == nil
}

// field returns the field with a number, or nil.
func (t *messageType) field(number uint64) *fieldType {
	for i := range t.fields {
		if t.fields[i].number == number {
			return &t.fields[i]
		}
	}
	return nil
}

// SchemaFunc returns the schema of a program. It is called only for bytes that are a protocol buffer, so the binary of
// a program that sends none is never read. A nil SchemaFunc stands for a program without descriptors.
type SchemaFunc func() *Schema

// get returns the schema, which may be empty.
func (f SchemaFunc) get() *Schema {
	if f == nil {
		return &Schema{}
	}
	return f()
}

// protobuf decodes a protocol buffer whose type is not given. Its fields have names only if [Schema.identify] finds it.
func (f SchemaFunc) protobuf(data []byte) (record, bool) {
	decoded, ok := numbered(new(reader), data, 0)
	if !ok {
		return nil, false
	}
	s := f.get()
	if named, ok := s.decode(new(reader), s.identify(data), data, 0); ok {
		return named, true
	}
	return decoded, true
}

// maxZeros is the number of fields up to which a message shows the zeros that its sender has left out. In a larger
// message most fields are options that are not used.
const maxZeros = 8

// decode decodes a protocol buffer of the type t. It fails if t is nil, or if data contradicts t. A field that t does
// not have keeps its number. r only counts values.
func (s *Schema) decode(r *reader, t *messageType, data []byte, depth int) (decoded record, ok bool) {
	if t == nil {
		return nil, false
	}
	fields, ok := parseFields(data)
	if !ok {
		return nil, false
	}
	for i := range t.fields {
		ft := &t.fields[i]
		present := fields.all(ft.number)
		if present == nil && ft.omitsZero && (ft.kind == kindBool || len(t.fields) <= maxZeros) {
			// A refusal often consists of a boolean that is false, and so is not sent at all.
			present = wireFields{{wire: ft.kind.wire()}}
		}
		elements, ok := s.elements(r, ft, present, depth)
		switch {
		case !ok:
			return nil, false
		case len(elements) == 0 && r.isExact:
			decoded = append(decoded, field{ft.name, nil})
		case len(elements) == 0:
		case ft.repeated:
			decoded = append(decoded, field{ft.name, elements})
		default:
			decoded = append(decoded, field{ft.name, elements[len(elements)-1]})
		}
	}
	for _, f := range fields {
		if t.field(f.number) == nil && r.enter(depth) {
			decoded = addNumbered(r, decoded, f, depth)
		}
	}
	return decoded, r.err == nil
}

// elements decodes all occurrences of one field.
func (s *Schema) elements(r *reader, t *fieldType, fields wireFields, depth int) (elements list, ok bool) {
	for _, f := range fields {
		values, ok := t.values(f)
		if !ok {
			return nil, false
		}
		for _, v := range values {
			if !r.enter(depth) {
				return nil, false
			}
			elements = append(elements, s.value(r, t, v, depth))
		}
	}
	return elements, true
}

// value decodes one value of a field.
func (s *Schema) value(r *reader, t *fieldType, f wireField, depth int) value {
	switch t.kind {
	case kindDouble:
		return floatNumber(math.Float64frombits(f.integer), 64)
	case kindFloat:
		return floatNumber(float64(math.Float32frombits(uint32(f.integer))), 32)
	case kindInt64, kindSfixed64:
		return abridged(int64(f.integer))
	case kindUint64, kindFixed64, kindUint32, kindFixed32:
		return abridged(f.integer)
	case kindInt32, kindSfixed32:
		return abridged(int64(int32(f.integer)))
	case kindSint32, kindSint64: // the ZigZag encoding has the sign in the lowest bit
		return abridged(int64(f.integer>>1) ^ -int64(f.integer&1))
	case kindBool:
		return f.integer != 0
	case kindString:
		return string(f.data)
	case kindEnum:
		if enum := s.enums[t.typeName]; enum != nil && enum.names[int32(f.integer)] != "" {
			return number(shorten(enum.names[int32(f.integer)], maxString))
		}
		return numberOf(int64(int32(f.integer)))
	}
	if t.kind == kindBytes && r.isExact {
		return string(f.data)
	}
	nestedType := s.messages[t.typeName]
	if t.kind == kindBytes && !isText(string(f.data)) {
		nestedType = s.identify(f.data) // the data of a log entry is often a message itself
	}
	nested, ok := s.decode(r, nestedType, f.data, depth+1)
	switch {
	case !ok:
		return untyped(r, f, depth)
	case t.inOneof && len(f.data) == 0:
		return number("{}") // the printer would leave it out, but the choice of this field is the information
	}
	return nested
}

// minEvidence is the number of different fields, including nested ones, from which a message can be identified.
const minEvidence = 4

// libraryPackages lists the packages whose types many programs contain because they use a library, whatever they send.
var libraryPackages = []string{".google.", ".grpc.", ".io.prometheus.", ".opentelemetry."}

// identify returns the type of a protocol buffer that no gRPC method declares, or nil if that is uncertain.
//
// The sender has generated code for the type, so the type is in its schema, and data fits it. If data fits no other
// type, this must be the one. Some generators embed no descriptors, though. Their messages must not pass for an
// unrelated type by chance, so a short message is never identified, and neither is a type of a common library.
func (s *Schema) identify(data []byte) (found *messageType) {
	fields, ok := parseFields(data)
	if !ok {
		return nil
	}
	var evidence map[*fieldType]bool
	for _, t := range s.messages { // order: the result is the only type that fits, or nil
		if t == nil || !hasNumbers(t, fields) {
			continue
		}
		seen := map[*fieldType]bool{}
		if !s.fits(t, fields, seen, 0) {
			continue
		}
		if found != nil {
			return nil
		}
		found = t
		evidence = seen
	}
	isLibrary := func(prefix string) bool { return strings.HasPrefix(found.name, prefix) }
	if len(evidence) < minEvidence || slices.ContainsFunc(libraryPackages, isLibrary) {
		return nil
	}
	return found
}

// hasNumbers reports whether t declares the number of each field.
func hasNumbers(t *messageType, fields wireFields) bool {
	return !slices.ContainsFunc(fields, func(f wireField) bool { return t.field(f.number) == nil })
}

// fits reports whether generated code for t can have written the fields. It adds their declarations to seen.
func (s *Schema) fits(t *messageType, fields wireFields, seen map[*fieldType]bool, depth int) bool {
	if depth > maxDepth || !hasNumbers(t, fields) {
		return false
	}
	for i, f := range fields {
		ft := t.field(f.number)
		values, ok := ft.values(f)
		if !ok || !ft.repeated && i > 0 && fields[i-1].number == f.number {
			return false
		}
		for _, v := range values {
			if !s.valueFits(ft, v, seen, depth) {
				return false
			}
		}
		seen[ft] = true
	}
	return true
}

// valueFits reports whether f is a value of the type t. Any value fits a type whose definition is unknown.
func (s *Schema) valueFits(t *fieldType, f wireField, seen map[*fieldType]bool, depth int) bool {
	switch t.kind {
	case kindBool:
		return f.integer <= 1
	case kindString:
		return utf8.Valid(f.data)
	case kindEnum:
		enum := s.enums[t.typeName]
		return enum == nil || enum.names[int32(f.integer)] != ""
	case kindMessage:
		fields, ok := parseFields(f.data)
		nested := s.messages[t.typeName]
		return ok && (nested == nil || s.fits(nested, fields, seen, depth+1))
	}
	return true
}
