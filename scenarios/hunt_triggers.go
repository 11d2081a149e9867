package scenarios

import (
	"maps"
	"slices"

	"schism/nemesis"
	"schism/scenarios/harness"
	"schism/sim"
)

// enoughPlanned is the number of runs that must have planned a fault before a hunt reports that it never fired.
const enoughPlanned = 20

// condition is the mark or the state that a trigger waits for.
type condition struct{ mark, state string }

func conditionOf(t sim.Trigger) condition { return condition{t.Mark, t.State} }

// String returns a description of the faults with this condition.
func (c condition) String() string {
	if c.mark != "" {
		return "faults that wait for the mark " + c.mark
	}
	return "faults that wait for the state " + c.state
}

// firing records which faults of one run fired.
type firing struct {
	// conditions maps each condition in the schedule to whether a fault fired upon it.
	conditions map[condition]bool
	// unfired lists the faults whose trigger did not come, or came after the limit of a [nemesis.Before].
	unfired nemesis.Schedule
}

// firingOf returns the firing of a run. It leaves out entries that only undo faults.
func firingOf(r *harness.Report) firing {
	f := firing{conditions: make(map[condition]bool)}
	for _, e := range r.Schedule {
		if e.Do.Takes() == 0 {
			continue
		}
		fired := hasFired(e, r.Result)
		if !fired {
			f.unfired = append(f.unfired, e)
		}
		if c := conditionOf(e.When); e.When.Waits() {
			f.conditions[c] = f.conditions[c] || fired
		}
	}
	return f
}

// hasFired reports whether the fault of e was applied in the run with the result r.
func hasFired(e nemesis.Entry, r *sim.Result) bool {
	at := sim.Time(e.When.After)
	if e.When.Waits() {
		i := slices.IndexFunc(r.Applied, func(a sim.AppliedFault) bool { return a.When == e.When })
		if i < 0 {
			return false
		}
		at = r.Applied[i].At
	}
	b, limited := e.Do.(nemesis.Before)
	return at <= r.End && (!limited || at < sim.Time(b.At))
}

// firingTally adds up the firings of the runs of one scenario. The zero value is ready for use.
type firingTally struct {
	runs int
	// planned counts the runs that had each condition, and fired holds the conditions upon which a fault fired.
	planned map[condition]int
	fired   map[condition]bool
	// unfired lists the faults that were in the schedule of every run, and fired in none.
	unfired nemesis.Schedule
}

// add adds the firing of a run.
func (t *firingTally) add(f firing) {
	if t.runs++; t.runs == 1 {
		t.planned, t.fired, t.unfired = make(map[condition]int), make(map[condition]bool), slices.Clone(f.unfired)
	}
	t.unfired = slices.DeleteFunc(t.unfired, func(e nemesis.Entry) bool {
		return !slices.ContainsFunc(f.unfired, func(other nemesis.Entry) bool {
			return other.When == e.When && other.Do.String() == e.Do.String()
		})
	})
	for c, fired := range f.conditions { // order: each condition has counts of its own
		t.planned[c]++
		t.fired[c] = t.fired[c] || fired
	}
}

// neverFired returns sorted descriptions of the conditions and the single faults that never fired.
func (t *firingTally) neverFired() []string {
	never := make(map[string]bool)
	for c, runs := range t.planned { // order: the result is sorted
		if runs >= enoughPlanned && !t.fired[c] {
			never[c.String()] = true
		}
	}
	for _, e := range t.unfired {
		if t.runs >= enoughPlanned && !never[conditionOf(e.When).String()] {
			never[e.String()] = true
		}
	}
	return slices.Sorted(maps.Keys(never))
}
