package drive

import (
	"maps"
	"slices"
	"sync"

	"schism/scenarios/internal/hunt/huntreport"
	"schism/scenarios/internal/hunt/result"
	"schism/scenarios/internal/observe/proofs"
)

// precedents spares ci most of the long waits that tell divergent servers from slow ones. It belongs to one scenario.
//
// A run that has had that wait, and has a new violation, is a precedent. If a later run with at least its faults has
// the same violation without the wait, ci counts it for the precedent's finding. The scenario has failed in any case,
// and such a run is never shown, so each printed seed fails on its own.
//
// Only the runs before a run can be its precedents. So the result does not depend on the workers.
type precedents struct {
	mu      sync.Mutex
	changed sync.Cond
	// proved maps the numbers of the precedents to their runs.
	proved map[int]precedent
	// All runs before the number complete have ended. ended holds the numbers of the others that have.
	complete int
	ended    map[int]bool
}

type precedent struct {
	group      huntreport.FindingGroup
	faults     result.Faults
	violations []string
	further    []result.Kind
}

func newPrecedents() *precedents {
	p := &precedents{proved: map[int]precedent{}, ended: map[int]bool{}}
	p.changed.L = &p.mu
	return p
}

// run returns the run with the given number, which it makes by one or more calls of play. The runs of a scenario must
// begin in the order of their numbers. With a nil p, each run has its own wait.
func (p *precedents) run(number int, play func(*proofs.Wait) *scenarioRun) *scenarioRun {
	if p == nil {
		return play(nil)
	}
	defer p.end(number)

	wait := proofs.Wait{IsSkipped: len(p.before(number)) > 0}
	run := play(&wait)
	if !wait.IsNeeded {
		return run
	}

	p.await(number)
	earlier := p.before(number)
	if len(earlier) > 0 && !wait.IsSkipped { // another worker has finished a precedent meanwhile
		wait = proofs.Wait{IsSkipped: true}
		run = play(&wait)
	}
	if i := slices.IndexFunc(earlier, run.follows); i >= 0 {
		run.countAs(earlier[i])
		return run
	}

	if wait.IsSkipped {
		wait = proofs.Wait{}
		run = play(&wait)
	}
	if wait.IsInVain && run.violations != nil {
		p.add(number, precedent{run.sum.Groups[0], run.faults, run.violations, run.further})
	}
	return run
}

// before returns the precedents that are known so far for the run with the given number, in their order.
func (p *precedents) before(number int) (all []precedent) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, n := range slices.Sorted(maps.Keys(p.proved)) {
		if n < number {
			all = append(all, p.proved[n])
		}
	}
	return all
}

func (p *precedents) add(number int, run precedent) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.proved[number] = run
}

// await returns once all runs before the given number have ended.
func (p *precedents) await(number int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for p.complete < number {
		p.changed.Wait()
	}
}

func (p *precedents) end(number int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if number >= p.complete { // a repeated run ends twice
		p.ended[number] = true
	}
	for p.ended[p.complete] {
		delete(p.ended, p.complete)
		p.complete++
	}
	p.changed.Broadcast()
}

// follows reports whether the run has the violation of p, and all its kinds of fault. A run that lacks one of these, or
// has a violation that p lacks, may have another bug. So the triage must be able to choose it.
func (run *scenarioRun) follows(p precedent) bool {
	for _, kind := range run.further {
		if !slices.Contains(p.further, kind) {
			return false
		}
	}
	return run.violations != nil && huntreport.KindOfFinding(run.finding) == huntreport.KindOfFinding(&p.group.Best) &&
		p.faults&^run.faults == 0
}

// countAs makes the run a further one of the finding of p.
func (run *scenarioRun) countAs(p precedent) {
	run.finding = &p.group.Best
	run.violations = p.violations
	run.sum.Groups = []huntreport.FindingGroup{p.group}
	run.isPresumed = true
}
