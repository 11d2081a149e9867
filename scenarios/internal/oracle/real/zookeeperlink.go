package main

import (
	"bufio"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"time"

	"schism/scenarios/internal/oracle"
	"schism/sim"
	"schism/zab/zkapi"
)

// zooKeeperLink is an [oracle.ZooKeeperLink] over TCP, with one request at a time. It is no client library, since
// those check requests, and keep watches and sessions of their own accord.
type zooKeeperLink struct {
	conn     net.Conn
	in       *bufio.Reader
	patience time.Duration
	// asked is the last message that was sent. passwords has those of all sessions, which are longer than in zkapi.
	asked     sim.Message
	passwords map[zkapi.SessionID]string
}

// dialer returns z as a server whose connections wait for each message for patience at most.
func (z *zooKeeper) dialer(patience time.Duration) oracle.ZooKeeperServer {
	passwords := map[zkapi.SessionID]string{}
	return func() (oracle.ZooKeeperLink, error) {
		conn, err := net.Dial("tcp", z.address)
		if err != nil {
			return nil, err
		}
		return &zooKeeperLink{conn: conn, in: bufio.NewReader(conn), patience: patience, passwords: passwords}, nil
	}
}

// The xids of events and pings, the operation code of a ping, and the size in bytes of the largest message.
const (
	eventXid, pingXid = -1, -2
	pingCode          = 11
	maxMessage        = 16 << 20
)

func (l *zooKeeperLink) Close() { l.conn.Close() }

func (l *zooKeeperLink) Send(m sim.Message) {
	var b jute
	switch l.asked = m; m := m.(type) {
	case *zkapi.ConnectRequest:
		b = b.int(0).long(int64(m.LastZxidSeen)).int(int(m.Timeout)).long(int64(m.Session))
		b = b.text(l.passwords[m.Session]).bool(false)
	case *zkapi.PingRequest:
		b = b.int(pingXid).int(pingCode)
	case *zkapi.Request:
		b = b.int(int(m.Xid)).int(codeOf(&m.Op)).op(&m.Op)
	}
	l.conn.SetDeadline(time.Now().Add(l.patience))
	l.conn.Write(jute{}.text(string(b)))
}

func (l *zooKeeperLink) Receive() (sim.Message, error) {
	var size uint32
	err := binary.Read(l.in, binary.BigEndian, &size)
	r := juteReader{rest: make([]byte, min(size, maxMessage))}
	if err == nil {
		_, err = io.ReadFull(l.in, r.rest)
	}
	switch {
	case errors.Is(err, os.ErrDeadlineExceeded):
		return nil, oracle.ErrSilent
	case err != nil:
		return nil, io.EOF // or reset, if the server has not read everything
	}
	m := l.decode(&r)
	if r.failed || len(r.rest) > 0 {
		return nil, fmt.Errorf("the answer to %.100v is not readable", l.asked)
	}
	return m, nil
}

// isReadable reports whether a message, or the end of the connection, has arrived.
func (l *zooKeeperLink) isReadable() bool {
	l.conn.SetReadDeadline(time.Now().Add(time.Millisecond))
	_, err := l.in.Peek(1)
	l.conn.SetReadDeadline(time.Now().Add(l.patience))
	return !errors.Is(err, os.ErrDeadlineExceeded)
}

// decode reads a message.
func (l *zooKeeperLink) decode(r *juteReader) sim.Message {
	if _, ok := l.asked.(*zkapi.ConnectRequest); ok {
		_, timeout, session, password, _ := r.int(), r.int(), zkapi.SessionID(r.long()), r.text(), r.bool()
		l.passwords[session] = password
		l.asked = nil
		return &zkapi.ConnectResponse{Session: session, Timeout: zkapi.Millis(timeout)}
	}
	xid, zxid, code := r.int(), zkapi.Zxid(r.long()), zkapi.Code(r.int())
	request, ok := l.asked.(*zkapi.Request)
	switch {
	case xid == eventXid:
		return &zkapi.WatchEvent{Type: zkapi.EventType(r.int()), State: zkapi.KeeperState(r.int()), Path: r.text()}
	case xid == pingXid:
		return &zkapi.PingReply{Zxid: zxid}
	case !ok || zkapi.Xid(xid) != request.Xid:
		r.failed = true
		return nil
	}
	m := &zkapi.Reply{Xid: request.Xid, Op: request.Op.Kind, Out: zkapi.Output{Zxid: zxid, Server: 1}}
	if m.Out.Code = code; code == zkapi.OK {
		m.Out.Result = r.result(m.Op)
	}
	return m
}
