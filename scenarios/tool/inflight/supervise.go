package inflight

import (
	"context"
	"errors"
	"os"
	"os/signal"
	"time"

	"schism/scenarios/internal/process/handover"
	"schism/scenarios/internal/process/waiting"
)

// Ending is the result of [Supervise].
type Ending struct {
	// Exited is set if the worker has ended in order, with [Exit] and this Code. The other fields are empty then.
	Exited bool
	Code   int
	// Status describes the end of the process, such as "exit status 2".
	Status string
	// Found lists the failures that the worker had found, and Passed its other finished runs. Lost lists the runs that
	// it did not finish.
	Found, Passed []Run
	Lost          []Loss
	// State is the JSON of the latest [Checkpoint], or nil.
	State []byte
}

// searchTime bounds the search for the run that has ended a worker.
const searchTime = time.Minute

// Supervise runs this program with the given arguments as a worker, and waits for it. It returns nil if no worker can
// be started; the caller then does the work itself.
//
// The end of ctx interrupts the worker. A second interrupt kills it, and so does the end of the duration grace,
// unless that is 0.
func Supervise(ctx context.Context, args []string, grace time.Duration) *Ending {
	c, err := newChild(worker, args)
	if err != nil {
		return nil
	}
	defer c.close()
	endListening, err := c.listen()
	if err != nil {
		return nil
	}
	c.Stdout = os.Stdout
	c.Stderr = os.Stderr
	if c.Start() != nil {
		endListening()
		return nil
	}

	c.wait(ctx, grace)
	messages := endListening()
	if messages.exit != nil {
		return &Ending{Exited: true, Code: *messages.exit}
	}
	entries, end := readEntries(c.dir), time.Now()
	e := &Ending{Status: c.ProcessState.String(), Lost: hangsOf(entries), State: messages.state}
	e.addTallies(messages.tallies, c.dir)
	if e.Lost == nil && ctx.Err() != nil {
		e.Lost = unfinished(entries, "the process was interrupted", end)
	}
	if e.Lost == nil {
		ctx, cancel := context.WithTimeout(ctx, searchTime)
		defer cancel()
		defer waiting.Report(os.Stderr, "looking for the run that has ended its process")()
		e.Lost = findCrash(ctx, entries, func(Run) (_, env []string) { return args, nil })
	}
	if e.Lost == nil {
		e.Lost = unfinished(entries, "the process ended ("+e.Status+")", end)
	}
	return e
}

// wait waits for the end of a worker; see Supervise.
func (c *child) wait(ctx context.Context, grace time.Duration) {
	signals := make(chan os.Signal, 2)
	signal.Notify(signals, Interrupts...)
	defer signal.Stop(signals)
	ended := make(chan error)
	go func() { ended <- c.Wait() }()
	var overdue <-chan time.Time
	var first time.Time
	for done := ctx.Done(); ; {
		select {
		case <-ended:
			return
		case <-done:
			_, _ = c.input.Write([]byte{0}) // fails if the worker has ended
			if done = nil; grace > 0 {
				overdue = time.After(grace)
			}
		case <-signals:
			if first.IsZero() {
				first = time.Now()
			}
			if time.Since(first) > EchoTime {
				_ = c.Process.Kill()
			}
		case <-overdue:
			_ = c.Process.Kill()
		}
	}
}

// Supervised reports whether this process is a worker. If so, the channel is closed when the worker is interrupted.
func Supervised() (<-chan struct{}, bool) { return interrupted, interrupted != nil }

// ReadOnce returns an input of the user's. A supervisor calls read, and its later workers get the result under the same
// key. If that fails, as on a full disk, a worker calls read too, unless the input is a stream: its own standard input
// is a pipe from the supervisor, which never ends.
func ReadOnce(key string, isStream bool, read func() ([]byte, error)) (data []byte, err error) {
	if handover.Take(key, &data) {
		return data, nil
	}
	if _, supervised := Supervised(); supervised && isStream {
		return nil, errors.New("the input could not be passed on through the temporary directory; name a regular file")
	}
	if data, err = read(); err == nil {
		handover.Offer(key, data)
	}
	return data, err
}

// Only returns the run that this worker must repeat alone, in place of its usual work; nil if there is none. The
// process exits once that run has ended.
func Only() *Run { return record.only }

// Exit ends a worker in order. Its supervisor cannot take this for an exit of the system under test.
func Exit(code int) {
	send(message{Exit: &code})
	os.Exit(code)
}
