package nemesis

import (
	"slices"
	"strconv"
	"time"

	"schism/sim"
)

// diskFaults change how disks behave. The contents of the disks stay as they are.
var diskFaults = family{"Disks", []form{
	{"disk", (*parser).setDisk, []example{
		{"disk n1 sync 10ms..1s read 1ms", "a sync takes 10 ms to 1 s, and a read takes 1 ms", patroni},
		{"disk n1 sync 5s blocking", "a sync takes 5 s, and blocks the whole server meanwhile", patroni},
		{"disk n1 sync-error 5%", "5% of the syncs fail, and the data that they should have saved is lost", fsync},
		{"disk n1 write-error 1%", "1% of the writes fail", etcd10823},
		{"disk n1 capacity 65536", "limits n1's disk to 65,536 bytes; writes that do not fit fail", etcd8935},
		{"disk n1 lying", "every disk sync reports success, but makes nothing durable", fsync},
		{"disk n1 names-lying", "a disk sync does not make the creation or removal of files durable", etcd6368},
	}},
	{"reset disk", func(p *parser) Fault { return ResetDisk{p.target()} }, []example{
		{"reset disk n1",
			"ends the faults that make n1's disk slow or unreliable; lost or damaged data is not restored", ""},
	}},
	{"stall disk", func(p *parser) Fault {
		s := StallDisk{Target: p.target()}
		p.options(nil, []string{"blocking"}, func(string) { s.Blocking = true })
		return s
	}, []example{
		{"stall disk n1", "every disk sync on n1 hangs; to undo this fault, add the line `reset disk n1`", patroni},
		{"stall disk n1 blocking", "every disk sync hangs, and blocks the whole server", patroni},
	}},
	{"fill disk", (*parser).fillDisk, []example{
		{"fill disk n1 4000 in 20s",
			"the free space shrinks from 4,000 bytes to none within 20 s; deleting files makes room again",
			etcdMesos30},
	}},
}}

// SetDisk changes how disks behave. Properties that it does not name get their configured values.
type SetDisk struct {
	Target Target
	// Disk holds the properties that change: those that are not zero. Of the bounds of a duration the lower comes
	// first: SyncMin ≤ SyncMax, ReadMin ≤ ReadMax. SyncBlocks can only be turned on.
	Disk sim.DiskProfile
	// None lists properties that become zero although Disk cannot say so; it has no effect on those that are
	// not zero in Disk.
	None DiskFields
}

// DiskFields is a set of properties of a disk.
type DiskFields uint8

// The properties of a disk, as SetDisk groups them.
const (
	DiskSync DiskFields = 1 << iota
	DiskRead
	DiskSyncError
	DiskWriteError
	DiskCapacity
	DiskSyncLies
	DiskNamesLie
)

// diskProperties lists the properties in the order of their constants.
var diskProperties = []property[sim.DiskProfile]{
	func(to *sim.DiskProfile, from sim.DiskProfile) { to.SyncMin, to.SyncMax = from.SyncMin, from.SyncMax },
	func(to *sim.DiskProfile, from sim.DiskProfile) { to.ReadMin, to.ReadMax = from.ReadMin, from.ReadMax },
	func(to *sim.DiskProfile, from sim.DiskProfile) { to.SyncError = from.SyncError },
	func(to *sim.DiskProfile, from sim.DiskProfile) { to.WriteError = from.WriteError },
	func(to *sim.DiskProfile, from sim.DiskProfile) { to.Capacity = from.Capacity },
	func(to *sim.DiskProfile, from sim.DiskProfile) { to.SyncLies = from.SyncLies },
	func(to *sim.DiskProfile, from sim.DiskProfile) { to.NamesLie = from.NamesLie },
}

// named returns the properties that s changes.
func (s *SetDisk) named() DiskFields { return s.None | DiskFields(nonZero(diskProperties, s.Disk)) }

// OmitsProperty reports whether the fault earlier sets a property of links or disks that the fault later does not name.
// It is exported for schism's own packages only.
func OmitsProperty(later, earlier Fault) bool { return propertiesOf(earlier)&^propertiesOf(later) != 0 }

// propertiesOf returns the LinkFields or the DiskFields of f, with further bits for the other properties of a disk.
func propertiesOf(f Fault) uint64 {
	const stalled, filling, blocking = 1 << 8, 1 << 9, 1 << 10
	switch f := f.(type) {
	case SetLinks:
		return uint64(f.named())
	case SetDisk:
		return uint64(f.named()) | blocking*sim.Bit(f.Disk.SyncBlocks)
	case StallDisk:
		return stalled | blocking*sim.Bit(f.Blocking)
	case FillDisk:
		return filling
	}
	return 0
}

