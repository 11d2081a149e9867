//go:build raft_v3.6

package etcdraft

import (
	"slices"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"

	"schism/sim"
)

// The types with which the library is called, as they are up to release 3.6.
type (
	message   = pb.Message
	entry     = pb.Entry
	hardState = pb.HardState
	confState = pb.ConfState
	snapshot  = pb.Snapshot
)

func newEntry(r record) entry {
	return pb.Entry{Index: r.index, Term: r.term, Type: r.kind, Data: r.data}
}

func recordOf(e entry) record { return record{e.Index, e.Term, e.Type, e.Data} }

// changeOf returns the change of the membership in an entry, and its context.
func changeOf(r record) (pb.ConfChangeI, []byte) {
	if r.kind == pb.EntryConfChange {
		var c pb.ConfChange
		must(c.Unmarshal(r.data))
		return c, c.Context
	}
	var c pb.ConfChangeV2
	must(c.Unmarshal(r.data))
	return c, c.Context
}

func newChange(context []byte, changes []Change) pb.ConfChangeI {
	c := pb.ConfChangeV2{Context: context}
	for _, one := range changes {
		c.Changes = append(c.Changes, pb.ConfChangeSingle{Type: one.Kind, NodeID: uint64(one.Node.Number())})
	}
	return c
}

func sizeOf(e entry) uint64 { return uint64(e.Size()) }

func newHardState(s state) hardState {
	return pb.HardState{Term: s.term, Vote: s.vote, Commit: s.commit}
}

func stateOf(h hardState) state { return state{h.Term, h.Vote, h.Commit} }

func newConfState(c *pb.ConfState) confState { return *c }

func newSnapshot(c checkpoint) snapshot {
	return pb.Snapshot{Data: c.data,
		Metadata: pb.SnapshotMetadata{Index: c.index, Term: c.term, ConfState: *c.members}}
}

func checkpointOf(s snapshot) checkpoint {
	return checkpoint{s.Metadata.Index, s.Metadata.Term, &s.Metadata.ConfState, s.Data}
}

func encodeMembers(c *pb.ConfState) ([]byte, error) { return c.Marshal() }

func decodeMembers(data []byte) (*pb.ConfState, error) {
	c := &pb.ConfState{}
	return c, c.Unmarshal(data)
}

// NewLetter returns the message m as servers send it.
func NewLetter(m message) *Letter { return (*Letter)(&m) }

func (l *Letter) message() pb.Message  { return pb.Message(*l) }
func (l *Letter) kind() pb.MessageType { return l.Type }
func (l *Letter) to() uint64           { return l.To }
func (l *Letter) term() uint64         { return l.Term }

// timeoutNow returns the message with which a leader makes another server campaign.
func timeoutNow(from, to sim.NodeID, term uint64) *Letter {
	return NewLetter(pb.Message{Type: pb.MsgTimeoutNow, From: uint64(from.Number()), To: uint64(to.Number()),
		Term: term})
}

// save returns the parts of a message for the disk.
func (l *Letter) save() (entries []entry, h hardState, p snapshot, replies []message) {
	m := l.message()
	if m.Snapshot != nil {
		p = *m.Snapshot
	}
	return m.Entries, pb.HardState{Term: m.Term, Vote: m.Vote, Commit: m.Commit}, p, m.Responses
}

// apply returns the parts of a message for the store.
func (l *Letter) apply() (entries []entry, replies []message) {
	return l.message().Entries, l.message().Responses
}

// Open returns the message for RawNode.Step. The library changes the entries of requests, so it gets a copy of them.
func (l *Letter) Open() message {
	m := l.message()
	if l.kind() == pb.MsgProp || l.kind() == pb.MsgReadIndex {
		m.Entries = slices.Clone(m.Entries)
	}
	return m
}

// Fold implements [sim.Message].
func (l *Letter) Fold(d sim.Digest) sim.Digest {
	m := l.message()
	d = d.Mix(uint64(l.kind())).Mix(m.From).Mix(l.to()).Mix(m.Term).Mix(m.Index).Mix(m.LogTerm)
	d = d.Mix(m.Commit).Mix(m.Vote).Mix(m.RejectHint).Mix(sim.Bit(m.Reject))
	d = d.MixBytes(m.Context).Mix(uint64(len(m.Entries)))
	for _, e := range m.Entries {
		d = recordOf(e).fold(d)
	}
	if m.Snapshot != nil {
		d = checkpointOf(*m.Snapshot).fold(d)
	}
	return d
}

// context returns the context of the read that a MsgReadIndexResp is about.
func (l *Letter) context() []byte { return l.message().Entries[0].Data }

// heartbeatContext returns the bytes by which a leader matches the response to a heartbeat with its reads.
func (l *Letter) heartbeatContext() []byte { return l.Context }

// describe returns the description that the library gives of the message.
func (l *Letter) describe() string { return raft.DescribeMessage(l.message(), describeData) }
