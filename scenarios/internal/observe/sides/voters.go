package sides

import (
	"fmt"

	"schism/checker"
	"schism/sim/printable"
)

// Weighted is a membership that states the vote of each server.
type Weighted interface {
	// VoteOf returns the group and the weight of the server with the index i. Groups count from 1, and the group is 0
	// in a list without groups. A server without a vote has the weight 0.
	VoteOf(i int) (group, weight int)
}

// Tally is the share of a set of servers in the votes of a member list.
type Tally struct {
	// Votes counts the voters in the set, and Voters those in the list.
	Votes  int `json:"votes"`
	Voters int `json:"voters"`
	// Weight is a text such as "weight 3 of 5", or "" if the list has no groups.
	Weight string `json:"weight,omitempty"`

	servers int
}

// Count returns the tally of a set in a run with the given number of servers. If m is nil, each server has one vote.
func Count(m checker.Membership, set checker.ServerSet, servers int) Tally {
	if m == nil {
		return Tally{Votes: set.Len(), Voters: servers, servers: servers}
	}

	voters := Voters(m, servers)
	t := Tally{Votes: (set & voters).Len(), Voters: voters.Len(), servers: servers}
	if w, ok := m.(Weighted); ok {
		t.Weight = describeWeight(w, set, servers)
	}
	return t
}

// isPlain reports whether each server of the run has one vote.
func (t Tally) isPlain() bool { return t.Voters == t.servers && t.Weight == "" }

// String returns a text such as "2 of 5 servers", "1 of 1 voter" or "1 of 3 voters (weight 3 of 5)".
func (t Tally) String() string {
	switch {
	case t.isPlain():
		return fmt.Sprintf("%d of %s", t.Votes, printable.Count(t.Voters, "server"))
	case t.Weight == "":
		return fmt.Sprintf("%d of %s", t.Votes, printable.Count(t.Voters, "voter"))
	}
	return fmt.Sprintf("%d of %s (%s)", t.Votes, printable.Count(t.Voters, "voter"), t.Weight)
}

// Short is like String, but leaves out the word "servers".
func (t Tally) Short() string {
	if t.isPlain() {
		return fmt.Sprintf("%d of %d", t.Votes, t.Voters)
	}
	return t.String()
}

// describeWeight returns Tally.Weight.
func describeWeight(w Weighted, set checker.ServerSet, servers int) string {
	var have, total []int
	for i := range servers {
		group, weight := w.VoteOf(i)
		if group == 0 {
			continue
		}
		for len(total) < group {
			have = append(have, 0)
			total = append(total, 0)
		}
		total[group-1] += weight
		if set>>i&1 != 0 {
			have[group-1] += weight
		}
	}

	var shares []string
	for g := range total {
		shares = append(shares, fmt.Sprintf("%d of %d", have[g], total[g]))
	}
	switch len(shares) {
	case 0:
		return ""
	case 1:
		return "weight " + shares[0]
	}
	return "weights by group: " + printable.List(shares)
}

// Voters returns the members that have a vote, which leaves out observers and learners. Faults aim at this set, so a
// change of it alters runs.
func Voters(m checker.Membership, servers int) (voters checker.ServerSet) {
	w, ok := m.(Weighted)
	if !ok {
		return needed(m, servers)
	}

	for i := range servers {
		if _, weight := w.VoteOf(i); weight > 0 { // a light voter counts even if no quorum needs it
			voters |= 1 << i
		}
	}
	return voters
}

// needed returns the members that some quorum needs. A membership does not list them, so each server in turn is kept
// while the others leave, in several orders, for as long as a quorum remains.
func needed(m checker.Membership, servers int) (voters checker.ServerSet) {
	for i := range servers {
		own := checker.ServerSet(1) << i
		for first := 0; first < servers && voters&own == 0; first++ {
			quorum := m.Members()
			for j := range servers {
				if other := checker.ServerSet(1) << ((first + j) % servers); other != own && m.Quorum(quorum&^other) {
					quorum &^= other
				}
			}
			if !m.Quorum(quorum &^ own) {
				voters |= own
			}
		}
	}
	return voters
}

// DescribeQuorums returns a text such as "enough for a leader to commit (2), but not to elect one (4)". It has the
// numbers only if m states the sizes of its quorums.
func DescribeQuorums(m checker.Membership, set checker.ServerSet) string {
	var electionSize, commitSize string
	if sized, hasSizes := m.(interface{ Sizes() (election, commit int) }); hasSizes {
		if election, commit := sized.Sizes(); election != 0 {
			electionSize = fmt.Sprintf(" (%d)", election)
			commitSize = fmt.Sprintf(" (%d)", commit)
		}
	}

	toElect := "to elect a leader" + electionSize
	toCommit := "to commit" + commitSize
	switch elects, commits := checker.CanElect(m, set), m.Quorum(set); {
	case elects && commits:
		return "enough " + toElect + " and " + toCommit
	case elects:
		return "enough " + toElect + ", but not " + toCommit
	case commits: // these servers are frozen unless they already have a leader
		return "enough for a leader " + toCommit + ", but not to elect one" + electionSize
	case electionSize == "": // as many other servers might do
		return "not enough " + toElect + " or " + toCommit
	}
	return "too few " + toElect + " or " + toCommit
}
