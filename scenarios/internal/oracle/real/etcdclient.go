package main

import (
	"context"
	"fmt"
	"net"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"google.golang.org/grpc"

	"schism/raft/kvapi"
)

// etcdClient is an oracle.EtcdMember over gRPC. It does not use clientv3, which checks and repeats requests.
type etcdClient struct {
	// server is nil in the recorder.
	server   embeddedEtcd
	conn     *grpc.ClientConn
	patience time.Duration
	stream   *etcdStream
	// atClose are called by Close.
	atClose []func()
}

// embeddedEtcd is a server within this process.
type embeddedEtcd interface {
	memberID() uint64
	revision() int64
}

func (c *etcdClient) Close() {
	c.conn.Close()
	for _, f := range c.atClose {
		f()
	}
}

// etcdCodes has the errors of etcd that are answers.
var etcdCodes = map[error]kvapi.Code{
	rpctypes.ErrEmptyKey: kvapi.ErrEmptyKey, rpctypes.ErrKeyNotFound: kvapi.ErrKeyNotFound,
	rpctypes.ErrValueProvided: kvapi.ErrValueProvided, rpctypes.ErrLeaseProvided: kvapi.ErrLeaseProvided,
	rpctypes.ErrTooManyOps: kvapi.ErrTooManyOps, rpctypes.ErrDuplicateKey: kvapi.ErrDuplicateKey,
	rpctypes.ErrCompacted: kvapi.ErrCompacted, rpctypes.ErrFutureRev: kvapi.ErrFutureRev,
	rpctypes.ErrNoSpace: kvapi.ErrNoSpace, rpctypes.ErrLeaseNotFound: kvapi.ErrLeaseNotFound,
	rpctypes.ErrLeaseExist: kvapi.ErrLeaseExist, rpctypes.ErrLeaseTTLTooLarge: kvapi.ErrLeaseTTLTooLarge,
	rpctypes.ErrRequestTooLarge: kvapi.ErrRequestTooLarge, rpctypes.ErrTooManyLearners: kvapi.ErrTooManyLearners,
	rpctypes.ErrMemberExist: kvapi.ErrMemberExist, rpctypes.ErrPeerURLExist: kvapi.ErrMemberExist,
	rpctypes.ErrMemberNotFound: kvapi.ErrMemberNotFound, rpctypes.ErrMemberNotLearner: kvapi.ErrMemberNotLearner,
	rpctypes.ErrMemberLearnerNotReady: kvapi.ErrLearnerNotReady, rpctypes.ErrUnhealthy: kvapi.ErrUnhealthy,
	rpctypes.ErrBadLeaderTransferee: kvapi.ErrBadLeaderTransferee,
}

func (c *etcdClient) Call(op *kvapi.Op) (out kvapi.Output, err error) {
	ctx, cancel := context.WithTimeout(context.Background(), c.patience)
	defer cancel()
	return outputOf(c.call(ctx, op))
}

// outputOf returns the answer in a response or in an error, or that error if it is no answer.
func outputOf(r response, err error) (kvapi.Output, error) {
	var out kvapi.Output
	if code, known := etcdCodes[rpctypes.Error(err)]; known {
		out.Code = code
		return out, nil
	}
	if err == nil {
		out.Revision, out.Result = kvapi.Revision(r.GetHeader().GetRevision()), resultOf(r)
	}
	return out, err
}

// call makes the request of an operation.
func (c *etcdClient) call(ctx context.Context, op *kvapi.Op) (response, error) {
	kv, leases, id := pb.NewKVClient(c.conn), pb.NewLeaseClient(c.conn), int64(op.Lease)
	switch op.Kind {
	case kvapi.Range:
		return kv.Range(ctx, rangeRequest(op))
	case kvapi.Put:
		return kv.Put(ctx, putRequest(op))
	case kvapi.DeleteRange:
		return kv.DeleteRange(ctx, deleteRequest(op))
	case kvapi.Txn:
		return kv.Txn(ctx, txnRequest(op))
	case kvapi.Compact:
		return kv.Compact(ctx, &pb.CompactionRequest{Revision: int64(op.Revision), Physical: true})
	case kvapi.HashKV:
		return pb.NewMaintenanceClient(c.conn).HashKV(ctx, &pb.HashKVRequest{Revision: int64(op.Revision)})
	case kvapi.Disarm:
		return pb.NewMaintenanceClient(c.conn).Alarm(ctx, &pb.AlarmRequest{Action: pb.AlarmRequest_DEACTIVATE,
			Alarm: pb.AlarmType_NOSPACE, MemberID: c.server.memberID()})
	case kvapi.LeaseGrant:
		return leases.LeaseGrant(ctx, &pb.LeaseGrantRequest{ID: id, TTL: int64(op.TTL)})
	case kvapi.LeaseRevoke:
		return leases.LeaseRevoke(ctx, &pb.LeaseRevokeRequest{ID: id})
	case kvapi.LeaseTimeToLive:
		return leases.LeaseTimeToLive(ctx, &pb.LeaseTimeToLiveRequest{ID: id, Keys: op.Flags&kvapi.FlagKeys != 0})
	case kvapi.Leases:
		return leases.LeaseLeases(ctx, &pb.LeaseLeasesRequest{})
	case kvapi.LeaseKeepAlive:
		return keepAlive(ctx, leases, id)
	case kvapi.MemberAdd:
		return c.addMember(ctx, op)
	}
	return nil, fmt.Errorf("%v is not compared", op.Kind)
}

// keepAlive keeps a lease alive once. As in clientv3, no time to live means that the lease is not found.
func keepAlive(ctx context.Context, leases pb.LeaseClient, id int64) (response, error) {
	stream, err := leases.LeaseKeepAlive(ctx)
	if err != nil {
		return nil, err
	}
	if err := stream.Send(&pb.LeaseKeepAliveRequest{ID: id}); err != nil {
		return nil, err
	}
	r, err := stream.Recv()
	if err == nil && r.TTL <= 0 {
		err = rpctypes.ErrGRPCLeaseNotFound
	}
	return r, err
}

// addMember adds a member that never answers: its address is a port that this client holds until Close.
func (c *etcdClient) addMember(ctx context.Context, op *kvapi.Op) (response, error) {
	port, err := net.Listen("tcp", loopback(0))
	if err != nil {
		return nil, err
	}
	c.atClose = append(c.atClose, func() { port.Close() })
	return pb.NewClusterClient(c.conn).MemberAdd(ctx, &pb.MemberAddRequest{
		PeerURLs: []string{"http://" + port.Addr().String()}, IsLearner: op.Flags&kvapi.FlagLearner != 0})
}
