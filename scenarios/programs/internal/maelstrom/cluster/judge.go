package cluster

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"schism/checker"
	"schism/scenarios/programs/internal/maelstrom/workload"
	"schism/sim"
	"schism/sim/printable"
)

// The IDs of the violations that all workloads have.
const (
	answerCheck       = "maelstrom-answer"
	recoveryCheck     = "maelstrom-recovery"
	availabilityCheck = "maelstrom-availability"
)

// Figures holds the numbers by which Maelstrom's challenges grade a run.
type Figures struct {
	// Run identifies the run, so that one which a hunt repeats can be counted once.
	Run uint64
	// Operations counts the operations of clients. Messages counts all messages, and PeerMessages those with no client
	// at either end.
	Operations, Messages, PeerMessages int
	// StableLatencies is the result of the workload's method of that name.
	StableLatencies []time.Duration
}

// judge implements ServiceOf.Judge.
func (r *run) judge(history []sim.Op, budget checker.Budget) []checker.Report {
	if r.Record != nil {
		operations := len(history) - len(filter(r.exchanges, (*exchange).isFinalPoll))
		r.Record(Figures{r.id, operations, r.messages, r.peerMessages, r.Workload.StableLatencies(history)})
	}
	reports := r.judgeWorkload(history, budget)
	// The shrinker cannot remove extra requests, and does not count them. If it could replace the operations of a
	// workload by them, its result would be longer than it seems.
	hasExtras := slices.ContainsFunc(r.exchanges, func(e *exchange) bool { return e.isExtra })
	for i := range reports {
		reports[i].Indirect = hasExtras
		r.quoteReply(&reports[i])
	}
	reports = append(reports, r.judgeNames(history)...)
	if r.cutShort != "" {
		return append(reports, checker.NotTold(answerCheck, r.cutShort))
	}
	j := answerJudge{r, history}
	return append(reports, j.judgeAnswers(), j.judgeRecovery(), j.judgeAvailability())
}

// hasWrongAnswer reports whether the history of a run in progress violates the rule of the workload.
func (r *run) hasWrongAnswer(history []sim.Op) bool {
	history = slices.Clone(history)
	for i, e := range r.exchanges {
		history[i].Output = e.answer
	}
	return slices.ContainsFunc(r.judgeWorkload(history, checker.DefaultBudget), isInvalid)
}

func isInvalid(report checker.Report) bool { return report.Verdict == checker.Invalid }

// judgeWorkload applies the rules of the workload.
func (r *run) judgeWorkload(history []sim.Op, budget checker.Budget) []checker.Report {
	if r.Workload.IsKafka {
		return r.judgeKafka(history)
	}

	var missing []int
	for i, e := range r.exchanges {
		if e.isDeclined && workload.FindsNoKey(e.op, e.reply) {
			missing = append(missing, i)
		}
	}

	reports := r.Workload.Judge(history, budget)
	if len(missing) == 0 || slices.ContainsFunc(reports, isInvalid) {
		return reports
	}
	return r.Workload.JudgeMissingKeys(history, missing, budget)
}

// quoteReply adds the wrong reply to the reason of a violation.
func (r *run) quoteReply(report *checker.Report) {
	if report.Verdict != checker.Invalid || report.Blocked < 0 || report.Blocked >= len(report.Core) {
		return
	}
	callSeq := report.Core[report.Blocked].CallSeq
	if i := slices.IndexFunc(r.exchanges, func(e *exchange) bool { return e.callSeq == callSeq }); i >= 0 {
		report.Reason += r.exchanges[i].String()
	}
}

// String returns indented lines with the request and its reply. It begins with a newline.
func (e *exchange) String() string {
	text := fmt.Sprintf("\n    %s asked %s: %s", e.request.Src, e.node, e.request.JSON())
	if e.reply != nil {
		text += fmt.Sprintf("\n    %s replied: %s", e.reply.Src, e.reply.JSON())
	} else {
		text += fmt.Sprintf("\n    no reply came within %v", e.end.Sub(e.start))
	}
	if e.mistake != nil {
		text += fmt.Sprintf("\n    that reply %v", e.mistake)
	}
	if e.reply == nil && e.stray != nil {
		text += fmt.Sprintf("\n    %s sent a message whose in_reply_to is not %s: %s", e.stray.Src,
			e.request.Fields["msg_id"], e.stray.JSON())
	}
	return text
}

// failure names the way in which an exchange has failed. It is the subkind of a violation, so that the shrinker does
// not turn a malformed reply into a timeout.
func (e *exchange) failure() string {
	switch {
	case e.reply == nil:
		return "timeout"
	case e.mistake != nil:
		return "malformed"
	}
	return "error"
}

