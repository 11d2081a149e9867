package explain

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"

	"schism/scenarios/internal/observe/copies"
	"schism/sim"
)

// divergedServers is the subkind of final reads that differ.
const divergedServers = "diverged"

// maxLastUpdates is the number of updates that lastUpdates follows.
const maxLastUpdates = 3

// lastUpdates returns the steps at which two servers that have diverged got the last updates of the key, the most
// important first. A report sorts its steps by time, and so shows the order at each server. The result is nil for other
// violations.
func (q *inquiry) lastUpdates() (steps []*event) {
	if q.violation.Subkind != divergedServers || q.hasLogs || q.damage.hasUpdates {
		return nil
	}
	var reads []sim.Op
	var servers []sim.NodeID
	for _, op := range q.report.Judged().Core {
		if returned := q.Happening(op.ReturnSeq); returned != nil && isRead(copies.Parse(op.Input)) &&
			q.answerOf(returned) != nil {
			reads = append(reads, op)
			servers = append(servers, q.answerOf(returned).Node)
		}
	}
	if len(reads) != 2 {
		return nil
	}

	updates := q.updatesOf(reads[0])
	for _, u := range mostTelling(updates, reads) {
		if u.taken == nil {
			continue
		}
		steps = append(steps, u.taken)
		for _, n := range servers {
			if n != u.taken.Node {
				steps = append(steps, q.arrivalOf(u, n, updates))
			}
		}
	}
	return withoutNil(steps)
}

// keyUpdate is an update of the key in which servers differ.
type keyUpdate struct {
	copies.Operation
	op *sim.Op
	// value is nil if the update has none, as with a delete, or if another update of the key has the same.
	value *value
	// taken is the step at which a server has received the update from its client, or nil.
	taken *event
}

// updatesOf returns the updates that may have changed the key of a read, the last one first.
func (q *inquiry) updatesOf(read sim.Op) (updates []*keyUpdate) {
	key := copies.Parse(read.Input).Key
	uses := map[string]int{}
	for i := range slices.Backward(q.report.History) {
		op := &q.report.History[i]
		parts := copies.Parse(op.Input)
		if !isRead(parts) && parts.Key == key && op.Outcome != sim.Failed && op.CallSeq < read.CallSeq {
			updates = append(updates, &keyUpdate{Operation: parts, op: op, taken: q.takerOf(op)})
			uses[parts.Value]++
		}
	}
	for _, u := range updates {
		if known := q.valuesIn(u.Value); len(known) == 1 && known[0].write == u.op {
			u.value = known[0]
		} else if u.Value != "" && uses[u.Value] == 1 {
			u.value = newValue(u.Value, u.op)
		}
	}
	return updates
}

// takerOf returns the last step at which a server has received a request of the operation, or nil.
func (t *causalTrace) takerOf(op *sim.Op) *event {
	for seq := min(op.ReturnSeq, uint64(len(t.Events)-1)); seq > op.CallSeq; seq-- {
		e := &t.Events[seq]
		sent := t.Happening(e.SentBy)
		if e.From == op.Client && t.isServerStep(e) && t.receivesMessage(e) && sent != nil && sent.Seq >= op.CallSeq {
			return e
		}
	}
	return nil
}

// mostTelling returns up to maxLastUpdates of the updates, which are in reverse order. Those that only one of two reads
// shows come first, and so does the last delete.
func mostTelling(updates []*keyUpdate, reads []sim.Op) []*keyUpdate {
	lastDelete := slices.IndexFunc(updates, func(u *keyUpdate) bool { return u.Value == "" })
	tells := func(u *keyUpdate) uint64 {
		shows := func(read sim.Op) bool { return u.value != nil && u.value.isIn(fmt.Append(nil, read.Output)) }
		return sim.Bit(shows(reads[0]) != shows(reads[1]) || lastDelete >= 0 && u == updates[lastDelete])
	}
	sorted := slices.Clone(updates)
	slices.SortStableFunc(sorted, func(a, b *keyUpdate) int { return cmp.Compare(tells(b), tells(a)) })
	return sorted[:min(len(sorted), maxLastUpdates)]
}

// arrivalOf returns the first step at which the server n seems to get u from another server, with a remark. If there is
// none, it returns nil, and adds a remark to u.taken. all holds the updates of the key.
//
// An update without a value of its own can only be guessed: its message has the key, and no value of another update.
func (q *inquiry) arrivalOf(u *keyUpdate, n sim.NodeID, all []*keyUpdate) *event {
	key := regexp.MustCompile(`\b` + regexp.QuoteMeta(u.Key) + `\b`)
	for seq := u.taken.Seq + 1; seq < min(q.violation.Seq, uint64(len(q.Events))); seq++ {
		e := &q.Events[seq]
		if e.Node != n || e.Kind != sim.Receive || e.From.IsClient() {
			continue
		}
		isOfOther := func(other *keyUpdate) bool { return e.receives(other.value) }
		switch {
		case u.value != nil && e.receives(u.value):
			e.remark("this is the first message to %s that is seen to have %s", n, u.value)
		case u.value == nil && key.MatchString(e.textOfMessages()) && !slices.ContainsFunc(all, isOfOther):
			e.remark("this may bring it %q", fmt.Sprint(u.op.Input))
		default:
			continue
		}
		return e
	}
	u.taken.remark("%s is not seen to get this update", n)
	return nil
}

// textOfMessages returns the text of the messages that e receives, as far as they are decoded.
func (e *event) textOfMessages() (text string) {
	if e.program == nil || e.program.segment == nil {
		return e.content
	}
	for _, m := range e.program.segment.Messages() {
		text += fmt.Sprintln(m, m.Texts)
	}
	return text
}
