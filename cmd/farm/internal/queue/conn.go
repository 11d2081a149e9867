// Package queue keeps a hunt in NATS JetStream. A hunt with the name N uses
//
//	the stream schism_N_queue       tasks and results, until they are acknowledged
//	the stream schism_N_state       the ledger, and the findings of each counted task
//	the object store schism_N       shrunk cases and reports
//	the subject schism.N.heartbeat  requests of workers to the coordinator, which are not stored
//
// Messages are JSON, compressed with S2. Requests are repeated during an outage, so each may take effect twice.
package queue

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log"
	"net"
	"regexp"
	"time"

	"github.com/klauspost/compress/s2"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

// Config describes the connection to a hunt.
type Config struct {
	// URL lists servers, separated by commas. Name is the name of the hunt.
	URL, Name string
	Options   []nats.Option
	// Patience is the time after which a failing request is given up.
	Patience time.Duration
	Log      *log.Logger
}

// Conn is a connection to a hunt. It is safe for concurrent use, except for Load, Save and Findings.
type Conn struct {
	Config
	nc *nats.Conn
	js jetstream.JetStream
	// writer marks the ledgers that this connection saves. revision is the sequence number of the last ledger that it
	// loaded or saved.
	writer   string
	revision uint64
}

var validName = regexp.MustCompile(`^[A-Za-z0-9-]{1,64}$`)

// Connect connects to a server, and waits if none is reachable. The connection outlasts restarts of servers.
func Connect(ctx context.Context, config Config) (*Conn, error) {
	if !validName.MatchString(config.Name) {
		return nil, fmt.Errorf("the name of a hunt has 1 to 64 letters, digits and dashes, unlike %q", config.Name)
	}
	c := &Conn{Config: config, writer: rand.Text()}
	options := append([]nats.Option{
		nats.Name("schism " + c.Name), nats.MaxReconnects(-1), nats.ReconnectWait(pause), nats.Timeout(maxTimeout / 4),
		nats.PingInterval(10 * time.Second),
		nats.ReconnectBufSize(-1), // a buffered request would be sent after its caller has given up
		nats.ErrorHandler(func(_ *nats.Conn, _ *nats.Subscription, err error) { c.Log.Print(err) }),
	}, c.Options...)
	err := c.retry(ctx, "connecting", func(context.Context) (err error) {
		c.nc, err = nats.Connect(c.URL, options...)
		_, network := errors.AsType[*net.OpError](err)
		if err == nil || network || errors.Is(err, nats.ErrNoServers) || errors.Is(err, io.EOF) {
			return err
		}
		return permanent{err}
	})
	if err != nil {
		return nil, err
	}
	c.js, err = jetstream.New(c.nc)
	return c, err
}

// Close sends the buffered messages, and closes the connection.
func (c *Conn) Close() { c.nc.Close() }

func (c *Conn) subject(suffix string) string { return "schism." + c.Name + "." + suffix }
func (c *Conn) bucket() string               { return "schism_" + c.Name }
func (c *Conn) queueStream() string          { return c.bucket() + "_queue" }
func (c *Conn) stateStream() string          { return c.bucket() + "_state" }

// publish stores a message. If the stream does not meet an expectation in the options, it does nothing.
func (c *Conn) publish(ctx context.Context, suffix string, v any, options ...jetstream.PublishOpt) error {
	data := encode(v)
	return c.retry(ctx, "storing "+suffix, func(ctx context.Context) error {
		_, err := c.js.Publish(ctx, c.subject(suffix), data, options...)
		if len(options) > 0 && isConflict(err) {
			return nil
		}
		return err
	})
}

// isConflict reports whether a conditional write failed because the subject has another last message.
func isConflict(err error) bool {
	code := codeOf(err)
	return code == jetstream.JSErrCodeStreamWrongLastSequence ||
		code == jetstream.JSErrCodeStreamWrongLastSequenceConstant
}

func encode(v any) []byte {
	text, err := json.Marshal(v)
	if err != nil {
		panic("queue: a message is not plain data: " + err.Error())
	}
	//lint:ignore SA1019 Stores hold messages in S2, and so decode must go on reading that format.
	return s2.Encode(nil, text)
}

func decode(data []byte, v any) error {
	text, err := s2.Decode(nil, data)
	if err != nil {
		return err
	}
	return json.Unmarshal(text, v)
}
