package main

import (
	"cmp"
	"context"
	"errors"
	"log"
	"slices"
	"sync/atomic"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc"

	"schism/raft/kvapi"
	"schism/sim"
)

// catchUp is the time that watches get to resume. etcd serves those that are behind every 100 ms.
const catchUp = 900 * time.Millisecond

// watch begins a watch that lasts until the end of the run, and returns its first revision. clientv3 resumes it after
// each loss of the connection.
func (c *client) watch(member string, op *kvapi.Op) kvapi.Revision {
	c.mu.Lock()
	op.Revision = cmp.Or(op.Revision, c.seen+1)
	c.mu.Unlock()
	go func(op kvapi.Op) {
		for c.follow(member, &op) {
			time.Sleep(attemptPause)
		}
	}(*op)
	return op.Revision
}

// oldest returns the oldest revision at which a member can begin a watch, or 0 if it does not answer soon. A late
// answer would move the operation to the next member, and begin the watch twice.
func (c *client) oldest(ctx context.Context, member string) kvapi.Revision {
	ctx, cancel := context.WithTimeout(ctx, dialTimeout)
	defer cancel()
	m, err := c.connect(ctx, member)
	if err != nil {
		return 0
	}
	r, err := pb.NewMaintenanceClient(m.ActiveConnection()).HashKV(ctx, new(pb.HashKVRequest))
	if err != nil {
		return 0
	}
	return kvapi.Revision(max(1, r.CompactRevision))
}

// follow records the responses of a watch, and advances its revision. It reports whether the watch must be created
// again because the member is a learner, which clientv3 takes for a permanent error.
func (c *client) follow(member string, op *kvapi.Op) (again bool) {
	server, _ := sim.ParseNodeID(member)
	watch := c.member(member).Watch(context.Background(), op.Span.Key, append(options(op),
		clientv3.WithCreatedNotify())...)
	var last clientv3.WatchResponse
	for r := range watch {
		if last.Created && r.IsProgressNotify() && r.Header.Revision <= last.Header.GetRevision() &&
			r.Header.Revision >= int64(op.Revision) {
			log.Print("progress notification right after the creation: ", op)
		}
		if last.IsProgressNotify() && r.CompactRevision != 0 && r.CompactRevision <= int64(op.Revision) {
			log.Print("canceled for a compaction that a progress notification has covered: ", op)
		}
		last = r
		switch {
		case errors.Is(r.Err(), errLearner):
			return true
		case len(r.Events) > 0:
			op.Revision = kvapi.Revision(r.Events[len(r.Events)-1].Kv.ModRevision + 1)
		case r.IsProgressNotify():
			op.Revision = kvapi.Revision(r.Header.Revision + 1)
		}
		if op.Flags&kvapi.FlagPrevKV != 0 && r.Header.GetRevision() <= c.created.Load() && lacksPrevious(r.Events) {
			log.Print("first response without previous values: ", op)
		}
		c.mu.Lock()
		c.watched = append(c.watched, kvapi.WatchResponse{
			Header:  kvapi.Header{Revision: kvapi.Revision(r.Header.GetRevision()), Server: server},
			WatchID: op.WatchID, Created: r.Created, Canceled: r.Canceled,
			Compacted: kvapi.Revision(r.CompactRevision), Events: each(r.Events, event),
		})
		c.mu.Unlock()
	}
	return false
}

// lacksPrevious reports whether one of events changes an existing key, and none has a previous value.
func lacksPrevious(events []*clientv3.Event) bool {
	return slices.ContainsFunc(events, func(e *clientv3.Event) bool { return !e.IsCreate() }) &&
		!slices.ContainsFunc(events, func(e *clientv3.Event) bool { return e.PrevKv != nil })
}

// recordCreations stores the revision of each response that creates a watch. clientv3 hides those that resume one.
func recordCreations(revision *atomic.Int64) grpc.DialOption {
	return grpc.WithChainStreamInterceptor(func(ctx context.Context, desc *grpc.StreamDesc, conn *grpc.ClientConn,
		method string, open grpc.Streamer, options ...grpc.CallOption) (grpc.ClientStream, error) {
		stream, err := open(ctx, desc, conn, method, options...)
		if err != nil {
			return nil, err
		}
		return recordingStream{stream, revision}, nil
	})
}

type recordingStream struct {
	grpc.ClientStream
	created *atomic.Int64
}

func (s recordingStream) RecvMsg(m any) error {
	err := s.ClientStream.RecvMsg(m)
	if r, ok := m.(*pb.WatchResponse); ok && err == nil && r.Created {
		s.created.Store(max(s.created.Load(), r.Header.GetRevision()))
	}
	return err
}

// responses returns the responses of all watches in the order of their arrival.
func (c *client) responses() []kvapi.WatchResponse {
	time.Sleep(catchUp)
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.Clone(c.watched)
}

func event(e *clientv3.Event) kvapi.Event {
	converted := kvapi.Event{Type: kvapi.EventType(e.Type), KV: keyValue(e.Kv)}
	if e.PrevKv != nil {
		converted.Prev = new(keyValue(e.PrevKv))
	}
	return converted
}
