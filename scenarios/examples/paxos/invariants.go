package paxos

import (
	"maps"
	"slices"

	"schism/checker"
	"schism/sim"
)

// invariants is an optional observer that checks the rules of Paxos itself. A broken rule leads to two values in a
// slot only if several faults coincide, so this finds a bug in far fewer runs than the check of agreement.
//
//	unsynced-message  a Prepare, Promise or Accepted does not wait for the disk
//	ballot-reused     a ballot is prepared twice, or has two commands for one slot
//	promise-broken    an acceptor forgets a promise, or takes part in a lower ballot (P1a in the paper)
//	vote-lost         an acceptor forgets a proposal that it accepted, or omits it from a promise
//	unsafe-proposal   a proposal does not follow from the promises of a quorum (P2c)
//	not-chosen        a server decides a command that no quorum has accepted in one ballot
//	wrong-state       a store is not the result of executing each chosen command at most once
//
// A message binds its sender once it is received, since a crash may prevent it from leaving.
type invariants struct {
	quorums  checker.Quorums
	promised map[sim.NodeID]ballot
	accepted map[sim.NodeID]map[slot]proposal
	rounds   map[ballot]*round
	votes    map[proposal]checker.ServerSet
	chosen   map[slot]command
	// checked counts the decisions of each server that have been checked.
	checked map[sim.NodeID]int
	// stores holds the expected store after each slot, and newest the highest command number of each client so far.
	stores []map[string]string
	newest map[sim.NodeID]uint64
}

// round is the progress of a ballot.
type round struct {
	after    slot // the promises cover the slots after this one
	promises checker.ServerSet
	highest  map[slot]proposal // among the first quorum of promises
	proposed map[slot]proposal
}

func newInvariants(q checker.Quorums) *invariants {
	return &invariants{quorums: q,
		promised: map[sim.NodeID]ballot{}, accepted: map[sim.NodeID]map[slot]proposal{},
		rounds: map[ballot]*round{}, votes: map[proposal]checker.ServerSet{}, chosen: map[slot]command{},
		checked: map[sim.NodeID]int{}, stores: []map[string]string{{}}, newest: map[sim.NodeID]uint64{}}
}

// Observe implements [sim.Observer].
func (c *invariants) Observe(v sim.View, st *sim.StepInfo) error {
	if st.Machine == nil || st.Node.IsClient() || st.RefusesStart() {
		return nil
	}
	c.quorums.Servers = len(v.Servers())
	if m, ok := st.Event.Msg.(*message); ok && st.Event.Kind == sim.Receive {
		c.record(st.Event.From, m)
	}
	unsynced := v.Durable(st.Node) < v.Written(st.Node)
	for _, f := range st.Effects {
		unsynced = unsynced || f.Kind == sim.EffectAppend
		m, ok := f.Msg.(*message)
		if !ok {
			continue
		}
		if unsynced && f.Kind == sim.EffectSend && (m.kind == prepare || m.kind == promise || m.kind == accepted) {
			return sim.Violatef("unsynced-message", "%s sends %s before its writes are durable", st.Node, m.kind)
		}
		if err := c.checkMessage(st.Node, m); err != nil {
			return err
		}
	}
	return c.checkState(serverOf(st.Machine), st.Event.Kind == sim.Start)
}

// record notes the obligations that follow from a received message.
func (c *invariants) record(from sim.NodeID, m *message) {
	sender := checker.ServerSet(1) << (from.Number() - 1)
	if m.kind == prepare || m.kind == promise || m.kind == accepted {
		c.promised[from] = max(c.promised[from], m.ballot)
	}
	switch r := c.rounds[m.ballot]; {
	case m.kind == prepare && r == nil:
		c.rounds[m.ballot] = &round{after: m.slot, highest: map[slot]proposal{}, proposed: map[slot]proposal{}}
	case m.kind == promise && r != nil && !c.quorums.Elects(r.promises):
		r.promises |= sender
		r.highest = keepHighest(r.highest, m.proposals)
	case m.kind == accepted:
		c.accepted[from] = keepHighest(c.accepted[from], m.proposals)
		for _, p := range m.proposals {
			wasChosen := c.quorums.Quorum(c.votes[p])
			c.votes[p] |= sender
			if !wasChosen && c.quorums.Quorum(c.votes[p]) {
				c.chosen[p.slot] = p.command
			}
		}
	}
}

