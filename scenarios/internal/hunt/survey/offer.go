package survey

import (
	"slices"
	"time"

	"schism/scenarios/internal/clients/promise"
)

// This file finds the promises that a survey offers in place of a broken claim. What a server did is no specification,
// so an offer only ever weakens the claim, and only as far as a broken row demands. It covers every class that the
// claim covers: a row that no useful promise would allow keeps its claim, and so keeps failing the hunts.

// offer returns the claim with the changes that allow the broken rows, as far as there are such. It sets isAllowed in
// the rows that it allows.
func offer(claim *promise.Workload, rows []*Row) (all []promise.Promise) {
	if slices.ContainsFunc(claim.Promises, func(p promise.Promise) bool { return rank(claim, p.Level) < 0 }) {
		return claim.Promises // the levels of the survey are neither weaker nor stronger than that one
	}
	previous := claim.Promises[0]
	// Each class has the faults of the milder ones too. Once a row has losses without a bound, a bound in a later row
	// only shows that its runs have missed these.
	isBounded := true
	for _, row := range rows {
		p, isCovered := claim.For(row.Class)
		if !isCovered {
			break
		}
		p = weaker(claim, p, previous)
		isBounded = isBounded && (row.ClaimStatus != broken || row.hasBoundedLosses())
		if row.ClaimStatus == broken && isBounded {
			row.isAllowed = true
			p = weaker(claim, p, promise.Promise{Level: row.Level, MayLose: windowFor(row, rows)})
		}
		p.UpTo = row.Class
		if last := len(all) - 1; last >= 0 && all[last].Level == p.Level && all[last].MayLose == p.MayLose {
			all = all[:last]
		}
		all = append(all, p)
		previous = p
	}
	keepGracefulRestarts(claim, all)
	return all
}

// keepGracefulRestarts gives GracefulRestarts to the one of the offered promises that covers them, if the claim has
// that field. A survey counts such restarts as crashes, so it has no evidence against that part of the claim.
func keepGracefulRestarts(claim *promise.Workload, offered []promise.Promise) {
	class := claim.GracefulClass()
	covering := slices.IndexFunc(offered, func(p promise.Promise) bool { return p.UpTo >= class })
	for i := range offered {
		offered[i].GracefulRestarts = class != 0 && i == covering && offered[i].Level != promise.Convergent
	}
}

// rank returns the index of a level among those of a survey, or -1. A greater one is weaker.
func rank(w *promise.Workload, level string) int { return slices.Index(w.Levels, level) }

// weaker returns the strongest promise that allows all that p or other allows.
func weaker(w *promise.Workload, p, other promise.Promise) promise.Promise {
	if rank(w, other.Level) > rank(w, p.Level) {
		p.Level = other.Level
	}
	p.MayLose = max(p.MayLose, other.MayLose)
	if p.Level == promise.Convergent { // it cannot have a window
		p.MayLose = 0
	}
	return p
}

// hasBoundedLosses reports whether a promise can allow the row, and still fail a server that loses old updates.
func (row *Row) hasBoundedLosses() bool {
	return row.Level != "" && !promise.AllowsEveryLoss(row.Level) && !row.AnyAge && !row.LosesSaved &&
		!row.losesOldestTried() && row.OldestLoss <= promise.MaxMayLose
}

// losesOldestTried reports whether about the oldest update that a crash has met was lost. Older ones may be lost too.
func (row *Row) losesOldestTried() bool {
	return row.OldestLoss > 0 && row.OldestLoss >= row.OldestTried*9/10
}

// windowFor returns the MayLose that allows the losses of a row.
func windowFor(row *Row, rows []*Row) time.Duration {
	if row.DirtyReads {
		return promise.Unacknowledged
	}
	return min(withMargin(pooledLoss(row, rows)), promise.MaxMayLose)
}

// pooledLoss returns the oldest loss of all rows that is at most twice as old as that of the given row. Losses of 1.2 s
// at crashes and 1.9 s at power losses are most likely samples of one flush period, so the older one is the better
// estimate for both. Losses of 1 ms and 1 s have different causes.
func pooledLoss(row *Row, rows []*Row) time.Duration {
	loss := row.OldestLoss
	for _, other := range rows {
		if other.OldestLoss <= 2*row.OldestLoss && !other.AnyAge {
			loss = max(loss, other.OldestLoss)
		}
	}
	return loss
}

// withMargin returns a round window of at least 1.5 times a loss. The survey has seen only a lower bound, and a hunt
// of many more runs comes closer to the true one.
func withMargin(loss time.Duration) time.Duration {
	least := loss * 3 / 2
	for _, ms := range []time.Duration{0, 200, 500, 1000, 2000, 3000, 5000} {
		if window := ms * time.Millisecond; window >= least {
			return window
		}
	}
	const step = 5 * time.Second
	return (least + step - 1) / step * step
}
