package quorum

import "schism/sim/threshold"

// This file evaluates declared quorums for the servers. The checks have other code for that.

// meets reports whether the members in have are a quorum by the rule r.
func meets(r *threshold.Rule, have Members) bool {
	weight := 0
	for _, p := range r.Parts {
		if uint64(have)&p.Server != 0 || p.Rule != nil && meets(p.Rule, have) {
			weight += p.Weight
		}
	}
	return weight >= r.Need
}

// resultByRule is VoteResult for the rule r. A campaign is lost once even all who have not refused would be too few.
func resultByRule(r *threshold.Rule, yes, no Members) Result {
	switch {
	case meets(r, yes):
		return Won
	case meets(r, ^no):
		return Pending
	}
	return Lost
}

// indexByRule returns the largest index that a quorum by the rule r has acknowledged.
func indexByRule[I ~uint64](r *threshold.Rule, acked []I) (best I) {
	for _, candidate := range acked {
		var have Members
		for slot, index := range acked {
			if index >= candidate {
				have = have.With(Slot(slot))
			}
		}
		if candidate > best && meets(r, have) {
			best = candidate
		}
	}
	return best
}
