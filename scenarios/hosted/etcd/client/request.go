package main

import (
	"context"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"hosted/etcd/internal/operation"

	"schism/raft/kvapi"
)

// send performs an operation at the member m.
func send(ctx context.Context, m *clientv3.Client, op operation.Op) (operation.Output, error) {
	// clientv3's own methods for maintenance would dial again, and its Grant cannot name the lease.
	maintenance, leases := pb.NewMaintenanceClient(m.ActiveConnection()), clientv3.RetryLeaseClient(m)
	switch op.Task {
	case operation.Defragment:
		_, err := maintenance.Defragment(ctx, new(pb.DefragmentRequest))
		return operation.Output{}, err
	case operation.Snapshot:
		return operation.Output{}, downloadSnapshot(ctx, m)
	}
	switch in := &op.KV; in.Kind {
	case kvapi.MoveLeader:
		return operation.Output{}, moveLeader(ctx, m, in.Node.String())
	case kvapi.Compact:
		return compact(ctx, m, int64(in.Revision))
	case kvapi.HashKV:
		return output(maintenance.HashKV(ctx, &pb.HashKVRequest{Revision: int64(in.Revision)}))
	case kvapi.LeaseGrant:
		return output(leases.LeaseGrant(ctx, &pb.LeaseGrantRequest{ID: int64(in.Lease), TTL: int64(in.TTL)}))
	case kvapi.LeaseRevoke:
		return output(leases.LeaseRevoke(ctx, &pb.LeaseRevokeRequest{ID: int64(in.Lease)}))
	case kvapi.LeaseKeepAlive:
		r, err := m.KeepAliveOnce(ctx, clientv3.LeaseID(in.Lease))
		if err != nil {
			return operation.Output{}, err
		}
		return output(&pb.LeaseKeepAliveResponse{Header: r.ResponseHeader, ID: int64(r.ID), TTL: r.TTL}, nil)
	}
	r, err := m.Do(ctx, keyOp(op.KV))
	return output(oneOf((*pb.RangeResponse)(r.Get()), (*pb.PutResponse)(r.Put()), (*pb.DeleteRangeResponse)(r.Del()),
		(*pb.TxnResponse)(r.Txn())), err)
}

// keyOp converts a Range, Put, DeleteRange or Txn.
func keyOp(op kvapi.Op) clientv3.Op {
	switch op.Kind {
	case kvapi.Range:
		return clientv3.OpGet(op.Span.Key, options(&op)...)
	case kvapi.Put:
		return clientv3.OpPut(op.Span.Key, op.Value, options(&op)...)
	case kvapi.DeleteRange:
		return clientv3.OpDelete(op.Span.Key, options(&op)...)
	}
	return clientv3.OpTxn(each(op.If, condition), each(op.Then, keyOp), each(op.Else, keyOp))
}

var flagOptions = map[kvapi.Flags]clientv3.OpOption{
	kvapi.FlagSerializable: clientv3.WithSerializable(),
	kvapi.FlagKeysOnly:     clientv3.WithKeysOnly(),
	kvapi.FlagCountOnly:    clientv3.WithCountOnly(),
	kvapi.FlagPrevKV:       clientv3.WithPrevKV(),
	kvapi.FlagIgnoreValue:  clientv3.WithIgnoreValue(),
	kvapi.FlagIgnoreLease:  clientv3.WithIgnoreLease(),
	kvapi.FlagNoPut:        clientv3.WithFilterPut(),
	kvapi.FlagNoDelete:     clientv3.WithFilterDelete(),
	kvapi.FlagProgress:     clientv3.WithProgressNotify(),
	kvapi.FlagFragment:     clientv3.WithFragment(),
}

// options returns the options of op. Those with the value 0 have no effect.
func options(op *kvapi.Op) []clientv3.OpOption {
	all := []clientv3.OpOption{
		clientv3.WithRev(int64(op.Revision)), clientv3.WithLimit(op.Limit),
		clientv3.WithLease(clientv3.LeaseID(op.Lease)),
		clientv3.WithMinModRev(int64(op.Bounds.MinMod)), clientv3.WithMinCreateRev(int64(op.Bounds.MinCreate)),
		clientv3.WithMaxModRev(int64(op.Bounds.MaxMod)), clientv3.WithMaxCreateRev(int64(op.Bounds.MaxCreate)),
	}
	if !op.Span.Single() {
		all = append(all, clientv3.WithRange(op.Span.End))
	}
	if op.Kind == kvapi.Range {
		all = append(all, clientv3.WithSort(clientv3.SortTarget(op.By), clientv3.SortOrder(op.Order)))
	}
	for flag, option := range flagOptions {
		if op.Flags&flag != 0 {
			all = append(all, option)
		}
	}
	return all
}

var compareTargets = [...]func(key string) clientv3.Cmp{
	kvapi.CompareVersion: clientv3.Version, kvapi.CompareCreate: clientv3.CreateRevision,
	kvapi.CompareMod: clientv3.ModRevision, kvapi.CompareValue: clientv3.Value, kvapi.CompareLease: clientv3.LeaseValue,
}

func condition(c kvapi.Compare) clientv3.Cmp {
	var operand any = c.Number
	if c.Target == kvapi.CompareValue {
		operand = c.Value
	}
	return clientv3.Compare(compareTargets[c.Target](c.Span.Key).WithRange(c.Span.End), c.Result.String(), operand)
}

func each[A, B any](list []A, convert func(A) B) (converted []B) {
	for _, a := range list {
		converted = append(converted, convert(a))
	}
	return converted
}
