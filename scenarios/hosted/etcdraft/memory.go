package etcdraft

import (
	"schism/raft/kvapi"
	"schism/raft/mvcc"
	"schism/sim"
)

// memory is shared by the stores and clients of a run, and used again by the next run of the same worker.
type memory struct {
	store     mvcc.Memory
	requests  sim.Slab[kvapi.Request]
	responses sim.Slab[kvapi.Response]
	witness   witness
	// commands has the entries that were decoded last, each at its index modulo the length.
	commands [64]command
}

// command is the data of an entry with the write that it encodes.
type command struct {
	data   []byte
	client sim.NodeID
	seq    kvapi.Seq
	op     kvapi.Op
}

// reset takes everything back. No machine of the run before may be used afterwards.
func (m *memory) reset() {
	m.store.Reset()
	m.requests.Reset()
	m.responses.Reset()
	m.witness = witness{events: m.witness.events[:0]}
}

// decode returns the write in data, the entry at index. It is valid until the next call.
func (m *memory) decode(index uint64, data []byte) *command {
	c := &m.commands[index%uint64(len(m.commands))]
	if string(c.data) != string(data) {
		client, seq, op, err := decodeCommand(data)
		must(err)
		*c = command{data, client, seq, op}
	}
	return c
}
