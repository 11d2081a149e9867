package explain

import (
	"slices"

	"schism/sim"
)

// maxTurnsOfRefusal is the number of turning points that sinceAcceptance shows.
const maxTurnsOfRefusal = 3

// sinceAcceptance returns the steps behind a write that a leader has refused: the last write that it has accepted, and
// its turning points since. The cause is often state that has outlasted a change of role, such as the flag of an
// interrupted transfer of leadership.
func (q *inquiry) sinceAcceptance() (steps []*event) {
	refusal := q.answerToWrite()
	if refusal == nil || !refusal.Leads || refusal.accepts() || !q.hasLogs {
		return nil
	}

	for e := q.Happening(refusal.Before); e != nil; e = q.Happening(e.Before) {
		if e.isOfWrite() && e.accepts() {
			e.remark("this is the last write that %s accepts before %s", e.Node, refusal.At)
			return slices.Concat([]*event{refusal, e}, steps[:min(len(steps), maxTurnsOfRefusal)])
		}
		if e.outcomes&didTurn != 0 {
			steps = append(steps, e)
		}
	}
	return nil
}

// answerToWrite returns the step in which a server has answered a write at once: the one that a check rejects, or in a
// stall the last one of a leader. The result may be nil.
func (q *inquiry) answerToWrite() *event {
	var answer *event
	if q.isWaitingInVain() {
		last := q.newTrail().latest(1, func(e *event) bool { return e.Leads && e.isOfWrite() })
		if len(last) > 0 && last[0].Sends > 0 {
			answer = last[0]
		}
	} else if returned := q.wrongReturn(); returned != nil {
		answer = q.answerOf(returned)
	}
	if answer == nil || !answer.isOfWrite() {
		return nil
	}
	return answer
}

// isOfWrite reports whether e receives a message of a client that is not reading.
func (e *event) isOfWrite() bool { return e.Kind == sim.Receive && e.From.IsClient() && !e.ofRead }

// accepts reports whether the step of a server stores anything.
func (e *event) accepts() bool { return e.Appended.To != 0 || e.Wrote }
