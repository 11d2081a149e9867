package declared

import (
	"errors"
	"fmt"
	"slices"

	"schism/sim"
)

// ZAB completes s, and checks it by the rules of ZAB. It changes s, which the result shares.
//
// An omitted current epoch is the latest one whose first history the server has. An omitted accepted epoch is the
// latest current one of any server.
func (s State) ZAB(isQuorum Quorum) (*Start, error) {
	for _, v := range s {
		if v.Vote != Unset {
			return nil, errors.New("a state of ZAB has no vote, since its servers do not store one")
		}
		if slices.ContainsFunc(v.Log, func(e Entry) bool { return e.Write != "" }) {
			return nil, errors.New("the entries of a state of ZAB have no writes; give only their epochs")
		}
	}
	all, err := s.match("epoch")
	if err != nil {
		return nil, err
	}
	if err := s.completeEpochs(all, isQuorum); err != nil {
		return nil, err
	}

	start := newStart(s, true)
	for _, e := range all.terms() {
		if err := s.checkSynchronization(e, all[e], isQuorum); err != nil {
			return nil, err
		}
		start.Past.Leaders[sim.Reign(e)] = sim.Server(all[e].holder + 1)
	}

	// An election compares the current epochs first, and then the logs.
	for i, v := range s {
		committed := v.Log[:v.Commit]
		var rival int
		for _, other := range s {
			if !other.Log.Holds(committed) {
				rival = max(rival, other.Term)
			}
		}
		guards := s.where(func(h *Server) bool {
			return h.Log.Holds(committed) && h.Term >= max(rival, committed.lastTerm())
		})
		if !isQuorum(guards) {
			return nil, illegal(Completeness, "n%d has committed entry %d, from epoch %d, but the servers that "+
				"hold it and outrank all servers without it are no quorum: %s", i+1, v.Commit, committed.lastTerm(),
				names(guards))
		}
	}
	return start, nil
}

// beginsLike reports whether the entries of v before the epoch of r are exactly the first history of that epoch.
func (v *Server) beginsLike(r reign) bool {
	return v.Log.before(r.log.lastTerm()).compare(r.base()) == 0
}

// completeEpochs fills in the omitted epochs, and checks their order and the rule of discovery.
func (s State) completeEpochs(all reigns, isQuorum Quorum) error {
	latest := s.highestTerm()
	epochs := all.terms()
	for i := range s {
		v := &s[i]
		if v.Term == Unset {
			v.Term = 0
			for _, e := range epochs {
				if v.beginsLike(all[e]) && (v.Accepted == Unset || e <= v.Accepted) {
					v.Term = e
				}
			}
		}
		latest = max(latest, v.Term)
	}

	for i := range s {
		v := &s[i]
		if v.Accepted == Unset {
			v.Accepted = latest
		}
		if e := max(v.Term, v.Log.lastTerm()); v.Accepted < e {
			return illegal(Order, "n%d has taken part in epoch %d, but has accepted only epoch %d", i+1, e, v.Accepted)
		}
	}
	if have := s.where(func(v *Server) bool { return v.Accepted >= latest }); !isQuorum(have) {
		return illegal(Discovery, "epoch %d has begun, but was accepted only by %s", latest, names(have))
	}

	highest := slices.MaxFunc(s, func(a, b Server) int { return a.Accepted - b.Accepted }).Accepted
	if isQuorum(s.where(func(v *Server) bool { return v.Accepted < highest-MaxLead })) {
		return fmt.Errorf("an accepted epoch may be at most %d ahead of those of a quorum, which needs an election "+
			"for each epoch to reach %d", MaxLead, highest)
	}
	return nil
}

// checkSynchronization checks that the leader of the epoch e, with the reign r, can have proposed its entries.
func (s State) checkSynchronization(e int, r reign, isQuorum Quorum) error {
	if have := s.where(func(v *Server) bool { return v.Term >= e }); !isQuorum(have) {
		return illegal(Synchronization, "entry %d of n%d is from epoch %d, which began with the history %s, but that "+
			"epoch or a later one is current only on %s", len(r.base())+1, r.holder+1, e, r.base().Terms(), names(have))
	}

	strangers := s.where(func(v *Server) bool { return max(v.Term, v.Log.lastTerm()) >= e && !v.beginsLike(r) })
	if strangers != 0 {
		return illegal(Synchronization, "epoch %d began with the history %s, which is not that of %s, where this "+
			"epoch or a later one has been reached", e, r.base().Terms(), names(strangers))
	}
	return nil
}
