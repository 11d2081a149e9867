package explain

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"schism/nemesis"
	"schism/scenarios/harness"
	"schism/scenarios/internal/failure/caseedit"
	"schism/scenarios/internal/failure/pool"
	"schism/scenarios/internal/faults/classify"
	"schism/sim"
	"schism/sim/printable"
)

// ExplainOptions configures the searches of [NearestPassing] and [NoReturn]. Workers and Progress do not affect the
// results.
type ExplainOptions struct {
	// Workers is the number of parallel runs; 0 is one for each processor.
	Workers int
	// Progress, if not nil, is called after each run with the numbers of runs done and expected. Calls do not overlap.
	Progress func(done, all int)
	// Prefixes is the number of points of the run from which NoReturn continues it, and Continuations the number of
	// runs from each of them; 0 is 16 and 40.
	Prefixes, Continuations int
}

// Change is a single change to a case, and the result of running the changed case.
type Change struct {
	// What describes the change: "340ms split leader+2 | rest: at 374ms".
	What string
	// ID is the ID of the first violation of the changed case, [harness.Clean] if it passes, or "unknown" without a
	// verdict.
	ID string

	// condition describes the change as a clause: `the fault "340ms split leader+2 | rest" comes at 374ms`.
	condition string
	apply     func(c *harness.Case)
}

// Neighbours is the result of [NearestPassing]: the cases that differ from the given one by a single change.
type Neighbours struct {
	// Nearest is the smallest change with which the case passes, nil if there is none.
	Nearest *Change
	// Tried lists the changes that were tried, the smallest first. Left is the number of changes beyond the limit,
	// which were not tried.
	Tried []Change
	Left  int
	// Done reports whether the search ran to its end, without an interruption.
	Done bool
}

// maxNeighbours is the maximum number of changes that are tried, for the schedule and for the workload each. If there
// are more, changes of the most numerous kind are dropped first. That spares the changes that leave out a whole fault
// or operation: they are few, and say most about the cause.
const maxNeighbours = 2000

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
// tried only if no change of a fault is enough. So are those of the lines "call", which are the workload of a script:
// with 300 calls, they would take 1,500 runs.
//
// A run can pass only if the system recovers from all faults. Many failing cases contain no recovery: the run ends with
// the violation before it, or the violation is that the faults lasted too long. The search therefore adds a recovery,
// long after the violation if that ended the run, else at the end of the schedule. If the case itself then passes, or
// fails with another violation, the search goes on without the recovery.
func NearestPassing(ctx context.Context, c *harness.Case, o ExplainOptions) (*Neighbours, error) {
	base := *c
	if err := base.Settle(); err != nil {
		return nil, err
	}
	if base.Expect == harness.Clean {
		return nil, fmt.Errorf("%s: %w", c.Name(), harness.ErrClean)
	}
	report, err := base.Run(harness.Options{})
	if err != nil {
		return nil, err
	}
	s := &neighbourSearch{ctx: ctx, workers: pool.New(o.Workers), base: base, endsRun: report.Violation != nil,
		at: time.Duration(report.Violations[0].At), progress: progress{report: o.Progress}}
	s.workers.Done = s.add
	s.addRecovery()
	s.tryAll(s.scheduleChanges(false)...)
	if s.result.Nearest == nil && ctx.Err() == nil {
		s.tryAll(append(s.scheduleChanges(true), s.workloadChanges()...)...)
	}
	s.result.Done = ctx.Err() == nil
	return &s.result, nil
}

// neighbourSearch is the state of a search by [NearestPassing].
type neighbourSearch struct {
	ctx     context.Context
	workers *pool.Pool
	base    harness.Case
	// endsRun reports whether the violation ends the run. at is the time of the violation.
	endsRun bool
	at      time.Duration
	// recovers reports whether each changed case gets a recovery at the end of its schedule.
	recovers bool
	result   Neighbours
	progress
}

