package inflight

import (
	"cmp"
	"fmt"
	"os"
	"runtime"
	"slices"
	"strings"
	"time"

	"schism/scenarios/internal/observe/expense"
	"schism/scenarios/internal/observe/stall"
)

// exitNoVerdict is the exit code of the commands for a run without a verdict.
const exitNoVerdict = 3

// defaultHangLimit is the real time that a run may spend in one event, unless SCHISM_HANG is set.
const defaultHangLimit = 30 * time.Second

// AbortHangs makes a run that is stuck in one event end the process. It returns an error if SCHISM_HANG is malformed,
// or a variable that bounds the CPU time of whole programs.
func AbortHangs() error {
	limit, err := hangLimit()
	if err != nil {
		return err
	}
	stall.Detect(limit, abort)
	return expense.CheckEnvironment()
}

// hangLimit returns the value of SCHISM_HANG, or its default.
func hangLimit() (time.Duration, error) {
	text := cmp.Or(os.Getenv("SCHISM_HANG"), defaultHangLimit.String())
	limit, err := time.ParseDuration(text)
	if err != nil || limit < 0 {
		return 0, fmt.Errorf("SCHISM_HANG=%q: want a duration such as 2m, or 0", text)
	}
	return limit, nil
}

// abort ends the process, because a run of a scenario is stuck. The oldest run of that scenario in flight gets the
// blame. Without one, abort prints the reason itself.
func abort(scenario string, limit time.Duration) {
	record.Lock()
	time.Sleep(min(limit, time.Second)) // healthy runs end meanwhile, and the lock keeps new ones from starting
	text := fmt.Sprintf("the run was aborted without a verdict: it made no progress for %v of real time; "+
		"SCHISM_HANG sets this limit\n%s", limit, stuckStacks())
	var oldest *slot
	for _, s := range record.slots {
		if e := s.entry; e != nil && e.Scenario == scenario && (oldest == nil || e.Start.Before(oldest.entry.Start)) {
			oldest = s
		}
	}
	if oldest == nil {
		fmt.Fprintf(os.Stderr, "schism: %s: %s", scenario, text)
	} else {
		oldest.entry.Hang = text
		oldest.set(oldest.entry)
	}
	os.Exit(exitNoVerdict)
}

// maxStackLines bounds the lines of one stack, which has two for each call.
const maxStackLines = 20

// stuckStacks returns the innermost calls of the goroutines that are inside a world. Of goroutines that the world has
// called in the same place, it has the first.
func stuckStacks() (text string) {
	dump := make([]byte, 1<<20)
	var seen []string
	for stack := range strings.SplitSeq(string(dump[:runtime.Stack(dump, true)]), "\n\n") {
		calls, _, inside := strings.Cut(stack, "\nschism/sim.(*World).")
		lines := strings.Split(calls, "\n")
		if outermost := lines[len(lines)-1]; inside && !slices.Contains(seen, outermost) {
			seen = append(seen, outermost)
			text += strings.Join(lines[:min(len(lines), 1+maxStackLines)], "\n") + "\n"
		}
	}
	return text
}
