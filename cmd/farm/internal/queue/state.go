package queue

import (
	"context"
	"crypto/rand"
	"errors"
	"strings"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"schism/cmd/farm/internal/ledger"
	"schism/scenarios/tool"
)

// ErrReplaced means that another connection has saved the ledger since this one loaded or saved it.
var ErrReplaced = errors.New("another serve has taken over the hunt")

const writerHeader = "Schism-Writer"

// Load returns the ledger, or nil if the hunt has none.
func (c *Conn) Load(ctx context.Context) (l *ledger.Ledger, err error) {
	var last *jetstream.RawStreamMsg
	err = c.retry(ctx, "loading the hunt", func(ctx context.Context) (err error) {
		last, err = c.lastLedger(ctx)
		return err
	})
	if err != nil || last.Sequence == 0 {
		return nil, err
	}
	c.revision = last.Sequence
	err = decode(last.Data, &l)
	return l, err
}

// lastLedger returns the message with the ledger, which is zero if there is none. The leader of the stream answers,
// whereas a key-value bucket would allow stale reads from any replica.
func (c *Conn) lastLedger(ctx context.Context) (last *jetstream.RawStreamMsg, err error) {
	stream, err := c.js.Stream(ctx, c.stateStream())
	if err == nil {
		last, err = stream.GetLastMsgForSubject(ctx, c.subject("ledger"))
	}
	if errors.Is(err, jetstream.ErrStreamNotFound) || errors.Is(err, jetstream.ErrMsgNotFound) {
		return &jetstream.RawStreamMsg{}, nil
	}
	return last, err
}

// Save replaces the ledger by compare-and-swap. It fails with [ErrReplaced] if another connection was first.
func (c *Conn) Save(ctx context.Context, l *ledger.Ledger) error {
	data := encode(l)
	return c.retry(ctx, "saving the hunt", func(ctx context.Context) error {
		m := &nats.Msg{Subject: c.subject("ledger"), Data: data, Header: nats.Header{writerHeader: {c.writer}}}
		ack, err := c.js.PublishMsg(ctx, m, jetstream.WithExpectLastSequencePerSubject(c.revision))
		if err == nil {
			c.revision = ack.Sequence
		}
		if !isConflict(err) {
			return err
		}
		last, readErr := c.lastLedger(ctx)
		switch {
		case readErr != nil:
			return readErr
		case last.Sequence > c.revision && last.Header.Get(writerHeader) != c.writer:
			return permanent{ErrReplaced}
		}
		c.revision = last.Sequence // an earlier attempt was stored after all, or the server has lost writes
		return err
	})
}

// PutFindings stores the findings of a result. Call it before saving the ledger that counts the result.
func (c *Conn) PutFindings(ctx context.Context, r *ledger.Result) error {
	return c.publish(ctx, "findings."+r.Task.Key(), r.Findings)
}

// Findings returns the findings of all runs that l counts. It must be the ledger that c has last loaded or saved.
func (c *Conn) Findings(ctx context.Context, l *ledger.Ledger) (all []tool.Finding, err error) {
	prefix, next := c.subject("findings."), uint64(1)
	err = c.retry(ctx, "loading the findings", func(bounded context.Context) error {
		stream, err := c.js.Stream(bounded, c.stateStream())
		if err != nil {
			return err
		}
		for {
			m, err := stream.GetMsg(ctx, next, jetstream.WithGetMsgSubject(prefix+"*")) // has a timeout of its own
			if errors.Is(err, jetstream.ErrMsgNotFound) || err == nil && m.Sequence > c.revision {
				return nil
			}
			if err != nil {
				return err
			}
			var findings []tool.Finding
			if err := decode(m.Data, &findings); err != nil {
				return permanent{err}
			}
			if _, open := l.Open[strings.TrimPrefix(m.Subject, prefix)]; !open {
				all = append(all, findings...)
			}
			next = m.Sequence + 1
		}
	})
	return all, err
}

// PutObject stores data of any size, and returns its name. Each attempt has a new name, so that one that fails halfway
// cannot damage a complete object.
func (c *Conn) PutObject(ctx context.Context, data []byte) (name string, err error) {
	err = c.retry(ctx, "storing a case", func(ctx context.Context) error {
		store, err := c.js.ObjectStore(ctx, c.bucket())
		if err == nil {
			name = rand.Text()
			_, err = store.PutBytes(ctx, name, data)
		}
		return err
	})
	return name, err
}

// Object returns the data that PutObject has stored.
func (c *Conn) Object(ctx context.Context, name string) (data []byte, err error) {
	start := time.Now()
	err = c.retry(ctx, "loading a case", func(ctx context.Context) error {
		store, err := c.js.ObjectStore(ctx, c.bucket())
		if err == nil {
			data, err = store.GetBytes(ctx, name)
		}
		if errors.Is(err, jetstream.ErrObjectNotFound) && time.Since(start) > maxTimeout {
			return permanent{err} // until then, the answer may be that of a replica that lags
		}
		return err
	})
	return data, err
}
