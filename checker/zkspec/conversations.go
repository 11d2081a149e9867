package zkspec

import (
	"slices"

	"schism/sim"
	"schism/zab/zkapi"
)

// The IDs of the violations that [Conversations] finds.
const (
	// ReplyOrder: the replies on a connection are not in the order of the requests, a reply shows an older tree than
	// the one before it or a write that was requested after it, or a request that makes no sense succeeds.
	ReplyOrder = "reply-order"
	// SessionRefused: a connection stays open although the password of its session is wrong, or the session is gone.
	SessionRefused = "session-refused"
)

// Conversations is an observer that checks the messages on each connection, those outside the history included: a
// client may have many requests open, and a history has one operation of a client at a time. The zero value is ready.
type Conversations struct {
	open      []conversation
	passwords map[zkapi.SessionID]zkapi.Password
}

// conversation is a connection at a server: its requests without a reply, and the zxid of its last reply.
type conversation struct {
	server   sim.NodeID
	channel  sim.ChanID
	requests []*zkapi.Request
	zxid     zkapi.Zxid
}

// Reset makes c ready for another run.
func (c *Conversations) Reset() {
	c.open = c.open[:0]
	clear(c.passwords)
}

// Observe implements [sim.Observer].
func (c *Conversations) Observe(v sim.View, st *sim.StepInfo) error {
	v.Subscribe(c, sim.TopicMessage)
	if st.Node.IsClient() {
		return nil
	}
	switch m := st.Event.Msg.(type) {
	case *zkapi.Request:
		x := c.on(st.Node, st.Event.Chan)
		x.requests = append(x.requests, m)
	case *zkapi.ConnectRequest:
		if right, known := c.passwords[m.Session]; known && m.Password != right && !closes(st, st.Event.Chan) {
			return sim.Violatef(SessionRefused, "%s goes on with a wrong password for session %v", st.Node, m.Session)
		}
	}
	for i := range st.Effects {
		var err error
		switch f := &st.Effects[i]; m := f.Msg.(type) {
		case *zkapi.Reply:
			err = c.on(st.Node, f.Chan).replied(m)
		case *zkapi.ConnectResponse:
			err = c.connected(st, f.Chan, m)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// on returns the conversation of a server over a channel. The newest ones are looked at first.
func (c *Conversations) on(server sim.NodeID, channel sim.ChanID) *conversation {
	for i := len(c.open) - 1; i >= 0; i-- {
		if x := &c.open[i]; x.channel == channel && x.server == server {
			return x
		}
	}
	c.open = append(c.open, conversation{server: server, channel: channel})
	return &c.open[len(c.open)-1]
}

// connected checks the answer m to the first message on a channel.
func (c *Conversations) connected(st *sim.StepInfo, channel sim.ChanID, m *zkapi.ConnectResponse) error {
	if m.Session == 0 {
		if !closes(st, channel) {
			return sim.Violatef(SessionRefused, "%s refuses a session, and keeps the connection", st.Node)
		}
		return nil
	}
	if c.passwords == nil {
		c.passwords = map[zkapi.SessionID]zkapi.Password{}
	}
	c.passwords[m.Session] = m.Password
	c.open = append(c.open, conversation{server: st.Node, channel: channel})
	return nil
}

// closes reports whether a step closes the channel.
func closes(st *sim.StepInfo, channel sim.ChanID) bool {
	return slices.ContainsFunc(st.Effects, func(f sim.Effect) bool {
		return f.Kind == sim.EffectCloseChan && f.Chan == channel
	})
}

// replied checks the reply m.
func (x *conversation) replied(m *zkapi.Reply) error {
	if len(x.requests) == 0 || x.requests[0].Xid != m.Xid {
		return sim.Violatef(ReplyOrder, "%s answers request %d out of turn", x.server, m.Xid)
	}
	op, before, done := &x.requests[0].Op, x.zxid, m.Out.Code == zkapi.OK
	x.requests, x.zxid = slices.Delete(x.requests, 0, 1), m.Out.Zxid
	switch {
	case done && (op.Check() != nil || op.Kind == zkapi.Check || op.Kind == zkapi.DeleteContainer):
		return sim.Violatef(ReplyOrder, "%s accepts a request that no client may make: %v", x.server, op)
	case x.zxid < before || x.zxid == before && done && op.Writes():
		return sim.Violatef(ReplyOrder, "%s answers %v at %v, and the request before at %v", x.server, op, x.zxid,
			before)
	}
	return nil
}