// progress counts the runs of a search.
type progress struct {
	done, expected int
	// report is [ExplainOptions.Progress].
	report func(done, all int)
}

// add counts a run, and reports the progress.
func (p *progress) add() {
	if p.done++; p.report != nil {
		p.report(p.done, max(p.done, p.expected))
	}
}

// addRecovery adds a recovery to the base case, unless the case then passes or fails with another violation.
func (s *neighbourSearch) addRecovery() {
	c := s.base
	c.Schedule = slices.Clone(c.Schedule)
	if s.endsRun {
		caseedit.RecoverLate(&c, sim.Time(s.at))
	} else if len(c.Schedule) > 0 {
		c.Recover()
	}
	if r, err := c.Run(harness.Options{}); err == nil && r.ID() == c.Expect {
		s.base, s.recovers = c, !s.endsRun
	}
}

// tryAll runs the base case with each of the changes, given by kind, and adds the results.
func (s *neighbourSearch) tryAll(kinds ...[]Change) {
	s.result.Left += curtail(kinds, maxNeighbours)
	changes := slices.Concat(kinds...)
	s.expected += len(changes)
	s.workers.All(s.ctx, len(changes), func(worker, i int) { changes[i].ID = s.try(worker, &changes[i]) })
	for _, change := range changes {
		if change.ID == "" {
			continue // the search was interrupted, or the changed case is not valid
		}
		s.result.Tried = append(s.result.Tried, change)
		if change.ID == harness.Clean && s.result.Nearest == nil {
			s.result.Nearest = &change
		}
	}
}

// try runs the base case with the change. It returns the ID of the result, or "" if there was no run.
func (s *neighbourSearch) try(worker int, change *Change) string {
	c := s.base
	c.Workload, c.Schedule = c.Workload.Clone(), slices.Clone(c.Schedule)
	change.apply(&c)
	c.Schedule.Sort()
	if s.recovers && len(c.Schedule) > 0 {
		c.Recover()
	}
	if r := s.workers.Run(worker, &c, harness.Options{}); r != nil {
		return r.ID()
	}
	return ""
}

// curtail cuts the kinds of changes until at most limit changes are left in all. It always removes the last change of
// the most numerous kind. It returns the number of changes removed.
func curtail(kinds [][]Change, limit int) (left int) {
	all, largest := 0, 0
	for _, kind := range kinds {
		all, largest = all+len(kind), max(largest, len(kind))
	}
	for ; all-left > limit; largest-- {
		for i, kind := range kinds {
			if len(kind) >= largest && all-left > limit {
				kinds[i] = kind[:largest-1]
				left++
			}
		}
	}
	return left
}

// scheduleChanges returns the changes of either the calls or the faults of the schedule, by kind.
func (s *neighbourSearch) scheduleChanges(ofCalls bool) [][]Change {
	noun := "fault"
	if ofCalls {
		noun = "line"
	}

	var steps, tenths, plainer, fewer []Change
	for i, e := range s.base.Schedule {
		if e.Do == nemesis.Fault(nemesis.Recover{}) {
			continue // the recovery at the end is there for the checkers
		}
		if classify.IsCall(e) != ofCalls {
			continue
		}
		change := func(what, predicate string, f func(c *harness.Case)) Change {
			condition := fmt.Sprintf("the %s %q %s", noun, e, predicate)
			return Change{What: e.String() + ": " + what, condition: condition, apply: f}
		}
		at := func(d time.Duration) Change {
			return change("at "+d.String(), "comes at "+d.String(),
				func(c *harness.Case) { c.Schedule[i].When.After = d })
		}
		for _, d := range shifted(e.When.After, time.Millisecond) {
			steps = append(steps, at(d))
		}
		for _, d := range shifted(e.When.After, e.When.After/10) {
			tenths = append(tenths, at(d))
		}
		for _, f := range e.Do.Plainer() {
			plainer = append(plainer, change(f.String(), fmt.Sprintf("becomes %q", f),
				func(c *harness.Case) { c.Schedule[i].Do = f }))
		}
		fewer = append(fewer, change("left out", "is left out", func(c *harness.Case) {
			c.Schedule = slices.Delete(c.Schedule, i, i+1)
		}))
	}
	return [][]Change{steps, tenths, plainer, fewer}
}

