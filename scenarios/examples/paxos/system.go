// Package paxos is an example of a system under test: a key-value store on Multi-Paxos, after Lamport's "Paxos Made
// Simple". Its log has holes, and a new leader proposes old values again, so it uses the view [checker.Decisions].
//
// Every server is an acceptor, a proposer and a learner. Reads go through the log. There are no snapshots and no
// membership changes. The package uses only the public API of schism, so it can be copied as a starting point.
package paxos

import (
	"schism/checker"
	"schism/scenarios"
	"schism/sim"
)

// Table holds the store under the default faults.
var Table scenarios.Table = scenarios.Usual("paxos", system())

// Flexible is like Table, but two of five servers elect a leader, and four commit. That would be unsafe in Raft.
var Flexible scenarios.Table = scenarios.Usual("flexible-paxos",
	withQuorums(checker.Quorums{Servers: 5, Election: 2, Commit: 4}))

// system describes the store to the harness.
func system() scenarios.System {
	clients := scenarios.KV(2)
	clients.Repeats = true // servers recognise a put that is sent again
	return scenarios.System{
		Server:    newServer,
		Service:   clients,
		Sizes:     []int{5, 3, 4},
		Decisions: checker.Decisions{Of: func(m sim.Machine) []checker.Decision { return serverOf(m).decisions }},
		Contents:  func(m sim.Machine) map[string]string { return serverOf(m).values },

		Conformance: func() []sim.Observer { return []sim.Observer{newInvariants(checker.Quorums{})} },
		Protocol: scenarios.Protocol{
			Reign:       "ballot",
			Messages:    []string{prepare, promise, accept, accepted, reject, heartbeat, fetch, decide},
			Replication: []string{accept, decide},
			States: []scenarios.State{
				{Name: "candidate", In: func(m sim.Machine) bool { return serverOf(m).role == candidate }},
				{Name: "proposing", In: func(m sim.Machine) bool {
					return serverOf(m).role == leader && len(serverOf(m).pending) > 0
				}},
			},
			Provocations: []scenarios.Provocation{{Name: "campaign", Message: provokeCampaign}},
		},
	}
}

// withQuorums returns the store with other quorums than majorities, as in Flexible Paxos (Howard and others, 2016).
// It is safe exactly if q.Election + q.Commit > q.Servers. Unlike in Raft, two election quorums need not overlap,
// since each ballot belongs to one server from the start.
func withQuorums(q checker.Quorums) scenarios.System {
	y := system()
	y.Sizes = []int{q.Servers}
	y.Members = q // the checks and the faults go by this declaration
	y.Conformance = func() []sim.Observer { return []sim.Observer{newInvariants(q)} }
	y.Server = func(id sim.NodeID, servers []sim.NodeID) sim.Machine {
		s := serverOf(newServer(id, servers))
		s.election, s.commit = q.Sizes()
		return s
	}
	return y
}

// provokeCampaign lets a fault start a new ballot at any moment, while messages of the old one are in flight.
func provokeCampaign(id sim.NodeID, _ sim.Machine) (sim.NodeID, sim.Message) {
	return id, &message{kind: takeOver}
}

// serverOf returns the server of m, which is a server or, for a planted bug, embeds one.
func serverOf(m sim.Machine) *server { return m.(interface{ self() *server }).self() }

func (s *server) self() *server { return s }
