package forced

import (
	"cmp"
	"fmt"
	"slices"

	"schism/checker"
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
		checker.DescribeMembers(w.list), textOf(&w.op), w.op.Return)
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

// findSplit returns a split-brain between w and an earlier write, or nil.
func (m *Monitor) findSplit(w write) *checker.Report {
	for _, other := range slices.Backward(m.writes) {
		first, second := other.commit, w.commit
		if first.then.seq > second.then.seq {
			first, second = second, first
		}
		if m.areSideBySide(first, second) {
			return m.splitBetween(other, w)
		}
	}
	return nil
}

// splitBetween returns the report on a split-brain, in which b was acknowledged after a.
func (m *Monitor) splitBetween(a, b write) *checker.Report {
	split := finding(SplitBrain, fmt.Sprintf("%v, and %v", a, b), b.op.Return, b.op.ReturnSeq)
	return withCause(split, m.causeOfSplit(a.commit, b.commit), a, b)
}

func areDisjointQuorums(a, b *commit) bool {
	return a.group&b.group == 0 && a.list.Quorum(a.group) && b.list.Quorum(b.group)
}

// areSideBySide reports whether two commits are those of disjoint quorums that have existed at the same time.
//
// Disjoint quorums alone prove nothing. A cluster may have moved to other servers together with its log, or a forced
// cluster may have taken the place of one that was gone.
func (m *Monitor) areSideBySide(first, second *commit) bool {
	if !areDisjointQuorums(first, second) || second.then.of(second.leader).has(first) {
		return false
	}

	keepers := second.then.keepers(first)
	firstRemains := second.then.isCluster(keepers)
	if first.then.seq < m.starts[0].seq {
		// Such a write does not show that the old cluster has outlived the forced start, but a leader does.
		return firstRemains && keepers&second.then.where(func(x *server) bool { return x.leader != 0 }) != 0
	}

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
	return withCause(finding(LostWrite, text, seen.at, seen.seq), m.causeOfLoss(w), w)
}

// canBeLost reports whether the loss of w is harm. A write without an effect counts only if it has a session: once its
// entry is lost, another client may get that session, and with it wrong answers.
func (m *Monitor) canBeLost(w write) bool { return w.entry.Session != 0 || m.Protocol.HasEffect(&w.op) }

// survives reports whether a cluster that continues has w, may come to have it, or does not need it.
func (m *Monitor) survives(w write, leaders []sim.NodeID) bool {
	if !m.canBeLost(w) || m.mayContinue(m.now.keepers(w.commit), leaders) {
		return true
	}
	_, hasContinued := m.electionWithout(w)
	return len(leaders) == 0 && !hasContinued
}

// mayContinue reports whether a cluster may continue with the log of a server in the set.
func (m *Monitor) mayContinue(set checker.ServerSet, leaders []sim.NodeID) bool {
	isIn := func(n sim.NodeID) bool { return set&setOf(n) != 0 && !m.view.Dead(n) }
	if len(leaders) == 0 { // any living server may be the next one
		return slices.ContainsFunc(m.view.Servers(), isIn)
	}
	return slices.ContainsFunc(leaders, isIn) || m.now.isCluster(set)
}

// findFork looks for two writes of which either may survive, but not both. That is a certain loss. It is also a
// split-brain if disjoint quorums have acknowledged them, even in turns, and both clusters run now.
func (m *Monitor) findFork() (split, loss *checker.Report) {
	leaders := m.now.leaders()
	var writes []write
	var keepers []checker.ServerSet
	for _, w := range m.writes {
		if set := m.now.keepers(w.commit); m.canBeLost(w) && m.mayContinue(set, leaders) {
			writes = append(writes, w)
			keepers = append(keepers, set)
		}
	}

	for j, b := range writes {
		for i, a := range writes[:j] {
			if keepers[i] == keepers[j] || m.mayContinue(keepers[i]&keepers[j], leaders) {
				continue
			}
			if loss == nil {
				text := fmt.Sprintf("no cluster has both of the acknowledged writes %s and %s, so one is lost "+
					"whichever continues", textOf(&a.op), textOf(&b.op))
				cause := m.causeOfSplit(a.commit, b.commit)
				loss = withCause(finding(LostWrite, text, b.op.Return, b.op.ReturnSeq), cause, a, b)
			}
			if areDisjointQuorums(a.commit, b.commit) && m.now.isCluster(keepers[i]) && m.now.isCluster(keepers[j]) {
				return m.splitBetween(a, b), loss
			}
		}
	}
	return nil, loss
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

// Reports ends the run, and returns its violations. m may be nil.
func (m *Monitor) Reports() (reports []checker.Report) {
	if !m.HasBegun() {
		return nil
	}
	m.followNodes()
	m.addReturns()

	split, loss := m.findFork()
	m.split = cmp.Or(m.split, split)
	m.lost = m.findLoss()
	if m.split == nil { // a split-brain implies that loss
		m.lost = cmp.Or(m.lost, loss)
	}

	if m.doubt == "" {
		m.doubt = m.rivalry()
	}

	for _, r := range []*checker.Report{m.split, m.lost} {
		if r != nil {
			reports = append(reports, *r)
		}
	}
	return reports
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
