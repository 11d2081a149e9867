package node

import (
	"slices"

	"schism/scenarios/internal/observe/raftrules"
	"schism/scenarios/programs/internal/guest/wire"
	"schism/scenarios/programs/internal/raftwire"
)

// newRaftConn returns the reader of a connection or datagram, or nil if the rules of Raft do not apply to it.
func (r *Run) newRaftConn(route wire.Route) *raftwire.Conn {
	from, to := nodeOf(route.From), nodeOf(route.To)
	if r.Raft == nil || from == to || !slices.Contains(r.Servers, from) || !slices.Contains(r.Servers, to) {
		return nil
	}
	return r.Raft.NewConn(from, to, int(route.To.Port()))
}

// sendRaft records the messages of Raft that a write completes, and returns them. c may be nil.
func (b *base) sendRaft(c *raftwire.Conn, data []byte) []*raftrules.Message {
	if c == nil {
		return nil
	}
	return c.Write(b.id, b.schema, data, b.moment())
}

// receiveRaft records the arrival of the messages in s. Any part of a write counts for all of it, since the rest may be
// another message, or only the end of a line.
func (b *base) receiveRaft(s *segment) {
	for _, m := range s.raft {
		b.run.Raft.Transcript().Arrive(m)
	}
}

// noteWipe turns the rules off once a server loses its disk without a fault, which the harness would have seen.
func (r *Run) noteWipe() {
	if r.Raft != nil {
		r.Raft.Transcript().Lose(raftrules.FaultModel, "a client or the operator has replaced a server")
	}
}

func (b *base) moment() raftrules.Moment {
	v := b.host.View()
	return raftrules.Moment{Seq: v.Seq(), At: v.Now()}
}

// Raft returns the reader of the run's messages, or nil if no server has started.
func (s *Survey) Raft() *raftwire.Reader {
	if s.run == nil {
		return nil
	}
	return s.run.Raft
}

// lookForRaft reads the messages of a run that does not check the rules, so that a trial can suggest them.
func (r *Run) lookForRaft() {
	if r.Raft != nil {
		return
	}
	names, _ := raftwire.ParseNames(nil)
	r.Raft = raftwire.NewReader(names, raftrules.NewTranscript(len(r.Servers)))
	for _, c := range r.channels { // order: the channels are independent
		c.raft = r.newRaftConn(c.route)
	}
}
