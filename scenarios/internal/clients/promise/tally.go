package promise

import (
	"cmp"
	"slices"
)

// Tally counts, for each class of faults, what became of the losses that a hunt has planted in its passing and known
// runs. It is in the order of the classes, and has only those with a run.
type Tally []ClassTally

// ClassTally counts the runs of one class. A run that is in none of the other counts has exposed no update.
type ClassTally struct {
	Class Class `json:"class"`
	Runs  int   `json:"runs"`
	// Shown counts the runs that the loss would have failed.
	Shown int `json:"shown,omitempty"`
	// Excused counts the runs in which the window of a promise allows the loss, Unchecked those at a level that allows
	// every loss, and Accepted the others in which the judge has seen nothing wrong.
	Excused   int `json:"excused,omitempty"`
	Unchecked int `json:"unchecked,omitempty"`
	Accepted  int `json:"accepted,omitempty"`
	// Undecided counts the runs in which the judge has reached no verdict on the loss.
	Undecided int `json:"undecided,omitempty"`
	// Hidden counts the runs in which a known finding has hidden the loss, and HiddenBy is the ID of such a finding.
	// BlindedBy is that ID too if the finding has no condition that another loss of the class could fail to meet.
	Hidden    int    `json:"hidden,omitempty"`
	HiddenBy  string `json:"hidden_by,omitempty"`
	BlindedBy string `json:"blinded_by,omitempty"`
	// Unjudged counts the runs that a known finding has kept from being judged.
	Unjudged int `json:"unjudged,omitempty"`
	// Untested counts the runs that got no loss, since the user's judge does not rest on that of the workload.
	Untested int `json:"untested,omitempty"`
	// IsWrapped is set if a run had a judge of the user's, which a planted loss never reaches.
	IsWrapped bool `json:"wrapped,omitempty"`
}

// Add returns the sum of both tallies. It may change t, and keeps no reference to other.
func (t Tally) Add(other Tally) Tally {
	for _, c := range other {
		i, found := slices.BinarySearchFunc(t, c.Class, func(c ClassTally, class Class) int {
			return cmp.Compare(c.Class, class)
		})
		if !found {
			t = slices.Insert(t, i, c)
			continue
		}
		sum := &t[i]
		sum.Runs += c.Runs
		sum.Shown += c.Shown
		sum.Excused += c.Excused
		sum.Unchecked += c.Unchecked
		sum.Accepted += c.Accepted
		sum.Undecided += c.Undecided
		sum.Hidden += c.Hidden
		sum.Unjudged += c.Unjudged
		sum.Untested += c.Untested
		sum.IsWrapped = sum.IsWrapped || c.IsWrapped
		sum.BlindedBy = max(sum.BlindedBy, c.BlindedBy) // any choice will do that does not depend on the order
		sum.HiddenBy = max(sum.HiddenBy, c.HiddenBy)
	}
	return t
}

// Has reports whether the class has a run.
func (t Tally) Has(class Class) bool {
	return slices.ContainsFunc(t, func(c ClassTally) bool { return c.Class == class })
}
