package queue

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/nats-io/nats.go"

	"schism/cmd/farm/internal/ledger"
)

// Heartbeat announces a worker to the coordinator. A worker without slots is leaving.
type Heartbeat struct {
	ledger.Worker
	Build string `json:"build"`
}

// Terms is the reply to a heartbeat.
type Terms struct {
	// Build is the only build that may take tasks.
	Build string `json:"build"`
	// AckWait is the time within which a worker must extend a task to keep it.
	AckWait time.Duration `json:"ack_wait_ns"`
	// Over is set once the hunt needs no more work.
	Over bool `json:"over,omitempty"`
}

// Announce sends a heartbeat, and waits for a coordinator to reply.
func (c *Conn) Announce(ctx context.Context, h Heartbeat) (t Terms, err error) {
	err = c.retry(ctx, "waiting for serve", func(ctx context.Context) error {
		reply, err := c.nc.RequestWithContext(ctx, c.subject("heartbeat"), encode(h))
		if errors.Is(err, nats.ErrNoResponders) {
			return fmt.Errorf("the hunt %q is not being served", c.Name)
		}
		if err != nil {
			return err
		}
		return decode(reply.Data, &t)
	})
	return t, err
}

// Leave announces that a worker is leaving. If the message is lost, the worker expires instead.
func (c *Conn) Leave(name string) {
	_ = c.nc.Publish(c.subject("heartbeat"), encode(Heartbeat{Worker: ledger.Worker{Name: name}}))
}

// HandleHeartbeats replies to heartbeats until the connection is closed.
func (c *Conn) HandleHeartbeats(handle func(Heartbeat) Terms) error {
	_, err := c.nc.Subscribe(c.subject("heartbeat"), func(m *nats.Msg) {
		var h Heartbeat
		if decode(m.Data, &h) == nil {
			_ = m.Respond(encode(handle(h))) // the worker repeats its request
		}
	})
	return err
}
