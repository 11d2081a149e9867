package zkserver

import (
	"schism/sim"
	"schism/zab"
)

// StateAfter returns the state that a snapshot has after the first transactions of a history.
func StateAfter(c Config, history []zab.Txn) []byte {
	c.Mail = nil
	c.SnapshotEvery = 0
	s := NewServer(c)
	for i := range history {
		s.applyTxn(&history[i], new(sim.Effects))
	}
	return frame(s.applied, s.tree.Encode())
}
