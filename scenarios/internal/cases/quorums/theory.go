package quorums

import (
	"fmt"
	"iter"

	"schism/checker"
)

// This file computes what theory predicts for a pair of quorums. No check relies on it.

// Gap proves that quorums are unsafe. Electors is an election quorum, and Others has none of its servers.
type Gap struct {
	Electors, Others checker.ServerSet
	// AreRivals is set if Others is another election quorum. Otherwise it is a commit quorum.
	AreRivals bool
}

// sets returns the sets of servers that differ under m, each before those that contain it.
func sets(m checker.Electing) iter.Seq[checker.ServerSet] {
	sized, hasSizes := m.(interface{ Sizes() (election, commit int) })
	if hasSizes {
		size, _ := sized.Sizes()
		hasSizes = size != 0
	}
	return func(yield func(checker.ServerSet) bool) {
		for s := checker.ServerSet(1); s <= m.Members() && yield(s); s++ {
			if hasSizes { // all servers are alike, so n1, n1 n2 and so on stand for all sets
				s *= 2
			}
		}
	}
}

// FindGap returns two groups that can decide without each other. Raft is safe exactly if there are none: each election
// quorum must overlap each commit quorum, so that a leader hears of every commit, and each other election quorum, so
// that a term has one leader.
//
// It prefers a gap at which all servers except Others can commit too, since both sides then acknowledge writes.
func FindGap(m checker.Electing) (gap Gap, isUnsafe bool) {
	for kind, decides := range []func(checker.ServerSet) bool{m.Quorum, m.Elects} {
		for electors := range sets(m) {
			others := m.Members() &^ electors
			if !m.Elects(electors) || !decides(others) {
				continue
			}
			for i := m.Members().Len() - 1; i >= 0; i-- {
				if fewer := others &^ (1 << i); decides(fewer) {
					others = fewer
				}
			}

			found := Gap{electors, others, kind == 1}
			if found.AreRivals || m.Quorum(m.Members()&^others) {
				return found, true
			}
			if !isUnsafe {
				gap, isUnsafe = found, true
			}
		}
		if isUnsafe {
			break
		}
	}
	return gap, isUnsafe
}

// String names the two groups.
func (g Gap) String() string {
	format := "{%v} can elect a leader while {%v} can commit"
	if g.AreRivals {
		format = "{%v} and {%v} can each elect a leader of one term"
	}
	return fmt.Sprintf(format, g.Electors, g.Others) + ", and the two groups do not overlap"
}

// SmallestLoss returns the fewest servers of m without which the others are not enough.
func SmallestLoss(m checker.Electing, isEnough func(checker.ServerSet) bool) checker.ServerSet {
	best := m.Members()
	for lost := range sets(m) {
		if lost.Len() < best.Len() && !isEnough(m.Members()&^lost) {
			best = lost
		}
	}
	return best
}
