package command

// This file implements the flag --timeout of ci and hunt.
//
// One call may consist of several processes: the installed command, a container, the user's test and its worker. Each
// of them reads the flag from its arguments, and inherits the start of the call. So all have the same deadline, at
// which each interrupts itself and its children.

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"schism/cmd/internal/child"
	"schism/scenarios"
	"schism/scenarios/tool/ending"
)

const (
	timeoutFlag = "timeout"
	// timeoutHelp is a paragraph in the help of the subcommands with the flag.
	timeoutHelp = "--time only keeps further seeds from starting. --timeout bounds the whole call, including its\n" +
		"builds, and ends it within seconds. The exit code is then 1 with a violation, and otherwise 3.\n\n"
	// callStartVariable passes the start of a call with a timeout to its other processes.
	callStartVariable = "SCHISM_INTERNAL_CALL_START"
	// clockSlack is the greatest difference that is expected between the clocks of those processes.
	clockSlack = 250 * time.Millisecond
)

// processStart precedes the code of a user's test or main function, which may build servers for minutes.
var processStart = time.Now()

// errTimeout is the cause with which the timeout cancels the context of a call. The context has no deadline, since a
// hunt takes that for the end of --time, and lets its runs continue.
var errTimeout = errors.New("--timeout has ended the call")

// timeout is the bound on one call. The zero value is no bound.
type timeout struct {
	limit time.Duration
	start time.Time
	// outer is the context of the call without the bound.
	outer context.Context
}

// timeoutKey is the key of the timeout in the context of a call.
type timeoutKey struct{}

func timeoutOf(ctx context.Context) timeout {
	t, _ := ctx.Value(timeoutKey{}).(timeout)
	return t
}

// isTimedOut reports whether the timeout has ended the call, and isInterrupted whether anything else has.
func isTimedOut(ctx context.Context) bool    { return context.Cause(ctx) == errTimeout }
func isInterrupted(ctx context.Context) bool { return ctx.Err() != nil && !isTimedOut(ctx) }

// addTimeoutFlag adds the flag to a subcommand, unless [MainWithFlag] has given its name another meaning.
func (p *program) addTimeoutFlag(c *cobra.Command) {
	if p.flag.name != timeoutFlag {
		c.Flags().Duration(timeoutFlag, 0, "end the whole call after this real time; 0 is never")
	}
}

// timeoutIn returns the value of the flag in a command line, or 0. The subcommand reports a malformed line later.
func (p *program) timeoutIn(args []string) (limit time.Duration) {
	mayBeFlag := func(arg string) bool { return strings.HasPrefix(arg, "--"+timeoutFlag) }
	if p.flag.name == timeoutFlag || !slices.ContainsFunc(args, mayBeFlag) {
		return 0
	}

	_, args = cutFlag(inFlag, args)
	c, _ := p.parseCall(args)
	for _, f := range c.flags {
		if f.name == timeoutFlag && (c.verb == "ci" || c.verb == "hunt") {
			limit, _ = time.ParseDuration(f.value)
		}
	}
	return limit
}

// withTimeout calls work with a context that the timeout in the command line args ends, if there is one.
func (p *program) withTimeout(ctx context.Context, args []string, stderr io.Writer,
	work func(context.Context) error) error {
	limit := p.timeoutIn(args)
	switch {
	case limit < 0:
		return errors.New("--timeout must not be negative")
	case limit == 0 || timeoutOf(ctx).limit > 0: // the subcommand maelstrom has started the timeout before its build
		return work(ctx)
	}

	t := timeout{limit: limit, start: time.Now(), outer: ctx}
	if p.ownsProcess() {
		t.start = shareCallStart()
	}
	ctx, stop := t.begin(p.forwards)
	defer stop()

	err := work(ctx)
	if code, _ := errors.AsType[exitCode](err); isTimedOut(ctx) && code >= exitInterrupted {
		fmt.Fprintf(stderr, "%s: --timeout %s has ended the call after %.1f s, before it had a result: no verdict\n",
			p.name, plain(limit), time.Since(t.start).Seconds())
		return exitUnknown
	}
	return err
}

// shareCallStart returns the start of the call, and passes it to the children of this process.
func shareCallStart() time.Time {
	start, err := time.Parse(time.RFC3339Nano, os.Getenv(callStartVariable))
	if err != nil || start.After(processStart) { // the clock of a container may be behind
		start = processStart
	}
	os.Setenv(callStartVariable, start.Format(time.RFC3339Nano))
	return start
}

// begin returns the context of the call. If the call may be forwarded, the timeout also ends a test that has not yet
// reached its subcommand.
func (t timeout) begin(forwards bool) (_ context.Context, stop func()) {
	ctx, cancel := context.WithCancelCause(context.WithValue(context.WithoutCancel(t.outer), timeoutKey{}, t))
	deadline := t.start.Add(t.limit)
	timer := time.AfterFunc(time.Until(deadline), func() {
		isFirst := ctx.Err() == nil // a second interrupt would end the test without its report
		cancel(errTimeout)
		if forwards && isFirst {
			child.Terminate()
		}
	})

	// The parent's timer may fire just before this one, and its interrupt then stands for the timeout.
	stopWaiting := context.AfterFunc(t.outer, func() {
		if time.Until(deadline) < clockSlack {
			cancel(errTimeout)
		} else {
			cancel(nil)
		}
	})
	return ctx, func() {
		timer.Stop()
		stopWaiting()
		cancel(nil)
	}
}

// withoutTimeout returns the context for a child that ends by itself at the timeout, and must not be killed before it
// has printed its result.
func withoutTimeout(ctx context.Context) context.Context {
	if t := timeoutOf(ctx); t.limit > 0 {
		return t.outer
	}
	return ctx
}

// clause returns the end of the first line of a call, such as "; timeout 10m", or "" if there is no timeout.
func (t timeout) clause() string {
	if t.limit == 0 {
		return ""
	}
	return "; timeout " + plain(t.limit)
}

// addTimeout completes the result of a call with a timeout. The other figures count only the time of the runs.
func addTimeout(ctx context.Context, r *scenarios.Result) {
	t := timeoutOf(ctx)
	if t.limit == 0 {
		return
	}

	took := time.Since(t.start)
	r.Figures = append(r.Figures, fmt.Sprintf("the whole call took %.1f s%s", took.Seconds(), t.clause()))
	if isTimedOut(ctx) {
		r.End = ending.Timeout
	}
}
