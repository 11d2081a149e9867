package nemesis

import (
	"fmt"
	"math"
	"slices"
	"time"

	"schism/sim"
	"schism/sim/printable"
)

// This file refuses the one kind of overlap in which a fault cannot end alone: a disk is repaired only as a whole.
// It also bounds the sum by which a schedule moves clocks.

// damagePeriod is the time in which a line of a schedule may keep disks damaged.
type damagePeriod struct {
	entry      Entry
	members    []sim.NodeID
	begin, end time.Duration
	isTimed    bool
}

// maxTimedDamage bounds the lines that checkOverlaps compares with all others.
const maxTimedDamage = 1000

// checkOverlaps returns an error if damage with a duration may overlap with other damage to the same disk, or if
// the lines together move clocks too far.
func checkOverlaps(s Schedule) error {
	isTimedDamage := func(e Entry) bool { return durationOf(e.Do) > 0 && e.Do.Takes()&TakesDurable != 0 }
	var d Damage
	d.addClockMoves(s)
	if slices.ContainsFunc(s, isTimedDamage) {
		d.add(s)
	}
	return d.check()
}

// Damage follows the damage to disks and clocks in a schedule that grows. The zero value is ready for use. It is
// exported for schism's own packages only.
type Damage struct {
	// periods lists those that a further line may overlap, and timed counts all lines with a duration.
	periods []damagePeriod
	timed   int
	// clockMoves is the sum of the jumps and slews. It stops growing once it exceeds maxClockMoves.
	clockMoves time.Duration
}

// With returns d with further lines, none of which begins before the time now. It returns an error if [Names.Check]
// would refuse their overlap. Its cost does not grow with the damage that has ended.
func (d Damage) With(now time.Duration, lines ...Entry) (Damage, error) {
	d.periods = slices.DeleteFunc(slices.Clone(d.periods), func(p damagePeriod) bool { return p.end <= now })
	d.add(lines)
	d.addClockMoves(lines)
	return d, d.check()
}

func (d *Damage) addClockMoves(s Schedule) {
	for _, e := range s {
		d.clockMoves += min(clockMoveOf(e.Do), maxClockMoves+1-d.clockMoves)
	}
}

func (d *Damage) add(s Schedule) {
	for _, e := range s {
		switch fault := plainFault(e.Do); fault.(type) {
		case Rot, BreakSectors, Misdirect:
			length := durationOf(e.Do)
			members := fault.(damager).damages().members()
			p := damagePeriod{e, members, e.When.Since + e.When.After, math.MaxInt64, length > 0}
			if p.isTimed {
				d.timed++
			}
			if p.isTimed && !e.When.Waits() {
				p.end = p.begin + length
			}
			if !slices.ContainsFunc(d.periods, p.isCoveredBy) {
				d.periods = append(d.periods, p)
			}
		case Repair:
			for i := range d.periods {
				d.periods[i].endBy(e)
			}
		}
	}
}

func (d *Damage) check() error {
	if d.clockMoves > maxClockMoves {
		return fmt.Errorf("the jumps and slews of a run can move clocks by at most %d days in all", maxClockDays)
	}
	if d.timed > maxTimedDamage {
		return fmt.Errorf("more than %d lines damage a disk for a duration", maxTimedDamage)
	}

	for i, a := range d.periods {
		if !a.isTimed {
			continue
		}
		for j, b := range d.periods {
			if i != j && a.begin < b.end && b.begin < a.end && mayShareNode(a.members, b.members) {
				return fmt.Errorf("%s cannot end alone, since a disk is repaired as a whole and %s may damage the "+
					"same one; give both a duration and separate times, or use repair instead",
					printable.Excerpt(a.entry.String()), printable.Excerpt(b.entry.String()))
			}
		}
	}
	return nil
}

// isCoveredBy reports whether p only repeats earlier damage that lasts for good, as a second "rot n1 bits 1" does.
func (p damagePeriod) isCoveredBy(earlier damagePeriod) bool {
	isOpen := func(p damagePeriod) bool { return !p.isTimed && !p.entry.When.Waits() && p.end == math.MaxInt64 }
	return isOpen(p) && isOpen(earlier) && earlier.begin <= p.begin && slices.Equal(p.members, earlier.members)
}

// endBy shortens p if the entry e surely repairs all its disks.
func (p *damagePeriod) endBy(e Entry) {
	repair, isSure := e.Do.(Repair)
	isLeft := func(n sim.NodeID) bool { return !slices.Contains(repair.Target.members(), n) }
	coversAll := repair.Target.Role == RoleAll || !slices.ContainsFunc(p.members, isLeft)
	if isSure && coversAll && !e.When.Waits() && !p.entry.When.Waits() && e.When.After >= p.begin {
		p.end = min(p.end, e.When.After)
	}
}

// mayShareNode reports whether two lists of nodes and roles may mean the same node.
func mayShareNode(a, b []sim.NodeID) bool {
	return slices.ContainsFunc(b, isRole) ||
		slices.ContainsFunc(a, func(n sim.NodeID) bool { return isRole(n) || slices.Contains(b, n) })
}
