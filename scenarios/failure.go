package scenarios

import (
	"context"

	"schism/scenarios/internal/cases/casefiles"
	"schism/scenarios/internal/failure/corpus"
	"schism/scenarios/internal/failure/explain"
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
// It ends with a recovery, so that it passes once the bug is fixed, and its Guard holds the original run.
func Shrink(ctx context.Context, c *Case, o ShrinkOptions) (*Shrunk, error) {
	return shrink.Shrink(ctx, c, o)
}

// ExplainOptions configures the searches of [NearestPassing] and [NoReturn]. Workers and Progress do not affect the
// results.
//
//	Workers       int                 // parallel runs; 0 is one for each processor
//	Progress      func(done, all int) // called after each run
//	Prefixes      int                 // points from which NoReturn continues the run; 0 is 16
//	Continuations int                 // runs from each point; 0 is 40
type ExplainOptions = explain.ExplainOptions

// Neighbours is the result of [NearestPassing]: the cases that differ from the given one by a single change.
//
//	Nearest *Change  // the smallest change that passes, or nil
//	Tried   []Change // all changes that were tried, the smallest first
//	Left    int      // changes beyond the limit
//	Done    bool     // the search was not interrupted
type Neighbours = explain.Neighbours

// NoReturn searches for the point of no return of a case: the event after which the violation needs neither another
// fault nor luck.
//
// It repeats the run of the case up to an event, and continues from there many times. In a continuation the clients do
// the same as in the case. Everything else is drawn from a different seed for each continuation, even where the case
// has pins: delays, losses, timers, and the order of simultaneous events. There are two kinds of continuation. In a
// calm one the remaining faults do nothing, except for a recovery of everything or of a core. In the other kind the
// schedule goes on. The difference between their failure rates is the effect of the remaining faults.
//
// A continuation ends without the violation once it has twice as many events as the case, and 2000 more. If the
// violation is a livelock, a continuation has only the limits of an ordinary run, which takes long.
func NoReturn(ctx context.Context, c *Case, o ExplainOptions) (*PointOfNoReturn, error) {
	return explain.NoReturn(ctx, c, o)
}

// NearestPassing searches for the smallest single change with which the case passes. The changes, from the smallest to
// the largest, are
//
//  1. a fault comes 1 ms earlier or later;
//  2. a fault comes 10 % earlier or later;
//  3. a fault is replaced by a plainer one, see [nemesis.Fault];
//  4. a fault is left out;
//  5. a client's pause before an operation is 1 ms longer or shorter;
//  6. such a pause is 10 % longer or shorter;
//  7. an operation is left out, but not the pause before it.
//
// Changes of the same kind are in the order of the schedule or of the workload. Changes of the workload, 5 to 7, are
// tried only if no change of the schedule is enough.
//
// A run can pass only if the system recovers from all faults. Many failing cases contain no recovery: the run ends with
// the violation before it, or the violation is that the faults lasted too long. The search therefore adds a recovery,
// long after the violation if that ended the run, else at the end of the schedule. If the case itself then passes, or
// fails with another violation, the search goes on without the recovery.
func NearestPassing(ctx context.Context, c *Case, o ExplainOptions) (*Neighbours, error) {
	return explain.NearestPassing(ctx, c, o)
}

// PointOfNoReturn is the result of [NoReturn]: the event after which the violation was inevitable.
//
//	Prefixes []Prefix   // evenly spaced prefixes of the run
//	Point    *Prefix    // the shortest prefix after which nearly all runs fail, or nil
//	Last     uint64     // the event at which the search ends
//	Event    *SliceLine // the last cause within Point, or nil
//	Done     bool       // the search was not interrupted
type PointOfNoReturn = explain.PointOfNoReturn

// CasesDir is the directory of the built-in corpus, relative to the directory of this package. Its cases are replayed
// before new seeds are tried.
const CasesDir = "testdata/cases"

// CorpusCase is a case of a corpus, with the name of its file.
//
// Its method Check runs a regression case with its own seed, and as a fixed list of variants.
//
// The shrunk run and the original run each have variants. A run with up to 32 faults and operations has 150 variants.
// They change the seed, drop the pins, or scale the gaps between events to between 75 and 300 %. A larger run has 50
// variants, which have other seeds. Both numbers are divided by System.Cost, but are at least 4.
//
// If the elections of a small run, or of a test in steps, now come at other times, further variants move with them.
//
// A stall of a whole program aims at the statement that it hit in the failure. If that statement is gone, some variants
// try the other lines of its function. If the stall hits none of them either, the case is weakened. A stall at a change
// of a file is also tried at the changes around it.
//
// A fault that waits for the mark few-copies cannot happen once the bug is fixed. If no run reaches that mark, half of
// the variants inject the fault after one of the first acknowledged writes instead.
//
// If the case lacks a setting for which the test now lists several values, it also runs with each of them.
//
// A variant without a verdict is replaced by another one. If a run needs more replacements than half its number of
// variants, the case has no verdict.
//
// A run with a known finding neither fails a regression case nor counts for it, and is replaced too. The case is
// weakened if less than half of the shrunk run's variants are left, or if the known finding has the violation that the
// case guards against. It is also weakened if the test has lost one of its settings, or the check that found its bug.
//
// This command shows its fields and methods:
//
//	go doc schism/scenarios/internal/failure/corpus.CorpusCase
type CorpusCase = corpus.CorpusCase

// CaseFiles returns the case files in a directory, sorted by name. It does not enter subdirectories, and leaves out
// hidden files, such as the lock files of editors.
func CaseFiles(dir string) ([]string, error) { return casefiles.List(dir) }

// CaseStatus is the outcome of checking a saved case.
type CaseStatus = corpus.CaseStatus

// The outcomes of the method Check of [CorpusCase].
const (
	// CasePassed means that all runs of the case are valid, as it expects.
	CasePassed CaseStatus = corpus.CasePassed
	// CaseWeakened means that a regression case passes, but may no longer reach its bug.
	CaseWeakened CaseStatus = corpus.CaseWeakened
	// CaseReproduced means that the case of a failure fails exactly as it was saved. If another simulator has saved
	// it, a run or a variant with its violation is enough.
	CaseReproduced CaseStatus = corpus.CaseReproduced
	// CaseRegressed means that a run has a violation, although the case expects none. That run may be a variant.
	CaseRegressed CaseStatus = corpus.CaseRegressed
	// CaseStale means that the run differs from the saved one, and that this counts as a failure.
	CaseStale CaseStatus = corpus.CaseStale
	// CaseUnknown means that a run of a regression case has no verdict, or that a failure which another simulator has
	// saved is not reproduced.
	CaseUnknown CaseStatus = corpus.CaseUnknown
)

// CaseResult is the result of the method Check of [CorpusCase].
//
// This command shows its fields and methods:
//
//	go doc schism/scenarios/internal/failure/corpus.Conclusion
type CaseResult = corpus.Conclusion
