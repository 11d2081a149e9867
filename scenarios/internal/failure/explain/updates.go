package explain

import (
	"cmp"
	"math"
	"slices"
	"time"

	"schism/scenarios/internal/observe/copies"
	"schism/sim"
)

// The bounds of followUpdates: the steps at which an update has met with an accident, and the other steps.
const maxAccidents, maxUpdateSteps = 3, 5

// followUpdates returns the damage behind final reads that differ or lack an update, if no value identifies an update,
// as with a counter. It is empty for other violations.
//
// A shrunk run has few updates. So the steps are those at which a server takes an update from a client, and those at
// which a server with one of the final reads gets news of it. The steps with an accident come first: a message that is
// sent before a sync, is lost, or overtakes another one. Of the others, those nearest to an accident or a fault follow.
func (q *inquiry) followUpdates() (d damage) {
	if q.violation.ID != "level:eventual" || !q.isShrunk() || q.programs.any || q.hasLogs || len(q.values()) > 0 {
		return d
	}
	var end *event
	for _, op := range q.report.Judged().Core {
		returned := q.Happening(op.ReturnSeq)
		if returned == nil || !isRead(copies.Parse(op.Input)) || q.answerOf(returned) == nil {
			continue
		}
		answer := q.answerOf(returned)
		d.servers = append(d.servers, answer.Node)
		if end == nil || answer.Seq > end.Seq {
			end = answer
		}
	}
	if end == nil {
		return d
	}
	readers := slices.Clone(d.servers)
	changes := q.lastingChanges(end)
	isUpdate := func(e *event) bool {
		return e != nil && e.From.IsClient() && !e.ofRead && (e.Wrote || len(changes[e.Seq]) > 0)
	}
	for seq := end.Seq - 1; seq > 0; seq-- {
		e := &q.Events[seq]
		isNews := q.isBetweenServers(e) && slices.Contains(readers, e.Node)
		switch {
		case !q.isServerStep(e) || e.Kind != sim.Receive:
		case isUpdate(e) || isNews && len(changes[seq]) > 0:
			e.remarkOnChanges(changes[seq])
			if len(d.steps) < maxAccidents && q.showAccidents(e, readers) {
				d.steps = append(d.steps, e)
				d.servers = append(d.servers, e.Node)
			} else {
				d.support = append(d.support, e)
			}
		case isNews && !e.duplicate && isUpdate(q.Happening(e.SentBy)):
			d.support = append(d.support, e)
		}
	}
	d.hasUpdates = true
	q.sortByNearness(d.support, d.steps)
	d.support = d.support[:min(len(d.support), maxUpdateSteps)]
	return d
}

// sortByNearness sorts steps by their time from the nearest accident or fault. Steps that are equally near keep their
// order.
func (q *inquiry) sortByNearness(steps, accidents []*event) {
	anchors := slices.Clone(accidents)
	for _, f := range q.report.Applied {
		if e := q.Happening(f.Seq); e != nil && e.breaks {
			anchors = append(anchors, e)
		}
	}
	distance := func(e *event) time.Duration {
		least := time.Duration(math.MaxInt64)
		for _, anchor := range anchors {
			least = min(least, e.At.Sub(anchor.At).Abs())
		}
		return least
	}
	slices.SortStableFunc(steps, func(a, b *event) int { return cmp.Compare(distance(a), distance(b)) })
}

// showAccidents adds remarks on what has gone wrong with the messages of the step e, and reports whether anything has.
// readers lists the servers of the final reads.
func (q *inquiry) showAccidents(e *event, readers []sim.NodeID) (found bool) {
	if !e.From.IsClient() {
		overtaken := q.overtakenBy(e)
		if overtaken != nil {
			e.remark("it overtakes %s", overtaken.message)
		}
		return overtaken != nil
	}
	if arrival, w := q.earlyMessage(e); arrival != nil {
		e.remark("it sends %s to %s before its write to %s is synced", arrival.kindOfMessage(), arrival.Node, w.Name)
		found = true
	}
	for _, l := range q.Losses {
		if l.SentBy == e.Seq && slices.Contains(readers, l.To) {
			q.showLoss(loss(l), loss(l).text())
			found = true
		}
	}
	return found
}

// overtakenBy returns the first arrival after e of a message of the same kind, on the same link, from an earlier step.
// The result may be nil.
func (t *causalTrace) overtakenBy(e *event) *event {
	for seq := e.Seq + 1; seq < uint64(len(t.Events)); seq++ {
		later := &t.Events[seq]
		if later.Kind == sim.Receive && later.Node == e.Node && later.From == e.From && later.SentBy < e.SentBy &&
			!later.duplicate && later.kindOfMessage() == e.kindOfMessage() {
			return later
		}
	}
	return nil
}

// earlyMessage returns the arrival of a message that the step e has sent to another server without waiting for a sync,
// and a write of that step that a power failure has undone. Both are nil unless both exist.
func (t *causalTrace) earlyMessage(e *event) (*event, *fileWrite) {
	i := slices.IndexFunc(t.writes, func(w *fileWrite) bool {
		start := t.Happening(w.synced) // a start ends the wait for a sync
		return w.seq == e.Seq && start != nil && slices.ContainsFunc(start.undoneChanges(), w.includes)
	})
	if i < 0 || e.sendsSafely {
		return nil, nil
	}
	for seq := e.Seq + 1; seq < uint64(len(t.Events)); seq++ {
		if arrival := &t.Events[seq]; arrival.SentBy == e.Seq && t.isBetweenServers(arrival) {
			return arrival, t.writes[i]
		}
	}
	return nil, nil
}
