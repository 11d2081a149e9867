package oracle

import (
	"errors"
	"fmt"

	"schism/sim"
	"schism/zab/zkapi"
)

// ZooKeeperServer opens a connection to a server of ZooKeeper, real or simulated.
type ZooKeeperServer func() (ZooKeeperLink, error)

// ZooKeeperLink is a connection that carries the messages of package zkapi.
type ZooKeeperLink interface {
	// Send sends a message. If that fails, the next Receive does.
	Send(m sim.Message)
	// Receive returns the next message, [ErrSilent] if none comes in time, or io.EOF if the connection is closed.
	Receive() (sim.Message, error)
	Close()
}

// longSession is the timeout of a session that outlasts any list.
const longSession zkapi.Millis = 200_000

// zooKeeperClient is a client that does nothing of its own accord: it neither pings nor brings watches along.
type zooKeeperClient struct {
	server  ZooKeeperServer
	link    ZooKeeperLink // nil without a connection
	granted zkapi.ConnectResponse
	xid     zkapi.Xid
	events  []string
}

// connect opens a session, or takes up its own, on a new connection.
func (c *zooKeeperClient) connect(timeout zkapi.Millis) (err error) {
	c.hangUp()
	if c.link, err = c.server(); err != nil {
		return err
	}
	granted, err := ask[*zkapi.ConnectResponse](c,
		&zkapi.ConnectRequest{Session: c.granted.Session, Password: c.granted.Password, Timeout: timeout})
	if err != nil {
		return fmt.Errorf("connect: %v", err) // not the end of a connection that an operation has caused
	}
	if c.granted = *granted; granted.Session == 0 {
		return errors.New("the session has expired")
	}
	return nil
}

// call performs an operation.
func (c *zooKeeperClient) call(op *zkapi.Op) (*zkapi.Output, error) {
	if c.link == nil {
		if err := c.connect(longSession); err != nil {
			return nil, err
		}
	}
	c.xid++
	reply, err := ask[*zkapi.Reply](c, &zkapi.Request{Xid: c.xid, Op: *op})
	if err != nil {
		return nil, err
	}
	if op.Kind == zkapi.CloseSession {
		c.hangUp()
		c.granted = zkapi.ConnectResponse{}
	}
	for i := range c.events {
		c.events[i] += " before the reply"
	}
	return &reply.Out, nil
}

// takeEvents returns the events since the last call. They all come before the answer to a ping.
func (c *zooKeeperClient) takeEvents() (events []string, err error) {
	if c.link != nil {
		_, err = ask[*zkapi.PingReply](c, &zkapi.PingRequest{})
	}
	events, c.events = c.events, nil
	return events, err
}

// ask sends a message, and returns the answer. It keeps the events that come before it.
func ask[A sim.Message](c *zooKeeperClient, question sim.Message) (answer A, err error) {
	c.link.Send(question)
	for {
		m, err := c.link.Receive()
		switch m := m.(type) {
		case *zkapi.WatchEvent:
			c.events = append(c.events, m.Type.String()+" "+m.Path)
		case A:
			return m, nil
		case nil:
			c.hangUp()
			return answer, err
		default:
			return answer, fmt.Errorf("%s is answered with %s", question.Kind(), m.Kind())
		}
	}
}

// hangUp closes the connection, and keeps the session.
func (c *zooKeeperClient) hangUp() {
	if c.link != nil {
		c.link.Close()
		c.link = nil
	}
}

// leave closes the session, whose end would otherwise take a zxid during a later list.
func (c *zooKeeperClient) leave() {
	if c.granted.Session != 0 {
		_, _ = c.call(&zkapi.Op{Kind: zkapi.CloseSession}) // if this fails, so does the next list
	}
	c.hangUp()
}
