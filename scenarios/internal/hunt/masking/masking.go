// Package masking decides from the runs of a hunt whether a frequent bug hides others, and which faults the hunt should
// leave out to look behind it. It makes no runs.
//
// The decision rests on counts, since a hunt shrinks only its first failure while it runs, and never a known one. A
// wrong choice corrects itself: the runs without the chosen faults then fail too, and these faults stop qualifying.
package masking

import (
	"cmp"
	"slices"

	"schism/scenarios/internal/faults/classify"
)

// Symptom identifies the runs that count as one bug. It has no subkind, since one bug often has several.
type Symptom struct {
	ID, Place string
	IsKnown   bool
}

// Faults describes the faults of a run.
type Faults struct {
	// Happened holds the kinds that the run has had, and Omitted those that the hunt has left out of its plan.
	Happened, Omitted classify.Kinds
}

// counts maps the faults of runs to the number of these runs.
type counts map[Faults]int

// split returns the numbers of the runs that had one of the kinds, of those that had none, and of those whose plan was
// free to draw them.
func (c counts) split(kinds classify.Kinds) (with, without, free int) {
	for faults, n := range c { // order: sums
		if faults.Happened&kinds != 0 {
			with += n
		} else {
			without += n
		}
		if faults.Omitted&kinds == 0 {
			free += n
		}
	}
	return with, without, free
}

// bug holds the runs with one symptom.
type bug struct {
	Symptom
	runs     int
	byFaults counts
	// needs holds the kinds that are left in a shrunk run, if there is one.
	needs classify.Kinds
	// needsNoFault is set once a run without faults has had the symptom.
	needsNoFault bool
}

// nearlyAlwaysHas reports whether four of five runs of b have had one of the kinds. The rest may be another bug.
func (b *bug) nearlyAlwaysHas(kinds classify.Kinds) bool {
	with, without, _ := b.byFaults.split(kinds)
	return with >= 4*without
}

// Tally counts the runs of one system. The zero value has none.
type Tally struct {
	runs     int
	byFaults counts
	// bugs has the most frequent one first.
	bugs []*bug
}

// maxBugs bounds the symptoms that a tally follows. A user's own check may have very many IDs.
const maxBugs = 100

// Add counts a run. Its symptom is zero if it has no violation.
func (t *Tally) Add(faults Faults, symptom Symptom) {
	if t.byFaults == nil {
		t.byFaults = counts{}
	}
	t.runs++
	t.byFaults[faults]++

	b := t.find(symptom)
	if b == nil {
		if symptom.ID == "" || len(t.bugs) == maxBugs {
			return
		}
		b = &bug{Symptom: symptom, byFaults: counts{}}
		t.bugs = append(t.bugs, b)
	}
	b.runs++
	b.byFaults[faults]++
	b.needsNoFault = b.needsNoFault || faults.Happened == 0
	slices.SortStableFunc(t.bugs, func(a, b *bug) int { return cmp.Compare(b.runs, a.runs) })
}

// AddShrunk records the kinds of fault that shrinking has left of a counted run.
func (t *Tally) AddShrunk(symptom Symptom, needs classify.Kinds) {
	if b := t.find(symptom); b != nil {
		b.needs = needs
		b.needsNoFault = b.needsNoFault || needs == 0
	}
}

func (t *Tally) find(symptom Symptom) *bug {
	if i := slices.IndexFunc(t.bugs, func(b *bug) bool { return b.Symptom == symptom }); i >= 0 {
		return t.bugs[i]
	}
	return nil
}

// omissions lists the sets of faults that a hunt may leave out, each with the percentage of the runs that a bug must
// end for that. The more other bugs need a set too, the more must be hidden before its loss pays.
var omissions = []struct {
	kinds   classify.Kinds
	percent int
}{
	{classify.PowerLoss, 25},
	{classify.DiskError, 25},
	{classify.WrongClock, 25},
	{classify.Provocation, 25},
	{classify.Duplicates, 25},
	{classify.PowerLoss | classify.Crash, 33},
	// A program also restarts after a disk error or a signal.
	{classify.PowerLoss | classify.Crash | classify.DiskError | classify.Provocation, 33},
	{classify.NetworkFault, 50},
	{classify.Delay, 50},
	{classify.NetworkFault | classify.Delay, 50},
}

// leastFailures is the number of runs below which a symptom is not frequent, whatever its share.
const leastFailures = 4

// Omission returns the kinds of fault that further runs should lack, and the frequent symptoms that need them.
func (t *Tally) Omission() (kinds classify.Kinds, frequent []Symptom) {
	for _, b := range t.bugs {
		if b.runs < leastFailures || b.nearlyAlwaysHas(kinds) {
			continue
		}
		if own := t.omissionFor(b); own != 0 {
			kinds |= own
			frequent = append(frequent, b.Symptom)
		}
	}
	return kinds, frequent
}

// omissionFor returns the set of faults that predicts b best, or 0 if none does, or if b is too rare for that set.
func (t *Tally) omissionFor(b *bug) (best classify.Kinds) {
	bestScore := 0.0
	for _, o := range omissions {
		with, without, free := t.byFaults.split(o.kinds)
		failedWith, failedWithout, failedFree := b.byFaults.split(o.kinds)
		rateWith := float64(failedWith) / float64(max(1, with))
		rateWithout := float64(failedWithout) / float64(max(1, without))
		if !b.nearlyAlwaysHas(o.kinds) || rateWith < 2*rateWithout {
			continue
		}

		score := rateWith
		if b.needs&o.kinds != 0 { // a shrunk run is better evidence than any rate
			score++
		}
		if score <= bestScore {
			continue
		}
		bestScore = score
		best = 0
		if 100*failedFree >= o.percent*free {
			best = o.kinds
		}
	}
	return best
}

// leastHopelessRuns is the number of failing runs below which a hunt does not give up.
const leastHopelessRuns = 8

// Hopeless returns the ID of a new violation that needs no fault, and that nine of ten runs have. No choice of faults
// gets a hunt past it. The result is "" if there is none.
func (t *Tally) Hopeless() string {
	for _, b := range t.bugs {
		if !b.IsKnown && b.needsNoFault && b.runs >= leastHopelessRuns && 10*b.runs >= 9*t.runs {
			return b.ID
		}
	}
	return ""
}
