// Package child performs tasks in a child process, so that a stack overflow, an exit or an endless loop in the system
// under test does not take down the worker. The child is this program, which calls [Serve]. It is reused until it dies.
package child

import (
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"slices"
	"time"

	"schism/cmd/farm/internal/ledger"
	"schism/scenarios/harness"
	"schism/scenarios/tool"
	"schism/scenarios/tool/inflight"
)

// CrashID is the ID of the finding for a run that kills its process.
const CrashID = inflight.CrashID

// Executor performs tasks in one child process at a time.
type Executor struct {
	// Command is the executable of the child, with its arguments.
	Command []string
	// Timeout is the time after which a child that has not replied is killed.
	Timeout time.Duration
	Log     *log.Logger

	process *process
}

// Close ends the child.
func (e *Executor) Close() {
	if e.process != nil {
		e.process.kill()
		e.process = nil
	}
}

// Hunt runs the seeds of a task. If the child dies, Hunt runs them again one by one.
func (e *Executor) Hunt(ctx context.Context, t ledger.Task) (*ledger.Result, error) {
	whole, err := e.call(ctx, request{Task: t})
	if !isDeath(err) {
		return whole.Result, err
	}
	e.Log.Printf("%v: %v; running the seeds one by one", t, err)
	start, sum := time.Now(), &ledger.Result{Task: t}
	for i := range t.Seeds.Count() {
		single := t
		single.Seeds, single.First = t.Seeds.After(i, 1), t.First && i == 0
		r, err := e.huntSeed(ctx, single)
		if err != nil {
			return nil, err
		}
		sum.Add(r)
		if slices.ContainsFunc(r.Findings, func(f tool.Finding) bool { return f.Expected }) {
			break
		}
	}
	sum.Spent = time.Since(start)
	return sum, nil
}

// huntSeed runs a task with one seed. A crash is a finding if it recurs in a new process. A timeout depends on the
// machine, so it leaves the run without a verdict, and so does a panic of schism's own code.
func (e *Executor) huntSeed(ctx context.Context, t ledger.Task) (*ledger.Result, error) {
	answer, err := e.call(ctx, request{Task: t})
	if isDeath(err) && !errors.Is(err, errTimeout) {
		answer, err = e.call(ctx, request{Task: t})
	}
	if !isDeath(err) {
		return answer.Result, err
	}
	r, id := &ledger.Result{Task: t}, CrashID
	if d, _ := errors.AsType[*death](err); errors.Is(err, errTimeout) || inflight.IsOwnPanic(string(d.output)) {
		id = harness.UnknownID
	}
	r.AddUnfinished(t.Seeds.First, id)
	return r, nil
}

// Shrink returns a zip archive with the shrunk case of a failing run, and its reports. If shrinking kills the child,
// the case is not shrunk. If the run itself does, the archive has the last output of the child.
func (e *Executor) Shrink(ctx context.Context, t ledger.Task) ([]byte, error) {
	temp, err := os.MkdirTemp("", "schism-farm-") // a child that is killed cannot remove its own files
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(temp)

	answer, err := e.call(ctx, request{Task: t, ShrinkTime: e.Timeout / 2, Temp: temp})
	if isDeath(err) {
		answer, err = e.call(ctx, request{Task: t, Temp: temp})
	}
	if d, died := errors.AsType[*death](err); died {
		return archive(fmt.Sprintf("%s seed %v: %v\n\n%s", t.Scenario, t.Seeds, d, d.output), nil)
	}
	return answer.Archive, err
}

// call sends a request to the child, which it starts if necessary. The error is a *death only if the child had started.
func (e *Executor) call(ctx context.Context, r request) (answer reply, err error) {
	if e.process == nil {
		if e.process, err = start(ctx, e.Command); err != nil {
			return reply{}, err
		}
	}
	if e.process.build != r.Task.Build {
		return reply{}, fmt.Errorf("the task has the build %s, and the child process %s", r.Task.Build, e.process.build)
	}
	bounded, cancel := context.WithTimeoutCause(ctx, e.Timeout, errTimeout)
	defer cancel()
	if answer, err = e.process.call(bounded, r); err != nil {
		e.Close()
	}
	switch {
	case ctx.Err() != nil:
		return reply{}, ctx.Err()
	case answer.Error != "":
		return reply{}, errors.New(answer.Error)
	}
	return answer, err
}
