package nemesis

import (
	"strconv"
	"time"

	"schism/sim"
)

// damageFaults lose or falsify durable data.
var damageFaults = family{"Damaged disks", []form{
	{"wipe", func(p *parser) Fault { return Wipe{p.target()} }, []example{
		{"wipe n3", "empties the disk of a server that is down", etcd10254},
	}},
	{"replace", func(p *parser) Fault { return Replace{p.target()} }, []example{
		{"replace n3",
			"if n3 is down, replaces it by a new server with an empty disk, which `restart` starts; your test must " +
				"first remove n3 from the cluster's membership", etcd8486},
	}},
	{"restore", func(p *parser) Fault {
		t := p.target()
		for _, w := range []string{"disk", "as", "of"} {
			p.expect(w)
		}
		p.absolute()
		return RestoreDisk{t, p.length()}
	}, []example{
		{"restore n3 disk as of 10s", "if n3 is down, resets its files to what they were 10 s into the run", etcd13509},
	}},
	{"lose", (*parser).loseFile, []example{
		{"lose n3 file raft-*",
			"if n3 is down, deletes one file: the last one, in the order of names, that matches `raft-*`", etcd19601},
		{"lose n3 file raft-* bytes 100",
			"if n3 is down, removes the final 100 bytes of its last file that matches `raft-*`", etcd11488},
	}},
	{"rot", func(p *parser) Fault { t, n, file := p.damage("bits"); return Rot{t, n, file} }, []example{
		{"rot n1 bits 3", "flips 3 bits anywhere in n1's files", corruption},
		{"rot n1 file raft-* bits 3",
			"flips 3 bits in n1's last file that matches `raft-*`", corruption},
	}},
	{"break", func(p *parser) Fault { t, n, file := p.damage("sectors"); return BreakSectors{t, n, file} }, []example{
		{"break n1 sectors 2",
			"makes 2 sectors of 512 bytes unreadable; to damage a particular file, add `file NAME`",
			corruption},
	}},
	{"misdirect", func(p *parser) Fault {
		t, n, file := p.damage("sectors")
		return Misdirect{t, n, file}
	}, []example{
		{"misdirect n1 sectors 2",
			"moves the data of 2 sectors to the wrong place; to damage a particular file, add `file NAME`",
			corruption},
	}},
	{"repair", func(p *parser) Fault { return Repair{p.target()} }, []example{
		{"repair n1", "undoes the damage that the faults `rot`, `break` and `misdirect` did to n1's disk", ""},
	}},
}}

// damage reads a target, an optional file, the given unit, and a number of them: "n1 file raft-* bits 3".
func (p *parser) damage(unit string) (t Target, n int, file string) {
	t = p.target()
	p.options([]string{unit}, []string{"file"}, func(w string) {
		if w == "file" {
			file = p.plain("the name of a file")
			return
		}
		n = p.number(maxDamage)
		p.checkEffect(n == 0, "a number of "+unit)
	})
	return t, n, file
}

// damageText returns the text that damage reads.
func damageText(t Target, file, unit string, n int) string {
	if file != "" {
		unit = "file " + file + " " + unit
	}
	return t.String() + " " + unit + " " + strconv.Itoa(n)
}

// inFile restricts the damage that f does to one file, unless file is "".
func inFile(f sim.Faults, file string) sim.Faults {
	if c, ok := f.(sim.Control); ok {
		return c.InFile(file)
	}
	return f
}

// Wipe empties the disks of nodes that are down; nodes that run keep theirs. No quorum protocol survives it on a
// quorum, and few survive it on one server, which forgets its votes.
type Wipe struct{ Target Target }

// Apply implements [Fault].
func (w Wipe) Apply(f sim.Faults) {
	f = undoing(f, "down")
	each(f, w.Target, f.Wipe)
}

// String returns "wipe n3".
func (w Wipe) String() string { return "wipe " + w.Target.String() }

// Takes implements [Fault].
func (Wipe) Takes() Takes { return TakesDurable }

func (w Wipe) damages() Target { return w.Target }

// Plainer implements [Fault].
func (w Wipe) Plainer() []Fault { return onFewerNodes(w) }

