package huntreport

import (
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"schism/nemesis"
	"schism/scenarios/harness"
	"schism/scenarios/internal/failure/corpus"
	"schism/scenarios/internal/plans/usual"
	"schism/sim"
)

// sometimesTally maps the message of each assertion Sometimes that a run has evaluated to whether it has ever held.
type sometimesTally map[string]bool

// add returns t with the evaluations of other runs. It keeps no reference to other.
func (t sometimesTally) add(other sometimesTally) sometimesTally {
	if t == nil && len(other) > 0 {
		t = sometimesTally{}
	}
	for message, hasHeld := range other { // order: fills a map
		t[message] = t[message] || hasHeld
	}
	return t
}

// weakSpots returns the notices about runs that have passed, but have tested less than their user is likely to assume.
// A hunt that has found a violation gets none, since it has ended early.
func weakSpots(systems []*systemRuns) (notices []string) {
	for _, s := range systems {
		if usual.IsBuiltIn(s.tallies[0].Scenario) || s.hasFound() {
			continue
		}
		if starved := s.starvedScenarios(); len(starved) > 0 {
			notices = append(notices, fmt.Sprintf("%s: few operations succeeded, so these scenarios tested little: %s",
				s.name, strings.Join(starved, ", ")))
		}
		for _, message := range slices.Sorted(maps.Keys(s.sum.Sometimes)) {
			if !s.sum.Sometimes[message] {
				notices = append(notices, fmt.Sprintf("%s: the assertion Sometimes %q has not held in any run", s.name,
					message))
			}
		}
	}
	return notices
}

// A scenario is starved if less than fewPercent of its operations, or of its updates, have succeeded. Even under the
// densest default faults, most operations of a healthy system do. A share of less than leastCalls operations says
// nothing, since one outage can cover them all.
const (
	fewPercent = 25
	leastCalls = 40
)

// starvedScenarios returns the starved scenarios of the system, each with its share: "dense (9 % of the updates)".
func (s *systemRuns) starvedScenarios() (starved []string) {
	for _, t := range s.tallies {
		o := t.Operations
		name := path.Base(t.Scenario.Name)
		switch {
		case t.Vacuous(): // the hunt says more about it already
		case o.Updates >= leastCalls && 100*o.UpdatesSucceeded < fewPercent*o.Updates:
			starved = append(starved, fmt.Sprintf("%s (%d %% of the updates)", name, 100*o.UpdatesSucceeded/o.Updates))
		case o.Called >= leastCalls && 100*o.Succeeded < fewPercent*o.Called:
			starved = append(starved, fmt.Sprintf("%s (%d %% of all)", name, 100*o.Succeeded/o.Called))
		}
	}
	return starved
}

// enoughPlanned is the number of runs that must have planned a fault before a hunt reports that it never fired.
const enoughPlanned = 20

// condition is the mark or the state that a trigger waits for.
type condition struct {
	Mark  string `json:"mark,omitempty"`
	State string `json:"state,omitempty"`
}

// String returns a description of the faults with this condition.
func (c condition) String() string {
	if c.Mark != "" {
		return "faults that wait for the mark " + c.Mark
	}
	return "faults that wait for the state " + c.State
}

// needsLeader reports whether the world raises the condition only for servers that implement [sim.Leader].
func (c condition) needsLeader() bool {
	return c.Mark == sim.MarkLeaderElected || c.Mark == sim.MarkLeaderSteppedDown || c.State == sim.StateReignRaised
}

// firingTally records which faults fired in runs of one scenario. The zero value has no runs.
type firingTally struct {
	Runs       int              `json:"runs"`
	Conditions []conditionTally `json:"conditions,omitempty"`
	// Unfired lists the faults that were in the schedule of every run and fired in none: their trigger did not come, or
	// came after the limit of a [nemesis.Before].
	Unfired []unfiredFault `json:"unfired,omitempty"`
	// Idle counts the runs in which none of the faults had an effect; see [harness.HasIdleFaults].
	Idle int `json:"idle,omitempty"`
}

// conditionTally counts the runs that planned a fault upon a condition, and records whether one fired.
type conditionTally struct {
	When    condition `json:"when"`
	Planned int       `json:"planned"`
	Fired   bool      `json:"fired,omitempty"`
}

// unfiredFault is a line of a schedule, with its condition.
type unfiredFault struct {
	When  condition `json:"when"`
	Entry string    `json:"entry"`
}

// firingOf returns the tally of one run. It leaves out entries that only undo faults, those that wait for a leader
// in a system without leaders, and those that wait for a suspicion, which a correct system never raises.
func firingOf(r *harness.Report) firingTally {
	t := firingTally{Runs: 1}
	if harness.HasIdleFaults(r) {
		t.Idle = 1
	}
	for _, e := range r.Schedule {
		when := condition{e.When.Mark, e.When.State}
		if e.Do.Takes() == 0 || r.Leaderless && when.needsLeader() || when.Mark == nemesis.MarkFewCopies {
			continue
		}
		fired := corpus.HasFired(e, r.Result)
		if !fired {
			t.Unfired = append(t.Unfired, unfiredFault{when, e.String()})
		}
		if e.When.Waits() {
			c := t.tallyOf(when)
			c.Planned = 1
			c.Fired = c.Fired || fired
		}
	}
	return t
}

// tallyOf returns the tally of a condition, and adds it if it is new.
func (t *firingTally) tallyOf(when condition) *conditionTally {
	i := slices.IndexFunc(t.Conditions, func(c conditionTally) bool { return c.When == when })
	if i < 0 {
		i = len(t.Conditions)
		t.Conditions = append(t.Conditions, conditionTally{When: when})
	}
	return &t.Conditions[i]
}

// add adds the runs of other.
func (t *firingTally) add(other firingTally) {
	switch {
	case t.Runs == 0:
		t.Unfired = slices.Clone(other.Unfired)
	case other.Runs > 0:
		t.Unfired = slices.DeleteFunc(t.Unfired, func(f unfiredFault) bool {
			return !slices.Contains(other.Unfired, f)
		})
	}
	t.Runs += other.Runs
	t.Idle += other.Idle
	for _, o := range other.Conditions {
		c := t.tallyOf(o.When)
		c.Planned = c.Planned + o.Planned
		c.Fired = c.Fired || o.Fired
	}
}

// neverFired returns sorted descriptions of the conditions and the single faults that never fired.
func (t *firingTally) neverFired() (never []string) {
	for _, c := range t.Conditions {
		if c.Planned >= enoughPlanned && !c.Fired {
			never = append(never, c.When.String())
		}
	}
	for _, f := range t.Unfired {
		if t.Runs >= enoughPlanned && !slices.Contains(never, f.When.String()) {
			never = append(never, f.Entry)
		}
	}
	slices.Sort(never)
	return slices.Compact(never)
}
