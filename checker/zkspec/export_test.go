package zkspec

import (
	"schism/sim"
	"schism/zab/zkapi"
)

// Updates returns the updates of a history, as they are judged.
func Updates(history []sim.Op) []sim.Op { return chosen(history, nil) }

// Proves reports whether a witness, lazy or eager, finds an order of the updates of a history.
func Proves(history []sim.Op) bool {
	w := newWitness(chosen(history, nil), history)
	return w.proves(lazyBeam, false) || w.proves(eagerBeam, true)
}

// Commit tells e of the next transaction.
func (e *Events) Commit(z zkapi.Zxid, txn *zkapi.Txn) { e.journal.read(z, txn) }

// Read tells e what a server has committed.
func (e *Events) Read(l Log) { e.read(l) }

// See lets e look at the server n at the time now. It was never paused.
func (e *Expiry) See(n sim.NodeID, p Proposer, now sim.Time) *sim.Violation {
	found := e.follow(n, p, now)
	if _, leads := p.Reign(); found != nil || !leads || n != e.leader || now < e.look {
		return found
	}
	return e.late(0, now)
}

// CommitsOf returns transactions with the zxids 1, 2, ….
func CommitsOf(all ...zkapi.Delta) *Commits {
	c := &Commits{}
	for i := range all {
		c.list = append(c.list, commit{zkapi.Zxid(i + 1), zkapi.AppendTxn(nil, &zkapi.Txn{Delta: all[i]}), 0})
	}
	return c
}

// Add adds a transaction that was committed at a time.
func (c *Commits) Add(z zkapi.Zxid, txn *zkapi.Txn, at sim.Time) {
	c.list = append(c.list, commit{z, zkapi.AppendTxn(nil, txn), at})
}
