package forced

import (
	"fmt"
	"slices"

	"schism/checker"
	"schism/scenarios/internal/faults/memberlist"
	"schism/sim"
	"schism/sim/printable"
)

// This file finds the two kinds of harm that a forced list does to correct servers.

// The IDs of the violations.
const (
	SplitBrain = "forced-split-brain"
	LostWrite  = "forced-lost-write"
)

// write is an operation that a client has seen succeed, with its commit.
type write struct {
	op sim.Op
	*commit
}

func (w write) String() string {
	return fmt.Sprintf("{%v}, a quorum of the members {%s}, acknowledged %s at %v", w.group,
		memberlist.Describe(w.list), textOf(&w.op), w.op.Return)
}

func textOf(op *sim.Op) string { return printable.Excerpt(printable.Line(op.Input)) }

// addReturns examines the operations that have returned since the last call.
func (m *Monitor) addReturns() {
	history := m.view.History()
	before := m.seen
	for i := m.open; i < len(history); i++ {
		op := &history[i]
		if op.ReturnSeq == sim.StillOpen {
			continue
		}
		if i == m.open {
			m.open++
		}
		if op.ReturnSeq > before {
			m.seen = max(m.seen, op.ReturnSeq)
			m.addWrite(op)
		}
	}
}

// addWrite records an operation that has just returned, if it is a write, and compares it with the earlier ones.
func (m *Monitor) addWrite(op *sim.Op) {
	server := m.Protocol.Acknowledger(op)
	if server == 0 {
		return
	}
	if m.former != nil && op.ReturnSeq > m.starts[0].seq {
		m.former.addAck(op, server)
	}

	w := write{*op, m.replies[reply{server, m.Protocol.Stamp(op)}]}
	if w.commit == nil || !w.list.Quorum(w.group) { // a rule is broken, or a disk has lost the entry
		m.hasUnclearWrite = true
	}
	if w.commit == nil {
		return
	}

	if m.HasBegun() && m.split == nil {
		m.split = m.findSplit(w)
	}
	m.writes = append(m.writes, w)
}

// findSplit returns a split-brain between w and another write since the first forced start, or nil.
func (m *Monitor) findSplit(w write) *checker.Report {
	for _, other := range slices.Backward(m.writes) {
		first, second := other.commit, w.commit
		if first.then.seq > second.then.seq {
			first, second = second, first
		}
		if first.then.seq > m.starts[0].seq && areSideBySide(first, second) {
			reason := fmt.Sprintf("%v, and %v; %s", other, w, m.causeOfSplit(first, second))
			return finding(SplitBrain, reason, w.op.Return, w.op.ReturnSeq)
		}
	}
	return nil
}

// areSideBySide reports whether two commits are those of disjoint quorums that have existed at the same time.
//
// Disjoint quorums alone prove nothing. A cluster may have moved to other servers together with its log, or a forced
// cluster may have taken the place of one that was gone.
func areSideBySide(first, second *commit) bool {
	areQuorums := first.list.Quorum(first.group) && second.list.Quorum(second.group)
	if first.group&second.group != 0 || !areQuorums || second.then.of(second.leader).has(first) {
		return false
	}

	firstRemains := second.then.isCluster(second.then.keepers(first))
	secondWasThere := first.then.isCluster(second.group)
	haveMerged := second.then.followers(second.leader)&first.group != 0
	return firstRemains || secondWasThere && !haveMerged
}

// findLoss returns the report on the writes that no continuing cluster has now, or nil.
func (m *Monitor) findLoss() *checker.Report {
	leaders := m.now.leaders()
	lost := slices.DeleteFunc(slices.Clone(m.writes), func(w write) bool { return m.survives(w, leaders) })
	if len(lost) == 0 {
		return nil
	}

	w := lost[0]
	seen := &m.now
	e, isElected := m.electionWithout(w)
	if isElected && e.then.seq > w.op.ReturnSeq {
		seen = e.then
	}

	subject := fmt.Sprint(e.leader, " has led")
	if len(leaders) > 0 {
		subject = fmt.Sprint(leaders[0], " leads")
	}
	text := fmt.Sprintf("%s without the write %s, which was acknowledged at %v", subject, textOf(&w.op), w.op.Return)
	if len(lost) > 1 {
		text += fmt.Sprintf(", and %d more %s lost", len(lost)-1, printable.Plural(len(lost)-1, "is", "are"))
	}
	return finding(LostWrite, text+"; "+m.causeOfLoss(w), seen.at, seen.seq)
}

// survives reports whether a cluster that continues has w, or may come to have it.
func (m *Monitor) survives(w write, leaders []sim.NodeID) bool {
	keepers := m.now.keepers(w.commit)
	keeps := func(n sim.NodeID) bool { return keepers&setOf(n) != 0 && !m.view.Dead(n) }
	if len(leaders) > 0 {
		return slices.ContainsFunc(leaders, keeps) || m.now.isCluster(keepers)
	}

	// Without a leader, any living server may be the next one.
	_, hasContinued := m.electionWithout(w)
	return !hasContinued || slices.ContainsFunc(m.view.Servers(), keeps)
}

// electionWithout returns the election since which no new leader has had w, if there is one.
func (m *Monitor) electionWithout(w write) (first election, isFound bool) {
	for _, e := range slices.Backward(m.elections) {
		if e.then.seq < w.then.seq || e.then.of(e.leader).has(w.commit) {
			break
		}
		first, isFound = e, true
	}
	return first, isFound
}

func finding(id, reason string, at sim.Time, seq uint64) *checker.Report {
	return &checker.Report{Check: id, Verdict: checker.Invalid, Reason: reason, Blocked: -1, SeenAt: at, Seen: seq}
}

// Reports ends the run, and returns its violations. Those in last go after the violations of all other checks: an older
// case was saved without them, and must keep its first violation. m may be nil.
func (m *Monitor) Reports() (first, last []checker.Report) {
	if !m.HasBegun() {
		return nil, nil
	}
	m.followNodes()
	m.addReturns()
	m.lost = m.findLoss()
	m.hasEnded = true
	if m.doubt == "" {
		m.doubt = m.rivalry()
	}

	for _, r := range []*checker.Report{m.split, m.lost} {
		switch {
		case r == nil:
		case m.former != nil && !m.former.hasFound(r.Check):
			last = append(last, *r)
		default:
			first = append(first, *r)
		}
	}
	return first, last
}

// SplitBrainResult returns the line "split-brain", or "" if it cannot be known. isComplete is false if a violation has
// ended the run, or one of its checks.
func (m *Monitor) SplitBrainResult(isComplete bool) string {
	switch {
	case m.split != nil:
		return "invalid: " + m.split.Reason
	case !isComplete || m.doubt != "" || m.hasUnclearWrite:
		return ""
	}
	return "valid: no two disjoint quorums have acknowledged writes side by side"
}
