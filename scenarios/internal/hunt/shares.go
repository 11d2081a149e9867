package hunt

import "time"

// A worker stays with an entry for one turn, because a change needs a new runner. A turn is as long as all earlier
// runs of the entry together, within these bounds.
const (
	minTurn = 10 * time.Millisecond
	maxTurn = 100 * time.Millisecond
)

// timeShares divides the time of a hunt among its entries by weighted fair queueing: the next turn goes to the
// entry that will have used the least time for its weight after that turn.
type timeShares struct {
	weights []int
	// startsSlowly holds Entry.StartsSlowly of each entry, until its first run has finished.
	startsSlowly []bool
	// spent holds the time of the finished runs of each entry.
	spent []time.Duration
	// runs counts the finished runs of all entries, and total is their time.
	runs  int
	total time.Duration
	// further is the part of total that went to runs other than the first of each entry.
	further time.Duration
	// turns holds the current turn of each worker.
	turns []turn
}

// turn is the time that a worker has left for an entry.
type turn struct {
	entry int
	left  time.Duration
}

func newTimeShares(weights []int, workers int) *timeShares {
	return &timeShares{weights: weights, spent: make([]time.Duration, len(weights)), turns: make([]turn, workers),
		startsSlowly: make([]bool, len(weights))}
}

// next returns the entry for the next run of a worker, among those that have seeds left. It returns false if there
// is none.
func (s *timeShares) next(worker int, hasSeeds func(entry int) bool) (entry int, ok bool) {
	t := &s.turns[worker]
	if t.left > 0 && hasSeeds(t.entry) {
		return t.entry, true
	}

	*t, ok = s.fairest(func(i int) bool { return hasSeeds(i) && !s.isHeldBack(i, hasSeeds) })
	if !ok {
		*t, ok = s.fairest(hasSeeds)
	}
	return t.entry, ok
}

// fairest returns the next turn among the eligible entries, or false if there is none.
func (s *timeShares) fairest(isEligible func(entry int) bool) (best turn, ok bool) {
	var least time.Duration
	for i := range s.weights {
		length := min(max(s.spent[i], minTurn), maxTurn)
		used := (s.granted(i) + max(length, s.meanRun())) / time.Duration(max(1, s.weights[i]))
		if isEligible(i) && (!ok || used < least) {
			best = turn{i, length}
			least = used
			ok = true
		}
	}
	return best, ok
}

// isHeldBack reports whether an entry that starts slowly should leave the next turn to the others.
//
// Many bugs show in the first run of some heavy entry, so the preparation waits until each entry of at least half its
// weight has had a turn. During the preparation, a second worker would only be idle.
func (s *timeShares) isHeldBack(entry int, hasSeeds func(entry int) bool) bool {
	if !s.startsSlowly[entry] {
		return false
	}
	for i, weight := range s.weights {
		isHeavy := 2*weight >= s.weights[entry] && !s.startsSlowly[i]
		if isHeavy && hasSeeds(i) && s.granted(i) == 0 {
			return true
		}
	}
	return s.granted(entry) > 0
}

// serveOverdue gives the next turn of a worker to the heaviest entry that has had no run, if the time is getting short.
// left is the rest of the hunt's whole time.
//
// By the weights alone, a light entry waits for more than a hundred runs of the others, and a slow system would get no
// verdict. Light entries often have long runs, so they get the last third of the time, or twice the time that runs of
// the mean length would take.
func (s *timeShares) serveOverdue(worker int, hasSeeds func(entry int) bool, left, whole time.Duration) {
	heaviest, unrun := s.heaviestUnrun(hasSeeds)
	rounds := time.Duration(unrun/len(s.turns) + 2)
	if unrun > 0 && left < max(whole/3, 2*rounds*s.meanRun()) {
		s.turns[worker] = turn{heaviest, 1} // the shortest turn, which ends with its first run
	}
}

// heaviestUnrun returns the heaviest entry that has seeds and has had no turn, and the number of such entries.
func (s *timeShares) heaviestUnrun(hasSeeds func(entry int) bool) (heaviest, unrun int) {
	for i, weight := range s.weights {
		if s.granted(i) > 0 || !hasSeeds(i) {
			continue
		}
		if unrun == 0 || weight > s.weights[heaviest] {
			heaviest = i
		}
		unrun++
	}
	return heaviest, unrun
}

// meanRun returns the mean time of a run. No turn is shorter than one run. A run of whole programs takes longer than
// maxTurn, and if that were ignored, a short hunt would spend much of its time on the first runs of light entries.
func (s *timeShares) meanRun() time.Duration { return s.total / time.Duration(max(1, s.runs)) }

// granted returns the time that an entry has used, plus the rest of its current turns.
func (s *timeShares) granted(entry int) time.Duration {
	sum := s.spent[entry]
	for _, t := range s.turns {
		if t.entry == entry {
			sum += max(0, t.left)
		}
	}
	return sum
}

// charge adds the time of a worker's last run to its entry.
func (s *timeShares) charge(worker int, spent time.Duration) {
	t := &s.turns[worker]
	t.left -= spent
	if s.spent[t.entry] > 0 {
		s.further += spent
	}
	s.spent[t.entry] += spent
	s.startsSlowly[t.entry] = false
	s.runs++
	s.total += spent
}

// reweigh changes the weight of an entry. A higher weight also holds for the past, so the entry catches up. With a
// lower one it keeps its place in the queue, and need not pay back the time that it has had.
func (s *timeShares) reweigh(entry, weight int) {
	if old := s.weights[entry]; weight < old {
		s.spent[entry] = s.spent[entry] / time.Duration(old) * time.Duration(max(1, weight))
	}
	s.weights[entry] = weight
}
