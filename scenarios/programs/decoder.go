package programs

import "schism/scenarios/programs/internal/decode"

// Decoder describes the messages of one connection, or of one datagram, for reports. It is needed only for a protocol
// that is not recognized, or to name the fields of protobuf messages. It is called only in runs that are explained or
// traced, and cannot change them.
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
