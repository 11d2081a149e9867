// Package ranges plans the sweep of a fault over a range of times, and holds its table.
//
// The base run has no such fault before the end of the range. It lists its moments; see [sim.Moments]. Take two
// instants between which it has no moment that concerns a cut. With the cut at either of them, the run equals the base
// run up to the next such moment, and from there on both have the same state and the same end of the cut. So one run
// just before each moment, and one at the end of the range, stand for all instants.
//
// Other faults act at once. For example, a crash closes connections. They are only tried before each moment.
package ranges

import (
	"errors"
	"fmt"
	"iter"
	"slices"
	"time"

	"schism/nemesis"
	"schism/scenarios/internal/faults/classify"
	"schism/sim"
)

// MaxRuns is the greatest number of runs in one sweep.
const MaxRuns = 10_000

// Base describes the run over which a line is swept.
type Base struct {
	// Line has the times of the script, which count from Begin in the run.
	Line  nemesis.Entry
	Begin time.Duration
	Seed  uint64
	// Servers and Clients are the nodes of the run.
	Servers, Clients []sim.NodeID
	// Moments has listed those of the range.
	Moments *sim.Moments
	// Leader has led throughout the range, or is 0.
	Leader sim.NodeID
	// Write is the first write that is called in the range, or "".
	Write string
	// Answers has each call of the range with its answer.
	Answers []string
}

// Plan lists the runs of a sweep. It depends only on the build, the test and the seed.
type Plan struct {
	Runs []Run
	// Table has no result until [Plan.Record] adds it.
	Table Table
	// From and To bound the range, as times of the run.
	From, To sim.Time
}

// Run is one variant of the fault at one instant.
type Run struct {
	// Line has the time of the script, and At that of the run.
	Line nemesis.Entry
	At   sim.Time
	// Digest is the one that the [sim.Moments] of the run must have at that time.
	Digest sim.Digest

	row, cell int
}

// TooLong is the error for a sweep with more than [MaxRuns] runs.
type TooLong struct {
	Line nemesis.Entry
	// Runs is their number, or 0 if they were too many to count.
	Runs int
	// Fits is the end of a shorter range that would fit, or 0 if the faults alone are too many.
	Fits time.Duration
}

// Error names the limit, and a remedy.
func (e *TooLong) Error() string {
	text := fmt.Sprintf("the sweep of %q needs more than the limit of %d runs", e.Line, MaxRuns)
	if e.Runs > 0 {
		text = fmt.Sprintf("the sweep of %q needs %d runs, and the limit is %d", e.Line, e.Runs, MaxRuns)
	}
	if e.Fits == 0 {
		return text + "; sweep fewer faults, or use fewer servers"
	}
	return fmt.Sprintf("%s; the range %v..%v would fit", text, e.Line.When.After, e.Fits)
}

// Variants returns those of a line, or an error if there are none or too many.
func Variants(line nemesis.Entry, servers, clients []sim.NodeID) (all []nemesis.Variant, err error) {
	if nemesis.HasMoreVariants(line.Do, servers, MaxRuns) {
		return nil, &TooLong{Line: line}
	}
	for v := range nemesis.VariantsOf(line.Do, servers, clients) {
		all = append(all, v)
		if len(all) > MaxRuns {
			return nil, &TooLong{Line: line}
		}
	}
	if all == nil {
		return nil, errors.New("the run has too few servers for " + line.Do.String())
	}
	return all, nil
}

// LineAt returns a variant of a line at one instant. A duration counts from the end of the range, so that the fault
// ends at the same time in all runs.
func LineAt(line nemesis.Entry, do nemesis.Fault, at time.Duration) nemesis.Entry {
	if nemesis.IsInstant(line) {
		at = line.When.After
		line.Until = at
	}
	lengthen := func(d time.Duration) time.Duration { return d + line.Until - at }
	do = classify.WithDuration(classify.AsLongAs(line.Do, do), lengthen)
	return nemesis.Entry{When: sim.Trigger{After: at}, Do: do}
}

// instant holds the moments of one time.
type instant struct {
	at      sim.Time
	moments []sim.Moment
	// free is the latest earlier time at which nothing happens, and digest that of the base run at that time. A fault
	// that shares its instant with an event draws a tie, which changes the order of later events.
	free   sim.Time
	digest sim.Digest
}

