package decode

import (
	"bytes"
	"compress/gzip"
	"io"
	"reflect"
	"slices"

	"schism/sim/lazyregexp"
)

// Schema holds the protobuf types and the gRPC methods of one program.
type Schema struct {
	// The keys of messages and enums are full names, such as ".raftpb.Entry", and those of methods are paths, such as
	// "/raftpb.Raft/Vote". The value is nil if the program has two different definitions with one name.
	messages map[string]*messageType
	enums    map[string]*enumType
	methods  map[string]*method
}

type messageType struct {
	name   string
	fields []fieldType
}

type fieldType struct {
	name   string
	number uint64
	kind   fieldKind
	// typeName is the full name of the type of a message or an enum.
	typeName          string
	repeated, inOneof bool
	// omitsZero is set if a sender leaves the field out whenever it has its zero value, as most fields of proto3 do.
	omitsZero bool
}

type enumType struct{ names map[int32]string }

type method struct {
	// types holds the full names of the request and the response, by the side that sends them.
	types          [2]string
	streamsReplies bool
}

// The numbers of the fields that are read from each message of google/protobuf/descriptor.proto. All of these messages
// have their name in the field descriptorName.
const (
	descriptorName = 1

	filePackage, fileMessage, fileEnum, fileService, fileSyntax     = 2, 4, 5, 6, 12
	messageField, messageNested, messageEnum                        = 2, 3, 4
	fieldNumber, fieldLabel, fieldKindOf, fieldTypeName, fieldOneof = 3, 4, 5, 6, 9
	enumValue, enumValueNumber                                      = 2, 2
	serviceMethod                                                   = 2
	methodInput, methodOutput, methodServerStreaming                = 2, 3, 6

	labelRepeated = 3
)

// maxDescriptor bounds the size of a compressed descriptor once it is unpacked, and maxFileName the name of its file.
const maxDescriptor, maxFileName = 4 << 20, 255

// FindSchema returns the schema that the binary of a program contains. Generated Go code has a FileDescriptorProto for
// each .proto file, as a string or a slice of bytes. google.golang.org/protobuf embeds it as it is, whereas
// gogo/protobuf and the releases of golang/protobuf before 1.4 compress it with gzip.
func FindSchema(binary []byte) *Schema {
	s := &Schema{messages: map[string]*messageType{}, enums: map[string]*enumType{}, methods: map[string]*method{}}
	s.addPlain(binary)
	const gzipHeader = "\x1f\x8b\x08"
	for _, at := range offsets(binary, gzipHeader) {
		s.addFile(unpack(binary[at:]))
	}
	return s
}

// addPlain adds the descriptors that are not compressed. Each begins with a tag, a length and the name of its file.
func (s *Schema) addPlain(binary []byte) {
	const suffix = ".proto"
	for _, at := range offsets(binary, suffix) {
		end := at + len(suffix)
		for start := at - 1; start >= max(0, end-maxFileName); start-- {
			if binary[start] != '\n' { // the tag of the name
				continue
			}
			r := reader{data: binary[start:end]}
			r.wireField()
			if r.err == nil && len(r.data) == 0 {
				s.addFile(binary[start:])
			}
		}
	}
}

// offsets returns the offset of each occurrence of text in data.
func offsets(data []byte, text string) (all []int) {
	for at := 0; ; at++ {
		i := bytes.Index(data[at:], []byte(text))
		if i < 0 {
			return all
		}
		at += i
		all = append(all, at)
	}
}

// unpack returns the content of the gzip stream with which data begins, or nil if that is no descriptor.
func unpack(data []byte) []byte {
	z, err := gzip.NewReader(bytes.NewReader(data))
	if err != nil {
		return nil
	}
	z.Multistream(false)
	content, err := io.ReadAll(io.LimitReader(z, maxDescriptor))
	if err != nil || len(content) == maxDescriptor {
		return nil
	}
	return content
}

var (
	identifier = lazyregexp.New(`^[A-Za-z_]\w*$`)
	dottedName = lazyregexp.New(`^[A-Za-z_][\w.]*$`)
)

