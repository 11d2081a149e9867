package promise

import (
	"cmp"
	"slices"
	"strconv"
	"time"

	"schism/sim"
)

// SavedLoss is the loss of an update that a single server had recovered from its files after an earlier crash.
//
// The usual age of an update ends at the first crash after it, and leaves out troubled time. In a storm of crashes all
// updates therefore stay young, even if the last crash erases the whole file. But a server has nothing left to flush
// for an update that it has recovered, so all time counts, up to the crash that loses it.
type SavedLoss struct {
	// Age is a lower bound on the time between the acknowledgement and that crash. It is 0 if there is no such loss.
	Age time.Duration
	// shows and lacks are the indexes of the two reads that prove the loss.
	shows, lacks int
}

// OldestSavedLoss returns the oldest [SavedLoss] in a history of the model kv, log, set or counter. It finds none in a
// cluster, where an update can outlive a crash in the memory of another server, and none after a power loss or a disk
// error, since a recovered update need not have been synced.
func (o *Outages) OldestSavedLoss(modelName string, history []sim.Op) (oldest SavedLoss) {
	if !o.isAlone || o.Struck > Crashes {
		return oldest
	}
	lastReads := map[string][]int{} // for each key, its last read in each incarnation
	for i := range history {
		op := &history[i]
		in := requestOf(op)
		incarnation := o.crashesBefore(op.CallSeq)
		if in.Do != "read" || op.Outcome != sim.OK || incarnation == 0 || incarnation != o.crashesBefore(op.ReturnSeq) {
			continue
		}
		reads := lastReads[in.Key]
		if last := len(reads) - 1; last >= 0 && o.crashesBefore(history[reads[last]].CallSeq) == incarnation {
			reads[last] = i
			continue
		}
		for _, shows := range reads {
			next := o.crashesBefore(history[shows].CallSeq)
			pair := readPair{history, &history[shows], op, o.crashes[next-1].seq}
			lost := pair.lostUpdate(modelName)
			if lost == nil {
				continue
			}
			age := o.crashes[next].at.Sub(lost.Return)
			if age > oldest.Age && !pair.reappears(modelName, lost, o.crashes[incarnation-1].seq) {
				oldest = SavedLoss{age, shows, i}
			}
		}
		lastReads[in.Key] = append(reads, i)
	}
	return oldest
}

// crashesBefore returns the number of crashes before an event.
func (o *Outages) crashesBefore(seq uint64) int {
	n, _ := slices.BinarySearchFunc(o.crashes, seq, func(m moment, seq uint64) int { return cmp.Compare(m.seq, seq) })
	return n
}

// readPair holds two reads of one key with a crash between them. earlierCrash is the last crash before the first one.
type readPair struct {
	history       []sim.Op
	first, second *sim.Op
	earlierCrash  uint64
}

// updates divides the updates that either read may show into those that were acknowledged before the earlier crash,
// the oldest first, and the others.
func (p readPair) updates() (saved, others []*sim.Op) {
	key := requestOf(p.first).Key
	for i := range p.history {
		op := &p.history[i]
		switch in := requestOf(op); {
		case in.Key != key || in.Do == "read" || op.CallSeq > p.second.ReturnSeq:
		case op.Outcome == sim.Failed || replyOf(op).No:
		case op.ReturnSeq < p.earlierCrash: // an operation with an unknown outcome never returns
			saved = append(saved, op)
		default:
			others = append(others, op)
		}
	}
	slices.SortFunc(saved, func(a, b *sim.Op) int { return cmp.Compare(a.ReturnSeq, b.ReturnSeq) })
	return saved, others
}

// lostUpdate returns the oldest saved update that the first read shows and the second lacks, or nil. A register lacks
// it only if it is empty, and nothing has deleted it.
func (p readPair) lostUpdate(modelName string) *sim.Op {
	if modelName == "counter" {
		return p.lostAddition()
	}
	before, after := replyOf(p.first), replyOf(p.second)
	missing := map[string]bool{}
	for _, value := range before.Values {
		missing[value] = true
	}
	for _, value := range after.Values {
		delete(missing, value)
	}
	if before.Value != "" && after.Value == "" {
		missing[before.Value] = true
	}
	if len(missing) == 0 {
		return nil
	}
	saved, others := p.updates()
	i := slices.IndexFunc(saved, func(op *sim.Op) bool { return missing[requestOf(op).Value] })
	if i < 0 || slices.ContainsFunc(others, func(op *sim.Op) bool { return requestOf(op).Do == "delete" }) {
		return nil
	}
	return saved[i]
}

// lostAddition is lostUpdate for a counter. A sum does not identify its additions, so the newest ones count as lost.
// For example, if the counter falls from 47 to 0, and the other additions amount to 20, saved ones of 27 are lost.
func (p readPair) lostAddition() *sim.Op {
	missing := number(replyOf(p.first).Value) - number(replyOf(p.second).Value)
	if missing <= 0 {
		return nil
	}
	saved, others := p.updates()
	for _, op := range others {
		if amount := number(requestOf(op).Value); amount < 0 || op.CallSeq < p.first.ReturnSeq {
			missing -= max(amount, -amount)
		}
	}
	var lost *sim.Op
	for i := len(saved) - 1; i >= 0 && missing > 0; i-- {
		lost = saved[i]
		missing -= max(0, number(requestOf(lost).Value))
	}
	return lost
}

// reappears reports whether a later read shows the update that the second read lacks. The second read was then only
// stale, as that of a server which answers while it still loads its files. crash is the last crash before that read.
func (p readPair) reappears(modelName string, update *sim.Op, crash uint64) bool {
	wanted := requestOf(update)
	return slices.ContainsFunc(p.history, func(later sim.Op) bool {
		in, out := requestOf(&later), replyOf(&later)
		switch {
		case in.Do != "read" || in.Key != wanted.Key || later.Outcome != sim.OK || later.CallSeq < p.second.CallSeq:
			return false
		case modelName == "counter":
			return number(out.Value) > number(replyOf(p.second).Value)+p.mostAdded(crash, later.ReturnSeq)
		}
		return out.Value == wanted.Value || slices.Contains(out.Values, wanted.Value)
	})
}

// mostAdded returns the greatest amount by which new additions can have raised the counter between two events.
func (p readPair) mostAdded(from, to uint64) (sum int64) {
	for i := range p.history {
		op := &p.history[i]
		in := requestOf(op)
		isOver := op.Outcome == sim.Failed || op.ReturnSeq < from
		if in.Key == requestOf(p.first).Key && op.CallSeq < to && !isOver {
			sum += max(0, number(in.Value))
		}
	}
	return sum
}

// number returns the value of a decimal text, or 0 if it has none.
func number(text string) int64 {
	n, _ := strconv.ParseInt(text, 10, 64)
	return n
}
