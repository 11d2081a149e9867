package queue

import (
	"context"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"schism/cmd/farm/internal/ledger"
)

// The names of the two consumers, and of their subjects.
const tasks, results = "tasks", "results"

// PutTask queues a task. Unless force is set, it does nothing if the stream still has the task.
func (c *Conn) PutTask(ctx context.Context, t ledger.Task, force bool) error {
	suffix := tasks + "." + t.Key()
	if force {
		return c.publish(ctx, suffix, t)
	}
	return c.publish(ctx, suffix, t, jetstream.WithExpectLastSequencePerSubject(0))
}

// PutResult queues a result.
func (c *Conn) PutResult(ctx context.Context, r *ledger.Result) error {
	return c.publish(ctx, results+"."+r.Task.Key(), r)
}

// Idle reports whether no task is waiting or running.
func (c *Conn) Idle(ctx context.Context) (bool, error) {
	r, err := c.Tasks(ctx)
	if err != nil {
		return false, err
	}
	info := r.consumer.CachedInfo()
	return info.NumPending == 0 && info.NumAckPending == 0, nil
}

// Reader takes values from a queue. It is safe for concurrent use.
type Reader[T any] struct {
	conn     *Conn
	consumer jetstream.Consumer
}

// Delivery is a value with its message, which the receiver must acknowledge.
type Delivery[T any] struct {
	jetstream.Msg
	Value T
}

// Tasks returns a reader of tasks.
func (c *Conn) Tasks(ctx context.Context) (*Reader[ledger.Task], error) {
	return newReader[ledger.Task](ctx, c, tasks)
}

// Results returns a reader of results.
func (c *Conn) Results(ctx context.Context) (*Reader[ledger.Result], error) {
	return newReader[ledger.Result](ctx, c, results)
}

func newReader[T any](ctx context.Context, c *Conn, name string) (*Reader[T], error) {
	r := &Reader[T]{conn: c}
	return r, c.retry(ctx, "opening the "+name, func(ctx context.Context) (err error) {
		r.consumer, err = c.js.Consumer(ctx, c.queueStream(), name)
		return err
	})
}

// Fetch returns n values, or fewer after a second. It discards messages that it cannot decode.
func (r *Reader[T]) Fetch(ctx context.Context, n int) (all []Delivery[T], err error) {
	err = r.conn.retry(ctx, "reading the queue", func(context.Context) error {
		batch, err := r.consumer.Fetch(n, jetstream.FetchMaxWait(time.Second))
		if err != nil {
			return err
		}
		for m := range batch.Messages() {
			d := Delivery[T]{Msg: m}
			if err := decode(m.Data(), &d.Value); err != nil {
				r.conn.Log.Printf("discarding a message on %s: %v", m.Subject(), err)
				_ = m.Term()
				continue
			}
			all = append(all, d)
		}
		if len(all) > 0 {
			return nil
		}
		return batch.Error()
	})
	return all, err
}
