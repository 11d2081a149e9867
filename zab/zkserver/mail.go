package zkserver

import (
	"schism/sim"
	"schism/zab/zkapi"
)

// Mail is the memory of the messages between clients and servers. The machines of one world may share one; a clone
// gets one of its own. The zero value is ready.
type Mail struct {
	requests sim.Slab[zkapi.Request]
	replies  sim.Slab[zkapi.Reply]
	pongs    sim.Slab[zkapi.PingReply]
	// private is set if one machine has made it for itself.
	private bool
}

// Reset takes all messages back. The machines that have used m, and their histories, must not be used afterwards.
func (m *Mail) Reset() {
	m.requests.Reset()
	m.replies.Reset()
	m.pongs.Reset()
}

// orNew returns m, or a private Mail if m is nil.
func (m *Mail) orNew() *Mail {
	if m == nil {
		return &Mail{private: true}
	}
	return m
}

// forClone returns the Mail of a clone that is made in the memory of a machine with m, which may be nil.
func (m *Mail) forClone() *Mail {
	if m == nil || !m.private {
		return &Mail{private: true}
	}
	return m
}
