package usual

import (
	"errors"
	"slices"
	"sync"
	"time"

	"schism/nemesis"
	"schism/scenarios/harness"
	"schism/scenarios/internal/failure/caseedit"
	"schism/scenarios/internal/faults/crashlines"
	"schism/scenarios/internal/observe/programio"
	"schism/scenarios/internal/plans/calibrate"
	"schism/scenarios/internal/plans/situations"
	"schism/sim"
)

// The list of the lines that change files comes from the runs of the first listingSeeds seeds. Each draws its own
// settings and operations, on which the lines depend. maxListedCalls bounds the calls that are kept of each run.
//
// If these runs lack a value of the test's own settings, further ones are chosen among the first candidateSeeds.
//
// In these runs, the operator sends each request, the leader is cut off and catches up, and all servers lose power,
// recover, and get SIGTERM.
const (
	listingSeeds   = 4
	candidateSeeds = 200
	maxListedCalls = 100_000
)

// everyLineScenario returns the scenario every-line for the system y. It lists the lines when its plan is first needed,
// so that a command which runs other scenarios does not pay for that.
func everyLineScenario(y harness.System) *harness.Scenario {
	var s *harness.Scenario
	list := sync.OnceValue(func() *crashlines.List { return listLines(*s) })
	t := situations.CrashesAtLines(&y, list)
	s = hostUsual(t, t.Clients, y)
	tools := harness.ToolsOf(s)
	tools.Lines = list
	s.Equip(tools, false)
	return s
}

// listLines returns the list for the scenario every-line. It runs s without the crashes at lines. The list depends only
// on the build and the test, so all commands and shards agree on it.
func listLines(s harness.Scenario) *crashlines.List {
	tools := harness.ToolsOf(&s)
	tools.Lines = nil
	s.Equip(tools, false)
	s.Plan = situations.CrashesAtLines(&s.System, func() *crashlines.List { return new(crashlines.List) }).Plan
	var runs []crashlines.Origin
	var phases []sim.Time
	for _, seed := range originSeeds(&s) {
		c := harness.DrawCase(&s, seed, sim.NewSeeded(seed))
		phases = situations.Phases(c.Scenario)
		seen := &programio.Observation{MaxChanges: maxListedCalls}
		o := harness.Options{Outside: true, NoDigest: true, Repeats: true, Watch: endAt(c.Scenario.HealTime())}
		_, err := calibrate.Run(caseedit.Observed(c, seen), o)
		if errors.Is(err, calibrate.ErrAborted) {
			return &crashlines.List{Err: err}
		}
		if err != nil {
			panic("scenarios: listing the lines that change files: " + err.Error())
		}
		runs = append(runs, crashlines.Origin{Seed: seed, Values: ownValues(&s, c.Settings), Calls: seen.Changes})
	}
	return crashlines.New(runs, phases, s.System.Assumes&nemesis.TakesUnsynced == 0)
}

// originSeeds returns the seeds of the runs that list the lines. It makes no runs.
func originSeeds(s *harness.Scenario) (seeds []uint64) {
	missing := 0
	for _, values := range s.System.Protocol.Deployment.Settings { // order: a sum
		if len(values) > 1 {
			missing += len(slices.Compact(slices.Sorted(slices.Values(values))))
		}
	}

	var known []string
	for seed := uint64(1); seed <= listingSeeds || (missing > 0 && seed <= candidateSeeds); seed++ {
		values := ownValues(s, harness.DrawCase(s, seed, sim.NewSeeded(seed)).Settings)
		if gain := crashlines.CountNew(values, known); gain > 0 || seed <= listingSeeds {
			seeds = append(seeds, seed)
			known = append(known, values...)
			missing -= gain
		}
	}
	return seeds
}

// ownValues returns crashlines.Origin.Values for a run of s with the drawn settings.
func ownValues(s *harness.Scenario, drawn []harness.Setting) (values []string) {
	for _, setting := range drawn {
		if len(s.System.Protocol.Deployment.Settings[setting.Name]) > 1 {
			values = append(values, setting.String())
		}
	}
	return values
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

// LinesOf returns the lines at which the run r has crashed, if its scenario is every-line.
func LinesOf(r *harness.Report) crashlines.Tally {
	list := harness.ToolsOf(r.Scenario).Lines
	if list == nil {
		return crashlines.Tally{}
	}
	return list().Tally(r.Stalls, ownValues(r.Scenario, r.Settings))
}
