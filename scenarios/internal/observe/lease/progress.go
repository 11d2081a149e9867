package lease

import (
	"fmt"
	"maps"
	"slices"

	"schism/checker"
	"schism/scenarios/internal/faults/classify"
	"schism/sim"
)

// progress follows the work after the last fault.
type progress struct {
	healed sim.Time
	// anyLock follows the actions under all locks together, and locks those under each one that the run has used.
	anyLock series
	locks   map[string]*series
	// lastOwed is the time at which an owed item was last done. It is not before healed.
	lastOwed sim.Time
	// exited holds the workers that are down by their own exit, and not by a fault.
	exited map[sim.NodeID]bool
	// failures holds the times at which holders have exited with an error, if the run has no faults.
	failures []sim.Time
	isTrial  bool
	// wasStopping is set if a worker was stopping after the last event.
	wasStopping bool
}

func newProgress(healed sim.Time) progress {
	return progress{healed: healed, anyLock: series{end: healed}, locks: map[string]*series{}, lastOwed: healed,
		exited: map[sim.NodeID]bool{}}
}

// series is a sequence of actions that begins at the last fault, and has no gap above Rules.Takeover. One action would
// prove nothing, since it may be the last one of a former holder. So the series must last until Rules.Watch has passed.
type series struct {
	// lock is empty for the series of all locks.
	lock string
	end  sim.Time
	// rounds counts the actions after the excuses of the faults. An action within Rules.Overlap after lastRound
	// belongs to that round.
	rounds    int
	lastRound sim.Time
}

// enoughRounds is the number of rounds in which two holders would show. If both act once a minute, they overlap when
// both have acted twice, which is certain only when one of them acts for the third time.
const enoughRounds = 3

func (m *Monitor) seriesOf(lock string) *series {
	if m.locks[lock] == nil {
		m.locks[lock] = &series{lock: lock, end: m.healed}
	}
	return m.locks[lock]
}

func (m *Monitor) noteAction(lock string, at sim.Time) {
	for _, s := range []*series{&m.anyLock, m.seriesOf(lock)} {
		if at <= s.end.Add(m.Takeover) {
			s.end = max(s.end, at)
		}
		if at > m.healed.Add(m.Duration) && at > s.lastRound.Add(m.Overlap) {
			s.rounds++
			s.lastRound = at
		}
	}
}

// LocksByUse divides the locks of a run without faults. The steady ones were in use until the given time, without a gap
// above Rules.Takeover. The others, such as a lock for one task, must not be required again. If all locks together were
// in steady use, the steady ones begin with the empty name.
func (m *Monitor) LocksByUse(until sim.Time) (steady, others []string) {
	if m.anyLock.end >= until {
		steady = append(steady, "")
	}
	for _, lock := range slices.Sorted(maps.Keys(m.locks)) {
		switch {
		case lock == "":
		case m.locks[lock].end >= until:
			steady = append(steady, lock)
		default:
			others = append(others, lock)
		}
	}
	return steady, others
}

// judged returns the series that must last. Acts promises endless work, but the items of Done may run out. A steady
// lock that this run has never used is left out, since its name may depend on a setting or the number of workers.
func (m *Monitor) judged() (all []*series) {
	if m.Acts != nil || slices.Contains(m.Steady, "") {
		all = append(all, &m.anyLock)
	}
	for _, lock := range m.Steady {
		if lock != "" && m.locks[lock] != nil {
			all = append(all, m.locks[lock])
		}
	}
	return all
}

// HolderFailed records that a holder exits with an error, which the test does not declare as expected. It reports
// whether that has happened before in a run without faults. A single exit may come from a race at the start.
func (m *Monitor) HolderFailed(at sim.Time) (isRepeated bool) {
	if !m.hasFaults {
		m.failures = append(m.failures, at)
	}
	return len(m.failures) > 1
}

// KeepsFailing reports whether holders have exited with an error more often than the rules allow.
func (m *Monitor) KeepsFailing() bool { return len(m.failures) > 1 }

// MakeTrial lets the run wait as long as Rules.Takeover for each pattern to match.
func (m *Monitor) MakeTrial() { m.isTrial = true }

func (m *Monitor) noteExit(s *sim.StepInfo) {
	if s.Machine != nil {
		m.exited[s.Node] = slices.ContainsFunc(s.Effects, func(f sim.Effect) bool { return f.Kind == sim.EffectExit })
	}
}

// awaitStops lets the last fault last for as long as a worker is stopping. A holder may keep its lease until it exits.
func (m *Monitor) awaitStops(v sim.View) {
	if now := v.Now(); m.wasStopping && now > m.healed {
		m.healed = now
		m.lastOwed = now
		m.anyLock.end = now
		for _, s := range m.locks { // order: each gets the same value
			s.end = now
		}
	}
	m.wasStopping = classify.HasStoppingServer(v)
}

