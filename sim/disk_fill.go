package sim

import "time"

// filling is how others, such as the log files of another program, fill the disk of a node.
type filling struct {
	// since is when they began. used is the size of the node's files then, and free the room that was left.
	since      Time
	used, free int64
	// in is the time after which nothing is left, 0 if nobody fills the disk.
	in time.Duration
}

// fill lets others fill the disk of n from now on, as p says.
func (n *process) fill(p *DiskProfile, now Time) {
	n.filling = filling{now, n.disk.used, max(0, p.Free), p.FullIn}
	if n.volume != nil {
		n.filling.used = n.volume.Used()
	}
}

// capacity returns the size up to which the files of the node can grow at the time now; ok is false if the disk is not
// being filled.
func (f *filling) capacity(now Time) (size int64, ok bool) {
	if f.in <= 0 {
		return 0, false
	}
	left := max(0, f.in-now.Sub(f.since))
	return f.used + mulDiv(f.free, int64(left), int64(f.in)), true
}
