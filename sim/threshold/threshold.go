// Package threshold is the notation of quorums as rules, such as "2 of (n1 n2 n3)". A set of servers has the bit
// 1<<(i-1) for the i-th.
//
// Only observers evaluate a rule by [Rule.Spares]. Servers have their own code in package raft/quorum, so that a
// mistake in either shows as a violation. The package is exported for schism's own packages only.
package threshold

import (
	"math/bits"
)

// Quorums holds the two rules of a cluster. It never changes, so all servers and checks can share it.
type Quorums struct {
	Servers          int
	Election, Commit *Rule
}

// ArePlain reports whether both rules only count the servers.
func (q *Quorums) ArePlain() bool { return q.Election.IsPlain && q.Commit.IsPlain }

// String returns a text such as "4 to elect, 2 to commit".
func (q *Quorums) String() string {
	return q.Election.Text + " to elect, " + q.Commit.Text + " to commit"
}

// Rule is met if the parts that are met weigh at least Need.
type Rule struct {
	Need  int
	Parts []Part
	// Text is the notation of an outermost rule. IsPlain is set for a rule without a list, such as "4".
	Text    string
	IsPlain bool
}

// Part is another rule or, if that is nil, the set of one server.
type Part struct {
	Rule   *Rule
	Server uint64
	Weight int
}

// Spares reports whether r is still met without the missing servers.
func (r *Rule) Spares(missing uint64) bool {
	if r.IsPlain { // its parts are all servers, with one vote each
		return len(r.Parts)-bits.OnesCount64(missing&(1<<len(r.Parts)-1)) >= r.Need
	}

	slack := -r.Need
	for _, p := range r.Parts {
		isLost := missing&p.Server != 0 || p.Rule != nil && !p.Rule.Spares(missing)
		if !isLost {
			slack += p.Weight
		}
	}
	return slack >= 0
}
