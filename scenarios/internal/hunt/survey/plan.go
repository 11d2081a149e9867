package survey

import (
	"cmp"
	"fmt"
	"path"
	"slices"

	"schism/scenarios/harness"
	"schism/scenarios/internal/clients/promise"
	"schism/scenarios/internal/faults/classify"
	"schism/scenarios/internal/plans/situations"
)

// failover is the title of the scenario that takes each server down in turn.
const failover = "failover"

// plannedRun is a run of a survey. Its schedule has the given class.
type plannedRun struct {
	class    promise.Class
	scenario *harness.Scenario
	seed     uint64
}

// title returns the last part of the name of the scenario.
func (r plannedRun) title() string { return path.Base(r.scenario.Name) }

// reference returns the text that names the run, and the level or the violation to show in it.
func (r plannedRun) reference(shown string) string {
	return fmt.Sprintf("%s/%s/%d/%s", r.class.Word(), r.title(), r.seed, shown)
}

// source yields the runs of one scenario whose schedules have a class.
type source struct{ plannedRun }

// seedsPerRun bounds the search for the next seed with the right class. A scenario that rarely has it drops out.
const seedsPerRun = 20

// next returns the next run, or false if the scenario seems to have no more.
func (s *source) next() (plannedRun, bool) {
	for range seedsPerRun {
		s.seed++
		takes := s.scenario.System.Protocol.Deployment.Operator.Faults(s.scenario.Schedule(s.seed)).Takes()
		if classify.ClassOf(takes, s.scenario.System.Protocol.Goroutines) == s.class {
			return s.plannedRun, true
		}
	}
	return plannedRun{}, false
}

// rotation yields runs from its sources in turn. A source may be listed several times.
type rotation []*source

// next returns the next run, or false if no source has one.
func (r *rotation) next() (plannedRun, bool) {
	for len(*r) > 0 {
		first := (*r)[0]
		*r = (*r)[1:]
		if run, ok := first.next(); ok {
			*r = append(*r, first)
			return run, true
		}
	}
	return plannedRun{}, false
}

// plan returns up to n runs of a class, or none if the system assumes it away. The most telling runs come first, since
// a time limit may cut off the rest. Every second run of a class with crashes has rare ones, which measure the age of a
// lost update; the other scenarios follow each other by falling weight.
func (s *Subject) plan(class promise.Class, n int) (runs []plannedRun) {
	if class.IsAssumedAway(s.system.Assumes) {
		return nil
	}
	table := s.scenarios(class)
	if class == promise.NoFaults {
		n = (n + 4) / 5
	}
	slices.SortStableFunc(table, func(a, b *harness.Scenario) int { return cmp.Compare(b.Weight, a.Weight) })
	var rare, others rotation
	for i, scenario := range table {
		// Each source has seeds of its own, so that the runs also differ in their settings.
		from := &source{plannedRun{class, scenario, uint64(100 * i)}}
		switch from.title() {
		case situations.OneCrash:
			rare = append(rare, from, from)
		case situations.LateCrash:
			rare = slices.Insert(rare, 0, from)
		default:
			others = append(others, from)
		}
	}
	var failovers rotation
	if scenario := s.failover(class); scenario != nil {
		failovers = rotation{{plannedRun{class, scenario, 0}}}
	}
	for len(runs) < n && len(rare)+len(others) > 0 {
		from := &others
		switch {
		case len(runs)%failoverEvery == 1 && len(failovers) > 0:
			from = &failovers
		case len(runs)%2 == 0 && len(rare) > 0, len(others) == 0:
			from = &rare
		}
		if run, ok := from.next(); ok {
			runs = append(runs, run)
		}
	}
	return runs
}

// failoverEvery is the distance between the runs that test whether writes continue while a server is down.
const failoverEvery = 16

// failover returns the scenario that takes each server down in turn by faults up to the class, or nil if the system has
// a single server. It takes down as many servers at once as the system promises, or else one.
func (s *Subject) failover(class promise.Class) *harness.Scenario {
	if len(s.system.Sizes) > 0 && slices.Max(s.system.Sizes) == 1 || class == promise.NoFaults {
		return nil
	}
	return titled(s.scenariosWith(class, max(1, s.system.Availability.MayBeDown)), failover)
}

// titled returns the scenario of the table whose name ends with the title, or nil.
func titled(table []*harness.Scenario, title string) *harness.Scenario {
	for _, s := range table {
		if path.Base(s.Name) == title {
			return s
		}
	}
	return nil
}