func (m *Monitor) watchEnd() sim.Time { return m.healed.Add(m.Watch()) }

// owedSince returns the time since which items are owed, and none of them was done. An item must be owed.
func (m *Monitor) owedSince() sim.Time { return max(m.lastOwed, m.owed[0].At) }

// Pending returns the reason why the run must continue, or "".
func (m *Monitor) Pending(v sim.View) string {
	now := v.Now()
	if now < m.watchEnd() {
		return "two leases have not passed since the last fault"
	}
	isRecent := func(t sim.Time) bool { return now <= t.Add(m.Takeover) }
	// Further evidence is welcome, but no verdict needs it. So the wait for it ends before the time limit of the run.
	hasSpareTime := now < m.watchEnd().Add(2*m.Takeover)
	for _, s := range m.judged() {
		if isRecent(s.end) && (s.end < m.watchEnd() || s.rounds < enoughRounds && hasSpareTime) {
			return "no holder has acted again"
		}
	}
	switch unmatched, _ := m.Unmatched(); {
	case len(m.owed) > 0 && isRecent(m.owedSince()):
		return "items are still due"
	case slices.ContainsFunc(m.early, func(w *earlyWork) bool { return now <= m.deadline(w) }):
		return "a worker has acted, and may still log that it holds the lease"
	case len(m.failures) == 1 && isRecent(m.failures[0]) && hasSpareTime:
		return "a holder has exited with an error, and the next one may do so too"
	case unmatched != nil && (m.isTrial || m.Acts == nil) && isRecent(m.healed):
		return "a pattern has not matched yet"
	}
	return ""
}

// Reports returns the results of a run that no violation has ended. mustRecover adds those on its progress.
func (m *Monitor) Reports(v sim.View, mustRecover bool) []checker.Report {
	reports := []checker.Report{passed(checker.Fencing, "fencing", m.accepted, "writes")}
	if m.CanOverlap() && m.Observed > 0 {
		reports = append(reports, passed(TwoHolders, "one at a time", m.Actions(), "actions"))
	}
	if !m.MayRepeat {
		reports = append(reports, passed(DoneTwice, "no item twice", len(m.done), "items"))
	}
	if !mustRecover || m.Takeover == 0 {
		return reports
	}
	judged := m.judged()
	for _, s := range judged {
		if s.end >= m.watchEnd() {
			continue
		}
		lack := "no holder acts"
		if s.lock != "" {
			lack = fmt.Sprintf("no holder of the lease %q acts", s.lock)
		}
		return append(reports, m.missed(v, NoTakeover, *s, lack))
	}
	if len(m.owed) > 0 {
		due := m.owed[0]
		lack := fmt.Sprintf("the item %q, due since %v, is not done", due.group("item"), rounded(due.At))
		report := m.missed(v, NeverDone, series{end: m.owedSince()}, lack)
		report.Evidence = []sim.Fact{due.fact("logs")}
		return append(reports, report)
	}
	switch {
	case len(judged) > 0:
		reports = append(reports, passed(NoTakeover, "work continues", len(m.holders), "tenures"))
	case m.Due != nil:
		reports = append(reports, passed(NeverDone, "each item done", len(m.done), "items"))
	}
	return reports
}

func passed(check, title string, n int, what string) checker.Report {
	r := checker.Passed(check, n)
	r.Title = title
	r.Examined(n, what)
	return r
}

// missed returns the report on progress that has been lacking since the end of s.
func (m *Monitor) missed(v sim.View, check string, s series, lack string) checker.Report {
	switch {
	case v.Now() <= s.end.Add(m.Takeover):
		return checker.NotTold(check, lack+", but the run has ended before Lease.Takeover had passed")
	case m.hasLastingFault(v):
		return checker.NotTold(check, lack+", but the schedule does not end its faults")
	}
	reason := fmt.Sprintf("%s within %v (Lease.Takeover) after %v, although no fault is active", lack, m.Takeover,
		rounded(s.end))
	return checker.Report{Check: check, Verdict: checker.Invalid, Blocked: -1, Seen: sim.StillOpen, SeenAt: v.Now(),
		Reason: m.withHolders(&sim.Violation{Detail: reason}, m.recent(s.lock)...).Detail}
}

// hasLastingFault reports whether a worker, a dependency or a link between them is faulty. Without this condition, the
// shrinker would remove the end of a fault, and the case would fail with any program.
func (m *Monitor) hasLastingFault(v sim.View) bool {
	return classify.HasFaultyNode(v, m.exited) || classify.HasFaultyLink(v)
}
