package explain

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"schism/scenarios/harness"
	"schism/sim"
	"schism/sim/printable"
)

// maxUnanswered is the number of peers whose silence a report shows.
const maxUnanswered = 2

// answerTime is the time after which a message counts as unanswered. Before that, the answer may be on its way.
const answerTime = 200 * time.Millisecond

// unanswered returns a step for each peer that has received messages of a stuck machine, and has since sent it none
// that arrived. The busy servers of such a stall are often healthy, and their steps would point away from this one.
func (q *inquiry) unanswered() (steps []harness.CauseStep) {
	stuck := q.stuckServer()
	if stuck == 0 || q.programs.any {
		return nil
	}
	for _, peer := range slices.Sorted(maps.Keys(q.states)) {
		asked := q.askedInVain(stuck, peer)
		if len(asked) == 0 || len(steps) == maxUnanswered || q.violation.At.Sub(asked[0].At) < answerTime {
			continue
		}
		last := asked[len(asked)-1]
		text := fmt.Sprintf("%s; since %s, %s has got %s from %s, and %s none from %s", plainly(lineOf(*last)),
			asked[0].At, peer, printable.Count(len(asked), "message"), stuck, stuck, peer)
		steps = append(steps, harness.CauseStep{Seq: last.Seq, At: last.At, Text: text})
	}
	return steps
}

// askedInVain returns the steps at which peer has received a message of the present incarnation of n, since n has last
// received one of peer. It returns none if they are all replies, which need no answer.
func (q *inquiry) askedInVain(n, peer sim.NodeID) (steps []*event) {
	for seq := min(q.violation.Seq, uint64(len(q.Events)-1)); seq > 0 && n != peer; seq-- {
		e := &q.Events[seq]
		if e.Node == n && (e.Kind == sim.Start || e.Kind == sim.Receive && e.From == peer) {
			break
		}
		if e.Node == peer && e.Kind == sim.Receive && e.From == n {
			steps = append(steps, e)
		}
	}
	if !slices.ContainsFunc(steps, func(e *event) bool { return !e.isReply() }) {
		return nil
	}
	slices.Reverse(steps)
	return steps
}
