package scenarios

import (
	"time"

	"schism/scenarios/harness"
)

// A worker stays with a scenario for one turn, because a change needs a new runner. A turn is as long as all earlier
// runs of the scenario together, within these bounds.
const (
	minTurn = 10 * time.Millisecond
	maxTurn = 100 * time.Millisecond
)

// timeShares divides the time of a hunt among its scenarios by weighted fair queueing: the next turn goes to the
// scenario that will have used the least time for its weight after that turn.
type timeShares struct {
	scenarios []*harness.Scenario
	// spent holds the time of the finished runs of each scenario.
	spent []time.Duration
	// runs counts the finished runs of all scenarios, and total is their time.
	runs  int
	total time.Duration
	// turns holds the current turn of each worker.
	turns []turn
}

// turn is the time that a worker has left for a scenario.
type turn struct {
	scenario int
	left     time.Duration
}

func newTimeShares(all []*harness.Scenario, workers int) *timeShares {
	return &timeShares{scenarios: all, spent: make([]time.Duration, len(all)), turns: make([]turn, workers)}
}

// next returns the scenario for the next run of a worker, among those that have seeds left. It returns false if there
// is none.
func (s *timeShares) next(worker int, hasSeeds func(scenario int) bool) (scenario int, ok bool) {
	t := &s.turns[worker]
	if t.left > 0 && hasSeeds(t.scenario) {
		return t.scenario, true
	}
	var best turn
	var least time.Duration
	for i := range s.scenarios {
		length := min(max(s.spent[i], minTurn), maxTurn)
		used := (s.granted(i) + max(length, s.meanRun())) / time.Duration(max(1, s.scenarios[i].Weight))
		if hasSeeds(i) && (!ok || used < least) {
			best, least, ok = turn{i, length}, used, true
		}
	}
	*t = best
	return best.scenario, ok
}

// meanRun returns the mean time of a run. No turn is shorter than one run. A run of whole programs takes longer than
// maxTurn, and if that were ignored, a short hunt would spend much of its time on the first runs of light scenarios.
func (s *timeShares) meanRun() time.Duration { return s.total / time.Duration(max(1, s.runs)) }

// granted returns the time that a scenario has used, plus the rest of its current turns.
func (s *timeShares) granted(scenario int) time.Duration {
	sum := s.spent[scenario]
	for _, t := range s.turns {
		if t.scenario == scenario {
			sum += max(0, t.left)
		}
	}
	return sum
}

// charge adds the time of a worker's last run to its scenario.
func (s *timeShares) charge(worker int, spent time.Duration) {
	t := &s.turns[worker]
	t.left -= spent
	s.spent[t.scenario] += spent
	s.runs++
	s.total += spent
}
