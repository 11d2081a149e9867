package main

import (
	"bufio"
	"bytes"
	"net"
	"slices"
	"strings"

	"github.com/alicebob/miniredis/v2/server"
)

// session stands between miniredis and a client or a script. It corrects requests and replies.
type session struct {
	*redis
	// peer is the session in miniredis, which writes its replies to the buffer.
	peer    *server.Peer
	buffer  bytes.Buffer
	replies *bufio.Reader

	id       int
	name     string
	database int
	isScript bool
	// transaction is nil outside of MULTI.
	transaction *transaction
	// waiter is the blocked request of the client, or nil. gone is closed when the client has disconnected.
	waiter *waiter
	gone   chan struct{}
}

// newSession returns a session with the given state of miniredis, which is nil for a new client.
func (r *redis) newSession(state any) *session {
	const bufferSize = 128 // each script has a session
	s := &session{redis: r, gone: make(chan struct{})}
	s.replies = bufio.NewReaderSize(&s.buffer, bufferSize)
	s.peer = server.NewPeer(bufio.NewWriterSize(&s.buffer, bufferSize))
	s.peer.Ctx = state
	return s
}

// call runs a command in miniredis, without corrections.
func (s *session) call(command ...string) value {
	s.server.Dispatch(s.peer, command)
	s.peer.Flush()
	reply, err := readValue(s.replies)
	check(err)
	return reply
}

// key returns the key with the given name in the session's database.
func (s *session) key(name string) key { return key{s.database, name} }

// serve answers the requests of a connection in the background.
func (r *redis) serve(conn net.Conn) {
	s := r.newSession(nil)
	s.id = int(r.lastClient.Add(1))
	requests := make(chan []string)
	go s.read(conn, requests)
	go s.respond(conn, requests)
}

// read runs beside respond, so that a blocked command notices the end of its client, and takes no job with it.
func (s *session) read(conn net.Conn, requests chan<- []string) {
	defer close(requests)
	defer close(s.gone)
	reader := bufio.NewReader(conn)
	for {
		v, err := readValue(reader)
		if err != nil || len(v.elements) == 0 {
			return
		}
		request := v.texts()
		request[0] = strings.ToUpper(request[0])
		requests <- request
	}
}

func (s *session) respond(conn net.Conn, requests <-chan []string) {
	s.connections.Add(1)
	defer s.connections.Add(-1)
	// Messages arrive at any time, so subscriptions belong to a second peer, which writes to the connection itself.
	out := server.NewPeer(bufio.NewWriter(conn))
	isSubscribed := func() bool { return out.Ctx != nil && s.newSession(out.Ctx).call("ECHO", "").isError() }
	for request := range requests {
		s.turn.Lock()
		s.expire()
		s.logRequest(request)
		if changesSubscriptions(request[0]) && s.transaction == nil || !s.peer.Resp3 && isSubscribed() {
			s.turn.Unlock()
			s.runAsSubscriber(out, request)
		} else {
			reply := s.answer(request)
			s.serveWaiters()
			s.turn.Unlock()
			s.write(out, s.awaitReply(reply))
		}
		out.Flush()
		if request[0] == "QUIT" {
			conn.Close()
		}
	}
	conn.Close()
	s.turn.Lock()
	s.unwatch()
	s.turn.Unlock()
	s.server.Dispatch(out, []string{"UNSUBSCRIBE"})
	s.server.Dispatch(out, []string{"PUNSUBSCRIBE"})
}

func changesSubscriptions(command string) bool {
	name := strings.TrimPrefix(command, "P")
	return name == "SUBSCRIBE" || name == "UNSUBSCRIBE"
}

// runAsSubscriber runs a request in out, the peer that has the subscriptions.
func (s *session) runAsSubscriber(out *server.Peer, request []string) {
	if strings.Contains(strings.Join(request, " "), " __key") {
		s.logUnsupported(notifications)
	}
	out.Resp3 = s.peer.Resp3
	s.server.Dispatch(out, request)
}

// write sends a reply. The subscriptions of a transaction change only now, just after its other commands, since out
// writes their replies straight to the connection.
func (s *session) write(out *server.Peer, reply value) {
	switch {
	case reply.deferred != nil:
		s.runAsSubscriber(out, reply.deferred)
	case slices.ContainsFunc(reply.elements, func(v value) bool { return v.deferred != nil }):
		out.WriteLen(len(reply.elements))
		for _, element := range reply.elements {
			s.write(out, element)
		}
	default:
		out.WriteRaw(string(reply.encode(nil, s.peer.Resp3)))
	}
}

// answer returns the reply of Redis to a request. The caller has the turn.
func (s *session) answer(request []string) value {
	if reply, isHandled := s.transact(request); isHandled {
		return reply
	}
	reply := s.run(request)
	if reply.isNull {
		return s.block(request, reply)
	}
	return reply
}

// run carries out a request at once, even if it is one that may block.
func (s *session) run(request []string) value {
	if reply := checkArity(request); reply.isError() {
		return reply
	}
	if s.server.IsReadOnlyCommand(request[0]) {
		return s.fixError(request, s.execute(request))
	}
	before := s.watchedBy(request)
	reply := s.fixError(request, s.execute(request))
	s.noticeChanges(before, request, reply)
	s.forgetDeletedStreams()
	return reply
}
