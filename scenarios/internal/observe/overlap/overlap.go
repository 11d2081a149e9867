// Package overlap measures how long two servers claim to lead at once. That is legal in Raft, where a deposed leader
// can commit nothing. It does harm if a leader also acts outside its log, for example by handing out work.
package overlap

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"schism/scenarios/internal/faults/classify"
	"schism/sim"
)

// ID is that of the violation of Monitor.Bound.
const ID = "leader-overlap"

// Monitor is an observer of one run. A claim counts only while its server could give it up: the server is not paused
// or stopping, and no fault holds it up or changes the rate of its clocks. Faults of the network are no excuse.
type Monitor struct {
	// Bound is the longest overlap that is no violation, or 0 if any is allowed.
	Bound time.Duration
	// From is the end of the startup. Earlier time does not count, since the clocks of a formed cluster stand still.
	From sim.Time
	// Longest is the longest overlap so far.
	Longest time.Duration

	// claims lists those that counted after the last event, the oldest first. So the first two have overlapped for the
	// longest time, namely since the start of the second.
	claims []claim
}

// claim is an unbroken time in which a server leads.
type claim struct {
	server sim.NodeID
	since  sim.Time
}

// Observe implements [sim.Observer].
func (m *Monitor) Observe(v sim.View, s *sim.StepInfo) error {
	// A slow sync that the last step has begun shows only now.
	m.claims = slices.DeleteFunc(m.claims, func(c claim) bool { return v.Hindrance(c.server).Since < s.At })

	if len(m.claims) > 1 {
		older, newer := m.claims[0], m.claims[1]
		m.Longest = max(m.Longest, s.At.Sub(newer.since))
		if m.Bound > 0 && m.Longest > m.Bound {
			violation := sim.Violatef(ID, "%s and %s have both claimed to lead since %s, for longer than the %v of "+
				"Cluster.LeaderOverlap", older.server, newer.server, newer.since, m.Bound)
			violation.Node = older.server
			return violation.Involve(older.server, newer.server)
		}
	}

	m.claims = slices.DeleteFunc(m.claims, func(c claim) bool { return !m.leads(v, c.server) })
	for _, n := range v.Servers() {
		if m.leads(v, n) && !slices.ContainsFunc(m.claims, func(c claim) bool { return c.server == n }) {
			m.claims = append(m.claims, claim{n, max(s.At, m.From)})
		}
	}
	return nil
}

// IsUndecided reports whether an overlap is under way that may still exceed m.Bound.
func (m *Monitor) IsUndecided() bool { return m.Bound > 0 && len(m.claims) > 1 }

// leads reports whether the server n has a claim that counts.
func (m *Monitor) leads(v sim.View, n sim.NodeID) bool {
	leader, ok := v.Machine(n).(sim.Leader)
	if !ok {
		return false
	}
	_, claims := leader.Reign()
	return claims && !classify.MayBeLate(v, n) && !classify.IsStopping(v, n)
}

// Record is the longest overlap of several runs, with its run. It is zero if they have had none.
type Record struct {
	Length   time.Duration `json:"length_ns"`
	Scenario string        `json:"scenario"`
	Seed     uint64        `json:"seed_text,string"`
}

// Add makes r the longer of both records. Ties go to the lower seed, so that the order of the runs has no effect.
func (r *Record) Add(other Record) {
	order := cmp.Or(cmp.Compare(r.Length, other.Length), cmp.Compare(other.Seed, r.Seed),
		cmp.Compare(other.Scenario, r.Scenario))
	if order < 0 && other.Length > 0 {
		*r = other
	}
}

// Figure returns the line for the result of a hunt, or "" if there was no overlap. run, if not "", names the run
// in place of its scenario and its seed.
func (r Record) Figure(run string) string {
	if r.Length == 0 {
		return ""
	}
	run = cmp.Or(run, fmt.Sprintf("%s seed %d", r.Scenario, r.Seed))
	return fmt.Sprintf("two healthy servers both claimed to lead for up to %v (%s)",
		max(time.Millisecond, r.Length.Round(time.Millisecond)), run)
}
