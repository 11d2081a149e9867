package main

import (
	"context"
	"errors"
	"io"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"google.golang.org/grpc/metadata"

	"schism/raft/kvapi"
	"schism/scenarios/internal/oracle"
)

// etcdStream is a stream of watches.
type etcdStream struct {
	pb.Watch_WatchClient
	// received has the messages of the server, and is closed with the stream. early has those that were taken from it
	// while Send waited.
	received chan *pb.WatchResponse
	early    []*pb.WatchResponse
}

// openStream opens a stream that lasts as long as ctx and the connection.
func (c *etcdClient) openStream(ctx context.Context) (*etcdStream, error) {
	watches, err := pb.NewWatchClient(c.conn).Watch(ctx)
	if err != nil {
		return nil, err
	}
	s := &etcdStream{Watch_WatchClient: watches, received: make(chan *pb.WatchResponse, 1024)}
	go func() {
		defer close(s.received)
		for m, err := watches.Recv(); err == nil; m, err = watches.Recv() {
			s.received <- m
		}
	}()
	return s, nil
}

// next returns the next message of the server that comes within wait.
func (s *etcdStream) next(wait time.Duration) (*pb.WatchResponse, error) {
	var timeout <-chan time.Time
	if len(s.received) == 0 {
		timeout = time.After(wait)
	}
	select {
	case m, open := <-s.received:
		if !open {
			return nil, io.EOF
		}
		return m, nil
	case <-timeout:
		return nil, oracle.ErrSilent
	}
}

// barrier is a watch that is begun and canceled behind each request. A server handles the requests of a stream in
// order, and does not answer all of them.
var barrier = kvapi.Op{Kind: kvapi.Watch, Span: kvapi.Span{Key: "no list has this key"}, WatchID: 1 << 40}

func (c *etcdClient) Send(op *kvapi.Op) (err error) {
	if c.stream == nil {
		ctx := context.Background()
		if op.Flags&kvapi.FlagRequireLeader != 0 {
			ctx = metadata.AppendToOutgoingContext(ctx, rpctypes.MetadataRequireLeaderKey, rpctypes.MetadataHasLeader)
		}
		if c.stream, err = c.openStream(ctx); err != nil {
			return err
		}
	}
	for _, op := range []*kvapi.Op{op, &barrier, {Kind: kvapi.CancelWatch, WatchID: barrier.WatchID}} {
		if err := c.stream.Send(watchRequest(op)); err != nil {
			return err
		}
	}
	for {
		switch m, err := c.stream.next(c.patience); {
		case err != nil:
			return err
		case m.WatchId != int64(barrier.WatchID):
			c.stream.early = append(c.stream.early, m)
		case m.Canceled && op.Revision > 0:
			return c.catchUp()
		case m.Canceled:
			return nil
		}
	}
}

// catchUp returns once the watches that began in the past have caught up, which the server does for all of them
// together every 100 ms. It waits for one more such watch, on another stream.
func (c *etcdClient) catchUp() error {
	ctx, cancel := context.WithTimeout(context.Background(), c.patience)
	defer cancel()
	s, err := c.openStream(ctx)
	if err != nil {
		return err
	}
	op := barrier
	op.Revision = kvapi.Revision(c.server.revision())
	for ; ; op.Kind = kvapi.ProgressRequest {
		if err := s.Send(watchRequest(&op)); err != nil {
			return err
		}
		if m, err := s.next(40 * time.Millisecond); !errors.Is(err, oracle.ErrSilent) && !m.GetCreated() {
			return err
		}
	}
}

func (c *etcdClient) Receive(wait time.Duration) (*kvapi.WatchResponse, error) {
	s := c.stream
	if s == nil {
		return nil, oracle.ErrSilent
	}
	if len(s.early) > 0 {
		m := s.early[0]
		s.early = s.early[1:]
		return watchResponseOf(m), nil
	}
	m, err := s.next(wait)
	if err != nil {
		return nil, err
	}
	return watchResponseOf(m), nil
}
