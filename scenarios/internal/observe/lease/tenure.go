package lease

import (
	"fmt"
	"maps"
	"slices"
	"sort"

	"schism/checker"
	"schism/scenarios/internal/cases/remark"
	"schism/sim"
)

// Tenure is one process from a line that matches Holds until its next such line. Only its actions count, since few
// programs log the loss of a lease, and none logs its own crash.
type Tenure struct {
	// Line is the line with which the tenure began.
	Line
	Actions []Line

	process
	lock string
	// contacts and remarks are those of the Monitor at the beginning.
	contacts map[sim.NodeID]contact
	remarks  []Line
}

// Last returns the last action of t, or its beginning if it has none.
func (t *Tenure) Last() Line {
	if len(t.Actions) == 0 {
		return t.Line
	}
	return t.Actions[len(t.Actions)-1]
}

// after returns t with only the actions after the given time.
func (t Tenure) after(since sim.Time) Tenure {
	t.Actions = t.Actions[sort.Search(len(t.Actions), func(i int) bool { return t.Actions[i].At > since }):]
	return t
}

// process is one incarnation of a worker.
type process struct {
	node        sim.NodeID
	incarnation int
}

func processOf(v sim.View, n sim.NodeID) process { return process{n, v.Incarnation(n)} }

// isRunning reports whether p still exists.
func (p process) isRunning(v sim.View) bool { return p == processOf(v, p.node) }

// holder is a process that has taken a lock.
type holder struct {
	process
	lock string
}

func (m *Monitor) readHolds(v sim.View, l match) *sim.Violation {
	t := &Tenure{Line: l.Line, process: processOf(v, l.Node), lock: l.group("lock"),
		contacts: maps.Clone(m.contacts), remarks: m.remarks}
	m.Tenures = append(m.Tenures, t)
	m.addHolder(v, holder{t.process, t.lock})
	if i := m.earlyWorkOf(t.process, t.lock); i >= 0 {
		m.addActions(t, m.early[i].actions...)
		m.early = slices.Delete(m.early, i, i+1)
	}
	return nil
}

func (m *Monitor) addHolder(v sim.View, h holder) {
	if m.marksRequests && m.overtakes(v, h) {
		m.marks = append(m.marks, MarkOvertaken)
	}
	m.holders = append(m.holders, h)
	m.seriesOf(h.lock) // the lock is in use, even if its holder fails before its first action
}

// lastHolder returns the process that has taken a lock last, or the zero value.
func (m *Monitor) lastHolder(lock string) holder {
	for _, h := range slices.Backward(m.holders) {
		if h.lock == lock {
			return h
		}
	}
	return holder{}
}

func (m *Monitor) readActs(v sim.View, l match) *sim.Violation {
	p := processOf(v, l.Node)
	lock := l.group("lock")
	m.noteAction(lock, l.At)
	if i := m.earlyWorkOf(p, lock); i >= 0 {
		m.early[i].actions = append(m.early[i].actions, l.Line)
		return nil
	}
	if t := m.tenureOf(p, lock); t == nil || m.mayHaveRetaken(t) {
		m.early = append(m.early, &earlyWork{process: p, lock: lock, actions: []Line{l.Line}, former: t})
	} else {
		m.addActions(t, l.Line)
	}
	return nil
}

// tenureOf returns the last tenure of a process under a lock, or nil.
func (m *Monitor) tenureOf(p process, lock string) *Tenure {
	for _, t := range slices.Backward(m.Tenures) {
		if t.process == p && t.lock == lock {
			return t
		}
	}
	return nil
}

func (m *Monitor) addActions(t *Tenure, actions ...Line) {
	t.Actions = append(t.Actions, actions...)
	m.acted = append(m.acted, t)
	m.LongestWork = max(m.LongestWork, t.Last().At.Sub(t.Actions[0].At))
}

// Holder returns the running worker that has taken a lease last, or 0.
func (m *Monitor) Holder(v sim.View) sim.NodeID {
	for _, h := range slices.Backward(m.holders) {
		if h.isRunning(v) {
			return h.node
		}
	}
	return 0
}

// HasHeld reports whether the current process of n has held a lease.
func (m *Monitor) HasHeld(v sim.View, n sim.NodeID) bool {
	return slices.ContainsFunc(m.holders, func(h holder) bool { return h.process == processOf(v, n) })
}

// Actions returns the number of actions so far.
func (m *Monitor) Actions() (n int) {
	for _, t := range m.Tenures {
		n += len(t.Actions)
	}
	return n
}

// ActionAfter returns the first action of any worker after the given time.
func (m *Monitor) ActionAfter(since sim.Time) (first Line, ok bool) {
	for _, t := range m.Tenures {
		later := t.after(since).Actions
		if len(later) > 0 && (!ok || later[0].At < first.At) {
			first, ok = later[0], true
		}
	}
	return first, ok
}

// The remarks for the summary of a hunt in which the check for two holders could not have failed.
var (
	OverlapOff = remark.Remark{Kind: remark.NoOverlap, Subject: "one holder at a time",
		Remedy: "lower Lease.Overlap, since no holder has acted for that long"}
	HandoverOff = remark.Remark{Kind: remark.NoHandover, Subject: "one holder at a time",
		Remedy: "no run has had a second holder; check Sizes and Lease.Duration"}
)

// CanOverlap reports whether any tenure has acted for longer than the tolerated overlap. If none does, the check for
// two holders cannot fail.
func (m *Monitor) CanOverlap() bool { return m.LongestWork > m.Overlap }

// HasChangedHands reports whether more than one worker has held a lease. If not, the check for two holders cannot fail
// either.
func (m *Monitor) HasChangedHands() bool {
	return slices.ContainsFunc(m.Tenures, func(t *Tenure) bool { return t.Node != m.Tenures[0].Node })
}

// checkOverlap compares t, which has just acted, with the tenures of the other workers. Only the actions since the last
// excuse of either worker count. Earlier stretches were compared when their actions happened.
func (m *Monitor) checkOverlap(t *Tenure) *sim.Violation {
	for _, other := range m.Tenures {
		if other.Node == t.Node || other.lock != t.lock || other.Last().At < t.At {
			continue
		}
		since := m.excusedUntil(t.Node, other.Node)
		a := t.after(since)
		b := other.after(since)
		if len(a.Actions) == 0 || len(b.Actions) == 0 {
			continue
		}
		if checker.JudgeMutex(TwoHolders, []checker.Holding{m.holding(a), m.holding(b)}).Verdict == checker.Valid {
			continue
		}
		m.Overlapping = []Tenure{a, b}
		violation := sim.Violatef(TwoHolders, "%s and %s both act as the holder from %v to %v", a.Node, b.Node,
			rounded(max(a.Actions[0].At, b.Actions[0].At)), rounded(min(a.Last().At, b.Last().At)))
		violation.Cite(b.Last().fact("acts"))
		if t.Seq < other.Seq {
			return m.withHolders(violation, t, other)
		}
		return m.withHolders(violation, other, t)
	}
	return nil
}

// holding returns the time from the first to the last action of t, without the tolerated overlap at its end. Two such
// times intersect exactly if the whole ones overlap for longer than is tolerated.
func (m *Monitor) holding(t Tenure) checker.Holding {
	return checker.Holding{Holder: t.Node, Since: t.Actions[0].At, Until: t.Last().At - sim.Time(m.Overlap), Op: t.op()}
}

// op returns l as an operation, for the judges of package checker.
func (l Line) op() *sim.Op {
	return &sim.Op{Client: l.Node, Input: fmt.Sprintf("%q", l.Text), Call: l.At, Return: l.At}
}
