package decode

import (
	"bytes"
	"compress/gzip"
	"encoding/binary"
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"
)

// encode returns a protocol buffer. Its arguments are pairs of a field number and an int, a float or a string.
func encode(pairs ...any) string {
	var b []byte
	for pair := range slices.Chunk(pairs, 2) {
		tag := uint64(pair[0].(int)) << 3
		switch v := pair[1].(type) {
		case int:
			b = binary.AppendUvarint(binary.AppendUvarint(b, tag), uint64(v))
		case float64:
			b = binary.LittleEndian.AppendUint64(binary.AppendUvarint(b, tag|1), math.Float64bits(v))
		case float32:
			b = binary.LittleEndian.AppendUint32(binary.AppendUvarint(b, tag|5), math.Float32bits(v))
		case string:
			b = append(binary.AppendUvarint(binary.AppendUvarint(b, tag|2), uint64(len(v))), v...)
		}
	}
	return string(b)
}

// declare returns a DescriptorProto, as a field of a file. Each field has the form "repeated .raft.Entry entries", and
// they have the numbers from 1.
func declare(name string, fields ...string) string {
	kinds := map[string]int{"double": 1, "float": 2, "uint64": 4, "int32": 5, "bool": 8, "string": 9, "bytes": 12,
		"sint64": 18, ".raft.Kind": 14}
	message := encode(1, name)
	for i, text := range fields {
		words := strings.Fields(text)
		typeName := words[len(words)-2]
		label := 1
		if words[0] == "repeated" {
			label = 3
		}
		f := encode(1, words[len(words)-1], 3, i+1, 4, label)
		if kind, known := kinds[typeName]; known {
			f += encode(5, kind)
		} else {
			f += encode(5, 11)
		}
		if typeName[0] == '.' {
			f += encode(6, typeName)
		}
		if words[0] == "oneof" {
			f += encode(9, 0)
		}
		message += encode(2, f)
	}
	return encode(4, message)
}

// raftFile is the descriptor of a file without its syntax, which makes it one of proto2. proto3 may follow it.
var (
	raftFile = encode(1, "raft/raft.proto", 2, "raft") +
		declare("Ballot", "uint64 term", "uint64 index", "bool success") +
		declare("Entry", "uint64 term", ".raft.Kind kind", "bytes data") +
		declare("Append", "uint64 term", "repeated .raft.Entry entries", "double load", "repeated uint64 voters") +
		declare("Command", "string key", "string value", "sint64 delta", "float weight", "int32 code") +
		declare("Result", "oneof .raft.Ballot ballot", "oneof uint64 index") +
		declare("Progress", "uint64 a", "uint64 b", "uint64 c", "uint64 d") +
		declare("Statistics", "uint64 e", "uint64 f", "uint64 g", "uint64 h") +
		encode(5, encode(1, "Kind", 2, encode(1, "PUT", 2, 0), 2, encode(1, "DELETE", 2, 1))) +
		encode(6, encode(1, "Raft",
			2, encode(1, "Vote", 2, ".raft.Ballot", 3, ".raft.Ballot"),
			2, encode(1, "Append", 2, ".raft.Append", 3, ".raft.Append"),
			2, encode(1, "Query", 2, ".raft.Result", 3, ".raft.Ballot")))
	proto3 = encode(12, "proto3")

	storeCommand = encode(1, "x", 2, "1.2", 3, 5, 4, float32(0.1), 5, -7)
	appendCall   = encode(1, 7, 2, encode(1, 7, 2, 1), 2, encode(1, 7, 3, "1.2"), 3, 1.5, 4, "\x08\x01\x10\x02")
)

const (
	commandText = `key="x" value="1.2" delta=-3 weight=0.1 code=-7`
	appendText  = `term=7 load=1.5 entries=[{term=7 kind=DELETE} {term=7 kind=PUT data="1.2"}] voters=[8 1 …1 more… 2]`
)

func gzipped(text string) string {
	var b bytes.Buffer
	z := gzip.NewWriter(&b)
	_, _ = z.Write([]byte(text))
	_ = z.Close()
	return b.String()
}

// decodeWith returns the texts of the messages between two programs with the given binary.
func decodeWith(binary string, writes []write) []string {
	c := newConn(nil)
	schema := FindSchema([]byte(binary))
	c.SetSchema(Dialer, func() *Schema { return schema })
	c.SetSchema(Listener, func() *Schema { return schema })
	return decodeAll(c, writes, 1<<20)
}

// framed returns a message after its length.
func framed(message string) string {
	return string(binary.BigEndian.AppendUint32(nil, uint32(len(message)))) + message
}

// echo returns a call of gRPC whose server returns the request.
func echo(method, message string) []write {
	return posts(true, "/raft.Raft/"+method, "application/grpc", "\x00"+framed(message))
}

