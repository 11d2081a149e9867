// Package worker takes tasks from the queue of a hunt, and stores their results.
package worker

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"schism/cmd/farm/internal/ledger"
	"schism/cmd/farm/internal/queue"
	"schism/scenarios/harness"
)

// Executor performs one task at a time. Its errors end the worker, and leave the task to others.
type Executor interface {
	// Hunt runs the seeds of a task.
	Hunt(context.Context, ledger.Task) (*ledger.Result, error)
	// Shrink returns a zip archive with the case and the reports for a shrink task.
	Shrink(context.Context, ledger.Task) ([]byte, error)
}

// MaxDeliveries is the number of deliveries after which a task is given up, and its seeds have no verdict. It keeps a
// task that takes down whole machines from doing so for ever.
const MaxDeliveries = 20

var errOver = errors.New("the hunt is over")

type worker struct {
	conn  *queue.Conn
	self  queue.Heartbeat
	tasks *queue.Reader[ledger.Task]
	// period is the time between two heartbeats, and between two extensions of a task. Each reply sets it, since
	// serve may resume with another --ack-wait.
	period atomic.Int64
}

// Run joins a hunt with one slot for each executor, and returns nil when the hunt is over.
func Run(ctx context.Context, conn *queue.Conn, name, build string, slots []Executor) error {
	w := &worker{conn: conn, self: queue.Heartbeat{Worker: ledger.Worker{Name: name, Slots: len(slots)}, Build: build}}
	defer conn.Leave(name)
	if err := w.run(ctx, slots); !errors.Is(err, errOver) {
		return err
	}
	return nil
}

func (w *worker) run(ctx context.Context, slots []Executor) error {
	err := w.announce(ctx)
	if err != nil {
		return err
	}
	if w.tasks, err = w.conn.Tasks(ctx); err != nil {
		return err
	}
	w.conn.Log.Printf("%s has joined the hunt %q", w.self.Name, w.conn.Name)
	group, ctx := errgroup.WithContext(ctx)
	for _, e := range slots {
		group.Go(func() error { return w.consume(ctx, e) })
	}
	group.Go(func() (err error) {
		for err == nil && w.wait(ctx) {
			err = w.announce(ctx)
		}
		return err
	})
	return group.Wait()
}

// wait waits for one period. It returns false if ctx ends first.
func (w *worker) wait(ctx context.Context) bool {
	select {
	case <-ctx.Done():
		return false
	case <-time.After(time.Duration(w.period.Load())):
		return true
	}
}

// announce sends a heartbeat. It returns an error unless the worker is to continue.
func (w *worker) announce(ctx context.Context) error {
	terms, err := w.conn.Announce(ctx, w.self)
	switch {
	case err != nil:
	case terms.Build != w.self.Build:
		err = fmt.Errorf("the hunt has the build %s, and this worker %s: use the same executable and programs",
			terms.Build, w.self.Build)
	case terms.Over:
		err = errOver
	default:
		w.period.Store(int64(terms.AckWait / 6))
	}
	return err
}

// consume performs tasks in one slot. A lost acknowledgement only causes a repeat.
func (w *worker) consume(ctx context.Context, e Executor) error {
	for ctx.Err() == nil {
		batch, err := w.tasks.Fetch(ctx, 1)
		if err != nil {
			return err
		}
		for _, d := range batch {
			if err := w.perform(ctx, e, d); err != nil {
				_ = d.Nak()
				return err
			}
			_ = d.Ack()
		}
	}
	return ctx.Err()
}

// perform performs a task and stores its result. It extends the deadline of the task until then.
func (w *worker) perform(ctx context.Context, e Executor, d queue.Delivery[ledger.Task]) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	go func() {
		for w.wait(ctx) {
			_ = d.InProgress()
		}
	}()
	meta, err := d.Metadata()
	if err != nil {
		return err
	}
	t := d.Value
	r := &ledger.Result{Task: t}
	switch {
	case meta.NumDelivered > MaxDeliveries:
		w.conn.Log.Printf("giving up %v after %d deliveries", t, MaxDeliveries)
		for i := 0; i < t.Seeds.Count() && t.Shrink == ""; i++ {
			r.AddUnfinished(t.Seeds.At(i), harness.UnknownID)
		}
	case t.Shrink != "":
		var archive []byte
		if archive, err = e.Shrink(ctx, t); err == nil {
			r.Object, err = w.conn.PutObject(ctx, archive)
		}
	default:
		r, err = e.Hunt(ctx, t)
	}
	if err != nil {
		return err
	}
	return w.conn.PutResult(ctx, r)
}
