package explain

import (
	"context"
	"fmt"
	"math"
	"slices"
	"strings"

	"schism/scenarios/harness"
	"schism/scenarios/internal/failure/pool"
	"schism/sim"
	"schism/sim/printable"
)

// Prefix is the beginning of a run, together with the results of runs that begin with it and continue at random.
type Prefix struct {
	// Events is the number of events in the prefix, At the time of the last one.
	Events uint64
	At     sim.Time
	// Calm and Scheduled count the continuations that fail with the violation of the case: without further faults, and
	// with those that the schedule still contains.
	Calm, Scheduled Share
}

// Share counts runs, and those among them that failed.
type Share struct{ Failed, Runs int }

// Interval returns the 95 % confidence interval of the probability that a run fails, by Wilson's score.
func (s Share) Interval() (lo, hi float64) {
	if s.Runs == 0 {
		return 0, 1
	}
	const z = 1.959964 // the two-sided 95 % quantile of the normal distribution
	n := float64(s.Runs)
	share := float64(s.Failed) / n
	middle := (share + z*z/(2*n)) / (1 + z*z/n)
	reach := z / (1 + z*z/n) * math.Sqrt(share*(1-share)/n+z*z/(4*n*n))
	return max(0, middle-reach), min(1, middle+reach)
}

// String returns "38/40  84 …  99 %".
func (s Share) String() string {
	lo, hi := s.Interval()
	return fmt.Sprintf("%4d/%-4d %3.0f … %3.0f %%", s.Failed, s.Runs, 100*lo, 100*hi)
}

// nearlyAll reports whether at least 90 % of the runs failed.
func (s Share) nearlyAll() bool { return s.Runs > 0 && 10*s.Failed >= 9*s.Runs }

// PointOfNoReturn is the result of [NoReturn]: the event after which the violation was inevitable.
type PointOfNoReturn struct {
	// Prefixes are evenly spaced by the number of events. The first one is empty.
	Prefixes []Prefix
	// Point is the shortest prefix from which nearly all continuations fail without further faults, as they do from all
	// longer prefixes that were tried; nil if there is none. A binary search between two of the Prefixes finds it.
	Point *Prefix
	// Last is the event at which the search ends: the one at which the violation was seen, or the last event of the
	// run.
	Last uint64
	// Event is the last line of the slice that lies within Point, nil if there is none.
	Event *harness.SliceLine
	// Done reports whether the search ran to its end, without an interruption.
	Done bool
}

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
func NoReturn(ctx context.Context, c *harness.Case, o ExplainOptions) (*PointOfNoReturn, error) {
	report, trace, err := Follow(c)
	if err != nil {
		return nil, err
	}
	if o.Prefixes <= 0 {
		o.Prefixes = 16
	}
	if o.Continuations <= 0 {
		o.Continuations = 40
	}
	s := &noReturnSearch{ctx: ctx, options: o, workers: pool.New(o.Workers), c: c, id: report.ID(), trace: trace,
		progress: progress{report: o.Progress}}
	s.workers.Done = s.add
	last := report.Events
	if !isAbsence(report) { // no later event can undo the violation
		last = min(report.Violations[0].Seq, last)
	}
	s.result.Last = last
	var at []uint64
	for i := range uint64(o.Prefixes) {
		if e := last * i / uint64(o.Prefixes); i == 0 || e > at[len(at)-1] {
			at = append(at, e)
		}
	}
	s.expected = 2 * len(at) * o.Continuations
	for _, events := range at {
		s.result.Prefixes = append(s.result.Prefixes, s.prefix(events))
	}
	s.findPoint(last)
	if s.result.Done = ctx.Err() == nil; !s.result.Done {
		s.result.Point = nil
	}
	if s.result.Point != nil {
		for _, l := range trace.investigate(nil, report).slice().Lines {
			if l.Seq <= s.result.Point.Events {
				s.result.Event = &l
			}
		}
	}
	return &s.result, nil
}

// noReturnSearch is the state of a search by [NoReturn].
type noReturnSearch struct {
	ctx     context.Context
	options ExplainOptions
	workers *pool.Pool
	c       *harness.Case
	// id is the ID of the violation.
	id     string
	trace  *causalTrace
	result PointOfNoReturn
	progress
}

// continuation is the result of one run after a prefix. The zero value stands for a run that was not made.
type continuation struct {
	isMade, hasFailed bool
	// hasSkipped is set if the run has left out a fault, because it is calm.
	hasSkipped bool
}

// shareOf counts the continuations.
func shareOf(all []continuation) (share Share) {
	for _, c := range all {
		if c.isMade {
			share.Runs++
		}
		if c.hasFailed {
			share.Failed++
		}
	}
	return share
}

