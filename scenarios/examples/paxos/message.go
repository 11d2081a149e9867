package paxos

import (
	"fmt"

	"schism/checker"
	"schism/scenarios"
	"schism/sim"
)

type (
	// ballot numbers an attempt to lead. Each ballot belongs to one server.
	ballot = sim.Reign
	// slot is a position in the log, from 1.
	slot    = checker.Position
	request = scenarios.Request[scenarios.KVOp]
)

// command is an operation of a client. The zero value is a no-op, which fills a hole in the log.
type command struct {
	client sim.NodeID
	number uint64
	op     scenarios.KVOp
}

func (c command) String() string {
	if c.client == 0 {
		return "no-op"
	}
	return fmt.Sprintf("%s #%d %s", c.client, c.number, c.op)
}

// proposal is a command for a slot in a ballot.
type proposal struct {
	slot    slot
	ballot  ballot
	command command
}

func (p proposal) String() string {
	return fmt.Sprintf("(slot %d, ballot %d: %s)", p.slot, p.ballot, p.command)
}

// The kinds of messages.
const (
	prepare   = "Prepare"   // phase 1a: asks for a promise, and for the accepted proposals after a slot
	promise   = "Promise"   // phase 1b: lists these proposals
	accept    = "Accept"    // phase 2a: asks to accept proposals
	accepted  = "Accepted"  // phase 2b: confirms them
	reject    = "Reject"    // answers a message of an old ballot
	heartbeat = "Heartbeat" // announces the last slot that the leader has applied
	fetch     = "Fetch"     // asks for the decisions after a slot
	decide    = "Decide"    // lists chosen proposals
	takeOver  = "TakeOver"  // makes a server campaign at once
)

// message goes between servers. Fetch and Decide have no ballot, since decisions are final.
type message struct {
	kind      string
	ballot    ballot
	slot      slot
	proposals []proposal
}

func (m *message) Kind() string { return m.kind }

func (m *message) String() string {
	switch m.kind {
	case accept, accepted, decide:
		return fmt.Sprint(m.proposals)
	case promise:
		return fmt.Sprintf("ballot %d %v", m.ballot, m.proposals)
	case takeOver:
		return ""
	case reject:
		return fmt.Sprintf("ballot %d", m.ballot)
	case fetch:
		return fmt.Sprintf("applied %d", m.slot)
	}
	return fmt.Sprintf("ballot %d, applied %d", m.ballot, m.slot)
}

func (m *message) Fold(d sim.Digest) sim.Digest {
	var buffer [64]byte
	for _, p := range m.proposals {
		d = d.MixBytes(p.encode(buffer[:0]))
	}
	return d.Mix(uint64(m.ballot)).Mix(uint64(m.slot))
}