// fileFields returns the fields of the FileDescriptorProto with which data begins, or nil.
//
// A binary does not record where a descriptor ends, and unrelated data follows it at once. The end is therefore the
// first field that cannot be part of it. Generators write the fields in the order of their numbers, so the next
// descriptor, which begins with the field 1, ends this one as well.
func fileFields(data []byte) (fields wireFields) {
	r := reader{data: data}
	name := r.wireField()
	if r.err != nil || name.number != descriptorName || !bytes.HasSuffix(name.data, []byte(".proto")) {
		return nil
	}
	for last := name.number; ; {
		f := r.wireField()
		if r.err != nil || f.number < last || f.number == descriptorName || f.number > fileSyntax {
			return fields
		}
		switch f.number {
		case filePackage:
			if last == filePackage || !dottedName.Match(f.data) {
				return fields
			}
		case fileMessage, fileEnum, fileService:
			if !identifier.MatchString(f.nested().text(descriptorName)) {
				return fields
			}
		case fileSyntax:
			return append(fields, f)
		}
		fields = append(fields, f)
		last = f.number
	}
}

// addFile adds the definitions of the descriptor with which data begins, if there is one.
func (s *Schema) addFile(data []byte) {
	file := fileFields(data)
	prefix := ""
	if name := file.text(filePackage); name != "" {
		prefix = name + "."
	}
	for _, message := range file.messages(fileMessage) {
		s.addMessage("."+prefix, message, file.text(fileSyntax) == "proto3", 0)
	}
	for _, enum := range file.messages(fileEnum) {
		s.addEnum("."+prefix, enum)
	}
	for _, service := range file.messages(fileService) {
		for _, m := range service.messages(serviceMethod) {
			path := "/" + prefix + service.text(descriptorName) + "/" + m.text(descriptorName)
			define(s.methods, path, &method{
				types:          [2]string{Dialer: m.text(methodInput), Listener: m.text(methodOutput)},
				streamsReplies: m.integer(methodServerStreaming) != 0,
			})
		}
	}
}

// addMessage adds a message, and the types that are declared within it.
func (s *Schema) addMessage(prefix string, message wireFields, proto3 bool, depth int) {
	if depth > maxDepth {
		return
	}
	t := &messageType{name: prefix + message.text(descriptorName)}
	for _, f := range message.messages(messageField) {
		ft := fieldType{
			name:     f.text(descriptorName),
			number:   f.integer(fieldNumber),
			kind:     fieldKind(f.integer(fieldKindOf)),
			typeName: f.text(fieldTypeName),
			repeated: f.integer(fieldLabel) == labelRepeated,
			inOneof:  len(f.all(fieldOneof)) > 0, // an optional field of proto3 is in a oneof of its own
		}
		ft.omitsZero = proto3 && !ft.repeated && !ft.inOneof && ft.kind != kindMessage
		t.fields = append(t.fields, ft)
	}
	define(s.messages, t.name, t)
	for _, nested := range message.messages(messageNested) {
		s.addMessage(t.name+".", nested, proto3, depth+1)
	}
	for _, enum := range message.messages(messageEnum) {
		s.addEnum(t.name+".", enum)
	}
}

func (s *Schema) addEnum(prefix string, enum wireFields) {
	t := &enumType{names: map[int32]string{}}
	for _, v := range slices.Backward(enum.messages(enumValue)) { // of several names for one number, the first counts
		if name := v.text(descriptorName); identifier.MatchString(name) {
			t.names[int32(v.integer(enumValueNumber))] = name
		}
	}
	define(s.enums, prefix+enum.text(descriptorName), t)
}

// define adds a definition. If the name already has a different one, as when a program links two releases of a
// library, then it is unknown which of them a message has, and the name gets nil.
func define[T any](definitions map[string]*T, name string, definition *T) {
	if old, exists := definitions[name]; exists && !reflect.DeepEqual(old, definition) {
		definition = nil
	}
	definitions[name] = definition
}
