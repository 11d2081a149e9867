package programs

import (
	"os"

	"schism/scenarios/programs/internal/decode"
)

// Decoder describes the messages of one connection, or of one datagram, for reports. It is needed only for a protocol
// that is not recognized, or for protobuf messages whose type is not found. It is called only in runs that are
// explained or traced, and cannot change them.
//
// The built-in decoders recognize HTTP/1, HTTP/2, gRPC, the Redis protocol, net/rpc, JSON-RPC and the transport of
// hashicorp/raft. They also decode JSON, gob, msgpack and protobuf, but neither TLS nor compressed data. Set
// Cluster.Decoder to add a decoder of your own.
//
// The built-in decoders take the names of protobuf fields from the descriptors in the sender's binary. A message of
// gRPC has the type that its method declares. Any other message is named only if it has at least four fields, and fits
// exactly one type. If a protocol answers in order, its replies are shown without their requests once some bytes could
// not be decoded. So are those of Redis after a command such as SUBSCRIBE.
//
// data begins with the next message that one side has sent: the side that opened the connection if fromDialer is set.
// If the message is incomplete, return the zero value; data has more bytes at the next call. After a negative Size or
// a panic, the built-in decoders get the bytes.
type Decoder func(data []byte, fromDialer bool) Decoded

// Decoded is the result of a [Decoder].
type Decoded struct {
	// Size is the number of bytes of the message.
	Size int
	// Method names the message, "Prepare", and Fields holds the values that matter: "Ballot=3 Slot=7". A message with
	// neither is not shown.
	Method, Fields string
	// Reply is set if the message answers the oldest one of the other side that has no reply yet.
	Reply bool
}

// ownFormat returns the function with which a run gets the decoders of Cluster.Decoder, which may be nil.
func ownFormat(forPort func(port int) Decoder) func(port int) decode.Format {
	if forPort == nil {
		return nil
	}
	return func(port int) decode.Format {
		d := forPort(port)
		if d == nil {
			return nil
		}
		return &decode.Own{Decode: func(data []byte, fromDialer bool) (string, string, int, bool) {
			m := d(data, fromDialer)
			return m.Method, m.Fields, m.Size, m.Reply
		}}
	}
}

// readSchema returns the protobuf types in the binary of c. If that cannot be read, it has none, and fields keep their
// numbers.
func (c *compiled) readSchema() *decode.Schema {
	binary, _ := os.ReadFile(c.binary.File)
	return decode.FindSchema(binary)
}
