package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"google.golang.org/grpc"
	"google.golang.org/grpc/connectivity"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/metadata"

	"schism/raft/kvapi"
	"schism/scenarios/internal/oracle/internal/script"
	"schism/sim"
)

// etcdCaller is the [client] of etcd. Each attempt has a new connection, so the backoff of gRPC delays no answer.
type etcdCaller struct {
	*etcdCluster
	id, server sim.NodeID
}

func (e *etcdCluster) newClient(id sim.NodeID) client {
	return &etcdCaller{etcdCluster: e, id: id, server: e.first(id)}
}

func (*etcdCaller) idle()  {}
func (*etcdCaller) close() {}

// call tries to get an answer until the patience ends. It sends a write only once.
func (c *etcdCaller) call(o order) (string, sim.NodeID, error) {
	op, err := kvapi.ParseOp(o.operation)
	if err != nil {
		return "", 0, err
	}
	ctx, cancel := context.WithTimeout(c.ctx, c.script.Patience())
	defer cancel()
	c.server = cmp.Or(o.server, c.server)
	repeats := !op.Writes() && op.Kind != kvapi.MoveLeader && !o.isPinned

	for {
		result, err := c.attempt(ctx, &op, repeats)
		if err == nil {
			return result, c.server, nil
		}
		if !o.isPinned {
			c.server = c.next(c.server)
		}
		if ctx.Err() != nil || !(repeats || errors.Is(err, errNoConnection)) {
			return "", 0, err
		}
		c.sleep(retryPause)
	}
}

var errNoConnection = errors.New("no connection")

// connect returns a connection on which the server has answered the handshake.
func (c *etcdCaller) connect(ctx context.Context, server sim.NodeID) (*etcdClient, error) {
	dial := func(ctx context.Context, _ string) (net.Conn, error) {
		return c.network.dial(ctx, link{c.id, server}, etcdPort)
	}
	conn, err := grpc.NewClient("passthrough:///"+server.String(), grpc.WithContextDialer(dial),
		grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		return nil, err
	}

	ctx, cancel := context.WithTimeout(ctx, c.script.Attempt())
	defer cancel()
	conn.Connect()
	for s := conn.GetState(); s != connectivity.Ready; s = conn.GetState() {
		if s == connectivity.TransientFailure || !conn.WaitForStateChange(ctx, s) {
			conn.Close()
			return nil, errNoConnection
		}
	}
	return &etcdClient{conn: conn}, nil
}

// attempt asks the present server. If the request can be repeated, it leaves time for other servers.
func (c *etcdCaller) attempt(ctx context.Context, op *kvapi.Op, repeats bool) (string, error) {
	if op.Kind == kvapi.Watch {
		return script.OK, c.watch(*op, c.server)
	}
	member, err := c.connect(ctx, c.server)
	if err != nil {
		return "", err
	}
	defer member.Close()
	if repeats {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, c.script.Attempt())
		defer cancel()
	}

	r, err := c.send(ctx, member, op)
	if rpctypes.Error(err) == rpctypes.ErrMemberNotEnoughStarted { // the model has no code for this answer
		return "ErrMemberNotEnoughStarted", nil
	}
	out, err := outputOf(r, err)
	if err != nil {
		return "", err
	}
	if list, ok := r.(interface{ GetMembers() []*pb.Member }); ok && out.Code == kvapi.OK {
		out.Members = c.noteMembers(list.GetMembers())
		if op.Kind == kvapi.MemberAdd {
			c.join(op.Node)
		}
	}
	return script.EtcdResult(op, &out), nil
}

// send adds the requests that name a server of the cluster to those of [etcdClient.call].
func (c *etcdCaller) send(ctx context.Context, member *etcdClient, op *kvapi.Op) (response, error) {
	const noMember = 1
	id := cmp.Or(c.members()[op.Node], noMember)
	members := pb.NewClusterClient(member.conn)
	switch op.Kind {
	case kvapi.MemberAdd:
		return members.MemberAdd(ctx, &pb.MemberAddRequest{
			PeerURLs: []string{peerURL(op.Node)}, IsLearner: op.Flags&kvapi.FlagLearner != 0})
	case kvapi.MemberRemove:
		return members.MemberRemove(ctx, &pb.MemberRemoveRequest{ID: id})
	case kvapi.MemberPromote:
		return members.MemberPromote(ctx, &pb.MemberPromoteRequest{ID: id})
	case kvapi.MemberList:
		return members.MemberList(ctx, &pb.MemberListRequest{Linearizable: op.Flags&kvapi.FlagSerializable == 0})
	case kvapi.MoveLeader:
		return pb.NewMaintenanceClient(member.conn).MoveLeader(ctx, &pb.MoveLeaderRequest{TargetID: id})
	}
	return member.call(ctx, op)
}

// watch begins a watch that requires a leader, and records its events until the take ends. If its stream breaks, it
// continues at the next server, after the last revision that it has seen.
func (c *etcdCaller) watch(op kvapi.Op, server sim.NodeID) error {
	member, err := c.connect(c.ctx, server)
	if err != nil {
		return err
	}
	stream, err := c.createWatch(member, &op)
	if err != nil {
		member.Close()
		return err
	}

	c.tasks.Go(func() {
		for m := range stream.received {
			for _, e := range watchResponseOf(m).Events {
				c.add(script.Event{Kind: script.Notified, Client: c.id.String(), Result: script.EtcdEvent(e)})
				op.Revision = e.KV.ModRevision + 1
			}
		}
		member.Close()
		for n := c.next(server); c.ctx.Err() == nil && c.watch(op, n) != nil; n = c.next(n) {
			c.sleep(retryPause)
		}
	})
	return nil
}

// createWatch returns a stream with the watch, and sets op.Revision to its first revision.
func (c *etcdCaller) createWatch(member *etcdClient, op *kvapi.Op) (*etcdStream, error) {
	ctx := metadata.AppendToOutgoingContext(c.ctx, rpctypes.MetadataRequireLeaderKey, rpctypes.MetadataHasLeader)
	stream, err := member.openStream(ctx)
	if err != nil {
		return nil, err
	}
	if err := stream.Send(watchRequest(op)); err != nil {
		return nil, err
	}

	created, err := stream.next(c.script.Attempt())
	if err != nil {
		return nil, err
	}
	if created.Canceled {
		return nil, fmt.Errorf("the watch is refused: %s", created.CancelReason)
	}
	op.Revision = cmp.Or(op.Revision, kvapi.Revision(created.Header.Revision+1))
	return stream, nil
}
