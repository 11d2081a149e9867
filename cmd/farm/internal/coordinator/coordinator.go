// Package coordinator keeps the queue of a hunt filled, and counts the results.
//
// Each round saves the ledger before it acts on it: results are acknowledged once they are counted in the saved ledger,
// and tasks are queued once they are open in it. So the coordinator can be killed at any point.
package coordinator

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"time"

	"golang.org/x/sync/errgroup"

	"schism/cmd/farm/internal/ledger"
	"schism/cmd/farm/internal/queue"
)

// Options configures [Run].
type Options struct {
	// Time, unless it is 0, is the time after which no more seeds are planned. TaskTime is the length of a task.
	Time, TaskTime time.Duration
	// AckWait and Replicas are those of [queue.Conn.Create].
	AckWait  time.Duration
	Replicas int
	// Progress is called with each saved ledger.
	Progress func(*ledger.Ledger)
}

const (
	// maxOpen bounds the open tasks, so that the ledger fits into a message of the default size, 1 MiB.
	maxOpen = 5000
	// parallelWrites is the number of messages that are stored at once.
	parallelWrites = 64
	// rateWindow is the time constant of the moving average of runs a second.
	rateWindow = 30 * time.Second
)

type coordinator struct {
	Options
	conn   *queue.Conn
	ledger *ledger.Ledger
	roster *roster
	start  time.Time
	// queued holds the time at which each open task was last queued, and repaired the time of the last repair.
	queued   map[string]time.Time
	repaired time.Time
}

// Run serves a hunt until it is complete or its time is over, and returns its ledger. It resumes the stored hunt if
// there is one, and else begins with fresh.
func Run(ctx context.Context, conn *queue.Conn, fresh *ledger.Ledger, o Options) (*ledger.Ledger, error) {
	if err := conn.Create(ctx, o.Replicas, o.AckWait); err != nil {
		return nil, err
	}
	l, err := takeOver(ctx, conn, fresh)
	if err != nil {
		return nil, err
	}
	l.Updated = time.Now()
	c := &coordinator{Options: o, conn: conn, ledger: l, start: l.Updated, queued: make(map[string]time.Time),
		roster: newRoster(queue.Terms{Build: l.Build, AckWait: o.AckWait}, l.Workers, conn.Log)}
	if err := conn.HandleHeartbeats(c.roster.handle); err != nil {
		return nil, err
	}
	if err := c.serve(ctx); err != nil {
		return nil, err
	}
	c.roster.dismiss(ctx)
	l.Workers, l.Rate = nil, 0
	return l, conn.Save(ctx, l)
}

// OtherHunt is the error of [Run] if the stored hunt differs from the requested one.
type OtherHunt struct {
	error
	Stored *ledger.Ledger
}

// takeOver returns the stored ledger or fresh. It saves the ledger, which stops any earlier coordinator.
func takeOver(ctx context.Context, conn *queue.Conn, fresh *ledger.Ledger) (*ledger.Ledger, error) {
	for {
		l, err := conn.Load(ctx)
		if err != nil {
			return nil, err
		}
		if l == nil {
			l = fresh
		}
		if d := l.Difference(fresh); d != "" {
			err := fmt.Errorf("the stored hunt %q has %s; begin a new one with --name", conn.Name, d)
			return nil, &OtherHunt{err, l}
		}
		l.Updated = time.Now()
		if err := conn.Save(ctx, l); !errors.Is(err, queue.ErrReplaced) {
			return l, err
		}
	}
}

// serve repeats rounds until no task is open, or the time is over and no worker is left to finish the open ones.
func (c *coordinator) serve(ctx context.Context) error {
	results, err := c.conn.Results(ctx)
	if err != nil {
		return err
	}
	var batch []queue.Delivery[ledger.Result]
	for l := c.ledger; ; {
		if err := c.count(ctx, batch); err != nil {
			return err
		}
		late := c.Time > 0 && time.Since(c.start) > c.Time
		if !late {
			l.Plan(min(2*max(1, l.Slots()), maxOpen), c.TaskTime) // for each slot, one task runs and one waits
		}
		if err := c.conn.Save(ctx, l); err != nil {
			return err
		}
		for _, d := range batch {
			_ = d.Ack() // or else the result comes again, and does not count
		}
		c.Progress(l)
		if len(l.Open) == 0 || late && len(l.Workers) == 0 {
			return nil
		}
		if err := c.enqueue(ctx); err != nil {
			return err
		}
		if batch, err = results.Fetch(ctx, max(1, len(l.Open)/4)); err != nil {
			return err
		}
	}
}

// count adds results to the ledger, stores their findings, and updates the statistics.
func (c *coordinator) count(ctx context.Context, batch []queue.Delivery[ledger.Result]) error {
	writes, ctx := errgroup.WithContext(ctx)
	writes.SetLimit(parallelWrites)
	l, runs := c.ledger, 0
	for _, d := range batch {
		if !l.Count(&d.Value) {
			continue
		}
		runs += d.Value.Summary.Runs
		if len(d.Value.Findings) > 0 {
			writes.Go(func() error { return c.conn.PutFindings(ctx, &d.Value) })
		}
	}
	now := time.Now()
	if passed := now.Sub(l.Updated); passed > 0 {
		weight := min(1, passed.Seconds()/min(now.Sub(c.start), rateWindow).Seconds())
		l.Rate += weight * (float64(runs)/passed.Seconds() - l.Rate)
		l.Elapsed += passed
	}
	l.Updated, l.Workers = now, c.roster.alive()
	return writes.Wait()
}

// enqueue queues the new tasks. From time to time it also queues overdue ones again, in case a server has lost the task
// or its result.
func (c *coordinator) enqueue(ctx context.Context) (err error) {
	now, overdue := time.Now(), 2*c.AckWait
	repair, idle := now.Sub(c.repaired) > overdue, false
	if repair {
		// The tasks that the stream still has while its consumer is idle will never be delivered.
		if idle, err = c.conn.Idle(ctx); err != nil {
			return err
		}
		c.repaired = now
	}
	maps.DeleteFunc(c.queued, func(key string, at time.Time) bool {
		_, open := c.ledger.Open[key]
		return !open || repair && now.Sub(at) > overdue
	})
	writes, ctx := errgroup.WithContext(ctx)
	writes.SetLimit(parallelWrites)
	for key, t := range c.ledger.Open {
		if _, queued := c.queued[key]; !queued {
			c.queued[key] = now
			writes.Go(func() error { return c.conn.PutTask(ctx, t, idle) })
		}
	}
	return writes.Wait()
}
