package command

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"time"

	"schism/cmd/schism/mutation"
)

// batch is the runs of a scenario with the seeds from first to last.
type batch struct {
	scenario    string
	first, last int
}

// batchResult is the result of a batch.
type batchResult struct {
	// failure describes the first run that is not valid; it is "" if all are.
	failure string
	events  uint64
	cpu     time.Duration
	// reached has the numbers of the bugs that a survey has reached.
	reached map[int]bool
}

// batchRunner runs a batch with the bug that has the given number. If that takes longer than limit, a step hangs.
type batchRunner func(ctx context.Context, b batch, bug int, limit time.Duration) (batchResult, error)

// processOf returns a runner that starts binary for each batch, since a bug can hang or crash the process.
func processOf(binary string) batchRunner {
	return func(ctx context.Context, b batch, bug int, limit time.Duration) (batchResult, error) {
		for wait := limit; ; wait *= 2 { // on a busy machine the process gets only a part of the time
			limited, cancel := context.WithTimeout(ctx, wait)
			r, err := b.runProcess(limited, binary, bug)
			killed := limited.Err() != nil
			cancel()
			switch {
			case ctx.Err() != nil:
				return r, ctx.Err()
			case !killed:
				return r, err
			case r.cpu > limit/2:
				r.failure = b.scenario + " hangs"
				return r, nil
			}
		}
	}
}

// runProcess runs the batch in a process of binary.
func (b batch) runProcess(ctx context.Context, binary string, bug int) (r batchResult, err error) {
	run := exec.CommandContext(ctx, binary, "hunt", b.scenario, "--seeds", fmt.Sprintf("%d-%d", b.first, b.last),
		"--workers", "1", "--json")
	run.Env = append(os.Environ(), mutation.Switch+"="+strconv.Itoa(bug), "GOMAXPROCS=1", rebuildVariable+"=0",
		"SCHISM_WATCH=0", "SCHISM_HANG=0") // the caller handles crashes and hangs, by the CPU time of this one process
	var stdout, stderr bytes.Buffer
	run.Stdout, run.Stderr = &stdout, &stderr
	if err := run.Run(); run.ProcessState == nil {
		return r, fmt.Errorf("start the hunt: %w", err)
	}
	r.cpu, r.reached = run.ProcessState.UserTime()+run.ProcessState.SystemTime(), map[int]bool{}
	for line := range strings.Lines(stderr.String()) {
		if number, err := strconv.Atoi(strings.TrimSpace(strings.TrimPrefix(line, mutation.Reached))); err == nil {
			r.reached[number] = true
		}
	}
	var hunt huntJSON
	if json.Unmarshal(stdout.Bytes(), &hunt) != nil {
		r.failure = fmt.Sprintf("%s ends the process: %v", b.scenario, run.ProcessState)
	} else if len(hunt.Findings) > 0 {
		f := hunt.Findings[0]
		r.failure = fmt.Sprintf("%s in %s, seed %d", f.ID, f.Scenario, f.Seed)
	} else if len(hunt.Slow) > 0 {
		r.failure = fmt.Sprintf("%s above its baseline in %s", hunt.Slow[0].ID, b.scenario)
	}
	r.events = hunt.Events
	return r, nil
}
