package volume

import (
	"slices"

	"schism/scenarios/internal/observe/programio"
	"schism/scenarios/programs/internal/guest/fstree"
	"schism/scenarios/programs/internal/guest/wire"
	"schism/sim"
)

const failedSync = programio.FailedSync

// fail decides the fate of the changes that a failed sync has covered.
//
// Linux marks their pages as clean, whether they have reached the disk or not. The data stays readable, also for the
// next process, whose own fsync succeeds without writing it. Only another write to the same page saves it.
func (v *Volume) fail(covered func(*change) bool) {
	if !v.config.CachesFailed {
		for _, c := range v.take(func(c *change) bool { return covered(c) && c.Op == wire.Write }) {
			v.lose(failedSync, c.S, "lost "+noun(c.Record))
		}
		return
	}
	saved, reported := map[int64]bool{}, false
	key := sim.Key{Decision: sim.DecideCrash, From: v.config.Node, To: decideSaved}
	for _, c := range v.take(covered) {
		if c.Op != wire.Write {
			v.store(c.Record)
			continue
		}
		for part, rest := c.Record, c.Data; len(rest) > 0; part.B += int64(len(part.Data)) {
			page, size := part.B/fstree.PageSize, min(len(rest), int(fstree.PageSize-part.B%fstree.PageSize))
			part.Data, rest = rest[:size], rest[size:]
			if _, decided := saved[page]; !decided {
				saved[page] = v.config.Chooser.Chance(key, sim.Always/4)
			}
			if saved[page] {
				v.store(part)
				continue
			}
			if v.stranded = append(v.stranded, part); !reported {
				v.lose(failedSync, c.S, "left "+noun(part)+" in the page cache, but not on the disk")
				reported = true
			}
		}
	}
}

// settleStranded is called before r is stored. It stores the stranded writes to the pages that r changes, and discards
// those to the pages that r removes.
func (v *Volume) settleStranded(r wire.Record) {
	if len(v.stranded) == 0 {
		return
	}
	from, to := r.B, r.C
	switch r.Op {
	case wire.Write:
		to = r.B + int64(len(r.Data))
	case wire.Resize:
		to = 1 << 62
	case wire.Punch:
	default:
		return
	}
	v.stranded = slices.DeleteFunc(v.stranded, func(s wire.Record) bool {
		page := s.B / fstree.PageSize * fstree.PageSize
		if s.A != r.A || page+fstree.PageSize <= from || page >= to {
			return false
		}
		v.durable.Apply(s) // r overwrites or removes its own part
		return true
	})
}