// Replace puts a new server with an empty disk in the place of each node that is down, also of one that has crashed
// forever; [Restart] starts it. Unlike after [Wipe], the checks do not expect the new server to keep the promises of
// the old one. So the old one must have left the membership before, as when an administrator replaces a broken machine:
// otherwise the servers count on votes and entries that are gone. A machine learns from [sim.Event].Joins that it is
// new: a quorum of new servers must not found a cluster of their own.
type Replace struct{ Target Target }

// Apply implements [Fault].
func (r Replace) Apply(f sim.Faults) {
	f = undoing(f, "down")
	each(f, r.Target, f.Replace)
}

// String returns "replace n3".
func (r Replace) String() string { return "replace " + r.Target.String() }

// Takes implements [Fault].
func (Replace) Takes() Takes { return TakesDurable }

func (r Replace) damages() Target { return r.Target }

// Plainer implements [Fault].
func (r Replace) Plainer() []Fault { return onFewerNodes(r) }

// RestoreDisk gives nodes that are down the files that they had at an earlier time, also files that were not synced
// then: a backup is restored, a volume replaced, or a machine cloned. Nodes that run keep their files. A server forgets
// its votes and entries since that time, which no quorum protocol survives on a quorum.
type RestoreDisk struct {
	Target Target
	// AsOf counts from the start of the run.
	AsOf time.Duration
}

// Apply implements [Fault].
func (r RestoreDisk) Apply(f sim.Faults) {
	f = undoing(f, "down")
	each(f, r.Target, func(n sim.NodeID) { f.RestoreDisk(n, sim.Time(r.AsOf)) })
}

// DiskTime implements [sim.Rewinder].
func (r RestoreDisk) DiskTime() (sim.Time, bool) { return sim.Time(r.AsOf), true }

// String returns "restore n2 disk as of 10s".
func (r RestoreDisk) String() string {
	return "restore " + r.Target.String() + " disk as of " + r.AsOf.String()
}

// Takes implements [Fault].
func (RestoreDisk) Takes() Takes { return TakesDurable }

func (r RestoreDisk) damages() Target { return r.Target }

// Plainer implements [Fault]: as of a rounder time, or of fewer nodes.
func (r RestoreDisk) Plainer() []Fault {
	return append(shorter(r.AsOf, func(d time.Duration) Fault { return RestoreDisk{r.Target, d} }),
		fewer(r.Target, func(t Target) Fault { return RestoreDisk{t, r.AsOf} })...)
}

// LoseFile removes a file of each node that is down, or the last bytes of it. Nodes that run keep theirs. A server can
// notice that a log lacks a segment in the middle, but not that it lacks its end.
type LoseFile struct {
	Target Target
	// File is the name of the file. If it ends with "*", it means the last file, in order of names, that begins so: the
	// newest segment of a log.
	File string
	// Bytes is the number of bytes that are lost, from the end; 0 is the whole file.
	Bytes int
}

// loseFile reads what follows "lose".
func (p *parser) loseFile() Fault {
	l := LoseFile{Target: p.target()}
	p.options([]string{"file"}, []string{"bytes"}, func(w string) {
		if w == "file" {
			l.File = p.plain("the name of a file")
		} else {
			l.Bytes = p.number(maxDamage)
		}
	})
	return l
}

// Apply implements [Fault].
func (l LoseFile) Apply(f sim.Faults) {
	f = undoing(f, "down")
	each(f, l.Target, func(n sim.NodeID) {
		if l.Bytes > 0 {
			f.CutFile(n, l.File, l.Bytes)
		} else {
			f.LoseFile(n, l.File)
		}
	})
}

// String returns "lose n2 file raft-00000001" or "lose n2 file raft-* bytes 100".
func (l LoseFile) String() string {
	text := "lose " + l.Target.String() + " file " + l.File
	if l.Bytes > 0 {
		text += " bytes " + strconv.Itoa(l.Bytes)
	}
	return text
}

// Takes implements [Fault].
func (LoseFile) Takes() Takes { return TakesDurable }

func (l LoseFile) damages() Target { return l.Target }

