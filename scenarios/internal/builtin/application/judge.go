package application

import (
	"slices"

	"schism/checker"
	"schism/sim"
	"schism/sim/printable"
)

// replicasTitle names the comparison of the machines in a summary.
const replicasTitle = "equal replicas"

// judgeHistory returns the reports on a finished run. The replies of a nondeterministic machine are not judged, since
// the verdict would change from run to run. Only porcupine's page shows them.
func (l *ledger) judgeHistory(history []sim.Op, budget checker.Budget) []checker.Report {
	if !l.comparesReplicas || l.strays != nil {
		return []checker.Report{l.judgeReplies(history, budget)}
	}

	replicas := l.judgeReplicas()
	if replicas.Verdict == checker.Invalid && budget != checker.VisualBudget {
		return []checker.Report{replicas}
	}
	return []checker.Report{l.judgeReplies(history, budget), replicas}
}

// judgeReplicas compares the last states of the servers, and returns the report on all comparisons of the run.
func (l *ledger) judgeReplicas() (report checker.Report) {
	defer func() {
		if cause := recover(); cause != nil {
			report = checker.Report{Check: "panic:Machine", Title: replicasTitle, Verdict: checker.Invalid, Blocked: -1,
				Reason: "the machine panicked when the last states were compared: " + printable.Line(cause)}
		}
	}()

	for _, r := range l.replicas {
		l.compareState(r, snapshotOf(r.machine))
	}
	if l.twin.active != nil {
		l.compareState(l.twin.active, snapshotOf(l.twin.active.machine))
	}
	if l.isComparing() && l.last() <= shortLog {
		l.checkDeterminism(l.last())
	}

	switch v := l.divergence; {
	case l.nondeterminism != nil:
		return l.describeNondeterminism()
	case v != nil:
		return checker.Report{Check: v.ID, Subkind: v.Subkind, Title: replicasTitle, Verdict: checker.Invalid,
			Reason: v.Detail, Nodes: v.Nodes[:1], Evidence: v.Evidence[:], Blocked: -1, Seen: sim.StillOpen}
	}
	report = checker.Passed(replicasTitle, len(l.log))
	report.Reason = "the servers' replies and snapshots agree over " + printable.Count(len(l.log), "entry")
	if l.hasVaryingSnapshots {
		report.Reason = "the servers' replies agree over " + printable.Count(len(l.log), "entry") + "; " +
			varyingSnapshots
	}
	return report
}

// judgeReplies judges the history, with the order of the log as a proposal.
//
// The log does not show which entry of an unanswered request has taken effect, if any. For example, a machine ignores
// a request behind a later one of its client, and returns a meaningless reply. Or it refuses a withdrawal, whose retry
// then succeeds. So the history is linearizable if that holds with any of three readings.
func (l *ledger) judgeReplies(history []sim.Op, budget checker.Budget) checker.Report {
	spec := l.app.Spec
	if budget != checker.VisualBudget { // only porcupine's own page has the words of DescribeOperation
		spec = new(*spec)
		spec.Describe = l.app.describe
	}

	likely, entries := l.propose(history, (*call).firstUnlessIgnored)
	report := checker.JudgeApplied(spec, history, likely, budget)
	if report.Verdict == checker.Valid {
		return report
	}

	for _, choose := range []func(*call) *entry{(*call).firstUnlessOld, (*call).lastChange} {
		if other, _ := l.propose(history, choose); !isEqual(other, likely) {
			if r := checker.JudgeApplied(spec, history, other, budget); r.Verdict == checker.Valid {
				return r
			}
		}
	}
	if r := report.Rejected; r != nil && l.nondeterminism == nil {
		at := slices.IndexFunc(likely, func(op checker.AppliedOp) bool { return op.Op == r.Op })
		l.rejection = &rejection{entries[at], r.State}
	}
	l.showRetry(&report, history)
	return report
}

// describe implements [checker.Spec].Describe.
func (a *App) describe(in, out *any) string {
	if out == nil {
		return a.Text(*in) + " -> ?"
	}
	return a.Text(*in) + " -> " + replyText(*out)
}

func (c *call) first() *entry { return c.copies[0] }

// firstUnlessOld returns the first entry of c, or nil if that follows a later request of the client.
func (c *call) firstUnlessOld() *entry {
	if c.first().isOld {
		return nil
	}
	return c.first()
}

// firstUnlessIgnored is like firstUnlessOld, but also returns an old entry that has changed the state.
func (c *call) firstUnlessIgnored() *entry {
	if c.first().hasChanged {
		return c.first()
	}
	return c.firstUnlessOld()
}

// lastChange returns the last retry of c that has changed the state, or else its first entry.
func (c *call) lastChange() *entry {
	for _, e := range slices.Backward(c.copies) {
		if e.hasChanged {
			return e
		}
	}
	return c.first()
}

// propose returns the operations of history in the order of the log. Of the entries of one operation, it takes the
// first with the reply that the client has got. Without a reply, choose returns the entry, or nil for none. The
// second result holds these entries.
func (l *ledger) propose(history []sim.Op, choose func(*call) *entry) (order []checker.AppliedOp, entries []*entry) {
	indexes := make(map[*entry]int, len(history))
	for i, op := range history {
		c := l.calls[op.CallSeq]
		if c == nil || len(c.copies) == 0 || op.Outcome == sim.Failed {
			continue
		}
		if op.Outcome != sim.OK {
			indexes[choose(c)] = i
			continue
		}
		hasReply := func(e *entry) bool { return isEqual(e.reply, op.Output) }
		indexes[c.copies[max(0, slices.IndexFunc(c.copies, hasReply))]] = i
	}

	for _, e := range slices.Concat(l.log, l.strays) {
		if i, isChosen := indexes[e]; isChosen {
			order = append(order, checker.AppliedOp{Op: i, Output: e.reply})
			entries = append(entries, e)
		}
	}
	return order, entries
}
