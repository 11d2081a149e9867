package promise

import (
	"iter"
	"maps"
	"slices"
	"strconv"
	"strings"

	"schism/checker"
	"schism/checker/model"
	"schism/sim"
)

// ProbeClient begins the values of the probes, and those of the writes in turns: "0.3".
const ProbeClient = "0"

// ProbeKey is the key of the probes in the model kv. They come last, and on other keys would overwrite the evidence of
// a loss.
const ProbeKey = "probe"

// PlantLoss returns a copy of the history of a ready workload in which acknowledged updates have vanished from later
// answers. These are the updates before the last crash, as if that crash had erased all disks. In a run without a
// crash, each update vanishes as soon as it is acknowledged.
//
// The probes stay, since they follow the faults: a hunt that could see only their loss has not tested anything.
// PlantLoss returns nil if no answer changes, which means that the run has exposed no update.
func (o *Outages) PlantLoss(modelName string, history []sim.Op) []sim.Op {
	return o.lossIn(modelName, history).plantIn(history)
}

// PlantLossByKey yields the results of [Outages.PlantLoss] if only the updates of one key vanish, for a few keys. It
// yields nothing if only one key has such updates.
func (o *Outages) PlantLossByKey(modelName string, history []sim.Op) iter.Seq[[]sim.Op] {
	const maxKeys = 3
	return func(yield func([]sim.Op) bool) {
		all := o.lossIn(modelName, history)
		if len(all.victims) < 2 {
			return
		}
		yielded := 0
		for _, key := range slices.Sorted(maps.Keys(all.victims)) {
			one := loss{modelName, all.from, map[string][]victim{key: all.victims[key]}}
			planted := one.plantIn(history)
			if planted == nil {
				continue
			}
			yielded++
			if !yield(planted) || yielded == maxKeys {
				return
			}
		}
	}
}

// PlantLossOfElement returns a copy of the history of a queue in which one of the elements that [Outages.PlantLoss]
// removes is never delivered, or nil if there is none. Dequeues without an answer can hide such a loss, even if they
// are too few to hide that of all elements.
func (o *Outages) PlantLossOfElement(history []sim.Op) []sim.Op {
	l := o.lossIn("queue", history)
	for i := range history {
		if _, isChanged := l.answer(&history[i]); !isChanged {
			continue
		}
		element := replyOf(&history[i]).Value
		return slices.DeleteFunc(slices.Clone(history), func(op sim.Op) bool {
			return requestOf(&op).Do == "dequeue" && replyOf(&op).Value == element
		})
	}
	return nil
}

// plantIn returns a copy of the history with the loss, or nil if no answer changes.
func (l *loss) plantIn(history []sim.Op) []sim.Op {
	var planted []sim.Op
	for i := range history {
		out, isChanged := l.answer(&history[i])
		if !isChanged {
			continue
		}
		if planted == nil {
			planted = slices.Clone(history)
		}
		planted[i].Output = out
	}
	return planted
}

// PlantLossInExcerpt returns a small part of the result of [Outages.PlantLoss]: one read that changes, and the earlier
// updates of its key. It returns nil if no read changes. If the judge of a ready workload refutes this part, it also
// refutes the whole, which would take several times as long.
func (r *Run) PlantLossInExcerpt(history []sim.Op) []sim.Op {
	l := r.lossIn(r.Workload.Model, history)
	// The first read gives the shortest excerpt. But a weaker level may accept it as stale, and a window may excuse it.
	reads := slices.Backward(history)
	if owed, _ := r.Owed(); owed.Level == r.Workload.Levels[0] && !r.Workload.HasWindows {
		reads = slices.All(history)
	}
	for at := range reads {
		if !IsRead(requestOf(&history[at])) {
			continue
		}
		if out, isChanged := l.answer(&history[at]); isChanged {
			return excerpt(history, at, out)
		}
	}
	return nil
}

// BudgetForLoss returns the budget with which to judge a history that has a planted loss, given that of its run. Below
// the level linearizable, only the final reads of a bank show the loss, so no excerpt can keep its search short.
func (w *Workload) BudgetForLoss(ofRun checker.Budget, history []sim.Op) checker.Budget {
	const stepsPerOperation = 8
	if w.Model != "bank" {
		return ofRun
	}
	return min(ofRun, checker.Budget(stepsPerOperation*len(history)))
}

// IsRead reports whether a request changes nothing.
func IsRead(r model.Request) bool {
	return r.Do == "read" || r.Do == "txn" && !slices.ContainsFunc(r.Txn, func(a model.Access) bool { return a.Write })
}

// excerpt returns the read history[at] with the answer out, and the updates of its keys that began before its return.
func excerpt(history []sim.Op, at int, out model.Reply) (ops []sim.Op) {
	read := &history[at]
	wanted := requestOf(read)
	isNeedless := func(a model.Access) bool {
		return !a.Write || !slices.ContainsFunc(wanted.Txn, func(b model.Access) bool { return b.Key == a.Key })
	}
	for i, op := range history {
		switch in := requestOf(&op); {
		case i == at:
			op.Output = out
		case op.CallSeq > read.ReturnSeq || in.Key != wanted.Key || IsRead(in):
			continue
		case in.Do == "txn":
			in.Txn = slices.DeleteFunc(slices.Clone(in.Txn), isNeedless)
			if len(in.Txn) == 0 {
				continue
			}
			op.Input = in
		}
		if op.Outcome == sim.OK && op.ReturnSeq > read.ReturnSeq { // its answer may rest on a later update
			op.Outcome = sim.Unknown
			op.Output = nil
			op.ReturnSeq = sim.StillOpen
		}
		ops = append(ops, op)
	}
	return ops
}

