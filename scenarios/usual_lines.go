package scenarios

import (
	"errors"
	"sync"
	"time"

	"schism/nemesis"
	"schism/scenarios/harness"
	"schism/scenarios/internal/calibrate"
	"schism/scenarios/internal/failure/caseedit"
	"schism/scenarios/internal/observe/programio"
	"schism/scenarios/internal/plans/situations"
	"schism/scenarios/internal/plans/sweep"
	"schism/sim"
)

// The list of the lines that change files comes from the runs of the first listingSeeds seeds. Each draws its own
// settings and operations, on which the lines depend. maxListedCalls bounds the calls that are kept of each run.
const (
	listingSeeds   = 4
	maxListedCalls = 100_000
)

// sweepScenario returns the scenario every-line for the system y. It lists the lines when its plan is first needed, so
// that a command which runs other scenarios does not pay for that.
func sweepScenario(y System) *Scenario {
	var s *Scenario
	list := sync.OnceValue(func() *sweep.List { return listLines(*s) })
	t := situations.Sweep(&y, list)
	s = hostUsual(t, t.Clients, y)
	tools := harness.ToolsOf(s)
	tools.Lines = list
	s.Equip(tools, false)
	return s
}

// listLines returns the list for the scenario every-line. It runs s without the crashes at lines. The list depends only
// on the build and the test, so all commands and shards agree on it.
func listLines(s Scenario) *sweep.List {
	tools := harness.ToolsOf(&s)
	tools.Lines = nil
	s.Equip(tools, false)
	s.Plan = situations.Sweep(&s.System, func() *sweep.List { return new(sweep.List) }).Plan
	var runs [][]programio.ChangingCall
	var phases []sim.Time
	for seed := uint64(1); seed <= listingSeeds; seed++ {
		c := DrawCase(&s, seed, sim.NewSeeded(seed))
		phases = situations.Phases(c.Scenario)
		seen := &programio.Observation{MaxChanges: maxListedCalls}
		o := Options{Outside: true, NoDigest: true, Repeats: true, Watch: endAt(c.Scenario.HealTime())}
		_, err := calibrate.Run(caseedit.Observed(c, seen), o)
		if errors.Is(err, calibrate.ErrAborted) {
			return &sweep.List{Err: err}
		}
		if err != nil {
			panic("scenarios: listing the lines that change files: " + err.Error())
		}
		runs = append(runs, seen.Changes)
	}
	return sweep.New(runs, phases, s.System.Assumes&nemesis.TakesUnsynced == 0)
}

// endAt is the observer that ends a run at the given time. No stall outlasts the faults of a run, so the scenario could
// not crash at a line that is passed only after them.
type endAt time.Duration

// Observe implements [sim.Observer].
func (t endAt) Observe(_ sim.View, s *sim.StepInfo) error {
	if s.At >= sim.Time(t) {
		return errors.New("the list is complete")
	}
	return nil
}

// linesOf returns the lines at which the run r has crashed, if its scenario is every-line.
func linesOf(r *Report) sweep.Tally {
	list := harness.ToolsOf(r.Scenario).Lines
	if list == nil {
		return sweep.Tally{}
	}
	return list().Tally(r.Stalls)
}
