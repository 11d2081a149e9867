package programs

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"time"

	"schism/checker"
	"schism/scenarios/harness"
	"schism/scenarios/internal/cases/remark"
	"schism/scenarios/internal/observe/lease"
	"schism/scenarios/programs/internal/node"
)

// Lease describes servers that take turns by a lease, lock or election, which the first of Cluster.Dependencies grants.
// They are judged by regular expressions for the lines of the logs. Set Duration, and at least one of these: Holds with
// Acts, Done, or Accepted. A cron job needs only Done. Each pattern that is set must match in the trial run. If there
// are several locks, give the patterns a group (?P<lock>...).
//
// Faults at "the leader" hit the latest holder. Without Holds, that is the server whose work was done or accepted last.
// Faults can wait for the marks lease-taken, holder-acted, write-accepted, item-due and item-done. They can also wait
// for holder-request, when the holder sends data to the first dependency, and for holder-overtaken, when a server takes
// the lease while its predecessor cannot reach that dependency.
//
// A server may exit once it has held the lease, or has met a fault; it is then started again. But a run without
// faults fails when holders exit with an error for the second time, unless Program.MayExit is set.
//
// The wall clocks of the servers are 1.1 ms apart, so that identities that are derived from the time differ. The
// offsets that faults give these clocks excuse nothing. If the servers rely on synchronized clocks, add
// nemesis.TakesWall, TakesRate and TakesRunning to System.Assumes.
//
// The default scenario late-request delays a request of the holder until another server has taken the lease. These
// lines do the same in a schedule of your own:
//
//	0s after holder-request#2 hold leader -> d1
//	0s after holder-overtaken release all -> d1
type Lease struct {
	// Duration is the time after which a lease expires unless it is renewed. The default faults scale with it. If
	// waiting servers seldom try to take the lease, add the time between two attempts. A second trial run crashes the
	// holder, and requires a takeover within twice the Duration and 4 s; with Clients it only warns.
	Duration time.Duration
	// Holds matches when a server begins to hold the lease, and Acts whenever it does what only the holder may do.
	// An action of a process that has never held the lease is the violation "acts-without-lease", unless a line that
	// matches Holds follows within the time that Overlap tolerates or excuses.
	Holds, Acts string
	// Overlap is the time for which two holders may both act, each from its first to its last action. More is the
	// violation "two-holders". The default is 1.5 s, since etcd's client looks for an expiry once a second.
	//
	// No server can know that its lease ran out while it was paused. So time does not count in which either server or
	// the dependency is paused, stalled or otherwise slow, has a clock of the wrong rate, or has delayed messages. Nor
	// does one Duration after that, or after the end of a cut. Only Accepted and Done judge those times.
	Overlap time.Duration
	// Takeover bounds the time without an action after the last fault; more is "liveness-takeover". The default is four
	// times Duration and 20 s. With Clients and without Due there is no default, since actions may need requests.
	// The trial run waits this long for an action, so raise it if the holder acts less often.
	//
	// The bound also applies to each single lock that a long trial run uses throughout, without such a gap. A hunt
	// lists the other locks as not judged. Without Acts, the lines of Done and Accepted count as actions, provided that
	// they keep coming in that trial run.
	Takeover time.Duration

	// Accepted matches when the resource has accepted a write. Its group (?P<token>...) is a number that grows
	// from holder to holder, and a token that falls is the violation "fencing". If the line is a server's and not a
	// dependency's, the group (?P<order>...) must give the position of the write at the resource, such as a revision.
	Accepted string
	// Done matches when the item in its group (?P<item>...) has taken effect, best in the log of a dependency. A second
	// match for one item is the violation "item-repeated", unless MayRepeat is set.
	Done      string
	MayRepeat bool
	// Due matches when the item in its group (?P<item>...) must be done at least once. If items are due, and none of
	// them is done for the time Takeover after the last fault, that is "liveness-item". An item is required if it is
	// due within twice the sum of Duration and Overlap after that fault.
	Due string
}

const (
	defaultOverlap = 1500 * time.Millisecond
	// These bounds keep a run within sim.MaxTime.
	minLease, maxLease, maxTakeover = 100 * time.Millisecond, 5 * time.Minute, 30 * time.Minute
)

