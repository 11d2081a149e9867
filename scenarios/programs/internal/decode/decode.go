// Package decode turns the bytes that programs send into messages with values, for reports and checks. It recognizes
// HTTP/1, HTTP/2 with gRPC, the Redis protocol, and sequences of gob, msgpack, JSON or protobuf values, with the
// framing of net/rpc, JSON-RPC or hashicorp/raft, or after a length.
//
// It never fails, and bounds its work and memory: bytes that it cannot decode yield no message. Only protobuf needs a
// schema for the names of its fields; see [FindSchema].
package decode

import (
	"errors"
	"slices"

	"schism/scenarios/internal/observe/programio"
)

// Message is a decoded message.
type Message = programio.Message

// Side is an end of a connection.
type Side int

// The sides. The sender of a datagram is its Dialer.
const (
	Dialer Side = iota
	Listener
)

func (s Side) other() Side { return 1 - s }

// A Format decodes both directions of one connection, and holds its state.
type Format interface {
	// Next decodes the beginning of the bytes that a side has sent. It returns the number of bytes that it has used,
	// which is positive unless there is an error, and the messages that they complete. If it needs more bytes, it
	// returns [ErrShort] and keeps its state.
	Next(from Side, data []byte) (size int, messages []*Message, err error)
}

// ErrShort is the error for bytes that end within a message. Other errors mean that they are of another format.
var (
	ErrShort  = errors.New("incomplete message")
	errFormat = errors.New("another format")
)

// The bounds of decoding.
const (
	// maxWork is the number of bytes that are examined for one message, in all attempts to complete it. maxGuess is
	// the size of a message from which an unknown format is no longer guessed.
	maxWork, maxGuess = 8 << 20, 64 << 10
	// maxStarts is the number of earlier writes with which a message of an unknown format may begin.
	maxStarts = 2
	// maxDepth bounds the nesting of values and of protocols, and maxValues the values in one message.
	maxDepth, maxValues = 16, 1 << 16
	// maxOpen is the number of requests, streams or types that a connection remembers.
	maxOpen = 1024
	// maxPrefix is the number of undecoded bytes that cannot hide a request: the byte that selects a protocol on a
	// multiplexed port.
	maxPrefix = 1
)

// Conn decodes one connection or datagram.
//
// It recognizes a format by the first write, or consecutive writes, that the format decodes without a rest. After
// bytes of another format it begins anew. So it follows a change of protocols, as after the first byte on a multiplexed
// port, or after the HTTP request CONNECT with which net/rpc begins.
//
// Some protocols connect a reply with its request only by their order. Once a message may have been missed, that order
// is unknown, so all later replies of such protocols are without a request.
type Conn struct {
	// names holds the names and addresses of each side.
	names [2][]string
	// schemas holds the protobuf types of each side.
	schemas [2]SchemaFunc
	formats func() []Format
	format  Format
	sides   [2]side
	// skipped counts the bytes that are in no message. forgotRequests is set once a format has ended while replies
	// were outstanding.
	skipped        int
	forgotRequests bool
	// hasLargeMessage is set once a message has exceeded maxWork.
	hasLargeMessage bool
	// isExact is set by [NewExactConn].
	isExact bool
}

// side holds the incomplete message of one direction.
type side struct {
	pending []byte
	// work counts the bytes that were examined for it.
	work int
	// starts holds the offsets of the writes with which it may begin, while the format is unknown.
	starts []int
}

// NewConn returns the decoder of a connection. names lists the host names and addresses of each side: a field that only
// names its sender is not shown. own returns a new decoder of the user, which comes before all others, or nil.
func NewConn(names [2][]string, own func() Format) *Conn {
	c := &Conn{names: names}
	c.formats = func() (all []Format) {
		if f := own(); f != nil {
			all = append(all, f)
		}
		return slices.Concat(all, []Format{&http2{conn: c}, &http1{conn: c}, &redis{conn: c}}, c.valueFormats())
	}
	return c
}

