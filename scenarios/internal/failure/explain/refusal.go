package explain

import (
	"regexp"
	"slices"
	"strings"
)

// A slice shows up to maxRefusals refusals. One that occurs more than rareRefusal times, apart from its numbers, is
// routine.
const maxRefusals, rareRefusal = 3, 4

var (
	// refusalWords matches the lines in which a server logs that a request was refused or has failed.
	refusalWords = regexp.MustCompile(`(?i)\b(refus|reject|denied|fail|unable to|cannot|could not|gives? up|giving up)`)
	// routineWords matches the failures that follow from any crash, partition or election.
	routineWords = regexp.MustCompile(`(?i)connection (refused|reset)|broken pipe|time(d )?out|deadline|\bEOF\b|` +
		`unreachable|no route|vote|heartbeat|contact`)
	// joinWords matches the requests that are never routine, since they decide who belongs to the cluster.
	joinWords = regexp.MustCompile(`(?i)join|member|bootstrap|voter`)
	// errorStatus matches the fields of an HTTP reply with the status of an error.
	errorStatus = regexp.MustCompile(`^[45]\d\d [A-Z]`)
)

// showRefusals adds the first rare refusals of a run, with or without log patterns. A server often goes on after such a
// refusal as if it had succeeded. For example, it ignores that its request to join was refused, and the harm shows only
// a minute later, when the quorum depends on that server. No message or value leads from there back to the refusal.
func (q *inquiry) showRefusals(roots map[uint64]rank) {
	for _, r := range rareRefusals(q.refusals()) {
		e := r.step
		if slices.Contains(e.program.printed, r.text) {
			e.quote(r.text)
		}
		e.addOutcome(didDecide)
		e.pinned = true
		roots[e.Seq] = max(roots[e.Seq], rankDecision)
	}
}

// refusal is a step at which a server has logged a refusal, or has answered another server with an error. text is the
// line of the log, or the request.
type refusal struct {
	step *event
	text string
}

// refusals returns the refusals before the violation, in order.
func (q *inquiry) refusals() (all []refusal) {
	for i := range q.Events {
		e := &q.Events[i]
		if e.program == nil || e.Node.IsClient() || e.Seq > q.violation.Seq && !isAbsence(q.report) {
			continue
		}
		for _, line := range e.program.printed {
			if refusalWords.MatchString(line) && (joinWords.MatchString(line) || !routineWords.MatchString(line)) {
				all = append(all, refusal{e, line})
			}
		}
		if !e.From.IsClient() && slices.ContainsFunc(e.program.replies, errorStatus.MatchString) {
			all = append(all, refusal{e, e.message})
		}
	}
	return all
}

// rareRefusals returns the first occurrence of up to maxRefusals refusals. Those about the membership come first, and
// count however often they are repeated.
func rareRefusals(all []refusal) []refusal {
	occurrences := map[string]int{}
	var firsts []refusal
	for _, r := range all {
		occurrences[r.shape()]++
		if occurrences[r.shape()] == 1 {
			firsts = append(firsts, r)
		}
	}
	var joins, others []refusal
	for _, r := range firsts {
		if joinWords.MatchString(r.text) {
			joins = append(joins, r)
		} else if occurrences[r.shape()] <= rareRefusal {
			others = append(others, r)
		}
	}
	rare := append(joins, others...)
	return rare[:min(len(rare), maxRefusals)]
}

// shape returns the text of r without its numbers.
func (r refusal) shape() string { return strings.Map(dropDigit, r.text) }
