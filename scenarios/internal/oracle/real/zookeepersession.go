package main

import (
	"bufio"
	"context"
	"errors"
	"slices"
	"time"

	"schism/scenarios/internal/oracle/internal/script"
	"schism/sim"
	"schism/zab/zkapi"
)

// zooKeeperSession is the [client] of ZooKeeper. It pings, and takes its session and its watches to the next server if
// it loses a connection. Only a server ends its session; it then opens a new one.
type zooKeeperSession struct {
	*cluster
	id, server sim.NodeID
	// link is nil without a connection. heard is the time of its latest message, and pinged that of the latest ping.
	link          *zooKeeperLink
	heard, pinged time.Time

	granted   zkapi.ConnectResponse
	passwords map[zkapi.SessionID]string
	xid       zkapi.Xid
	// watches.Relative is the highest zxid of all answers.
	watches zkapi.WatchList
}

func (z *zooKeeperCluster) newClient(id sim.NodeID) client {
	return &zooKeeperSession{cluster: z.cluster, id: id, server: z.first(id), passwords: map[zkapi.SessionID]string{}}
}

func (s *zooKeeperSession) call(o order) (string, sim.NodeID, error) {
	op, isCommon, err := script.ZooKeeperRequest(o.operation)
	if err != nil {
		return "", 0, err
	}
	if o.server != 0 && o.server != s.server {
		s.close()
		s.server = o.server
	}

	if o.syncs || (isCommon && op.Kind == zkapi.GetData) {
		if _, err := s.request(zkapi.Op{Kind: zkapi.Sync, Path: op.Path}, o.isPinned); err != nil {
			return "", 0, err
		}
	}
	out, err := s.request(op, o.isPinned)
	if err == nil && isCommon && op.Kind == zkapi.SetData && out.Code == zkapi.NoNode {
		op.Kind = zkapi.Create
		out, err = s.request(op, o.isPinned)
	}
	if err != nil {
		return "", 0, err
	}
	s.keepWatch(&op, out.Code)
	return script.ZooKeeperResult(&op, out), s.server, nil
}

// request tries to get an answer until the patience ends. Like the Java client, it sends a request only once.
func (s *zooKeeperSession) request(op zkapi.Op, isPinned bool) (out *zkapi.Output, err error) {
	ctx, cancel := context.WithTimeout(s.ctx, s.script.Patience())
	defer cancel()
	s.drain()

	for {
		err = s.connect(ctx)
		isSent := err == nil
		if isSent {
			out, err = s.ask(ctx, op)
		}
		if err == nil {
			return out, nil
		}

		s.close()
		if !isPinned {
			s.server = s.next(s.server)
		}
		if isSent || ctx.Err() != nil {
			return nil, err
		}
		s.sleep(retryPause)
	}
}

// connect opens a connection with the session and its watches, unless there is one.
func (s *zooKeeperSession) connect(ctx context.Context) error {
	if s.link != nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, s.script.Attempt())
	defer cancel()
	conn, err := s.network.dial(ctx, link{s.id, s.server}, zooKeeperPort)
	if err != nil {
		return err
	}

	s.link = &zooKeeperLink{conn: conn, in: bufio.NewReader(conn), patience: s.script.Patience(),
		passwords: s.passwords}
	granted, err := exchange[*zkapi.ConnectResponse](ctx, s, &zkapi.ConnectRequest{Session: s.granted.Session,
		Timeout: zkapi.Millis(s.script.Duration("session-timeout").Milliseconds()), LastZxidSeen: s.watches.Relative})
	if err != nil {
		return err
	}
	s.granted = *granted
	w := &s.watches
	if granted.Session == 0 {
		*w = zkapi.WatchList{Relative: w.Relative}
		return errors.New("the session has expired")
	}

	if len(slices.Concat(w.Data, w.Exist, w.Child, w.Persistent, w.Recursive)) > 0 {
		_, err = s.ask(ctx, zkapi.Op{Kind: zkapi.SetWatches, Watches: w})
	}
	return err
}

