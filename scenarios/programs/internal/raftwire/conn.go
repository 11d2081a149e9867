package raftwire

import (
	"cmp"

	"schism/scenarios/internal/observe/programio"
	"schism/scenarios/internal/observe/raftrules"
	"schism/scenarios/programs/internal/decode"
	"schism/sim"
)

// Conn reads one connection or datagram between two servers. It shares nothing with the decoder of a traced run, so
// neither tracing nor a decoder of the user can change a verdict.
type Conn struct {
	reader *Reader
	// ends holds the dialer, and the server that listens on port.
	ends [2]sim.NodeID
	port int
	// decoder is nil after a gap, since it could take any later bytes for a message.
	decoder *decode.Conn
	// calls holds the requests that have no reply yet.
	calls map[*decode.Message]*Call
}

// NewConn returns the reader of a connection to a port.
func (r *Reader) NewConn(dialer, listener sim.NodeID, port int) *Conn {
	return &Conn{reader: r, ends: [2]sim.NodeID{dialer, listener}, port: port, decoder: decode.NewExactConn(),
		calls: map[*decode.Message]*Call{}}
}

// Write records the messages of Raft that a write of a server completes, and returns them. The caller records their
// arrival.
func (c *Conn) Write(from sim.NodeID, schema decode.SchemaFunc, data []byte, at raftrules.Moment) []*raftrules.Message {
	if c.decoder == nil {
		return nil
	}
	side := decode.Dialer
	if from == c.ends[decode.Listener] {
		side = decode.Listener
	}
	c.decoder.SetSchema(side, schema)
	messages := c.decoder.Write(side, data)
	if c.decoder.HasGap() {
		switch {
		case c.decoder.HasLargeMessage():
			c.reader.miss(tooLarge)
		case programio.IsTLS(data):
			c.reader.miss(encrypted)
		default:
			c.reader.Undecoded()
		}
		c.decoder = nil
		return nil
	}

	var sent []*raftrules.Message
	for _, m := range messages {
		if read := c.read(side, m, at); read != nil {
			sent = append(sent, read)
		}
	}
	return sent
}

// read records a message, and returns it if it is one of Raft.
func (c *Conn) read(from decode.Side, m *decode.Message, at raftrules.Moment) *raftrules.Message {
	if m.Method == "" {
		call := c.calls[m.Request]
		delete(c.calls, m.Request)
		return c.reader.Reply(call, decode.ValueOf(m), m.IsError, at)
	}
	call := c.reader.Request(Request{From: c.ends[from], To: c.ends[1-from], Method: cmp.Or(m.Target, m.Method),
		Port: c.port, Body: decode.ValueOf(m)}, at)
	c.calls[m] = call
	return call.Message
}
