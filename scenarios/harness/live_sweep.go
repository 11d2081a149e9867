package harness

import (
	"cmp"
	"errors"
	"slices"

	"schism/nemesis"
	"schism/scenarios/internal/cases/experiment"
	"schism/scenarios/internal/faults/ranges"
	"schism/sim"
)

// This file lets a test in steps sweep a fault over some of its steps.

// BeginRange begins the range of a sweep, and returns the line for the fault in text. If the run has the fault of a
// sweep, the range ends with that. A base run lists its moments until EndRange.
func (l *liveRun) BeginRange(text string, isBase bool) (nemesis.Entry, error) {
	names := l.runner.names(l.open)
	names.TakesRange = true
	line, err := experiment.ParseRange(text, names)
	if err != nil {
		return line, err
	}

	l.moments.From = l.Now()
	l.moments.IsListed = isBase
	return line, nil
}

// Moments returns those of the range.
func (l *liveRun) Moments() *sim.Moments { return &l.moments }

// EndRange ends the range of a base run, and returns the plan for its line. turns lists the times at which the test
// has had the control. These are moments too, since the test can look at the cuts, as Leader does.
func (l *liveRun) EndRange(line nemesis.Entry, turns []sim.Time) (*ranges.Plan, error) {
	m := &l.moments
	m.Until = l.Now()
	if m.Until <= m.From {
		return nil, errors.New("its function has taken no virtual time, so the range is empty")
	}

	listed := *m
	digestAt := func(at sim.Time) sim.Digest {
		i, _ := slices.BinarySearchFunc(m.List, at, func(moment sim.Moment, at sim.Time) int {
			return cmp.Compare(moment.At, at)
		})
		if i < len(m.List) {
			return m.List[i].Before
		}
		return m.Digest
	}
	listed.Digest = digestAt(m.Until)
	listed.List = slices.Clone(m.List)
	for _, at := range turns {
		listed.List = append(listed.List, sim.Moment{At: at, Kind: sim.MomentFault, Before: digestAt(at)})
	}
	listed.List = slices.DeleteFunc(listed.List, func(moment sim.Moment) bool {
		return moment.At <= m.From || moment.At >= m.Until
	})
	slices.SortStableFunc(listed.List, func(a, b sim.Moment) int { return cmp.Compare(a.At, b.At) })

	begin := l.base.faultsBegin()
	line.When.After = m.From.Sub(0) - begin
	line.Until = m.Until.Sub(0) - begin
	base := &ranges.Base{Line: line, Begin: begin, Seed: l.seed, Servers: l.runner.servers, Clients: l.runner.clients,
		Moments: &listed}
	describeBase(base, l.runner.world.Result().Reached, l.Board())
	return ranges.NewPlan(base)
}
