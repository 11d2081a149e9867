package direct

import (
	"slices"

	"schism/sim"
)

// solvingLedger is the ledger of a bank for a walk with many unknown outcomes. A plain walk tries each subset of those
// transfers before a read, which takes 2^17 states for 17 of them. This one tries only the transfers of the subsets
// that add up to the balances of the read. It can miss a witness, but never finds a wrong one.
type solvingLedger struct{ *ledger }

// maxSolved is the largest number of transfers whose subsets are searched, with two tables of 2^13 sums.
const maxSolved = 26

// narrow implements narrower.
func (l solvingLedger) narrow(spare, open, blocked []*op) (useful []*op, steps int) {
	pending := slices.Concat(spare, filter(open, func(o *op) bool { return !o.isRead() && !o.refused() }))
	if len(spare) == 0 || len(pending) > maxSolved {
		return spare, 0
	}
	var members uint32 // bit i is pending[i]
	for _, o := range blocked {
		if o.isRead() {
			members |= l.subsetsFor(o, pending)
			steps += 1 << (len(pending) / 2) / 64
			continue
		}
		for i, lost := range spare { // the source of o has too much money for its reply, or too little
			if from, post := l.postings[o.id].from, &l.postings[lost.id]; o.refused() && post.from == from ||
				!o.refused() && post.to == from {
				members |= 1 << i
			}
		}
	}
	for i, lost := range spare {
		if members>>i&1 == 1 {
			useful = append(useful, lost)
		}
	}
	return useful, steps
}

// subsetsFor returns the union of the subsets of transfers that lead to the balances of read. It meets in the middle,
// and compares balances by a weighted sum, in which a collision only adds a useless choice.
func (l solvingLedger) subsetsFor(read *op, transfers []*op) (members uint32) {
	var want uint64
	for account, seen := range l.postings[read.id].seen {
		want += weighted(account, seen-l.balances[account])
	}
	half := len(transfers) / 2
	firsts := make(map[uint64]uint32, 1<<half)
	for subset, sum := range l.sums(transfers[:half]) {
		firsts[sum] |= uint32(subset)
	}
	for subset, sum := range l.sums(transfers[half:]) {
		if first, ok := firsts[want-sum]; ok {
			members |= first | uint32(subset)<<half
		}
	}
	return members
}

// sums returns the weighted change of the balances by each subset of transfers. The bits of an index are its members.
func (l solvingLedger) sums(transfers []*op) []uint64 {
	sums := make([]uint64, 1, 1<<len(transfers))
	for _, o := range transfers {
		var change uint64
		l.changes(o, func(account int, delta int64) { change += weighted(account, delta) })
		for _, sum := range sums {
			sums = append(sums, sum+change)
		}
	}
	return sums
}

func weighted(account int, amount int64) uint64 {
	return uint64(amount) * (uint64(sim.Digest(1).Mix(uint64(account))) | 1)
}