// SetSchema sets the protobuf types of the messages that a side sends. The sides may differ, as during an upgrade.
func (c *Conn) SetSchema(from Side, schema SchemaFunc) { c.schemas[from] = schema }

// body returns the decoder for the bodies of HTTP messages on c.
func (c *Conn) body() *Conn { return &Conn{names: c.names, formats: c.valueFormats} }

// Write takes the bytes of a side's next write, and returns the messages that they complete.
func (c *Conn) Write(from Side, data []byte) []*Message {
	s := &c.sides[from]
	s.pending = append(s.pending, data...)
	s.work += len(s.pending)
	if s.work > maxWork {
		c.hasLargeMessage = true
		c.abandonFormat()
		c.discard(from)
		return nil
	}
	if c.format == nil {
		return c.guess(from, len(s.pending)-len(data))
	}
	s.starts = nil
	messages, rest, err := drain(c.format, from, s.pending)
	if err == nil || err == ErrShort {
		if len(rest) < len(s.pending) {
			*s = side{pending: slices.Clone(rest)}
		}
		return messages
	}
	c.abandonFormat()
	if messages != nil {
		c.skipped += len(rest)
		*s = side{}
		return messages
	}
	// Another format may begin with this write.
	c.skipped += len(s.pending) - len(data)
	*s = side{pending: slices.Clone(data)}
	return c.guess(from, 0)
}

// abandonFormat ends the current format, if there is one.
func (c *Conn) abandonFormat() {
	if f, ok := c.format.(ordered); ok && f.expectsReplies() {
		c.forgotRequests = true
	}
	c.format = nil
}

// discard gives up the pending bytes of a side.
func (c *Conn) discard(from Side) {
	c.skipped += len(c.sides[from].pending)
	c.sides[from] = side{}
}

// guess selects the first format that decodes the pending bytes of a side without a rest, and returns its messages.
// They may begin with any of a few writes, the last of which is at the offset start.
func (c *Conn) guess(from Side, start int) []*Message {
	s := &c.sides[from]
	var open []int
	for _, start := range append(s.starts, start) {
		formats := c.formats()
		if len(open) > 0 && start > 1 {
			// Within an incomplete message, some bytes often pass for a length and a value by chance.
			formats = formats[:len(formats)-1]
		}
		for _, f := range formats {
			c.guardPairing(f, start)
			messages, _, err := drain(f, from, s.pending[start:])
			if err == nil && start < len(s.pending) {
				c.format = f
				c.skipped += start
				*s = side{}
				c.dropStale(from.other())
				return messages
			}
			if err == ErrShort && !slices.Contains(open, start) && len(open) < maxStarts {
				open = append(open, start)
			}
		}
	}
	s.starts = open
	if open == nil || len(s.pending) > maxGuess && !c.isExact {
		c.discard(from)
	}
	return nil
}

// guardPairing keeps f from pairing replies if a message may have been missed. skips is the number of further bytes
// that f skips.
func (c *Conn) guardPairing(f Format, skips int) {
	if f, ok := f.(ordered); ok && (c.forgotRequests || c.skipped+skips > maxPrefix) {
		f.stopPairing()
	}
}

// dropStale discards the pending bytes of a side, unless they begin a message of the format that was just selected.
// Otherwise they would make the next write of that side undecodable.
func (c *Conn) dropStale(from Side) {
	pending := c.sides[from].pending
	if len(pending) == 0 {
		return
	}
	if _, _, err := c.format.Next(from, pending); err != ErrShort {
		c.discard(from)
		c.guardPairing(c.format, 0)
	}
}

// drain decodes data until its end or an error.
func drain(f Format, from Side, data []byte) (messages []*Message, rest []byte, err error) {
	for len(data) > 0 {
		size, more, err := f.Next(from, data)
		if err != nil {
			return messages, data, err
		}
		messages = append(messages, more...)
		data = data[size:]
	}
	return messages, nil, nil
}