// instants returns those of the base run in order. The last is the end of the range.
func (b *Base) instants() iter.Seq[instant] {
	m := b.Moments
	return func(yield func(instant) bool) {
		rest := slices.Concat(m.List, []sim.Moment{{At: m.Until, Kind: sim.MomentFault, Before: m.Digest}})
		last := instant{at: m.From, free: m.From}
		for len(rest) > 0 {
			n := 1
			for n < len(rest) && rest[n].At == rest[0].At {
				n++
			}

			next := instant{at: rest[0].At, moments: rest[:n], free: rest[0].At - 1, digest: rest[0].Before}
			if next.free == last.at {
				next.free = last.free
				next.digest = last.digest
			}
			if !yield(next) {
				return
			}
			last = next
			rest = rest[n:]
		}
	}
}

// concerns returns a function that reports whether a moment can tell if a variant has struck. A line of the script
// always can, since its roles look at the cuts. And a role of the variant itself can change with any step.
func concerns(v nemesis.Variant) func(sim.Moment) bool {
	isCut := map[nemesis.DirectedLink]bool{}
	for _, l := range v.Cuts {
		isCut[l] = true
	}
	return func(m sim.Moment) bool {
		switch {
		case m.Kind == sim.MomentFault || v.HasRole:
			return true
		case v.IsCut: // v.Cuts lacks the links of dependencies
			isOfDependency := m.From.IsDependency() || m.To.IsDependency()
			return m.Kind == sim.MomentRead && (isOfDependency || isCut[nemesis.DirectedLink{From: m.From, To: m.To}])
		}
		return v.Nodes == nil || slices.Contains(v.Nodes, m.To) || slices.Contains(v.Nodes, m.From)
	}
}

// NewPlan returns the plan for a base run. The error may be a [*TooLong].
func NewPlan(b *Base) (*Plan, error) {
	variants, err := Variants(b.Line, b.Servers, b.Clients)
	if err != nil {
		return nil, err
	}
	p := &Plan{From: b.Moments.From, To: b.Moments.Until, Table: newTable(b, variants)}
	if p.Table.isInstant() { // no moment lies within the range, so the digest of each run is empty
		for row, v := range variants {
			p.add(b, row, v.Do, instant{at: p.To, free: p.From, moments: []sim.Moment{{}}}, row == 0)
		}
		return p, nil
	}

	tests := make([]func(sim.Moment) bool, len(variants))
	for row, v := range variants {
		tests[row] = concerns(v)
	}

	const mostCounted = 100 * MaxRuns
	tooLong := &TooLong{Line: b.Line}
	latest := slices.Repeat([]sim.Time{p.From}, len(variants))
	for in := range b.instants() {
		if tooLong.Runs+len(variants) <= MaxRuns*9/10 { // another range also moves the recovery, and so the run
			tooLong.Fits = shortened(b.Line, in.at.Sub(0)-b.Begin)
		}
		hasColumn := false
		for row, test := range tests {
			if in.free <= latest[row] || !slices.ContainsFunc(in.moments, test) {
				continue
			}

			latest[row] = in.free
			tooLong.Runs++
			if tooLong.Runs <= MaxRuns {
				p.add(b, row, variants[row].Do, in, !hasColumn)
				hasColumn = true
			}
		}
		if tooLong.Runs > mostCounted {
			tooLong.Runs = 0
			return nil, tooLong
		}
	}

	switch {
	case tooLong.Runs > MaxRuns:
		return nil, tooLong
	case p.Runs == nil:
		return nil, fmt.Errorf("the range of %q has no instant between two events; make it longer", b.Line)
	}
	return p, nil
}

// shortened returns a round time in the range of a line that is not after end, or 0.
func shortened(line nemesis.Entry, end time.Duration) time.Duration {
	for _, unit := range []time.Duration{100 * time.Millisecond, time.Millisecond, time.Microsecond} {
		if round := end.Truncate(unit); round > line.When.After {
			return round
		}
	}
	return 0
}

// add adds the run of a row that strikes just before an instant.
func (p *Plan) add(b *Base, row int, do nemesis.Fault, in instant, isNewColumn bool) {
	t := &p.Table
	if isNewColumn {
		t.Columns = append(t.Columns, columnOf(in, in.at == p.To))
	}
	line := LineAt(b.Line, do, in.free.Sub(0)-b.Begin)
	cells := &t.Rows[row].Cells
	p.Runs = append(p.Runs, Run{Line: line, At: in.free, Digest: in.digest, row: row, cell: len(*cells)})
	*cells = append(*cells, Cell{Column: len(t.Columns) - 1, Line: line.String()})
	t.Digest = t.Digest.MixString(line.String()).Mix(uint64(in.digest))
}

// Record adds the result of the run with an index to the table.
func (p *Plan) Record(index int, result Result) {
	run := p.Runs[index]
	p.Table.Rows[run.row].Cells[run.cell].Result = result
}