// checkMessage checks a message that the server n sends.
func (c *invariants) checkMessage(n sim.NodeID, m *message) error {
	switch r := c.rounds[m.ballot]; {
	case m.kind == prepare && r != nil:
		return sim.Violatef("ballot-reused", "%s prepares ballot %d, which was used before", n, m.ballot)
	case (m.kind == promise || m.kind == accepted) && m.ballot < c.promised[n]:
		return sim.Violatef("promise-broken", "%s sends %s in ballot %d after it promised ballot %d",
			n, m.kind, m.ballot, c.promised[n])
	case m.kind == promise && r != nil:
		return c.checkVotes(n, r.after, keepHighest(nil, m.proposals))
	case m.kind == accept && (r == nil || !c.quorums.Elects(r.promises)):
		return sim.Violatef("unsafe-proposal", "%s proposes in ballot %d, which no quorum has promised", n, m.ballot)
	case m.kind == accept:
		return r.checkProposals(n, m)
	}
	return nil
}

// checkProposals checks the Accept m of the leader n.
func (r *round) checkProposals(n sim.NodeID, m *message) error {
	for _, p := range m.proposals {
		if p.slot <= r.after || p.ballot != m.ballot {
			return sim.Violatef("unsafe-proposal", "%s proposes %v, which its promises do not cover", n, p)
		}
		if old, ok := r.highest[p.slot]; ok && old.command != p.command {
			return sim.Violatef("unsafe-proposal", "%s proposes %v, although a promise reported %v", n, p, old)
		}
		if old, ok := r.proposed[p.slot]; ok && old != p {
			return sim.Violatef("ballot-reused", "%s proposes %v after %v", n, p, old)
		}
		r.proposed[p.slot] = p
	}
	return nil
}

// checkVotes checks that have holds each proposal that n accepted after the slot start, or one of a higher ballot.
func (c *invariants) checkVotes(n sim.NodeID, start slot, have map[slot]proposal) error {
	for _, i := range slices.Sorted(maps.Keys(c.accepted[n])) {
		if p := c.accepted[n][i]; i > start && have[i] != p && have[i].ballot <= p.ballot {
			return sim.Violatef("vote-lost", "%s accepted %v and no longer reports it", n, p)
		}
	}
	return nil
}

// checkState checks a server after a step.
func (c *invariants) checkState(s *server, started bool) error {
	if s.promised < c.promised[s.id] {
		return sim.Violatef("promise-broken", "%s promised ballot %d and is back at %d",
			s.id, c.promised[s.id], s.promised)
	}
	if started {
		c.checked[s.id] = 0
		return c.checkVotes(s.id, 0, s.accepted)
	}
	for ; c.checked[s.id] < len(s.decisions); c.checked[s.id]++ {
		d := s.decisions[c.checked[s.id]]
		if want, ok := c.chosen[d.Position]; !ok || want != s.chosen[d.Position].command {
			return sim.Violatef("not-chosen", "%s decides %q for slot %d without a quorum", s.id, d.Value, d.Position)
		}
	}
	if want := c.storeAfter(s.applied); !maps.Equal(s.values, want) {
		return sim.Violatef("wrong-state", "%s has %v after slot %d instead of %v", s.id, s.values, s.applied, want)
	}
	return nil
}

// storeAfter returns the expected store after the slot n.
func (c *invariants) storeAfter(n slot) map[string]string {
	for i := slot(len(c.stores)); i <= n; i++ {
		next, store := c.chosen[i], c.stores[i-1]
		if next.op.Put && next.number > c.newest[next.client] {
			store = maps.Clone(store)
			store[next.op.Key] = next.op.Value
		}
		c.newest[next.client] = max(c.newest[next.client], next.number)
		c.stores = append(c.stores, store)
	}
	return c.stores[n]
}

// keepHighest adds the proposals to highest, which may be nil, and keeps the one of the highest ballot for each slot.
func keepHighest(highest map[slot]proposal, proposals []proposal) map[slot]proposal {
	if highest == nil {
		highest = map[slot]proposal{}
	}
	for _, p := range proposals {
		if p.ballot > highest[p.slot].ballot {
			highest[p.slot] = p
		}
	}
	return highest
}
