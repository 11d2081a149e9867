package declared

import (
	"errors"
	"fmt"
	"slices"

	"schism/checker"
	"schism/sim"
)

// Raft completes s, and checks it by the rules of Raft. It changes the logs of s, which the result shares.
//
// An omitted term is the highest in any log. If that is illegal, it is the next one, whose leader may have spread the
// entries without adding one. An omitted vote goes to a server that can have led its term, since that term could
// otherwise get a second leader.
func (s State) Raft(canElect, canCommit Quorum) (*Start, error) {
	if slices.ContainsFunc(s, func(v Server) bool { return v.Accepted != Unset }) {
		return nil, errors.New("only a state of ZAB has the word accepted")
	}
	all, err := s.match("term")
	if err != nil {
		return nil, err
	}

	term := s.highestTerm()
	start, err := slices.Clone(s).raftIn(term, all, canElect, canCommit)
	if e, ok := errors.AsType[*Illegal](err); ok && e.Rule == Election {
		term++
		start, err = slices.Clone(s).raftIn(term, all, canElect, canCommit)
	}
	hasOmitted := slices.ContainsFunc(s, func(v Server) bool { return v.Term == Unset })
	if e, ok := errors.AsType[*Illegal](err); ok && hasOmitted && (e.Rule == OneVote || e.Rule == Election) {
		e.Evidence += fmt.Sprintf("; each omitted term is %d", term)
	}
	return start, err
}

// raftIn is Raft with the given value for each omitted term. It changes the terms and the votes of s.
func (s State) raftIn(term int, all reigns, canElect, canCommit Quorum) (*Start, error) {
	for i := range s {
		v := &s[i]
		if v.Term == Unset {
			v.Term = term
		}
		if v.Term < v.Log.lastTerm() {
			return nil, illegal(Order, "n%d is in term %d, but its entry %d is from term %d", i+1, v.Term, len(v.Log),
				v.Log.lastTerm())
		}
	}
	if err := s.checkVotes(); err != nil {
		return nil, err
	}

	start := newStart(s, false)
	for _, t := range all.terms() {
		leader, err := s.elect(t, all, canElect)
		if err != nil {
			return nil, err
		}
		start.Past.Leaders[sim.Reign(t)] = leader
	}
	for i := range s {
		v := &s[i]
		v.Vote = max(v.Vote, 0)
		if err := s.checkCommit(i, canCommit); err != nil {
			return nil, err
		}
	}
	return start, nil
}

// checkVotes checks that each vote is for a server that has campaigned, and fills in the own vote of that server.
func (s State) checkVotes() error {
	for i, v := range s {
		if v.Vote <= 0 {
			continue
		}
		c := &s[v.Vote-1]
		if c.Term == v.Term && c.Vote == Unset {
			c.Vote = v.Vote
		}
		if v.Term == 0 || c.Term < v.Term || c.Term == v.Term && c.Vote != v.Vote {
			return illegal(OneVote, "n%d has voted for n%d in term %d, in which that server has not campaigned", i+1,
				v.Vote, v.Term)
		}
	}
	return nil
}

// mayHaveVoted reports whether v has reached the term t with a log that was not ahead of the log of its leader. A log
// that is ahead now may have come from a later leader, and the log of a leader without entries is unknown.
func (all reigns) mayHaveVoted(v *Server, t int) bool {
	own := v.Log.before(t)
	for later := t + 1; later <= v.Term; later++ {
		if r, hasEntries := all[later]; !hasEntries || r.log.Holds(own) {
			return true
		}
	}
	return v.Term >= t && own.compare(all[t].base()) <= 0
}

// elect returns a server that can have won the term t, and fills in the votes for it.
func (s State) elect(t int, all reigns, canElect Quorum) (sim.NodeID, error) {
	base := all[t].base()
	able := s.where(func(v *Server) bool { return all.mayHaveVoted(v, t) })

	var most checker.ServerSet
	for k := range s {
		c := (all[t].holder + k) % len(s)
		voters := able & s.where(func(v *Server) bool { return v.Term > t || v.Vote == Unset || v.Vote == c+1 })
		hasLostBase := s[c].Term == t && !s[c].Log.Holds(base) // only a later leader could have removed it
		if voters>>c&1 == 0 || hasLostBase {
			continue
		}
		if voters.Len() > most.Len() {
			most = voters
		}
		if !canElect(voters) {
			continue
		}

		for i := range s {
			if voters>>i&1 != 0 && s[i].Term == t {
				s[i].Vote = c + 1
			}
		}
		return sim.Server(c + 1), nil
	}
	return 0, illegal(Election, "entry %d of n%d is from term %d, whose leader began with the log %s and can have had "+
		"the votes of %s;\n        each other server has an earlier term, another vote, or a log that was ahead",
		len(base)+1, all[t].holder+1, t, base.Terms(), names(most))
}

// checkCommit checks that a leader, up to the term of the server with the index i, can have committed as many entries
// as that server has.
//
// Copies of the last entry are not enough (Raft §5.4.2). In figure 8(c), three of five logs begin with 1 2, and yet the
// server with 1 3 can be elected. So the log must continue to an anchor that a quorum holds, and that also each log
// with a later last term holds. Each future leader then needs the vote of a holder, and so holds the anchor itself.
func (s State) checkCommit(i int, canCommit Quorum) error {
	committed := s[i].Log[:s[i].Commit]
	if len(committed) == 0 {
		return nil
	}
	holdersOf := func(log Log) checker.ServerSet { return s.where(func(v *Server) bool { return v.Log.Holds(log) }) }
	rivalsOf := func(log Log) checker.ServerSet {
		return s.where(func(v *Server) bool { return v.Log.lastTerm() > log.lastTerm() && !v.Log.Holds(log) })
	}

	for _, v := range s {
		for n := len(committed); v.Log.Holds(committed) && n <= len(v.Log) && v.Log[n-1].Term <= s[i].Term; n++ {
			anchor := v.Log[:n]
			isBestOfTerm := n == len(committed) || anchor[n-1].Term != anchor[n-2].Term
			if isBestOfTerm && canCommit(holdersOf(anchor)) && rivalsOf(anchor) == 0 {
				return nil
			}
		}
	}

	if holders := holdersOf(committed); !canCommit(holders) {
		return illegal(Completeness, "n%d has committed entry %d, from term %d, which is only on %s", i+1,
			len(committed), committed.lastTerm(), names(holders))
	}
	return illegal(Completeness, "n%d has committed entry %d, from term %d, but a later term has reached %s "+
		"without it,\n        and no leader up to n%[1]d's term %[5]d has got a still later entry to a quorum", i+1,
		len(committed), committed.lastTerm(), names(rivalsOf(committed)), s[i].Term)
}
