package etcdraft

import (
	"encoding/binary"
	"fmt"
	"slices"

	"schism/sim"
)

// Read is the number of a read that a server has asked the library to confirm.
type Read uint64

// read is a read that the store waits for. index is 0 until the library has confirmed it.
type read struct {
	id    Read
	since uint64 // in ticks
	index uint64
}

// forgetRead is the number of ticks after which a server forgets a read that is not confirmed.
const forgetRead = 270

// Read asks the library up to which entry a read must see. Store.Confirmed follows, unless there is no leader for long.
func (s *Server) Read() Read {
	s.lastRead++
	s.waiting = true
	s.reads = append(s.reads, read{id: s.lastRead, since: s.clock.ticks})
	s.node.ReadIndex(s.lastRead.context())
	return s.lastRead
}

// context returns the number as the library carries it.
func (r Read) context() []byte { return binary.LittleEndian.AppendUint64(nil, uint64(r)) }

// describeRead returns the text for the context of a read or a heartbeat: "read 7". Of a long number it shows the end.
func describeRead(context []byte) string {
	if len(context) != 8 {
		return fmt.Sprintf("read %x", context)
	}
	number := fmt.Sprint(binary.LittleEndian.Uint64(context))
	if len(number) > 6 {
		number = "…" + number[len(number)-4:]
	}
	return "read " + number
}

// retryReads repeats the requests for reads that are not confirmed, under the same numbers, as the server of etcd does.
func (s *Server) retryReads() {
	for len(s.reads) > 0 && s.clock.ticks-s.reads[0].since > forgetRead {
		s.reads = s.reads[1:]
	}
	for _, r := range s.reads {
		if s.waiting = true; r.index == 0 {
			s.node.ReadIndex(r.id.context())
		}
	}
}

// noteQuorum notes in the trace that the library has confirmed a read that was requested here or on a follower. A
// request that is repeated can be confirmed twice.
func (s *Server) noteQuorum(context []byte, out *sim.Effects) {
	id := Read(binary.LittleEndian.Uint64(context))
	again := slices.Contains(s.quorums, id)
	if len(s.quorums) == recentReads {
		s.quorums = slices.Delete(s.quorums, 0, 1)
	}
	s.quorums = append(s.quorums, id)
	if !out.Tracing() {
		return
	}
	decision := "confirm it"
	if again {
		decision += " a second time"
	}
	out.Decide("the library releases "+describeRead(context), decision)
}

// recentReads is the number of confirmed reads that a leader remembers.
const recentReads = 64

// confirm notes that a read must see the entries up to index.
func (s *Server) confirm(context []byte, index uint64, out *sim.Effects) {
	id := Read(binary.LittleEndian.Uint64(context))
	for i := range s.reads {
		if s.reads[i].id == id && s.reads[i].index == 0 {
			s.reads[i].index = index
			out.Mark("read-confirmed")
		}
	}
}

// serve answers the confirmed reads for which enough is applied.
func (s *Server) serve(out *sim.Effects) {
	kept := s.reads[:0]
	for _, r := range s.reads {
		if r.index > 0 && r.index <= s.applied {
			s.store.Confirmed(s, r.id, out)
		} else {
			kept = append(kept, r)
		}
	}
	s.reads = kept
}