// prefix returns the prefix with the given number of events, after both kinds of continuation.
func (s *noReturnSearch) prefix(events uint64) Prefix {
	calm := make([]continuation, s.options.Continuations)
	s.workers.All(s.ctx, len(calm), func(worker, i int) { calm[i] = s.continueAfter(events, true, worker, i) })

	scheduled := slices.Clone(calm)
	s.workers.All(s.ctx, len(calm), func(worker, i int) {
		if calm[i].hasSkipped { // otherwise it would be the same run
			scheduled[i] = s.continueAfter(events, false, worker, i)
		}
	})
	return Prefix{Events: events, At: s.trace.Events[events].At, Calm: shareOf(calm), Scheduled: shareOf(scheduled)}
}

// doomedPrefix returns the prefix with the given number of events if nearly all its calm continuations fail, and
// otherwise nil. Passing runs are the long ones, so it stops once too many have passed, as after 5 of 40.
func (s *noReturnSearch) doomedPrefix(events uint64) *Prefix {
	calm := make([]continuation, s.options.Continuations)
	for done := 0; done < len(calm); {
		batch := calm[done:min(done+s.workers.Workers(), len(calm))]
		s.workers.All(s.ctx, len(batch), func(worker, i int) {
			batch[i] = s.continueAfter(events, true, worker, done+i)
		})
		done += len(batch)

		share := shareOf(calm)
		left := len(calm) - done
		if best := (Share{Failed: share.Failed + left, Runs: share.Runs + left}); !best.nearlyAll() {
			return nil
		}
	}
	return &Prefix{Events: events, At: s.trace.Events[events].At, Calm: shareOf(calm)}
}

// spareContinued is the number of events that a continuation may have beyond twice those of the case.
const spareContinued = 2000

// continueAfter makes the i-th continuation after the given number of events, on a worker. calm selects its kind.
func (s *noReturnSearch) continueAfter(events uint64, calm bool, worker, i int) continuation {
	limit := 2*len(s.trace.Events) + spareContinued
	if s.id == harness.Livelock {
		limit = 0
	}
	seed := ^s.c.Seed + uint64(i) // far from the seeds near that of the case, which other runs use
	t := &harness.ForkPoint{After: events, Next: sim.NewSeeded(seed), Calm: calm}
	r, err := s.workers.Runner(worker, s.c).RunCase(s.c, harness.Options{MaxEvents: limit, Turn: t, NoDigest: true})
	return continuation{isMade: err == nil, hasFailed: err == nil && r.ID() == s.id, hasSkipped: t.HasSkipped}
}

// findPoint searches for the shortest prefix from which nearly all calm continuations fail. last is the event of the
// violation.
func (s *noReturnSearch) findPoint(last uint64) {
	all := s.result.Prefixes
	i := len(all)
	for i > 0 && all[i-1].Calm.nearlyAll() {
		i--
	}
	if i == 0 {
		s.result.Point = &all[0]
		return
	}
	below, above := all[i-1].Events, last
	if i < len(all) {
		above, s.result.Point = all[i].Events, &all[i]
	}
	for above-below > 1 && s.ctx.Err() == nil {
		middle := below + (above-below)/2
		if p := s.doomedPrefix(middle); p != nil {
			above, s.result.Point = middle, p
		} else {
			below = middle
		}
	}
}

// String returns the point of no return, and a table of the prefixes. Consecutive prefixes with equal results share a
// row.
func (f *PointOfNoReturn) String() string {
	var b strings.Builder
	switch {
	case !f.Done:
		b.WriteString("  stopped before the end\n")
	case f.Point == nil:
		fmt.Fprintf(&b, "  there is no point of no return: up to event %d it takes another fault, or luck\n", f.Last)
	default:
		fmt.Fprintf(&b, "  after event %d at t=%s, %d of %s %s without any further fault\n", f.Point.Events,
			f.Point.At, f.Point.Calm.Failed, printable.Count(f.Point.Calm.Runs, "continuation"),
			printable.Plural(f.Point.Calm.Failed, "fails", "fail"))
		if f.Event != nil {
			fmt.Fprintf(&b, "  the last line until then in \"What led to it\": t=%s  %s  %s\n",
				f.Event.At, f.Event.Who(), f.Event.Words())
		}
	}
	b.WriteString("  a continuation repeats the run up to an event, and then takes another seed;\n" +
		"  the table counts those that fail, with a 95 % confidence interval\n")
	const row = "  %14s  %11s  %-22s  %s\n"
	fmt.Fprintf(&b, row, "after event", "from time", "without further faults", "with the remaining faults")
	for rest := f.Prefixes; len(rest) > 0; {
		first, n := rest[0], 1
		events := fmt.Sprint(first.Events)
		for ; n < len(rest) && rest[n].Calm == first.Calm && rest[n].Scheduled == first.Scheduled; n++ {
			events = fmt.Sprint(first.Events, " to ", rest[n].Events)
		}
		fmt.Fprintf(&b, row, events, first.At, first.Calm, first.Scheduled)
		rest = rest[n:]
	}
	return b.String()
}
