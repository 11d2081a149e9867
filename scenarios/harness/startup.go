package harness

import (
	"fmt"
	"slices"
	"time"

	"schism/checker"
	"schism/nemesis"
	"schism/scenarios/internal/cases/quorums"
	"schism/scenarios/internal/faults/classify"
	"schism/scenarios/internal/faults/extreme"
	"schism/scenarios/internal/faults/timescale"
	"schism/sim"
	"schism/sim/printable"
)

// DrawSchedule calls s.Plan, stretches its faults by the time scale, may add an extreme condition, and postpones all by
// System.Startup. It is exported for schism's own packages only.
func (s *Scenario) DrawSchedule(c sim.Chooser, servers, clients []sim.NodeID) nemesis.Schedule {
	schedule, _ := s.drawPlan(c, servers, clients)
	return schedule
}

// drawPlan is DrawSchedule, and also returns the large value for the workload of the run.
func (s *Scenario) drawPlan(c sim.Chooser, servers, clients []sim.NodeID) (nemesis.Schedule, extreme.Value) {
	schedule := timescale.Stretch(s.planned(c, servers, clients), s.planFactor())
	schedule = s.sparingQuorums(schedule, servers)
	schedule, large := s.addExtreme(c, schedule, servers)
	if kinds := s.changes.Without; kinds != 0 {
		schedule = kinds.RemoveFrom(schedule)
	}
	return s.Postpone(schedule), large
}

// planned calls s.Plan, unless s shows the user's unsafe quorums by other faults.
func (s *Scenario) planned(c sim.Chooser, servers, clients []sim.NodeID) nemesis.Schedule {
	if gap, isShown := s.shownGap(len(servers)); isShown {
		return s.System.Protocol.Deployment.ShowGap(gap, len(servers))
	}
	return s.Plan(c, servers, clients)
}

// retitle gives a copy of a scenario that may show a gap a Doc which is true for any quorums, once a user has set one.
func (s *Scenario) retitle() {
	d := &s.System.Protocol.Deployment
	if d.ShowGap != nil && s.changes.Script == nil && slices.ContainsFunc(quorums.Settings, s.changes.Settings.Has) {
		s.Doc = d.GapDoc
	}
}

// shownGap returns the two groups between which s splits the servers, if that replaces its usual faults.
func (s *Scenario) shownGap(servers int) (_ quorums.Gap, isShown bool) {
	if s.System.Protocol.Deployment.ShowGap == nil || s.changes.Script != nil {
		return quorums.Gap{}, false
	}
	if m := s.changes.Settings.Quorums(servers); m != nil {
		return quorums.FindGap(m)
	}
	return quorums.Gap{}, false
}

// checkQuorums refuses a run if its declared quorums do not fit its number of servers. The checks would ignore some
// servers or wait for missing ones. Without Quorums.Servers, for example, no commit would have a quorum.
func checkQuorums(m checker.Membership, servers int) {
	q, isDeclared := m.(checker.Quorums)
	switch {
	case !isDeclared:
	case q.Servers != servers:
		Refuse(fmt.Errorf("System.Members is %+v, but the run has %s: want Servers: %d, or other System.Sizes", q,
			printable.Count(servers, "server"), servers))
	case min(q.Election, q.Commit) < 0 || max(q.Election, q.Commit) > servers:
		Refuse(fmt.Errorf("System.Members is %+v: want sizes from 1 to %d, or 0 for a majority", q, servers))
	}
}

// sparingQuorums changes a drawn schedule so that the servers which recover can elect and commit. A user's own faults
// stay as they are.
func (s *Scenario) sparingQuorums(schedule nemesis.Schedule, servers []sim.NodeID) nemesis.Schedule {
	m := s.declaredMembership(servers)
	if m == nil || s.isWritten(schedule) {
		return schedule
	}
	return nemesis.Sparing(schedule, servers, len(servers)-quorums.Tolerated(m, len(servers)))
}

// declaredMembership returns the membership by which the user has replaced the majority of all servers, or nil.
func (s *Scenario) declaredMembership(servers []sim.NodeID) checker.Membership {
	if m, isDeclared := s.System.Members.(checker.Electing); isDeclared {
		return m
	}
	if q := s.changes.Settings.Quorums(len(servers)); q != nil {
		return q
	}
	membershipOf := s.System.Protocol.Deployment.MembershipOf
	if list, isChosen := valueOf(s.chosenSettings(), membersSetting); isChosen && membershipOf != nil {
		return membershipOf(list, servers)
	}
	return nil
}

// Postpone turns a schedule whose times count from the end of System.Startup into one for a run. It is exported for
// schism's own packages only.
func (s *Scenario) Postpone(schedule nemesis.Schedule) nemesis.Schedule {
	d := s.faultsBegin()
	if d == 0 {
		return schedule
	}
	schedule = slices.Clone(schedule)
	for i, e := range schedule {
		schedule[i] = movedEntry(e, func(at time.Duration) time.Duration { return at + d })
	}
	return schedule
}

// postponed adds d to the instants in an action.
func postponed(a nemesis.Fault, d time.Duration) nemesis.Fault {
	return classify.WithInstants(a, func(at time.Duration) time.Duration { return at + d })
}

// checkStartup returns an error for a fault before the time at which the faults of s begin. Otherwise the shrinker
// could turn a failure into that of a cluster which has never formed.
func (s *Scenario) checkStartup(schedule nemesis.Schedule) error {
	for _, e := range schedule {
		if begin := s.faultsBegin(); !e.When.Waits() && e.When.After < begin {
			return fmt.Errorf("the fault %q comes while the cluster forms; want %v or later", e.String(), begin)
		}
	}
	return nil
}

// faultsBegin returns the time from which the times of Plan and HealAt count.
func (s *Scenario) faultsBegin() time.Duration {
	if s.DuringStartup {
		return 0
	}
	return s.System.Startup
}

// HealTime returns HealAt as a time of the run. It is exported for schism's own packages only.
func (s *Scenario) HealTime() time.Duration { return max(s.faultsBegin()+s.HealAt, s.System.Startup) }