// answerJudge checks that requests succeed, whatever their answers are.
type answerJudge struct {
	*run
	history []sim.Op
}

// judgeAnswers requires one success of each type of request, and among the final reads.
func (j answerJudge) judgeAnswers() checker.Report {
	if all := neverSuccessful(j.byType()); all != nil {
		return j.violation(answerCheck, mostTelling(all), "none of %s of the type %s has succeeded",
			printable.Count(len(all), "request"), all[0].request.Type)
	}
	finals := filter(j.exchanges, (*exchange).isFinal)
	if len(finals) > 0 && !slices.ContainsFunc(finals, (*exchange).hasSucceeded) {
		return j.violation(answerCheck, mostTelling(finals), "no node has answered its final read")
	}
	return checker.Passed(answerCheck, len(j.exchanges))
}

// judgeRecovery requires one success of each type of request in the ending, and of all final reads. Maelstrom has no
// such rule, so without Test.Recovery a final read that has failed is only a notice.
func (j answerJudge) judgeRecovery() checker.Report {
	unread := filter(j.exchanges, func(e *exchange) bool { return e.isFinal() && !e.hasSucceeded() })
	if !j.Recovery {
		if len(unread) > 0 {
			j.host.Notice("a node has not answered its final read, so its state was not judged; " +
				"--recovery makes that a violation")
		}
		return checker.Passed(recoveryCheck, 0)
	}

	var extras [][]*exchange
	for _, all := range j.byType() {
		extras = append(extras, filter(all, func(e *exchange) bool { return e.isExtra }))
	}
	if all := neverSuccessful(extras); all != nil {
		return j.violation(recoveryCheck, all[len(all)-1],
			"%v after the last fault, still no request of the type %s succeeds", recoveryTime, all[0].request.Type)
	}
	if len(unread) > 0 {
		return j.violation(recoveryCheck, unread[0], "%s has not answered its final read", unread[0].node)
	}
	return checker.Passed(recoveryCheck, len(j.exchanges))
}

// judgeAvailability requires the given share of successes. Extra requests do not count, since Maelstrom has none. A
// declined request counts as a success, since no node can avoid it.
func (j answerJudge) judgeAvailability() checker.Report {
	share := j.Availability
	if j.Workload.NeedsAllAnswers {
		share = sim.Always
	}
	if share == 0 {
		return checker.Passed(availabilityCheck, 0)
	}
	all := filter(j.exchanges, func(e *exchange) bool { return !e.isExtra && !e.isFinalPoll() })
	var failed []*exchange
	for _, e := range all {
		if last := cmp.Or(e.commit, e); !last.isAnswered() {
			failed = append(failed, last)
		}
	}

	succeeded := len(all) - len(failed)
	if int64(succeeded)*int64(sim.Always) < int64(share)*int64(len(all)) {
		return j.violation(availabilityCheck, failed[0], "%d of %s succeeded, but %v must; the first that failed:",
			succeeded, printable.Count(len(all), "request"), share)
	}
	return checker.Passed(availabilityCheck, len(all))
}

// violation returns the report of a failed check, with the exchange e as its evidence.
func (j answerJudge) violation(check string, e *exchange, format string, args ...any) checker.Report {
	r := checker.Report{Check: check, Subkind: e.failure(), Verdict: checker.Invalid, Nodes: []sim.NodeID{e.node},
		Reason: fmt.Sprintf(format, args...) + e.String()}
	r.Core = []sim.Op{j.history[e.index]}
	return r
}

// neverSuccessful returns a group of exchanges of which none has succeeded, or nil. It prefers a group without any
// answer: if no write succeeds, then all reads are rightly declined.
func neverSuccessful(groups [][]*exchange) []*exchange {
	for _, isGood := range []func(*exchange) bool{(*exchange).isAnswered, (*exchange).hasSucceeded} {
		for _, all := range groups {
			if len(all) > 0 && !slices.ContainsFunc(all, isGood) {
				return all
			}
		}
	}
	return nil
}

// mostTelling returns the exchange that best shows why none of them has succeeded. That is one with a malformed reply,
// since the node has done its work there. Otherwise it is the last one, which came after all faults.
func mostTelling(failed []*exchange) *exchange {
	if i := slices.IndexFunc(failed, func(e *exchange) bool { return e.mistake != nil }); i >= 0 {
		return failed[i]
	}
	return failed[len(failed)-1]
}

// filter returns the exchanges for which keep returns true.
func filter(all []*exchange, keep func(*exchange) bool) []*exchange {
	return slices.DeleteFunc(slices.Clone(all), func(e *exchange) bool { return !keep(e) })
}
