package etcdraft

import (
	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
	"go.etcd.io/raft/v3/tracker"
)

// library has the methods of [raft.RawNode] that a [Server] calls. Tests put mistakes of applications in between.
type library interface {
	Tick()
	Step(m message) error
	HasReady() bool
	Ready() raft.Ready
	Advance(ready raft.Ready)
	Propose(data []byte) error
	ProposeConfChange(c pb.ConfChangeI) error
	ApplyConfChange(c pb.ConfChangeI) *pb.ConfState
	ReadIndex(context []byte)
	ReportSnapshot(id uint64, status raft.SnapshotStatus)
	ReportUnreachable(id uint64)
	TransferLeader(to uint64)
	WithProgress(visit func(id uint64, kind raft.ProgressType, p tracker.Progress))
}
