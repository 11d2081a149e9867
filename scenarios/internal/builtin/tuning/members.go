package tuning

import (
	"errors"
	"fmt"
	"strings"

	"schism/raft"
	"schism/raft/quorum"
	"schism/sim"
	"schism/sim/printable"
	"schism/zab"
	"schism/zab/zkapi"
	"schism/zab/zkserver"
)

// Members is the setting that lists the first members, as "reconfig members" does. All other servers are spares.
const Members = "members"

// AllMembers is the default of that setting. It suits any number of servers, so the shrinker can go back to it.
const AllMembers = "all"

// ExampleMembers is the value that errors show.
const ExampleMembers = "n1,n2,n3"

// OfferMembers adds the setting Members, if the user has given a list.
func (c *Choice[C]) OfferMembers(user Requests) {
	c.SetMembers(user.Text(Members, AllMembers, ExampleMembers))
}

// SetMembers sets the value of the setting Members.
func (c *Choice[C]) SetMembers(value string) {
	c.members = value
	c.hasMembers = value != AllMembers
}

// HasMembers reports whether the setting Members has another value than its default.
func (c *Choice[C]) HasMembers() bool { return c.hasMembers }

// FirstMembers reads that list with [ParseMembers] or [ParseRaftMembers].
func FirstMembers[C, M any](c *Choice[C], servers []sim.NodeID,
	parse func(string, []sim.NodeID) (M, error)) (M, error) {
	m, err := parse(c.members, servers)
	if err == nil && c.Has(HalfIsEnough) {
		err = errors.New("it cannot be combined with " + HalfIsEnough + ", which counts all servers as voters")
	}
	if err != nil {
		return m, fmt.Errorf("setting %s: %w", Members, err)
	}
	return m, nil
}

// ParseMembers reads a list such as "n1,n2,n3:observer" or "n1:g1:w2,n2:g1:w1". A learner is the same as an observer.
// In the result, servers[i] has the slot i.
func ParseMembers(list string, servers []sim.NodeID) (zab.Ensemble, error) {
	if list == "" {
		return zab.Ensemble{}, errors.New("the list is empty; want one such as n1,n2,n3")
	}

	var members []zkapi.Member
	for word := range strings.SplitSeq(list, ",") {
		member := strings.Replace(word, ":learner", ":observer", 1)
		if strings.Contains(member, ":g") && !strings.Contains(member, ":w") {
			member += ":w1"
		}
		one, err := zkapi.ParseMembership(member + " version 0:0")
		if err != nil {
			return zab.Ensemble{}, fmt.Errorf("want members such as n1, n1:learner or n1:g1:w2, with only commas "+
				"between them, not %s", printable.Excerpt(word))
		}
		members = append(members, one.Members...)
	}

	e, err := zkserver.EnsembleOf(members, servers)
	switch {
	case err != nil:
		return zab.Ensemble{}, err
	case !e.Quorum(e.Voters):
		return zab.Ensemble{}, errors.New("no member has a vote, so there is no quorum")
	}
	return e, nil
}

// ParseRaftMembers is [ParseMembers] for Raft.
func ParseRaftMembers(list string, servers []sim.NodeID) (raft.Membership, error) {
	e, err := ParseMembers(list, servers)
	switch {
	case err != nil:
		return raft.Membership{}, err
	case e.Groups != nil:
		return raft.Membership{}, errors.New("only ZAB has groups and weights; want a list such as n1,n2,n3:learner")
	}
	return raft.Membership{
		Voters:   quorum.Joint{Incoming: quorum.Members(e.Voters)},
		Learners: quorum.Members(e.Observers),
	}, nil
}
