package drive

import (
	"slices"

	"schism/nemesis"
	"schism/scenarios/harness"
	"schism/scenarios/internal/failure/unclaimed"
	"schism/scenarios/internal/faults/ranges"
	"schism/sim"
)

// faultFitter returns the fitter for the schedule. assumed holds the faults that the test did not claim when it found
// the failure. Its own script may have had them nevertheless, so only later assumptions exclude a fault.
func (t *todaysTest) faultFitter(assumed nemesis.Takes) fitter {
	beyond := harness.AssumptionsOf(t.Scenario) &^ assumed
	var kept, removed []nemesis.Fault
	if script, isFixed := t.script(); isFixed {
		beyond |= t.drawn.Schedule.Takes() &^ script.Takes()
		kept = unclaimed.InputsOf(script)
		removed = removedFaults(unclaimed.InputsOf(t.drawn.Schedule), kept)
	} else {
		beyond |= t.beyondPlan()
	}

	return func(c *harness.Case) []string {
		return append(unclaimed.Remove(c, beyond), removeDropped(c, kept, removed)...)
	}
}

// drawSchedule returns today's faults for a seed, and reports whether the plan has made a random choice.
func (t *todaysTest) drawSchedule(seed uint64) (_ nemesis.Schedule, isRandom bool) {
	var servers, clients []sim.NodeID
	for i := range max(t.Servers, t.drawn.Servers) {
		servers = append(servers, sim.Server(i+1))
	}
	for i := range t.Clients {
		clients = append(clients, sim.Client(i+1))
	}

	chooser := sim.NewPinned(sim.NewSeeded(seed), nil)
	schedule := t.DrawSchedule(chooser, servers, clients)
	if line, isSwept := harness.ChangesOf(t.Scenario).Script.Range(); isSwept { // each variant occurs in some run
		variants, _ := ranges.Variants(line, servers[:t.drawn.Servers], clients) // the hunt reports the error
		for _, v := range variants {
			schedule = append(schedule, ranges.LineAt(line, v.Do, line.Until))
		}
	}
	return schedule, harness.Draws(chooser.Asked) != harness.Draws{}
}

// script returns the faults of the scenario if the user has written them, and all runs have the same.
func (t *todaysTest) script() (_ nemesis.Schedule, isFixed bool) {
	// A copy of a default scenario may have got a Plan of the user's, and only its cases show that.
	wasWritten := harness.HasWrittenFaults(t.drawn)
	if !t.isUsersOwn() && !wasWritten && harness.ChangesOf(t.Scenario).Script == nil {
		return nil, false
	}
	schedule, isRandom := t.drawSchedule(t.drawn.Seed)
	return schedule, !isRandom
}

// beyondPlan returns the assumptions that the drawn run has violated, and that the user's random plan now keeps
// according to Scenario.Swarm or Scenario.Budget. A plan without these may draw anything.
func (t *todaysTest) beyondPlan() nemesis.Takes {
	bound := t.Budget.Takes
	if t.Swarm != nil {
		kinds := t.Swarm.Kinds
		if kinds == nil {
			kinds = nemesis.Survivable()
		}
		bound = 0
		for _, kind := range kinds {
			if !slices.Contains(t.Swarm.Without, kind) {
				bound |= kind.Takes()
			}
		}
	}
	if !t.isUsersOwn() || bound == 0 {
		return 0
	}

	beyond := t.drawn.Schedule.Takes() &^ bound
	for i := 0; i < samples && beyond != 0; i++ {
		schedule, _ := t.drawSchedule(t.seed(i))
		beyond &^= schedule.Takes()
	}
	return beyond
}

// removedFaults returns the faults and calls that a script has lost, whatever their times are. It leaves out those
// that a new one may have replaced, since "crash all" asks for no less than "crash n1".
func removedFaults(before, now []nemesis.Fault) []nemesis.Fault {
	added := slices.Clone(now)
	var missing []nemesis.Fault
	for _, f := range before {
		if !take(&added, func(other nemesis.Fault) bool { return other.String() == f.String() }) {
			missing = append(missing, f)
		}
	}

	// Without calls, a script has the whole workload.
	hasCalls := slices.ContainsFunc(now, func(f nemesis.Fault) bool { return unclaimed.OperationOf(f) != "" })
	return slices.DeleteFunc(missing, func(f nemesis.Fault) bool {
		return unclaimed.OperationOf(f) != "" && !hasCalls ||
			slices.ContainsFunc(added, func(other nemesis.Fault) bool { return areOfOneSort(f, other) })
	})
}

// areOfOneSort reports whether two entries call the same operation, provoke the same action, or violate a common
// assumption.
func areOfOneSort(a, b nemesis.Fault) bool {
	if operation := unclaimed.OperationOf(a); operation != "" {
		return operation == unclaimed.OperationOf(b)
	}
	first, isProvocation := a.(nemesis.Provoke)
	if second, areBoth := b.(nemesis.Provoke); isProvocation && areBoth {
		return first.What == second.What
	}
	return a.Takes()&b.Takes() != 0
}

// take removes the first fault that matches from a list, and reports whether there was one.
func take(list *[]nemesis.Fault, matches func(nemesis.Fault) bool) bool {
	at := slices.IndexFunc(*list, matches)
	if at >= 0 {
		*list = slices.Delete(*list, at, at+1)
	}
	return at >= 0
}

// removeDropped removes the entries from c that can only stem from the removed lines of a script, and returns their
// names. Each kept line accounts for one entry, so a case with two crashes keeps one if the script does.
func removeDropped(c *harness.Case, kept, removed []nemesis.Fault) (excluded []string) {
	if len(removed) == 0 {
		return nil
	}
	unused := slices.Clone(kept)
	c.Schedule = slices.DeleteFunc(c.Schedule, func(e nemesis.Entry) bool {
		isSame := func(f nemesis.Fault) bool { return f.String() == e.Do.String() }
		isSource := func(line nemesis.Fault) bool { return slices.ContainsFunc(unclaimed.PlainerForms(line), isSame) }
		if take(&unused, isSame) || take(&unused, isSource) || !slices.ContainsFunc(removed, isSource) {
			return false
		}
		excluded = append(excluded, unclaimed.NameOf(e.Do))
		return true
	})
	return excluded
}
