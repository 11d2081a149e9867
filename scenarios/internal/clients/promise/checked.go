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
	// HasGracefulStop is set if a program has restarted gracefully in one of these runs.
	HasGracefulStop bool `json:"graceful_stop,omitempty"`
	// IsBlind is set if none of these runs would have shown a lost update. A verdict does not name their faults.
	IsBlind bool `json:"blind,omitempty"`
}

// Add returns the union of both lists. It may change c, and keeps no reference to other.
func (c Checked) Add(other Checked) Checked {
	for _, check := range other {
		i, found := slices.BinarySearchFunc(c, check, func(a, b Check) int {
			return cmp.Or(cmp.Compare(a.Class, b.Class), cmp.Compare(a.Claim, b.Claim))
		})
		switch {
		case !found:
			c = slices.Insert(c, i, check)
		case c[i].IsBlind == check.IsBlind:
			c[i].Struck |= check.Struck
			c[i].HasGracefulStop = c[i].HasGracefulStop || check.HasGracefulStop
		case c[i].IsBlind: // the faults of blind runs must not count for the others
			c[i] = check
		}
	}
	return c
}

// Has reports whether a claim has been checked under a class of faults.
func (c Checked) Has(class Class) bool {
	return slices.ContainsFunc(c, func(check Check) bool { return check.Class == class && !check.IsBlind })
}

// Struck returns the assumptions that the faults of all judged runs have violated, unless these were blind.
func (c Checked) Struck() (all nemesis.Takes) {
	for _, check := range c {
		if !check.IsBlind {
			all |= check.Struck
		}
	}
	return all
}

// Clauses returns a clause for each claim: "checked the claim linearizable under network faults and crashes".
func (c Checked) Clauses() (clauses []string) {
	var claims []string
	faults := map[string][]string{}
	for _, check := range c {
		if check.Class == 0 {
			continue
		}
		if !slices.Contains(claims, check.Claim) {
			claims = append(claims, check.Claim)
		}
		for _, name := range check.faults() {
			if !slices.Contains(faults[check.Claim], name) {
				faults[check.Claim] = append(faults[check.Claim], name)
			}
		}
	}
	if len(claims) == 0 && len(c) > 0 {
		return []string{"no run has checked " + c[0].Claim}
	}
	for _, claim := range claims {
		switch {
		case !slices.ContainsFunc(c, func(k Check) bool { return k.Claim == claim && k.Class != 0 && !k.IsBlind }):
			clauses = append(clauses, "checked "+claim+", but none of its runs could have shown a lost update")
		case len(faults[claim]) == 0:
			clauses = append(clauses, "checked "+claim+" without faults")
		default:
			clauses = append(clauses, "checked "+claim+" under "+listFaults(faults[claim]))
		}
	}
	return clauses
}

// faults names the faults of the check. That is mostly the name of its class. But a run also belongs to a class if a
// server has merely restarted, and then must not pass for one with crashes or pauses.
func (c Check) faults() []string {
	const graceful = "graceful restarts"
	hasPause := c.Struck&Network.Above()&^Pauses.Above()&^nemesis.TakesCause != 0
	lacksCrash := c.Class == Crashes && c.Struck&nemesis.TakesProcesses == 0
	switch {
	case c.Class == NoFaults, c.IsBlind:
		return nil
	case c.HasGracefulStop && c.Class == Pauses && hasPause:
		return []string{faultsOf(Pauses), graceful}
	case c.HasGracefulStop && (c.Class == Pauses || lacksCrash):
		return []string{graceful}
	case lacksCrash:
		return []string{"restarts"}
	}
	return []string{faultsOf(c.Class)}
}
