package main

import (
	"bufio"
	"bytes"
	"net"
	"slices"
	"strconv"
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
	database string
	isScript bool
	// queued holds the steps of a transaction, and watched the database and the name of each watched key.
	inTransaction bool
	queued        []step
	watched       map[[2]string]bool
}

// step is the way to answer a request: miniredis gets the command, and fix turns its reply into that of Redis. The two
// are apart because the reply to a command in a transaction comes only with EXEC.
type step struct {
	command []string
	fix     func(value) value
}

func unchanged(command ...string) step { return step{command, func(v value) value { return v }} }

// constant returns a step with a known reply. Its command only takes a place in a transaction.
func constant(reply value) step { return step{[]string{"PING"}, func(value) value { return reply }} }

// ownPeer is the name of the peers of sessions. All other peers belong to scripts.
const ownPeer = "session"

// newSession returns a session with the given state of miniredis, which is nil for a new client.
func (r *redis) newSession(state any) *session {
	const bufferSize = 128 // each command of a script has a session
	s := &session{redis: r, database: "0", watched: map[[2]string]bool{}}
	s.replies = bufio.NewReaderSize(&s.buffer, bufferSize)
	s.peer = server.NewPeer(bufio.NewWriterSize(&s.buffer, bufferSize))
	s.peer.ClientName = ownPeer
	s.peer.Ctx = state
	return s
}

// call runs a command in miniredis, without corrections.
func (s *session) call(command ...string) value {
	s.server.Dispatch(s.peer, command)
	s.peer.Flush()
	reply, err := readValue(s.replies)
	if err != nil { // a blocking command has no reply if its client has gone
		return nullArray
	}
	return reply
}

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
	defer s.peer.Close()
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
	out.ClientName = ownPeer
	isSubscribed := func() bool { return out.Ctx != nil && s.newSession(out.Ctx).call("ECHO", "").isError() }
	for request := range requests {
		s.expire()
		s.logRequest(request)
		if changesSubscriptions(request[0]) && !s.inTransaction || !s.peer.Resp3 && isSubscribed() {
			s.runAsSubscriber(out, request)
		} else {
			s.write(out, s.answer(request))
		}
		out.Flush()
		if request[0] == "QUIT" {
			conn.Close()
		}
	}
	conn.Close()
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

// answer returns the reply of Redis to a request.
func (s *session) answer(request []string) value {
	next := s.plan(request)
	fix := func(reply value) value { return s.fixError(request, next.fix(reply)) }
	reply := s.call(next.command...)
	switch name := request[0]; {
	case !s.inTransaction:
		s.inTransaction = name == "MULTI" && !reply.isError()
	case name == "EXEC" || name == "DISCARD":
		for i, queued := range s.queued[:min(len(s.queued), len(reply.elements))] {
			reply.elements[i] = queued.fix(reply.elements[i])
		}
		s.inTransaction = false
		s.queued = nil
		clear(s.watched)
	case reply.text == "QUEUED":
		s.queued = append(s.queued, step{fix: fix})
		return reply
	case !s.server.IsRegisteredCommand(name):
		s.call("GET") // an unknown command must abort the transaction, as this malformed one does
	}
	return fix(reply)
}

// runTask is the command by which a script runs one of redis.tasks.
const runTask = "SCHISM.RUN"

// atomically returns a step that runs task while no other command can run. Only scripts have that privilege in
// miniredis, so the step is a script that calls back.
func (s *session) atomically(task func(*session) value) step {
	if s.isScript {
		return constant(task(s))
	}
	var reply value
	id := strconv.FormatInt(s.lastTask.Add(1), 10)
	s.tasks.Store(id, func(script *session) { reply = task(script) })
	return step{[]string{"EVAL", "redis.call(unpack(ARGV))", "0", runTask, id}, func(value) value { return reply }}
}

// intercept is the hook of miniredis. It answers the commands of scripts.
func (r *redis) intercept(peer *server.Peer, command string, args ...string) (handled bool) {
	if peer.ClientName == ownPeer || r.isCopying(peer, args) {
		return false
	}
	s := r.newSession(peer.Ctx)
	s.isScript = true
	if command == runTask && len(args) == 1 {
		if task, found := r.tasks.LoadAndDelete(args[0]); found {
			task.(func(*session))(s)
			peer.WriteOK()
			return true
		}
	}
	request := append([]string{command}, args...)
	r.logRequest(request)
	peer.WriteRaw(string(s.answer(request).encode(nil, false)))
	return true
}
