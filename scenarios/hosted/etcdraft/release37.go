//go:build !raft_v3.6

package etcdraft

import (
	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"

	"schism/sim"
)

// The types with which the library is called, as they are from release 3.7 on.
type (
	message   = *pb.Message
	entry     = *pb.Entry
	hardState = *pb.HardState
	confState = *pb.ConfState
	snapshot  = *pb.Snapshot
)

func newEntry(r record) entry {
	return &pb.Entry{Index: &r.index, Term: &r.term, Type: &r.kind, Data: r.data}
}

func recordOf(e entry) record { return record{e.GetIndex(), e.GetTerm(), e.GetType(), e.GetData()} }

// changeOf returns the change of the membership in an entry, and its context.
func changeOf(r record) (pb.ConfChangeI, []byte) {
	if r.kind == pb.EntryConfChange {
		c := &pb.ConfChange{}
		must(proto.Unmarshal(r.data, c))
		return c, c.GetContext()
	}
	c := &pb.ConfChangeV2{}
	must(proto.Unmarshal(r.data, c))
	return c, c.GetContext()
}

func newChange(context []byte, changes []Change) pb.ConfChangeI {
	c := &pb.ConfChangeV2{Context: context}
	for _, one := range changes {
		c.Changes = append(c.Changes, &pb.ConfChangeSingle{Type: &one.Kind, NodeId: new(uint64(one.Node.Number()))})
	}
	return c
}

func sizeOf(e entry) uint64 { return uint64(proto.Size(e)) }

func newHardState(s state) hardState {
	return &pb.HardState{Term: &s.term, Vote: &s.vote, Commit: &s.commit}
}

func stateOf(h hardState) state { return state{h.GetTerm(), h.GetVote(), h.GetCommit()} }

func newConfState(c *pb.ConfState) confState { return c }

func newSnapshot(c checkpoint) snapshot {
	return &pb.Snapshot{Data: c.data,
		Metadata: &pb.SnapshotMetadata{Index: &c.index, Term: &c.term, ConfState: c.members}}
}

func checkpointOf(s snapshot) checkpoint {
	m := s.GetMetadata()
	return checkpoint{m.GetIndex(), m.GetTerm(), m.GetConfState(), s.GetData()}
}

func encodeMembers(c *pb.ConfState) ([]byte, error) { return proto.Marshal(c) }

func decodeMembers(data []byte) (*pb.ConfState, error) {
	c := &pb.ConfState{}
	return c, proto.Unmarshal(data, c)
}

// NewLetter returns the message m as servers send it.
func NewLetter(m message) *Letter { return (*Letter)(m) }

func (l *Letter) message() *pb.Message { return (*pb.Message)(l) }
func (l *Letter) kind() pb.MessageType { return l.message().GetType() }
func (l *Letter) to() uint64           { return l.message().GetTo() }
func (l *Letter) term() uint64         { return l.message().GetTerm() }

// timeoutNow returns the message with which a leader makes another server campaign.
func timeoutNow(from, to sim.NodeID, term uint64) *Letter {
	return NewLetter(&pb.Message{Type: pb.MsgTimeoutNow.Enum(), From: new(uint64(from.Number())),
		To: new(uint64(to.Number())), Term: &term})
}

// save returns the parts of a message for the disk.
func (l *Letter) save() (entries []entry, h hardState, p snapshot, replies []message) {
	m := l.message()
	h = &pb.HardState{Term: m.Term, Vote: m.Vote, Commit: m.Commit}
	return m.GetEntries(), h, m.GetSnapshot(), m.GetResponses()
}

// apply returns the parts of a message for the store.
func (l *Letter) apply() (entries []entry, replies []message) {
	return l.message().GetEntries(), l.message().GetResponses()
}

// Open returns the message for RawNode.Step. The library changes requests that it forwards, so it gets a copy of them.
func (l *Letter) Open() message {
	m := l.message()
	if l.kind() != pb.MsgProp && l.kind() != pb.MsgReadIndex {
		return m
	}
	c := &pb.Message{Type: m.Type, To: m.To, From: m.From, Term: m.Term, Context: m.Context}
	for _, e := range m.GetEntries() {
		c.Entries = append(c.Entries, &pb.Entry{Type: e.Type, Data: e.Data})
	}
	return c
}

// Fold implements [sim.Message].
func (l *Letter) Fold(d sim.Digest) sim.Digest {
	m := l.message()
	d = d.Mix(uint64(l.kind())).Mix(m.GetFrom()).Mix(l.to()).Mix(m.GetTerm()).Mix(m.GetIndex()).Mix(m.GetLogTerm())
	d = d.Mix(m.GetCommit()).Mix(m.GetVote()).Mix(m.GetRejectHint()).Mix(sim.Bit(m.GetReject()))
	d = d.MixBytes(m.GetContext()).Mix(uint64(len(m.GetEntries())))
	for _, e := range m.GetEntries() {
		d = recordOf(e).fold(d)
	}
	if m.GetSnapshot() != nil {
		d = checkpointOf(m.GetSnapshot()).fold(d)
	}
	return d
}

// context returns the context of the read that a MsgReadIndexResp is about.
func (l *Letter) context() []byte { return l.message().GetEntries()[0].GetData() }

// heartbeatContext returns the bytes by which a leader matches the response to a heartbeat with its reads.
func (l *Letter) heartbeatContext() []byte { return l.Context }

// describe returns the description that the library gives of the message.
func (l *Letter) describe() string { return raft.DescribeMessage(l.message(), describeData) }