// Apply implements [Fault].
func (s SetDisk) Apply(f sim.Faults) {
	p := overlay(diskProperties, uint8(s.named()), f.DefaultDisk(), s.Disk)
	p.SyncBlocks = p.SyncBlocks || s.Disk.SyncBlocks
	each(f, s.Target, func(n sim.NodeID) { f.SetDisk(n, p) })
}

// String returns "disk n1 sync 10ms..1s read 1ms sync-error 5% write-error 1% capacity 65536 lying", with the
// changed properties only. The capacity is in bytes, 0 for no bound. Syncs of a "lying" disk succeed without making
// anything durable; "honest" is the opposite. Syncs of a "names-lying" disk make the contents of files durable, but not
// their creation, replacement and removal; "names-honest" is the opposite. With "blocking", the whole node waits for
// each of its syncs.
func (s SetDisk) String() string {
	set, d := s.named(), &s.Disk
	text := "disk " + s.Target.String()
	if set&DiskSync != 0 {
		text += " sync " + between(d.SyncMin, d.SyncMax)
	}
	if set&DiskRead != 0 {
		text += " read " + between(d.ReadMin, d.ReadMax)
	}
	if set&DiskSyncError != 0 {
		text += " sync-error " + d.SyncError.String()
	}
	if set&DiskWriteError != 0 {
		text += " write-error " + d.WriteError.String()
	}
	if set&DiskCapacity != 0 {
		text += " capacity " + strconv.FormatInt(d.Capacity, 10)
	}
	switch {
	case d.SyncLies:
		text += " lying"
	case set&DiskSyncLies != 0:
		text += " honest"
	}
	switch {
	case d.NamesLie:
		text += " names-lying"
	case set&DiskNamesLie != 0:
		text += " names-honest"
	}
	if d.SyncBlocks {
		text += " blocking"
	}
	return text
}

// Takes implements [Fault]. A failed sync can lose all data that is not durable.
func (s SetDisk) Takes() Takes {
	var t Takes
	d := &s.Disk
	if d.SyncMax > 0 || d.ReadMax > 0 {
		t |= TakesDiskSpeed
	}
	if d.SyncBlocks {
		t |= TakesDiskSpeed | TakesSpeed
	}
	if d.SyncError > 0 {
		t |= TakesDiskSuccess | TakesUnsynced
	}
	if d.WriteError > 0 || d.Capacity > 0 {
		t |= TakesDiskSuccess
	}
	if d.SyncLies || d.NamesLie {
		t |= TakesDurable
	}
	return t
}

func (s SetDisk) damages() Target { return s.Target }

// Plainer implements [Fault]: one property less, each in turn, even delays, a disk that is full earlier, fewer disks.
func (s SetDisk) Plainer() []Fault {
	var list []Fault
	blocking := func(to *sim.DiskProfile, from sim.DiskProfile) { to.SyncBlocks = from.SyncBlocks }
	for _, copyTo := range append(slices.Clip(diskProperties), blocking) {
		p := s
		copyTo(&p.Disk, sim.DiskProfile{})
		if p.Disk != s.Disk && p.Disk != (sim.DiskProfile{}) {
			list = append(list, p)
		}
	}
	list = append(list, nearer(s.Disk.SyncMin, s.Disk.SyncMax, func(lo, hi time.Duration) Fault {
		p := s
		p.Disk.SyncMin, p.Disk.SyncMax = lo, hi
		return p
	})...)
	list = append(list, nearer(s.Disk.ReadMin, s.Disk.ReadMax, func(lo, hi time.Duration) Fault {
		p := s
		p.Disk.ReadMin, p.Disk.ReadMax = lo, hi
		return p
	})...)
	for _, bytes := range []int64{1, s.Disk.Capacity / 4, s.Disk.Capacity / 2, s.Disk.Capacity * 7 / 8} {
		if p := s; bytes > 0 && bytes < s.Disk.Capacity {
			p.Disk.Capacity = bytes
			list = append(list, p)
		}
	}
	return append(list, fewer(s.Target, func(t Target) Fault { return SetDisk{t, s.Disk, s.None} })...)
}

// ResetDisk gives disks their configured properties. Their contents stay as they are.
type ResetDisk struct{ Target Target }

// Apply implements [Fault].
func (r ResetDisk) Apply(f sim.Faults) {
	f = undoing(f, "using a faulty disk")
	p := f.DefaultDisk()
	each(f, r.Target, func(n sim.NodeID) { f.SetDisk(n, p) })
}

// String returns "reset disk n1".
func (r ResetDisk) String() string { return "reset disk " + r.Target.String() }

// Takes implements [Fault].
func (ResetDisk) Takes() Takes { return 0 }

// Plainer implements [Fault].
func (r ResetDisk) Plainer() []Fault { return onFewerNodes(r) }

