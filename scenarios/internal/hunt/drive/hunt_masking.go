package drive

import (
	"fmt"
	"maps"
	"path"
	"slices"
	"strconv"
	"strings"
	"sync"

	"schism/scenarios/harness"
	"schism/scenarios/internal/cases/experiment"
	"schism/scenarios/internal/faults/classify"
	"schism/scenarios/internal/hunt/huntreport"
	"schism/scenarios/internal/hunt/masking"
	"schism/scenarios/internal/hunt/result"
	"schism/sim/printable"
)

// steering leads a hunt that only time bounds past its frequent bugs; see package masking. It chooses the faults that
// each run lacks, and ends a hunt that can find nothing more. A nil steering leaves the hunt as it is.
//
// The first run of each scenario, and every fourth from there, has all its faults. So each scenario is still tested as
// it is written, and the hunt still measures how frequent a bug is.
type steering struct {
	mu sync.Mutex
	// scenarios lacks the mutants, whose bugs a hunt must find.
	scenarios map[string]*steeredScenario
	groups    []*steeredGroup
	// hopeless lists the violations for which the hunt was ended.
	hopeless []string
}

// completeEvery is the distance between the runs of a scenario that keep all their faults.
const completeEvery = 4

type steeredScenario struct {
	group *steeredGroup
	// dispensable holds the kinds of fault that its runs may lack.
	dispensable    classify.Kinds
	begun, counted int
	// omitted maps the seeds of the restricted runs to the kinds that they lack.
	omitted map[uint64]classify.Kinds
}

// steeredGroup stands for scenarios that are expected to share their bugs: the default ones of one system. Any other
// scenario may have a system of its own, and every-line has crashes that no other has, so each of these is a group.
type steeredGroup struct {
	name        string
	isEveryLine bool
	// size counts its scenarios, and started those with a counted run.
	size, started int
	tally         masking.Tally
	// omission is the current choice, and frequent lists the symptoms behind all choices so far.
	omission classify.Kinds
	frequent []masking.Symptom
	// runs counts the runs by the kinds that they lack.
	runs map[classify.Kinds]int
}

func newSteering(all []*harness.Scenario) *steering {
	st := &steering{scenarios: map[string]*steeredScenario{}}
	for _, s := range all {
		if s.Mutant() {
			continue
		}

		own := &steeredScenario{omitted: map[uint64]classify.Kinds{}}
		name := harness.KeyOf(s)
		isEveryLine := harness.ToolsOf(s).Lines != nil
		switch {
		case !harness.MayOmitFaults(s):
		case isEveryLine: // it needs its other faults to reach its lines
			own.dispensable = classify.PowerLoss
		default:
			own.dispensable = ^classify.Kinds(0)
			name = huntreport.SystemOf(s)
		}

		i := slices.IndexFunc(st.groups, func(g *steeredGroup) bool { return g.name == name })
		if i < 0 {
			i = len(st.groups)
			st.groups = append(st.groups, &steeredGroup{name: name, isEveryLine: isEveryLine,
				runs: map[classify.Kinds]int{}})
		}
		own.group = st.groups[i]
		own.group.size++
		st.scenarios[harness.KeyOf(s)] = own
	}
	return st
}

// follows reports whether the steering counts the runs of a scenario.
func (st *steering) follows(scenario string) bool { return st != nil && st.scenarios[scenario] != nil }

// begin returns the kinds of fault that the run of a new seed must lack.
func (st *steering) begin(scenario string, seed uint64) classify.Kinds {
	if !st.follows(scenario) {
		return 0
	}
	st.mu.Lock()
	defer st.mu.Unlock()

	s := st.scenarios[scenario]
	isComplete := s.begun%completeEvery == 0
	s.begun++
	kinds := s.group.omission
	if isComplete || kinds == 0 || kinds&^s.dispensable != 0 {
		return 0
	}
	s.omitted[seed] = kinds
	return kinds
}

