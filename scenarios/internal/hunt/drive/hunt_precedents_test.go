package drive

import (
	"sync"
	"testing"

	"github.com/google/go-cmp/cmp"

	"schism/scenarios/internal/hunt/huntreport"
	"schism/scenarios/internal/hunt/result"
	"schism/scenarios/internal/observe/proofs"
)

// differing describes a run whose servers differ at the end of the usual window.
type differing struct {
	id              string
	faults          result.Faults
	isSlow, isKnown bool
}

func (d differing) play(seed int, w *proofs.Wait) *scenarioRun {
	w.IsNeeded = true
	if d.isSlow && !w.IsSkipped {
		return &scenarioRun{}
	}
	w.IsInVain = !w.IsSkipped
	f := huntreport.Finding{ID: d.id, Seed: uint64(seed), Known: d.isKnown}
	run := &scenarioRun{finding: &f, faults: d.faults,
		sum: &huntreport.HuntSummary{Groups: []huntreport.FindingGroup{{Best: f, Runs: 1}}}}
	if !d.isKnown {
		run.violations = []string{d.id}
	}
	return run
}

func shownSeed(run *scenarioRun) int {
	if run.finding == nil {
		return -1
	}
	return int(run.sum.Groups[0].Best.Seed)
}

func TestDivergenceIsProvedOnceWithAnyWorkers(t *testing.T) {
	runs := []differing{
		{id: "a", isKnown: true},
		{id: "a", isSlow: true}, // a known finding is no precedent
		{id: "a", faults: result.Crash},
		{id: "a", faults: result.Crash | result.Interruption},
		{id: "b", faults: result.Crash},
		{id: "a", isSlow: true}, // it lacks the crash
		{id: "a", faults: result.Crash},
	}
	want := []int{0, -1, 2, 2, 4, -1, 2}

	p := newPrecedents()
	var shown, waited []int
	for i, d := range runs {
		shown = append(shown, shownSeed(p.run(i, func(w *proofs.Wait) *scenarioRun {
			if !w.IsSkipped {
				waited = append(waited, i)
			}
			return d.play(i, w)
		})))
	}
	if diff := cmp.Diff([][]int{want, {0, 1, 2, 4, 5}}, [][]int{shown, waited}); diff != "" {
		t.Errorf("one worker (-want +got):\n%s", diff)
	}

	p = newPrecedents()
	var begun, workers sync.WaitGroup
	begun.Add(len(runs))
	for i, d := range runs {
		begin := sync.OnceFunc(begun.Done)
		workers.Go(func() {
			shown[i] = shownSeed(p.run(i, func(w *proofs.Wait) *scenarioRun {
				begin()
				begun.Wait()
				return d.play(i, w)
			}))
		})
	}
	workers.Wait()
	if diff := cmp.Diff(want, shown); diff != "" {
		t.Errorf("all runs at once (-want +got):\n%s", diff)
	}
}

func TestPrecedentHidesNoFurtherViolation(t *testing.T) {
	p := newPrecedents()
	var shown []int
	for i, further := range [][]result.Kind{nil, {{ID: "b"}}, {{ID: "b"}}, nil} {
		shown = append(shown, shownSeed(p.run(i, func(w *proofs.Wait) *scenarioRun {
			run := differing{id: "a"}.play(i, w)
			run.further = further
			return run
		})))
	}
	if diff := cmp.Diff([]int{0, 1, 1, 0}, shown); diff != "" {
		t.Errorf("the seeds differ (-want +got):\n%s", diff)
	}
}
