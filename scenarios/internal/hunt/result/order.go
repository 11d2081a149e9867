package result

import (
	"cmp"
	"slices"
)

// Order chooses the failures of a result that are shrunk, so that a few searches show as many bugs as possible.
//
// Saved cases come first, and each kind is served once before any is served twice. After that, runs come first that
// lack a fault which the shrunk ones need: if the first case needs a power loss, a failing run without one has another
// cause.
//
// Often every failing run has that fault. Shrinking such a run then tends to arrive at the known bug, even if the run
// has failed by another one. So Order also tries runs with the needed faults taken out, which costs one run each. If
// the violation stays, it is shrunk from there, and cannot arrive at the known bug. A finding that
// needs no fault has the settings of its case taken out instead, such as those that interrupt goroutines.
//
// A further message of an exit that was served waits until then, since one damaged file can cause many messages.
//
// The remaining runs only have another fault or scenario, and mostly show a known bug again. Order stops serving them
// after two searches in a row without a new finding.
type Order struct {
	result     *Result
	stillFails func(*Check, *Failure) bool
	// served holds the failures that Next has returned, and tried the runs that stillFails was asked about.
	served map[*Failure]bool
	tried  map[triedRun]bool
	// findings holds the number of findings among the shrunk runs at each call of Next.
	findings []int
}

// maxFruitless is the number of searches in a row without a new finding after which only unexplained runs are served.
const maxFruitless = 2

// maxUnrepeatable is the number of runs of one kind that may fail to repeat before the kind loses its priority.
const maxUnrepeatable = 3

type triedRun struct {
	check   *Check
	seed    uint64
	without string
}

// NewOrder returns the order for the failures of r. The function stillFails runs the example of a failure without the
// faults and the settings in Without, and reports whether the violation keeps its kind. It may return false to save
// time.
func (r *Result) NewOrder(stillFails func(*Check, *Failure) bool) *Order {
	o := &Order{result: r, stillFails: stillFails, served: make(map[*Failure]bool), tried: make(map[triedRun]bool)}
	for _, l := range r.failures() {
		o.served[l.Failure] = l.IsTriaged
	}
	return o
}

// candidate is a run that may be shrunk next.
type candidate struct {
	Located
	// other is the index of the run in Others, or -1 for the example.
	other int
	run   Run
	// served counts the failures of its kind that were served.
	served int
	// needed holds the needs of the findings of its kind. It is zero if there is no finding, or if no run can lack the
	// needs of one, because that has neither faults nor settings.
	needed Removal
	// hasNewFault is set if the run has a specific fault that no served run of its kind had, and isInNewScenario if
	// none of these is from its scenario.
	hasNewFault, isInNewScenario bool
	// isAtServedPlace is set if a failure of another kind with the same place in the source was served.
	isAtServedPlace bool
}

// isFirst reports whether no failure like the run was served.
func (c *candidate) isFirst() bool { return c.served == 0 && !c.isAtServedPlace }

// isUnexplained reports whether the run lacks the needs of each finding of its kind.
func (c *candidate) isUnexplained() bool {
	return c.needed.Faults != 0 && c.needed.Settings == nil && c.run.Faults&c.needed.Faults == 0
}

// lacksNeededRestart reports whether a finding of its kind needs a restart, and no fault of the run can cause one.
func (c *candidate) lacksNeededRestart() bool {
	return c.needed.Faults&(PowerLoss|Crash) != 0 && c.run.Faults&(PowerLoss|Crash|diskError|provocation) == 0
}

// Next returns the failure whose example should be shrunk next, or false if no run is worth that. The caller sets the
// Story of the failure before it asks again. If the chosen run is not the example of its failure, it becomes a failure
// of its own.
func (o *Order) Next() (Located, bool) {
	o.findings = append(o.findings, len(groupShrunk(o.result.failures())))

	var all []candidate
	for _, group := range byKind(o.result.failures()) {
		all = append(all, o.candidates(group)...)
	}
	slices.SortStableFunc(all, compareCandidates)
	if len(all) > 0 && (all[0].isFirst() || all[0].isUnexplained()) {
		return o.serve(all[0]), true
	}
	if c, found := o.failsWithout(all); found {
		return o.serve(c), true
	}
	if len(all) > 0 && all[0].served == 0 {
		return o.serve(all[0]), true
	}

	if last := len(o.findings) - 1; last >= maxFruitless && o.findings[last] <= o.findings[last-maxFruitless] {
		return Located{}, false
	}
	for _, c := range all {
		if c.hasNewFault || c.isInNewScenario {
			return o.serve(c), true
		}
	}
	return Located{}, false
}

// failsWithout returns a candidate that still fails without the faults which the findings of its kind need. It takes
// the failures in turn, since stillFails may have time for only some runs.
func (o *Order) failsWithout(all []candidate) (candidate, bool) {
	all = slices.Clone(all)
	slices.SortStableFunc(all, func(a, b candidate) int { return cmp.Compare(a.other, b.other) })
	for _, c := range all {
		try := triedRun{c.Check, c.run.Seed, c.needed.String()}
		if c.needed.IsZero() || o.tried[try] {
			continue
		}
		o.tried[try] = true
		c.run.Without = c.needed
		if o.stillFails(c.Check, &Failure{Kind: c.Kind, Run: c.run, HasSeed: true}) {
			return c, true
		}
	}
	return candidate{}, false
}

