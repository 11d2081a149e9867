package regression

import (
	"errors"
	"slices"
	"time"

	"schism/scenarios/harness"
	"schism/scenarios/internal/failure/caseedit"
	"schism/scenarios/internal/faults/classify"
	"schism/sim"
)

// timing is one way to move the times of a run with its elections. Suppose that the first election has moved from
// 400 ms to 800 ms, and that the second one now takes 900 ms instead of 500 ms:
//
//	                                 elected   crash leader   elected   call get x
//	as saved                         400       401            901       903
//	with the first election          800       801                      1303
//	with the first one, and scales   800       801                      1805
//	with both elections              800       801            1701      1703
type timing struct {
	// elections lists the saved times of the elections to follow, in order. It is not empty.
	elections []time.Duration
	// scales changes the long gaps by the same factor as the time of the first election, since they may wait for the
	// same timeout.
	scales bool
}

// mover applies timings to one run.
type mover struct {
	of *harness.Case
	// probes counts the runs that have looked for an election. They end there, and are not judged.
	probes int
}

// timetable maps the saved instants of a run to today's. Both lists are sorted, and have the same length.
type timetable struct{ saved, today []time.Duration }

// index returns the index of the first saved instant that is not before the given time.
func (t timetable) index(saved time.Duration) int {
	i, _ := slices.BinarySearch(t.saved, saved)
	return i
}

func (t timetable) lookUp(saved time.Duration) time.Duration { return t.today[t.index(saved)] }

// shift adds d to the instants from the index first on. None of them passes its predecessor, or comes before begin.
func (t timetable) shift(first int, d, begin time.Duration) {
	for i := first; i < len(t.today); i++ {
		t.today[i] = max(t.today[i]+d, min(begin, t.saved[i]))
		if i > 0 {
			t.today[i] = max(t.today[i], t.today[i-1]+1)
		}
	}
}

// scale sets today's instants so that each long gap has the given percentage of its saved length.
func (t timetable) scale(percent time.Duration) {
	var saved, today time.Duration
	for i, at := range t.saved {
		gap := at - saved
		if gap >= shortGap {
			gap = gap * percent / 100
		}
		saved = at
		today += gap
		t.today[i] = today
	}
}

// maxFactor bounds the change of a timeout that a mover follows, in both directions.
const maxFactor = 10

// move returns the run with the timing t. It returns nil if there is no election, or no room for the new times.
func (m *mover) move(t timing) *harness.Case {
	saved := slices.Concat(caseedit.Instants(m.of), t.elections)
	slices.Sort(saved)
	saved = slices.Compact(saved)
	table := timetable{saved: saved, today: slices.Clone(saved)}

	first := t.elections[0]
	patience := max(maxFactor*first, leastPatience)
	elected, ok := m.probe(table, table.index(first-shortGap), -1, patience)
	if !ok {
		return nil
	}

	if t.scales {
		table.scale(min(max(100*elected/max(first, 1), 100/maxFactor), 100*maxFactor))
	}
	// The lines wait for the end of the startup too, so an election within that time moves nothing.
	begin := m.of.Scenario.System.Startup
	if m.of.Scenario.DuringStartup {
		begin = 0
	}
	table.shift(0, max(elected, begin)-table.lookUp(first)-max(0, begin-first), begin)

	for k, election := range t.elections[1:] {
		// A line just before an election aims at its votes, and so moves with it.
		i := max(table.index(election-shortGap), table.index(t.elections[k])+1)
		if i == len(saved) {
			break
		}
		if elected, ok := m.probe(table, i, table.today[i-1], patience); ok {
			table.shift(i, elected-table.lookUp(election), begin)
		}
	}
	return m.apply(table)
}

// leastPatience is the shortest time for which a probe waits for an election.
const leastPatience = 5 * time.Second

// probe returns today's time of the first election after the time since. It holds back the lines from the index held
// on, since they have followed that election, and could now prevent it.
func (m *mover) probe(table timetable, held int, since, patience time.Duration) (elected time.Duration, ok bool) {
	table.today = slices.Clone(table.today)
	table.shift(held, patience, 0)
	w := &electionWatch{since: sim.Time(since), until: sim.Time(table.today[held])}

	c := caseedit.WithInstants(m.of, table.lookUp)
	c.Scenario = new(*c.Scenario)
	c.Scenario.HealAt = max(c.Scenario.HealAt, slices.Max(table.today))
	c.Scenario.Whole = true // the run must not end when it has no more lines
	if c.Scenario.Length() > maxLength {
		return 0, false
	}

	m.probes++
	report, err := c.Run(harness.Options{NoDigest: true, Outside: true, Repeats: true, Watch: w})
	if err != nil {
		return 0, false
	}
	return w.find(report.Reached)
}

// maxLength bounds a moved run. It leaves room for the waits at the end of that run.
const maxLength = time.Duration(sim.MaxTime / 2)

// apply returns the run with the times of the table, or nil if its scenario has no room for them.
func (m *mover) apply(table timetable) *harness.Case {
	c := caseedit.WithInstants(m.of, table.lookUp)
	if caseedit.Waits(c) && !m.keepRecovery(c) {
		return nil
	}
	if delay := slices.Max(table.today) - slices.Max(table.saved); delay > 0 {
		// The system keeps its time to recover. A case records Settle, so a failing variant can be saved.
		c.Scenario = new(*c.Scenario)
		c.Scenario.Settle += delay.Truncate(time.Second) + time.Second
	}
	if c.Scenario.Length() > maxLength {
		return nil
	}
	return c
}

// keepRecovery gives the recovery of the moved run c its saved time again, and reports whether all faults still end
// before it. A run with a fault that waits counts as healed at the time that its scenario states.
func (m *mover) keepRecovery(c *harness.Case) bool {
	heal := c.Scenario.HealTime()
	for i, saved := range m.of.Schedule {
		e := &c.Schedule[i]
		latest := heal - classify.DurationOf(e.Do)
		_, expiry := classify.Fault(e.Do)
		switch {
		case e.When.Waits() && expiry > sim.Time(latest):
			e.Do = saved.Do
		case e.When.Waits():
		case saved.When.After >= heal:
			*e = saved
		case e.When.After >= latest:
			return false
		}
	}
	return true
}

// electionWatch ends a run at its first election between two times, or else at the second time.
type electionWatch struct {
	since, until sim.Time
	// seen is the number of marks that Observe has examined.
	seen int
}

var errProbed = errors.New("the search for an election has ended")

// Observe implements [sim.Observer].
func (w *electionWatch) Observe(v sim.View, _ *sim.StepInfo) error {
	_, isElected := w.find(v.Reached()[w.seen:])
	w.seen = len(v.Reached())
	if isElected || v.Now() >= w.until {
		return errProbed
	}
	return nil
}

func (w *electionWatch) find(marks []sim.Reached) (elected time.Duration, ok bool) {
	for _, m := range marks {
		if m.Mark == sim.MarkLeaderElected && w.since < m.At && m.At < w.until {
			return m.At.Sub(0), true
		}
	}
	return 0, false
}
