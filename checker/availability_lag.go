package checker

import "schism/sim"

// follower is the obligation of a server in the core to apply a committed entry. It has one at a time.
type follower struct {
	obligation
	// goal is the position of the entry.
	goal Position
	// caughtUp is set if the server has applied its last goal in time, and no fault has happened since. Otherwise its
	// backlog is unknown, so that no deadline holds.
	caughtUp bool
}

// replicate handles a step of the server n while the core has a leader.
func (s *Service) replicate(v liveView, n sim.NodeID) {
	i := n.Number() - 1
	switch f, r := &s.followers[i], s.replicas[i]; {
	case n == s.leader:
		if p := r.CommittedPosition(); p > s.committed && s.healthyLeader() {
			s.committed = p
			for j := range s.followers {
				s.awaitEntry(v, j)
			}
		}
	case !f.open:
	case r.AppliedPosition() >= f.goal:
		took := v.Now().Sub(f.start)
		if !f.counted && took > s.longestLag {
			if reason, _ := s.ledger.untimely(v, &f.obligation); reason == "" {
				s.longestLag = took
			}
		}
		f.caughtUp = took <= s.Lag && (f.caughtUp || s.replicates(r))
		s.ledger.meet(&f.obligation)
		s.awaitEntry(v, i)
	case !f.counted && v.Now().Sub(f.start) > s.Lag/rejoinDivisor && !s.replicates(r):
		f.excuse(waivedCatchingUp)
	}
}

// awaitEntry opens an obligation for the server with the index i, if it is a follower that is behind and has none.
func (s *Service) awaitEntry(v liveView, i int) {
	f, n := &s.followers[i], sim.Server(i+1)
	if f.open || n == s.leader || !s.serves(n) || s.replicas[i].AppliedPosition() >= s.committed {
		return
	}
	f.goal = s.committed
	f.obligation = obligation{promise: &s.promises.lag, servers: s.serving(), node: n, start: v.Now(),
		peers: 1 << (s.leader.Number() - 1), deadline: v.Now().Add(s.Lag)}
	s.ledger.begin(v, &f.obligation)
	s.next = min(s.next, f.due())
	v.Revisit(n)
}

// replicates reports whether the server with the log r follows the leader entry by entry: it has joined the reign, and
// is not receiving a snapshot.
func (s *Service) replicates(r Replica) bool {
	if in, ok := r.(Receiving); ok {
		if p, _ := in.Received(); p != 0 {
			return false
		}
	}
	d, described := r.(Described)
	reign, _ := r.Reign()
	return reign == s.reign && (!described || d.Follows() == s.leader)
}

// reviewFollowers checks the followers that are behind.
func (s *Service) reviewFollowers(v liveView) *sim.Violation {
	for i := range s.followers {
		f := &s.followers[i]
		if v.Now() < f.due() {
			continue
		}
		if !f.caughtUp || !s.replicates(s.replicas[i]) {
			f.excuse(waivedCatchingUp)
		}
		f.caughtUp = false
		if found := s.ledger.review(v, v.Now(), &f.obligation, func() string {
			return s.describe("%s has not applied entry %d for %s", f.node, f.goal, v.Now().Sub(f.start))
		}); found != nil {
			return found
		}
	}
	return nil
}