// Plainer implements [Fault]: fewer bytes, or fewer nodes.
func (l LoseFile) Plainer() []Fault {
	return append(smaller(l.Bytes, func(n int) Fault { return LoseFile{l.Target, l.File, n} }),
		fewer(l.Target, func(t Target) Fault { return LoseFile{t, l.File, l.Bytes} })...)
}

// Rot flips Bits durable bits of each node, anywhere in its files. Repair undoes it.
type Rot struct {
	Target Target
	Bits   int
	// File, if not "", restricts the damage to one file, which is named as in [LoseFile].
	File string
}

// Apply implements [Fault].
func (r Rot) Apply(f sim.Faults) {
	each(f, r.Target, func(n sim.NodeID) { inFile(f, r.File).Rot(n, r.Bits) })
}

// String returns "rot n1 bits 3" or "rot n1 file raft-* bits 3".
func (r Rot) String() string { return "rot " + damageText(r.Target, r.File, "bits", r.Bits) }

// Takes implements [Fault].
func (Rot) Takes() Takes { return TakesDurable }

func (r Rot) damages() Target { return r.Target }

// Plainer implements [Fault].
func (r Rot) Plainer() []Fault {
	return append(smaller(r.Bits, func(n int) Fault { return Rot{r.Target, n, r.File} }),
		fewer(r.Target, func(t Target) Fault { return Rot{t, r.Bits, r.File} })...)
}

// BreakSectors makes the given number of sectors of each node's files unreadable until they are written anew.
type BreakSectors struct {
	Target  Target
	Sectors int
	// File is as in [Rot].
	File string
}

// Apply implements [Fault].
func (b BreakSectors) Apply(f sim.Faults) {
	each(f, b.Target, func(n sim.NodeID) { inFile(f, b.File).BreakSectors(n, b.Sectors) })
}

// String returns "break n1 sectors 2".
func (b BreakSectors) String() string {
	return "break " + damageText(b.Target, b.File, "sectors", b.Sectors)
}

// Takes implements [Fault].
func (BreakSectors) Takes() Takes { return TakesDurable }

func (b BreakSectors) damages() Target { return b.Target }

// Plainer implements [Fault].
func (b BreakSectors) Plainer() []Fault {
	return append(smaller(b.Sectors, func(n int) Fault { return BreakSectors{b.Target, n, b.File} }),
		fewer(b.Target, func(t Target) Fault { return BreakSectors{t, b.Sectors, b.File} })...)
}

// Misdirect moves the contents of the given number of sectors of each node's files to other sectors, and leaves zeros
// in their place, as misdirected writes do. Repair undoes it.
type Misdirect struct {
	Target  Target
	Sectors int
	// File is as in [Rot].
	File string
}

// Apply implements [Fault].
func (m Misdirect) Apply(f sim.Faults) {
	each(f, m.Target, func(n sim.NodeID) { inFile(f, m.File).Misdirect(n, m.Sectors) })
}

// String returns "misdirect n1 sectors 2".
func (m Misdirect) String() string {
	return "misdirect " + damageText(m.Target, m.File, "sectors", m.Sectors)
}

// Takes implements [Fault].
func (Misdirect) Takes() Takes { return TakesDurable }

func (m Misdirect) damages() Target { return m.Target }

// Plainer implements [Fault].
func (m Misdirect) Plainer() []Fault {
	return append(smaller(m.Sectors, func(n int) Fault { return Misdirect{m.Target, n, m.File} }),
		fewer(m.Target, func(t Target) Fault { return Misdirect{t, m.Sectors, m.File} })...)
}

// Repair undoes Rot, BreakSectors and Misdirect in all sectors that have not been written since.
type Repair struct{ Target Target }

// Apply implements [Fault].
func (r Repair) Apply(f sim.Faults) {
	f = undoing(f, "damaged")
	each(f, r.Target, f.Repair)
}

// String returns "repair n1".
func (r Repair) String() string { return "repair " + r.Target.String() }

// Takes implements [Fault].
func (Repair) Takes() Takes { return 0 }

// Plainer implements [Fault].
func (r Repair) Plainer() []Fault { return onFewerNodes(r) }
