package promise

import (
	"cmp"
	"slices"

	"schism/nemesis"
)

// Checked lists the claims by which the runs of a hunt were judged, in the order of their classes. The sentence of the
// verdict is made from it and not from the test, so it names only faults that have really struck.
type Checked []Check

// Check stands for the runs of one class of faults that one claim has judged.
type Check struct {
	// Claim continues the words "checked ...", as in "the claim linearizable".
	Claim string `json:"claim"`
	// Class is 0 for the runs that have ended without a verdict on the claim.
	Class Class `json:"class,omitempty"`
	// Struck holds the assumptions that the faults of these runs have violated.
	Struck nemesis.Takes `json:"struck,omitempty"`
}

// Add returns the union of both lists. It may change c, and keeps no reference to other.
func (c Checked) Add(other Checked) Checked {
	for _, check := range other {
		i, found := slices.BinarySearchFunc(c, check, func(a, b Check) int {
			return cmp.Or(cmp.Compare(a.Class, b.Class), cmp.Compare(a.Claim, b.Claim))
		})
		if found {
			c[i].Struck |= check.Struck
		} else {
			c = slices.Insert(c, i, check)
		}
	}
	return c
}

// Has reports whether a claim has been checked under a class of faults.
func (c Checked) Has(class Class) bool {
	return slices.ContainsFunc(c, func(check Check) bool { return check.Class == class })
}

// Struck returns the assumptions that the faults of all judged runs have violated.
func (c Checked) Struck() (all nemesis.Takes) {
	for _, check := range c {
		all |= check.Struck
	}
	return all
}

// Clauses returns a clause for each claim: "checked the claim linearizable under network faults and crashes".
func (c Checked) Clauses() (clauses []string) {
	var claims []string
	classes := map[string][]Class{}
	for _, check := range c {
		if check.Class == 0 {
			continue
		}
		if classes[check.Claim] == nil {
			claims = append(claims, check.Claim)
		}
		classes[check.Claim] = append(classes[check.Claim], check.Class)
	}
	if len(claims) == 0 && len(c) > 0 {
		return []string{"no run has checked " + c[0].Claim}
	}
	for _, claim := range claims {
		faults := slices.DeleteFunc(classes[claim], func(class Class) bool { return class == NoFaults })
		if len(faults) == 0 {
			clauses = append(clauses, "checked "+claim+" without faults")
		} else {
			clauses = append(clauses, "checked "+claim+" under "+Faults(faults))
		}
	}
	return clauses
}