// check returns the rules for l, or nil if l is nil.
func (l *Lease) check(all dependencies, hasClients bool) (*lease.Rules, error) {
	switch {
	case l == nil:
		return nil, nil
	case len(all) == 0:
		return nil, errors.New("want the program that grants the Lease in Dependencies")
	case l.Duration < minLease || l.Duration > maxLease:
		return nil, fmt.Errorf("want a Lease.Duration from %v to %v, not %v", minLease, maxLease, l.Duration)
	case l.Overlap < 0 || l.Overlap > maxLease || l.Takeover < 0 || l.Takeover > maxTakeover:
		return nil, fmt.Errorf("want a Lease.Overlap from 0 to %v, and a Takeover from 0 to %v", maxLease, maxTakeover)
	case l.Acts == "" && l.Done == "" && l.Accepted == "":
		return nil, errors.New("want patterns in Lease.Holds and Lease.Acts, or in Lease.Done or Lease.Accepted")
	case l.Acts != "" && l.Holds == "":
		return nil, errors.New("want Lease.Holds with Lease.Acts")
	case l.Due != "" && l.Done == "", l.MayRepeat && l.Due == "":
		return nil, errors.New("want Lease.Done with Lease.Due, and both with MayRepeat")
	}
	var errs []error
	pattern := func(field, text, group string) *regexp.Regexp {
		re, err := compilePattern(text)
		if re != nil && group != "" && re.SubexpIndex(group) < 0 {
			err = fmt.Errorf("want a group (?P<%s>...) in `%s`", group, text)
		}
		if err != nil {
			errs = append(errs, fmt.Errorf("in Lease.%s: %w", field, err))
		}
		return re
	}
	r := &lease.Rules{
		Duration: l.Duration, Overlap: cmp.Or(l.Overlap, defaultOverlap), Takeover: l.Takeover,
		Holds: pattern("Holds", l.Holds, ""), Acts: pattern("Acts", l.Acts, ""),
		Accepted: pattern("Accepted", l.Accepted, "token"),
		Due:      pattern("Due", l.Due, "item"), Done: pattern("Done", l.Done, "item"), MayRepeat: l.MayRepeat,
		Grantors: all[0].nodes, Host: all[0].Host,
	}
	if errs == nil && r.Acts != nil && namesLocks(r.Holds) != namesLocks(r.Acts) {
		return nil, errors.New("want a group (?P<lock>...) in both of Lease.Holds and Lease.Acts, or in none")
	}
	if r.Takeover == 0 && (!hasClients || r.Due != nil) {
		r.Takeover = 4*l.Duration + 20*time.Second
	}
	return r, errors.Join(errs...)
}

// describeLease gives the system the time that a takeover needs.
func (b *blueprint) describeLease(y *harness.System) {
	if b.lease == nil {
		return
	}
	y.Protocol.Lease = b.lease.Duration
	y.Protocol.Deployment.Settle = b.lease.Watch() + 2*max(b.lease.Takeover, 4*b.lease.Duration) + time.Minute
	if b.clients != nil {
		bound := 2*b.lease.Duration + 10*time.Second
		y.Bounds = checker.Bounds{Leader: bound, Answer: bound, Converge: bound, Baseline: checker.DefaultBaseline}
	}
}

// watchLease adds the checks of the lease to a run, and lists those that are off.
func (b *blueprint) watchLease(r *node.Run) {
	if b.lease == nil {
		return
	}
	rules := *b.lease
	if b.lockUse != nil {
		use, err := b.lockUse()
		if err != nil {
			r.Obstacle = err
		}
		use.listChecksOff(r.Run)
		rules.Steady = use.steady
	}
	r.Lease = lease.New(&rules, r.Healed)
	harness.WatchLease(r.Run, r.Lease)
	if b.lease.Acts == nil {
		harness.TurnOff(r.Run, remark.Offer("one holder at a time", "set Lease.Holds and Lease.Acts"))
	} else {
		harness.TurnOff(r.Run, lease.OverlapOff)
		harness.TurnOff(r.Run, lease.HandoverOff)
	}
	if b.lease.Accepted == nil {
		harness.TurnOff(r.Run, remark.Offer("fencing, which also holds during pauses", "set Lease.Accepted"))
	}
	if b.lease.Done == nil {
		harness.TurnOff(r.Run, remark.Offer("each item once", "set Lease.Done"))
	}
	if b.lease.Takeover == 0 {
		harness.TurnOff(r.Run, remark.Offer("a holder acts after the last fault", "set Lease.Takeover"))
	}
}
