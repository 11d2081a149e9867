package command

import (
	"context"
	"fmt"
	"os"
	"os/signal"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"schism/scenarios/tool/inflight"
)

// An interrupt ends each subcommand within seconds, although a run may take minutes. The runs of hunt and ci are in a
// worker, which their supervisor kills; see supervise.go. Other subcommands end their own process. They do not abort
// their runs one by one instead, since an aborted run would mislead the code that waits for it: it would look like a
// stale case, a failed trial run or a system that is not deterministic.

// exitGrace is the time in which an interrupted subcommand can print the results that it has.
const exitGrace = 2 * time.Second

// notifyInterrupt returns a context that ends with the first of [inflight.Interrupts]. A second interrupt has its
// usual effect, and so ends even a run that never ends.
func notifyInterrupt() (context.Context, context.CancelFunc) {
	ctx, stop := signal.NotifyContext(context.Background(), inflight.Interrupts...)
	context.AfterFunc(ctx, func() { time.AfterFunc(inflight.EchoTime, stop) })
	return ctx, stop
}

// ignoreBrokenPipe keeps the process alive if the reader of its output has gone, as after a lost SSH connection, so
// that it can still write its files.
func ignoreBrokenPipe() {
	const brokenPipe = syscall.Signal(13) // package syscall has no name for SIGPIPE on js
	signal.Ignore(brokenPipe)
}

// interruptible calls work, and ends the process if work continues for long after the end of ctx. It does not end a
// process that only lends itself to the command, as that of a test may.
func (p *program) interruptible(ctx context.Context, work func() error) error {
	done := make(chan struct{})
	defer close(done)
	if p.worker != nil {
		defer context.AfterFunc(ctx, func() {
			select {
			case <-done:
			case <-time.After(exitGrace):
				fmt.Fprintf(os.Stderr, "\n%s: interrupted; the run in progress has no verdict\n", p.name)
				os.Exit(int(exitInterrupted))
			}
		})()
	}
	err := work()
	if ctx.Err() != nil {
		return exitInterrupted
	}
	return err
}

// endAtInterrupt makes all the work of the subcommand c interruptible, and returns c.
func (p *program) endAtInterrupt(c *cobra.Command) *cobra.Command {
	run := c.RunE
	c.RunE = func(c *cobra.Command, args []string) error {
		return p.interruptible(c.Context(), func() error { return run(c, args) })
	}
	return c
}
