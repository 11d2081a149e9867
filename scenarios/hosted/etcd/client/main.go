// Command client performs the operations of the scenarios with clientv3.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"log"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"
	"google.golang.org/grpc/connectivity"
	"hosted/etcd/internal/operation"

	"schism/raft/kvapi"
	"schism/scenarios/programs/simclient"
	"schism/sim"
)

// dialTimeout is the time after which an operation that has no connection moves on to the next member.
const dialTimeout = 300 * time.Millisecond

// dialOptions make the client notice within seconds that a member has lost power. By default it would wait 20 s for a
// handshake, and lose a write on an idle connection long after the last fault.
var dialOptions = []grpc.DialOption{
	grpc.WithConnectParams(grpc.ConnectParams{
		MinConnectTimeout: 2 * time.Second, Backoff: backoff.Config{BaseDelay: time.Second, MaxDelay: time.Second,
			Multiplier: 1},
	}),
	grpc.WithContextDialer(func(ctx context.Context, address string) (net.Conn, error) {
		probes := net.KeepAliveConfig{Enable: true, Idle: 3 * time.Second, Interval: 3 * time.Second}
		return (&net.Dialer{KeepAliveConfig: probes}).DialContext(ctx, "tcp", address)
	}),
}

var (
	started    = time.Now()
	movesUntil = flag.Duration("moves-until", 0, "skip leader transfers after this time")
)

// client has one connection for each member, so that the scenario decides which member gets an operation.
type client struct {
	mu      sync.Mutex
	members map[string]*clientv3.Client
	// seen is the highest revision in an answer.
	seen    kvapi.Revision
	watched []kvapi.WatchResponse
	// created is the highest revision at which a member has created or resumed a watch.
	created atomic.Int64
}

func main() {
	flag.Parse()
	c := &client{members: map[string]*clientv3.Client{}}
	simclient.Serve(c.do)
}

func (c *client) do(ctx context.Context, call simclient.Call) (out operation.Output, err error) {
	op, err := operation.Parse(call.Op)
	switch {
	case err != nil:
		log.Fatal(err)
	case op.On != 0 && op.On.String() != call.Server:
		return out, simclient.Redirect(op.On.String())
	case op.Task == operation.Replace:
		go c.replace(call.Server, call.Servers)
	case op.Task == operation.Watched:
		out.Watched = c.responses()
	case op.KV.Kind == kvapi.MoveLeader && time.Since(started) > *movesUntil:
		out.Skipped = true
	case op.KV.Kind == kvapi.Watch:
		if op.Oldest {
			op.KV.Revision = c.oldest(ctx, call.Server)
		}
		out.At = c.watch(call.Server, &op.KV)
	case op.KV.Kind == kvapi.ProgressRequest:
		go c.member(call.Server).RequestProgress(context.Background())
	default:
		return c.request(ctx, call.Server, op)
	}
	return out, nil
}

// request sends an operation to a member, and classifies its error.
func (c *client) request(ctx context.Context, name string, op operation.Op) (out operation.Output, err error) {
	m, err := c.connect(ctx, name)
	if err != nil {
		return out, err
	}
	out, err = send(clientv3.WithRequireLeader(ctx), m, op)
	if reason, ok := errors.AsType[rpctypes.EtcdError](rpctypes.Error(err)); ok && refusals[reason] {
		return out, fmt.Errorf("%w: %w", simclient.ErrRefused, reason)
	} else if code, ok := answers[reason]; ok {
		out.KV, err = &kvapi.Output{Result: kvapi.Result{Code: code}}, nil
	}
	if op.KV.Writes() && (err != nil || out.KV.Code == kvapi.ErrCompacted || out.KV.Code == kvapi.ErrFutureRev) {
		log.Print("unknown outcome or bad revision: ", op)
	}
	if out.KV != nil {
		out.KV.Server, _ = sim.ParseNodeID(name)
		c.mu.Lock()
		defer c.mu.Unlock()
		c.seen = max(c.seen, out.KV.Revision)
	}
	return out, err
}

// member returns the client for one member, which may not be connected.
func (c *client) member(name string) *clientv3.Client {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.members[name] == nil {
		m, err := clientv3.New(clientv3.Config{
			Endpoints: []string{name + ":2379"}, Logger: zap.NewNop(), MaxUnaryRetries: 1,
			DialOptions: append(slices.Clone(dialOptions), recordCreations(&c.created)),
		})
		if err != nil {
			log.Fatal(err)
		}
		c.members[name] = m
	}
	return c.members[name]
}

// connect waits for a connection. Without this, a write to a member that is down would have an unknown outcome.
func (c *client) connect(ctx context.Context, name string) (*clientv3.Client, error) {
	ctx, cancel := context.WithTimeout(ctx, dialTimeout)
	defer cancel()
	m := c.member(name)
	conn := m.ActiveConnection()
	for state := conn.GetState(); state != connectivity.Ready; state = conn.GetState() {
		conn.ResetConnectBackoff()
		if conn.Connect(); !conn.WaitForStateChange(ctx, state) {
			return nil, simclient.ErrUnreachable
		}
	}
	return m, nil
}