// loss describes the updates that vanish from a history.
type loss struct {
	modelName string
	// from is the event after which answers lack the victims.
	from    uint64
	victims map[string][]victim
}

// lossIn returns the loss to plant in a history.
//
// To refute a late loss in a bank, the judge must try each subset of the transfers with an unknown outcome, which can
// take a thousand times as long as the run. So if a read would show the loss at the last crash, the transfers of a bank
// vanish from the start. A bank has no window, so the time of a loss does not matter to its promises.
func (o *Outages) lossIn(modelName string, history []sim.Op) *loss {
	l := &loss{modelName, o.lastCrash(), victimsOf(history, o.lastCrash())}
	shows := func(op sim.Op) bool {
		_, isChanged := l.answer(&op)
		return isChanged
	}
	if modelName == "bank" && slices.ContainsFunc(history, shows) {
		l.from = 0
	}
	return l
}

// lastCrash returns the event of the last crash, or 0 if there was none.
func (o *Outages) lastCrash() uint64 {
	if len(o.crashes) == 0 {
		return 0
	}
	return o.crashes[len(o.crashes)-1].seq
}

// victim is an acknowledged update of one key, with the fields of its model.Request that a loss needs.
type victim struct {
	Value, From, To string
	returnSeq       uint64
}

// victimsOf returns the updates of each key that were acknowledged before the event `before`, or all if that is 0.
func victimsOf(history []sim.Op, before uint64) map[string][]victim {
	victims := map[string][]victim{}
	add := func(in model.Request, op *sim.Op) {
		if !strings.HasPrefix(in.Value, ProbeClient+".") {
			victims[in.Key] = append(victims[in.Key], victim{in.Value, in.From, in.To, op.ReturnSeq})
		}
	}
	for i := range history {
		op := &history[i]
		in := requestOf(op)
		if op.Outcome != sim.OK || before != 0 && op.ReturnSeq > before || replyOf(op).No {
			continue
		}
		if in.Do != "read" && in.Do != "dequeue" && in.Do != "txn" {
			add(in, op)
		}
		for _, a := range in.Txn {
			if a.Write {
				add(model.Request{Key: a.Key, Value: a.Value}, op)
			}
		}
	}
	return victims
}

// answer returns the answer of op as it would be without the victims that were acknowledged before its call.
func (l *loss) answer(op *sim.Op) (out model.Reply, isChanged bool) {
	if op.Outcome != sim.OK || op.CallSeq < l.from {
		return out, false
	}
	in := requestOf(op)
	out = replyOf(op)
	isLost := func(key, value string) bool {
		return value != "" && slices.ContainsFunc(l.victims[key], func(v victim) bool {
			return v.Value == value && v.returnSeq < op.CallSeq
		})
	}
	remaining := func(key string, values []string) []string {
		return slices.DeleteFunc(slices.Clone(values), func(value string) bool { return isLost(key, value) })
	}
	before := out
	switch {
	case in.Do == "txn":
		out.Values = slices.Clone(out.Values)
		for i, a := range in.Txn[:min(len(in.Txn), len(out.Values))] {
			if !a.Write {
				out.Values[i] = strings.Join(remaining(a.Key, strings.Fields(out.Values[i])), " ")
			}
		}
	case in.Do == "acquire": // the lock has forgotten its holder
		out.No = out.No && len(earlier(l.victims[in.Key], op)) == 0
	case in.Do != "read" && in.Do != "dequeue":
	case l.modelName == "counter":
		for _, v := range earlier(l.victims[in.Key], op) {
			out.Value = subtract(out.Value, v.Value)
		}
	case l.modelName == "bank":
		out.Values = undoTransfers(out.Values, earlier(l.victims[in.Key], op))
	case l.modelName == "kv" && slices.ContainsFunc(earlier(l.victims[in.Key], op), begins(out.Value)):
		out.Value = ""
	case isLost(in.Key, out.Value):
		out.Value = ""
	default:
		out.Values = remaining(in.Key, out.Values)
	}
	return out, out.No != before.No || out.Value != before.Value || !slices.Equal(out.Values, before.Values)
}

// earlier returns the victims that were acknowledged before the call of op.
func earlier(victims []victim, op *sim.Op) []victim {
	return slices.DeleteFunc(slices.Clone(victims), func(v victim) bool { return v.returnSeq > op.CallSeq })
}

// begins returns the condition that a victim has written the start of a register's value, to which others have been
// appended. The value of an append ends with a separator, whereas the write of 1.2 does not begin 1.25.
func begins(value string) func(victim) bool {
	return func(v victim) bool {
		isAppended := strings.HasSuffix(value, "_") || strings.HasSuffix(v.Value, "B")
		return v.Value != "" && isAppended && strings.HasPrefix(value, v.Value)
	}
}

// subtract returns the difference of two numbers. An empty text is 0.
func subtract(a, b string) string {
	return strconv.FormatInt(number(a)-number(b), 10)
}

// undoTransfers returns the accounts and balances of a bank without the given transfers.
func undoTransfers(accounts []string, transfers []victim) []string {
	accounts = slices.Clone(accounts)
	for i := 0; i+1 < len(accounts); i += 2 {
		for _, t := range transfers {
			switch accounts[i] {
			case t.To:
				accounts[i+1] = subtract(accounts[i+1], t.Value)
			case t.From:
				accounts[i+1] = subtract(accounts[i+1], "-"+t.Value)
			}
		}
	}
	return accounts
}
