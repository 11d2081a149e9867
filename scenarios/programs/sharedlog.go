package programs

import (
	"cmp"
	"fmt"
	"io"
	"os"
	"sync"

	"schism/scenarios/harness"
)

// sharedLog prints the logs of many runs, with a line between those of two. They may alternate if a hunt has
// several workers.
type sharedLog struct {
	mu sync.Mutex
	// to is nil for the current os.Stderr.
	to io.Writer
	// runs counts the runs that have printed something, and last is the one that did so last.
	runs int
	last *runLog
}

// stderrLog gets the logs of all runs if SCHISM_LOG is set.
var stderrLog sharedLog

// runLog is the writer of one run.
type runLog struct {
	*sharedLog
	number int
	// repeats reports whether the run only examines another one. Such a run prints nothing: its lines are not new.
	repeats func() bool
	// hasDeparted reports the exception: a rerun that has begun its extra time, on which a verdict may rest.
	hasDeparted func() bool
}

func newRunLog(r *harness.Run) *runLog {
	return &runLog{sharedLog: &stderrLog, repeats: r.Repeats,
		hasDeparted: func() bool { return harness.HasDeparted(r) }}
}

func (l *runLog) Write(line []byte) (int, error) {
	if l.repeats() && !l.hasDeparted() {
		return len(line), nil
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	to := cmp.Or[io.Writer](l.to, os.Stderr)
	if l.number == 0 {
		l.runs++
		l.number = l.runs
		remark := ""
		if l.hasDeparted() {
			remark = ": a rerun that gives the servers extra time, without the lines that it repeats"
		}
		fmt.Fprintf(to, "=== run %d begins%s\n", l.number, remark)
	} else if l.last != l {
		fmt.Fprintf(to, "=== run %d continues\n", l.number)
	}
	l.last = l
	return to.Write(line)
}