func (s *zooKeeperSession) ask(ctx context.Context, op zkapi.Op) (*zkapi.Output, error) {
	s.xid++
	reply, err := exchange[*zkapi.Reply](ctx, s, &zkapi.Request{Xid: s.xid, Op: op})
	if err != nil {
		return nil, err
	}
	s.watches.Relative = max(s.watches.Relative, reply.Out.Zxid)
	return &reply.Out, nil
}

// exchange sends a message, and returns the next one of the type A.
func exchange[A sim.Message](ctx context.Context, s *zooKeeperSession, question sim.Message) (answer A, err error) {
	defer context.AfterFunc(ctx, s.link.Close)()
	s.link.Send(question)
	s.pinged = time.Now()
	for {
		m, err := s.receive()
		if err != nil && ctx.Err() != nil {
			return answer, ctx.Err()
		}
		if answer, ok := m.(A); ok || err != nil {
			return answer, err
		}
	}
}

// receive returns the next message, and records it if it is a watch event.
func (s *zooKeeperSession) receive() (sim.Message, error) {
	m, err := s.link.Receive()
	s.heard = time.Now()
	if e, ok := m.(*zkapi.WatchEvent); ok {
		s.add(script.Event{Kind: script.Notified, Client: s.id.String(), Result: script.ZooKeeperEvent(e)})
		s.dropWatches(e)
	}
	return m, err
}

// drain handles the messages that have arrived, and the end of the connection.
func (s *zooKeeperSession) drain() {
	for s.link != nil && s.link.isReadable() {
		if _, err := s.receive(); err != nil {
			s.close()
		}
	}
}

// idle pings after a third of the session's timeout, and leaves a server that is silent for two thirds.
func (s *zooKeeperSession) idle() {
	ctx, cancel := context.WithTimeout(s.ctx, time.Second) // a call may be waiting
	defer cancel()
	if err := s.connect(ctx); err != nil {
		s.close()
	}
	s.drain()

	third := time.Duration(s.granted.Timeout) * time.Millisecond / 3
	switch {
	case s.link == nil || time.Since(s.heard) > 2*third:
		s.close()
		s.server = s.next(s.server)
	case time.Since(s.pinged) > third:
		s.link.Send(&zkapi.PingRequest{})
		s.pinged = time.Now()
	}
}

// close ends the connection, and keeps the session.
func (s *zooKeeperSession) close() {
	if s.link != nil {
		s.link.Close()
		s.link = nil
	}
}

// keepWatch notes the watch that an operation has left.
func (s *zooKeeperSession) keepWatch(op *zkapi.Op, code zkapi.Code) {
	w := &s.watches
	switch {
	case op.Watch && op.Kind == zkapi.Exists && code == zkapi.NoNode:
		w.Exist = append(w.Exist, op.Path)
	case code != zkapi.OK:
	case op.Kind == zkapi.AddWatch && op.WatchMode == zkapi.PersistentWatch:
		w.Persistent = append(w.Persistent, op.Path)
	case op.Kind == zkapi.AddWatch:
		w.Recursive = append(w.Recursive, op.Path)
	case op.Watch && op.Kind == zkapi.GetChildren:
		w.Child = append(w.Child, op.Path)
	case op.Watch:
		w.Data = append(w.Data, op.Path)
	}
}

// dropWatches forgets the watches that end with an event.
func (s *zooKeeperSession) dropWatches(e *zkapi.WatchEvent) {
	w := &s.watches
	hasFired := func(path string) bool { return path == e.Path }
	if e.Type != zkapi.NodeChildrenChanged {
		w.Data = slices.DeleteFunc(w.Data, hasFired)
		w.Exist = slices.DeleteFunc(w.Exist, hasFired)
	}
	if e.Type == zkapi.NodeChildrenChanged || e.Type == zkapi.NodeDeleted {
		w.Child = slices.DeleteFunc(w.Child, hasFired)
	}
}
