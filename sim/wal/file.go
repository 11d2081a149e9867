package wal

import "schism/sim"

// File returns the only segment of a log that has the given records.
func File(name string, records ...[]byte) sim.File {
	var out sim.Effects
	l, _, _ := Open(new(sim.Disk), name, &out, nil) // an empty disk has nothing that could be damaged
	l.Limit(1 << 30)
	for _, r := range records {
		l.Append(r, &out)
	}
	f := sim.File{Name: l.file}
	for _, e := range out.List() {
		f.Data = append(f.Data, e.Data...)
	}
	return f
}
