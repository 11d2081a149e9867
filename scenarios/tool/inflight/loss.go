package inflight

import (
	"context"
	"fmt"
	"os"
	"slices"
	"time"

	"schism/scenarios/internal/process/ownpanic"
	"schism/sim/printable"
)

// CrashID is the ID of the finding for a run that ends its process.
const CrashID = "process-crash"

// Cause is the reason why a run was lost.
type Cause uint8

const (
	// Unfinished is a run that was in flight at the end of the process, and is not known to have caused it.
	Unfinished Cause = iota
	// Hung is a run that was aborted, because it was stuck in one event.
	Hung
	// Crashed is a run that ends a new process, too.
	Crashed
	// Panicked is a run in which schism's own code panics, also in a new process. It has no verdict.
	Panicked
)

// IsOwnPanic reports whether the output of a process ends with a panic of schism's own code, and not of the system
// under test.
func IsOwnPanic(output string) bool { return ownpanic.InOutput(output) }

// Loss is a run that its process did not finish.
type Loss struct {
	Run
	Cause Cause
	// Text describes the end of the run, in one or more lines.
	Text string
}

// hangsOf returns the loss of the run that has aborted the process, nil if none has.
func hangsOf(entries []entry) []Loss {
	if i := slices.IndexFunc(entries, func(e entry) bool { return e.Hang != "" }); i >= 0 {
		return []Loss{entries[i].loss(Hung, entries[i].Hang)}
	}
	return nil
}

// loss returns e as a loss.
func (e entry) loss(cause Cause, text string) Loss {
	if e.Violation != "" {
		text = fmt.Sprintf("the run fails with %s; while it was shrunk or explained, %s", e.Violation, text)
	}
	if e.Advice != "" {
		text += e.Advice + "\n"
	}
	return Loss{e.Run, cause, text}
}

// unfinished returns all entries as losses. The text event describes the end of the process, which was at the time end.
func unfinished(entries []entry, event string, end time.Time) (all []Loss) {
	for _, e := range entries {
		text := fmt.Sprintf("%s after %.1f s in this run", event, end.Sub(e.Start).Seconds())
		if len(entries) > 1 {
			text += ", with " + printable.Count(len(entries)-1, "other run") + " in flight"
		}
		all = append(all, e.loss(Unfinished, text+"\n"))
	}
	return all
}

// findCrash repeats each run alone, and returns the loss of the first one that ends its process; nil if none does
// before ctx ends. The function command returns the arguments and the further variables of the process for a run.
func findCrash(ctx context.Context, entries []entry, command func(Run) (args, env []string)) []Loss {
	for _, e := range entries {
		if e.Violation != "" || e.Case != "" || e.IsTrial { // a seed or a file does not repeat these
			continue
		}
		args, env := command(e.Run)
		if cause, text := repeat(ctx, e.Run, args, env); cause != Unfinished {
			return []Loss{e.loss(cause, text)}
		}
	}
	return nil
}

// repeat makes the run r in a new process. If the process dies meanwhile, text describes its end. Otherwise the cause
// is Unfinished.
func repeat(ctx context.Context, r Run, args, env []string) (_ Cause, text string) {
	c, err := newChild(worker, args)
	if err != nil {
		return Unfinished, ""
	}
	defer c.close()
	var output excerpt
	c.Env, c.Stdout, c.Stderr = append(c.Env, env...), &output, &output
	c.WaitDelay = time.Second // its own children may hold the output open
	if appendLine(c.dir, onlyFile, r) != nil || c.Start() != nil {
		return Unfinished, ""
	}
	defer context.AfterFunc(ctx, func() { _ = c.Process.Signal(os.Kill) })()
	_ = c.Wait() // it never exits with 0 by itself
	left := readEntries(c.dir)
	if ctx.Err() != nil || !slices.ContainsFunc(left, func(e entry) bool { return e.same(r) && e.Hang == "" }) {
		return Unfinished, ""
	}
	if IsOwnPanic(string(output.tail)) {
		return Panicked, "schism has panicked in its own code, so the run has no verdict\n" +
			"unless this message names a mistake in your test, it is a bug in schism:\n" + output.String()
	}
	return Crashed,
		fmt.Sprintf("the run ends the process, also when it is repeated alone: %v\n%s", c.ProcessState, &output)
}