// shifted returns d minus step and d plus step. It omits a negative result, and returns nothing if step is 0.
func shifted(d, step time.Duration) []time.Duration {
	switch {
	case step <= 0:
		return nil
	case step > d:
		return []time.Duration{d + step}
	}
	return []time.Duration{d - step, d + step}
}

// workloadChanges returns the changes of the workload, by kind.
func (s *neighbourSearch) workloadChanges() [][]Change {
	var steps, tenths, fewer []Change
	for client, lines := range s.base.Workload {
		for i, line := range lines {
			pause, rest := harness.CutPause(line)
			name := fmt.Sprintf("%s %s: ", sim.Client(client+1), line)
			subject := fmt.Sprintf("the operation %q of %s ", line, sim.Client(client+1))
			set := func(d time.Duration) Change {
				return Change{What: name + "after " + d.String(),
					condition: subject + "follows a pause of " + d.String(),
					apply:     func(c *harness.Case) { c.Workload[client][i] = d.String() + " " + rest }}
			}
			if rest != line {
				for _, d := range shifted(pause, time.Millisecond) {
					steps = append(steps, set(d))
				}
				for _, d := range shifted(pause, pause/10) {
					tenths = append(tenths, set(d))
				}
			}
			leaveOut := func(c *harness.Case) {
				if i+1 < len(lines) {
					c.Workload[client][i+1] = harness.WithPause(lines[i+1], pause)
				}
				c.Workload[client] = slices.Delete(c.Workload[client], i, i+1)
			}
			fewer = append(fewer, Change{What: name + "left out", condition: subject + "is left out", apply: leaveOut})
		}
	}
	return [][]Change{steps, tenths, fewer}
}

// String returns the change that is enough, and the results of all changes that were tried.
func (n *Neighbours) String() string {
	var b strings.Builder
	switch {
	case n.Nearest != nil:
		fmt.Fprintf(&b, "  the run passes if %s\n", n.Nearest.clause())
	case len(n.Tried) == 0:
		b.WriteString("  there is nothing to change\n")
	default:
		fmt.Fprintf(&b, "  no single change of %d makes it pass\n", len(n.Tried))
	}
	counts := make(map[string]int)
	var ids []string
	for _, change := range n.Tried {
		if counts[change.ID]++; counts[change.ID] == 1 {
			ids = append(ids, change.ID)
		}
	}
	for _, id := range ids {
		fmt.Fprintf(&b, "  with %d of %s, the run %s:\n", counts[id], printable.Count(len(n.Tried), "change"),
			resultInWords(id))
		shown := 0
		for _, change := range n.Tried {
			if change.ID == id && shown < maxShownChanges {
				fmt.Fprintf(&b, "      %s\n", Shortened(change.clause(), maxSliceText))
				shown++
			}
		}
		if counts[id] > shown {
			fmt.Fprintf(&b, "      … and %d more\n", counts[id]-shown)
		}
	}
	if n.Left > 0 {
		fmt.Fprintf(&b, "  %s %s not tried\n", printable.Count(n.Left, "more change"),
			printable.Plural(n.Left, "was", "were"))
	}
	if !n.Done {
		b.WriteString("  stopped before the end\n")
	}
	return b.String()
}

// clause returns the change in words.
func (c *Change) clause() string { return cmp.Or(c.condition, c.What) }

// resultInWords returns the predicate of a run with the result id.
func resultInWords(id string) string {
	switch id {
	case harness.Clean:
		return "passes"
	case "unknown":
		return "has no verdict"
	}
	return "violates " + id
}

// maxShownChanges is the maximum number of changes that are printed for each result.
const maxShownChanges = 6
