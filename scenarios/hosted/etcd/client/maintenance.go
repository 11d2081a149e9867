package main

import (
	"context"
	"io"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"hosted/etcd/internal/operation"

	"schism/raft/kvapi"
)

// compact compacts the history up to a revision, or up to the current one for 0.
func compact(ctx context.Context, m *clientv3.Client, revision int64) (operation.Output, error) {
	if revision == 0 {
		current, err := m.Get(ctx, "x", clientv3.WithCountOnly())
		if err != nil {
			return operation.Output{}, err
		}
		revision = current.Header.Revision
	}
	r, err := m.Compact(ctx, revision)
	out, err := output((*pb.CompactionResponse)(r), err)
	out.At = kvapi.Revision(revision)
	return out, err
}

func downloadSnapshot(ctx context.Context, m *clientv3.Client) error {
	r, err := m.SnapshotWithVersion(ctx)
	if err != nil {
		return err
	}
	defer r.Snapshot.Close()
	_, err = io.Copy(io.Discard, r.Snapshot)
	return err
}

func moveLeader(ctx context.Context, m *clientv3.Client, to string) error {
	member, err := findMember(ctx, m, to)
	if err == nil {
		_, err = m.MoveLeader(ctx, member.GetID())
	}
	return err
}