func TestMethodsOfGRPCGiveFieldsTheirNames(t *testing.T) {
	for _, tt := range []struct{ name, binary, method, message, want string }{
		{"a refusal", raftFile + proto3, "Vote", encode(1, 7, 2, 19), "term=7 index=19 success=false"},
		{"compressed", "\x1f\x8b\x08" + gzipped(raftFile+proto3) + "more", "Vote", encode(3, 1),
			"term=0 index=0 success=true"},
		{"an unset field of proto2", raftFile, "Vote", encode(1, 7), "term=7"},
		{"lists, enums and doubles", raftFile + proto3, "Append", appendCall, appendText},
		{"a message in bytes", raftFile + proto3, "Append", encode(2, encode(2, 5, 3, storeCommand)),
			"term=0 load=0 entries=[{kind=5 data={" + commandText + "}}]"},
		{"an empty choice", raftFile + proto3, "Query", encode(1, ""), "ballot={}"},
		{"a field of a later release", raftFile, "Vote", encode(1, 7, 9, "x"), `term=7 9="x"`},
		{"the same file twice", raftFile + gzipped(raftFile), "Vote", encode(1, 7), "term=7"},
		{"another encoding", raftFile, "Vote", encode(1, "x"), `1="x"`},
		{"an unknown method", raftFile, "Join", encode(1, 7), "1=7"},
		{"two definitions", raftFile + encode(1, "old.proto", 2, "raft") + declare("Ballot", "uint64 round"), "Vote",
			encode(1, 7), "1=7"},
		{"no descriptor", "", "Join", encode(1, 1.5, 2, float32(-2.25), 3, math.Float64frombits(42), 4, math.Pi),
			"1=1.5 2=-2.25 3=42 4=4614256656552045848"},
	} {
		if got := decodeWith(tt.binary, echo(tt.method, tt.message))[0]; got != tt.method+" "+tt.want {
			t.Errorf("%s: got %q, want %q", tt.name, got, tt.want)
		}
	}
}

func TestAReplyHasTheTypeOfTheResponse(t *testing.T) {
	got := decodeWith(raftFile+proto3, echo("Query", encode(2, 4)))
	if diff := cmp.Diff([]string{"Query index=4", "Query reply term=0 index=4 success=false"}, got); diff != "" {
		t.Error(diff)
	}
}

func TestOtherMessagesHaveNamesOnlyIfTheirTypeIsCertain(t *testing.T) {
	library := encode(1, "status.proto", 2, "google.rpc") + declare("Status", "bool a", "bytes b", "bool c", "bytes d")
	for message, want := range map[string]string{
		appendCall:                         appendText,
		storeCommand:                       commandText,
		encode(1, 7, 2, 8, 3, 9, 4, 10):    "1=7 2=8 3=9 4=10",  // two types fit
		encode(1, "x", 2, "1.2", 3, 5):     `1="x" 2="1.2" 3=5`, // one type fits, but that may be chance
		encode(1, 1, 2, "x", 3, 1, 4, "y"): `1=1 2="x" 3=1 4="y"`,
	} {
		got := decodeWith(library+raftFile+proto3, []write{{Dialer, framed(message)}})
		if diff := cmp.Diff([]string{want}, got); diff != "" {
			t.Error(diff)
		}
	}
}

func TestOnlyProtobufNeedsTheSchema(t *testing.T) {
	for _, e := range examples() {
		c := newConn(nil)
		needed := false
		c.SetSchema(Dialer, func() *Schema {
			needed = true
			return &Schema{}
		})
		decodeAll(c, e.writes, 1<<20)
		want := e.name == "protobuf after a length" || strings.HasPrefix(strings.ToLower(e.name), "grpc")
		if needed != want {
			t.Errorf("%s: the schema is read: %v", e.name, needed)
		}
	}
}

func TestDescriptorsAreFoundAmongOtherData(t *testing.T) {
	part := rapid.SampledFrom([]string{"\n", "\"", "*", "2", "b", "\x02", "\x06", "ab", ".proto", "\x1f\x8b\x08"})
	other := rapid.Map(rapid.SliceOf(part), func(parts []string) string { return strings.Join(parts, "") })
	rapid.Check(t, func(t *rapid.T) {
		file := raftFile + rapid.SampledFrom([]string{"", proto3}).Draw(t, "syntax")
		want := FindSchema([]byte(file))
		if rapid.Bool().Draw(t, "compressed") {
			file = gzipped(file)
		}
		got := FindSchema([]byte(other.Draw(t, "before") + file + other.Draw(t, "after")))
		all := cmp.AllowUnexported(Schema{}, messageType{}, fieldType{}, enumType{}, method{})
		if diff := cmp.Diff(want, got, all); diff != "" || len(got.messages) != 7 {
			t.Fatalf("%d messages\n%s", len(got.messages), diff)
		}
	})
}

func TestNumbersReadBack(t *testing.T) {
	schema := FindSchema([]byte(raftFile))
	rapid.Check(t, func(t *rapid.T) {
		delta := rapid.IntRange(-1e14, 1e14).Draw(t, "delta")
		weight := rapid.Float32().Draw(t, "weight")
		code := rapid.Int32().Draw(t, "code")
		data := encode(3, delta<<1^delta>>63, 4, weight, 5, int(code))
		got, _ := schema.decode(new(reader), schema.messages[".raft.Command"], []byte(data), 0)
		want := fmt.Sprintf("[{delta %d} {weight %v} {code %d}]", delta, floatNumber(float64(weight), 32), code)
		if fmt.Sprint(got) != want {
			t.Fatalf("got %v, want %s", got, want)
		}
	})
}

func FuzzNamedMessagesAreShortLines(f *testing.F) {
	f.Add(raftFile+proto3, appendCall)
	f.Add(gzipped(raftFile), storeCommand)
	f.Add(encode(1, "a.proto")+declare("Tree", "repeated .Tree children"), encode(1, encode(1, "")))
	f.Fuzz(func(t *testing.T, binary, message string) {
		schema := FindSchema([]byte(binary))
		schema.identify([]byte(message))
		for _, messageType := range schema.messages {
			fields, _ := schema.decode(new(reader), messageType, []byte(message), 0)
			text := newConn(nil).message(Dialer, "", fields).Fields
			if len([]rune(text)) > 2*maxFields || !isText(text) {
				t.Errorf("got %q", text)
			}
		}
	})
}
