package scenarios

import (
	"context"
	"fmt"
	"io"
	"time"

	"schism/scenarios/internal/failure/shrink"
)

// ShrinkOptions configures [Shrink]. The zero value searches to the end. Its fields are:
//
//	Runs     int            // the budget in runs
//	Events   uint64         // the budget in events of all runs
//	Time     time.Duration  // aborts the search after this real time
//	Workers  int            // parallel runs; 0 is one for each processor
//	Progress func(*Shrunk)  // called with each smaller case
//	Tried    func(runs int) // called after each try
//
// Unless Time aborts the search, the result depends only on the case and the budget.
type ShrinkOptions = shrink.ShrinkOptions

// ShrinkBudget returns the options with which tests and the subcommand ci shrink a failure of s: 3000 runs, or fewer if
// the system has a Cost, and 20 million events.
//
// The number of runs is divided by System.Cost, but is at least 300. The subcommand shrink takes its limits from --runs
// and --events. With the same limits, a failure shrinks to the same case on every computer.
//
// Shrinking also stops when it is interrupted or its time runs out, and then returns the smallest case so far. The time
// limit is --time for shrink, and --shrink-time for ci. A test may use a third of the time that remains until it times
// out.
func ShrinkBudget(s *Scenario) ShrinkOptions { return shrink.Budget(s) }

// Shrunk is the result of [Shrink]. Its fields are:
//
//	Case     *Case          // the smallest case found
//	From, To Size           // the sizes of the original case and of Case
//	Runs     int            // the number of runs
//	Wall     time.Duration  // the real time of the search
//	Done     bool           // the search is complete
//	Aborted  bool           // the time limit or the context has ended it
//
// Its method String returns the sizes, and Note the reason why the search is not complete.
type Shrunk = shrink.Shrunk

// Size is the size of a case: its numbers of Faults, Ops, Servers and Events.
type Size = shrink.Size

// Shrink searches for a smaller case whose first violation has the same ID as that of c. First it removes faults,
// operations, clients and servers. Then it simplifies the network, the disks and the faults, and finally it makes times
// shorter and rounder. If the violation needs bad luck, such as several losses in a row, the result has them as pins.
// It may have another seed, and the violation may come about in another way: only its ID and its subkind are preserved.
// It ends with a recovery, so that it passes once the bug is fixed, and its [Guard] holds the original run.
func Shrink(ctx context.Context, c *Case, o ShrinkOptions) (*Shrunk, error) {
	return shrink.Shrink(ctx, c, o)
}

// shrinkProgress returns a ShrinkOptions.Progress for tests. It prints the size of the named case, at most every ten
// seconds.
func shrinkProgress(w io.Writer, name string) func(*Shrunk) {
	const every = 10 * time.Second
	next := every
	return func(s *Shrunk) {
		if s.Wall >= next {
			next = s.Wall + every
			fmt.Fprintf(w, "schism: shrinking %s: %s so far\n", name, s)
		}
	}
}
