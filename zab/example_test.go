package zab_test

import (
	"fmt"
	"time"

	"schism/sim"
	"schism/zab"
)

// machine is a server with a peer of ZAB. As a leader it proposes one transaction. It prints the committed ones.
type machine struct {
	*zab.Peer
	applied  zab.Index
	proposed bool
}

func (m *machine) Step(now sim.Time, ev sim.Event, out *sim.Effects) {
	m.Peer.Step(now, ev, out)
	for _, txn := range m.NextCommitted(64) {
		fmt.Printf("%s %s applies %s: %q\n", now, m.ID(), txn.Zxid, txn.Data)
		m.applied++
		m.Applied(m.applied)
	}
	if m.Leader() == m.ID() && m.applied == m.CommittedIndex() && !m.proposed {
		_, m.proposed = m.Propose([]byte("hello"), out)
	}
}

// Three servers elect a leader, which broadcasts a transaction.
func Example() {
	voters := []sim.NodeID{sim.Server(1), sim.Server(2), sim.Server(3)}
	sim.Run(sim.Config{
		Servers: 3,
		NewServer: func(id sim.NodeID) sim.Machine {
			return &machine{Peer: zab.New(zab.DefaultConfig(id, voters))}
		},
		Chooser: sim.NewSeeded(1),
		Peers:   sim.Link{Min: time.Millisecond, Max: 10 * time.Millisecond},
		Limit:   sim.Time(time.Second),
	})
	// Output:
	// 0.308031s n3 applies 1:1: "hello"
	// 0.310168s n1 applies 1:1: "hello"
	// 0.310401s n2 applies 1:1: "hello"
}
