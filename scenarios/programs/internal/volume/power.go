package volume

import (
	"fmt"
	"path"
	"slices"

	"schism/scenarios/internal/observe/programio"
	"schism/scenarios/programs/internal/guest/fstree"
	"schism/scenarios/programs/internal/guest/wire"
	"schism/sim"
)

// The decisions about a loss of power, as values of sim.Key.To.
const (
	decideDrop sim.NodeID = iota + 1
	decideTear
	decideSector
	decideGarbage
	decideBytes
	decideZeros
	// decideSaved is about a page of a failed sync.
	decideSaved
)

const powerLoss = programio.PowerLoss

// maxUndone bounds Volume.Undone.
const maxUndone = 100

// outage is a loss of power whose effects are being decided. If every choice is 0, only the writes of
// failed syncs are lost.
type outage struct {
	*Volume
	loss sim.PowerLoss
	// stopped holds the sequences, and stale the sectors of files, that get no more changes because an earlier one was
	// lost.
	stopped map[sequence]bool
	stale   map[[2]int64]bool
}

// sequence identifies changes of which a loss of power keeps a prefix: those of a file, of a directory or of the whole
// journal. If name is not "", they are only the changes of that name in the directory.
type sequence struct {
	inode int64
	name  string
}

// LosePower implements [sim.Volume].
func (v *Volume) LosePower(loss sim.PowerLoss) {
	o := outage{v, loss, map[sequence]bool{}, map[[2]int64]bool{}}
	stranded := v.stranded
	v.stranded = nil
	v.undid = false
	for _, r := range stranded {
		v.lose(powerLoss, r.S, "undid "+noun(r)+", which a failed fsync had left in the page cache").keep(r)
		o.zeroFill(r)
	}
	for _, c := range v.take(all) {
		sequences := o.sequences(&c)
		stopped := slices.ContainsFunc(sequences, func(s sequence) bool { return o.stopped[s] })
		switch {
		case !stopped && c.Op == wire.Write:
			o.write(c.Record)
		case stopped || o.chance(decideDrop, loss.Drop):
			for _, s := range sequences {
				o.stopped[s] = true
			}
			if !c.isData() && len(v.Undone) < maxUndone {
				v.Undone = append(v.Undone, powerLoss+" undid "+noun(c.Record))
			}
			effect := "undid " + noun(c.Record)
			if c.spared == "" {
				v.lose(powerLoss, c.S, effect).keep(c.Record)
			} else {
				v.lose(powerLoss, c.S, effect+", which the later "+c.spared+" did not cover").keep(c.Record)
			}
		default:
			v.store(c.Record)
		}
	}
	v.Size = v.durable.Used
}

// sequences returns the sequences that c belongs to. A truncation is ordered with the writes to its file, and on ext4
// and XFS also with all changes of names: a log cannot be empty while the earlier rename of its snapshot is undone.
func (o *outage) sequences(c *change) []sequence {
	switch {
	case !c.isData() && o.config.ReordersNames:
		return o.namesOf(c)
	case !c.isData():
		from, to := o.directories(c)
		return []sequence{{inode: from}, {inode: to}}
	case c.Op != wire.Write && o.config.ordersSizes():
		return []sequence{{inode: c.A}, {inode: wholeJournal}}
	}
	return []sequence{{inode: c.A}}
}

// namesOf returns the sequences of a change of names under ReordersNames. The renames of directories keep their order,
// since a directory could otherwise end up inside itself.
func (o *outage) namesOf(c *change) []sequence {
	names := []sequence{{c.B, path.Base(c.S)}}
	if c.Op != wire.Rename {
		return names
	}
	names = append(names, sequence{c.C, path.Base(string(c.Data))})
	if n := o.durable.Inodes[c.A]; n != nil && n.Is(fstree.Directory) {
		names = append(names, sequence{inode: wholeJournal})
	}
	return names
}

// journalEnded reports whether a change in the journal has been lost, so that no file can get a new size or new blocks.
func (o *outage) journalEnded() bool {
	return o.config.ordersSizes() && o.stopped[sequence{inode: wholeJournal}]
}

// Undid reports whether the latest loss of power has undone a change.
func (v *Volume) Undid() bool { return v.undid }

func (o *outage) key(decision sim.NodeID) sim.Key {
	return sim.Key{Decision: sim.DecideCrash, From: o.config.Node, To: decision}
}

func (o *outage) chance(decision sim.NodeID, p sim.Ratio) bool {
	return p >= sim.Always || p > 0 && o.config.Chooser.Chance(o.key(decision), p)
}

// write decides which sectors of a write reach the disk. Garbage can only appear in the POSIX mode, and beyond the old
// end of the file.
func (o *outage) write(r wire.Record) {
	n := o.durable.Inodes[r.A]
	if n == nil {
		return
	}
	dropped := o.chance(decideDrop, o.loss.Drop)
	torn := !dropped && o.chance(decideTear, o.loss.Tear)
	lost := 0
	for part, rest := r, r.Data; len(rest) > 0; part.B += int64(len(part.Data)) {
		size := min(len(rest), int(fstree.SectorSize-part.B%fstree.SectorSize))
		part.Data = rest[:size]
		rest = rest[size:]
		sector := [2]int64{r.A, part.B / fstree.SectorSize}
		unreachable := o.journalEnded() && !overwrites(n, part)
		if !dropped && !unreachable && !o.stale[sector] && !(torn && o.chance(decideSector, sim.Always/2)) {
			o.store(part)
			continue
		}
		o.stale[sector] = true
		lost += size
		if o.config.POSIX && torn && part.B >= n.Size && o.chance(decideGarbage, o.loss.Garbage) {
			part.Data = noise(size, o.config.Chooser.Index(o.key(decideBytes), 1<<16))
			o.store(part)
			o.lose(powerLoss, r.S, fmt.Sprintf("left garbage in %s at %d", r.S, part.B))
		}
	}
	if lost == len(r.Data) {
		o.lose(powerLoss, r.S, "undid "+noun(r)).keep(r)
	} else if lost > 0 {
		o.lose(powerLoss, r.S, fmt.Sprintf("tore %s, losing %d", noun(r), lost)).keep(r)
	}
	o.zeroFill(r)
}

// zeroFill may give a file the size that it had after the write r, whose end was lost. ext4 can commit the size of an
// append before it writes the data.
func (o *outage) zeroFill(r wire.Record) {
	n := o.durable.Inodes[r.A]
	end := r.B + int64(len(r.Data))
	if o.config.Zeros && !o.journalEnded() && n != nil && n.Size < end && o.chance(decideZeros, sim.Always/2) {
		o.lose(powerLoss, r.S, fmt.Sprintf("left %d zeros at the end of %s", end-n.Size, r.S))
		o.store(wire.Record{Op: wire.Resize, A: r.A, B: end, C: r.C})
	}
}

func noise(size, seed int) []byte {
	b := make([]byte, size)
	d := sim.Digest(seed)
	for i := range b {
		d = d.Mix(uint64(i))
		b[i] = byte(d >> 32)
	}
	return b
}