// serve makes the run of c the example of a failure, and returns that.
func (o *Order) serve(c candidate) Located {
	if c.other >= 0 {
		c.Runs--
		c.Others = slices.Delete(c.Others, c.other, c.other+1)
		c.Failure = &Failure{Status: Failed, Kind: c.Kind, Runs: 1, HasSeed: true}
		c.Check.Failures = append(c.Check.Failures, c.Failure)
	}
	c.Run = c.run
	o.served[c.Failure] = true
	return c.Located
}

// candidates returns the runs that may still be shrunk among failures of one kind.
func (o *Order) candidates(group []Located) (all []candidate) {
	isRootShrunk := slices.ContainsFunc(o.result.failures(), func(l Located) bool {
		return l.isViolation() && l.Shrunk != nil && shareRoot(l.Kind, group[0].Kind)
	})
	if isRootShrunk || shrunkRunsOf(group) > 0 && group[0].hasPlace() {
		return nil
	}
	needed := needsOf(groupShrunk(group))
	isAtServedPlace := group[0].isViolation() && group[0].Place != "" &&
		slices.ContainsFunc(o.result.failures(), func(l Located) bool {
			return o.served[l.Failure] && l.Place == group[0].Place && l.Kind != group[0].Kind
		})
	var seen Faults
	served := slices.DeleteFunc(slices.Clone(group), func(l Located) bool { return !o.served[l.Failure] })
	repeats := func(l Located) bool { return !l.IsUnrepeatable }
	if len(served) < maxUnrepeatable && !slices.ContainsFunc(served, repeats) {
		served = nil // the kind still lacks a case, which another of its runs may give
	}
	for _, l := range served {
		seen |= l.Faults &^ l.Without.Faults
	}
	for _, l := range group {
		if l.Status != Failed || !l.HasSeed {
			continue
		}
		isNew := !slices.ContainsFunc(served, func(other Located) bool { return other.Check == l.Check })
		for i, run := range slices.Concat([]Run{l.Run}, l.Others) {
			if i > 0 || !o.served[l.Failure] {
				all = append(all, candidate{Located: l, other: i - 1, run: run, served: len(served), needed: needed,
					hasNewFault: len(served) > 0 && run.Faults&^seen&^timing != 0, isInNewScenario: isNew,
					isAtServedPlace: isAtServedPlace})
			}
		}
	}
	return all
}

// needsOf returns the change after which a run can be none of the findings, or zero if there is no such change.
func needsOf(findings []*Finding) (needed Removal) {
	for _, f := range findings {
		for i, l := range f.Members {
			switch s := l.Shrunk; {
			case i > 0 && !s.isExact() && s.Faults != 1:
			case !s.needsNoFault():
				needed.Faults |= s.decisiveFaults()
			case len(s.Settings) == 0:
				return Removal{}
			default:
				needed.Settings = append(needed.Settings, s.Settings...)
			}
		}
	}
	slices.Sort(needed.Settings)
	needed.Settings = slices.Compact(needed.Settings)
	return needed
}

// decisiveFaults returns the kinds of fault without which a run is unlikely to shrink to one like s.
//
// Only the most specific kind counts, because the others have mostly just set the scene: a lost write needs a power
// loss, whether or not a partition came before. Faults with the same effect count too. A disk error that stops a server
// acts as a crash, and a server that stays down is merely silent, as it is in a partition.
func (s *Shrunk) decisiveFaults() Faults {
	effects := s.Needs
	replace := func(kind, by Faults) {
		if effects&kind != 0 {
			effects = effects&^kind | by
		}
	}
	if s.HasExit {
		replace(diskError|provocation, Crash)
	}
	replace(provocation, delay)
	if !s.HasRestart {
		replace(PowerLoss|Crash, network)
	}
	decisive := effects.MostSpecific()
	if decisive&timing != 0 {
		decisive = timing
	}
	if s.isExact() || s.Faults == 1 { // a search that has ended early may still have got down to one fault
		decisive |= s.Needs.MostSpecific()
	}
	return decisive
}

// compareCandidates puts the run first that should be shrunk first.
func compareCandidates(a, b candidate) int {
	return cmp.Or(
		trueFirst(a.isRegression(), b.isRegression()),
		trueFirst(a.isFirst(), b.isFirst()),
		trueFirst(a.isUnexplained(), b.isUnexplained()),
		cmp.Compare(a.served, b.served),
		// A run without the faults of a frequent bug is unlikely to shrink to that bug.
		trueFirst(a.lacksNeededRestart(), b.lacksNeededRestart()),
		trueFirst(a.run.Omitted != 0, b.run.Omitted != 0),
		trueFirst(a.hasNewFault, b.hasNewFault),
		trueFirst(a.isInNewScenario, b.isInNewScenario),
		trueFirst(a.other < 0, b.other < 0),
		// A scenario that often fails is aimed at a bug, so that its faults are likely to be the needed ones.
		cmp.Compare(b.Runs, a.Runs),
		cmp.Compare(a.run.Faults.count(), b.run.Faults.count()))
}
