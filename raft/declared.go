package raft

import (
	"schism/sim"
	"schism/sim/wal"
)

// Declared is the disk of a server before its first start. It is exported for schism's own packages only.
type Declared struct {
	Term Term
	Vote sim.NodeID
	// Log begins at the index 1. A snapshot has replaced its entries up to Snapshot.
	Log      []Entry
	Snapshot Index
}

// Files returns the files of d for a node with the configuration c. state is that of the application at d.Snapshot.
func (d *Declared) Files(c Config, state []byte) (files []sim.File) {
	records := [][]byte{appendState(nil, d.Term, d.Vote)}
	if d.Snapshot > 0 {
		last := at(&d.Log[d.Snapshot-1])
		records = append(records, appendBase(nil, last))
		image := newImage(last, config{Membership: newSettings(c).initial}, state)
		files = append(files, sim.File{Name: SnapshotFile, Data: image.file})
	}
	for i := range d.Log[d.Snapshot:] {
		records = append(records, appendEntry(nil, &d.Log[int(d.Snapshot)+i]))
	}
	return append(files, wal.File(LogFile, records...))
}
