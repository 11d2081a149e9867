package zab

import (
	"schism/sim"
	"schism/sim/wal"
)

// Declared is the disk of a server before its first start. It is exported for schism's own packages only.
type Declared struct {
	Accepted, Current Epoch
	// History begins at the index 1. A snapshot has replaced its transactions up to Snapshot.
	History  []Txn
	Snapshot Index
}

// Files returns the files of d. state is that of the application at d.Snapshot.
func (d *Declared) Files(state []byte) []sim.File {
	files := []sim.File{{Name: AcceptedEpochFile, Data: encodeEpoch(d.Accepted)},
		{Name: CurrentEpochFile, Data: encodeEpoch(d.Current)}}

	var records [][]byte
	for i, t := range d.History {
		switch at := (Position{t.Zxid, Index(i + 1)}); {
		case at.Index == d.Snapshot:
			records = append(records, appendRecord(nil, recordBase, at, nil))
			files = append(files, sim.File{Name: SnapshotFile, Data: newImage(at, new(Ensemble), state).file})
		case at.Index > d.Snapshot:
			records = append(records, appendRecord(nil, recordTxn, at, t.Data))
		}
	}
	if records == nil {
		return files
	}
	return append(files, wal.File(LogFile, records...))
}
