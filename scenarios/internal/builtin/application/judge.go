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
// the verdict would change from run to run.
func (l *ledger) judgeHistory(history []sim.Op, budget checker.Budget) []checker.Report {
	if !l.comparesReplicas || l.strays != nil {
		return []checker.Report{l.judgeReplies(history, budget)}
	}

	replicas := l.judgeReplicas()
	if replicas.Verdict == checker.Invalid {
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
	if l.isComparing() && l.last() <= shortLog {
		l.checkDeterminism(l.last())
	}

	switch v := l.divergence; {
	case l.nondeterminism != nil:
		return l.describeNondeterminism()
	case v != nil:
		return checker.Report{Check: v.ID, Subkind: v.Subkind, Title: replicasTitle, Verdict: checker.Invalid,
			Reason: v.Detail, Nodes: v.Nodes[:1], Evidence: v.Evidence[:], Blocked: -1, Seen: sim.StillOpen}
	case l.unstable != nil:
		return l.describeUnstable()
	}
	report = checker.Passed(replicasTitle, len(l.log))
	report.Reason = "the servers' replies and snapshots agree over " + printable.Count(len(l.log), "entry")
	return report
}

// judgeReplies judges the history, with the order of the log as a proposal.
func (l *ledger) judgeReplies(history []sim.Op, budget checker.Budget) checker.Report {
	report := checker.JudgeApplied(l.app.Spec, history, l.propose(history, (*call).first), budget)
	if report.Verdict == checker.Valid {
		return report
	}

	// A request without an answer has several replies if it was applied twice. For example, a withdrawal is refused at
	// first, and its retry succeeds. That is one effect, so the history may be linearizable with the second reply.
	if slices.ContainsFunc(l.log, (*entry).isAppliedAgain) {
		other := checker.JudgeApplied(l.app.Spec, history, l.propose(history, (*call).lastChange), budget)
		if other.Verdict == checker.Valid {
			return other
		}
	}
	l.showRetry(&report, history)
	return report
}

func (c *call) first() *entry { return c.copies[0] }

// lastChange returns the last retry of c that has changed the state, or else its first entry.
func (c *call) lastChange() *entry {
	for _, e := range slices.Backward(c.copies) {
		if e.hasChanged {
			return e
		}
	}
	return c.first()
}

// isAppliedAgain reports whether e is a retry that has changed the state.
func (e *entry) isAppliedAgain() bool { return e.hasChanged && e != e.call.first() }

// propose returns the operations of history in the order of the log. Of the entries of one operation, it takes the
// first with the reply that the client has got. Without a reply, choose decides.
func (l *ledger) propose(history []sim.Op, choose func(*call) *entry) []checker.AppliedOp {
	indexes := make(map[*entry]int, len(history))
	for i, op := range history {
		c := l.calls[op.CallSeq]
		if c == nil || len(c.copies) == 0 || op.Outcome == sim.Failed {
			continue
		}
		e := choose(c)
		if op.Outcome == sim.OK && len(c.copies) > 1 {
			e = c.copies[max(0, slices.IndexFunc(c.copies, func(e *entry) bool { return isEqual(e.reply, op.Output) }))]
		}
		indexes[e] = i
	}

	// A request that the machine seems to have ignored comes last, where it affects no other one.
	var order, ignored []checker.AppliedOp
	for _, e := range slices.Concat(l.log, l.strays) {
		switch i, isChosen := indexes[e]; {
		case !isChosen:
		case e.isOld && !e.hasChanged && history[i].Outcome != sim.OK:
			ignored = append(ignored, checker.AppliedOp{Op: i, Output: e.reply})
		default:
			order = append(order, checker.AppliedOp{Op: i, Output: e.reply})
		}
	}
	return append(order, ignored...)
}