// setDisk reads a SetDisk.
func (p *parser) setDisk() Fault {
	s := SetDisk{Target: p.target()}
	d, set := &s.Disk, DiskFields(0)
	p.options(nil, []string{"sync", "read", "sync-error", "write-error", "capacity", "lying",
		"honest", "names-lying", "names-honest", "blocking"}, func(w string) {
		switch w {
		case "sync":
			d.SyncMin, d.SyncMax = p.between()
			set |= DiskSync
		case "read":
			d.ReadMin, d.ReadMax = p.between()
			set |= DiskRead
		case "sync-error":
			d.SyncError, set = p.ratio(), set|DiskSyncError
		case "write-error":
			d.WriteError, set = p.ratio(), set|DiskWriteError
		case "capacity":
			d.Capacity, set = p.big(1<<62), set|DiskCapacity
		case "lying", "honest":
			if set&DiskSyncLies != 0 {
				p.fail("a disk that is lying and honest")
			}
			d.SyncLies, set = w == "lying", set|DiskSyncLies
		case "names-lying", "names-honest":
			if set&DiskNamesLie != 0 {
				p.fail("a disk whose names are lying and honest")
			}
			d.NamesLie, set = w == "names-lying", set|DiskNamesLie
		case "blocking":
			d.SyncBlocks = true
		}
	})
	s.None = set &^ s.named()
	return s
}

// StallDisk keeps the syncs of nodes from ending, until [ResetDisk] or another change of their disks. Messages and
// answers that depend on a sync wait. The rest of the node goes on, unless Blocking is set: then the node stops at its
// next sync, as a program does that syncs in its main loop.
type StallDisk struct {
	Target   Target
	Blocking bool
}

// Apply implements [Fault].
func (s StallDisk) Apply(f sim.Faults) {
	p := f.DefaultDisk()
	p.Stalled, p.SyncBlocks = true, s.Blocking
	each(f, s.Target, func(n sim.NodeID) { f.SetDisk(n, p) })
}

// String returns "stall disk n2" or "stall disk n2 blocking".
func (s StallDisk) String() string {
	if s.Blocking {
		return "stall disk " + s.Target.String() + " blocking"
	}
	return "stall disk " + s.Target.String()
}

// Takes implements [Fault].
func (s StallDisk) Takes() Takes {
	if s.Blocking {
		return TakesDiskSpeed | TakesSpeed
	}
	return TakesDiskSpeed
}

// Plainer implements [Fault]: without blocking, or for fewer nodes.
func (s StallDisk) Plainer() []Fault {
	var list []Fault
	if s.Blocking {
		list = append(list, StallDisk{s.Target, false})
	}
	return append(list, fewer(s.Target, func(t Target) Fault { return StallDisk{t, s.Blocking} })...)
}

// FillDisk lets others, such as the log files of another program, fill the disks of nodes, until [ResetDisk] or another
// change of their disks. Of the given room, nothing is left after the time In. A node can still use the room that its
// own files take: if it removes some, it can write others. So a server that shortens its log lives longer.
type FillDisk struct {
	Target Target
	// Free is the room that is left at first, in bytes.
	Free int64
	In   time.Duration
}

// fillDisk reads what follows "fill disk".
func (p *parser) fillDisk() Fault {
	d := FillDisk{Target: p.target(), Free: p.big(maxNumber)}
	p.options([]string{"in"}, nil, func(string) { d.In = p.length() })
	if d.In == 0 {
		p.fail("want a time above 0; \"disk n1 capacity 600\" sets the size of a disk at once")
	}
	return d
}

// Apply implements [Fault].
func (d FillDisk) Apply(f sim.Faults) {
	p := f.DefaultDisk()
	p.Free, p.FullIn = d.Free, d.In
	each(f, d.Target, func(n sim.NodeID) { f.SetDisk(n, p) })
}

// String returns "fill disk n1 4000 in 20s".
func (d FillDisk) String() string {
	return "fill disk " + d.Target.String() + " " + strconv.FormatInt(d.Free, 10) + " in " + d.In.String()
}

// Takes implements [Fault].
func (FillDisk) Takes() Takes { return TakesDiskSuccess }

// Plainer implements [Fault]: a disk that is full earlier, a rounder time, or fewer disks.
func (d FillDisk) Plainer() []Fault {
	list := smaller(int(d.Free), func(n int) Fault { return FillDisk{d.Target, int64(n), d.In} })
	list = append(list, shorter(d.In, func(in time.Duration) Fault { return FillDisk{d.Target, d.Free, in} })...)
	return append(list, fewer(d.Target, func(t Target) Fault { return FillDisk{t, d.Free, d.In} })...)
}