// count adds a finished run, and revises the choice for its group.
func (st *steering) count(run *scenarioRun) {
	if !st.follows(run.sum.Scenario) {
		return
	}
	st.mu.Lock()
	defer st.mu.Unlock()

	s := st.scenarios[run.sum.Scenario]
	g := s.group
	if s.counted == 0 {
		g.started++
	}
	s.counted++
	omitted := s.omitted[run.sum.FirstSeed]
	g.runs[omitted]++
	g.tally.Add(masking.Faults{Happened: classify.Kinds(run.faults), Omitted: omitted}, symptomOf(run.finding))

	var frequent []masking.Symptom
	g.omission, frequent = g.tally.Omission()
	for _, symptom := range frequent {
		if !slices.Contains(g.frequent, symptom) {
			g.frequent = append(g.frequent, symptom)
		}
	}
}

// symptomOf returns the symptom of a run whose finding is f or nil.
func symptomOf(f *huntreport.Finding) masking.Symptom {
	if f == nil || f.Unknown() || f.ID == harness.NotDeterministic {
		return masking.Symptom{}
	}
	return masking.Symptom{ID: f.ID, Place: f.Place, IsKnown: f.Known}
}

// addShrunk records the result of shrinking the run of f, which is nil if there was no search.
func (st *steering) addShrunk(f *huntreport.Finding, shrunk *result.Shrunk) {
	if !st.follows(f.Scenario) || shrunk == nil {
		return
	}
	st.mu.Lock()
	defer st.mu.Unlock()
	st.scenarios[f.Scenario].group.tally.AddShrunk(symptomOf(f), classify.Kinds(shrunk.Needs&^result.Interruption))
}

// leastScenarios is the number of the scenarios of a group that must have run before their runs stand for all.
const leastScenarios = 4

// givesUp reports whether the hunt should end, since each group has a new bug that no choice of faults avoids.
func (st *steering) givesUp() bool {
	if st == nil {
		return false
	}
	st.mu.Lock()
	defer st.mu.Unlock()

	var ids []string
	for _, g := range st.groups {
		isItsSystem := func(other *steeredGroup) bool { return other.name == path.Dir(g.name) }
		if g.isEveryLine && slices.ContainsFunc(st.groups, isItsSystem) { // it starts late, and has the same servers
			continue
		}
		id := g.tally.Hopeless()
		if id == "" || g.started < min(g.size, leastScenarios) {
			return false
		}
		ids = append(ids, id)
	}
	st.hopeless = slices.Compact(slices.Sorted(slices.Values(ids)))
	return len(ids) > 0
}

// commands returns command, extended so that each command for the seed of a restricted run has that restriction.
func (st *steering) commands(command func(string, ...string) string) func(string, ...string) string {
	return func(subcommand string, args ...string) string {
		if len(args) != 3 || args[1] != "--seed" || !st.follows(args[0]) {
			return command(subcommand, args...)
		}
		st.mu.Lock()
		defer st.mu.Unlock()

		seed, _ := strconv.ParseUint(args[2], 10, 64) // the caller has printed it
		changes := experiment.Changes{Without: st.scenarios[args[0]].omitted[seed]}
		return command(subcommand, slices.Concat(args, changes.Flags())...)
	}
}

// describe adds the decisions to the result of the finished hunt.
func (st *steering) describe(r *result.Result) {
	if st == nil {
		return
	}
	if st.hopeless != nil {
		r.Remarks = append(r.Remarks, fmt.Sprintf("the hunt ended early: nearly all runs fail with %s, which needs no "+
			"fault; to hunt on, pass --seeds-per-scenario", strings.Join(st.hopeless, " or ")))
	}

	for _, g := range st.groups {
		var parts, ids []string
		for _, kinds := range slices.Sorted(maps.Keys(g.runs)) {
			if kinds != 0 {
				parts = append(parts, printable.Count(g.runs[kinds], "run")+" left out "+kinds.InWords())
			}
		}
		if parts == nil {
			continue
		}

		for _, symptom := range g.frequent {
			r.Frequent = append(r.Frequent, result.Kind{ID: symptom.ID, Place: symptom.Place})
			ids = append(ids, symptom.ID)
		}
		slices.Sort(ids)
		r.Remarks = append(r.Remarks, fmt.Sprintf("%s: to look behind the frequent %s, %s; %d kept all faults", g.name,
			strings.Join(slices.Compact(ids), " and "), strings.Join(parts, "; "), g.runs[0]))
	}
}
